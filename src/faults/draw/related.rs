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
use crate::engine::intercept::{ANY_MESSAGE, Mishap};
use crate::engine::time::SimDuration;
use crate::engine::trigger::DISK_WRITE;
use crate::faults::{
    Direction, End, Fault, Group, Kind, Part, Pick, Reach, Target, Trigger, When, Window,
};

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
    /// More faults beside those of a plan: a blow at a step, as a rule to whoever takes it or to
    /// what it says, and perhaps another one that goes with it; two lost messages; or a blackout.
    pub fn plan_against(&mut self, beside: &[Fault], step: &Moment) -> Vec<Fault> {
        let between = (step.at, SimDuration::from_secs(self.pick(&WINDOWS_S)));
        let mut all = beside.to_vec();
        match self.below(8) {
            0 | 1 => all.extend(self.blackout(step, beside)),
            2 => {
                // A call to a quorum that most of it misses.
                let nth = self.pick(&[1, 2, 3, 4, 5]);
                for nth in [nth, nth + 1] {
                    all.push(unheard(step, (nth, 0), &all));
                }
            }
            manner => {
                let blow = match manner {
                    3 | 4 => unheard(step, (1 + self.short(8), self.more(Mishap::Reset)), beside),
                    _ => self.blow(step, between, beside),
                };
                all.push(blow.clone());
                if self.below(2) == 0 {
                    let next = self.fault(&BLOWS, between, &all);
                    all.push(self.relate(next, &blow, &all));
                }
            }
        }
        self.take_away(&mut all, step.at);
        all.split_off(beside.len())
    }

    fn blow(
        &mut self,
        step: &Moment,
        between: (SimDuration, SimDuration),
        beside: &[Fault],
    ) -> Fault {
        let blow = self.fault(&BLOWS, between, beside);
        let mut blow = self.aim(blow, step);
        if self.palette.targets.contains(&step.by) && self.below(3) == 0 {
            blow.target.of = step.by.clone();
        }
        if self.below(3) == 0 {
            blow.when = When::at(step.eve());
        }
        blow
    }

    /// All servers lose power just behind a step, or who takes it does amid its next writes; and
    /// one is away for much longer. The others have to make do with what their disks have kept.
    fn blackout(&mut self, step: &Moment, beside: &[Fault]) -> [Fault; 2] {
        let (ms, s) = (SimDuration::from_millis, SimDuration::from_secs);
        let (dark, when, later) = if self.palette.targets.contains(&step.by) && self.below(2) == 0 {
            let (mark, nth) = (DISK_WRITE.to_string(), self.pick(&[1, 2, 3, 4]));
            let trigger = Trigger::Step { mark, nth, effects: 0 };
            let window = Window { since: step.eve(), before: Some(step.at + s(1)) };
            let when = When { trigger, window, ..When::at(SimDuration::ZERO) };
            (step.by.clone(), when, When::at(step.at + self.span(ms(10), s(1))))
        } else {
            let when = When::at(step.at + self.span(SimDuration::from_micros(100), ms(10)));
            (Group::Servers, when.clone(), when) // clients stay, for the audit
        };
        // It comes first: who is meant by a role can be told only while there is power.
        let straggler = ("straggler", self.target(), later, self.span(s(8), s(60)));
        let blackout = ("blackout", dark, when, self.span(s(1), s(4)));
        [straggler, blackout].map(|(name, of, when, span)| Fault {
            name: free_name(name, beside),
            kind: Kind::PowerLoss,
            target: Target { of, pick: Pick::Newest },
            when,
            until: End::After(span),
            give_up: SimDuration::ZERO,
        })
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
        } else if is_crash(&fault) && fault.target.of == Group::Everything {
            fault.target.of = Group::Servers; // away from its step it is a blackout
        }
        fault
    }
}

/// The n-th thing that who takes a step says from then on is lost. Of kinds that are drawn blindly,
/// most are not said while the fault waits for them.
fn unheard(step: &Moment, (nth, more): (u32, u32), beside: &[Fault]) -> Fault {
    let (from, except) = (vec![Group::Everything], Vec::new());
    let kind = Kind::Intercept {
        message: ANY_MESSAGE.to_string(),
        part: Part::Request,
        reach: Reach { from, except, direction: Direction::Outgoing },
        nth: Some(nth),
        more,
        mishap: Mishap::Reset,
    };
    Fault {
        name: free_name(kind.name(), beside),
        kind,
        target: Target { of: step.by.clone(), pick: Pick::Newest },
        when: When::at(step.eve()),
        until: End::Act,
        give_up: SimDuration::from_secs(10),
    }
}

const fn is_crash(fault: &Fault) -> bool {
    matches!(fault.when.trigger, Trigger::Step { .. })
}
