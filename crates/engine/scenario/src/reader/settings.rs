//! Validates a scenario's `config` and `override` tables against the registered keys.
//!
//! Resolves deprecated names and suffixes as Hadoop's `Configuration` does, and collects keys that
//! have no effect.

use std::collections::BTreeMap;

use hadr_core::engine::config::{Key, Profile, Suffix, Unit, parse_bytes};
use hadr_migrate::aliases::standard_name;

use super::metastore_store;
use super::scopes::Scopes;
use super::upstream_values::upstream_equivalent;
use crate::model::{ConfigLayer, NAMED_ALONE_KEY, ProcessSpec, Settings};
use crate::redact::mentions_secret;
use crate::syntax::diagnostic::{SourcePos, SpannedError, distance, shortened};
use crate::syntax::duration;
use crate::syntax::plain_text::printable;
use crate::syntax::tree::{Entry, Node};
use crate::vocabulary::Vocabulary;

/// A key that has no effect.
#[derive(Clone, Debug)]
pub(crate) struct UnusedKey {
    pub(crate) key: String,
    pub(crate) place: SourcePos,
    /// The section and position of the overriding value, if any.
    pub(crate) overridden_by: Option<(&'static str, SourcePos)>,
    /// For an invalid value or a misspelt key: the error, and a reason that does not quote the
    /// value. Only a stored file loads with such a key.
    pub(crate) rejected: Option<(SpannedError, String)>,
}

/// A key's definition and its canonical name, including any suffix.
pub struct KeyMatch {
    pub key: &'static dyn Key,
    pub name: String,
}

/// Looks up a key by its current or deprecated name, with any suffix that it allows.
pub fn find(rows: &BTreeMap<&'static str, &'static dyn Key>, name: &str) -> Option<KeyMatch> {
    if let Some(key) = rows.get(standard_name("keys", name)) {
        return Some(KeyMatch { key: *key, name: key.name().to_string() });
    }
    let dots = name.char_indices().rev().filter(|(_, c)| *c == '.').map(|(at, _)| at);
    for (parts, at) in dots.take(2).enumerate() {
        let Some(key) = rows.get(&name[..at]) else { continue };
        let allowed = match key.suffix() {
            Suffix::None => 0,
            Suffix::Nameservice => 1,
            Suffix::NameNode => 2,
        };
        if parts < allowed {
            return Some(KeyMatch { key: *key, name: format!("{}{}", key.name(), &name[at..]) });
        }
    }
    None
}

/// Reads `config` and `override`.
pub(crate) fn read_settings(
    root: &Node,
    processes: &[ProcessSpec],
    vocabulary: &Vocabulary,
) -> Result<(Settings, Vec<UnusedKey>), SpannedError> {
    let scopes = Scopes::of(root, processes);
    let mut reader =
        Reader { vocabulary, processes, scopes, settings: Settings::default(), unused: Vec::new() };
    for role in &vocabulary.roles {
        let family = role.family.to_string();
        reader.settings.family_of_role.insert(role.name.to_string(), family);
    }
    for family in vocabulary.sections.iter().map(|section| section.family) {
        let profile = vocabulary.profiles_of(family).first().copied();
        let layer = ConfigLayer { profile, ..ConfigLayer::default() };
        reader.settings.families.insert(family.to_string(), layer);
    }
    let config = root.get("config").and_then(Node::table);
    // In the order of the vocabulary, so that hdfs-site wins over core-site.
    let mut profiles: BTreeMap<&str, Profile> = BTreeMap::new();
    let mut places: BTreeMap<(&str, String), SourcePos> = BTreeMap::new();
    for section in &vocabulary.sections {
        let Some(entry) = config.and_then(|config| config.get(section.name)) else { continue };
        let (layer, positions) = reader.section(section.family, entry)?;
        if !layer.named_alone_in.is_empty() {
            let error = SpannedError::at(entry.place, format!("{NAMED_ALONE_KEY} needs a server"));
            return Err(error.hint("move it to that server's [override.NAME]"));
        }
        if let Some(profile) = layer.profile {
            let before = profiles.insert(section.family, profile);
            if before.is_some_and(|before| before != profile) {
                let message = format!(
                    "conflicting profiles; use the same one in all {} sections",
                    section.family
                );
                return Err(SpannedError::at(entry.place, message));
            }
        }
        let family = reader.settings.families.entry(section.family.to_string()).or_default();
        family.profile = layer.profile.or(family.profile);
        for (key, later) in positions {
            let earlier = places.insert((section.family, key.clone()), later);
            if let Some(place) = earlier.filter(|_| family.keys[&key] != layer.keys[&key]) {
                reader.unused.push(UnusedKey {
                    key,
                    place,
                    overridden_by: Some((section.name, later)),
                    rejected: None,
                });
            }
        }
        family.keys.extend(layer.keys);
    }
    for (name, entry) in root.get("override").and_then(Node::table).into_iter().flatten() {
        let process = processes.iter().find(|process| process.name == *name);
        let process = process.or_else(|| processes.iter().find(|process| process.role == *name));
        let role = process.map_or(name.as_str(), |process| process.built_by.as_str());
        let Some(role) = vocabulary.role(role) else {
            let names = processes.iter().map(|process| process.name.as_str());
            let known = names.chain(vocabulary.roles.iter().map(|role| role.name));
            return Err(SpannedError::unknown(entry.place, "role or process", name, known));
        };
        let (layer, _) = reader.section(role.family, entry)?;
        reader.settings.overrides.insert(name.clone(), layer);
    }
    Ok((reader.settings, reader.unused))
}

struct Reader<'a> {
    vocabulary: &'a Vocabulary,
    processes: &'a [ProcessSpec],
    scopes: Scopes,
    settings: Settings,
    unused: Vec<UnusedKey>,
}

