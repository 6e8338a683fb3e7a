//! Leader rules: choosing the epoch, assigning zxids and committing proposals.
//!
//! Follows ZooKeeper 3.8.4 `Leader#getEpochToPropose`, `#propose`, `#tryToCommit` and
//! `StateSummary`. They are unchanged in 3.9.4.

use super::majority;
use crate::protocol::zab::types::{Epoch, Zxid};

/// The inputs of `tryToCommit`.
#[derive(Clone, Copy, Debug)]
pub struct CommitCase {
    /// Whether the previous proposal is still outstanding.
    pub previous_outstanding: bool,
    /// The number of voters that acknowledged, or of groups with a hierarchical quorum.
    pub acks: usize,
    /// The total number of voters or groups.
    pub voters: usize,
}

/// The switchable decisions of the leader.
#[derive(Clone, Copy, Debug)]
pub struct LeadingRules {
    /// The highest epoch that a server has promised, given `acceptedEpoch` and its last zxid.
    pub promised: fn(Epoch, Zxid) -> Epoch,
    /// Whether a new epoch may be proposed, given whether it is durable on the leader.
    pub may_propose: fn(bool) -> bool,
    /// Whether a follower's history (first argument) is more recent than the leader's.
    pub more_recent: fn((Epoch, Zxid), (Epoch, Zxid)) -> bool,
    /// Whether a proposal may commit.
    pub may_commit: fn(&CommitCase) -> bool,
    /// The next zxid, or `None` if the epoch's counter is exhausted.
    pub next: fn(Zxid) -> Option<Zxid>,
    /// Whether a server whose log thread has ended gives up its role.
    pub minds_its_log: bool,
    /// Whether the leader steps down for a voter that has accepted a later epoch and so could never
    /// follow it.
    pub minds_promises: bool,
    /// Whether a rejoining learner must acknowledge resent proposals again.
    pub recounts: bool,
}

impl LeadingRules {
    /// As upstream since 3.4.9.
    pub const UPSTREAM: LeadingRules = LeadingRules {
        promised,
        may_propose,
        more_recent,
        may_commit,
        next,
        minds_its_log: true,
        minds_promises: false,
        recounts: false,
    };

    /// Fixes the server that can never rejoin, and the acknowledgement that still counts after its
    /// write was discarded (docs/upstream-bugs/README.md).
    pub const PATCHED: LeadingRules =
        LeadingRules { minds_promises: true, recounts: true, ..LeadingRules::UPSTREAM };
}

/// `acceptedEpoch`, the file.
const fn promised(file: Epoch, _last: Zxid) -> Epoch {
    file
}

/// `getEpochToPropose`: the file is written under the lock that all handlers wait for.
const fn may_propose(durable: bool) -> bool {
    durable
}

/// `StateSummary#isMoreRecentThan`.
fn more_recent(follower: (Epoch, Zxid), leader: (Epoch, Zxid)) -> bool {
    leader < follower
}

/// In order of zxid, with a quorum of acknowledgements; the leader's own is not required.
const fn may_commit(case: &CommitCase) -> bool {
    !case.previous_outstanding && majority(case.acks, case.voters)
}

/// `propose`: stops before the counter overflows into the epoch.
fn next(last: Zxid) -> Option<Zxid> {
    Some(last.next()).filter(|next| next.counter() != Zxid::COUNTER_MAX)
}
