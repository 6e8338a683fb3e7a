//! Rules of a reign: its epoch, its numbers, when a proposal commits.
//!
//! Here: what a leader asks of itself and of its followers.
//! Never here: how a learner is brought up to date.
//! Modelled on: 3.8.4 `Leader#getEpochToPropose`, `#propose`, `#tryToCommit`, `StateSummary`;
//! 3.9.4 is the same.

use crate::protocols::zab::types::{Epoch, Zxid};

use super::majority;

/// What `tryToCommit` looks at.
#[derive(Clone, Copy, Debug)]
pub struct CommitCase {
    /// Whether the one before it is still outstanding.
    pub previous_outstanding: bool,
    /// Servers that acknowledged it, voters only; groups, where there are any.
    pub acks: usize,
    /// Voters, or groups.
    pub voters: usize,
}

/// What a reign is led by.
#[derive(Clone, Copy, Debug)]
pub struct LeadingRules {
    /// The highest epoch that a server has promised, by its file and its last transaction.
    pub promised: fn(Epoch, Zxid) -> Epoch,
    /// Whether a new epoch may be proposed to learners, by whether the leader's own file has it.
    pub may_propose: fn(bool) -> bool,
    /// Whether a follower knows more than the leader that it acknowledges.
    pub more_recent: fn((Epoch, Zxid), (Epoch, Zxid)) -> bool,
    /// Whether a proposal may commit.
    pub may_commit: fn(&CommitCase) -> bool,
    /// The next proposal's place; none: the reign has no more.
    pub next: fn(Zxid) -> Option<Zxid>,
    /// Whether a server whose log thread has ended gives up its role.
    pub minds_its_log: bool,
    /// Whether a leader gives up its role for a voter that has promised a later epoch, and that
    /// could not follow it otherwise.
    pub minds_promises: bool,
    /// Whether a learner that rejoins has to acknowledge again what it is sent again.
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

    /// Without the server that stays outside for ever, and without the write that is counted on a
    /// disk that has dropped it (docs/upstream-bugs/README.md).
    pub const MENDED: LeadingRules =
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

/// `propose`: the counter never reaches its end, where it would count up the epoch.
fn next(last: Zxid) -> Option<Zxid> {
    Some(last.next()).filter(|next| next.counter() != Zxid::COUNTER_MAX)
}
