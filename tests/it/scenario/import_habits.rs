//! Import: habits of real installations that are easily read wrong.
//!
//! Here: names of hosts, other people's nameservices, older keys, what no daemon starts with.
//! Never here: the syntax of a file (`import`, `import_stack`).
//! Modelled on: `Configuration`, `QuorumPeerConfig`, `JournalNode`, `QuorumJournalManager`.

use hadr::faults::Group;
use std::collections::BTreeSet;
use std::sync::Arc;

use hadr::check::{Design, Origin, check};
use hadr::history::Role;
use hadr::runner::{Session, Watch};
use hadr::scenario::import::Imported;
use hadr::scenario::{Scenario, Vocabulary, load};
use hadr::systems::Registry;

use super::import::{import_files, pair_and, runs, two_pairs_and};
use super::{Files, import_stack};
use crate::field;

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
        ((SHARED, "qjournal://j1:8485;j2:8485;j3:8485"), "", "must have a journal ID"),
        ((SHARED, "qjournal://j1:8485; j2:8485; j3:8485/ns"), "", "must have a journal ID"),
        (("dfs.journalnode.edits.dir", "file:///data/jn"), "", "JournalNodes cannot start"),
        (
            ("dfs.journalnode.edits.dir", "/data/jn"),
            without_limits.as_str(),
            "syncLimit is not set",
        ),
        ((SHARED, "qjournal://j1:8485/ns/"), "", "invalid journal ID \"ns/\""),
        ((SHARED, "qjournal://j1:8485/.ns"), "", "invalid journal ID \".ns\""),
        (("dfs.ha.namenode.id", "c"), "", "unknown NameNode ID \"c\""),
        (("dfs.nameservice.id", "other"), "", "unknown NameNode ID \"other\""),
        (("a", "b"), "tickTime=2000\nminSessionTimeout=60000", "maxSessionTimeout (40000)"),
        (("a", "b"), "dataDir=/d\nmaxSessionTimeout=5000", "minSessionTimeout (6000)"),
        (("a", "b"), "minSessionTimeout=3\nmaxSessionTimeout=2", "ZooKeeper cannot start"),
        (("a", "b"), "quorum.auth.learnerRequireSasl=true", "unless quorum.auth.enableSasl"),
        (("dfs.namenode.handler.count", "0"), "", "more than 0"),
        (("dfs.namenode.service.handler.count", "0"), "", "more than 0"),
        (("a", "b"), "syncLimit=-1", "syncLimit: "),
        (("ipc.maximum.data.length", "500000"), "", "NameNodes cannot start"),
        (("ha.health-monitor.check-interval.ms", "-1"), "", "non-negative duration, found \"-1\""),
    ] {
        let refused = import_files(&[("hdfs-site.xml", &pair_and(&[key])), ("zoo.cfg", zoo)]);
        assert!(refused.as_ref().is_err_and(|said| said.contains(why)), "{key:?}: {refused:?}");
    }
}

#[test]
fn ids_and_sessions_that_may_be_right_are_taken() {
    for id in ["b", "${env.POD}"] {
        let ids = [("dfs.nameservice.id", "ns"), ("dfs.ha.namenode.id", id)];
        runs(&imported(&ids, &[("zoo.cfg", "minSessionTimeout=90000\nmaxSessionTimeout=-1")]));
    }
}

#[test]
fn minus_one_lifts_a_limit_of_zookeeper() {
    let settings = |zoo| runs(&imported(&[], &[("zoo.cfg", zoo)])).settings;
    assert_eq!(settings("maxClientCnxns=-1\nflushDelay=-1"), settings("maxClientCnxns=0"));
    assert_ne!(settings("maxClientCnxns=-1"), settings("flushDelay=-1"));
    assert_noted(&imported(&[], &[("zoo.cfg", "snapshotSizeFactor=-1")]), "not modelled");
}