impl Reader<'_> {
    /// Returns a section's settings and the position of each key.
    fn section(
        &mut self,
        family: &str,
        entry: &Entry,
    ) -> Result<(ConfigLayer, Vec<(String, SourcePos)>), SpannedError> {
        let rows = self.vocabulary.family_keys(family);
        let (mut layer, mut places) = (ConfigLayer::default(), Vec::new());
        let table = &entry.node;
        for (name, entry) in table.table().into_iter().flatten() {
            let text = entry.node.scalar().unwrap_or_default();
            if name == "profile" {
                layer.profile = Some(self.profile(family, &entry.node, &text)?);
                continue;
            }
            if name == crate::ignored::LIST_KEY {
                text.split(',').for_each(|name| self.settings.ignore(name));
                continue;
            }
            if name == NAMED_ALONE_KEY {
                let names = text.split(',').map(str::trim).filter(|name| !name.is_empty());
                layer.named_alone_in.extend(names.map(|name| printable(&shortened(name))));
                continue;
            }
            let Some(found) = find(rows, name) else {
                let rejected = misspelling(rows, name, entry.place);
                self.ignore(name, entry, rejected);
                continue;
            };
            if !self.scopes.contain(&found) {
                self.ignore(name, entry, None);
                continue;
            }
            let is_repeated = layer.keys.contains_key(&found.name)
                || *name != found.name && table.get(&found.name).is_some();
            let value = match self.check(found.key, &text) {
                Ok(()) => Ok(text.clone()),
                Err(reason) => own_duration(found.key, &text)
                    .or_else(|| {
                        upstream_equivalent(family, found.key, &text, &self.vocabulary.facts)
                    })
                    .ok_or(reason),
            };
            let rejected = match value {
                Ok(_) if is_repeated => {
                    let message =
                        format!("\"{name}\" is an alias of {}, and both are set", found.name);
                    let error = SpannedError::at(entry.place, message).hint("remove one");
                    (error, format!("{} is set too; remove one", found.name))
                }
                Ok(value) => {
                    layer.keys.insert(found.name.clone(), value);
                    places.push((found.name, entry.place));
                    continue;
                }
                Err(reason) => invalid_value(found.key, &text, &reason, entry.node.place),
            };
            self.ignore(name, entry, Some(rejected));
        }
        Ok((layer, places))
    }

    fn ignore(&mut self, name: &str, entry: &Entry, rejected: Option<(SpannedError, String)>) {
        self.settings.ignore(name);
        let (key, place) = (name.to_string(), entry.place);
        self.unused.push(UnusedKey { key, place, overridden_by: None, rejected });
    }

    /// Validates a value, including the limits that are not part of its key's type.
    fn check(&self, key: &dyn Key, text: &str) -> Result<(), String> {
        key.check(text)?;
        let expected = match key.name() {
            "ha.zookeeper.acl" if !is_acl(text) => "entries such as sasl:nn:rwcda",
            "hadr.client.znode-bytes" if parse_bytes(text).is_ok_and(|bytes| 1 << 29 < bytes) => {
                "at most 512m"
            }
            metastore_store::KEY
                if metastore_store::is_meaningless(
                    text,
                    self.processes,
                    &self.vocabulary.facts,
                ) =>
            {
                "database, kudu or hbase"
            }
            _ => return Ok(()),
        };
        Err(format!("expected {expected}"))
    }

    fn profile(&self, family: &str, node: &Node, text: &str) -> Result<Profile, SpannedError> {
        let profiles = self.vocabulary.profiles_of(family);
        let found = profiles.iter().find(|profile| profile.0 == text).copied();
        let known = profiles.iter().map(|profile| profile.0);
        found.ok_or_else(|| SpannedError::unknown(node.place, "profile", text, known))
    }
}

