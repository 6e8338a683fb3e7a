//! Tests importing Hadoop and ZooKeeper files by the rules of `Configuration` and
//! `QuorumPeerConfig`.

use expect_test::{Expect, expect};
use hadr_core::engine::SimDuration;
use hadr_hdfs::keys::{
    DFS_HA_FENCING_METHODS, DFS_HA_TAIL_EDITS_PERIOD, DFS_NAMENODE_CHECKPOINT_PERIOD,
};
use hadr_import::Imported;
use hadr_integrations::hadoop::{Files as Paths, import};
use hadr_scenario::{Document, Scenario, Vocabulary, load};
use proptest::prelude::*;

use super::{Files, test_vocabulary};

const CORE: &str = include_str!("../../../scenarios/architectures/example/core-site.xml");
const HDFS: &str = include_str!("../../../scenarios/architectures/example/hdfs-site.xml");
const HIVE: &str = include_str!("../../../scenarios/architectures/example/hive-site.xml");
const ZOO: &str = include_str!("../../../scenarios/architectures/example/zoo.cfg");
const HOSTS: &str = include_str!("../../../scenarios/architectures/example/hosts");

pub(super) fn import_files(files: &[(&str, &str)]) -> Result<Imported, String> {
    import_with(&test_vocabulary(), files)
}

fn import_with(vocabulary: &Vocabulary, files: &[(&str, &str)]) -> Result<Imported, String> {
    let has = |name: &str| files.iter().any(|file| file.0 == name);
    let one = |name: &str| has(name).then(|| name.to_string());
    let paths = Paths {
        core_site: one("core-site.xml").into_iter().collect(),
        hdfs_site: one("hdfs-site.xml").into_iter().collect(),
        hive_site: one("hive-site.xml").into_iter().collect(),
        zoo_cfg: one("zoo.cfg"),
        hosts: one("hosts"),
        ..Paths::default()
    };
    import(&paths, &Files::of(files), vocabulary).map_err(|error| error.to_string())
}

/// Loads the imported scenario and asserts that all of its keys are used.
#[track_caller]
pub(super) fn load_imported(imported: &Imported) -> Scenario {
    load_imported_with(&test_vocabulary(), imported)
}

#[track_caller]
fn load_imported_with(vocabulary: &Vocabulary, imported: &Imported) -> Scenario {
    let files = Files::of(&[("imported.toml", &imported.toml)]);
    let loaded = load("imported.toml", &[], &files, vocabulary);
    let loaded = loaded.unwrap_or_else(|message| panic!("{message}\n{}", imported.toml));
    assert_eq!(loaded.unused, [""; 0]);
    match loaded.document {
        Document::Scenario(scenario) => *scenario,
        Document::Disaster(_) => panic!("it has a topology"),
    }
}

fn properties(pairs: &[(&str, &str)]) -> String {
    let row = |(name, value): &(&str, &str)| {
        format!("<property><name>{name}</name><value>{value}</value></property>\n")
    };
    format!("<configuration>\n{}</configuration>\n", pairs.iter().map(row).collect::<String>())
}

/// Matches `hdfs getconf -confKey` in Hadoop 3.4.1.
#[test]
fn skips_keys_that_hadoop_ignores() {
    let txns = "dfs.namenode.checkpoint.txns";
    let msync = "dfs.client.failover.observer.auto-msync-period";
    let core = properties(&[(txns, "77"), (msync, "0"), ("ipc.client.connect.timeout", "7000")]);
    let import = |core: &str| {
        import_files(&[("core-site.xml", core), ("hdfs-site.xml", HDFS), ("zoo.cfg", ZOO)])
    };
    let is_taken = |toml: &str, key: &str| {
        toml.lines().any(|line| !line.starts_with('#') && line.contains(key))
    };
    let Imported { toml, notes, .. } = import(&core).expect("the example");
    assert_eq!(
        [txns, msync, "connect.timeout"].map(|key| is_taken(&toml, key)),
        [false, false, true]
    );
    assert_eq!(notes.iter().filter(|note| note.contains("has no effect")).count(), 2, "{notes:?}");
    let pinned = core.replace("77</value>", "77</value><final>true</final>");
    assert!(is_taken(&import(&pinned).expect("the example").toml, txns));
    let dotted = properties(&[("dfs.nameservices", "a.b"), ("dfs.ha.namenodes.a.b", "nn1,nn2")]);
    assert!(
        import_files(&[("hdfs-site.xml", &dotted)])
            .is_err_and(|message| message.contains("does not support dots"))
    );
}

