//! Related: faults that are drawn with an eye on another one, or on a moment of an earlier run.
//!
//! What breaks a replicated system is seldom independent: two go together, the next one goes as the
//! first comes back, the same one goes again. Moments drawn one by one hardly ever fall so.
//!
//! Here: those relations.
//! Never here: which moments are worth it (`campaign::fuzz`).
//! Modelled on: Gao et al., "An empirical study on crash recovery bugs" (FSE'18); CrashTuner.

use super::families::Family;
use super::{Drawer, SOONEST, WINDOWS_S, free_name, takes_from_all};
use crate::engine::time::SimDuration;
use crate::faults::{End, Fault, Group, Kind, Trigger, When};

/// When a run did something seldom seen.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Moment {
    /// On the scenario's clock.
    pub at: SimDuration,
    /// Who did it.
    pub by: Group,
}

impl Moment {
    /// Just before it: the step itself meets a fault that strikes then.
    pub fn eve(&self) -> SimDuration {
        self.at.saturating_sub(SOONEST).max(SOONEST)
    }
}

/// What befalls somebody in the middle of a step, with tickets.
const BLOWS: [(Family, u64); 6] = [
    (Family::Kill, 3),
    (Family::PowerLoss, 3),
    (Family::DiskFull, 2),
    (Family::DiskStall, 1),
    (Family::Stop, 1),
    (Family::Silence, 1),
];

impl Drawer<'_> {
    /// More faults beside those of a plan: a blow at a step, as a rule to whoever takes it, and
    /// perhaps another one that goes with it.
    pub fn plan_against(&mut self, beside: &[Fault], step: &Moment) -> Vec<Fault> {
        let between = (step.at, SimDuration::from_secs(self.pick(&WINDOWS_S)));
        let mut all = beside.to_vec();
        let blow = self.fault(&BLOWS, between, &all);
        let mut blow = self.aim(blow, step);
        if self.palette.targets.contains(&step.by) && self.below(3) == 0 {
            blow.target.of = step.by.clone();
        }
        if self.below(3) == 0 {
            blow.when = When::at(step.eve());
        }
        all.push(blow.clone());
        if self.below(2) == 0 {
            let next = self.fault(&BLOWS, between, &all);
            all.push(self.relate(next, &blow, &all));
        }
        self.take_away(&mut all, step.at);
        all.split_off(beside.len())
    }

    /// The fault, moved to the beginning or the end of an earlier one; it may take after that.
    pub(super) fn relate(&mut self, fault: Fault, to: &Fault, beside: &[Fault]) -> Fault {
        if [&fault, to].into_iter().any(is_crash) || to.until == End::Tolerated {
            return fault;
        }
        let mut when = to.when.clone();
        let mut fault = self.without_actor(fault);
        let follows = match to.until {
            End::After(span) if self.below(2) == 0 => Some(span),
            End::After(_) | End::On(_) | End::Never | End::Tolerated | End::Act => None,
        };
        when.after += follows.unwrap_or(SOONEST);
        if self.below(3) != 0 {
            when.after += self.span(SimDuration::from_millis(10), SimDuration::from_secs(20));
        }
        let may_repeat = !takes_from_all(to);
        match self.below(3) {
            0 if may_repeat && follows.is_some() => fault = to.clone(),
            1 if may_repeat && to.kind.strikes_one() => {
                fault = to.clone();
                fault.target.of = self.target();
            }
            _ => {}
        }
        Fault { name: free_name(fault.kind.name(), beside), when, ..fault }
    }

    /// Moves a fault to a moment, or just behind it; often it strikes who was at work then.
    pub(super) fn aim(&mut self, fault: Fault, moment: &Moment) -> Fault {
        let mut fault = self.without_actor(fault);
        let is_daemon = self.palette.targets.contains(&moment.by);
        if is_daemon && fault.kind.strikes_one() && !takes_from_all(&fault) && self.below(2) == 0 {
            fault.target.of = moment.by.clone();
        }
        let (soon, later) = (SimDuration::from_micros(100), SimDuration::from_millis(100));
        let late = if self.below(2) == 0 { self.span(soon, later) } else { SimDuration::ZERO };
        fault.when = When::at(moment.at + late);
        fault
    }

    /// Only a step has somebody who takes it.
    fn without_actor(&mut self, mut fault: Fault) -> Fault {
        if fault.target.of == Group::Actor || (is_crash(&fault) && fault.kind == Kind::Kill) {
            fault.target.of = self.target();
        }
        fault
    }
}

const fn is_crash(fault: &Fault) -> bool {
    matches!(fault.when.trigger, Trigger::Step { .. })
}
