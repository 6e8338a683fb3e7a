//! Import: habits of real installations that are easily read wrong.
//!
//! Here: names of hosts, other people's nameservices, older keys, what no daemon starts with.
//! Never here: the syntax of a file (`import`, `import_stack`).
//! Modelled on: `Configuration`, `QuorumPeerConfig`, `JournalNode`, `QuorumJournalManager`.

use hadr::check::{Design, Origin, check};
use hadr::scenario::import::Imported;
use hadr::scenario::{Scenario, Vocabulary};
use hadr::systems::Registry;

use super::import::{import_files, pair_and, runs};
use super::import_stack;

const SHARED: &str = "dfs.namenode.shared.edits.dir";
const SERVERS: &str = "server.1=0.0.0.0:2888:3888\nserver.2=z2:2888:3888\nserver.3=z3:2888:3888\n";

#[track_caller]
fn imported(keys: &[(&str, &str)], more: &[(&str, &str)]) -> Imported {
    let hdfs = pair_and(keys);
    import_files(&[&[("hdfs-site.xml", hdfs.as_str())], more].concat()).expect("it is sound")
}

#[track_caller]
fn assert_noted(imported: &Imported, words: &str) {
    assert!(imported.notes.iter().any(|note| note.contains(words)), "{:#?}", imported.notes);
}

fn host_of(scenario: &Scenario, process: &str) -> usize {
    scenario.topology.processes.iter().find(|one| one.name == process).expect(process).host
}

#[test]
fn what_no_daemon_starts_with_is_refused() {
    let without_limits = format!("dataDir=/data\ninitLimit=10\n{SERVERS}");
    for (key, zoo, why) in [
        ((SHARED, "qjournal://j1:8485;j2:8485;j3:8485"), "", "names no journal"),
        ((SHARED, "qjournal://j1:8485; j2:8485; j3:8485/ns"), "", "names no journal"),
        (("dfs.journalnode.edits.dir", "file:///data/jn"), "", "no JournalNode starts"),
        (("dfs.journalnode.edits.dir", "/data/jn"), without_limits.as_str(), "no syncLimit"),
    ] {
        let refused = import_files(&[("hdfs-site.xml", &pair_and(&[key])), ("zoo.cfg", zoo)]);
        assert!(refused.as_ref().is_err_and(|said| said.contains(why)), "{key:?}: {refused:?}");
    }
}

#[test]
fn a_nameservices_own_directory_counts_before_that_of_all() {
    let key = "dfs.journalnode.edits.dir";
    runs(&imported(&[(key, "file:///d"), (&format!("{key}.ns"), "/data/jn")], &[]));
}

#[test]
fn a_server_that_listens_everywhere_is_the_host_that_no_other_line_names() {
    let quorum = [("ha.zookeeper.quorum", "host-a:2181,z2:2181,z3:2181")];
    let scenario = runs(&imported(&quorum, &[("zoo.cfg", SERVERS)]));
    assert_eq!(host_of(&scenario, "zk1"), host_of(&scenario, "a"));
}

#[test]
fn a_host_with_two_names_is_noted() {
    let long = [(SHARED, "qjournal://host-a.corp:8485/ns")];
    assert_noted(&imported(&long, &[]), "host-a and host-a.corp are taken for two hosts");
    let one = runs(&imported(&long, &[("hosts", "10.0.0.1 host-a.corp host-a")]));
    assert_eq!(host_of(&one, "jn1"), host_of(&one, "a"));
}

#[test]
fn a_host_that_the_table_lacks_shares_nothing() {
    for (table, sites) in [("host-a /r1\nhost-b /r2", 1), ("host-a /x/r\nhost-b /y/r", 3)] {
        let imported = imported(&[], &[("hosts", table)]);
        assert_noted(&imported, "no rack for host-c");
        let scenario = runs(&imported);
        let rack = |name| scenario.topology.hosts[host_of(&scenario, name)].rack;
        assert!(rack("jn1") != rack("a") && rack("jn1") != rack("b"), "{}", imported.toml);
        assert_eq!(scenario.topology.sites.len(), sites);
    }
}

