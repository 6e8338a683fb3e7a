//! Generates faults that are correlated with another fault or with an event of an earlier run.
//!
//! Replicated systems tend to break on simultaneous, back-to-back or repeated failures, which
//! independent sampling rarely produces. See Gao et al., "An empirical study on crash recovery
//! bugs" (FSE'18), and CrashTuner.

use hadr_core::engine::network::intercept::{ANY_MESSAGE, MessageFault};
use hadr_core::engine::time::SimDuration;
use hadr_core::engine::trigger::DISK_WRITE;

use super::families::Family;
use super::{EARLIEST, PlanGenerator, WINDOWS_S, does_permanent_damage, unique_name};
use crate::{Direction, End, Fault, Group, Kind, Part, Pick, Reach, Target, Trigger, When, Window};

/// A rare step of an earlier run, at which faults can be aimed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InjectionPoint {
    /// On the scenario's clock.
    pub at: SimDuration,
    /// The process that took the step.
    pub by: Group,
}

impl InjectionPoint {
    /// Returns the time just before the step, at which a fault affects the step itself.
    pub fn just_before(&self) -> SimDuration {
        self.at.saturating_sub(EARLIEST).max(EARLIEST)
    }
}

/// Weighted fault families for interrupting a step.
const STEP_FAULTS: [(Family, u64); 6] = [
    (Family::Kill, 3),
    (Family::PowerLoss, 3),
    (Family::DiskFull, 2),
    (Family::DiskStall, 1),
    (Family::Stop, 1),
    (Family::Silence, 1),
];

