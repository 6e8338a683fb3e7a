//! Shrinking candidates for a fault: a milder kind, a shorter duration, or an earlier or rounder
//! time.
//!
//! Compare shrinking in Hypothesis and proptest, and delta debugging.

use hadr_core::engine::network::intercept::MessageFault;
use hadr_core::engine::time::SimDuration;

use super::{Direction, End, Fault, Group, Kind, Reach, Trigger, When, Window};

const ROUND_MS: [u64; 9] = [0, 100, 1_000, 2_000, 5_000, 10_000, 20_000, 30_000, 60_000];

/// Returns shorter durations, simplest first: round values, the duration rounded down, then its
/// half.
fn shorter_durations(duration: SimDuration) -> Vec<SimDuration> {
    let round = ROUND_MS.iter().map(|ms| SimDuration::from_millis(*ms));
    let mut shorter_durations: Vec<SimDuration> = round.filter(|round| *round < duration).collect();
    for unit in [1_000_000_000, 100_000_000, 1_000_000] {
        let ns = duration.as_nanos() / unit * unit;
        shorter_durations.push(SimDuration::from_nanos(ns));
    }
    if SimDuration::from_millis(1) < duration {
        shorter_durations.push(SimDuration::from_millis(duration.as_millis() / 2));
    }
    let mut known = Vec::new();
    shorter_durations.retain(|candidate| {
        *candidate < duration && !known.contains(candidate) && {
            known.push(*candidate);
            true
        }
    });
    shorter_durations
}

fn smaller_counts(count: u32) -> Vec<u32> {
    let mut smaller_counts = vec![1, count / 2, count.saturating_sub(1)];
    smaller_counts.retain(|candidate| 0 < *candidate && *candidate < count);
    smaller_counts.dedup();
    smaller_counts
}

impl Fault {
    /// Returns variants of the fault that are each simpler in one respect.
    pub fn weaker(&self) -> Vec<Fault> {
        let kinds = self.kind.weaker().into_iter().map(|kind| {
            let until = if kind.is_one_shot() { End::Act } else { self.until.clone() };
            Fault { kind, until, ..self.clone() }
        });
        let whens = self.when.simpler().into_iter().map(|when| Fault { when, ..self.clone() });
        let untils = match &self.until {
            End::After(duration) => shorter_durations(*duration),
            End::On(_) => ROUND_MS.map(SimDuration::from_millis).to_vec(),
            End::Never | End::Tolerated | End::Act => Vec::new(),
        };
        let untils = untils.into_iter().filter(|duration| !duration.is_zero());
        let untils = untils.map(|duration| Fault { until: End::After(duration), ..self.clone() });
        // A command at time zero would count as cluster setup.
        kinds.chain(whens).chain(untils).filter(|fault| !fault.is_setup()).collect()
    }
}

impl Kind {
    fn weaker(&self) -> Vec<Kind> {
        let symmetric =
            |from: Vec<Group>| Reach { from, except: Vec::new(), direction: Direction::Both };
        match self {
            Kind::PowerLoss | Kind::DiskWipe { .. } | Kind::DiskCorrupt { .. } => vec![Kind::Kill],
            Kind::Swizzle { reach, .. } => vec![Kind::Cut(reach.clone())],
            Kind::Intercept { message, part, reach, nth, more, mishap } => {
                let with = |nth, more, mishap| Kind::Intercept {
                    message: message.clone(),
                    part: *part,
                    reach: reach.clone(),
                    nth,
                    more,
                    mishap,
                };
                let sooner = match mishap {
                    MessageFault::Late(by) => shorter_durations(*by),
                    MessageFault::Reset => Vec::new(),
                };
                let sooner = sooner.into_iter().filter(|by| !by.is_zero());
                let sooner = sooner.map(|by| with(*nth, *more, MessageFault::Late(by)));
                let fewer =
                    smaller_counts(more + 1).into_iter().map(|all| with(*nth, all - 1, *mishap));
                let earlier = nth.map_or(vec![1], smaller_counts).into_iter();
                let earlier = earlier.map(|nth| with(Some(nth), *more, *mishap));
                fewer.chain(earlier).chain(sooner).collect()
            }
            Kind::Freeze => vec![Kind::Stop],
            Kind::NewAddress => vec![Kind::Silence],
            Kind::Flap { reach, .. } => vec![Kind::Cut(reach.clone())],
            Kind::Cut(reach) if *reach != symmetric(reach.from.clone()) => {
                vec![Kind::Cut(symmetric(reach.from.clone()))]
            }
            Kind::Cut(reach) if *reach == symmetric(vec![Group::Everything]) => vec![Kind::Silence],
            Kind::Restart { down, pause } => {
                let downs = shorter_durations(*down)
                    .into_iter()
                    .map(|down| Kind::Restart { down, pause: *pause });
                let pauses = shorter_durations(*pause).into_iter();
                downs.chain(pauses.map(|pause| Kind::Restart { down: *down, pause })).collect()
            }
            Kind::Kill
            | Kind::Stop
            | Kind::Silence
            | Kind::Cut(_)
            | Kind::DiskStall
            | Kind::DiskFull
            | Kind::DiskLie
            | Kind::Partition(_)
            | Kind::Impair { .. }
            | Kind::Slow { .. }
            | Kind::Surge { .. }
            | Kind::ClockJump { .. }
            | Kind::ClockDrift { .. }
            | Kind::DnsMissing
            | Kind::Admin { .. }
            | Kind::Supervise
            | Kind::Typo { .. }
            | Kind::Restore(_) => Vec::new(),
        }
    }
}

