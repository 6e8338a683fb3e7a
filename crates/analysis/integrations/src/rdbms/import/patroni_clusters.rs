//! Tells the members of different Patroni clusters apart, so that they are never merged.

use std::collections::{BTreeMap, BTreeSet};

use hadr_import::formats::lines::Line;
use hadr_scenario::syntax::diagnostic::SpannedError;

/// The sections for the store of the leader lock, in Spilo's order of preference.
pub(super) const STORES: [&str; 6] = ["kubernetes", "zookeeper", "consul", "etcd3", "etcd", "raft"];
/// The keys that make up the path of the leader lock.
pub(super) const LOCK_PATH: [&str; 3] = ["scope", "namespace", "citus.group"];
pub(super) const RAFT_ADDRESSES: [&str; 2] = ["raft.self_addr", "raft.partner_addrs"];

/// What a member's settings say about its leader lock. An empty part is unknown.
#[derive(Default)]
pub(super) struct Lock {
    path: BTreeMap<&'static str, String>,
    stores: BTreeSet<&'static str>,
    /// All servers of the store. Its endpoints do not do, since each member may call another one.
    pub(super) servers: BTreeSet<String>,
}

impl Lock {
    pub(super) fn of<'a>(settings: impl Iterator<Item = (&'a str, &'a str)>) -> Lock {
        let settings = BTreeMap::from_iter(settings);
        let marks = [' ', '\'', '"', '[', ']', '/'];
        let is_open = |text: &str| text.contains(['$', '{', '%', '<']);
        let value = |key: &str| settings.get(key).map_or("", |text| text.trim_matches(marks));

        let path = LOCK_PATH.into_iter().map(|key| (key, value(key).to_string()));
        let path = path.filter(|(_, text)| !text.is_empty() && !is_open(text)).collect();
        let sections = BTreeSet::from_iter(settings.keys().filter_map(|it| it.split_once('.')));
        let is_used = |store: &&str| sections.iter().any(|(section, _)| section == store);
        let stores = BTreeSet::from_iter(STORES.into_iter().filter(is_used));

        // Raft knows each member by its address, with the port.
        let [own, partners] = RAFT_ADDRESSES.map(value);
        let is_listed = stores == BTreeSet::from(["raft"])
            && !own.is_empty()
            && !is_open(own)
            && !is_open(partners);
        let addresses = partners.split(',').chain([own]).map(|it| it.trim_matches(marks));
        let servers = addresses.filter(|it| is_listed && !it.is_empty()).map(String::from);
        Lock { path, stores, servers: servers.collect() }
    }

    /// The setting that shows the two locks to be different ones, if any does.
    pub(super) fn difference(&self, other: &Lock) -> Option<&'static str> {
        fn are_apart<T: Ord>(one: &BTreeSet<T>, other: &BTreeSet<T>) -> bool {
            !one.is_empty() && !other.is_empty() && one.is_disjoint(other)
        }
        let mut path = self.path.iter();
        let step = path.find(|(key, own)| other.path.get(*key).is_some_and(|it| it != *own));
        let is_elsewhere =
            are_apart(&self.stores, &other.stores) || are_apart(&self.servers, &other.servers);
        step.map(|(key, _)| *key).or(is_elsewhere.then_some("store for the leader lock"))
    }
}

/// Refuses the files of several clusters.
pub(super) fn require_one(lines: &[Line]) -> Result<(), SpannedError> {
    let mut files: BTreeMap<usize, Vec<&Line>> = BTreeMap::new();
    lines.iter().for_each(|line| files.entry(line.place.source).or_default().push(line));
    let mut earlier: Vec<Lock> = Vec::new();
    for own in files.values() {
        let lock = Lock::of(own.iter().map(|line| (line.key.as_str(), line.value.as_str())));
        if let Some(setting) = earlier.iter().find_map(|other| other.difference(&lock)) {
            let line = own.iter().find(|line| line.key == setting).unwrap_or(&own[0]);
            let message = format!("the files describe Patroni clusters that differ in {setting}");
            return Err(SpannedError::at(line.place, message).hint("pass the files of one cluster"));
        }
        earlier.push(lock);
    }
    Ok(())
}
