//! Derives PostgreSQL members, their settings and the leader-lock store from `patroni.yml`.
//!
//! Follows Patroni 4.0, "YAML Configuration Settings".

use std::collections::BTreeMap;

use hadr_import::formats::host_files::is_loopback;
use hadr_import::formats::lines::Line;
use hadr_import::formats::options::parse_bool;
use hadr_import::hadoop::{DATABASE, ZOOKEEPER};
use hadr_import::host_and_port;
use hadr_import::importer::cluster::{Cluster, ImportedProcess};
use hadr_import::inventory::LockStore;
use hadr_import::inventory::hosts::HostTable;
use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError};

use super::{gaps, patroni_clusters};

/// Prefixes stripped from keys, in increasing order of precedence.
const PREFIXES: [&str; 4] =
    ["bootstrap.dcs.postgresql.parameters.", "postgresql.parameters.", "bootstrap.dcs.", ""];
/// Settings that Patroni reads only from the distributed configuration store (DCS).
const DYNAMIC: [&str; 9] = [
    "ttl",
    "loop_wait",
    "retry_timeout",
    "maximum_lag_on_failover",
    MODE,
    "synchronous_mode_strict",
    "failsafe_mode",
    START_TIMEOUT,
    OLD_START_TIMEOUT,
];
const START_TIMEOUT: &str = "primary_start_timeout";
const OLD_START_TIMEOUT: &str = "master_start_timeout";
pub(super) const ADDRESS: &str = "postgresql.connect_address";
const MODE: &str = "synchronous_mode";
const PRIORITY: &str = "tags.failover_priority";
const TAGS: [&str; 3] = ["tags.nofailover", PRIORITY, "tags.nosync"];
const ZOOKEEPER_HOSTS: &str = "zookeeper.hosts";
/// The sections of the other stores for the leader lock, and their products.
const OTHER_STORES: [(&str, &str); 5] = [
    ("etcd", "etcd"),
    ("etcd3", "etcd"),
    ("consul", "Consul"),
    ("kubernetes", "Kubernetes"),
    ("raft", LockStore::RAFT),
];

type Hosts = Vec<(String, SourcePos)>;

/// The hosts of all members, in the order of the files.
pub(crate) fn members(lines: &mut [Line], table: &HostTable) -> Result<Hosts, SpannedError> {
    patroni_clusters::require_one(lines)?;
    table.hosts(take_lines(lines, ADDRESS).map(|line| (host_and_port(&line.value).0, line.place)))
}

/// The hosts in a list of addresses or URLs.
fn endpoints(line: &Line) -> impl Iterator<Item = (&str, SourcePos)> {
    let listed = line.value.strip_prefix('[').and_then(|rest| rest.strip_suffix(']'));
    let addresses = listed.unwrap_or(&line.value).split(',');
    let addresses = addresses.map(|one| one.trim_matches([' ', '\'', '"']));
    addresses.filter(|one| !one.is_empty()).map(|address| {
        let address = address.split_once("://").map_or(address, |(_, rest)| rest);
        let authority = address.rsplit('@').next().and_then(|it| it.split('/').next());
        (host_and_port(authority.unwrap_or_default()).0, line.place)
    })
}

/// The store that holds the leader lock, if the files configure one other than ZooKeeper.
fn other_store(lines: &mut [Line], table: &HostTable) -> Option<LockStore> {
    let (section, product, place) = lines.iter().find_map(|line| {
        let section = line.key.split('.').next()?;
        OTHER_STORES.iter().find(|it| it.0 == section).map(|it| (it.0, it.1, line.place))
    })?;
    let keys = ["host", "hosts", "url"].map(|key| format!("{section}.{key}"));
    let own_hosts = lines.iter().filter(|line| line.key == ADDRESS);
    let own_hosts = BTreeMap::from_iter(
        own_hosts.map(|line| (line.place.source, host_and_port(&line.value).0.to_string())),
    );
    let mut hosts = Vec::new();
    // Patroni calls a Consul agent on its own host, which need not be a server.
    for line in lines.iter_mut().filter(|line| keys.contains(&line.key) && product == "etcd") {
        line.used = true;
        for (host, place) in endpoints(line) {
            let own = own_hosts.get(&place.source).filter(|_| is_loopback(host));
            hosts.push((own.map_or(host, String::as_str).to_string(), place));
        }
    }
    // An address that cannot be read leaves the servers to be assumed.
    let endpoints = table.hosts(hosts.iter().map(|(host, at)| (host.as_str(), *at)));
    Some(LockStore { product, endpoints: endpoints.unwrap_or_default(), place })
}

/// Returns the lines with `key` and marks them as used.
fn take_lines<'a>(lines: &'a mut [Line], key: &'a str) -> impl Iterator<Item = &'a Line> {
    lines.iter_mut().filter(move |line| line.key == key).map(|line| {
        line.used = true;
        &*line
    })
}

