//! Validates a scenario's `config` and `override` tables against the registered keys.
//!
//! Resolves deprecated names and suffixes as Hadoop's `Configuration` does, and collects keys that
//! have no effect.

use std::collections::BTreeMap;

use hadr_core::engine::config::{Key, Profile, Suffix};

use crate::aliases::{internal_name, standard_name};
use crate::model::{ConfigLayer, ProcessSpec, Settings};
use crate::syntax::diagnostic::{SourcePos, SpannedError, distance};
use crate::syntax::tree::{Entry, Node};
use crate::vocabulary::Vocabulary;

/// A key that has no effect.
#[derive(Clone, Debug)]
pub(crate) struct UnusedKey {
    pub(crate) key: String,
    pub(crate) place: SourcePos,
    /// The section and position of the overriding value, if any.
    pub(crate) overridden_by: Option<(&'static str, SourcePos)>,
}

/// A key's definition and its canonical name, including any suffix.
#[non_exhaustive]
pub struct KeyMatch {
    pub key: &'static dyn Key,
    pub name: String,
}

/// Looks up a key by its current or deprecated name, with any suffix that it allows.
#[doc(hidden)]
pub fn find(rows: &BTreeMap<&'static str, &'static dyn Key>, name: &str) -> Option<KeyMatch> {
    if let Some(key) = rows.get(internal_name("keys", name)) {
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
    let mut reader = Reader { vocabulary, settings: Settings::default(), unused: Vec::new() };
    for role in &vocabulary.roles {
        let family = role.family.to_string();
        reader.settings.family_of_role.insert(role.name.to_string(), family);
    }
    for family in vocabulary.sections.iter().map(|section| section.family) {
        let profile = vocabulary.profiles_of(family).first().copied();
        let layer = ConfigLayer { profile, keys: BTreeMap::new() };
        reader.settings.families.insert(family.to_string(), layer);
    }
    let config = root.get("config").and_then(Node::table);
    // In the order of the vocabulary, so that hdfs-site wins over core-site.
    let mut profiles: BTreeMap<&str, Profile> = BTreeMap::new();
    let mut places: BTreeMap<(&str, String), SourcePos> = BTreeMap::new();
    for section in &vocabulary.sections {
        let Some(entry) = config.and_then(|config| config.get(section.name)) else { continue };
        let (layer, positions) = reader.section(section.family, entry)?;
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
        let rows = self.vocabulary.keys_of(family);
        let (mut layer, mut places) = (ConfigLayer::default(), Vec::new());
        for (name, entry) in entry.node.table().into_iter().flatten() {
            let text = entry.node.scalar().unwrap_or_default();
            if name == "profile" {
                layer.profile = Some(self.profile(family, &entry.node, &text)?);
                continue;
            }
            if name == crate::ignored::LIST_KEY {
                text.split(',').for_each(|name| self.settings.ignore(name));
                continue;
            }
            let Some(found) = find(&rows, name) else {
                let near = rows.keys().copied().filter(|_| name.len() <= 200);
                let near = near.flat_map(|known| [known, standard_name("keys", known)]);
                let near = near.map(|known| (distance(name, known), known)).min();
                // The same key for another port, as in `ipc.8021.backoff.enable`, is no typo.
                let port = name.strip_prefix("ipc.").and_then(|rest| rest.split_once('.'));
                let is_for_other_port = port
                    .is_some_and(|(port, _)| port.parse::<u16>().is_ok_and(|port| port != 8020));
                if let Some((0..=2, near)) = near.filter(|_| !is_for_other_port) {
                    let near = standard_name("keys", near);
                    return Err(SpannedError::at(entry.place, format!("unknown key \"{name}\""))
                        .hint(format!("did you mean \"{near}\"?")));
                }
                self.settings.ignore(name);
                self.unused.push(UnusedKey {
                    key: name.clone(),
                    place: entry.place,
                    overridden_by: None,
                });
                continue;
            };
            found.key.check(&text).map_err(|reason| {
                let key = standard_name("keys", found.key.name());
                let message = format!("{key}: {}", crate::syntax::diagnostic::shortened(&reason));
                SpannedError::at(entry.node.place, message).hint(found.key.meaning())
            })?;
            if layer.keys.insert(found.name.clone(), text).is_some() {
                let message = format!("\"{name}\" is an alias of {}, and both are set", found.name);
                return Err(SpannedError::at(entry.place, message).hint("remove one"));
            }
            places.push((found.name, entry.place));
        }
        Ok((layer, places))
    }

    fn profile(&self, family: &str, node: &Node, text: &str) -> Result<Profile, SpannedError> {
        let profiles = self.vocabulary.profiles_of(family);
        let found = profiles.iter().find(|profile| profile.0 == text).copied();
        let known = profiles.iter().map(|profile| profile.0);
        found.ok_or_else(|| {
            SpannedError::unknown_in(
                "profiles",
                node.place,
                "profile",
                standard_name("profiles", text),
                known,
            )
        })
    }
}
