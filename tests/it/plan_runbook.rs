//! The runbook of `hadr plan` states what real clusters needed when plans were built on them.

use super::cli::Folder;
use super::plan::plan;

/// Of one application with a site at `distance`, and with no target for logical damage.
fn runbook(uses: &str, distance: &str, [rto, rpo]: [&str; 2]) -> String {
    let estate = format!(
        "site = [{{ name = 'main' }}, {{ name = 'other', distance = '{distance}' }}]\n\
         [[application]]\nname = 'a'\nuses = {uses}\ndata = '1 TB'\ndaily_change = '50 GB'\n\
         rto = '{rto}'\nrpo = '{rpo}'\n\
         targets = {{ logical = 'any', region = 'any', host = 'any', rack = 'any' }}\n"
    );
    let folder = Folder::new();
    plan(&folder, &estate, "--runs 1", 0);
    folder.read("out/runbook.md")
}

fn assert_mentions(runbook: &str, expected: &[&str], unexpected: &[&str]) {
    for text in expected {
        assert!(runbook.contains(text), "no {text:?} in:\n{runbook}");
    }
    for text in unexpected {
        assert!(!runbook.contains(text), "{text:?} in:\n{runbook}");
    }
}

#[test]
fn stretched_kafka_needs_racks_and_a_reassignment() {
    let runbook = runbook("'kafka'", "30 km", ["15m", "0"]);
    let expected = ["broker.rack", "acks=all", "kafka-reassign-partitions.sh"];
    assert_mentions(&runbook, &expected, &["MirrorMaker", "topology.sh"]);
}

#[test]
fn kafka_standby_has_only_the_steps_of_kafka() {
    let runbook = runbook("'kafka'", "600 km", ["4h", "5m"]);
    assert_mentions(&runbook, &["`SOURCE.TOPIC`"], &["DistCp", "database", "HDFS", "broker.rack"]);
}

#[test]
fn hbase_standby_needs_a_peer_and_scopes() {
    let runbook = runbook("'hbase'", "600 km", ["4h", "1h"]);
    assert_mentions(&runbook, &["add_peer", "REPLICATION_SCOPE => 1"], &["-allowSnapshot"]);
}

#[test]
fn settings_have_the_names_of_the_real_software() {
    let runbook = runbook("['hive', 'yarn']", "600 km", ["4h", "1h"]);
    let expected = [
        "distcp -update -diff",
        "| mysql | rpl_semi_sync_slave_enabled | ON |",
        "| orchestrator | RecoverNonWriteableMaster |",
        "resourcemanager.recovery.ZKRMStateStore",
    ];
    assert_mentions(&runbook, &expected, &["| hadr.", "//db/"]);
}