/// States the need for a replica and for the lock's store. The members must be in `cluster`.
pub(crate) fn add(
    cluster: &mut Cluster,
    lines: &mut [Line],
    table: &HostTable,
) -> Result<(), SpannedError> {
    let first = lines.first().map(|line| line.place).unwrap_or_default();
    let is_quorum = |line: &&mut Line| line.key.ends_with(MODE) && line.value == "quorum";
    for line in lines.iter_mut().filter(is_quorum) {
        cluster.note(
            line.place,
            &format!("{MODE}: `quorum` is modelled as `on` with one synchronous standby"),
        );
        line.value = "on".to_string();
    }
    let processes = processes(cluster, lines, table);
    scope_tags(cluster, lines, &processes);
    rename_standbys(cluster, lines, &processes);
    cluster.facts.lack(DATABASE, &gaps::DATABASE_REPLICA, first);
    let ensemble = table.hosts(take_lines(lines, ZOOKEEPER_HOSTS).flat_map(endpoints));
    if cluster.count(ZOOKEEPER) != 0 {
        for (host, place) in ensemble.iter().flatten() {
            cluster.facts.refer(ZOOKEEPER, host, *place);
        }
    } else {
        for (host, place) in ensemble.as_ref().map_err(Clone::clone)? {
            cluster.facts.state(host, ImportedProcess::new(ZOOKEEPER), *place);
        }
    }
    if ensemble.is_ok_and(|hosts| hosts.is_empty()) {
        let unknown = LockStore { product: "lock store", endpoints: Vec::new(), place: first };
        let store = other_store(lines, table);
        match &store {
            Some(it) => {
                cluster.note(it.place, "the store for the leader lock is modelled as ZooKeeper")
            }
            None => cluster.note(first, "no store is configured for the leader lock"),
        }
        cluster.facts.lock_store = Some(store.unwrap_or(unknown));
    }
    Ok(())
}

/// The name of the process that each file describes.
fn processes(cluster: &Cluster, lines: &[Line], table: &HostTable) -> BTreeMap<usize, String> {
    let addresses = lines.iter().filter(|line| line.key == ADDRESS);
    BTreeMap::from_iter(addresses.filter_map(|line| {
        let host = table.name(host_and_port(&line.value).0);
        let nth = cluster.hosts_of(DATABASE).position(|one| *one == host)?;
        Some((line.place.source, format!("db{}", nth + 1)))
    }))
}

/// Restricts each tag to the member whose file sets it.
fn scope_tags(cluster: &mut Cluster, lines: &mut [Line], processes: &BTreeMap<usize, String>) {
    for line in lines.iter_mut().filter(|line| TAGS.contains(&&*line.key)) {
        let own = processes.get(&line.place.source);
        let own = own.filter(|own| processes.values().filter(|other| other == own).count() == 1);
        if own.is_none() {
            let note = format!("ignoring {}: {ADDRESS} does not identify a unique host", line.key);
            cluster.note(line.place, &note);
        }
        if let Some(value) = tag(line, cluster) {
            (line.value, line.only) = (value, own.cloned());
        }
    }
}

/// A tag's value as Python evaluates it, or `None` if it is unset.
fn tag(line: &Line, cluster: &mut Cluster) -> Option<String> {
    let (key, text) = (&line.key, line.value.to_lowercase());
    if text.is_empty() || !line.is_quoted && ["~", "null"].contains(&&*text) {
        return None;
    }
    if key == PRIORITY {
        let number = text.parse::<i32>().inspect_err(|_| {
            cluster.note(line.place, &format!("ignoring {key}: the value is not a whole number"));
        });
        return Some(number.ok()?.max(0).to_string());
    }
    let is_true = line.is_quoted || !["false", "no", "off", "0"].contains(&&*text);
    if is_true && parse_bool("postgresql", &text) != Some(true) {
        cluster
            .note(line.place, &format!("{key} is on: Patroni treats any non-empty string as true"));
    }
    Some(is_true.to_string())
}

/// Replaces member names with process names in `synchronous_standby_names`.
fn rename_standbys(cluster: &mut Cluster, lines: &mut [Line], processes: &BTreeMap<usize, String>) {
    let named =
        |line: &Line| Some((line.value.clone(), processes.get(&line.place.source)?.clone()));
    let members = BTreeMap::from_iter(lines.iter().filter(|it| it.key == "name").filter_map(named));
    for line in lines.iter_mut().filter(|line| line.key.ends_with(".synchronous_standby_names")) {
        let text = line.value.trim().trim_end_matches(')');
        let (count, list) = text.split_once('(').unwrap_or(("1", text));
        if ["", "*"].contains(&list.trim()) {
            continue;
        }
        let known = list.split(',').map(|name| members.get(name.trim_matches([' ', '"'])).cloned());
        let known = known.collect::<Option<Vec<_>>>().unwrap_or_else(|| {
            cluster.note(
                line.place,
                "some listed standbys have no --patroni-yml file; assuming any standby can be \
                 synchronous",
            );
            vec!["*".to_string()]
        });
        line.value = format!("{} ({})", count.trim().to_uppercase(), known.join(", "));
    }
}

/// Strips key prefixes. The first member's settings apply to all members, except for tags.
pub(crate) fn settings(lines: Vec<Line>) -> Vec<Line> {
    let source = |place: SourcePos| place.source;
    let first = lines.first().map(|line| source(line.place));
    let applies = |line: &Line| match TAGS.contains(&&*line.key) {
        true => line.only.is_some(),
        false => Some(source(line.place)) == first,
    };
    let short = |line: Line| {
        let prefix =
            PREFIXES.iter().position(|prefix| line.key.starts_with(prefix)).unwrap_or_default();
        let key = match &line.key[PREFIXES[prefix].len()..] {
            key if PREFIXES[prefix].is_empty() && DYNAMIC.contains(&key) => {
                format!("(outside bootstrap.dcs) {key}")
            }
            key if TAGS.contains(&key) => line.key.clone(), // Only top-level tags apply.
            key => key.to_string(),
        };
        (prefix, Line { key, ..line })
    };
    let mut short: Vec<(usize, Line)> = lines.into_iter().filter(applies).map(short).collect();
    if short.iter().any(|(_, line)| line.key == START_TIMEOUT) {
        short.retain(|(_, line)| line.key != OLD_START_TIMEOUT);
    }
    short.sort_by_key(|(prefix, _)| *prefix);
    short.into_iter().map(|(_, line)| line).collect()
}
