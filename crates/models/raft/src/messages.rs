//! Raft RPCs and effects, after `ConsensusRequestPB` and `VoteRequestPB` in Kudu's
//! `consensus/consensus.proto`.
//!
//! Each request either gets a response or fails. The sender recognises stale responses by their
//! `LeaderEpoch` or `Ballot`.

use super::types::{Entry, OpId, PersistentState, Server, Wait};

/// Identifies a leader's term and peer set. Every configuration change resets all peers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct LeaderEpoch {
    /// The leader's term.
    pub term: u64,
    /// The generation of the peer set within the term.
    pub peers: u32,
}

/// `UpdateConsensus`
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Update<C> {
    /// The sender's epoch.
    pub reign: LeaderEpoch,
    /// The entry that precedes `entries`.
    pub before: OpId,
    pub entries: Vec<Entry<C>>,
    /// The leader's commit index.
    pub committed: u64,
}

/// The result of an `UpdateConsensus` request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum UpdateStatus {
    /// All entries are in the log.
    Accepted,
    /// `PRECEDING_ENTRY_DIDNT_MATCH`
    DoesNotFit,
    /// `INVALID_TERM`: the receiver has a higher term.
    OldTerm,
}

/// The response to `UpdateConsensus`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct UpdateResponse {
    /// The epoch of the request.
    pub reign: LeaderEpoch,
    /// Whether the update was accepted.
    pub verdict: UpdateStatus,
    /// The responder's term.
    pub term: u64,
    /// The responder's last log entry.
    pub last: OpId,
    /// The last entry received from the current leader.
    pub last_from_leader: OpId,
    /// The responder's commit index.
    pub committed: u64,
}

/// Identifies an election or a pre-vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Ballot {
    /// The term that the candidate would lead.
    pub term: u64,
    /// Whether this is a pre-vote, which changes no voter's term or vote.
    pub is_trial: bool,
    /// Distinguishes a candidate's attempts within one term.
    pub round: u32,
}

/// The response to a vote request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Vote {
    pub ballot: Ballot,
    pub is_granted: bool,
    /// The voter's term, or `None` if it refused before comparing terms.
    pub term: Option<u64>,
}

/// A request between replicas.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Request<C> {
    /// Log entries or a heartbeat from the leader.
    Update(Update<C>),
    /// A vote request, with the candidate's last log entry.
    Vote(Ballot, OpId),
}

/// A response between replicas.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Response {
    Updated(UpdateResponse),
    Vote(Vote),
}

/// Why a request failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum RpcFailure {
    /// `RPC_LAYER_ERROR`
    Unreachable,
    /// `TABLET_NOT_FOUND`: the server has no replica.
    NoReplica,
    /// `REMOTE_ERROR`: the replica is not running yet.
    NotReady,
}

/// An action for the hosting process. Effects must be performed in order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect<C> {
    /// Persist this state. Later effects wait for the fsync, if configured.
    Save(PersistentState),
    /// Append entries to the log. A later entry replaces an earlier one with the same index.
    Append(Vec<Entry<C>>),
    /// Hold later effects until the log is synced, if configured.
    Flush,
    /// Call `Replica::logged` once the log is on disk up to this entry.
    Log(OpId),
    /// Send a request.
    Ask(Server, Request<C>),
    /// Respond to the request being handled.
    Answer(Response),
    /// Start a tablet copy to this server.
    Copy(Server),
    /// Reset the election timer, which calls `Replica::on_election_timeout`.
    Watch(Wait),
    /// Cancel the election timer.
    Rest,
    /// Call `Replica::on_vote_timeout` after this delay.
    Patience(Wait),
    /// Reset a peer's heartbeat timer, which calls `Replica::on_heartbeat_timer`.
    Beat(Server, Wait),
    /// Apply a committed entry.
    Commit(Entry<C>),
    /// This replica became the leader.
    Leads,
    /// This replica is no longer the leader.
    StepsDown,
    /// The leader, the configuration or a peer's health changed (`MarkDirty`).
    Changed,
    /// Exit the process.
    Exit(&'static str),
}
