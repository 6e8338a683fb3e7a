//! Options: what a NameNode is told of DataNodes before it starts.
//!
//! Here: who they are and where they stand; every key about them, read once.
//! Never here: state.
//! Modelled on: Hadoop `DatanodeManager`, `BlockManager` constructors (3.4.1).

use std::sync::Arc;

use crate::engine::config::Config;
use crate::engine::id::ProcessId;
use crate::engine::time::SimDuration;
use crate::protocols::namenode::blocks::datanodes::DatanodeOptions;
use crate::protocols::namenode::blocks::placement::{Place, Site};
use crate::protocols::namenode::blocks::redundancy::RedundancyOptions;
use crate::protocols::namenode::blocks::rules::Rules;
use crate::systems::hdfs::keys;

/// The DataNodes of a nameservice.
#[derive(Clone, Debug)]
pub struct BlocksSetup {
    /// The nameservice, as DataNodes know it.
    pub pool: u32,
    /// They and where they stand.
    pub datanodes: Arc<[(ProcessId, Site)]>,
    /// Where everybody stands, by process.
    pub places: Arc<[Place]>,
    /// Blocks that the namespace has before the run.
    pub base: u64,
    /// The rules that it decides by; a planted bug replaces one.
    pub rules: Rules,
}

/// What a configuration says of them.
#[derive(Clone, Copy, Debug)]
pub(in super::super::super) struct BlocksOptions {
    pub(super) datanodes: DatanodeOptions,
    pub(super) redundancy: RedundancyOptions,
    /// From one check of heartbeats to the next: sooner if stale DataNodes are to be avoided.
    pub(super) recheck: SimDuration,
    pub(super) redundancy_interval: SimDuration,
    pub(super) replication_min: usize,
    pub(super) report_work: SimDuration,
    pub(super) reads_stale_last: bool,
    pub(super) lease_hard_limit: SimDuration,
}

impl BlocksOptions {
    pub(in super::super::super) fn read(config: &Config) -> BlocksOptions {
        let count = |key| usize::try_from(config.get(key)).unwrap_or(usize::MAX);
        let heartbeat = config.get(keys::DFS_HEARTBEAT_INTERVAL);
        let recheck = config.get(keys::DFS_NAMENODE_HEARTBEAT_RECHECK_INTERVAL);
        // `DatanodeManager` raises these two to what the heartbeat asks for, in whole seconds.
        let heartbeat_s = heartbeat.as_millis() / 1_000;
        let stale = config
            .get(keys::DFS_NAMENODE_STALE_DATANODE_INTERVAL)
            .max(SimDuration::from_secs(3).times(heartbeat_s));
        let deletions = config.get(keys::DFS_BLOCK_INVALIDATE_LIMIT).max(20 * heartbeat_s);
        let avoids_stale = config.get(keys::DFS_NAMENODE_AVOID_WRITE_STALE_DATANODE);
        BlocksOptions {
            datanodes: DatanodeOptions {
                expiry: recheck.times(2).saturating_add(heartbeat.times(10)),
                stale,
                avoids_stale,
                leases_max: count(keys::DFS_NAMENODE_MAX_FULL_BLOCK_REPORT_LEASES),
                lease_length: config.get(keys::DFS_NAMENODE_FULL_BLOCK_REPORT_LEASE_LENGTH_MS),
            },
            redundancy: RedundancyOptions {
                work_multiplier: config
                    .get(keys::DFS_NAMENODE_REPLICATION_WORK_MULTIPLIER_PER_ITERATION),
                streams: count(keys::DFS_NAMENODE_REPLICATION_MAX_STREAMS),
                streams_hard_limit: count(keys::DFS_NAMENODE_REPLICATION_MAX_STREAMS_HARD_LIMIT),
                pending_timeout: config.get(keys::DFS_NAMENODE_RECONSTRUCTION_PENDING_TIMEOUT_SEC),
                deletions_max: usize::try_from(deletions).unwrap_or(usize::MAX),
            },
            recheck: if avoids_stale { recheck.min(stale) } else { recheck },
            redundancy_interval: config.get(keys::DFS_NAMENODE_REDUNDANCY_INTERVAL_SECONDS),
            replication_min: count(keys::DFS_NAMENODE_REPLICATION_MIN),
            report_work: config.get(keys::HADR_NAMENODE_REPORT_WORK),
            reads_stale_last: config.get(keys::DFS_NAMENODE_AVOID_READ_STALE_DATANODE),
            lease_hard_limit: config.get(keys::DFS_NAMENODE_LEASE_HARD_LIMIT_SEC),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_too_small_is_raised_as_upstream_raises_it() {
        let options = BlocksOptions::read(
            &Config::stock(keys::HADOOP_3_4)
                .with("dfs.heartbeat.interval", "60")
                .with("dfs.namenode.reconstruction.pending.timeout-sec", "0"),
        );
        assert_eq!(options.datanodes.stale, SimDuration::from_secs(180));
        assert_eq!(options.redundancy.deletions_max, 1_200);
        assert_eq!(options.redundancy.pending_timeout, SimDuration::from_secs(300));
    }
}