impl When {
    fn simpler(&self) -> Vec<When> {
        let mut simpler = Vec::new();
        if self.trigger != Trigger::Clock && self.window != Window::default() {
            simpler.push(When { window: Window::default(), ..self.clone() });
            simpler.push(When { window: Window { before: None, ..self.window }, ..self.clone() });
        }
        let since = shorter_durations(self.window.since).into_iter();
        simpler.extend(since.map(|since| {
            let window = Window { since, ..self.window };
            When { window, ..self.clone() }
        }));
        let after = shorter_durations(self.after).into_iter();
        simpler.extend(after.map(|after| When { after, ..self.clone() }));
        if let Trigger::Step { mark, nth, effects } = &self.trigger {
            simpler.extend(smaller_counts(effects + 1).into_iter().map(|effects| {
                let trigger = Trigger::Step { mark: mark.clone(), nth: *nth, effects: effects - 1 };
                When { trigger, ..self.clone() }
            }));
        }
        let nth = smaller_counts(self.trigger.count()).into_iter();
        simpler
            .extend(nth.map(|nth| When { trigger: self.trigger.clone().nth(nth), ..self.clone() }));
        simpler.retain(|when| when != self);
        simpler
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Pick, Target};

    #[test]
    fn fault_shrinking_terminates() {
        let mark = "engine/disk-write".to_string();
        let window = Window { since: SimDuration::from_nanos(31_415_926_535), before: None };
        let reach = Reach {
            from: vec![Group::Everything],
            except: Vec::new(),
            direction: Direction::Outgoing,
        };
        let duration = SimDuration::from_nanos(27_182_818_284);
        let mut fault = Fault {
            name: "a".to_string(),
            kind: Kind::Flap { reach, down: duration, up: duration },
            target: Target { of: Group::Everything, pick: Pick::Newest },
            when: When {
                trigger: Trigger::Step { mark, nth: 37, effects: 5 },
                window,
                ..When::at(SimDuration::ZERO)
            },
            until: End::After(duration),
            give_up: SimDuration::ZERO,
        };
        let mut steps = 0;
        while let Some(weaker) = fault.weaker().into_iter().next_back() {
            fault = weaker;
            steps += 1;
            assert!(steps < 200, "shrinking does not terminate: {fault:?}");
        }
        assert_eq!(fault.kind, Kind::Silence);
        assert_eq!(fault.when.trigger.count(), 1);
        assert_eq!(fault.when.window, Window::default());
    }

    #[test]
    fn command_never_shrinks_to_setup() {
        let kind = Kind::Admin { command: "haadmin-failover".to_string(), arguments: Vec::new() };
        let fault = Fault {
            name: "a".to_string(),
            kind,
            target: Target { of: Group::Everything, pick: Pick::Newest },
            when: When::at(SimDuration::from_millis(150)),
            until: End::Act,
            give_up: SimDuration::ZERO,
        };
        assert!(!fault.weaker().is_empty());
        assert!(fault.weaker().iter().all(|weaker| !weaker.is_setup()));
    }
}
