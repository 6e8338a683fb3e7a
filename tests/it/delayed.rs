//! Tests that a result depends neither on when the run ends nor on the length of its warm-up.

use serde_json::Value;

use crate::cli::{Folder, outcome};

fn run(design: &str, sets: &[&str]) -> Value {
    let path = format!("builtin/architectures/{design}.toml");
    let mut arguments = vec!["run", &path, "--format=json", "--set", "run.jitter=0s"];
    arguments.extend(sets.iter().flat_map(|set| ["--set", set]));
    let (text, stderr, _) = outcome(&arguments);
    serde_json::from_str(&text).expect(&stderr)
}

fn lasting(kind: &str, target: &str) -> String {
    let peers = if kind == "cut" { ",from='servers'" } else { "" };
    format!("fault=[{{kind='{kind}',target='{target}',at='1s',until='never'{peers}}}]")
}

fn load(service: &str) -> String {
    format!("workload=[{{service='{service}',clients=1,pace='12s'}}]")
}

const STREAMS: &str = "hdfs/streaming-writers";
const SECURE: &str = "kerberos/secure-qjm";

#[test]
fn advised_horizon_reveals_the_delayed_outage() {
    let local_routers =
        ["topology.roles.router=2", "config.hdfs.dfs.federation.router.monitor.namenode=''"];
    let cases: [(_, _, _, _, &[&str]); 9] = [
        ("hdfs/routers", "hdfs-meta-write", "kill", "zookeeper", &[]),
        ("hdfs/routers", "hdfs-meta-write", "kill", "router@active-namenode", &local_routers),
        ("hbase/hbase", "hbase-write", "kill", "namenode", &[]),
        (STREAMS, "hdfs-read", "disk-full", "journalnode", &[]),
        (STREAMS, "hdfs-read", "cut", "datanode", &[]),
        (STREAMS, "hdfs-stream", "disk-stall", "namenode", &[]),
        ("hms/hms-on-kudu", "hms-ddl", "stop", "kudu-master", &[]),
        ("hiveserver2/hiveserver2-zookeeper", "hive-query", "dns-missing", "database", &[]),
        (SECURE, "hdfs-meta-write", "kill", "kdc", &["config.krb5.ticket_lifetime='20m'"]),
    ];
    for (design, service, kind, target, more) in cases {
        let (fault, load) = (lasting(kind, target), load(service));
        let until = |horizon: &str| {
            run(design, &[more, &[&fault, &load, &format!("run.horizon={horizon}")]].concat())
        };

        let short = until("45s");
        assert_eq!(short["verdict"], "inconclusive", "{fault}");
        let gaps = short["gaps"].to_string();
        let (_, advice) = gaps.split_once("set run.horizon to ").expect(&fault);

        let long = until(advice.split('"').next().expect("a duration"));
        assert_eq!(long["services"][service]["outages"][0]["censored"], true, "{fault}");
    }
}

#[test]
fn losing_a_redundant_server_leaves_nothing_pending() {
    for (design, service, target) in [
        ("hdfs/routers", "hdfs-meta-write", "zk-leader"),
        ("hbase/hbase", "hbase-write", "active-namenode"),
        (STREAMS, "hdfs-stream", "active-namenode"),
        ("hms/hms-on-kudu", "hms-ddl", "leading-kudu-master"),
        (SECURE, "hdfs-meta-write", "primary-kdc"),
    ] {
        for kind in ["kill", "isolate"] {
            let result = run(design, &[&lasting(kind, target), &load(service), "run.horizon=5m"]);
            assert_eq!(result["verdict"], "passed", "{kind} {target}: {}", result["gaps"]);
        }
    }
}

#[test]
fn disk_that_fills_without_checkpoints_is_pending() {
    let gaps = |target, capacity| {
        let disk = format!("disk.capacity='{capacity}'");
        run("hdfs/routers", &[&lasting("kill", target), &disk, "run.horizon=1m"])["gaps"]
            .to_string()
    };
    assert!(gaps("standby-namenode", "300m").contains("no longer purged"));
    assert_eq!(gaps("standby-namenode", "900g"), "[]");
    assert_eq!(gaps("zk-follower", "300m"), "[]");
}

#[test]
fn kdc_outage_does_not_depend_on_the_warm_up() {
    for warm_up in ["run.warm_up=30s", "run.warm_up=10m"] {
        let result = run(SECURE, &[&lasting("kill", "kdc"), &load("hdfs-meta-write"), warm_up]);
        assert_eq!(result["exits"].to_string(), "[]", "{warm_up}");
        assert_eq!(result["services"]["hdfs-meta-write"]["rto_s"], 0, "{warm_up}");
    }
}

#[test]
fn first_manual_activation_is_not_an_outage() {
    let folder = Folder::new();
    let file = folder.file(
        "manual.toml",
        "topology.roles = { namenode = 2, journalnode = 3 }
         workload = [{ service = 'hdfs-meta-write', clients = 8, rate = '8/s' }]
         fault = [{ kind = 'admin', command = 'haadmin-transition-to-active', at = '0s' }]",
    );
    for seed in 0..6 {
        let (text, stderr, status) = outcome(&["run", &file, "--seed", &seed.to_string()]);
        assert!(status == 0 && text.contains("no outage seen"), "{text}{stderr}");
    }
}

#[test]
fn warm_up_covers_a_longer_copy_interval_or_warns() {
    let folder = Folder::new();
    folder.file(
        "base.toml",
        "run = { warm_up = '10m', jitter = '0s', horizon = '1m' }
         topology.roles = { database = 2, metastore = 1 }
         workload = [{ service = 'hms-ddl', clients = 1, pace = '20s' }]
         fault = [{ kind = 'kill', target = 'db1', at = '1s', for = '5s' }]",
    );
    let rare = "include = 'base.toml'\noverride.db2.hadr.database.copy-interval = 1200\n";
    for (more, fault_at_s, warns) in [("", 1_501, false), ("run.warm_up = '1m'", 61, true)] {
        let file = folder.file("rare.toml", &format!("{rare}{more}"));
        let (text, stderr, _) = outcome(&["run", &file, "--format=json"]);
        let result: Value = serde_json::from_str(&text).expect(&stderr);
        assert_eq!(result["faults"][0]["at_s"], fault_at_s);
        assert_eq!(result["warnings"].to_string().contains("run.warm_up to 25m"), warns);
    }
}
