//! Patroni: the members of a PostgreSQL cluster, and what keeps their lock.
//!
//! Here: hosts out of the files of the members, the names under which their settings are read.
//! Never here: how YAML is written (`yaml`), what a setting does.
//! Modelled on: Patroni 4.0, "YAML Configuration Settings".

use std::collections::BTreeMap;

use super::super::complaint::{Place, Wrong};
use super::cluster::{Cluster, Run, ZOOKEEPER};
use super::hive::DATABASE;
use super::host_and_port;
use super::hosts::HostTable;
use super::options::{Line, is_on};

/// Below these names stands what a PostgreSQL server or Patroni reads under its own name; a later
/// one wins.
const ABOVE: [&str; 4] =
    ["bootstrap.dcs.postgresql.parameters.", "postgresql.parameters.", "bootstrap.dcs.", ""];
/// What a member takes from the store alone, whatever its own file says.
const DYNAMIC: [&str; 6] = [
    "ttl",
    "loop_wait",
    "retry_timeout",
    "maximum_lag_on_failover",
    MODE,
    "synchronous_mode_strict",
];
const ADDRESS: &str = "postgresql.connect_address";
const MODE: &str = "synchronous_mode";
const PRIORITY: &str = "tags.failover_priority";
const TAGS: [&str; 3] = ["tags.nofailover", PRIORITY, "tags.nosync"];
const LOCKS: &str = "zookeeper.hosts";
/// Others that keep the lock, and are taken for ZooKeeper.
const OTHERS: [&str; 4] = ["etcd", "etcd3", "consul", "kubernetes"];
const STAND_INS: usize = 3;

/// The hosts of all members, in the order of the files.
pub(super) fn members(lines: &mut [Line], table: &HostTable) -> Result<Vec<String>, Wrong> {
    table.hosts(used(lines, ADDRESS).map(|line| (host_and_port(&line.value).0, line.place)))
}

/// The lines of a key, which count as read from now on.
fn used<'a>(lines: &'a mut [Line], key: &'a str) -> impl Iterator<Item = &'a Line> {
    lines.iter_mut().filter(move |line| line.key == key).map(|line| {
        line.used = true;
        &*line
    })
}

/// Adds who is missing to a cluster that has the members already.
pub(super) fn add(
    cluster: &mut Cluster,
    lines: &mut [Line],
    table: &HostTable,
) -> Result<(), Wrong> {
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
    keep_tags_apart(cluster, lines, &processes);
    name_standbys(cluster, lines, &processes);
    if cluster.count(DATABASE) == 1 {
        let note =
            "found only one Patroni member; assuming a second (pass --patroni-yml for each member)";
        cluster.note(first, note);
        cluster.run("database-replica", Run::of(DATABASE));
    }
    if cluster.count(ZOOKEEPER) == 0 {
        let hosts = table.hosts(used(lines, LOCKS).flat_map(|line| {
            let listed = line.value.strip_prefix('[').and_then(|rest| rest.strip_suffix(']'));
            let addresses = listed.unwrap_or(&line.value).split(',');
            let addresses = addresses.map(|one| one.trim_matches([' ', '\'', '"']));
            addresses.filter(|one| !one.is_empty()).map(|one| (host_and_port(one).0, line.place))
        }))?;
        hosts.iter().for_each(|host| cluster.run(host, Run::of(ZOOKEEPER)));
    }
    if cluster.count(ZOOKEEPER) == 0 {
        let kept = lines
            .iter()
            .find(|line| OTHERS.iter().any(|other| line.key.split('.').next() == Some(*other)));
        let (place, what) = kept
            .map_or((first, "no store is configured for the leader lock"), |line| {
                (line.place, "the store for the leader lock is modelled as ZooKeeper")
            });
        cluster.note(place, &format!("{what}; assuming {STAND_INS} ZooKeeper servers"));
        for nth in 1..=STAND_INS {
            cluster.run(&format!("{ZOOKEEPER}{nth}"), Run::of(ZOOKEEPER));
        }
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

/// Tags hold for the member in whose file they stand.
fn keep_tags_apart(cluster: &mut Cluster, lines: &mut [Line], processes: &BTreeMap<usize, String>) {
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

/// What Python makes of it; none: it is unset.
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
    if is_true && is_on("postgresql", &text) != Some(true) {
        cluster
            .note(line.place, &format!("{key} is on: Patroni treats any non-empty string as true"));
    }
    Some(is_true.to_string())
}

/// Puts the names of processes for those of members into `synchronous_standby_names`.
fn name_standbys(cluster: &mut Cluster, lines: &mut [Line], processes: &BTreeMap<usize, String>) {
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

/// Settings under the names by which they are read. What the first member says holds for all,
/// but for its tags.
pub(super) fn settings(lines: Vec<Line>) -> Vec<Line> {
    let source = |place: Place| place.source;
    let first = lines.first().map(|line| source(line.place));
    let counts = |line: &Line| match TAGS.contains(&&*line.key) {
        true => line.only.is_some(),
        false => Some(source(line.place)) == first,
    };
    let short = |line: Line| {
        let above = ABOVE.iter().position(|above| line.key.starts_with(above)).unwrap_or_default();
        let key = match &line.key[ABOVE[above].len()..] {
            key if ABOVE[above].is_empty() && DYNAMIC.contains(&key) => {
                format!("(outside bootstrap.dcs) {key}")
            }
            key if TAGS.contains(&key) => line.key.clone(), // elsewhere they are nobody's
            key => key.to_string(),
        };
        (above, Line { key, ..line })
    };
    let mut short: Vec<(usize, Line)> = lines.into_iter().filter(counts).map(short).collect();
    short.sort_by_key(|(above, _)| *above);
    short.into_iter().map(|(_, line)| line).collect()
}
