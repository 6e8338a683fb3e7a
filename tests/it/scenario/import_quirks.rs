//! Tests easily misread configurations: host aliases, remote nameservices, deprecated keys and
//! start-up errors.
//!
//! Based on `Configuration`, `QuorumPeerConfig`, `JournalNode` and `QuorumJournalManager`.

use std::collections::BTreeSet;
use std::sync::Arc;

use hadr_check::{Design, Origin};
use hadr_core::history::Role;
use hadr_faults::Group;
use hadr_import::Imported;
use hadr_integrations::check;
use hadr_runner::{Session, Watch};
use hadr_scenario::{Scenario, Vocabulary, load};

use super::import::{import_files, load_imported, pair_and, two_pairs_and};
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
fn assert_noted(imported: &Imported, phrase: &str) {
    assert!(imported.notes.iter().any(|note| note.contains(phrase)), "{:#?}", imported.notes);
}

fn host_of(scenario: &Scenario, process: &str) -> usize {
    scenario.topology.processes.iter().find(|placed| placed.name == process).expect(process).host
}

#[test]
fn rejects_configs_that_prevent_start_up() {
    let without_limits = format!("dataDir=/data\ninitLimit=10\n{SERVERS}");
    for (key, zoo, message) in [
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
        let zoo = if zoo.is_empty() { SERVERS } else { zoo };
        let refused = import_files(&[("hdfs-site.xml", &pair_and(&[key])), ("zoo.cfg", zoo)]);
        assert!(
            refused.as_ref().is_err_and(|error| error.contains(message)),
            "{key:?}: {refused:?}"
        );
    }
}

#[test]
fn accepts_plausible_ids_and_session_limits() {
    for id in ["b", "${env.POD}"] {
        let ids = [("dfs.nameservice.id", "ns"), ("dfs.ha.namenode.id", id)];
        load_imported(&imported(
            &ids,
            &[("zoo.cfg", "minSessionTimeout=90000\nmaxSessionTimeout=-1")],
        ));
    }
}

#[test]
fn minus_one_disables_zookeeper_limits() {
    let settings = |zoo| load_imported(&imported(&[], &[("zoo.cfg", zoo)])).settings;
    assert_eq!(settings("maxClientCnxns=-1\nflushDelay=-1"), settings("maxClientCnxns=0"));
    assert_ne!(settings("maxClientCnxns=-1"), settings("flushDelay=-1"));
    assert_noted(&imported(&[], &[("zoo.cfg", "snapshotSizeFactor=-1")]), "not modelled");
}

#[test]
fn nameservice_requires_common_journal() {
    let of_b = format!("{SHARED}.ns.b");
    for journal in ["qjournal://host-c:8485/other", "qjournal://host-d:8485/ns", "file:///nfs"] {
        let refused = import_files(&[("hdfs-site.xml", &pair_and(&[(&of_b, journal)]))]);
        assert!(
            refused.is_err_and(|message| message.contains("a and b name different")),
            "{journal}"
        );
    }
    load_imported(&imported(&[(&of_b, "qjournal://C/ns")], &[("hosts", "10.0.0.3 host-c c")]));
    for journal in ["qjournal://host-c.corp.example:8485/ns", "qjournal://localhost:8485/ns"] {
        load_imported(&imported(&[(&of_b, journal)], &[]));
    }
}

#[test]
fn negative_durations_follow_hadoop() {
    for (key, value) in [
        ("dfs.ha.log-roll.period", u32::MAX),
        ("dfs.ha.tail-edits.period.backoff-max", 0),
        ("ipc.client.rpc-timeout.ms", 0),
    ] {
        let imported = imported(&[(key, "-1")], &[]);
        assert!(imported.toml.contains(&format!("\"{key}\" = {value} #")), "{}", imported.toml);
        assert_noted(&imported, "is negative");
        load_imported(&imported);
    }
}

#[test]
fn special_zero_values_are_converted_or_noted() {
    let keys = [("dfs.datanode.socket.write.timeout", "0")];
    let imported = imported(&keys, &[("zoo.cfg", "minSessionTimeout=0")]);
    assert!(imported.toml.contains("\"minSessionTimeout\" = 1 #"), "{}", imported.toml);
    assert_noted(&imported, "3.4.1 clients");
}

