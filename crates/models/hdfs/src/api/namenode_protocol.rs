//! RPCs from a standby or Secondary NameNode to the active, and the NameNode's ports.
//!
//! Upstream: Hadoop `hdfs/server/protocol/NamenodeProtocol.java`.

use hadr_core::rpc::hadoop_ipc::RpcInterface;

/// `dfs.namenode.rpc-address`: the calls of clients.
pub const CLIENT_PORT: u16 = 8020;
/// For failover controllers. Upstream serves all protocols on one port, or non-client ones on
/// `dfs.namenode.servicerpc-address`. The model gives each its own port but shares handlers as
/// upstream does.
pub const HA_PORT: u16 = 8021;
/// For standby and Secondary NameNodes.
pub const NAMENODE_PORT: u16 = 8022;
/// For health checks, if `dfs.namenode.lifeline.rpc-address` is set.
pub const LIFELINE_PORT: u16 = 8050;
/// `dfs.namenode.http-address`.
pub const HTTP_PORT: u16 = 9870;
/// `dfs.namenode.secondary.http-address`.
pub const SECONDARY_HTTP_PORT: u16 = 9868;

/// `NamenodeProtocol`, version 6.
#[derive(Clone, Copy, Debug)]
pub struct NamenodeProtocol;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NamenodeRequest {
    /// Finalizes the current segment and starts a new one.
    RollEditLog,
    /// The last transaction written (or applied).
    GetTransactionId,
    /// The transaction of the newest image.
    GetMostRecentCheckpointTxId,
    /// Finalized segments of the local edits directories that hold `since` or later edits.
    GetEditLogManifest {
        /// First transaction wanted.
        since: u64,
    },
}

/// A finalized segment: first and last transaction (`RemoteEditLog`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SegmentRange {
    pub first: u64,
    pub last: u64,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NamenodeResponse {
    /// Response to `RollEditLog` (`CheckpointSignature`).
    Rolled {
        /// The txid of the latest image.
        checkpoint: u64,
        /// First transaction of the segment that is open now.
        segment: u64,
    },
    TxId(u64),
    /// Finalized segments in txid order.
    Manifest(Vec<SegmentRange>),
}

impl RpcInterface for NamenodeProtocol {
    const PROTOCOL: &'static str = "NamenodeProtocol";
    type Request = NamenodeRequest;
    type Response = NamenodeResponse;
    type StateId = ();

    fn method(request: &NamenodeRequest) -> &'static str {
        match request {
            NamenodeRequest::RollEditLog => "rollEditLog",
            NamenodeRequest::GetTransactionId => "getTransactionID",
            NamenodeRequest::GetMostRecentCheckpointTxId => "getMostRecentCheckpointTxId",
            NamenodeRequest::GetEditLogManifest { .. } => "getEditLogManifest",
        }
    }

    fn request_bytes(_request: &NamenodeRequest) -> u32 {
        100
    }

    fn response_bytes(response: &NamenodeResponse) -> u32 {
        match response {
            NamenodeResponse::Rolled { .. } => 120,
            NamenodeResponse::TxId(_) => 40,
            NamenodeResponse::Manifest(segments) => {
                40 + 24 * u32::try_from(segments.len()).unwrap_or(u32::MAX / 48)
            }
        }
    }
}
