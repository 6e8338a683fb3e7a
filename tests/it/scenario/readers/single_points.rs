//! Settings that leave a single point of failure in a cluster whose daemons are redundant.

use serde_json::{Value, json};

use super::*;

/// A blueprint with a group for each of the hosts `m1` to `m3`, without one component of `m2`.
fn blueprint_without(missing: &str) -> Checked {
    let group = |host: &str| {
        let names = ["JOURNALNODE", "ZOOKEEPER_SERVER", "NAMENODE", "ZKFC"];
        let names = names.iter().take(if host == "m3" { 2 } else { 4 });
        let names = names.filter(|name| (host, **name) != ("m2", missing));
        let components = Vec::from_iter(names.map(|name| json!({ "name": name })));
        json!({"name": host, "cardinality": "1", "components": components})
    };
    let blueprint = json!({
        "configurations": [{"hdfs-site": Value::from_iter(CLUSTER)}],
        "host_groups": (["m1", "m2", "m3"].map(group)),
    });
    file("b.json", blueprint.to_string()).unwrap()
}

#[test]
fn a_blueprint_runs_only_the_components_that_it_installs() {
    let complete = blueprint_without("");
    assert!(complete.import.coverage.assumed.is_empty());
    assert_contains(&complete.report.design, "2 failover controllers");
    assert!(!blueprint_without("ZKFC").report.design.contains("failover controller"));
    for (component, role) in [("JOURNALNODE", "journalnode"), ("NAMENODE", "namenode")] {
        let checked = blueprint_without(component);
        let [assumed] = &checked.import.coverage.assumed[..] else { panic!("{component}") };
        assert_eq!((assumed.role, &assumed.hosts[..]), (role, &["m2".to_string()][..]));
    }
}

#[test]
fn a_stopped_role_is_named() {
    let role = r#""type": "DATANODE""#;
    let text =
        DEPLOYMENT.replacen(role, &format!(r#"{role}, "commissionState": "DECOMMISSIONED""#), 1);
    let checked = file("d.json", text).unwrap();
    assert!(checked.unassessed().contains(&"a stopped DATANODE (counted as running)"));
}

#[test]
fn another_file_system_is_not_assessed() {
    for (root, expected) in [("old:8020", &["HDFS at old"][..]), ("ns", &[]), ("m1:8020", &[])] {
        let root = format!("hdfs://{root}/hbase");
        let hbase = xml(&[("hbase.rootdir", &root), ("hbase.cluster.distributed", "true")]);
        assert_eq!(beside_site(&[("hbase-site.xml", &hbase)]).unwrap().unassessed(), expected);
    }
}

#[test]
fn blocks_need_a_permanent_directory() {
    for (directory, is_reported) in [("", true), ("[DISK]/tmp/dn", true), ("/data/dn", false)] {
        let own = [("dfs.datanode.data.dir", directory)];
        let site = site(if directory.is_empty() { &[] } else { &own });
        let checked = folder(&[("hdfs-site.xml", &site), ("workers", "a\nb\nc\n")]).unwrap();
        assert_eq!(checked.rules().contains(&"disks/temporary-directory"), is_reported);
    }
}

#[test]
fn a_misspelt_directory_must_be_moved_first() {
    let checked = file("hdfs-site.xml", site(&[("dfs.namenode.name.dirs", "/data")])).unwrap();
    let mut fixes = checked.report.findings.iter().map(|finding| &finding.instead);
    assert!(fixes.any(|fix| fix.starts_with("dfs.namenode.name.dir = /data\n(Stop the daemon")));
}

#[test]
fn the_only_namenode_is_a_cut_set() {
    let checked = file("d.json", FULL_DEPLOYMENT).unwrap();
    let goal = checked.report.goals.iter().find(|goal| goal.name == "writing").unwrap();
    assert_eq!(Vec::from_iter(goal.cuts.iter().map(|cut| (cut.any, cut.of.len()))), [(1, 1)]);
}
