//! RPCs between Kudu servers. Several upstream services share one connection here.
//!
//! Follows Kudu `consensus.proto`, `tablet_copy.proto`, `tserver_admin.proto` and `TSHeartbeat` in
//! `master.proto`.

use std::sync::Arc;

use hadr_core::engine::process::Port;
use hadr_raft::{Change, Config, Entry, Health, PersistentState, Request, Response, Server};

use crate::client_lib::wire::{Row, Tablet};
use crate::krpc::Service;

/// Port for RPCs between servers. Upstream shares the client port.
pub(super) const CONSENSUS_PORT: Port = Port(7150);

/// The tablet that masters keep their catalog in.
pub(super) const CATALOG: Tablet = 0;

/// A replicated operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Op {
    /// A row of a table.
    Upsert(Row),
    /// A row that is applied only if its key is absent.
    Insert(Row),
    /// A tablet's catalog entry.
    Tablet(Arc<TabletInfo>),
}

/// A tablet's term, leader and configuration, as known to a master.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct TabletInfo {
    pub(super) tablet: Tablet,
    pub(super) term: u64,
    pub(super) leader: Option<Server>,
    pub(super) config: Config,
}

/// A replica's tablet report.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Report {
    pub(super) located: TabletInfo,
    /// Whether a configuration change is pending.
    pub(super) is_changing: bool,
    /// Health of each member, in configuration order. Known only to the leader.
    pub(super) health: Vec<Health>,
}

/// A replica's persistent state, log and commit index.
pub(super) type Copied = Arc<(PersistentState, Vec<Entry<Op>>, u64)>;

#[derive(Clone, Copy, Debug)]
pub(super) struct ConsensusService;

#[derive(Clone, Debug)]
pub(super) enum ServerRequest {
    /// `UpdateConsensus`, `RequestConsensusVote`
    Consensus(Tablet, Server, Request<Op>),
    /// `StartTabletCopy`: get a replica from this server.
    StartCopy(Tablet, Server),
    /// `BeginTabletCopySession`, `FetchData`
    Fetch(Tablet),
    /// `CreateTablet`
    Create(Tablet, Config),
    /// `DeleteTablet`, if the replica's configuration is older than this index.
    Delete(Tablet, u64),
    /// `ChangeConfig`, if the configuration still has this index.
    Change(Tablet, Change, u64),
    /// `TSHeartbeat`
    Heartbeat(Server, Vec<Report>),
}

#[derive(Clone, Debug)]
pub(super) enum ServerResponse {
    Consensus(Response),
    /// `TABLET_NOT_FOUND`
    NoReplica,
    /// `TABLET_NOT_RUNNING`
    NotReady,
    Done,
    Copied(Copied),
    /// Whether the responding master is the leader.
    Heartbeat(bool),
}

impl Service for ConsensusService {
    const NAME: &'static str = "ConsensusService";
    type Request = ServerRequest;
    type Response = ServerResponse;

    fn method(request: &ServerRequest) -> &'static str {
        match request {
            ServerRequest::Consensus(_, _, Request::Update(_)) => "UpdateConsensus",
            ServerRequest::Consensus(_, _, Request::Vote(..)) => "RequestConsensusVote",
            ServerRequest::StartCopy(..) => "StartTabletCopy",
            ServerRequest::Fetch(_) => "FetchData",
            ServerRequest::Create(..) => "CreateTablet",
            ServerRequest::Delete(..) => "DeleteTablet",
            ServerRequest::Change(..) => "ChangeConfig",
            ServerRequest::Heartbeat(..) => "TSHeartbeat",
        }
    }

    fn request_bytes(request: &ServerRequest) -> u32 {
        let to_u32 = |count: usize| u32::try_from(count).unwrap_or(u32::MAX / 1_000);
        match request {
            ServerRequest::Consensus(_, _, Request::Update(update)) => {
                200 + 300 * to_u32(update.entries.len())
            }
            ServerRequest::Heartbeat(_, reports) => 200 + 300 * to_u32(reports.len()),
            ServerRequest::Consensus(_, _, Request::Vote(..))
            | ServerRequest::StartCopy(..)
            | ServerRequest::Fetch(_)
            | ServerRequest::Create(..)
            | ServerRequest::Delete(..)
            | ServerRequest::Change(..) => 200,
        }
    }

    fn response_bytes(_response: &ServerResponse) -> u32 {
        150 // The data of a tablet copy is transferred as a flow.
    }
}

/// Every kind of message.
pub(super) const KINDS: [&str; 10] = [
    "negotiate",
    "UpdateConsensus",
    "RequestConsensusVote",
    "StartTabletCopy",
    "FetchData",
    "CreateTablet",
    "DeleteTablet",
    "ChangeConfig",
    "TSHeartbeat",
    "response",
];
