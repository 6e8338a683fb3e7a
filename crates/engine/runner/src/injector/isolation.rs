//! Finds the hosts that faults have cut off together with their rack or site.

use std::collections::BTreeSet;

use hadr_core::engine::id::HostId;
use hadr_core::engine::world::World;
use hadr_faults::Kind;

use super::{FaultInjector, FaultState};

impl FaultState {
    /// The hosts that the fault targets, while it lasts.
    fn current_hosts(&self) -> &[HostId] {
        let current = self.injected.as_ref().filter(|_| self.until.is_none());
        current.map_or(&[], |(_, victims)| &victims.hosts)
    }
}

impl FaultInjector {
    /// Whether all hosts of `rack` are down, or on the target side of partitions that leave them no
    /// host on any other side.
    pub(crate) fn cuts_off(&self, rack: &[HostId], world: &World) -> bool {
        let mut covered = BTreeSet::<HostId>::new();
        for state in &self.states {
            let (hosts, kind) = (state.current_hosts(), &state.fault.kind);
            if !rack.iter().all(|host| hosts.contains(host)) {
                continue;
            }
            if matches!(kind, Kind::PowerLoss | Kind::Silence | Kind::Freeze) {
                return true;
            }
            if matches!(kind, Kind::Cut(_) | Kind::Flap { .. }) {
                covered.extend(hosts.iter().chain(&state.peer_hosts));
            }
        }
        !covered.is_empty() && covered.len() == world.hosts().len()
    }

    /// Moves `hosts` from the target side of each lasting partition to the other side.
    pub(crate) fn move_outside(&mut self, hosts: &[HostId], world: &mut World) {
        for index in 0..self.states.len() {
            let state = &mut self.states[index];
            let (moved, rest): (Vec<HostId>, Vec<HostId>) =
                state.current_hosts().iter().partition(|host| hosts.contains(host));
            let kind = &state.fault.kind;
            if *kind == Kind::Silence {
                moved.iter().for_each(|host| world.set_isolated(*host, false));
            } else if *kind == Kind::Freeze {
                moved.iter().for_each(|host| world.thaw(*host));
            } else if matches!(kind, Kind::Cut(_)) && !moved.is_empty() {
                // The new partition comes first, so that no server's packet gets through.
                let replaced = std::mem::take(&mut state.cuts);
                state.peer_hosts.extend(moved);
                self.apply_link_fault(index, &rest, world);
                replaced.into_iter().for_each(|cut| world.heal(cut.id));
            }
        }
    }
}