#[test]
fn namenodes_of_one_nameservice_have_one_journal() {
    let of_b = format!("{SHARED}.ns.b");
    for journal in ["qjournal://host-c:8485/other", "qjournal://host-d:8485/ns", "file:///nfs"] {
        let refused = import_files(&[("hdfs-site.xml", &pair_and(&[(&of_b, journal)]))]);
        assert!(refused.is_err_and(|why| why.contains("a and b name different")), "{journal}");
    }
    runs(&imported(&[(&of_b, "qjournal://C/ns")], &[("hosts", "10.0.0.3 host-c c")]));
    for journal in ["qjournal://host-c.corp.example:8485/ns", "qjournal://localhost:8485/ns"] {
        runs(&imported(&[(&of_b, journal)], &[]));
    }
}

#[test]
fn a_negative_span_means_what_it_does_to_hadoop() {
    for (key, value) in [
        ("dfs.ha.log-roll.period", u32::MAX),
        ("dfs.ha.tail-edits.period.backoff-max", 0),
        ("ipc.client.rpc-timeout.ms", 0),
    ] {
        let imported = imported(&[(key, "-1")], &[]);
        assert!(imported.toml.contains(&format!("\"{key}\" = {value} #")), "{}", imported.toml);
        assert_noted(&imported, "is negative");
        runs(&imported);
    }
}

#[test]
fn a_zero_that_means_something_else_upstream_is_not_passed_on_in_silence() {
    let keys = [("dfs.datanode.socket.write.timeout", "0")];
    let imported = imported(&keys, &[("zoo.cfg", "minSessionTimeout=0")]);
    assert!(imported.toml.contains("\"minSessionTimeout\" = 1 #"), "{}", imported.toml);
    assert_noted(&imported, "3.4.1 clients");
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
    assert_noted(&imported(&long, &[]), "host-a and host-a.corp are treated as two hosts");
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
    assert_noted(&imported, "for dr; skipping it as a remote cluster");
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
    assert_noted(&imported, "keepalived never removes it");
}

/// Two nameservices whose controllers are told of these servers.
fn with_lists(lists: &[(&str, &str)], more: &[(&str, &str)]) -> Imported {
    let automatic = [
        ("dfs.ha.automatic-failover.enabled", "true"),
        ("dfs.ha.fencing.methods", "shell(/bin/true)"),
    ];
    let hdfs = two_pairs_and(&[&automatic, lists].concat());
    import_files(&[&[("hdfs-site.xml", hdfs.as_str())], more].concat()).expect("it is sound")
}

#[test]
fn a_list_that_shares_no_server_is_another_ensemble() {
    let servers = |imported: &Imported| {
        let scenario = runs(imported);
        let servers = scenario.topology.processes.iter().filter(|one| one.role == "zookeeper");
        let host = |name| &scenario.topology.hosts[host_of(&scenario, name)].name;
        let told = servers.map(|one| format!("{} {}", one.name, host(&one.name)));
        BTreeSet::from_iter(told).into_iter().collect::<Vec<_>>().join(", ")
    };
    let (of_all, of_a) = ("ha.zookeeper.quorum", "ha.zookeeper.quorum.a");
    let lists = [(of_a, "y1:2181"), (of_all, "z1:2181,z2:2181,z3:2181")];
    assert_eq!(servers(&with_lists(&lists, &[])), "b-zk1 z1, b-zk2 z2, b-zk3 z3, zk1 y1");
    let described = with_lists(&lists, &[("zoo.cfg", SERVERS)]);
    assert_eq!(servers(&described), "a-zk1 y1, zk1 z1, zk2 z2, zk3 z3");
    assert_noted(&described, "assuming it uses the settings in zoo.cfg");
    let unknown = with_lists(&[(of_a, "y1:2181"), (of_all, "${env.ZK}")], &[]);
    assert!(servers(&unknown).starts_with("b-zk1 unknown-b-zk1, "), "{}", unknown.toml);
    let shared = with_lists(&[(of_a, "z1:2181,z2:2181,z3:2181"), (of_all, "z3:2181")], &[]);
    assert_eq!(servers(&shared), "zk1 z1, zk2 z2, zk3 z3");
    assert_noted(&shared, "ha.zookeeper.quorum names the same ensemble as ha.zookeeper.quorum.a");
}