#[test]
fn line_endings_do_not_affect_import() {
    let with = |end: &str| {
        let [hdfs, zoo, hosts] = [HDFS, ZOO, HOSTS].map(|text| text.replace('\n', end));
        let files = [("hdfs-site.xml", &*hdfs), ("zoo.cfg", &zoo), ("hosts", &hosts)];
        import_files(&files).expect("the example").toml
    };
    assert_eq!([with("\r\n"), with("\r")], [with("\n"), with("\n")]);
}

/// Two NameNodes and one JournalNode; without automatic failover.
const PAIR: &[(&str, &str)] = &[
    ("dfs.nameservices", "ns"),
    ("dfs.ha.namenodes.ns", "a,b"),
    ("dfs.namenode.rpc-address.ns.a", "host-a:8020"),
    ("dfs.namenode.rpc-address.ns.b", "host-b:8020"),
    ("dfs.namenode.shared.edits.dir", "qjournal://host-c:8485/ns"),
];

pub(super) fn pair_and(more: &[(&str, &str)]) -> String {
    properties(&[PAIR, more].concat())
}

/// Nameservices `a` and `b` over the same three JournalNodes.
pub(super) fn two_pairs_and(more: &[(&str, &str)]) -> String {
    let pairs = [
        ("dfs.nameservices", "a,b"),
        ("dfs.ha.namenodes.a", "a1,a2"),
        ("dfs.ha.namenodes.b", "b1,b2"),
        ("dfs.namenode.rpc-address.a.a1", "ha1:8020"),
        ("dfs.namenode.rpc-address.a.a2", "ha2:8020"),
        ("dfs.namenode.rpc-address.b.b1", "hb1:8020"),
        ("dfs.namenode.rpc-address.b.b2", "hb2:8020"),
        ("dfs.namenode.shared.edits.dir.a", "qjournal://j1:8485;j2:8485;j3:8485/a"),
        ("dfs.namenode.shared.edits.dir.b", "qjournal://j1:8485;j2:8485;j3:8485/b"),
    ];
    properties(&[&pairs, more].concat())
}

fn roles(scenario: &Scenario) -> Vec<String> {
    let place = |p: &hadr_scenario::model::ProcessSpec| {
        format!("{} {}", p.name, scenario.topology.hosts[p.host].name)
    };
    scenario.topology.processes.iter().filter(|p| p.load.is_none()).map(place).collect()
}

#[test]
fn imports_metastores_and_database() {
    let vocabulary = Vocabulary::of(&hadr_integrations::registry());
    let import = |files: &[(&str, &str)]| import_with(&vocabulary, files);
    let alone = import(&[("hive-site.xml", HIVE), ("hosts", HOSTS)]).unwrap();
    let mut found = roles(&load_imported_with(&vocabulary, &alone));
    found.sort();
    let placed =
        ["db1 db-c1.corp.example", "hms1 master-a1.corp.example", "hms2 master-b1.corp.example"];
    assert_eq!(found, placed);
    assert!(alone.toml.contains("socket.timeout\" = \"60s\" # hive-site.xml:12"));

    let sites = [("hdfs-site.xml", HDFS), ("core-site.xml", CORE), ("hive-site.xml", HIVE)];
    let all = roles(&load_imported_with(&vocabulary, &import(&sites).unwrap()));
    assert_eq!(all.iter().filter(|place| place.starts_with("hms")).count(), 2);

    let client = properties(&[("hive.metastore.uris", "thrift://a:9083")]);
    let notes = import(&[("hive-site.xml", &client)]).unwrap().notes;
    assert!(notes[1].contains("assuming 1 database server"), "{notes:?}");
    let none = properties(&[("hive.metastore.warehouse.dir", "/w")]);
    let embedded = import(&[("hive-site.xml", &none)]).unwrap();
    assert_eq!(roles(&load_imported_with(&vocabulary, &embedded)), ["db1 database"]);
    assert!(embedded.toml.contains("\"hadr.database.single-process\" = true # assumed"));
}

