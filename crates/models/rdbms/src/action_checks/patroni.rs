//! Checks Patroni's promotions and demotions against what it has read from the DCS.

use hadr_core::protocol::action_check::{Checked, require};

use crate::invariants;
use crate::protocol::patroni::SyncState;
use crate::protocol::standbys::Standby;

#[derive(Clone, Default)]
pub(crate) struct ActionChecks {
    has_lock: bool,
    /// The local server is a primary, and another member may hold the lock.
    must_demote: bool,
}

impl ActionChecks {
    /// The lock was read, created or released. `is_own` means that the current session holds it.
    pub(crate) const fn on_lock(&mut self, is_own: bool) {
        self.has_lock = is_own;
    }

    /// The DCS names another leader, or has not responded in time.
    pub(crate) const fn on_lock_in_doubt(&mut self, is_primary: bool) {
        self.must_demote = is_primary;
    }

    /// The server was stopped, or all members have promised not to replace it (`failsafe_mode`).
    pub(crate) const fn on_doubt_resolved(&mut self) {
        self.must_demote = false;
    }

    pub(crate) const fn may_promote(&self) -> Checked {
        require(invariants::PATRONI_PROMOTES_WITH_LOCK, self.has_lock)
    }

    pub(crate) const fn may_end_cycle(&self) -> Checked {
        require(invariants::PATRONI_DEMOTES_WITHOUT_LOCK, !self.must_demote)
    }
}

/// In synchronous mode, a replica outside the sync key may lack acknowledged commits.
pub(crate) fn may_race(me: Standby, sync: SyncState) -> Checked {
    let is_named = sync.leader.is_none_or(|leader| leader == me) || sync.standby == Some(me);
    require(invariants::PATRONI_PROMOTES_SYNC_STANDBY, is_named)
}

/// The sync key allows a promotion, so its standby must have the commits from before it was chosen.
pub(crate) fn may_name(standby: Option<Standby>, ready: &[Standby]) -> Checked {
    require(invariants::PATRONI_NAMES_READY_STANDBY, standby.is_none_or(|it| ready.contains(&it)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn primary_needs_the_lock() {
        let mut checks = ActionChecks::default();
        assert!(checks.may_promote().is_err());
        checks.on_lock(true);
        assert_eq!(checks.may_promote(), Ok(()));

        checks.on_lock_in_doubt(true);
        assert!(checks.may_end_cycle().is_err());
        checks.on_doubt_resolved();
        assert_eq!(checks.may_end_cycle(), Ok(()));
    }

    #[test]
    fn only_a_ready_standby_is_named_and_promoted() {
        let sync = SyncState { leader: Some(1), standby: Some(2) };
        assert_eq!([1, 2, 3].map(|me| may_race(me, sync).is_ok()), [true, true, false]);
        assert!(may_name(Some(2), &[3]).is_err() && may_name(Some(2), &[2, 3]).is_ok());
    }
}
