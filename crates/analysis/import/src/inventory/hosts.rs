//! Host aliases and rack locations.

use std::collections::{BTreeMap, BTreeSet};

use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError, shortened};

use crate::formats::host_files::{HostRow, is_address, is_loopback};
use crate::importer::cluster::list;
use crate::importer::display::name_list;

/// Limit on the names in one list, since they are compared pairwise.
pub const NAMES_MAX: usize = 1_024;
/// The maximum length of a DNS name.
const NAME_BYTES_MAX: usize = 253;

/// Host names and locations, from `/etc/hosts` lines (`10.0.0.1 nn1 nn1.example`) or topology table
/// lines (`nn1 /dc1/rack1`).
#[derive(Default)]
pub struct HostTable {
    /// Maps each alias or address to the canonical name.
    names: BTreeMap<String, String>,
    /// The line that defines each canonical name.
    definitions: BTreeMap<String, SourcePos>,
    /// Site and rack by any name.
    locations: BTreeMap<String, (String, String)>,
    /// The start of the source file.
    start: SourcePos,
}

impl HostTable {
    pub(crate) fn new(rows: &[HostRow]) -> Result<HostTable, SpannedError> {
        let first = rows.iter().find(|row| row.rack.is_some()).or(rows.first());
        let start = SourcePos { source: first.map_or(0, |row| row.place.source), offset: 0 };
        let mut table = HostTable { start, ..HostTable::default() };
        // Cluster managers put all hosts in a default rack until an operator assigns racks.
        let mut racks = rows.iter().filter_map(|row| row.rack.as_deref());
        let has_racks = racks.any(|rack| !["/default", "/default-rack"].contains(&rack));
        for HostRow { names, rack, place } in rows {
            if let Some(name) = names.iter().find(|name| NAME_BYTES_MAX < name.len()) {
                let error =
                    SpannedError::at(*place, format!("invalid host name \"{}\"", shortened(name)));
                return Err(error.hint(format!("expected at most {NAME_BYTES_MAX} bytes")));
            }
            if let Some(path) = rack.as_ref().filter(|_| has_racks) {
                let location = site_and_rack(path).ok_or_else(|| {
                    SpannedError::at(*place, "the rack path is empty; expected /site/rack")
                })?;
                table.locations.extend(names.iter().map(|name| (name.clone(), location.clone())));
            }
            if let [address, name, ..] = &names[..] {
                // Lines with the same address describe one host, unless the address is loopback.
                let known = table.names.get(address).filter(|_| !is_loopback(address));
                let canonical = known.unwrap_or(name).clone();
                table.definitions.entry(canonical.clone()).or_insert(*place);
                table.names.extend(names.iter().map(|alias| (alias.clone(), canonical.clone())));
            }
        }
        for (alias, name) in &table.names {
            if let Some(place) = table.locations.get(alias).cloned() {
                table.locations.entry(name.clone()).or_insert(place);
            }
        }
        Ok(table)
    }

    /// Makes `names` denote one host. A name or a rack that the hosts files give it is kept.
    pub(crate) fn link(&mut self, names: &[String]) {
        let known = names.iter().find_map(|name| self.names.get(name));
        let Some(canonical) = known.or(names.first()).cloned() else { return };
        if let Some(place) = names.iter().find_map(|name| self.locations.get(name)).cloned() {
            self.locations.entry(canonical.clone()).or_insert(place);
        }
        self.names.extend(names.iter().map(|name| (name.clone(), canonical.clone())));
    }

    /// The canonical name of a host. Matching is case-insensitive, as in DNS.
    pub fn name(&self, host: &str) -> String {
        let host = host.to_ascii_lowercase();
        self.names.get(&host).cloned().unwrap_or(host)
    }

    /// Maps each known host name in `value` to its canonical name.
    pub(crate) fn aliases_in(&self, value: &str) -> BTreeMap<String, String> {
        let named = |word: &str| {
            Some((word.to_string(), self.names.get(&word.to_ascii_lowercase())?.clone()))
        };
        value.split([',', ';', ':', '/']).map(str::trim).filter_map(named).collect()
    }

    /// Validates a host name and returns its canonical form.
    pub fn host(&self, written: &str, place: SourcePos) -> Result<String, SpannedError> {
        let host = self.name(written.trim()).replace(':', "-");
        let is_valid = |c: char| c.is_ascii_alphanumeric() || "-_.".contains(c);
        let is_token = host.starts_with("__") && host.ends_with("__");
        if host.is_empty() || NAME_BYTES_MAX < host.len() || is_token || !host.chars().all(is_valid)
        {
            let defined = self.definitions.get_key_value(&self.name(written.trim()));
            let (written, place) = defined.map_or((written, place), |(name, at)| (name, *at));
            // After a wrong separator, the rest may be a password.
            let shown = written.trim().split_inclusive(['=', '&', '?']).next().unwrap_or_default();
            return Err(SpannedError::at(
                place,
                format!("invalid host name \"{}\"", shortened(shown)),
            )
            .hint("if the file is a template, render it first"));
        }
        Ok(host)
    }