/// The error for an unknown key that resembles a known one, and its reason.
fn misspelling(
    rows: &BTreeMap<&'static str, &'static dyn Key>,
    name: &str,
    place: SourcePos,
) -> Option<(SpannedError, String)> {
    // The same key for another port, as in `ipc.8021.backoff.enable`, is no typo.
    let port = name.strip_prefix("ipc.").and_then(|rest| rest.split_once('.'));
    let is_for_other_port =
        port.is_some_and(|(port, _)| port.parse::<u16>().is_ok_and(|port| port != 8020));
    let known = rows.keys().filter(|_| name.len() <= 200 && !is_for_other_port);
    let by_distance = known.map(|known| (distance(name, known), known));
    let (_, nearest) = by_distance.min().filter(|(edits, _)| *edits <= 2)?;

    let hint = format!("did you mean \"{nearest}\"?");
    let error = SpannedError::at(place, format!("unknown key \"{name}\"")).hint(&hint);
    Some((error, format!("unknown key; {hint}")))
}

/// The error for an invalid value, and a reason that does not quote the value.
pub(super) fn invalid_value(
    key: &dyn Key,
    value: &str,
    reason: &str,
    place: SourcePos,
) -> (SpannedError, String) {
    let expected = reason.split(", found").next().filter(|text| !text.contains('"'));
    let expected = expected.map_or_else(|| format!("expected {}", key.expected()), str::to_string);
    // Another setting, possibly a password, may have run into this one.
    let is_mixed = value.contains(['=', ':', '\n']) || mentions_secret(value);
    let message =
        format!("{}: {}", key.name(), shortened(if is_mixed { &expected } else { reason }));
    (SpannedError::at(place, message).hint(key.meaning()), expected)
}

/// Whether `ZKUtil.parseACLs` accepts the text, or it names a file. IP addresses are not examined.
fn is_acl(text: &str) -> bool {
    let is_entry = |entry: &str| {
        let parts = entry.trim().split_once(':').and_then(|(_, rest)| rest.rsplit_once(':'));
        parts.is_some_and(|(_, letters)| letters.chars().all(|letter| "rwcda".contains(letter)))
    };
    let text = text.trim();
    text.starts_with('@') || text.contains("ip:") || text.split_terminator(',').all(is_entry)
}

/// The value of one of hadr's own keys in Hadoop's spelling, which is all that a model reads.
fn own_duration(key: &dyn Key, text: &str) -> Option<String> {
    let is_own_duration =
        key.name().starts_with("hadr.") && matches!(key.unit(), Unit::Millis | Unit::Secs);
    let seconds = format!("{}s", duration::parse(text).ok().filter(|_| is_own_duration)?);
    key.check(&seconds).is_ok().then_some(seconds)
}