impl PlanGenerator<'_> {
    /// Generates faults aimed at `step`, to add to `existing`.
    ///
    /// The result is a blackout, two lost messages, or one fault (usually on the acting process or
    /// its messages) with an optional correlated second fault.
    pub fn plan_against(&mut self, existing: &[Fault], step: &InjectionPoint) -> Vec<Fault> {
        let between = (step.at, SimDuration::from_secs(self.pick(&WINDOWS_S)));
        let mut all = existing.to_vec();
        match self.below(8) {
            0 | 1 => all.extend(self.blackout(step, existing)),
            2 => {
                // Most of a quorum misses one call.
                let nth = self.pick(&[1, 2, 3, 4, 5]);
                for nth in [nth, nth + 1] {
                    all.push(lost_message(step, (nth, 0), &all));
                }
            }
            choice => {
                let step_fault = match choice {
                    3 | 4 => lost_message(
                        step,
                        (1 + self.small_number(8), self.extra_losses(MessageFault::Reset)),
                        existing,
                    ),
                    _ => self.step_fault(step, between, existing),
                };
                all.push(step_fault.clone());
                if self.below(2) == 0 {
                    let next = self.fault(&STEP_FAULTS, between, &all);
                    all.push(self.relate(next, &step_fault, &all));
                }
            }
        }
        self.add_permanent_failures(&mut all, step.at);
        all.split_off(existing.len())
    }

    fn step_fault(
        &mut self,
        step: &InjectionPoint,
        between: (SimDuration, SimDuration),
        existing: &[Fault],
    ) -> Fault {
        let step_fault = self.fault(&STEP_FAULTS, between, existing);
        let mut step_fault = self.aim(step_fault, step);
        if self.space.targets.contains(&step.by) && self.below(3) == 0 {
            step_fault.target.of = step.by.clone();
        }
        if self.below(3) == 0 {
            step_fault.when = When::at(step.just_before());
        }
        step_fault
    }

    /// Cuts power to all servers just after the step, or to the acting process during its next
    /// writes. One server stays down much longer, so the rest must recover from their own disks.
    fn blackout(&mut self, step: &InjectionPoint, existing: &[Fault]) -> [Fault; 2] {
        let (ms, s) = (SimDuration::from_millis, SimDuration::from_secs);
        let (victims, when, later) = if self.space.targets.contains(&step.by) && self.below(2) == 0
        {
            let (mark, nth) = (DISK_WRITE.to_string(), self.pick(&[1, 2, 3, 4]));
            let trigger = Trigger::Step { mark, nth, effects: 0 };
            let window = Window { since: step.just_before(), before: Some(step.at + s(1)) };
            let when = When { trigger, window, ..When::at(SimDuration::ZERO) };
            (step.by.clone(), when, When::at(step.at + self.duration(ms(10), s(1))))
        } else {
            let when = When::at(step.at + self.duration(SimDuration::from_micros(100), ms(10)));
            (Group::Servers, when.clone(), when) // Clients survive for the audit.
        };
        // The straggler goes first, because role selectors resolve only while hosts are up.
        let straggler = ("straggler", self.target(), later, self.duration(s(8), s(60)));
        let blackout = ("blackout", victims, when, self.duration(s(1), s(4)));
        [straggler, blackout].map(|(name, of, when, duration)| Fault {
            name: unique_name(name, existing),
            kind: Kind::PowerLoss,
            target: Target { of, pick: Pick::Newest },
            when,
            until: End::After(duration),
            give_up: SimDuration::ZERO,
        })
    }

    /// Moves `fault` to the start or end of `to`, sometimes replacing it with a repeat of `to`.
    pub(super) fn relate(&mut self, fault: Fault, to: &Fault, existing: &[Fault]) -> Fault {
        if [&fault, to].into_iter().any(is_crash) || to.until == End::Tolerated {
            return fault;
        }
        let mut when = to.when.clone();
        let mut fault = self.without_actor(fault);
        let follows = match to.until {
            End::After(duration) if self.below(2) == 0 => Some(duration),
            End::After(_) | End::On(_) | End::Never | End::Tolerated | End::Act => None,
        };
        when.after += follows.unwrap_or(EARLIEST);
        if self.below(3) != 0 {
            when.after += self.duration(SimDuration::from_millis(10), SimDuration::from_secs(20));
        }
        let may_repeat = !does_permanent_damage(to);
        match self.below(3) {
            0 if may_repeat && follows.is_some() => fault = to.clone(),
            1 if may_repeat && to.kind.suits_any_target() => {
                fault = to.clone();
                fault.target.of = self.target();
            }
            _ => {}
        }
        Fault { name: unique_name(fault.kind.id(), existing), when, ..fault }
    }

    /// Moves `fault` to `moment` or just after, often targeting the process that acted then.
    pub(super) fn aim(&mut self, fault: Fault, moment: &InjectionPoint) -> Fault {
        let mut fault = self.without_actor(fault);
        let is_daemon = self.space.targets.contains(&moment.by);
        if is_daemon
            && fault.kind.suits_any_target()
            && !does_permanent_damage(&fault)
            && self.below(2) == 0
        {
            fault.target.of = moment.by.clone();
        }
        let (soon, later) = (SimDuration::from_micros(100), SimDuration::from_millis(100));
        let delay = if self.below(2) == 0 { self.duration(soon, later) } else { SimDuration::ZERO };
        fault.when = When::at(moment.at + delay);
        fault
    }

    /// Replaces a target that depends on the fault's trigger.
    fn without_actor(&mut self, mut fault: Fault) -> Fault {
        if fault.target.of == Group::Actor || (is_crash(&fault) && fault.kind == Kind::Kill) {
            fault.target.of = self.target();
        } else if is_crash(&fault) && fault.target.of == Group::Everything {
            // Without its crash point, this is a blackout.
            fault.target.of = Group::Servers;
        }
        fault
    }
}

/// Drops the n-th message that the acting process sends from the step onwards. A randomly chosen
/// message kind would usually not be sent in time.
fn lost_message(step: &InjectionPoint, (nth, more): (u32, u32), existing: &[Fault]) -> Fault {
    let (from, except) = (vec![Group::Everything], Vec::new());
    let kind = Kind::Intercept {
        message: ANY_MESSAGE.to_string(),
        part: Part::Request,
        reach: Reach { from, except, direction: Direction::Outgoing },
        nth: Some(nth),
        more,
        mishap: MessageFault::Reset,
    };
    Fault {
        name: unique_name(kind.id(), existing),
        kind,
        target: Target { of: step.by.clone(), pick: Pick::Newest },
        when: When::at(step.just_before()),
        until: End::Act,
        give_up: SimDuration::from_secs(10),
    }
}

const fn is_crash(fault: &Fault) -> bool {
    matches!(fault.when.trigger, Trigger::Step { .. })
}
