//! DataNode-to-NameNode RPCs: registration, heartbeats and block reports.
//!
//! Upstream: Hadoop `hdfs/server/protocol/DatanodeProtocol.java` (3.4.1). Not modelled:
//! `versionRequest`, cache reports, slow peer and disk reports.

use std::sync::Arc;

use hadr_core::engine::id::ProcessId;
use hadr_core::rpc::hadoop_ipc::RpcInterface;

use super::data_transfer::{Allocated, BlockId, Nodes};
pub use crate::protocol::namenode::blocks::manager::{Event, ReplicaState, Reported};

/// Represents the NameNode's service RPC port, or its client port if it has none.
pub const DATANODE_PORT: u16 = 8023;

/// `DatanodeProtocol`, version 28.
#[derive(Clone, Copy, Debug)]
pub struct DatanodeProtocol;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DatanodeRequest {
    RegisterDatanode,
    SendHeartbeat {
        /// Outgoing block transfers (`xmitsInProgress`).
        copies: u32,
        /// Requests a full block report lease.
        wants_lease: bool,
    },
    /// A full block report.
    BlockReport {
        /// The block report lease id, or 0 for an operator-triggered report.
        lease: u64,
        /// All replicas, finalized or not.
        all: Arc<[Reported]>,
    },
    /// An incremental block report.
    BlockReceivedAndDeleted(Arc<[Event]>),
    /// Reports that block recovery has finished.
    CommitBlockSynchronization(Recovered),
}

/// The result of a block recovery.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Recovered {
    /// The block and its new generation stamp.
    pub block: Allocated,
    /// `deleteblock`: no responding DataNode has any data for the block.
    pub is_empty: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DatanodeCommand {
    /// `DNA_REGISTER`: the DataNode must register again.
    Register,
    /// `DNA_TRANSFER`.
    Transfer { block: BlockId, to: ProcessId },
    /// `DNA_INVALIDATE`: delete the replicas with exactly these generation stamps.
    Invalidate(Vec<Allocated>),
    /// `DNA_RECOVERBLOCK`.
    Recover {
        /// The block and its new generation stamp.
        block: Allocated,
        /// DataNodes with a replica.
        nodes: Nodes,
    },
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DatanodeResponse {
    /// Response to every call except a heartbeat.
    Done,
    /// `HeartbeatResponse`.
    Heartbeat {
        /// Whether the NameNode claims to be active, and its latest txid.
        active: (bool, u64),
        /// A full block report lease id, or 0 if none was granted.
        lease: u64,
        commands: Vec<DatanodeCommand>,
    },
}

/// Thrown for a report from an unregistered DataNode.
pub const UNREGISTERED: &str = "UnregisteredNodeException";
/// Thrown for a full block report without a valid lease.
pub const INVALID_LEASE: &str = "InvalidBlockReportLeaseException";

/// Bytes of a request without blocks: registration, storages, transfers.
const REQUEST_BYTES: u32 = 600;
/// Size per block in a full report, per incremental report entry and per command.
const REPORTED_BYTES: u32 = 10;
const EVENT_BYTES: u32 = 40;
const COMMAND_BYTES: u32 = 150;

fn times(bytes: u32, count: usize) -> u32 {
    bytes.saturating_mul(u32::try_from(count).unwrap_or(u32::MAX))
}

impl RpcInterface for DatanodeProtocol {
    const PROTOCOL: &'static str = "DatanodeProtocol";
    type Request = DatanodeRequest;
    type Response = DatanodeResponse;
    type StateId = ();

    fn method(request: &DatanodeRequest) -> &'static str {
        match request {
            DatanodeRequest::RegisterDatanode => "registerDatanode",
            DatanodeRequest::SendHeartbeat { .. } => "sendHeartbeat",
            DatanodeRequest::BlockReport { .. } => "blockReport",
            DatanodeRequest::BlockReceivedAndDeleted(_) => "blockReceivedAndDeleted",
            DatanodeRequest::CommitBlockSynchronization(_) => "commitBlockSynchronization",
        }
    }

    fn request_bytes(request: &DatanodeRequest) -> u32 {
        REQUEST_BYTES.saturating_add(match request {
            DatanodeRequest::RegisterDatanode
            | DatanodeRequest::SendHeartbeat { .. }
            | DatanodeRequest::CommitBlockSynchronization(_) => 0,
            DatanodeRequest::BlockReport { all, .. } => times(REPORTED_BYTES, all.len()),
            DatanodeRequest::BlockReceivedAndDeleted(events) => times(EVENT_BYTES, events.len()),
        })
    }

    fn response_bytes(response: &DatanodeResponse) -> u32 {
        match response {
            DatanodeResponse::Done => 60,
            DatanodeResponse::Heartbeat { commands, .. } => {
                100_u32.saturating_add(times(COMMAND_BYTES, commands.len()))
            }
        }
    }
}

/// A block and where it is (`LocatedBlock`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LocatedBlock {
    /// The nameservice (`blockPoolId`).
    pub pool: u32,
    pub block: BlockId,
    /// Its generation stamp.
    pub generation: u64,
    /// DataNodes, the nearest first.
    pub nodes: Nodes,
}
