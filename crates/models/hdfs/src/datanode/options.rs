//! DataNode setup and configuration.
//!
//! Upstream: Hadoop `DNConf` (3.4.1).

use std::sync::Arc;

use hadr_core::engine::config::Config;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::SimDuration;
use hadr_core::rpc::hadoop_ipc::CallPolicy;

use crate::keys;
use crate::protocol::namenode::blocks::stored::BlockId;

#[derive(Clone, Debug)]
pub struct DataNodeSetup {
    pub config: Config,
    /// Every nameservice, in the order of the scenario.
    pub nameservices: Vec<ServedNameservice>,
}

/// A nameservice (`BPOfferService`).
#[derive(Clone, Debug)]
pub struct ServedNameservice {
    pub namenodes: Vec<ProcessId>,
    /// Pre-existing block groups on this DataNode, with the number of blocks in each.
    pub base: Arc<[(BlockId, u32)]>,
}

#[derive(Clone, Debug)]
pub(super) struct Options {
    pub(super) startup_time: SimDuration,
    pub(super) heartbeat_interval: SimDuration,
    pub(super) block_report_interval: SimDuration,
    pub(super) policy: CallPolicy,
    pub(super) syncs_on_close: bool,
    pub(super) socket_timeout: SimDuration,
    pub(super) write_timeout: SimDuration,
    pub(super) block_bytes: u64,
    pub(super) represented_nodes: u64,
    pub(super) report_wake: SimDuration,
}

impl Options {
    pub(super) fn read(config: &Config) -> Options {
        Options {
            startup_time: config.get(keys::HADR_DATANODE_START),
            heartbeat_interval: config.get(keys::DFS_HEARTBEAT_INTERVAL),
            block_report_interval: config.get(keys::DFS_BLOCKREPORT_INTERVAL_MSEC),
            policy: CallPolicy::generic(config),
            syncs_on_close: config.get(keys::DFS_DATANODE_SYNCONCLOSE),
            socket_timeout: config.get(keys::DFS_CLIENT_SOCKET_TIMEOUT),
            write_timeout: config.get(keys::DFS_DATANODE_SOCKET_WRITE_TIMEOUT),
            block_bytes: config.get(keys::DFS_BLOCKSIZE),
            represented_nodes: config.get(keys::HADR_DATANODE_STANDS_FOR).max(1),
            report_wake: config.get(keys::HADR_DATANODE_REPORT_WAKE),
        }
    }
}
