//! Input beyond the documented limits is refused with status 2.

use crate::cli::SMALL;
use crate::output_files::design_and_disaster;

/// Uses `check`, which simulates nothing, so that a missing limit cannot exhaust memory.
#[test]
fn oversized_input_is_refused_with_its_limit() {
    let folder = design_and_disaster();
    for sets in [
        "sizes.namespace-inodes=9000000000000000000",
        "sizes.namespace-blocks=10000000001",
        "sizes.namespace-blocks=10000000000 --set config.hdfs.dfs.blocksize=1g",
        "override.nn1.hadr.namenode.image-inode-bytes=9000000000000000000",
        "config.hdfs.hadr.datanode.nodes-per-process=4000000000",
        "workload.0.rate=1000000000/s",
        "run.warm_up=3650d",
        "workload.0.clients=300 --set workload.0.threads=4096",
    ] {
        folder.expect(&format!("check a.toml --set {sets}"), 2, "the limit is");
    }
    folder.expect("years none.toml --runs 1000000000", 2, "2..=10000000");
}

#[test]
fn terminal_and_ci_commands_are_refused_and_not_echoed() {
    let folder = design_and_disaster();
    for line in [
        r#"name = "a\n::error::forged""#,
        r#"name = "::error::forged""#,
        r#"about = "\u001b[2J""#,
        "name = '\u{1b}[2J'",
        "::error::forged",
    ] {
        folder.file("b.toml", &format!("{line}\n{SMALL}"));
        let (status, text) = folder.run("run b.toml");
        assert!(status == 2 && text.starts_with("error: b.toml:1:"), "{text}");
        let is_command = |line: &str| line.trim().starts_with("::") || line.contains('\u{1b}');
        assert!(!text.lines().any(is_command), "{text}");
    }
}

#[test]
fn path_of_the_checkout_suggests_the_builtin_file() {
    let hint = "did you mean builtin/fuzz/zookeeper.toml?";
    design_and_disaster().expect("run scenarios/fuzz/zookeeper.toml", 2, hint);
}

#[test]
fn absurd_quorum_is_a_finding_and_an_early_warning() {
    let folder = design_and_disaster();
    let group = "database=27 --set config.mysql.group_replication_group_name=g";
    let others = ["zookeeper", "journalnode", "etcd", "kafka-controller", "kudu-master"];
    let others = others.into_iter().chain(["pbft-replica", "redis-sentinel", "elasticsearch"]);
    for set in others.map(|role| format!("{role}=27")).chain([group.to_string()]) {
        let (_, text) = folder.run(&format!("check a.toml --set topology.roles.{set}"));
        assert!(text.contains("voters/too-many"), "{set}: {text}");
    }
    for set in [
        "zookeeper=25",
        "database=27",
        "elasticsearch=27 --set override.elasticsearch.node.roles=data",
    ] {
        let (_, text) = folder.run(&format!("check a.toml --set topology.roles.{set}"));
        assert!(!text.contains("voters"), "{set}: {text}");
    }
    // The warning precedes the error of the model.
    let (status, text) = folder.run("run a.toml --set topology.roles.etcd=100");
    assert!(text.starts_with("warning: a.toml: the etcd quorum has 100 voters"), "{text}");
    assert!(status == 2 && text.contains("at most 99"), "{text}");
}
