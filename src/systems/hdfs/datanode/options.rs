//! Options: what a DataNode is told before it starts.
//!
//! Here: the nameservices that it serves, and every key it reads, read once.
//! Never here: state.
//! Modelled on: Hadoop `DNConf` (3.4.1).

use std::sync::Arc;

use crate::clients::hadoop_ipc::CallPolicy;
use crate::engine::config::Config;
use crate::engine::id::ProcessId;
use crate::engine::time::SimDuration;
use crate::protocols::namenode::blocks::stored::BlockId;
use crate::systems::hdfs::keys;

/// What a DataNode is made with.
#[derive(Clone, Debug)]
pub struct DataNodeSetup {
    /// Its configuration.
    pub config: Config,
    /// Every nameservice, in the order of the scenario.
    pub nameservices: Vec<ServedNameservice>,
}

/// A nameservice (`BPOfferService`).
#[derive(Clone, Debug)]
pub struct ServedNameservice {
    /// Its NameNodes.
    pub namenodes: Vec<ProcessId>,
    /// What the DataNode has of it before the run: groups of blocks, and how many each is.
    pub base: Arc<[(BlockId, u32)]>,
}

/// What a configuration says.
#[derive(Clone, Debug)]
pub(super) struct Options {
    pub(super) start: SimDuration,
    pub(super) heartbeat: SimDuration,
    pub(super) report: SimDuration,
    pub(super) policy: CallPolicy,
    pub(super) syncs_on_close: bool,
    pub(super) socket_timeout: SimDuration,
    pub(super) write_timeout: SimDuration,
    pub(super) block_bytes: u64,
    pub(super) stands_for: u64,
    pub(super) report_wake: SimDuration,
}

impl Options {
    pub(super) fn read(config: &Config) -> Options {
        Options {
            start: config.get(keys::HADR_DATANODE_START),
            heartbeat: config.get(keys::DFS_HEARTBEAT_INTERVAL),
            report: config.get(keys::DFS_BLOCKREPORT_INTERVAL_MSEC),
            policy: CallPolicy::generic(config),
            syncs_on_close: config.get(keys::DFS_DATANODE_SYNCONCLOSE),
            socket_timeout: config.get(keys::DFS_CLIENT_SOCKET_TIMEOUT),
            write_timeout: config.get(keys::DFS_DATANODE_SOCKET_WRITE_TIMEOUT),
            block_bytes: config.get(keys::DFS_BLOCKSIZE),
            stands_for: config.get(keys::HADR_DATANODE_STANDS_FOR).max(1),
            report_wake: config.get(keys::HADR_DATANODE_REPORT_WAKE),
        }
    }
}
