//! Tells which links and disks the active faults block.

use std::collections::BTreeSet;

use hadr_core::engine::id::HostId;
use hadr_core::engine::network::net::PartitionId;
use hadr_core::engine::time::{SimDuration, SimTime};

use super::FaultInjector;
use super::actions::{Hold, lingering_effect};

/// A partition or impairment in the world.
#[derive(Clone, Debug)]
pub(super) struct Cut {
    pub(super) id: PartitionId,
    /// The hosts that it separates. Empty if some packets pass.
    sides: [BTreeSet<HostId>; 2],
}

impl Cut {
    pub(super) fn new(id: PartitionId, one: &[HostId], other: &[HostId]) -> Cut {
        Cut { id, sides: [one, other].map(|side| side.iter().copied().collect()) }
    }

    fn separates(&self, from: HostId, to: HostId) -> bool {
        self.sides[0].contains(&from) && self.sides[1].contains(&to)
    }
}

impl FaultInjector {
    /// A partition in one direction is enough to stop a TCP connection.
    pub(crate) fn separates(&self, one: HostId, other: HostId) -> bool {
        let mut cuts = self.states.iter().flat_map(|state| &state.cuts);
        one != other
            && (self.holds_host(Hold::Isolated, one)
                || self.holds_host(Hold::Isolated, other)
                || cuts.any(|cut| cut.separates(one, other) || cut.separates(other, one)))
    }

    pub(crate) fn cut_count(&self) -> usize {
        self.states.iter().map(|state| state.cuts.len()).sum()
    }

    pub(crate) fn stalls_disk(&self, host: HostId) -> bool {
        self.holds_host(Hold::DiskStalled, host)
    }

    pub(crate) fn fills_disk(&self, host: HostId) -> bool {
        self.holds_host(Hold::DiskFull, host)
    }

    /// Whether a fault ended, or its host finished booting, less than `window` before `now`.
    pub(crate) fn has_healed_within(&self, window: SimDuration, now: SimTime) -> bool {
        self.states.iter().any(|state| {
            state
                .until
                .is_some_and(|until| now < until + lingering_effect(&state.fault.kind) + window)
        })
    }

    fn holds_host(&self, hold: Hold, host: HostId) -> bool {
        self.holds(hold, |_, victims| victims.hosts.contains(&host))
    }
}