#[test]
fn a_journal_without_a_suffix_is_not_that_of_a_remote_nameservice() {
    let remote = [
        ("dfs.nameservices", "dr,ns"),
        ("dfs.ha.namenodes.dr", "c,d"),
        ("dfs.namenode.rpc-address.dr.c", "far-c:8020"),
        ("dfs.namenode.rpc-address.dr.d", "far-d:8020"),
    ];
    let imported = imported(&remote, &[]);
    assert_noted(&imported, "for dr: another cluster, left out");
    assert!(runs(&imported).topology.hosts.iter().all(|host| !host.name.starts_with("far")));
}

#[test]
fn of_an_older_and_a_newer_name_the_later_line_counts() {
    let (old, new) = (("fs.checkpoint.period", "1800"), ("dfs.namenode.checkpoint.period", "600"));
    for (lines, counts) in [([old, new], 600), ([new, old], 1800)] {
        let toml = imported(&lines, &[]).toml;
        assert!(toml.contains(&format!("\"{}\" = {counts} #", new.0)), "{toml}");
    }
}

/// The rules that speak of some files beside HDFS.
fn rules(files: &[(&str, &str)]) -> Vec<&'static str> {
    let (imported, scenario) = import_stack::import_files(files).expect("they are sound");
    let words = Vocabulary::of(&Registry::builtin());
    let (said, origin) = (&imported.said, Origin::Upstream);
    let checked = check(&Design { scenario: &scenario, said, words: &words, origin });
    checked.findings.iter().map(|finding| finding.rule.id).collect()
}

#[test]
fn a_databases_own_spelling_is_no_finding() {
    let patroni = "postgresql: { connect_address: pg1, parameters: { wal_sender_timeout: 60s } }";
    for file in [("1.yml", patroni), ("my.cnf", "[mysqld]\ndatadir=/var/lib/mysql\n")] {
        let found = rules(&[file]);
        assert!(!found.iter().any(|rule| rule.starts_with("keys/")), "{found:?}");
    }
}

#[test]
fn servers_that_nobody_checks_are_told() {
    let haproxy = "listen hive\n default-server check\n server h1 m1:9083 no-check\n\
                   server h2 m2:9083 no-check\n";
    assert!(rules(&[("haproxy.cfg", haproxy)]).contains(&"statements/unchecked-servers"));
    let one = haproxy.replace("m2:9083 no-check", "m2:9083");
    assert!(!rules(&[("haproxy.cfg", &one)]).contains(&"statements/unchecked-servers"));
    let lvs = "virtual_server 10.0.0.9 9083 {\n real_server 10.0.0.1 9083 {\n weight 1\n }\n}\n";
    let (imported, _) = import_stack::import_files(&[("keepalived.conf", lvs)]).expect("sound");
    assert_noted(&imported, "never takes this server out");
}

#[test]
fn an_ensemble_that_is_left_out_is_told() {
    let keys = [
        ("dfs.nameservices", "a,b"),
        ("dfs.ha.namenodes.a", "a1,a2"),
        ("dfs.ha.namenodes.b", "b1,b2"),
        ("dfs.namenode.rpc-address.a.a1", "ha1:8020"),
        ("dfs.namenode.rpc-address.a.a2", "ha2:8020"),
        ("dfs.namenode.rpc-address.b.b1", "hb1:8020"),
        ("dfs.namenode.rpc-address.b.b2", "hb2:8020"),
        ("dfs.namenode.shared.edits.dir.a", "qjournal://j1:8485;j2:8485;j3:8485/a"),
        ("dfs.namenode.shared.edits.dir.b", "qjournal://j1:8485;j2:8485;j3:8485/b"),
        ("dfs.ha.automatic-failover.enabled", "true"),
        ("ha.zookeeper.quorum.a", "z1:2181,z2:2181,z3:2181"),
        ("ha.zookeeper.quorum.b", "hb1:2181"),
    ];
    assert_noted(&imported(&keys, &[]), "ha.zookeeper.quorum.b is left out");
}
