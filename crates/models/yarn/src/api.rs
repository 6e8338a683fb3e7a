//! The RPC protocols between clients, ResourceManagers, NodeManagers and containers.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Interface, SimDuration};
use hadr_core::model::InterfaceSpec;
use hadr_core::rpc::hadoop_ipc::{RemoteException, RpcInterface};
use hadr_hdfs::api::client_namenode::FilePath;

use crate::records::{
    AppId, AppState, AttemptId, Container, ContainerId, FinalState, NodeId, Submission,
};

pub(crate) const APP_NOT_FOUND: RemoteException =
    RemoteException::Other("ApplicationNotFoundException");
pub(crate) const ATTEMPT_NOT_FOUND: RemoteException =
    RemoteException::Other("ApplicationAttemptNotFoundException");
pub(crate) const NOT_REGISTERED: RemoteException =
    RemoteException::Other("ApplicationMasterNotRegisteredException");
pub(crate) const TOKEN_EXPIRED: RemoteException =
    RemoteException::Other("YarnException: the container token has expired; check the clocks");

/// The assumed size of every message.
const MESSAGE_BYTES: u32 = 400;

pub(crate) trait Protocol: RpcInterface<StateId = ()> {
    const PORT: u16;
    const SPEC: InterfaceSpec;
}

