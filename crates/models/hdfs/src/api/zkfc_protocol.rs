//! Graceful failover RPCs, sent to a ZKFC by `haadmin` or another ZKFC.
//!
//! Upstream: Hadoop `ha/ZKFCProtocol.java`.

use hadr_core::engine::time::SimDuration;
use hadr_core::rpc::hadoop_ipc::RpcInterface;

/// `ZKFCProtocol`, version 1.
#[derive(Clone, Copy, Debug)]
pub struct ZkfcProtocol;

/// Either call may fail with `SERVICE_FAILED` or the underlying error.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ZkfcRequest {
    /// Leave the election, demote the local NameNode and stay out for `span`; zero lifts an
    /// earlier delay (upstream sends -1).
    CedeActive { span: SimDuration },
    /// Make the receiver's NameNode active, in coordination with the other ZKFCs.
    GracefulFailover,
}

/// The success response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ZkfcDone;

impl RpcInterface for ZkfcProtocol {
    const PROTOCOL: &'static str = "ZKFCProtocol";
    type Request = ZkfcRequest;
    type Response = ZkfcDone;
    type StateId = ();

    fn method(request: &ZkfcRequest) -> &'static str {
        match request {
            ZkfcRequest::CedeActive { .. } => "cedeActive",
            ZkfcRequest::GracefulFailover => "gracefulFailover",
        }
    }

    fn request_bytes(_request: &ZkfcRequest) -> u32 {
        100
    }

    fn response_bytes(_response: &ZkfcDone) -> u32 {
        40
    }
}