    /// The distinct canonical names, in order of first appearance and with its position.
    pub fn hosts<'a>(
        &self,
        written: impl IntoIterator<Item = (&'a str, SourcePos)>,
    ) -> Result<Vec<(String, SourcePos)>, SpannedError> {
        let (mut hosts, mut known) = (Vec::new(), BTreeSet::new());
        for (name, place) in written {
            let host = self.host(name, place)?;
            hosts.extend(known.insert(host.clone()).then_some((host, place)));
            if NAMES_MAX < hosts.len() {
                return Err(SpannedError::at(place, "too many hosts for one role")
                    .hint(format!("at most {NAMES_MAX} can be imported")));
            }
        }
        Ok(hosts)
    }

    /// Takes the racks that the daemons' own settings give, unless a table has given any.
    pub fn adopt_racks(&mut self, racks: &[(&str, &str)], place: SourcePos) {
        if self.locations.is_empty() {
            let located =
                racks.iter().filter_map(|(host, rack)| Some((host, site_and_rack(rack)?)));
            self.locations.extend(located.map(|(host, location)| (host.to_string(), location)));
            self.start = place;
        }
    }

    /// The host's site and rack.
    pub fn place(&self, host: &str) -> Option<&(String, String)> {
        self.locations.get(host)
    }

    /// Notes hosts with several IPv4 addresses, since their name may really be that of a rack.
    fn merged_addresses(&self, hosts: &BTreeSet<&str>) -> Option<String> {
        let is_ipv4 = |alias: &str| is_address(alias) && !is_loopback(alias) && alias.contains('.');
        let names = self.names.iter().filter(|(alias, _)| is_ipv4(alias)).map(|(_, name)| &**name);
        let mut seen = BTreeSet::new();
        let merged =
            BTreeSet::from_iter(names.filter(|it| hosts.contains(it) && !seen.insert(*it)));
        let list = name_list(&Vec::from_iter(merged), 60);
        (!list.is_empty()).then(|| {
            format!("{list}: assuming one host with several addresses; a rack must start with /")
        })
    }

    /// Fills in missing locations and returns notes about the assumptions.
    ///
    /// If the table has racks, an unlisted host gets its own rack, and its own site if there are
    /// several, so that no shared failure domain is invented.
    pub fn complete(&mut self, hosts: &[&str], invented: &[String]) -> Vec<(SourcePos, String)> {
        // A second rack for an assumed server would turn the only real one into a finding.
        let racks = BTreeSet::from_iter(hosts.iter().filter_map(|host| self.place(host)).cloned());
        if let Some(rack) = racks.first().filter(|_| racks.len() == 1) {
            for host in invented {
                self.locations.entry(host.clone()).or_insert_with(|| rack.clone());
            }
        }
        let known = BTreeSet::from_iter(hosts.iter().copied());
        let possible_duplicates = hosts.iter().filter_map(|long| {
            let short = long.split_once('.').filter(|(short, _)| known.contains(short))?.0;
            Some(format!(
                "{short} and {long} are treated as two hosts; if they are the same, add the line \
                 \"ADDRESS {long} {short}\" to the --hosts file"
            ))
        });
        let mut notes: Vec<String> = possible_duplicates.collect();
        notes.extend(self.merged_addresses(&known));
        let (placed, unplaced): (Vec<&str>, Vec<&str>) =
            hosts.iter().partition(|host| self.place(host).is_some());
        let sites = placed.iter().filter_map(|host| self.place(host));
        let sites = BTreeSet::from_iter(sites.map(|(site, _)| site.clone()));
        if let Some(host) =
            unplaced.first().filter(|_| placed.is_empty() && !self.locations.is_empty())
        {
            let host = shortened(host);
            notes.push(format!(
                "ignoring these racks: the file names none of the cluster's hosts, such as {host}; \
                 use the same names, or add lines like \"ADDRESS {host} OTHER-NAME\""
            ));
        }
        if let Some(first) = sites.first().filter(|_| !unplaced.is_empty()) {
            for host in &unplaced {
                let own = format!("unknown-{host}");
                let place =
                    if sites.len() == 1 { (first.clone(), own) } else { (own, "rack".into()) };
                self.locations.insert((*host).to_string(), place);
            }
            let what = if sites.len() == 1 { "rack" } else { "site" };
            let unplaced = name_list(&unplaced, 120);
            notes.push(format!("no rack for {unplaced}; assuming a separate {what} for each"));
        }
        notes.into_iter().map(|note| (self.start, note)).collect()
    }
}

/// Splits `/site/rack`. Scenario names are ASCII, so other characters become their code points.
fn site_and_rack(path: &str) -> Option<(String, String)> {
    let ascii = |c: char| if c.is_ascii() { c.to_string() } else { format!("u{:x}", u32::from(c)) };
    let path = String::from_iter(path.chars().map(ascii));
    match Vec::from_iter(path.split('/').filter(|step| !step.is_empty()))[..] {
        [] => None,
        [rack] => Some(("site1".to_string(), rack.to_string())),
        [site, ref rack @ ..] => Some((site.to_string(), rack.join("-"))),
    }
}

/// The distinct items of a comma-separated list.
pub fn bounded_list(text: &str, place: SourcePos) -> Result<Vec<String>, SpannedError> {
    let (mut items, mut seen) = (list(text), BTreeSet::new());
    items.retain(|item| seen.insert(item.clone()));
    if NAMES_MAX < items.len() {
        return Err(SpannedError::at(place, format!("the list has {} entries", items.len()))
            .hint(format!("at most {NAMES_MAX} can be imported")));
    }
    Ok(items)
}
