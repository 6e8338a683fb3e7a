//! A NameNode's DataNode topology and block management configuration.
//!
//! Upstream: the constructors of Hadoop `DatanodeManager` and `BlockManager` (3.4.1).

use std::sync::Arc;

use hadr_core::engine::config::Config;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::SimDuration;

use crate::keys;
use crate::protocol::namenode::blocks::datanodes::DatanodeOptions;
use crate::protocol::namenode::blocks::placement::{Place, Site};
use crate::protocol::namenode::blocks::redundancy::RedundancyOptions;
use crate::protocol::namenode::blocks::rules::Rules;

/// The DataNodes of a nameservice.
#[derive(Clone, Debug)]
pub struct BlocksSetup {
    /// The block pool id.
    pub pool: u32,
    /// The DataNodes and their locations.
    pub datanodes: Arc<[(ProcessId, Site)]>,
    /// The host and rack of every process, indexed by process id.
    pub places: Arc<[Place]>,
    /// Number of pre-existing blocks.
    pub base: u64,
    /// Block manager behaviour, including any injected bugs.
    pub rules: Rules,
}

#[derive(Clone, Copy, Debug)]
pub(in super::super::super) struct BlocksOptions {
    pub(super) datanodes: DatanodeOptions,
    pub(super) redundancy: RedundancyOptions,
    /// The heartbeat check interval, capped at the stale interval if writes avoid stale DataNodes.
    pub(super) recheck: SimDuration,
    pub(super) redundancy_interval: SimDuration,
    pub(super) replication_min: usize,
    pub(super) report_work: SimDuration,
    pub(super) reads_stale_last: bool,
    pub(super) lease_hard_limit: SimDuration,
    /// How long a block recovery may take before another can replace it.
    pub(super) recovery_timeout: SimDuration,
}

impl BlocksOptions {
    pub(in super::super::super) fn read(config: &Config) -> BlocksOptions {
        let count = |key| usize::try_from(config.get(key)).unwrap_or(usize::MAX);
        let heartbeat = config.get(keys::DFS_HEARTBEAT_INTERVAL);
        let recheck = config.get(keys::DFS_NAMENODE_HEARTBEAT_RECHECK_INTERVAL);
        // `DatanodeManager` derives minimums for these two from the heartbeat interval in whole
        // seconds.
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
            recovery_timeout: heartbeat.times(30),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn block_options_apply_upstream_minimums() {
        let options = BlocksOptions::read(
            &Config::defaults(keys::HADOOP_3_4)
                .with("dfs.heartbeat.interval", "60")
                .with("dfs.namenode.reconstruction.pending.timeout-sec", "0"),
        );
        assert_eq!(options.datanodes.stale, SimDuration::from_secs(180));
        assert_eq!(options.redundancy.deletions_max, 1_200);
        assert_eq!(options.redundancy.pending_timeout, SimDuration::from_secs(300));
    }
}
