//! Checks that a Sentinel promotes a replica only with the votes of a majority.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::protocol::action_check::{Checked, require};

use crate::cache_journal::invariants;

/// The latest epoch in which each other Sentinel voted for this one.
#[derive(Clone, Default)]
pub(super) struct ActionChecks(OrdMap<ProcessId, u64>);

impl ActionChecks {
    pub(super) fn on_vote(&mut self, from: ProcessId, epoch: u64) {
        self.0.insert(from, epoch);
    }

    pub(super) fn on_promotion(&self, epoch: u64, sentinels: usize) -> Checked {
        let votes = 1 + self.0.values().filter(|voted| **voted == epoch).count();
        require(invariants::SENTINEL_PROMOTES_WITH_MAJORITY, sentinels < 2 * votes)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn needs_majority_in_same_epoch() {
        let mut checks = ActionChecks::default();
        checks.on_vote(ProcessId(1), 1);
        let results =
            [(1, 3), (2, 3), (1, 4)].map(|(epoch, size)| checks.on_promotion(epoch, size));
        assert_eq!(
            results,
            [
                Ok(()),
                Err(invariants::SENTINEL_PROMOTES_WITH_MAJORITY),
                Err(invariants::SENTINEL_PROMOTES_WITH_MAJORITY)
            ]
        );
    }
}
