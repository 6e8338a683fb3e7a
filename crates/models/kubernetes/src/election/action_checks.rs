//! Checks that a candidate waits for a lease to expire, and that its holder stops in time.

use hadr_core::engine::{Monotonic, SimDuration};
use hadr_core::protocol::action_check::{Checked, require};

use crate::invariants;

#[derive(Clone, Debug, Default)]
pub(super) struct ActionChecks {
    /// The last version that another process wrote, and when it expires.
    foreign: Option<(u64, Monotonic)>,
    /// When the leader must have renewed its lease, while a renewal is outstanding.
    deadline: Option<Monotonic>,
    is_overdue: bool,
}

impl ActionChecks {
    pub(super) fn on_foreign_lease(&mut self, version: u64, duration: SimDuration, now: Monotonic) {
        if self.foreign.is_none_or(|(known, _)| known != version) {
            self.foreign = Some((version, now + duration));
        }
    }

    pub(super) const fn on_renewed(&mut self) {
        (self.deadline, self.is_overdue) = (None, false);
    }

    /// One late attempt is allowed, because a paused process handles its timers in their order.
    pub(super) fn may_keep_leading(
        &mut self,
        renew_deadline: SimDuration,
        now: Monotonic,
    ) -> Checked {
        let is_overdue = *self.deadline.get_or_insert(now + renew_deadline) < now;
        let was_overdue = std::mem::replace(&mut self.is_overdue, is_overdue);
        require(invariants::KUBE_LEADER_STOPS_AT_DEADLINE, !was_overdue)
    }

    pub(super) fn may_replace(&self, version: u64, now: Monotonic) -> Checked {
        let is_held = self.foreign.is_some_and(|(known, expiry)| known == version && now < expiry);
        require(invariants::KUBE_LEASE_IS_TAKEN_AFTER_EXPIRY, !is_held)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn expiry_counts_from_the_first_sight_of_a_version() {
        let (mut checks, at) = (ActionChecks::default(), Monotonic::from_nanos);
        for (version, now) in [(1, 0), (2, 10), (2, 20)] {
            checks.on_foreign_lease(version, SimDuration::from_nanos(15), at(now));
        }
        assert!(checks.may_replace(2, at(24)).is_err());
        assert_eq!(checks.may_replace(2, at(25)), Ok(()));
    }

    #[test]
    fn leader_does_not_keep_trying_after_its_deadline() {
        let mut checks = ActionChecks::default();
        let mut attempt = |now| {
            checks.may_keep_leading(SimDuration::from_nanos(10), Monotonic::from_nanos(now)).is_ok()
        };
        assert_eq!([0, 10, 12, 14].map(&mut attempt), [true, true, true, false]);
    }
}
