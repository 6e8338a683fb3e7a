//! Tests `topology.remove`.

use crate::cli::Folder;
use crate::show::{identity, shown};

const RUN: &str = r#"
run = { warm_up = "10s", horizon = "60s", jitter = "0s", stability = "2s" }
workload = [{ service = "hdfs-meta-write", clients = 1 }]
"#;
/// HDFS, and a ZooKeeper ensemble and DataNodes that it can do without.
const BASE: &str = r#"
topology.roles = { namenode = 1, zookeeper = 2, datanode = 2 }
topology.restart.zookeeper = "systemd"
topology.host = [
  { name = "shared", runs = ["datanode", "zookeeper"] },
  { name = "own", runs = [{ role = "zookeeper", name = "witness" }] },
]
override.zookeeper.tickTime = 1000
override.zk2.tickTime = 1000
override.witness.tickTime = 1000
override.dn1.dfs.heartbeat.interval = 1
"#;
const EXPECTED: &str = r#"
topology.roles = { namenode = 1, datanode = 2 }
topology.host = [{ name = "shared", runs = ["datanode"] }]
override.dn1.dfs.heartbeat.interval = 1
"#;
const REMOVE: &str = "topology.remove = ['zookeeper']";

fn folder() -> Folder {
    let folder = Folder::new();
    folder.file("base.toml", &format!("{RUN}{BASE}"));
    folder.file("middle.toml", "include = 'base.toml'");
    folder.file("mixin.toml", REMOVE);
    folder.file("smaller.toml", &format!("include = 'middle.toml'\n{REMOVE}"));
    folder
}

#[test]
fn removal_equals_a_file_without_the_role() {
    let folder = folder();
    folder.file("expected.toml", &format!("{RUN}{EXPECTED}"));
    folder.file("nested.toml", "include = 'smaller.toml'");
    folder.file("mixed.toml", "include = ['base.toml', 'mixin.toml']");
    folder.file("diamond.toml", "include = ['middle.toml', 'smaller.toml']");
    folder.file("resolved.toml", &shown(&folder, "nested.toml --resolved"));
    folder.file("a.json", r#"{"include": "base.toml", "topology": {"remove": "zookeeper"}}"#);
    let expected = identity(&folder, "expected.toml");
    let set = "middle.toml --set topology.remove=zookeeper";
    for arguments in ["smaller.toml", "nested.toml", "mixed.toml", "diamond.toml", "a.json", set] {
        assert_eq!(identity(&folder, arguments), expected, "{arguments}");
    }
    assert_eq!(identity(&folder, "resolved.toml"), expected);

    folder.expect(&format!("run {set} --out saved"), 0, "passed");
    folder.file("base.toml", "");
    assert_eq!(folder.run("replay saved/run.json").0, 0);
}

#[test]
fn removed_role_can_be_defined_afresh_on_its_host() {
    let folder = folder();
    let roles = "topology.roles.zookeeper = { count = 1, on = 'host:own' }";
    folder.file("a.toml", &format!("include = 'base.toml'\n{REMOVE}\n{roles}"));
    let text = shown(&folder, "a.toml --resolved");
    assert!(text.contains("name = \"own\"\nruns = []") && !text.contains("tickTime"), "{text}");
    folder.expect("run a.toml", 0, "passed");
}

#[test]
fn role_must_be_inherited() {
    let folder = folder();
    for (toml, hint) in [
        ("include = 'base.toml'\ntopology.remove = ['zookeper']", "did you mean \"zookeeper\"?"),
        ("include = 'base.toml'\ntopology.remove = 'zk1'", "datanode, namenode, zookeeper"),
        ("include = 'smaller.toml'\ntopology.remove = 'zookeeper'", "not an inherited role"),
        ("topology.roles.etcd = 3\ntopology.remove = 'etcd'", "include a design"),
        ("include = 'base.toml'\ntopology.remove = [3]", "expected a role, found a number"),
    ] {
        folder.file("a.toml", toml);
        let (status, text) = folder.run("run a.toml");
        assert!(status == 2 && text.contains("error: a.toml:2:") && text.contains(hint), "{text}");
    }
    folder.expect("run base.toml --set topology.remove=etcd", 2, "--set:1:17: cannot remove");
}

#[test]
fn remaining_use_is_reported_with_both_lines() {
    let folder = folder();
    folder.file("a.toml", "include = 'user.toml'\ntopology.remove = ['datanode', 'zookeeper']");
    let kill =
        |target| format!("fault = [{{ kind='kill', target='{target}', at='1s', for='1s' }}]");
    for line in [
        "workload = [{ service = 'zk-write' }]".to_string(),
        kill("zk-leader"),
        kill("witness"),
        kill("zookeeper@rack:rack1"),
        "workload = [{ service = 'hdfs-meta-write', on = 'host:zk2' }]".to_string(),
        "topology.domain = [{ name = 'pdu', holds = ['host:zk2'] }]".to_string(),
        "objectives = ['zk-write.rto < 5s']".to_string(),
        "expect.exits = ['zk1']".to_string(),
    ] {
        folder.file("user.toml", &format!("include = 'base.toml'\n{line}"));
        let message = "a.toml:2:32: cannot remove zookeeper, which user.toml:2 still needs";
        folder.expect("run a.toml", 2, message);
    }
    folder.file("user.toml", "include = 'base.toml'\nrun.horizon = '0s'");
    folder.expect("run a.toml", 2, "error: user.toml:2:15: `horizon` must be greater");
}

#[test]
fn unrelated_mistake_is_not_blamed_on_a_removal() {
    let folder = Folder::new();
    // Keeping only the ZKFCs is another mistake, which hides that of the backup.
    let design = "include = 'builtin/architectures/stock-qjm.toml'\n\
         topology = { remove = ['journalnode', 'zkfc', 'zookeeper'], roles.namenode = 1 }\n\
         backup = [{ systems = ['hbase'], site = 'off-site', interval = '6h', retention = '9d' }]";
    folder.file("a.toml", design);
    folder.expect("run a.toml", 2, "error: a.toml:3:24: cannot back up hbase");
}

#[test]
fn role_that_a_process_needs_is_reported() {
    let folder = Folder::new();
    for (role, message) in [
        ("zookeeper", "cannot remove zookeeper, which is still needed"),
        ("namenode", "cannot remove namenode"),
    ] {
        let include = "include = 'builtin/architectures/stock-qjm.toml'";
        folder.file("a.toml", &format!("{include}\ntopology.remove = '{role}'"));
        for command in ["run", "check", "compare", "show --resolved"] {
            folder.expect(&format!("{command} a.toml"), 2, &format!("a.toml:2:19: {message}"));
        }
    }
    let line = "run a.toml --set workload=[]";
    folder.expect(line, 2, "zkfc runs beside it; remove zkfc too");
}

#[test]
fn schema_offers_the_roles() {
    let schema: serde_json::Value = serde_json::from_str(&Folder::new().run("schema").1).unwrap();
    let remove = &schema["properties"]["topology"]["properties"]["remove"];
    assert!(remove["anyOf"][1]["items"]["enum"].as_array().unwrap().contains(&"zkfc".into()));
}
