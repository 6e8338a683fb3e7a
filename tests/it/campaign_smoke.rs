//! Kills the active NameNode in several cluster configurations.
//!
//! Every run must recover deterministically, without data loss or split brain.

use std::num::NonZeroUsize;

use hadr_campaign::pool::Pool;
use hadr_core::engine::digest::hash;
use hadr_oracle::Verdict;
use hadr_runner::record::Record;
use hadr_runner::{Session, Watch};

use crate::test_support::Case;

/// Runs per configuration. An unoptimised run takes half a second.
const SEEDS: u64 = if cfg!(debug_assertions) { 2 } else { 6 };

/// Cluster configurations, as overrides of `nn-process-kill`.
const SHAPES: [&[&str]; 8] = [
    &[],
    &["config.hdfs.profile=hadoop-3.3"],
    &["topology.roles.journalnode.count=5", "topology.roles.zookeeper.count=5"],
    &["topology.roles.namenode.count=3", "topology.roles.zkfc=3"],
    &[
        "config.hdfs.dfs.ha.tail-edits.in-progress=true",
        "config.hdfs.dfs.ha.tail-edits.period=100ms",
    ],
    &["config.hdfs.dfs.namenode.edits.asynclogging=false"],
    &["config.zookeeper.tickTime=500", "config.hdfs.ha.zookeeper.session-timeout.ms=5000"],
    &["sizes.namespace-inodes=5000000", "workload.0.rate=40/s"],
];

fn campaign(jobs: usize, watch: Watch) -> Vec<Record> {
    let shapes: Vec<Case> = SHAPES
        .iter()
        .map(|sets| Case::load("nn-process-kill", sets).expect("a shape of the case"))
        .collect();
    let pool = Pool::of(NonZeroUsize::new(jobs));
    let records = pool.run(shapes.len() * usize::try_from(SEEDS).expect("few"), |index| {
        let seed = (index / SHAPES.len()) as u64;
        let session: Session = shapes[index % SHAPES.len()].open(seed, watch);
        session.finish()
    });
    records.expect("no run panics")
}

fn digest_of_digests(records: &[Record]) -> u64 {
    let digests = records.iter().flat_map(|run| [run.digest, run.history_digest]);
    hash(&digests.flat_map(u64::to_le_bytes).collect::<Vec<u8>>())
}

#[test]
#[ignore = "run by .ci/long cases"]
fn all_configurations_fail_over_deterministically() {
    let records = campaign(0, Watch::default());
    for (index, record) in records.iter().enumerate() {
        let shape = SHAPES[index % SHAPES.len()];
        let context = format!("{shape:?}: {}", record.reproduce);
        assert_eq!(record.verdict(), Verdict::Passed, "{context}");
        assert_eq!(record.failovers.len(), 1, "{context}");
        assert_eq!(record.exits, [], "{context}");
    }
    let again = campaign(1, Watch { story: true, census: true, ..Watch::default() });
    assert_eq!(digest_of_digests(&again), digest_of_digests(&records));
}
