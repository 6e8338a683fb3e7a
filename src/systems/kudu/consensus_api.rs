//! Consensus API: what tablet servers and masters ask each other.
//!
//! Here: calls and answers of several upstream services, on one connection.
//! Never here: what clients ask (`api`).
//! Modelled on: Kudu `consensus.proto`, `tablet_copy.proto`, `tserver_admin.proto`;
//! `TSHeartbeat` of `master.proto`.

use std::sync::Arc;

use crate::clients::krpc::Service;
use crate::clients::kudu::wire::{Row, Tablet};
use crate::engine::process::Port;
use crate::protocols::raft::{Answer, Change, Config, Entry, Health, Request, Server, Standing};

/// Where servers hear each other. Upstream it is the port that clients use.
pub(super) const CONSENSUS_PORT: Port = Port(7150);

/// The tablet that masters keep their catalog in.
pub(super) const CATALOG: Tablet = 0;

/// What a log is kept for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Op {
    /// A row of a table.
    Upsert(Row),
    /// What the catalog says of a tablet.
    Tablet(Arc<Located>),
}

/// Where a tablet is, as far as a master knows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Located {
    pub(super) tablet: Tablet,
    pub(super) term: u64,
    pub(super) leader: Option<Server>,
    pub(super) config: Config,
}

/// What a replica says of its tablet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Report {
    pub(super) located: Located,
    /// A change of the group is under way.
    pub(super) is_changing: bool,
    /// In the order of the members; only a leader knows.
    pub(super) health: Vec<Health>,
}

/// All of a replica.
pub(super) type Copied = Arc<(Standing, Vec<Entry<Op>>, u64)>;

/// The services.
#[derive(Clone, Copy, Debug)]
pub(super) struct ConsensusService;

/// What is asked.
#[derive(Clone, Debug)]
pub(super) enum Ask {
    /// `UpdateConsensus`, `RequestConsensusVote`
    Consensus(Tablet, Server, Request<Op>),
    /// `StartTabletCopy`: get a replica from this server.
    StartCopy(Tablet, Server),
    /// `BeginTabletCopySession`, `FetchData`
    Fetch(Tablet),
    /// `CreateTablet`
    Create(Tablet, Config),
    /// `DeleteTablet`, if its group is older than this.
    Delete(Tablet, u64),
    /// `ChangeConfig`, if its group is still this one.
    Change(Tablet, Change, u64),
    /// `TSHeartbeat`
    Heartbeat(Server, Vec<Report>),
}

/// What is answered.
#[derive(Clone, Debug)]
pub(super) enum Told {
    Consensus(Answer),
    /// `TABLET_NOT_FOUND`
    NoReplica,
    /// `TABLET_NOT_RUNNING`
    NotReady,
    Done,
    Copied(Copied),
    /// To a heartbeat: whether this master leads.
    Heard(bool),
}

impl Service for ConsensusService {
    const NAME: &'static str = "ConsensusService";
    type Request = Ask;
    type Response = Told;

    fn method(ask: &Ask) -> &'static str {
        match ask {
            Ask::Consensus(_, _, Request::Update(_)) => "UpdateConsensus",
            Ask::Consensus(_, _, Request::Vote(..)) => "RequestConsensusVote",
            Ask::StartCopy(..) => "StartTabletCopy",
            Ask::Fetch(_) => "FetchData",
            Ask::Create(..) => "CreateTablet",
            Ask::Delete(..) => "DeleteTablet",
            Ask::Change(..) => "ChangeConfig",
            Ask::Heartbeat(..) => "TSHeartbeat",
        }
    }

    fn request_bytes(ask: &Ask) -> u32 {
        let many = |count: usize| u32::try_from(count).unwrap_or(u32::MAX / 1_000);
        match ask {
            Ask::Consensus(_, _, Request::Update(update)) => 200 + 300 * many(update.entries.len()),
            Ask::Heartbeat(_, reports) => 200 + 300 * many(reports.len()),
            Ask::Consensus(_, _, Request::Vote(..))
            | Ask::StartCopy(..)
            | Ask::Fetch(_)
            | Ask::Create(..)
            | Ask::Delete(..)
            | Ask::Change(..) => 200,
        }
    }

    fn response_bytes(_told: &Told) -> u32 {
        150 // the data of a copy travel as a flow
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
