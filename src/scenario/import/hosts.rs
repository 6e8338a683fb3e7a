//! Hosts: the names that a host goes by, and where it stands.
//!
//! Here: hosts files, and what they leave open.
//! Never here: who runs there.
//! Modelled on: hosts(5); Hadoop `TableMapping`.

use std::collections::{BTreeMap, BTreeSet};

use super::super::complaint::{Place, Wrong, shortened};

/// Names in one list. They are compared with each other: thousands are a mistake, or an attack.
pub(super) const NAMES_MAX: usize = 1_024;
/// Of a name in the DNS.
const NAME_BYTES_MAX: usize = 253;

/// Names of hosts, and where they stand: lines of `/etc/hosts` (`10.0.0.1 nn1 nn1.example`) or of
/// Hadoop's topology table (`nn1 /dc1/rack1`).
#[derive(Default)]
pub(super) struct HostTable {
    /// Any name or address to the name that is used.
    names: BTreeMap<String, String>,
    /// Site and rack by any name.
    places: BTreeMap<String, (String, String)>,
    /// Where its file begins.
    start: Place,
}

impl HostTable {
    pub(super) fn read(source: usize, text: &str) -> Result<HostTable, Wrong> {
        let mut table = HostTable { start: Place { source, offset: 0 }, ..HostTable::default() };
        let mut offset = 0;
        for line in text.split_inclusive('\n') {
            let place = Place { source, offset };
            offset += line.len();
            let words: Vec<&str> =
                line.split('#').next().unwrap_or_default().split_whitespace().collect();
            match words.as_slice() {
                [] => {}
                [host, path] if path.starts_with('/') => {
                    let steps = Vec::from_iter(path.split('/').filter(|step| !step.is_empty()));
                    let at = match steps.as_slice() {
                        [] => {
                            return Err(Wrong::at(
                                place,
                                "the rack path is empty; expected /site/rack",
                            ));
                        }
                        [rack] => ("site1".to_string(), (*rack).to_string()),
                        [site, rack @ ..] => ((*site).to_string(), rack.join("-")),
                    };
                    table.places.insert(host.to_ascii_lowercase(), at);
                }
                [_, name, ..] if NAME_BYTES_MAX < name.len() => {
                    let wrong =
                        Wrong::at(place, format!("invalid host name \"{}\"", shortened(name)));
                    return Err(wrong.hint(format!("expected at most {NAME_BYTES_MAX} bytes")));
                }
                [address, name, others @ ..] => {
                    // An address may have several lines; these addresses are no one host's.
                    let is_anybodys = address.starts_with("127.") || *address == "::1";
                    let known = table.names.get(&address.to_ascii_lowercase()).cloned();
                    let one = known.filter(|_| !is_anybodys).unwrap_or(name.to_ascii_lowercase());
                    for alias in [address, name].into_iter().chain(others) {
                        table.names.insert(alias.to_ascii_lowercase(), one.clone());
                    }
                }
                [word] => {
                    let claim = format!("incomplete host entry \"{}\"", shortened(word));
                    let hint = "expected \"address name\" or \"host /site/rack\"";
                    return Err(Wrong::at(place, claim).hint(hint));
                }
            }
        }
        for (alias, name) in &table.names {
            if let Some(place) = table.places.get(alias).cloned() {
                table.places.entry(name.clone()).or_insert(place);
            }
        }
        Ok(table)
    }

    /// The one name of a host; to DNS capitals are no other name.
    pub(super) fn name(&self, host: &str) -> String {
        let host = host.to_ascii_lowercase();
        self.names.get(&host).cloned().unwrap_or(host)
    }

    /// The names in a value that the table knows, each with the one name of its host.
    pub(super) fn aliases_in(&self, value: &str) -> BTreeMap<String, String> {
        let named = |word: &str| {
            Some((word.to_string(), self.names.get(&word.to_ascii_lowercase())?.clone()))
        };
        value.split([',', ';', ':', '/']).map(str::trim).filter_map(named).collect()
    }

    /// A host that somebody has written, under its one name.
    pub(super) fn host(&self, written: &str, place: Place) -> Result<String, Wrong> {
        let host = self.name(written.trim()).replace(':', "-");
        let fits = |c: char| c.is_ascii_alphanumeric() || "-_.".contains(c);
        let is_token = host.starts_with("__") && host.ends_with("__");
        if host.is_empty() || NAME_BYTES_MAX < host.len() || is_token || !host.chars().all(fits) {
            return Err(Wrong::at(
                place,
                format!("invalid host name \"{}\"", shortened(written.trim())),
            )
            .hint("if the file is a template, render it first"));
        }
        Ok(host)
    }

    /// The hosts behind some names, each once, in their order.
    pub(super) fn hosts<'a>(
        &self,
        written: impl IntoIterator<Item = (&'a str, Place)>,
    ) -> Result<Vec<String>, Wrong> {
        let (mut hosts, mut known) = (Vec::new(), BTreeSet::new());
        for (name, place) in written {
            let host = self.host(name, place)?;
            hosts.extend(known.insert(host.clone()).then_some(host));
            if NAMES_MAX < hosts.len() {
                return Err(Wrong::at(place, "too many hosts for one role")
                    .hint(format!("at most {NAMES_MAX} can be imported")));
            }
        }
        Ok(hosts)
    }

    /// Its site and rack.
    pub(super) fn place(&self, host: &str) -> Option<&(String, String)> {
        self.places.get(host)
    }

    /// Notes on what the table leaves open of these hosts. Where it has racks, a host that it lacks
    /// gets one to itself, and a site if there are several: nobody said that it shares one.
    pub(super) fn complete(&mut self, hosts: &[&str]) -> Vec<(Place, String)> {
        let known = BTreeSet::from_iter(hosts.iter().copied());
        let twice = hosts.iter().filter_map(|long| {
            let short = long.split_once('.').filter(|(short, _)| known.contains(short))?.0;
            Some(format!(
                "{short} and {long} are treated as two hosts; if they are the same, add the line \
                 \"ADDRESS {long} {short}\" to the --hosts file"
            ))
        });
        let mut notes: Vec<String> = twice.collect();
        let (placed, lacked): (Vec<&str>, Vec<&str>) =
            hosts.iter().partition(|host| self.place(host).is_some());
        let sites = placed.iter().filter_map(|host| self.place(host));
        let sites = BTreeSet::from_iter(sites.map(|(site, _)| site.clone()));
        if let Some(host) = lacked.first().filter(|_| placed.is_empty() && !self.places.is_empty())
        {
            let host = shortened(host);
            notes.push(format!(
                "ignoring these racks: the file names none of the cluster's hosts, such as {host}; \
                 use the same names, or add lines like \"ADDRESS {host} OTHER-NAME\""
            ));
        }
        if let Some(first) = sites.first().filter(|_| !lacked.is_empty()) {
            for host in &lacked {
                let own = format!("unknown-{host}");
                let place =
                    if sites.len() == 1 { (first.clone(), own) } else { (own, "rack".into()) };
                self.places.insert((*host).to_string(), place);
            }
            let what = if sites.len() == 1 { "rack" } else { "site" };
            let lacked = shortened(&lacked.join(", "));
            notes.push(format!("no rack for {lacked}; assuming a separate {what} for each"));
        }
        notes.into_iter().map(|note| (self.start, note)).collect()
    }
}
