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

use super::sweep::Axis;
use crate::engine::digest::hash;
use crate::engine::time::SimDuration;
use crate::runner::record::{Record, ServiceMeasure};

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
}

/// Which way a knob works.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Way {
    /// More of it is more of the measure.
    Longer,
    /// Less.
    Shorter,
    /// That depends on the others.
    Either,
}

impl Effect {
    /// `None`: it moves nothing that anybody would notice.
    pub fn way(&self) -> Option<Way> {
        match () {
            () if self.mean < 0.05 => None,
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
}

/// Of RTO and RPO of each service; `walked` has the runs of trajectories 0, 1, …, step by step.
pub fn rankings(knobs: &[Axis], walked: &[Vec<Record>]) -> Vec<Ranking> {
    type Measure = (&'static str, fn(&ServiceMeasure) -> SimDuration);
    const MEASURES: [Measure; 2] = [
        ("RTO", |of| of.rto.span()),
        ("RPO", |of| of.loss.as_ref().and_then(|loss| loss.rpo).unwrap_or_default()),
    ];
    let rank = |service: &String, (measure, of): Measure| {
        let span = |record: &Record| {
            let found = record.services.iter().find(|one| one.name == *service);
            found.map(|one| of(&one.measure)).unwrap_or_default()
        };
        let steps = |(nth, runs): (u64, &Vec<Record>)| {
            trajectory(knobs.len(), nth).into_iter().zip(runs.iter().map(span)).collect()
        };
        let effects = effects(knobs.len(), &(0..).zip(walked).map(steps).collect::<Vec<_>>());
        let mut knobs: Vec<_> = knobs.iter().cloned().zip(effects).collect();
        knobs.sort_by(|one, other| other.1.mean.total_cmp(&one.1.mean));
        Ranking { measure, service: service.clone(), knobs }
    };
    let services = walked.iter().flatten().take(1).flat_map(|record| &record.services);
    services.flat_map(|service| MEASURES.map(|measure| rank(&service.name, measure))).collect()
}

fn draw(seed: u64, nth: u64, below: usize) -> usize {
    let word = hash(&[seed.to_le_bytes(), nth.to_le_bytes()].concat());
    usize::try_from(word % below.max(1) as u64).unwrap_or(0)
}

/// The n-th trajectory through so many knobs.
pub fn trajectory(knobs: usize, nth: u64) -> Vec<Step> {
    let mut order: Vec<usize> = (0..knobs).collect();
    for last in (1..knobs).rev() {
        order.swap(last, draw(nth, last as u64, last + 1));
    }
    let level = |knob: usize| draw(nth, 1 << 32 | knob as u64, LEVELS);
    let mut levels: Vec<usize> = (0..knobs).map(level).collect();
    let mut steps = vec![Step { levels: levels.clone(), turned: None }];
    for knob in order {
        levels[knob] = (levels[knob] + LEVELS / 2) % LEVELS;
        steps.push(Step { levels: levels.clone(), turned: Some(knob) });
    }
    steps
}

/// Effects by knob; `measured` has the steps of each trajectory and what each gave.
#[expect(clippy::cast_precision_loss, reason = "runs of days have some 2^50 ns")]
fn effects(knobs: usize, measured: &[Vec<(Step, SimDuration)>]) -> Vec<Effect> {
    let mut effects = vec![Effect::default(); knobs];
    for pair in measured.iter().flat_map(|steps| steps.windows(2)) {
        let [(before, from), (after, to)] = pair else { continue };
        let Some(knob) = after.turned else { continue };
        let up = before.levels[knob] < after.levels[knob];
        let seconds = |span: &SimDuration| span.as_nanos() as f64 / 1e9;
        let change = seconds(to) - seconds(from);
        let change = if up { change } else { -change };
        effects[knob].mean += change.abs() / measured.len() as f64;
        effects[knob].signed += change / measured.len() as f64;
    }
    effects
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
                    (step, y)
                })
                .collect()
        };
        let effects = effects(3, &(0..10).map(run).collect::<Vec<_>>());
        let near = |a: f64, b: f64| (a - b).abs() < 1e-9;
        assert!(near(effects[0].mean, 6.0) && near(effects[0].signed, 6.0), "{effects:?}");
        assert!(near(effects[1].mean, 2.0) && near(effects[1].signed, -2.0), "{effects:?}");
        assert!(near(effects[2].mean, 0.0), "{effects:?}");
    }
}
