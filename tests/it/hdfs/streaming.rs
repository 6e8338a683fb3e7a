//! Durability, fencing and DataNode replacement in streamed files.

use super::{assert_passed, has_event, run, sent};
use crate::test_support::Case;

#[test]
fn hsync_survives_power_loss() {
    assert_passed(&run("streaming/hsync-power-loss", &[]));
}

#[test]
fn unsynced_replacement_truncates_no_block() {
    // The power fails while the DataNode that replaces dn2 is syncing its copy.
    let faults = "fault=[{kind='kill',target='dn2',on={tracepoint='engine/disk-write'},for='1ms'},
        {kind='power-loss',target='servers',for='1ms',\
         on={tracepoint='hdfs-stream/pipeline-failed',after='3ms'}}]";
    let sets = [faults, "run.jitter=0s", "topology.roles.datanode.count=4"];
    let case = Case::load("../fuzz/hdfs-streaming", &sets).expect("a scenario");
    for seed in 0..8 {
        assert_eq!(case.run(seed).violations, [], "seed {seed}");
    }
}

#[test]
fn lease_recovery_fences_paused_writer() {
    let record = run("streaming/paused-writer-is-fenced", &[]);
    assert!(has_event(&record, "hdfs-stream/lease-lost"));
    assert_passed(&record);
}

#[test]
fn lease_recovery_fences_writer_without_replicas() {
    let record = run("streaming/fenced-before-first-packet", &[]);
    assert!(has_event(&record, "hdfs-stream/lease-lost"));
    assert!(!has_event(&record, "dn/block-recovered"), "the block was empty");
    assert_passed(&record);
}

#[test]
fn hard_limit_fences_paused_writer() {
    let sets = [
        "fault=[{kind='stop',target='writer1',at='1s',for='90s'}]",
        "config.hdfs.dfs.namenode.lease-hard-limit-sec=70",
    ];
    let record = run("streaming/paused-writer-is-fenced", &sets);
    assert!(has_event(&record, "nn/lease-expired") && has_event(&record, "hdfs-stream/lease-lost"));
    assert_passed(&record);
}

#[test]
fn each_remedy_keeps_streams_open_without_a_spare() {
    for remedy in ["enable=false", "policy=never", "best-effort=true", "min-replication=2"] {
        let set =
            format!("config.hdfs.dfs.client.block.write.replace-datanode-on-failure.{remedy}");
        let record = run("incident-no-spare-datanode", &[&set]);
        assert!(has_event(&record, "hdfs-stream/pipeline-recovered"), "{remedy}");
        assert!(!has_event(&record, "hdfs-stream/no-replacement"), "{remedy}");
        assert_passed(&record);
    }
}

#[test]
fn leases_and_appends_work_through_routers() {
    let record = run("streaming/append-after-crash", &["topology.roles.router=2"]);
    assert!(3 <= sent(&record, "ClientProtocol.append", "router"));
    assert_passed(&record);
}
