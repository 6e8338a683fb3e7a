//! Checks that a RegionServer runs the Master's procedures for a region in their order.

use hadr_core::collections::OrdMap;
use hadr_core::protocol::action_check::{Checked, require};

use crate::invariants;
use crate::names::RegionId;

/// The version of the latest procedure that the server has run for each region.
#[derive(Clone, Default)]
pub(super) struct ProcedureCheck(OrdMap<RegionId, u64>);

impl ProcedureCheck {
    /// A delayed open that follows a close would give the region a second server.
    pub(super) fn may_run(&mut self, region: RegionId, version: u64) -> Checked {
        let latest = self.0.entry(region).or_default();
        *latest = version.max(*latest);
        require(invariants::HBASE_RUNS_PROCEDURES_IN_ORDER, *latest == version)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn allows_a_repeated_procedure_but_no_earlier_one() {
        let mut check = ProcedureCheck::default();
        assert_eq!([4, 4, 2].map(|version| check.may_run(1, version).is_ok()), [true, true, false]);
    }
}