#[test]
fn a_server_that_stands_alone_is_not_held_against_the_list_of_another_ensemble() {
    let words = Vocabulary::of(&Registry::builtin());
    let lists = [("ha.zookeeper.quorum.b", "y1,y2,y3"), ("ha.zookeeper.quorum", "z1")];
    let imported = with_lists(&lists, &[("zoo.cfg", "dataDir=/data")]);
    let (scenario, said) = (&runs(&imported), &imported.said);
    let found = check(&Design { scenario, said, words: &words, origin: Origin::Upstream }).findings;
    let of_voters = found.iter().map(|one| one.rule.id).filter(|id| id.starts_with("voters/"));
    assert_eq!(Vec::from_iter(of_voters), ["voters/zookeeper-without-spare"]);
}

#[test]
fn the_lone_server_of_one_nameservice_is_found_and_takes_only_its_failover_along() {
    let registry = Arc::new(Registry::builtin());
    let words = Vocabulary::of(&registry);
    let (of_a, of_b) = ("ha.zookeeper.quorum.a", "ha.zookeeper.quorum.b");
    let lists = [(of_a, "z1:2181,z2:2181,z3:2181"), (of_b, "y1:2181")];
    let imported = with_lists(&lists, &[("zoo.cfg", &format!("{SERVERS}group.1=1:2:3"))]);
    let (scenario, said) = (&runs(&imported), &imported.said);
    let found = check(&Design { scenario, said, words: &words, origin: Origin::Upstream }).findings;
    let lone = found.iter().filter(|one| one.rule.id == "voters/zookeeper-without-spare");
    let line_of_b = said.iter().find(|said| said.key == of_b).map(|said| said.at.line);
    assert_eq!(Vec::from_iter(lone.map(|one| one.at.as_ref().map(|at| at.line))), [line_of_b]);

    let files = Files::of(&[("imported.toml", &imported.toml)]);
    let said = &load("imported.toml", &[], &files, &words).expect("it can be read").said;
    let found = check(&Design { scenario, said, words: &words, origin: Origin::Scenario }).findings;
    let lone = found.iter().find(|one| one.rule.id == "voters/zookeeper-without-spare");
    let line = lone.and_then(|one| one.at.as_ref()).expect("it is found in the scenario too").line;
    let placed = said.iter().find(|said| said.key == "zookeeper" && said.at.line == line);
    assert_eq!(placed.map(|said| said.value.as_str()), Some("y1"));

    let kill = |whom| format!("{{kind='kill',target='{whom}',pick='all',at='0s',until='never'}}");
    let faults = format!("fault=[{}]", ["b-zk1", "active-namenode"].map(kill).join(","));
    let sets = [&faults, "run.jitter=0s", "run.horizon=40s", "workload=[]"].map(str::to_string);
    let scenario = Arc::new(field::read(&imported, &sets, &words).expect("it can be read"));
    let mut run = Session::open(scenario, registry, 0, Watch::default()).expect("it can be built");
    run.advance(run.horizon());
    let active = run.holders(Role::Active);
    assert!(matches!(active[..], ["a1" | "a2"]), "{active:?}");
}

#[test]
fn the_files_of_an_observer_make_one_namenode_an_observer() {
    for (whose, expected) in [(None, "b"), (Some(("dfs.ha.namenode.id", "a")), "a")] {
        let mut keys = vec![
            ("dfs.namenode.observer.enabled", "true"),
            ("dfs.client.failover.observer.auto-msync-period.ns", "-1"),
            ("dfs.client.failover.observer.probe.retry.period", "-1"),
            ("dfs.ha.automatic-failover.enabled", "false"),
        ];
        keys.extend(whose);
        let scenario = runs(&import_files(&[("hdfs-site.xml", &pair_and(&keys))]).unwrap());
        let observers = scenario.topology.processes.iter().filter(|process| {
            scenario.settings.config_of(process).written("dfs.namenode.observer.enabled").is_some()
        });
        assert_eq!(Vec::from_iter(observers.map(|process| &process.name)), [expected]);
        let promoted = &scenario.faults[0].target.of;
        assert!(matches!(promoted, Group::Process(name) if name != expected), "{promoted:?}");
    }
}

