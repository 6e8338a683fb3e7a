//! Tests the audit of data that existed before the run.

use serde_json::Value;

use crate::cli::{Folder, outcome};
use crate::test_support::Case;

const RUN: &str = "run = { warm_up = '50s', horizon = '4m', jitter = '0s', stability = '5s' }\n";

/// Wipes each target at its time in seconds, for five seconds.
fn wipes(targets: &[(&str, u32)]) -> String {
    let faults = targets.iter().map(|(target, at)| {
        format!("{{ kind = 'disk-wipe', target = '{target}', at = '{at}s', for = '5s' }}")
    });
    format!("fault=[{}]", Vec::from_iter(faults).join(", "))
}

/// Returns the destroyed data of a run as `LOST UNIT`.
fn destroyed(design: &str, faults: &str) -> String {
    let folder = Folder::new();
    let file = folder.file("design.toml", &format!("{RUN}{design}\n{faults}"));
    let (text, stderr, status) = outcome(&["run", &file, "--format=json"]);
    let run: Value = serde_json::from_str(&text).expect(&stderr);
    let all = run["destroyed_data"].as_array().unwrap();
    assert!(all.is_empty() || status == 1, "{text}");
    let all = all.iter().map(|data| format!("{} {}", data["lost"], data["unit"].as_str().unwrap()));
    Vec::from_iter(all).join(", ")
}

/// Forty DataNodes in four racks. `dn2` and `dn6` share a rack.
const RACKS: &str = "topology.site = [{ name = 'dc', racks = ['a', 'b', 'c', 'd'] }]
    topology.roles.namenode = 1
    topology.roles.datanode = { count = 40, on = ['rack:a', 'rack:b', 'rack:c', 'rack:d'] }
    config.hdfs.net.topology.script.file.name = 'racks.sh'
    sizes.namespace-blocks = 1080000\n";
const THREE_HOSTS: [(&str, u32); 3] = [("dn1", 1), ("dn2", 1), ("dn6", 1)];

#[test]
fn small_block_losses_follow_the_placement_policy() {
    // 1/40 × 2/30 × 1/9 of the blocks, which is less than one simulated group.
    assert_eq!(destroyed(RACKS, &wipes(&THREE_HOSTS)), "200 blocks");
    assert_eq!(destroyed(RACKS, &wipes(&[("dn1", 1), ("dn2", 1), ("dn3", 1)])), "");
    assert_eq!(destroyed(RACKS, &wipes(&[("datanode@rack:b", 1)])), "");
    assert_eq!(destroyed(RACKS, &wipes(&[("datanode", 1)])), "1080000 blocks");
    let single = format!("{RACKS}config.hdfs.dfs.replication = 1");
    assert_eq!(destroyed(&single, &wipes(&[("dn1", 1)])), "27000 blocks");
}

#[test]
fn every_store_reports_the_loss_of_its_last_copy() {
    let kudu = "kudu-master = 1, kudu-tserver = 3";
    for (roles, target, expected) in [
        ("zookeeper = 3", "zookeeper", "1 data trees"),
        ("zookeeper = 3", "zk1", ""),
        ("namenode = 1", "namenode", "1 namespaces"),
        ("namenode = 1, secondary-namenode = 1", "namenode", ""),
        ("database = 2", "database", "1 databases"),
        ("database = 2", "db1", ""),
        ("database = 2, database-backup = 1", "database", ""),
        (kudu, "kudu-tserver", "4 tablets"),
        (kudu, "kudu-tserver-majority", ""),
        (kudu, "kudu-master", "1 catalogs"),
    ] {
        let design = format!("topology.roles = {{ {roles} }}");
        assert_eq!(destroyed(&design, &wipes(&[(target, 1)])), expected, "{roles}: {target}");
    }
}

#[test]
fn only_a_resynchronized_server_is_a_copy() {
    let ensemble = "topology.roles.zookeeper = 3\n\
                    workload = [{ service = 'zk-read', clients = 1, pace = '1s' }]";
    assert_eq!(destroyed(ensemble, &wipes(&[("zk1", 1), ("zk2", 40), ("zk3", 80)])), "");
    let pair = "topology.roles = { database = 2, metastore = 1 }\n\
                workload = [{ service = 'hms-ddl', clients = 1, pace = '1s' }]";
    assert_eq!(destroyed(pair, &wipes(&[("db2", 1), ("db1", 60)])), "");
    // The wiped primary starts a new, empty database.
    assert_eq!(destroyed(pair, &wipes(&[("db1", 1), ("db2", 60)])), "1 databases");
}

#[test]
fn unreachable_or_restored_data_is_not_destroyed() {
    let with = |fault: &str, targets| wipes(targets).replace(']', &format!(", {{ {fault} }}]"));
    let off = "kind = 'power-loss', target = 'db2', at = '1s', until = 'never'";
    assert_eq!(destroyed("topology.roles.database = 2", &with(off, &[("db1", 2)])), "");
    let restore = "kind = 'restore', target = 'db1', at = '20s', taken = '1s'";
    assert_eq!(destroyed("topology.roles.database = 1", &with(restore, &[("db1", 2)])), "");
}

#[test]
fn data_survives_in_a_mirrored_cluster() {
    let stores = |target| {
        let sets = [&wipes(&[(target, 1)]), "run.horizon=30s", "run.jitter=0s"];
        let case = Case::load("dual-ingest/one-site-is-wiped", &sets).unwrap();
        case.run(0).destroyed_data().len()
    };
    assert_eq!(["datanode@site:home", "datanode"].map(stores), [0, 2]);
}

#[test]
fn destroyed_data_reaches_summaries_and_objectives() {
    let folder = Folder::new();
    let load = "workload = [{ service = 'hdfs-write', clients = 1, pace = '5s' }]";
    let design = format!("{RUN}{RACKS}{load}\nobjectives = ['rpo < 1h']\n{}", wipes(&THREE_HOSTS));
    let design = folder.file("design.toml", &design);
    let (text, ..) = outcome(&["run", &design]);
    assert!(text.contains("older data lost") && !text.contains("no data loss"), "{text}");
    assert!(text.contains("about 200 of 1080000 blocks that existed before the run (0.0185 %)"));
    let out = folder.path("out").display().to_string();
    let (text, _, status) = outcome(&["compare", &design, "--runs=2", "--out", &out]);
    assert!(status == 1 && text.contains("2 of 2 runs; at worst"), "{text}");
    let summary: Value = serde_json::from_str(&folder.read("out/summary.json")).unwrap();
    assert_eq!(summary["destroyed_data"][0]["worst"]["lost"], 200);
    assert_eq!(summary["cells"][0]["services"]["hdfs-write"]["lost"]["events"], 2);
}
