//! Checks that a candidate takes over only a lease that it has watched for its whole duration.

use hadr_core::engine::{Monotonic, SimDuration};
use hadr_core::protocol::action_check::{Checked, require};

#[derive(Clone, Debug, Default)]
pub(super) struct ActionChecks {
    /// The last version that another process wrote, and when it expires.
    foreign: Option<(u64, Monotonic)>,
}

impl ActionChecks {
    pub(super) fn on_foreign_lease(&mut self, version: u64, duration: SimDuration, now: Monotonic) {
        if self.foreign.is_none_or(|(known, _)| known != version) {
            self.foreign = Some((version, now + duration));
        }
    }

    pub(super) fn may_replace(&self, version: u64, now: Monotonic) -> Checked {
        let is_held = self.foreign.is_some_and(|(known, expiry)| known == version && now < expiry);
        require("model/kube-lease-is-taken-after-expiry", !is_held)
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
}
