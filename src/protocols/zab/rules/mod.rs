//! Rules: the decisions of ZAB, each a small function or word with a name, gathered in one value.
//!
//! Here: what a release decides, room by room.
//! Never here: state, messages, timers.
//! Modelled on: ZooKeeper 3.8.4 and 3.9.4 `server/quorum`; docs/systems/zookeeper-quorum.md.

mod disk;
mod election;
mod leading;
mod sync;

pub use disk::{DiskRules, Ending, Keep, LogEnd, Newer, Progress, SyncMode, keep, keep_level};
pub use election::{Dials, ElectionRules, Votes, agreeing};
pub use leading::{CommitCase, LeadingRules};
pub use sync::{NewLeaderStep, Part, Remedy, SyncRules, SyncStep};

use super::auth::{Principal, is_of_a_member};
use crate::engine::id::HostId;

/// The decisions that a planted bug may replace.
#[derive(Clone, Copy, Debug)]
pub struct Rules {
    /// Whether a set of servers is a quorum of so many voters.
    pub quorum: fn(usize, usize) -> bool,
    /// Who is elected, and how votes travel.
    pub election: ElectionRules,
    /// What a leader asks of itself and of its followers.
    pub leading: LeadingRules,
    /// How a learner is brought to the leader's history.
    pub sync: SyncRules,
    /// What is on the disk when.
    pub disk: DiskRules,
    /// Whether a principal may speak to an ensemble on these hosts.
    pub authorized: fn(Principal, &[HostId]) -> bool,
}

impl Rules {
    /// As in 3.8.4: at NEWLEADER the epoch first, then the log, which nobody awaits. Not safe: a
    /// leader that dies there can take committed transactions with it.
    pub const V3_8_4: Rules = Rules {
        quorum: majority,
        election: ElectionRules::UPSTREAM,
        leading: LeadingRules::UPSTREAM,
        sync: SyncRules::V3_8_4,
        disk: DiskRules::V3_8_4,
        authorized: is_of_a_member,
    };

    /// As in 3.9.4: history durable, then the epoch, then the acknowledgement. Where that release
    /// is known to go wrong still, the change that was proposed for it (docs/systems/README.md).
    pub const V3_9: Rules = Rules {
        election: ElectionRules::MENDED,
        leading: LeadingRules::MENDED,
        sync: SyncRules::V3_9,
        disk: DiskRules::MENDED,
        ..Rules::V3_8_4
    };
}

/// `QuorumMaj`: more than half.
pub const fn majority(servers: usize, voters: usize) -> bool {
    voters / 2 < servers
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_even_ensemble_needs_more_than_half() {
        assert!(!majority(2, 4) && majority(3, 4) && majority(2, 3) && !majority(1, 2));
    }
}
