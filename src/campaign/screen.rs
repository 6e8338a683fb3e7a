//! Screen: which of many knobs matter, by elementary effects.
//!
//! A trajectory begins at a random point of a grid of four levels and turns each knob once, in a
//! random order, by two levels. All its runs have one seed. A knob's effect is the change of the
//! measure that its turn makes; the mean of its size ranks the knobs, its spread tells whether it
//! depends on the others.
//!
//! Here: trajectories as functions of a number, effects.
//! Never here: which knobs a design has; making runs.
//! Modelled on: Morris 1991; Campolongo, Cariboni and Saltelli 2007 (mean of absolute effects).
#![expect(clippy::float_arithmetic, reason = "measure: means")]

use std::collections::BTreeSet;

use super::sweep::Axis;
use crate::engine::digest::hash;
use crate::engine::time::SimDuration;
use crate::runner::record::{Record, Rto, ServiceMeasure};

/// Levels of each knob.
pub const LEVELS: usize = 4;

/// One point of a trajectory: the level of each knob, and which was turned to get there.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// By knob.
    pub levels: Vec<usize>,
    /// None: the beginning.
    pub turned: Option<usize>,
}

impl Step {
    /// As after `--set`.
    pub fn sets(&self, knobs: &[Axis]) -> Vec<String> {
        let set = |(knob, level): (&Axis, &usize)| format!("{}={}", knob.path, knob.values[*level]);
        knobs.iter().zip(&self.levels).map(set).collect()
    }
}

/// What a knob does, in seconds.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Effect {
    /// Mean size of the change.
    pub mean: f64,
    /// Mean of the change with its sign: near the size if more is always more.
    pub signed: f64,
    /// Whether it was turned in the lower part of its range, and in the upper one.
    turned: [bool; LEVELS / 2],
}

/// Which way a knob works.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Way {
    /// More of it is more of the measure.
    Longer,
    /// Less.
    Shorter,
    /// That depends on the others, or on where it stands.
    Either,
    /// It was turned in one part of its range only: a time-out may be too short and too long.
    Unknown,
}

impl Effect {
    /// `None`: it moves nothing that anybody would notice.
    pub fn way(&self) -> Option<Way> {
        match () {
            () if self.mean < 0.05 => None,
            () if self.turned.contains(&false) => Some(Way::Unknown),
            () if self.mean * 0.8 < self.signed => Some(Way::Longer),
            () if self.mean * 0.8 < -self.signed => Some(Way::Shorter),
            () => Some(Way::Either),
        }
    }
}

/// Knobs by what they do to one measure of one service, the strongest first.
#[derive(Clone, Debug)]
pub struct Ranking {
    /// `RTO` or `RPO`.
    pub measure: &'static str,
    /// Its name.
    pub service: String,
    /// All of them.
    pub knobs: Vec<(Axis, Effect)>,
    /// Runs that ended before the measure was known, or say nothing of their disaster.
    pub open: usize,
}

