//! Courses: faults that come and go while they last: flaps, swizzled cuts, rolling restarts.
//!
//! Here: their turns, one after another.
//! Never here: when the whole of it begins or ends.
//! Modelled on: a link that flaps; FoundationDB's swizzled clogs; an operator who restarts one
//! daemon after the other.

use super::{Action, Happened, Injuries};
use crate::engine::dice::{Address, Purpose, below, entity, weather_word};
use crate::engine::time::SimDuration;
use crate::engine::world::World;
use crate::faults::Kind;
use crate::runner::targets::Targets;

/// A supervisor's pause between two looks, systemd's `RestartSec` in most units.
const LOOKS_EVERY: SimDuration = SimDuration::from_secs(5);
const HEALED_NEXT: Purpose = Purpose::named("faults/healed-next");

impl Injuries {
    /// Swizzled cuts end in an order of their own. `false`: this is the last of them.
    pub(super) fn heals_one_by_one(&mut self, index: usize, world: &mut World) -> bool {
        let seed = self.seed;
        let state = &mut self.states[index];
        let Kind::Swizzle { pause, .. } = state.fault.kind else { return false };
        let left = state.cuts.len() as u64;
        if left <= 1 {
            return false;
        }
        let address = Address { seed, lineage: 0, entity: entity(&state.fault.name) };
        let next = below(weather_word(address, HEALED_NEXT, left), left);
        world.heal(state.cuts.swap_remove(usize::try_from(next).expect("an index")));
        self.put(world.now() + pause, Action::Heal(index));
        true
    }

    pub(super) fn turn(
        &mut self,
        (index, nth): (usize, u32),
        world: &mut World,
        targets: &Targets<'_>,
        happened: &mut Happened,
    ) {
        let state = &self.states[index];
        let Some((_, found)) = state.struck.clone().filter(|_| state.until.is_none()) else {
            return;
        };
        let now = world.now();
        if state.fault.kind == Kind::Supervise {
            self.look_after(&found.processes, world);
            self.put(now + LOOKS_EVERY, Action::Turn(index, nth + 1));
        } else if let Kind::Flap { down, up, .. } = state.fault.kind {
            if nth % 2 == 1 {
                self.heal_cuts(index, world);
                self.put(now + up, Action::Turn(index, nth + 1));
            } else {
                self.set_cut(index, &found.hosts, world);
                happened.struck.push(now);
                self.put(now + down, Action::Turn(index, nth + 1));
            }
        } else if let Kind::Swizzle { pause, .. } = state.fault.kind {
            let order = targets.shuffled(found.hosts, &state.fault.name);
            let Some(host) = order.get(nth as usize) else { return };
            if self.set_cut(index, &[*host], world) {
                happened.struck.push(now);
                let name = world.host_name(*host).to_string();
                happened.lines.push((now, (name, "disconnected".to_string())));
            }
            self.put(now + pause, Action::Turn(index, nth + 1));
        } else if let Kind::Restart { down, pause } = state.fault.kind {
            let Some(process) = found.processes.get((nth / 2) as usize).copied() else {
                self.states[index].until = Some(now);
                self.states[index].over = true;
                return happened.healed.push(now);
            };
            let name = world.process_name(process).to_string();
            self.states[index].taken_down = (nth % 2 == 0).then_some(process);
            let word = if nth % 2 == 0 {
                world.take_down(process);
                happened.struck.push(now);
                self.put(now + down, Action::Turn(index, nth + 1));
                "stopped for restart"
            } else {
                world.start(process);
                self.put(now + pause, Action::Turn(index, nth + 1));
                if world.can_start(process) { "restarted" } else { "restart waiting for the host" }
            };
            happened.lines.push((now, (name, word.to_string())));
        }
    }
}