#[test]
fn example_import_records_value_sources() {
    let files =
        [("core-site.xml", CORE), ("hdfs-site.xml", HDFS), ("zoo.cfg", ZOO), ("hosts", HOSTS)];
    let imported = import_files(&files).unwrap();
    let scenario = load_imported(&imported);
    let nn1 = scenario.topology.processes.iter().find(|p| p.name == "nn1").unwrap();
    let config = scenario.settings.config_of(nn1);
    assert_eq!(config.get(DFS_HA_TAIL_EDITS_PERIOD), SimDuration::from_secs(30));
    assert_eq!(config.get(DFS_NAMENODE_CHECKPOINT_PERIOD), SimDuration::from_secs(1_800));
    assert_eq!(config.get(DFS_HA_FENCING_METHODS), "sshfence\nshell(/bin/true)");
    expect![[r##"
        # Imported from core-site.xml, hdfs-site.xml, zoo.cfg, hosts.
        # Add [[fault]] entries, or pass this design to `hadr compare` with disasters.

        [[topology.site]]
        name = "dc1"
        racks = ["dc1-rack-a", "dc1-rack-b", "dc1-rack-c"]

        [[topology.host]]
        name = "master-a1.corp.example"
        rack = "dc1-rack-a"
        runs = [
            { role = "namenode", name = "nn1", group = "warehouse" },
            { role = "zkfc", group = "warehouse" },
        ]

        [[topology.host]]
        name = "master-b1.corp.example"
        rack = "dc1-rack-b"
        runs = [
            { role = "namenode", name = "nn2", group = "warehouse" },
            { role = "zkfc", group = "warehouse" },
        ]

        [[topology.host]]
        name = "jn-a1.corp.example"
        rack = "dc1-rack-a"
        runs = [
            { role = "journalnode" },
        ]

        [[topology.host]]
        name = "jn-b1.corp.example"
        rack = "dc1-rack-b"
        runs = [
            { role = "journalnode" },
        ]

        [[topology.host]]
        name = "jn-c1.corp.example"
        rack = "dc1-rack-c"
        runs = [
            { role = "journalnode" },
        ]

        [[topology.host]]
        name = "zk-a1.corp.example"
        rack = "dc1-rack-a"
        runs = [
            { role = "zookeeper", name = "zk1" },
        ]

        [[topology.host]]
        name = "zk-b1.corp.example"
        rack = "dc1-rack-b"
        runs = [
            { role = "zookeeper", name = "zk2" },
        ]

        [[topology.host]]
        name = "zk-c1.corp.example"
        rack = "dc1-rack-c"
        runs = [
            { role = "zookeeper", name = "zk3" },
        ]

        [config.core]
        profile = "hadoop-3.4" # provides the defaults
        "ipc.client.connect.max.retries.on.timeouts" = 3 # core-site.xml:26

        [config.hdfs]
        profile = "hadoop-3.4" # provides the defaults
        "dfs.blocksize" = 268435456 # hdfs-site.xml:79
        "dfs.client.failover.proxy.provider.warehouse" = "org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider" # hdfs-site.xml:41
        "dfs.ha.automatic-failover.enabled" = true # hdfs-site.xml:45
        "dfs.ha.fencing.methods" = """
        sshfence
        shell(/bin/true)""" # hdfs-site.xml:50
        "dfs.ha.fencing.ssh.connect-timeout" = 10000 # hdfs-site.xml:59
        "dfs.ha.fencing.ssh.private-key-files" = "/home/hdfs/.ssh/id_rsa" # hdfs-site.xml:55
        "dfs.ha.tail-edits.period" = "30s" # hdfs-site.xml:63
        "dfs.namenode.checkpoint.period" = 1800 # hdfs-site.xml:67
        "dfs.namenode.handler.count" = 64 # hdfs-site.xml:71
        "dfs.namenode.name.dir" = "file:///data/1/nn,file:///data/2/nn" # hdfs-site.xml:37
        "dfs.replication" = 3 # hdfs-site.xml:75
        "fs.trash.interval" = 1440 # core-site.xml:31
        "ha.zookeeper.session-timeout.ms" = 10000 # core-site.xml:14

        [config.zookeeper]
        profile = "zookeeper-3.8" # provides the defaults
        "autopurge.purgeInterval" = 24 # zoo.cfg:10
        "autopurge.snapRetainCount" = 5 # zoo.cfg:9
        "initLimit" = 10 # zoo.cfg:3
        "maxClientCnxns" = 100 # zoo.cfg:8
        "syncLimit" = 5 # zoo.cfg:4
        "tickTime" = 2000 # zoo.cfg:2

        [[workload]]
        service = "hdfs-meta-write"
        clients = 4
        rate = "20/s"
        group = "warehouse"

        # Keys that the simulation does not use (6):
        #   core-site.xml:18: hadoop.tmp.dir = (not shown)
        #   core-site.xml:22: io.file.buffer.size = 131072
        #   hdfs-site.xml:33: dfs.journalnode.edits.dir = (not shown)
        #   zoo.cfg:5: dataDir = (not shown)
        #   zoo.cfg:6: dataLogDir = (not shown)
        #   zoo.cfg:7: clientPort = 2181
    "##]].assert_eq(&imported.toml);
}

#[test]
fn nameservices_with_same_ids_keep_own_keys() {
    let hdfs = properties(&[
        ("dfs.nameservices", "one,two"),
        ("dfs.ha.namenodes.one", "nn1,nn2"),
        ("dfs.ha.namenodes.two", "nn1,nn2"),
        ("dfs.namenode.rpc-address.one.nn1", "h1:8020"),
        ("dfs.namenode.rpc-address.one.nn2", "h2:8020"),
        ("dfs.namenode.rpc-address.two.nn1", "h3:8020"),
        ("dfs.namenode.rpc-address.two.nn2", "h4:8020"),
        ("dfs.namenode.shared.edits.dir.one", "qjournal://j1:8485;j2:8485;j3:8485/one"),
        ("dfs.namenode.shared.edits.dir.two", "qjournal://j1:8485;j2:8485;j3:8485/two"),
        ("dfs.ha.automatic-failover.enabled.two", "true"),
        ("dfs.ha.fencing.methods.two.nn1", "shell(/bin/two)"),
        ("ha.zookeeper.quorum", "z1:2181"),
    ]);
    let imported = import_files(&[("hdfs-site.xml", &hdfs)]).unwrap();
    let scenario = load_imported(&imported);
    assert_eq!(
        roles(&scenario),
        [
            "zk1 z1",
            "jn1 j1",
            "jn2 j2",
            "jn3 j3",
            "nn1 h1",
            "nn2 h2",
            "two-nn1 h3",
            "two-nn2 h4",
            "zkfc1 h3",
            "zkfc2 h4"
        ]
    );
    let process = |name: &str| scenario.topology.processes.iter().find(|p| p.name == name).unwrap();
    let fencing = |name: &str| {
        let process = process(name);
        let config = scenario.settings.config_of(process);
        config.scoped(process.group.as_deref(), Some(name)).get(DFS_HA_FENCING_METHODS)
    };
    assert_eq!((fencing("nn1").as_str(), fencing("two-nn1").as_str()), ("", "shell(/bin/two)"));
}

#[test]
fn skips_remote_nameservice() {
    let hdfs = properties(&[
        ("dfs.nameservices", "ns,remote,old"),
        ("dfs.ha.namenodes.ns", "a,b"),
        ("dfs.namenode.rpc-address.ns.a", "host-a:8020"),
        ("dfs.namenode.rpc-address.ns.b", "host-b:8020"),
        ("dfs.namenode.shared.edits.dir.ns", "qjournal://host-c/ns"),
        ("dfs.client.failover.proxy.provider.ns", "ConfiguredFailoverProxyProvider"),
        ("dfs.ha.namenodes.remote", "a,b"),
        ("dfs.namenode.rpc-address.remote.a", "far-a:8020"),
        ("dfs.namenode.rpc-address.remote.b", "far-b:8020"),
    ]);
    let imported = import_files(&[("hdfs-site.xml", &hdfs)]).unwrap();
    assert_eq!(roles(&load_imported(&imported)), ["jn1 host-c", "a host-a", "b host-b"]);
    expect![[r#"
        hdfs-site.xml:2: dfs.ha.namenodes.old is not set; skipping nameservice old
        hdfs-site.xml:2: dfs.namenode.shared.edits.dir is not set for remote; skipping it as a remote cluster
        hdfs-site.xml:3: automatic failover is off; assuming an operator makes the first NameNode active"#]]
    .assert_eq(&imported.notes.join("\n"));
}

#[test]
fn imports_secondary_namenode() {
    let core = properties(&[("fs.default.name", "hdfs://master:8020")]);
    let hdfs = properties(&[("dfs.secondary.http.address", "other:50090")]);
    let imported = import_files(&[("core-site.xml", &core), ("hdfs-site.xml", &hdfs)]).unwrap();
    assert_eq!(roles(&load_imported(&imported)), ["nn1 master", "snn1 other"]);
}

#[test]
fn supports_hadoop_xml_features() {
    let hdfs = format!(
        "<!DOCTYPE configuration SYSTEM \"x.dtd\">
<configuration xmlns:xi=\"http://www.w3.org/2001/XInclude\">
  <!-- <property><name>dfs.ha.tail-edits.period</name><value>1</value></property> -->
  <xi:include href=\"common/more.xml\"/>
  <xi:include href=\"absent.xml\"><xi:fallback>
    <property name=\"dfs.namenode.checkpoint.period\" value=\"7\"/>
  </xi:fallback></xi:include>
  <property><name>dfs.ha.fencing.methods</name>
    <value><![CDATA[shell(test 1 < 2 && echo \"a\")]]></value></property>
  <property><name> dfs.ha.tail-edits.period </name><value>${{period}}</value></property>
  <property><name>period</name><value> 5s
  </value></property>
{}</configuration>",
        pair_and(&[]).replace("<configuration>", "").replace("</configuration>", "")
    );
    let more = properties(&[("dfs.namenode.safemode.extension", "0")]);
    let files = [("hdfs-site.xml", hdfs.as_str()), ("common/more.xml", more.as_str())];
    let imported = import_files(&files).unwrap();
    let scenario = load_imported(&imported);
    let config = scenario.settings.config_of(&scenario.topology.processes[0]);
    assert_eq!(config.get(DFS_HA_TAIL_EDITS_PERIOD), SimDuration::from_secs(5));
    assert_eq!(config.get(DFS_NAMENODE_CHECKPOINT_PERIOD), SimDuration::from_secs(7));
    assert_eq!(config.get(DFS_HA_FENCING_METHODS), "shell(test 1 < 2 && echo \"a\")");
    assert!(imported.toml.contains("common/more.xml:2"), "{}", imported.toml);
}

#[test]
fn notes_reinterpreted_settings() {
    let core =
        properties(&[("fs.defaultFs", "hdfs://ns"), ("ha.zookeeper.quorum", "z1:2181;z2:2181")]);
    let hdfs = pair_and(&[
        ("dfs.ha.nn.not-become-active-in-safemode", "true"),
        ("dfs.ha.nn.not-become-active-in-safemode", "yes"),
        ("dfs.ha.automatic-failover.enabled.ns", "true"),
        ("dfs.namenode.name.dir", "/data/${user.name}"),
        (
            "dfs.ha.fencing.methods",
            "sshfence\n  shell(/opt/fence.sh $target_host)\norg.example.Pdu(7)",
        ),
    ]);
    let zoo = "tickTime=2000\nServer.1=z1:2888:3888\nminSessionTimeout=-1\nweight.1=3\n\
               server.1=z1:2888:3888\nserver.2=z9:2888:3888:observer\n";
    let files = [("core-site.xml", core.as_str()), ("hdfs-site.xml", &hdfs), ("zoo.cfg", zoo)];
    let imported = import_files(&files).unwrap();
    load_imported(&imported);
    expect![[r#"
        core-site.xml:2: Hadoop ignores fs.defaultFs because keys are case-sensitive; use fs.defaultFS
        core-site.xml:3: ZKFCs cannot reach servers in this list that are not separated by commas; imported as if they were
        core-site.xml:3: ha.zookeeper.quorum lists z2, not among the voters in zoo.cfg; assuming ZKFCs reach all voters, as through a load balancer (declare host aliases with --hosts)
        hdfs-site.xml:2: dfs.client.failover.proxy.provider.ns is not set, so clients that use these files cannot fail over
        hdfs-site.xml:8: dfs.ha.nn.not-become-active-in-safemode is neither true nor false; using the default
        hdfs-site.xml:8: dfs.ha.nn.not-become-active-in-safemode is set more than once; using the later value "yes"
        hdfs-site.xml:10: dfs.namenode.name.dir: "/data/${user.name}" refers to an undefined variable
        hdfs-site.xml:11: assuming the fencing method org.example.Pdu([redacted]) always succeeds; set hadr.fencing.shell.outcomes to change this
        hdfs-site.xml:11: assuming the fencing method shell(/opt/fence.sh $target_host) always succeeds; set hadr.fencing.shell.outcomes to change this
        zoo.cfg:2: ZooKeeper ignores this line; write `server.` in lower case
        zoo.cfg:6: skipping server.2: it is an observer and does not vote"#]].assert_eq(&imported.notes.join("\n"));
    expect![[r#"
        core-site.xml:2: fs.defaultFs = (not shown)
        zoo.cfg:2: Server.1 = (not shown)"#]]
    .assert_eq(&imported.unused.join("\n"));
}

#[test]
fn client_config_assumes_default_servers() {
    let hdfs = properties(&PAIR[..4]);
    let imported = import_files(&[("hdfs-site.xml", &hdfs)]).unwrap();
    assert!(imported.client_only);
    assert_eq!(roles(&load_imported(&imported)).len(), 3 + 3 + 2 + 2);
    assert!(
        imported.notes.iter().any(|note| note.contains("treated as a client configuration")),
        "{:?}",
        imported.notes
    );
}

#[test]
fn imports_shared_and_separate_journalnodes() {
    let journals = |of_b: &str| {
        let hdfs = two_pairs_and(&[("dfs.namenode.shared.edits.dir.b", of_b)]);
        let scenario = load_imported(&import_files(&[("hdfs-site.xml", &hdfs)]).unwrap());
        let journals = scenario.topology.processes.into_iter();
        let groups = journals.filter(|p| p.role == "journalnode").map(|p| p.group);
        groups.map(Option::unwrap_or_default).collect::<Vec<_>>().join(" ")
    };
    assert_eq!(journals("qjournal://j1:8485;j2:8485;j3:8485/b"), "  ");
    assert_eq!(journals("qjournal://j4:8485;j5:8485;j6:8485/b"), "a a a b b b");
}

#[test]
fn imports_zoo_cfg_alone() {
    let imported = import_files(&[("zoo.cfg", ZOO)]).unwrap();
    assert_eq!(roles(&load_imported(&imported)).len(), 3);
}

#[test]
fn missing_tick_time_uses_server_default() {
    let imported = import_files(&[("zoo.cfg", "server.1=zk1:2888:3888\n")]).unwrap();
    assert!(imported.toml.contains("\"tickTime\" = 3000 # assumed"), "{}", imported.toml);
}

#[track_caller]
fn assert_rejected(files: &[(&str, &str)], expected: Expect) {
    expected.assert_eq(&(import_files(files).expect_err("it is wrong") + "\n"));
}

#[test]
fn import_errors_have_locations() {
    let hdfs = |text: &str| vec![("hdfs-site.xml".to_string(), text.to_string())];
    let assert_error = |text: &str, expected: Expect| {
        let files = hdfs(text);
        let files: Vec<(&str, &str)> =
            files.iter().map(|(a, b)| (a.as_str(), b.as_str())).collect();
        assert_rejected(&files, expected);
    };
    assert_error(
        "",
        expect![[r#"
            hdfs-site.xml:1:1: no <configuration> element; is this a Hadoop configuration file?
        "#]],
    );
    assert_error(
        "<property><name>a</name></property>\n<property/>",
        expect![[r#"
            hdfs-site.xml:1:1: no NameNode in these files; looked for dfs.nameservices, dfs.namenode.rpc-address and fs.defaultFS; pass hdfs-site.xml and core-site.xml; hdfs-site.xml also needs <configuration> around its properties
        "#]],
    );
    assert_error(
        "<configuration>\n<property>\n</configuration>",
        expect![[r#"
            hdfs-site.xml:3:1: not well-formed XML: expected </property>, found </configuration>; check the tags, and write < as &lt; and & as &amp; in a value
        "#]],
    );
    assert_error(
        "<configuration>\n<property><name>a &b; c</name>",
        expect![[r#"
            hdfs-site.xml:2:19: unsupported entity; use &amp; &lt; &gt; &quot; &apos; or a numeric character reference
        "#]],
    );
    let bomb = "<!DOCTYPE x [\n<!ENTITY a \"aaaa\">\n<!ENTITY b \"&a;&a;\">\n]>\n<configuration/>";
    assert_error(
        bomb,
        expect![[r#"
            hdfs-site.xml:1:1: the document declares entities; entity expansion is disabled for safety; use literal values
        "#]],
    );
    assert_error(
        &format!(
            "<configuration>{}{}</configuration>",
            "<a>".repeat(50_000),
            "</a>".repeat(50_000)
        ),
        expect![[r#"
            hdfs-site.xml:1:109: nested deeper than 32; close each element
        "#]],
    );
    assert_error(
        &format!("<configuration>{}", "<a>".repeat(100_000)),
        expect![[r#"
            hdfs-site.xml:1:1: nested deeper than 32; close each element
        "#]],
    );
    assert_error(
        &properties(&[&PAIR[..3], &PAIR[4..]].concat()),
        expect![[r#"
            hdfs-site.xml:3:17: dfs.namenode.rpc-address.ns.b is not set; add it to give the host of b
        "#]],
    );
    assert_error(
        &pair_and(&[("dfs.ha.tail-edits.period", "soon")]),
        expect![[r#"
            hdfs-site.xml:7:17: dfs.ha.tail-edits.period: unknown unit "soon" in "soon"; use ns, us, ms, s, m, h or d; Interval at which the standby tails the edit log (seconds).
        "#]],
    );
    assert_error(
        &pair_and(&[("dfs.namenode.rpc-address.ns.b", "{{ nn2 }}:8020")]),
        expect![[r#"
            hdfs-site.xml:7:17: this file is an unrendered template; render it first, or copy the deployed file from a host
        "#]],
    );
    assert_error(
        &pair_and(&[("dfs.namenode.rpc-address.ns.b", "__NN2__:8020")]),
        expect![[r#"
            hdfs-site.xml:7:17: invalid host name "__NN2__"; if the file is a template, render it first
        "#]],
    );
    assert_error(
        &pair_and(&[("dfs.ha.automatic-failover.enabled", "true")]),
        expect![[r#"
            hdfs-site.xml:7:17: automatic failover is enabled, but no ZooKeeper servers are configured; pass a core-site.xml that sets ha.zookeeper.quorum, or a zoo.cfg
        "#]],
    );
    let include = "<configuration>\n<include href=\"hdfs-site.xml\"/>\n</configuration>";
    assert_error(
        include,
        expect![[r#"
            hdfs-site.xml:2:1: includes are nested too deeply; check whether a file includes itself
        "#]],
    );
    let ok = pair_and(&[]);
    assert_rejected(
        &[("hdfs-site.xml", &ok), ("zoo.cfg", "server.1=z1\n")],
        expect![[r#"
            zoo.cfg:1:1: invalid address in server.1 = "z1"; expected host:2888:3888, optionally followed by :observer and ;2181
        "#]],
    );
    let same = "server.1=z:2888:3888\nserver.2=z:2889:3888\n";
    assert_rejected(
        &[("hdfs-site.xml", &ok), ("zoo.cfg", same)],
        expect![[r#"
            zoo.cfg:2:1: server.2: another server on z already uses this port; give each server its own host or ports
        "#]],
    );
}

#[test]
#[ignore = "run by .ci/long commands"]
fn rejects_binary_and_oversized_imports() {
    let paths = Paths { hdfs_site: vec!["h.xml".to_string()], ..Paths::default() };
    let of = |bytes: Vec<u8>| {
        let files = Files([("h.xml".to_string(), bytes)].into());
        import(&paths, &files, &test_vocabulary()).unwrap_err().to_string()
    };
    expect![[r#"h.xml:2:1: this line is not UTF-8; declare the file's encoding, as in <?xml version="1.0" encoding="GBK"?>"#]]
        .assert_eq(&of(b"<configuration>\n\xff\xfe".to_vec()));
    let oversized = vec![b' '; (1 << 20) + 1];
    expect!["h.xml: the file has 1048577 bytes; the limit is 1048576"].assert_eq(&of(oversized));
    let unused: String = (0..70_000).map(|n| format!("k{n}=1\n")).collect();
    let message = import_files(&[("zoo.cfg", &(unused + "tickTime=2000"))])
        .expect_err("the import is refused");
    assert!(message.contains("these files make a scenario of"), "{message}");
}

#[test]
fn rejects_oversized_lists_early() {
    let names: Vec<String> = (0..100_000).map(|n| format!("n{n}")).collect();
    let many = HDFS.replacen(
        "<value>warehouse</value>",
        &format!("<value>{}</value>", names.join(",")),
        1,
    );
    let error = import_files(&[("core-site.xml", CORE), ("hdfs-site.xml", &many)]);
    assert!(error.is_err_and(|message| message.contains("dfs.nameservices lists 100000 entries")));
    let servers: String = (1..30_000).map(|n| format!("server.{n}=h{n}:2888:3888\n")).collect();
    let error = import_files(&[("zoo.cfg", &servers)]);
    assert!(error.is_err_and(|message| message.contains("server lists 29999 entries")));
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 256,
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn no_bytes_make_it_panic(
        from in 0_usize..10_000,
        length in 0_usize..200,
        piece in "[<>/!&;\\[\\]$\\{\\}a-z0-9é.:=\n -]{0,16}",
    ) {
        let mut files = [
            ("core-site.xml", CORE.to_string()),
            ("hdfs-site.xml", HDFS.to_string()),
            ("zoo.cfg", ZOO.to_string()),
            ("hosts", HOSTS.to_string()),
        ];
        let text = &mut files[from % 4].1;
        let start = from % text.len();
        let end = (start + length).min(text.len());
        text.replace_range(start..end, &piece);
        let files: Vec<(&str, &str)> = files.iter().map(|(a, b)| (*a, b.as_str())).collect();
        if let Ok(imported) = import_files(&files) {
            let files = Files::of(&[("i.toml", &imported.toml)]);
            let loaded = load("i.toml", &[], &files, &test_vocabulary());
            prop_assert!(loaded.is_ok(), "{}\n{}", loaded.unwrap_err(), imported.toml);
        }
    }
}