#[test]
fn nameservice_directory_overrides_global() {
    let key = "dfs.journalnode.edits.dir";
    load_imported(&imported(&[(key, "file:///d"), (&format!("{key}.ns"), "/data/jn")], &[]));
}

#[test]
fn wildcard_server_maps_to_remaining_host() {
    let quorum = [("ha.zookeeper.quorum", "host-a:2181,z2:2181,z3:2181")];
    let scenario = load_imported(&imported(&quorum, &[("zoo.cfg", SERVERS)]));
    assert_eq!(host_of(&scenario, "zk1"), host_of(&scenario, "a"));
}

#[test]
fn notes_possible_host_aliases() {
    let long = [(SHARED, "qjournal://host-a.corp:8485/ns")];
    assert_noted(&imported(&long, &[]), "host-a and host-a.corp are treated as two hosts");
    let scenario = load_imported(&imported(&long, &[("hosts", "10.0.0.1 host-a.corp host-a")]));
    assert_eq!(host_of(&scenario, "jn1"), host_of(&scenario, "a"));
}

#[test]
fn unlisted_host_gets_own_rack() {
    for (table, sites) in [("host-a /r1\nhost-b /r2", 1), ("host-a /x/r\nhost-b /y/r", 3)] {
        let imported = imported(&[], &[("hosts", table)]);
        assert_noted(&imported, "no rack for host-c");
        let scenario = load_imported(&imported);
        let rack = |name| scenario.topology.hosts[host_of(&scenario, name)].rack;
        assert!(rack("jn1") != rack("a") && rack("jn1") != rack("b"), "{}", imported.toml);
        assert_eq!(scenario.topology.sites.len(), sites);
    }
}

#[test]
fn unsuffixed_journal_excludes_remote_nameservice() {
    let remote = [
        ("dfs.nameservices", "dr,ns"),
        ("dfs.ha.namenodes.dr", "c,d"),
        ("dfs.namenode.rpc-address.dr.c", "far-c:8020"),
        ("dfs.namenode.rpc-address.dr.d", "far-d:8020"),
    ];
    let imported = imported(&remote, &[]);
    assert_noted(&imported, "for dr; skipping it as a remote cluster");
    assert!(
        load_imported(&imported).topology.hosts.iter().all(|host| !host.name.starts_with("far"))
    );
}

#[test]
fn last_of_deprecated_and_current_key_wins() {
    let (old, new) = (("fs.checkpoint.period", "1800"), ("dfs.namenode.checkpoint.period", "600"));
    for (lines, counts) in [([old, new], 600), ([new, old], 1800)] {
        let toml = imported(&lines, &[]).toml;
        assert!(toml.contains(&format!("\"{}\" = {counts} #", new.0)), "{toml}");
    }
}

/// The ids of the rules triggered by non-HDFS configuration files.
fn rules(files: &[(&str, &str)]) -> Vec<&'static str> {
    let (imported, scenario) = import_stack::import_files(files).expect("they are sound");
    let vocabulary = Vocabulary::of(&hadr_integrations::registry());
    let (raw, origin) = (&imported.said, Origin::Upstream);
    let checked = check(&Design { scenario: &scenario, said: raw, words: &vocabulary, origin });
    checked.findings.iter().map(|finding| finding.rule.id).collect()
}

#[test]
fn database_syntax_triggers_no_key_findings() {
    let patroni = "postgresql: { connect_address: pg1, parameters: { wal_sender_timeout: 60s } }";
    for file in [("1.yml", patroni), ("my.cnf", "[mysqld]\ndatadir=/var/lib/mysql\n")] {
        let found = rules(&[file]);
        assert!(!found.iter().any(|rule| rule.starts_with("keys/")), "{found:?}");
    }
}

#[test]
fn reports_backends_without_health_checks() {
    let haproxy = "listen hive\n default-server check\n server h1 m1:9083 no-check\n\
                   server h2 m2:9083 no-check\n";
    assert!(rules(&[("haproxy.cfg", haproxy)]).contains(&"statements/unchecked-servers"));
    let one = haproxy.replace("m2:9083 no-check", "m2:9083");
    assert!(!rules(&[("haproxy.cfg", &one)]).contains(&"statements/unchecked-servers"));
    let lvs = "virtual_server 10.0.0.9 9083 {\n real_server 10.0.0.1 9083 {\n weight 1\n }\n}\n";
    assert!(rules(&[("keepalived.conf", lvs)]).contains(&"statements/unchecked-real-server"));
}

