//! The decisions of ZAB that vary between releases or injected bugs.
//!
//! Follows ZooKeeper 3.8.4 and 3.9.4 `server/quorum`. See docs/systems/zookeeper-quorum.md.

mod disk;
mod election;
mod leading;
mod sync;

pub use disk::{
    DiskRules, LogEnd, NewerSnapshots, Progress, ShutdownPhase, SyncMode, TreeRecovery, keep,
    keep_consistent,
};
pub use election::{DialMode, ElectionRules, Votes, agreeing};
use hadr_core::engine::id::HostId;
pub use leading::{CommitCase, LeadingRules};
pub use sync::{LogScope, NewLeaderStep, SyncRules, SyncStep, SyncStrategy};

use super::auth::{Principal, is_member_principal};

/// The decisions that an injected bug can replace.
#[derive(Clone, Copy, Debug)]
pub struct Rules {
    /// Whether a number of votes (first argument) is a quorum of the total.
    pub quorum: fn(usize, usize) -> bool,
    pub election: ElectionRules,
    pub leading: LeadingRules,
    pub sync: SyncRules,
    pub disk: DiskRules,
    /// Whether a principal may connect to an ensemble on these hosts.
    pub authorized: fn(Principal, &[HostId]) -> bool,
}

impl Rules {
    /// As in 3.8.4: at NEWLEADER a learner persists the epoch, then writes the log without waiting.
    /// A leader crash at that point can lose committed transactions.
    pub const V3_8_4: Rules = Rules {
        quorum: majority,
        election: ElectionRules::UPSTREAM,
        leading: LeadingRules::UPSTREAM,
        sync: SyncRules::V3_8_4,
        disk: DiskRules::V3_8_4,
        authorized: is_member_principal,
    };

    /// As in 3.9.4: a learner persists the history, then the epoch, then acknowledges. Includes the
    /// proposed fixes for that release's known bugs (docs/systems/README.md).
    pub const V3_9: Rules = Rules {
        election: ElectionRules::PATCHED,
        leading: LeadingRules::PATCHED,
        sync: SyncRules::V3_9,
        disk: DiskRules::PATCHED,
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