/// Of RTO and RPO of each service; `walked` has the runs of each trajectory, step by step. Writes
/// that are lost after the fault count for the RPO.
pub fn rankings(knobs: &[Axis], walked: &[Vec<Record>]) -> Vec<Ranking> {
    type Measure = (&'static str, fn(&ServiceMeasure) -> Option<Rto>);
    const MEASURES: [Measure; 2] = [
        ("RTO", |of| Some(of.rto)),
        ("RPO", |of| match of.loss {
            Some(loss) if loss.rpo_at_least => loss.rpo.map(|_| Rto::LongerThan(loss.span())),
            Some(loss) => loss.rpo.map(|_| Rto::Lasted(loss.span())),
            None => Some(Rto::Lasted(SimDuration::ZERO)),
        }),
    ];
    let rank = |service: &String, (measure, of): Measure| {
        let span = |record: &Record| {
            let found = record.services.iter().find(|one| one.name == *service);
            found.filter(|_| !record.went_unharmed()).and_then(|one| of(&one.measure))
        };
        let open = walked.iter().flatten().filter(|run| span(run).is_none_or(Rto::censored));
        let steps = |runs: &Vec<Record>| {
            trajectory(knobs.len(), runs[0].seed).into_iter().zip(runs.iter().map(span)).collect()
        };
        let effects = effects(knobs.len(), &walked.iter().map(steps).collect::<Vec<_>>());
        let mut knobs: Vec<_> = knobs.iter().cloned().zip(effects).collect();
        knobs.sort_by(|one, other| other.1.mean.total_cmp(&one.1.mean));
        Ranking { measure, service: service.clone(), knobs, open: open.count() }
    };
    let all = walked.iter().flatten().flat_map(|record| &record.services);
    let names = BTreeSet::from_iter(all.map(|service| &service.name));
    names.into_iter().flat_map(|name| MEASURES.map(|measure| rank(name, measure))).collect()
}

fn draw(seed: u64, nth: u64, below: usize) -> usize {
    let word = hash(&[seed.to_le_bytes(), nth.to_le_bytes()].concat());
    usize::try_from(word % below.max(1) as u64).unwrap_or(0)
}

/// The trajectory of a seed through so many knobs.
pub fn trajectory(knobs: usize, seed: u64) -> Vec<Step> {
    let mut order: Vec<usize> = (0..knobs).collect();
    for last in (1..knobs).rev() {
        order.swap(last, draw(seed, last as u64, last + 1));
    }
    let level = |knob: usize| draw(seed, 1 << 32 | knob as u64, LEVELS);
    let mut levels: Vec<usize> = (0..knobs).map(level).collect();
    let mut steps = vec![Step { levels: levels.clone(), turned: None }];
    for knob in order {
        levels[knob] = (levels[knob] + LEVELS / 2) % LEVELS;
        steps.push(Step { levels: levels.clone(), turned: Some(knob) });
    }
    steps
}

/// Effects by knob; `measured` has the steps of each trajectory and what each gave. A turn to or
/// from what is not known tells nothing, nor does one between two runs that the horizon has ended.
#[expect(clippy::cast_precision_loss, reason = "runs of days have some 2^50 ns")]
fn effects(knobs: usize, measured: &[Vec<(Step, Option<Rto>)>]) -> Vec<Effect> {
    let mut changes = vec![Vec::new(); knobs];
    for pair in measured.iter().flat_map(|steps| steps.windows(2)) {
        let [(before, Some(from)), (after, Some(to))] = pair else { continue };
        let is_told = !(from.censored() && to.censored());
        let Some(knob) = after.turned.filter(|_| is_told) else { continue };
        let up = before.levels[knob] < after.levels[knob];
        let seconds = |rto: &Rto| rto.span().as_nanos() as f64 / 1e9;
        let change = seconds(to) - seconds(from);
        changes[knob].push((if up { change } else { -change }, after.levels[knob] % (LEVELS / 2)));
    }
    let effect = |changes: &Vec<(f64, usize)>| {
        let mut effect = Effect::default();
        for (change, part) in changes {
            effect.mean += change.abs() / changes.len() as f64;
            effect.signed += change / changes.len() as f64;
            effect.turned[*part] = true;
        }
        effect
    };
    changes.iter().map(effect).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn of_a_known_function_the_effects_are_its_slopes() {
        let value = |levels: &[usize]| {
            let x = |knob: usize| levels[knob] as u64;
            SimDuration::from_secs(100 + 3 * x(0) - x(1))
        };
        let run = |nth| {
            let steps = trajectory(3, nth);
            assert_eq!(steps.len(), 4);
            steps
                .into_iter()
                .map(|step| {
                    let y = value(&step.levels);
                    (step, Some(Rto::Lasted(y)))
                })
                .collect()
        };
        assert_eq!(effects(3, &[run(0)])[0].way(), Some(Way::Unknown));
        let unknown = trajectory(3, 0).into_iter().map(|step| (step, None)).collect();
        let effects = effects(3, &(0..10).map(run).chain([unknown]).collect::<Vec<_>>());
        assert_eq!(effects[0].way(), Some(Way::Longer));
        let near = |a: f64, b: f64| (a - b).abs() < 1e-9;
        assert!(near(effects[0].mean, 6.0) && near(effects[0].signed, 6.0), "{effects:?}");
        assert!(near(effects[1].mean, 2.0) && near(effects[1].signed, -2.0), "{effects:?}");
        assert!(near(effects[2].mean, 0.0), "{effects:?}");
    }

    #[test]
    fn between_two_lower_bounds_of_a_loss_a_knob_has_no_effect() {
        let rpo = |rpo_at_least| {
            let run = |s| {
                let mut record = crate::runner::sample::record();
                record.services.retain(|one| one.measure.loss.is_some());
                let loss = record.services[0].measure.loss.as_mut().expect("it writes");
                (loss.rpo, loss.rpo_at_least) = (Some(SimDuration::from_secs(s)), rpo_at_least);
                loss.later = SimDuration::from_secs(s);
                record
            };
            let knob = Axis { path: "a".to_string(), values: Vec::new() };
            let ranking = rankings(&[knob], &[vec![run(10), run(17)]]).remove(1);
            (ranking.measure, ranking.open, format!("{:.0}", ranking.knobs[0].1.mean))
        };
        assert_eq!([false, true].map(rpo), [("RPO", 0, "14".into()), ("RPO", 2, "0".into())]);
    }
}
