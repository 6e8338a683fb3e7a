//! Checks that what the Master has learnt justifies each change of a region's state.

use hadr_core::collections::OrdSet;
use hadr_core::protocol::action_check::{Checked, require};

use crate::invariants;
use crate::names::{Phase, RegionState, ServerName};

#[derive(Clone, Default)]
pub(super) struct AssignmentCheck {
    expired: OrdSet<ServerName>,
}

impl AssignmentCheck {
    pub(super) fn on_expired(&mut self, server: ServerName) {
        self.expired.insert(server);
    }

    pub(super) fn may_change(&self, old: RegionState, new: RegionState) -> Checked {
        let is_expired = self.expired.contains(&new.server);
        match new.phase {
            Phase::Opening | Phase::Open => {
                require(invariants::HBASE_NO_REGION_ON_DEAD_SERVER, !is_expired)
            }
            Phase::Closed => {
                let is_released = matches!(old.phase, Phase::Closing | Phase::Closed);
                require(invariants::HBASE_ONE_SERVER_PER_REGION, is_released || is_expired)
            }
            Phase::Closing => Ok(()),
        }
    }
}

/// Whether a crash procedure has listed the dead server's WALs in its current step.
#[derive(Clone, Default)]
pub(super) struct SplitCheck {
    has_listed: bool,
}

impl SplitCheck {
    pub(super) const fn on_listed(&mut self) {
        self.has_listed = true;
    }

    /// A region that opened before the split would lack its unflushed edits.
    pub(super) fn may_end_split(&mut self, has_unsplit_files: bool) -> Checked {
        let has_listed = std::mem::take(&mut self.has_listed);
        require(invariants::HBASE_SPLITS_BEFORE_ASSIGNMENT, has_listed && !has_unsplit_files)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_split_needs_its_own_listing_and_all_its_files() {
        let mut check = SplitCheck::default();
        for has_unsplit_files in [true, false] {
            check.on_listed();
            assert_eq!(check.may_end_split(has_unsplit_files).is_err(), has_unsplit_files);
        }
        assert!(check.may_end_split(false).is_err());
    }
}