macro_rules! protocol {
    ($name:ident, $port:literal, $meaning:literal, $request:ty => $response:ty,
     $($method:literal: $pattern:pat,)+) => {
        #[derive(Clone, Copy)]
        pub(crate) struct $name;

        impl RpcInterface for $name {
            const PROTOCOL: &'static str = stringify!($name);
            type Request = $request;
            type Response = $response;
            type StateId = ();

            fn method(request: &$request) -> &'static str {
                match request {
                    $($pattern => $method,)+
                }
            }

            fn request_bytes(_: &$request) -> u32 {
                MESSAGE_BYTES
            }

            fn response_bytes(_: &$response) -> u32 {
                MESSAGE_BYTES
            }
        }

        impl Protocol for $name {
            const PORT: u16 = $port;
            const SPEC: InterfaceSpec = InterfaceSpec {
                name: Self::PROTOCOL,
                kinds: &[$($method,)+ "ping", "response"],
                meaning: $meaning,
            };
        }
    };
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum ClientRequest {
    GetToken,
    NewApplication { token: Option<u64> },
    Submit(AppId, Submission),
    Report(AppId),
    Kill(AppId),
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum ClientResponse {
    Token(u64),
    NewApplication(AppId),
    Done,
    Report(AppState),
}

protocol! {
    ApplicationClientProtocol, 8032, "between a client and the active ResourceManager",
    ClientRequest => ClientResponse,
    "getDelegationToken": ClientRequest::GetToken,
    "getNewApplication": ClientRequest::NewApplication { .. },
    "submitApplication": ClientRequest::Submit(..),
    "getApplicationReport": ClientRequest::Report(_),
    "forceKillApplication": ClientRequest::Kill(_),
}

#[derive(Clone, Debug)]
pub(crate) enum MasterRequest {
    Register,
    /// `ask` is the number of containers still wanted, so it also serves after a failover.
    Allocate {
        response_id: u64,
        ask: u64,
        release: Vec<ContainerId>,
    },
    Finish,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Allocation {
    pub(crate) response_id: u64,
    pub(crate) allocated: Vec<Container>,
    pub(crate) completed: Vec<ContainerId>,
}

#[derive(Clone, Debug)]
pub(crate) enum MasterResponse {
    Registered,
    Allocated(Allocation),
    Finished { is_unregistered: bool },
}

protocol! {
    ApplicationMasterProtocol, 8030, "between an ApplicationMaster and the active ResourceManager",
    (AttemptId, MasterRequest) => MasterResponse,
    "registerApplicationMaster": (_, MasterRequest::Register),
    "allocate": (_, MasterRequest::Allocate { .. }),
    "finishApplicationMaster": (_, MasterRequest::Finish),
}

#[derive(Clone, Debug)]
pub(crate) struct NodeStatus {
    pub(crate) node: NodeId,
    pub(crate) is_healthy: bool,
    pub(crate) running: Vec<ContainerId>,
    pub(crate) completed: Vec<(ContainerId, FinalState)>,
}

#[derive(Clone, Debug)]
pub(crate) enum NodeRequest {
    Register { capacity: u64, status: NodeStatus },
    Heartbeat { response_id: u64, status: NodeStatus },
}

#[derive(Clone, Debug)]
pub(crate) enum NodeResponse {
    Registered {
        rm_identifier: u64,
    },
    Normal {
        response_id: u64,
        next_interval: SimDuration,
        /// Running containers to kill.
        clean_up: Vec<ContainerId>,
        /// Completed containers that no later ResourceManager needs to know about.
        forget: Vec<ContainerId>,
    },
    Resync,
}

protocol! {
    ResourceTracker, 8031, "between a NodeManager and the active ResourceManager",
    NodeRequest => NodeResponse,
    "registerNodeManager": NodeRequest::Register { .. },
    "nodeHeartbeat": NodeRequest::Heartbeat { .. },
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct StartContainer {
    pub(crate) container: Container,
    /// For an ApplicationMaster, the client whose job it runs. `None` for an executor.
    pub(crate) job_of: Option<ProcessId>,
}

protocol! {
    ContainerManagementProtocol, 8041,
    "between a ResourceManager or ApplicationMaster and a NodeManager",
    StartContainer => (),
    "startContainers": _,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Task {
    pub(crate) executor: ContainerId,
    pub(crate) index: u64,
    pub(crate) time: SimDuration,
    pub(crate) input: Option<FilePath>,
    pub(crate) output: Option<FilePath>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TaskState {
    Running,
    Finished,
    Failed,
}

protocol! {
    ExecutorBackend, 7079, "between a job's driver and its executors",
    Task => TaskState,
    "launchTask": _,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum HaState {
    Active,
    Standby,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum AdminRequest {
    Status,
    Transition { to: HaState, is_forced: bool },
}

protocol! {
    RMAdminService, 8033, "between rmadmin and a ResourceManager",
    AdminRequest => HaState,
    "getServiceStatus": AdminRequest::Status,
    "transitionToActive": AdminRequest::Transition { to: HaState::Active, .. },
    "transitionToStandby": AdminRequest::Transition { to: HaState::Standby, .. },
}

/// Commands from the simulator. They are not sent over the network.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Command {
    StopLoad,
    Audit,
    /// Sets the sizes of a client's next application.
    SubmitLarge {
        application_kib: u16,
        attempt_kib: u16,
    },
    /// Makes a ResourceManager's next configuration refresh fail.
    FailRefresh,
    RmAdmin(Transition),
}

/// An `rmadmin` command line.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Transition {
    pub(crate) to: HaState,
    /// `None` selects the first ResourceManager that is in the other state.
    pub(crate) target: Option<ProcessId>,
    pub(crate) force_manual: bool,
    pub(crate) force_active: bool,
}

impl Command {
    pub(crate) const SPEC: InterfaceSpec = InterfaceSpec {
        name: Self::NAME,
        kinds: &["stop-load", "audit", "submit-large", "fail-refresh", "rmadmin"],
        meaning: "between the simulator and YARN's processes",
    };
}

impl Interface for Command {
    const NAME: &'static str = "YarnAdmin";
    type Message = Command;

    fn kind(command: &Command) -> &'static str {
        match command {
            Command::StopLoad => "stop-load",
            Command::Audit => "audit",
            Command::SubmitLarge { .. } => "submit-large",
            Command::FailRefresh => "fail-refresh",
            Command::RmAdmin(_) => "rmadmin",
        }
    }

    fn bytes(_: &Command) -> u32 {
        0
    }
}
