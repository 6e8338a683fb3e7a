//! Host aliases and rack locations, in the formats of hosts(5) and Hadoop's `TableMapping`.

use std::collections::{BTreeMap, BTreeSet};

use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError, shortened};

/// Limit on the names in one list, since they are compared pairwise.
pub(super) const NAMES_MAX: usize = 1_024;
/// The maximum length of a DNS name.
const NAME_BYTES_MAX: usize = 253;

/// Host names and locations, from `/etc/hosts` lines (`10.0.0.1 nn1 nn1.example`) or topology table
/// lines (`nn1 /dc1/rack1`).
#[derive(Default)]
pub(super) struct HostTable {
    /// Maps each alias or address to the canonical name.
    names: BTreeMap<String, String>,
    /// Site and rack by any name.
    locations: BTreeMap<String, (String, String)>,
    /// The start of the source file.
    start: SourcePos,
}

impl HostTable {
    pub(super) fn read(source: usize, text: &str) -> Result<HostTable, SpannedError> {
        let mut table =
            HostTable { start: SourcePos { source, offset: 0 }, ..HostTable::default() };
        let mut offset = 0;
        for line in text.split_inclusive('\n') {
            let place = SourcePos { source, offset };
            offset += line.len();
            let words: Vec<&str> =
                line.split('#').next().unwrap_or_default().split_whitespace().collect();
            match words.as_slice() {
                [] => {}
                [host, path] if path.starts_with('/') => {
                    let steps = Vec::from_iter(path.split('/').filter(|step| !step.is_empty()));
                    let at = match steps.as_slice() {
                        [] => {
                            return Err(SpannedError::at(
                                place,
                                "the rack path is empty; expected /site/rack",
                            ));
                        }
                        [rack] => ("site1".to_string(), (*rack).to_string()),
                        [site, rack @ ..] => ((*site).to_string(), rack.join("-")),
                    };
                    table.locations.insert(host.to_ascii_lowercase(), at);
                }
                [_, name, ..] if NAME_BYTES_MAX < name.len() => {
                    let error = SpannedError::at(
                        place,
                        format!("invalid host name \"{}\"", shortened(name)),
                    );
                    return Err(error.hint(format!("expected at most {NAME_BYTES_MAX} bytes")));
                }
                [address, name, others @ ..] => {
                    // Lines with the same address describe one host, unless the address is
                    // loopback.
                    let is_loopback = address.starts_with("127.") || *address == "::1";
                    let known = table.names.get(&address.to_ascii_lowercase()).cloned();
                    let canonical =
                        known.filter(|_| !is_loopback).unwrap_or(name.to_ascii_lowercase());
                    for alias in [address, name].into_iter().chain(others) {
                        table.names.insert(alias.to_ascii_lowercase(), canonical.clone());
                    }
                }
                [word] => {
                    let message = format!("incomplete host entry \"{}\"", shortened(word));
                    let hint = "expected \"address name\" or \"host /site/rack\"";
                    return Err(SpannedError::at(place, message).hint(hint));
                }
            }
        }
        for (alias, name) in &table.names {
            if let Some(place) = table.locations.get(alias).cloned() {
                table.locations.entry(name.clone()).or_insert(place);
            }
        }
        Ok(table)
    }

    /// The canonical name of a host. Matching is case-insensitive, as in DNS.
    pub(super) fn name(&self, host: &str) -> String {
        let host = host.to_ascii_lowercase();
        self.names.get(&host).cloned().unwrap_or(host)
    }

    /// Maps each known host name in `value` to its canonical name.
    pub(super) fn aliases_in(&self, value: &str) -> BTreeMap<String, String> {
        let named = |word: &str| {
            Some((word.to_string(), self.names.get(&word.to_ascii_lowercase())?.clone()))
        };
        value.split([',', ';', ':', '/']).map(str::trim).filter_map(named).collect()
    }

    /// Validates a host name and returns its canonical form.
    pub(super) fn host(&self, written: &str, place: SourcePos) -> Result<String, SpannedError> {
        let host = self.name(written.trim()).replace(':', "-");
        let is_valid = |c: char| c.is_ascii_alphanumeric() || "-_.".contains(c);
        let is_token = host.starts_with("__") && host.ends_with("__");
        if host.is_empty() || NAME_BYTES_MAX < host.len() || is_token || !host.chars().all(is_valid)
        {
            return Err(SpannedError::at(
                place,
                format!("invalid host name \"{}\"", shortened(written.trim())),
            )
            .hint("if the file is a template, render it first"));
        }
        Ok(host)
    }

    /// The distinct canonical names, in order of first appearance.
    pub(super) fn hosts<'a>(
        &self,
        written: impl IntoIterator<Item = (&'a str, SourcePos)>,
    ) -> Result<Vec<String>, SpannedError> {
        let (mut hosts, mut known) = (Vec::new(), BTreeSet::new());
        for (name, place) in written {
            let host = self.host(name, place)?;
            hosts.extend(known.insert(host.clone()).then_some(host));
            if NAMES_MAX < hosts.len() {
                return Err(SpannedError::at(place, "too many hosts for one role")
                    .hint(format!("at most {NAMES_MAX} can be imported")));
            }
        }
        Ok(hosts)
    }

    /// The host's site and rack.
    pub(super) fn place(&self, host: &str) -> Option<&(String, String)> {
        self.locations.get(host)
    }

    /// Fills in missing locations and returns notes about the assumptions.
    ///
    /// If the table has racks, an unlisted host gets its own rack, and its own site if there are
    /// several, so that no shared failure domain is invented.
    pub(super) fn complete(&mut self, hosts: &[&str]) -> Vec<(SourcePos, String)> {
        let known = BTreeSet::from_iter(hosts.iter().copied());
        let possible_duplicates = hosts.iter().filter_map(|long| {
            let short = long.split_once('.').filter(|(short, _)| known.contains(short))?.0;
            Some(format!(
                "{short} and {long} are treated as two hosts; if they are the same, add the line \
                 \"ADDRESS {long} {short}\" to the --hosts file"
            ))
        });
        let mut notes: Vec<String> = possible_duplicates.collect();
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
            let unplaced = shortened(&unplaced.join(", "));
            notes.push(format!("no rack for {unplaced}; assuming a separate {what} for each"));
        }
        notes.into_iter().map(|note| (self.start, note)).collect()
    }
}
