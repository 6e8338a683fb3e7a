//! Checks MHA's failover against the results of its pings and scripts.

use hadr_core::protocol::action_check::{Checked, require};

use crate::invariants;

#[derive(Clone, Default)]
pub(crate) struct ActionChecks {
    /// Consecutive secondary checks that could not reach the primary, since it last responded.
    failed_probes: usize,
    is_fenced: bool,
    /// A replica has been asked for the transactions that the new primary lacks.
    has_read_latest: bool,
}

impl ActionChecks {
    /// A ping or a secondary check has ended. Only the latter can confirm a failure.
    pub(crate) const fn on_probe(&mut self, confirms_failure: bool) {
        self.failed_probes = if confirms_failure { self.failed_probes + 1 } else { 0 };
    }

    pub(crate) const fn on_fenced(&mut self) {
        self.is_fenced = true;
    }

    pub(crate) const fn on_replica_log_read(&mut self) {
        self.has_read_latest = true;
    }

    pub(crate) const fn may_declare_dead(&self, secondary_hosts: usize) -> Checked {
        require(invariants::MHA_CONFIRMS_DEAD_PRIMARY, secondary_hosts <= self.failed_probes)
    }

    pub(crate) fn may_promote(&self, has_shutdown_script: bool, is_behind: bool) -> Checked {
        require(invariants::MHA_FENCES_BEFORE_PROMOTION, self.is_fenced || !has_shutdown_script)?;
        require(invariants::MHA_CATCHES_UP_BEFORE_PROMOTION, self.has_read_latest || !is_behind)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_secondary_host_must_confirm_the_failure() {
        let mut checks = ActionChecks::default();
        for (confirms, holds) in [(true, false), (false, false), (true, false), (true, true)] {
            checks.on_probe(confirms);
            assert_eq!(checks.may_declare_dead(2).is_ok(), holds);
        }
    }

    #[test]
    fn promotion_follows_fencing_and_catching_up() {
        let mut checks = ActionChecks::default();
        assert_eq!(checks.may_promote(false, false), Ok(()));
        assert_eq!(checks.may_promote(true, true), Err(invariants::MHA_FENCES_BEFORE_PROMOTION));
        checks.on_fenced();
        assert_eq!(
            checks.may_promote(true, true),
            Err(invariants::MHA_CATCHES_UP_BEFORE_PROMOTION)
        );
        checks.on_replica_log_read();
        assert_eq!(checks.may_promote(true, true), Ok(()));
    }
}
