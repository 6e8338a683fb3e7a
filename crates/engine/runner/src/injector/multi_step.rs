//! Faults that proceed in steps: flapping links, swizzled partitions (FoundationDB's
//! swizzle-clogging), rolling restarts and supervision.

use hadr_core::engine::random::rng::{Address, Purpose, below, entity, environment_word};
use hadr_core::engine::time::SimDuration;
use hadr_core::engine::world::World;
use hadr_faults::Kind;

use super::{Action, FaultInjector, InjectorReport};
use crate::targets::TargetResolver;

/// The supervisor's polling interval, like a typical systemd `RestartSec`.
const SUPERVISE_INTERVAL: SimDuration = SimDuration::from_secs(5);
const HEALED_NEXT: Purpose = Purpose::named("faults/healed-next");

impl FaultInjector {
    /// Heals one random partition of a swizzle. Returns `false`, doing nothing, if at most one is
    /// left or the fault is not a swizzle.
    pub(super) fn heal_next_swizzled(&mut self, index: usize, world: &mut World) -> bool {
        let seed = self.seed;
        let state = &mut self.states[index];
        let Kind::Swizzle { pause, .. } = state.fault.kind else { return false };
        let left = state.cuts.len() as u64;
        if left <= 1 {
            return false;
        }
        let address = Address { seed, lineage: 0, entity: entity(&state.fault.name) };
        let next = below(environment_word(address, HEALED_NEXT, left), left);
        world.heal(
            state.cuts.swap_remove(usize::try_from(next).expect("the index fits in usize")).id,
        );
        self.enqueue(world.now() + pause, Action::Heal(index));
        true
    }

    pub(super) fn run_step(
        &mut self,
        (index, nth): (usize, u32),
        world: &mut World,
        targets: &TargetResolver<'_>,
        report: &mut InjectorReport,
    ) {
        let state = &self.states[index];
        let Some((_, victims)) = state.injected.clone().filter(|_| state.until.is_none()) else {
            return;
        };
        let now = world.now();
        if state.fault.kind == Kind::Supervise {
            self.power_on_fenced_hosts(&victims.processes, world, report);
            self.supervise(&victims.processes, world);
            self.enqueue(now + SUPERVISE_INTERVAL, Action::Step(index, nth + 1));
        } else if let Kind::Flap { down, up, .. } = state.fault.kind {
            if nth % 2 == 1 {
                self.heal_cuts(index, world);
                self.enqueue(now + up, Action::Step(index, nth + 1));
            } else {
                self.apply_link_fault(index, &victims.hosts, world);
                report.injected.push(now);
                self.enqueue(now + down, Action::Step(index, nth + 1));
            }
        } else if let Kind::Swizzle { pause, .. } = state.fault.kind {
            let order = targets.shuffled(victims.hosts, &state.fault.name);
            let Some(host) = order.get(nth as usize) else { return };
            if self.apply_link_fault(index, &[*host], world) {
                report.injected.push(now);
                let name = world.host_name(*host).to_string();
                report.lines.push((now, (name, "disconnected".to_string())));
            }
            self.enqueue(now + pause, Action::Step(index, nth + 1));
        } else if let Kind::Restart { down, pause } = state.fault.kind {
            let Some(process) = victims.processes.get((nth / 2) as usize).copied() else {
                self.states[index].until = Some(now);
                self.states[index].over = true;
                return report.healed.push(now);
            };
            let name = world.process_name(process).to_string();
            self.states[index].taken_down = (nth % 2 == 0).then_some(process);
            let message = if nth % 2 == 0 {
                world.take_down(process);
                report.injected.push(now);
                self.enqueue(now + down, Action::Step(index, nth + 1));
                "stopped for restart"
            } else {
                world.start(process);
                self.enqueue(now + pause, Action::Step(index, nth + 1));
                if world.can_start(process) { "restarted" } else { "restart waiting for the host" }
            };
            report.lines.push((now, (name, message.to_string())));
        }
    }
}
