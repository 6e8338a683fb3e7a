//! Generates repeated interruptions of one multi-step procedure, such as a log recovery.
//!
//! A procedure must survive a crash after any of its durable writes, and again while it cleans up
//! after that crash. The writes are counted by the engine, so they need no tracepoints.

use hadr_core::engine::time::SimDuration;
use hadr_core::engine::trigger::DISK_WRITE;

use super::{InjectionPoint, PlanGenerator, unique_name};
use crate::{End, Fault, Group, Kind, Pick, Target, Trigger, When, Window};

/// How long an interruption waits for its write.
const WRITE_TIMEOUT: SimDuration = SimDuration::from_secs(15);
/// Additional time for a host to boot.
const BOOT_TIME: SimDuration = SimDuration::from_secs(70);

impl PlanGenerator<'_> {
    /// Crashes one process at a write after `from`, and then during each of its next recoveries.
    pub fn crash_loop(&mut self, existing: &[Fault], from: SimDuration) -> Vec<Fault> {
        let is_process = |group: &&Group| matches!(group, Group::Process(_));
        let processes = Vec::from_iter(self.space.targets.iter().filter(is_process).cloned());
        let by = if processes.is_empty() { self.target() } else { self.pick(&processes) };
        let at = from + self.duration(SimDuration::from_millis(100), SimDuration::from_secs(10));
        let crashes = self.pick(&[2, 3, 4]);
        self.crashes_at_writes(existing, &InjectionPoint { at, by }, crashes)
    }

    /// Interrupts the procedure that is at `step`, at one of the durable writes that follow.
    pub fn interruption(&mut self, existing: &[Fault], step: &InjectionPoint) -> Vec<Fault> {
        if self.below(2) == 0 {
            let crashes = self.pick(&[1, 2, 3]);
            return self.crashes_at_writes(existing, step, crashes);
        }
        // The writes of a distributed procedure are on other processes than its coordinator.
        let by = (self.below(2) == 0).then(|| self.role());
        let trigger =
            Trigger::Tracepoint { mark: DISK_WRITE.to_string(), nth: self.write_number(), by };
        let window = Window { since: step.just_before(), before: Some(step.at + WRITE_TIMEOUT) };
        // A delay lets the write's sync complete.
        let after = SimDuration::from_millis(self.pick(&[0, 0, 1, 4]));
        let when = When { trigger, window, ..When::at(after) };
        let mut all = existing.to_vec();
        all.push(self.crash(Kind::Kill, step.by.clone(), when.clone(), &all));
        if self.below(2) == 0 {
            // The next attempt then cannot see how far this one got.
            let writer = self.crash(Kind::Kill, Group::Actor, when, &all);
            let down = self.duration(SimDuration::from_secs(2), SimDuration::from_secs(40));
            all.push(Fault { until: End::After(down), ..writer });
        }
        all.split_off(existing.len())
    }

    /// All crash points count writes from `step`. The count continues after a restart, so each
    /// crash falls in the recovery from the previous one, however long the process was down.
    fn crashes_at_writes(
        &mut self,
        existing: &[Fault],
        step: &InjectionPoint,
        crashes: u32,
    ) -> Vec<Fault> {
        let mut all = existing.to_vec();
        let (mut nth, mut before) = (0, step.at);
        for _ in 0..crashes {
            nth += self.write_number();
            before += WRITE_TIMEOUT;
            let effects = self.pick(&[0, 0, 0, 1, 2]);
            let trigger = Trigger::Step { mark: DISK_WRITE.to_string(), nth, effects };
            let window = Window { since: step.just_before(), before: Some(before) };
            let kind = if self.below(4) == 0 { Kind::PowerLoss } else { Kind::Kill };
            if kind == Kind::PowerLoss {
                before += BOOT_TIME;
            }
            let when = When { trigger, window, ..When::at(SimDuration::ZERO) };
            all.push(self.crash(kind, step.by.clone(), when, &all));
        }
        all.split_off(existing.len())
    }

    /// Samples a write from 1 to 32. Most procedures have only a few.
    fn write_number(&mut self) -> u32 {
        let writes = self.pick(&[4, 4, 8, 8, 32]);
        1 + u32::try_from(self.below(writes)).expect("the value is in range")
    }

    fn crash(&mut self, kind: Kind, of: Group, when: When, existing: &[Fault]) -> Fault {
        let down = self.duration(SimDuration::from_millis(100), SimDuration::from_secs(8));
        Fault {
            name: unique_name("interruption", existing),
            kind,
            target: Target { of, pick: Pick::Newest },
            when,
            until: End::After(down),
            give_up: SimDuration::ZERO,
        }
    }
}