/// What `HdfsConfiguration` 3.4.1 makes of such files; none: the stock value.
#[test]
fn odd_elements_are_read_as_hadoop_reads_them() {
    const KEY: &str = "ha.zookeeper.session-timeout.ms";
    let with = |rest: &str| format!("<property><name>{KEY}</name>{rest}</property>");
    let is = |ms: u32| with(&format!("<value>{ms}</value>"));
    let include = |href: &str, or: &str| {
        format!("<xi:include href='{href}'><xi:fallback>{or}</xi:fallback></xi:include>")
    };
    let file = |body: &str| format!("<configuration>{body}</configuration>");
    let (sealed, other) = (with("<final>true</final>"), file(&is(8000)));
    for (body, read, note) in [
        (sealed.clone() + &is(7000), None, Some("is final")),
        (is(6000) + &sealed + &is(7000), Some(6000), Some("is final")),
        (with("<value>6000</value><final> true </final>") + &is(7000), Some(7000), None),
        (with("<value>6000</value><value/>"), Some(6000), None),
        (with("<vaule>6000</vaule>"), None, Some("has no <value>")),
        (with("<value>6000</value><property name='a' value='b'/>"), None, Some("nested in it")),
        (is(6000).replace("property", "proprety"), None, Some("outside <property>")),
        (include("file:///etc/x.xml", &is(6000)), Some(8000), None),
        (include("no.xml", &(is(6000) + &include("nor.xml", ""))), Some(6000), Some("fallback")),
        (include("/etc/x.xml", &include("no.xml", &is(6000))), Some(8000), None),
    ] {
        let imported = imported(&[], &[("core-site.xml", &file(&body)), ("/etc/x.xml", &other)]);
        let value = imported.toml.split_once(&format!("\"{KEY}\" = "));
        assert_eq!(value.map(|(_, rest)| rest[..4].parse().expect("ms")), read, "{body}");
        note.into_iter().for_each(|note| assert_noted(&imported, note));
    }
}

#[test]
fn a_slip_does_not_pass_for_another_cluster() {
    let twice =
        |key: &str| pair_and(&[(&format!("{key}.ns.a"), "h:1"), (&format!("{key}.ns.b"), "H:1")]);
    for (site, why) in [
        (pair_and(&[]).replace(SHARED, "dfs.namenode.shared.edit.dir"), "have no shared edits"),
        (pair_and(&[]).replace(SHARED, &format!("{SHARED}.mycluster")), "have no shared edits"),
        (pair_and(&[]).replace(SHARED, &format!("{SHARED}.ns.a")), "b lacks this setting"),
        (pair_and(&[("dfs.internal.nameservices", "old")]), "unknown nameservice \"old\""),
        (twice("dfs.namenode.rpc-address"), "a already uses this address"),
        (twice("dfs.namenode.servicerpc-address"), "a already uses this address"),
        (pair_and(&[("ha.zookeeper.session-timeout.ms", "${x}")]), "these files do not define"),
    ] {
        let refused = import_files(&[("hdfs-site.xml", &site)]);
        assert!(refused.as_ref().is_err_and(|said| said.contains(why)), "{why}: {refused:?}");
    }
    assert_noted(&imported(&[], &[("hosts", "10.0.0.1 /r1\n")]), "ignoring these racks");
    let provider = ("dfs.client.failover.proxy.provider.ns", "a.IPFailoverProxyProvider");
    assert_noted(&imported(&[provider], &[]), "not modelled; using Configured");
}
