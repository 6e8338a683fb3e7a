//! The messages and effects of a node, after `raftpb.Message` and `Ready` in etcd-io/raft.

use crate::{Ballot, Entry, OpId, Server, Update, UpdateResponse, Vote};

/// A one-way message, which the transport may drop.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Message<C> {
    Append(Update<C>),
    AppendResponse(UpdateResponse),
    Vote(Ballot, OpId),
    VoteResponse(Vote),
    /// `round` numbers a leader's broadcasts, so that a response confirms all earlier reads.
    Heartbeat {
        term: u64,
        commit: u64,
        round: u64,
    },
    HeartbeatResponse {
        term: u64,
        round: u64,
    },
    Propose(C),
    ReadIndex {
        id: u64,
    },
    ReadIndexResponse {
        id: u64,
        index: u64,
    },
}

impl<C> Message<C> {
    /// Upstream's name for the message.
    pub const fn kind(&self) -> &'static str {
        match self {
            Message::Append(_) => "MsgApp",
            Message::AppendResponse(_) => "MsgAppResp",
            Message::Vote(ballot, _) if ballot.is_trial => "MsgPreVote",
            Message::Vote(..) => "MsgVote",
            Message::VoteResponse(vote) if vote.ballot.is_trial => "MsgPreVoteResp",
            Message::VoteResponse(_) => "MsgVoteResp",
            Message::Heartbeat { .. } => "MsgHeartbeat",
            Message::HeartbeatResponse { .. } => "MsgHeartbeatResp",
            Message::Propose(_) => "MsgProp",
            Message::ReadIndex { .. } => "MsgReadIndex",
            Message::ReadIndexResponse { .. } => "MsgReadIndexResp",
        }
    }
}

/// An action for the hosting process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Output<C> {
    /// Persist the term and vote.
    HardState(u64, Option<Server>),
    /// Persist entries, which replace any at the same or a later index.
    Append(Vec<Entry<C>>),
    /// Call `Node::logged` once the log is synced up to this entry.
    Log(OpId),
    /// Send after everything earlier is synced. A leader's appends and heartbeats need not wait.
    Send(Server, Message<C>),
    Commit(Entry<C>),
    /// The read `id` may be served once `index` is applied.
    ReadState {
        id: u64,
        index: u64,
    },
    /// The election timeout expired while a leader was known.
    LostLeader(Server),
    /// The node became leader, with this entry as its first.
    BecameLeader(OpId),
    SteppedDown {
        lost_quorum: bool,
    },
    Exit(&'static str),
}
