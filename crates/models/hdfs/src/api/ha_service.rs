//! Health check and state transition RPCs, sent to a NameNode by ZKFCs and `haadmin`.
//!
//! Upstream: Hadoop `ha/HAServiceProtocol.java`, `HAServiceStatus.java`.

use hadr_core::rpc::hadoop_ipc::{RemoteException, RpcInterface};
pub use hadr_elector::ServiceState;

pub use crate::protocol::namenode::transition::RequestSource;

/// `HAServiceProtocol`, version 1.
#[derive(Clone, Copy, Debug)]
pub struct HaService;

/// Thrown by `monitorHealth` on an unhealthy NameNode.
pub const HEALTH_CHECK_FAILED: RemoteException =
    RemoteException::Other("org.apache.hadoop.ha.HealthCheckFailedException");
/// Thrown when a transition is rejected or fails.
pub const SERVICE_FAILED: RemoteException =
    RemoteException::Other("org.apache.hadoop.ha.ServiceFailedException");

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HaRequest {
    GetServiceStatus,
    /// Fails with [`HEALTH_CHECK_FAILED`].
    MonitorHealth,
    /// May fail with [`SERVICE_FAILED`].
    TransitionToActive {
        source: RequestSource,
    },
    /// May fail with [`SERVICE_FAILED`].
    TransitionToStandby {
        source: RequestSource,
    },
    /// May fail with [`SERVICE_FAILED`].
    TransitionToObserver {
        source: RequestSource,
    },
}

/// `HAServiceStatus`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HaStatus {
    pub state: ServiceState,
    /// Why the NameNode cannot become active, or `None` if it can (`isReadyToBecomeActive`).
    pub not_ready: Option<&'static str>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HaResponse {
    Status(HaStatus),
    Done,
}

impl RpcInterface for HaService {
    const PROTOCOL: &'static str = "HAServiceProtocol";
    type Request = HaRequest;
    type Response = HaResponse;
    type StateId = ();

    fn method(request: &HaRequest) -> &'static str {
        match request {
            HaRequest::GetServiceStatus => "getServiceStatus",
            HaRequest::MonitorHealth => "monitorHealth",
            HaRequest::TransitionToActive { .. } => "transitionToActive",
            HaRequest::TransitionToStandby { .. } => "transitionToStandby",
            HaRequest::TransitionToObserver { .. } => "transitionToObserver",
        }
    }

    fn request_bytes(request: &HaRequest) -> u32 {
        match request {
            HaRequest::GetServiceStatus | HaRequest::MonitorHealth => 100,
            HaRequest::TransitionToActive { .. }
            | HaRequest::TransitionToStandby { .. }
            | HaRequest::TransitionToObserver { .. } => 110,
        }
    }

    fn response_bytes(_response: &HaResponse) -> u32 {
        40
    }
}
