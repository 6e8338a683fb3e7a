//! Restores power to hosts that a fencing script has switched off, as an operator would.

use hadr_core::engine::id::{HostId, ProcessId};
use hadr_core::engine::time::SimTime;
use hadr_core::engine::world::World;
use hadr_faults::Kind;

use super::actions::BOOT_TIME;
use super::{FaultInjector, InjectorReport};

impl FaultInjector {
    /// Boots each host of `processes` that is off although no fault keeps it off.
    pub(super) fn power_on_fenced_hosts(
        &mut self,
        processes: &[ProcessId],
        world: &mut World,
        report: &mut InjectorReport,
    ) {
        let now = world.now();
        for process in processes {
            let host = world.host_of(*process);
            if world.can_start(*process) || self.is_off_or_booting(host, now) {
                continue;
            }
            world.power_on(host, BOOT_TIME, true);
            self.powered_on.insert(host, now);
            report.healed.push(now + BOOT_TIME);
            let line = (world.host_name(host).to_string(), "powered on after fencing".to_string());
            report.lines.push((now, line));
        }
    }

    /// Whether a fault or an unfinished boot explains why the host is down.
    fn is_off_or_booting(&self, host: HostId, now: SimTime) -> bool {
        let is_booting = |since: SimTime| now <= since + BOOT_TIME;
        let mut power_losses = self.states.iter().filter(|state| {
            state.fault.kind == Kind::PowerLoss
                && state.injected.as_ref().is_some_and(|(_, victims)| victims.hosts.contains(&host))
        });
        power_losses.any(|state| state.until.is_none_or(is_booting))
            || self.powered_on.get(&host).copied().is_some_and(is_booting)
    }
}