/// Imports two nameservices whose ZKFCs use these ZooKeeper quorum lists.
fn with_lists(lists: &[(&str, &str)], more: &[(&str, &str)]) -> Imported {
    let automatic = [
        ("dfs.ha.automatic-failover.enabled", "true"),
        ("dfs.ha.fencing.methods", "shell(/bin/true)"),
    ];
    let hdfs = two_pairs_and(&[&automatic, lists].concat());
    import_files(&[&[("hdfs-site.xml", hdfs.as_str())], more].concat()).expect("it is sound")
}

#[test]
fn disjoint_quorums_are_separate_ensembles() {
    let servers = |imported: &Imported| {
        let scenario = load_imported(imported);
        let servers =
            scenario.topology.processes.iter().filter(|placed| placed.role == "zookeeper");
        let host = |name| &scenario.topology.hosts[host_of(&scenario, name)].name;
        let labels = servers.map(|placed| format!("{} {}", placed.name, host(&placed.name)));
        BTreeSet::from_iter(labels).into_iter().collect::<Vec<_>>().join(", ")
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
fn standalone_server_ignores_other_ensemble() {
    let vocabulary = Vocabulary::of(&hadr_integrations::registry());
    let lists = [("ha.zookeeper.quorum.b", "y1,y2,y3"), ("ha.zookeeper.quorum", "z1")];
    let imported = with_lists(&lists, &[("zoo.cfg", "dataDir=/data")]);
    let (scenario, raw) = (&load_imported(&imported), &imported.said);
    let found =
        check(&Design { scenario, said: raw, words: &vocabulary, origin: Origin::Upstream })
            .findings;
    let of_voters =
        found.iter().map(|finding| finding.rule.id).filter(|id| id.starts_with("voters/"));
    assert_eq!(Vec::from_iter(of_voters), ["voters/zookeeper-without-spare"]);
}

#[test]
fn single_zookeeper_affects_only_its_nameservice() {
    let registry = Arc::new(hadr_integrations::registry());
    let vocabulary = Vocabulary::of(&registry);
    let (of_a, of_b) = ("ha.zookeeper.quorum.a", "ha.zookeeper.quorum.b");
    let lists = [(of_a, "z1:2181,z2:2181,z3:2181"), (of_b, "y1:2181")];
    let imported = with_lists(&lists, &[("zoo.cfg", &format!("{SERVERS}group.1=1:2:3"))]);
    let (scenario, raw) = (&load_imported(&imported), &imported.said);
    let found =
        check(&Design { scenario, said: raw, words: &vocabulary, origin: Origin::Upstream })
            .findings;
    let lone = found.iter().filter(|finding| finding.rule.id == "voters/zookeeper-without-spare");
    let line_of_b = raw.iter().find(|raw| raw.key == of_b).map(|raw| raw.at.line);
    assert_eq!(
        Vec::from_iter(lone.map(|finding| finding.at.as_ref().map(|at| at.line))),
        [line_of_b]
    );

    let files = Files::of(&[("imported.toml", &imported.toml)]);
    let raw = &load("imported.toml", &[], &files, &vocabulary).expect("it can be read").said;
    let found =
        check(&Design { scenario, said: raw, words: &vocabulary, origin: Origin::Scenario })
            .findings;
    let lone = found.iter().find(|finding| finding.rule.id == "voters/zookeeper-without-spare");
    let line =
        lone.and_then(|finding| finding.at.as_ref()).expect("it is found in the scenario too").line;
    let placed = raw.iter().find(|raw| raw.key == "zookeeper" && raw.at.line == line);
    assert_eq!(placed.map(|raw| raw.value.as_str()), Some("y1"));

    let kill =
        |target| format!("{{kind='kill',target='{target}',pick='all',at='0s',until='never'}}");
    let faults = format!("fault=[{}]", ["b-zk1", "active-namenode"].map(kill).join(","));
    let sets = [&faults, "run.jitter=0s", "run.horizon=40s", "workload=[]"].map(str::to_string);
    let scenario = Arc::new(field::read(&imported, &sets, &vocabulary).expect("it can be read"));
    let mut run = Session::open(scenario, registry, 0, Watch::default()).expect("it can be built");
    run.advance(run.horizon());
    let active = run.holders(Role::Active);
    assert!(matches!(active[..], ["a1" | "a2"]), "{active:?}");
}

#[test]
fn observer_config_applies_to_one_namenode() {
    for (own_id, expected) in [(None, "b"), (Some(("dfs.ha.namenode.id", "a")), "a")] {
        let mut keys = vec![
            ("dfs.namenode.observer.enabled", "true"),
            ("dfs.client.failover.observer.auto-msync-period.ns", "-1"),
            ("dfs.client.failover.observer.probe.retry.period", "-1"),
            ("dfs.ha.automatic-failover.enabled", "false"),
        ];
        keys.extend(own_id);
        let scenario =
            load_imported(&import_files(&[("hdfs-site.xml", &pair_and(&keys))]).unwrap());
        let observers = scenario.topology.processes.iter().filter(|process| {
            scenario.settings.config_of(process).written("dfs.namenode.observer.enabled").is_some()
        });
        assert_eq!(Vec::from_iter(observers.map(|process| &process.name)), [expected]);
        let promoted = &scenario.faults[0].target.of;
        assert!(matches!(promoted, Group::Process(name) if name != expected), "{promoted:?}");
    }
}

/// Expected values are those of `HdfsConfiguration` in 3.4.1. `None` means the default.
#[test]
fn unusual_xml_elements_follow_hadoop() {
    const KEY: &str = "ha.zookeeper.session-timeout.ms";
    let with = |rest: &str| format!("<property><name>{KEY}</name>{rest}</property>");
    let is = |ms: u32| with(&format!("<value>{ms}</value>"));
    let include = |href: &str, or: &str| {
        format!("<xi:include href='{href}'><xi:fallback>{or}</xi:fallback></xi:include>")
    };
    let namespace = "xmlns:xi='http://www.w3.org/2001/XInclude'";
    let file = |body: &str| format!("<configuration {namespace}>{body}</configuration>");
    let (sealed, other) = (with("<final>true</final>"), file(&is(8000)));
    for (body, read, note) in [
        (sealed.clone() + &is(7000), None, Some("is final")),
        (is(6000) + &sealed + &is(7000), Some(6000), Some("is final")),
        (with("<value>6000</value><final> true </final>") + &is(7000), Some(7000), None),
        (with("<value>6000</value><value/>"), Some(6000), None),
        (with("<value>6000</value><value>7000</value>"), Some(7000), Some("several values")),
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
fn mistakes_are_not_treated_as_remote_clusters() {
    let twice =
        |key: &str| pair_and(&[(&format!("{key}.ns.a"), "h:1"), (&format!("{key}.ns.b"), "H:1")]);
    for (site, message) in [
        (pair_and(&[]).replace(SHARED, "dfs.namenode.shared.edit.dir"), "have no shared edits"),
        (pair_and(&[]).replace(SHARED, &format!("{SHARED}.mycluster")), "have no shared edits"),
        (pair_and(&[]).replace(SHARED, &format!("{SHARED}.ns.a")), "b lacks this setting"),
        (pair_and(&[("dfs.internal.nameservices", "old")]), "unknown nameservice \"old\""),
        (twice("dfs.namenode.rpc-address"), "a already uses this address"),
        (twice("dfs.namenode.servicerpc-address"), "a already uses this address"),
        (pair_and(&[("ha.zookeeper.session-timeout.ms", "${x}")]), "these files do not define"),
    ] {
        let refused = import_files(&[("hdfs-site.xml", &site)]);
        assert!(
            refused.as_ref().is_err_and(|error| error.contains(message)),
            "{message}: {refused:?}"
        );
    }
    assert_noted(&imported(&[], &[("hosts", "10.0.0.1 /r1\n")]), "ignoring these racks");
    let provider = ("dfs.client.failover.proxy.provider.ns", "a.IPFailoverProxyProvider");
    assert_noted(&imported(&[provider], &[]), "not modelled; using Configured");
}
