//! Ranks parameters by their elementary effects (Morris 1991; Campolongo, Cariboni and Saltelli
//! 2007).
//!
//! A trajectory starts at a random point of a four-level grid and moves each parameter once by two
//! levels, in random order, under one seed. Parameters are ranked by the mean absolute change in
//! the measure.
#![expect(clippy::float_arithmetic, reason = "measure: means")]

use std::collections::BTreeSet;

use hadr_core::engine::digest::hash;
use hadr_core::engine::time::SimDuration;
use hadr_runner::record::{Record, Rto, ServiceMeasure};

use super::sweep::Axis;

/// Grid levels per parameter.
pub const LEVELS: usize = 4;

/// One point of a trajectory.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// The level of each parameter.
    pub levels: Vec<usize>,
    /// The parameter changed to reach this point. `None` at the start.
    pub turned: Option<usize>,
}

/// A parameter's effect, in seconds.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Effect {
    /// The mean absolute change.
    pub mean: f64,
    /// The mean signed change. Its magnitude is close to `mean` if the effect is monotonic.
    pub signed: f64,
    /// Whether the lower and the upper part of its range were sampled.
    sampled: [bool; LEVELS / 2],
}

/// The direction of a parameter's effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EffectDirection {
    /// Increasing it increases the measure.
    Longer,
    /// Increasing it decreases the measure.
    Shorter,
    /// The direction depends on its value or on other parameters.
    Either,
    /// Only part of its range was sampled, and a timeout can be both too short and too long.
    Unknown,
}

impl Effect {
    /// The effect's direction, or `None` if the effect is below 50 ms.
    pub fn direction(&self) -> Option<EffectDirection> {
        match () {
            () if self.mean < 0.05 => None,
            () if self.sampled.contains(&false) => Some(EffectDirection::Unknown),
            () if self.mean * 0.8 < self.signed => Some(EffectDirection::Longer),
            () if self.mean * 0.8 < -self.signed => Some(EffectDirection::Shorter),
            () => Some(EffectDirection::Either),
        }
    }
}

/// Parameters ranked by their effect on one measure of one service.
#[derive(Clone, Debug)]
pub struct Ranking {
    /// `RTO` or `RPO`.
    pub measure: &'static str,
    pub service: String,
    /// The parameters, strongest first.
    pub knobs: Vec<(Axis, Effect)>,
    /// Runs whose measure is censored or unknown, or whose fault was not injected.
    pub open: usize,
}

/// Ranks parameters by the RTO and RPO of each service. `trajectories` holds the runs in step
/// order. The RPO includes writes lost after the fault.
pub fn rankings(parameters: &[Axis], trajectories: &[Vec<Record>]) -> Vec<Ranking> {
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
            found
                .filter(|_| !record.faults_were_ineffective())
                .and_then(|service| of(&service.measure))
        };
        let open = trajectories.iter().flatten().filter(|run| span(run).is_none_or(Rto::censored));
        let steps = |runs: &Vec<Record>| {
            trajectory(parameters.len(), runs[0].seed)
                .into_iter()
                .zip(runs.iter().map(span))
                .collect()
        };
        let effects =
            effects(parameters.len(), &trajectories.iter().map(steps).collect::<Vec<_>>());
        let mut parameters: Vec<_> = parameters.iter().cloned().zip(effects).collect();
        parameters.sort_by(|one, other| other.1.mean.total_cmp(&one.1.mean));
        Ranking { measure, service: service.clone(), knobs: parameters, open: open.count() }
    };
    let all = trajectories.iter().flatten().flat_map(|record| &record.services);
    let names = BTreeSet::from_iter(all.map(|service| &service.name));
    names.into_iter().flat_map(|name| MEASURES.map(|measure| rank(name, measure))).collect()
}

fn random_below(seed: u64, nth: u64, below: usize) -> usize {
    let bits = hash(&[seed.to_le_bytes(), nth.to_le_bytes()].concat());
    usize::try_from(bits % below.max(1) as u64).unwrap_or(0)
}

/// The trajectory for a seed and a number of parameters.
pub fn trajectory(parameters: usize, seed: u64) -> Vec<Step> {
    let mut order: Vec<usize> = (0..parameters).collect();
    for last in (1..parameters).rev() {
        order.swap(last, random_below(seed, last as u64, last + 1));
    }
    let level = |parameter: usize| random_below(seed, 1 << 32 | parameter as u64, LEVELS);
    let mut levels: Vec<usize> = (0..parameters).map(level).collect();
    let mut steps = vec![Step { levels: levels.clone(), turned: None }];
    for parameter in order {
        levels[parameter] = (levels[parameter] + LEVELS / 2) % LEVELS;
        steps.push(Step { levels: levels.clone(), turned: Some(parameter) });
    }
    steps
}

/// The effect of each parameter. Steps with an unknown result or between two censored runs are
/// skipped.
#[expect(clippy::cast_precision_loss, reason = "runs of days have some 2^50 ns")]
fn effects(parameters: usize, measured: &[Vec<(Step, Option<Rto>)>]) -> Vec<Effect> {
    let mut changes = vec![Vec::new(); parameters];
    for pair in measured.iter().flat_map(|steps| steps.windows(2)) {
        let [(before, Some(from)), (after, Some(to))] = pair else { continue };
        let is_informative = !(from.censored() && to.censored());
        let Some(parameter) = after.turned.filter(|_| is_informative) else { continue };
        let up = before.levels[parameter] < after.levels[parameter];
        let seconds = |rto: &Rto| rto.span().as_nanos() as f64 / 1e9;
        let change = seconds(to) - seconds(from);
        changes[parameter]
            .push((if up { change } else { -change }, after.levels[parameter] % (LEVELS / 2)));
    }
    let effect = |changes: &Vec<(f64, usize)>| {
        let mut effect = Effect::default();
        for (change, part) in changes {
            effect.mean += change.abs() / changes.len() as f64;
            effect.signed += change / changes.len() as f64;
            effect.sampled[*part] = true;
        }
        effect
    };
    changes.iter().map(effect).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn effects_of_linear_function_are_its_slopes() {
        let value = |levels: &[usize]| {
            let x = |parameter: usize| levels[parameter] as u64;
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
        assert_eq!(effects(3, &[run(0)])[0].direction(), Some(EffectDirection::Unknown));
        let unknown = trajectory(3, 0).into_iter().map(|step| (step, None)).collect();
        let effects = effects(3, &(0..10).map(run).chain([unknown]).collect::<Vec<_>>());
        assert_eq!(effects[0].direction(), Some(EffectDirection::Longer));
        let near = |a: f64, b: f64| (a - b).abs() < 1e-9;
        assert!(near(effects[0].mean, 6.0) && near(effects[0].signed, 6.0), "{effects:?}");
        assert!(near(effects[1].mean, 2.0) && near(effects[1].signed, -2.0), "{effects:?}");
        assert!(near(effects[2].mean, 0.0), "{effects:?}");
    }

    #[test]
    fn censored_losses_give_no_effect() {
        let rpo = |rpo_at_least| {
            let run = |s| {
                let mut record = hadr_runner::sample::record();
                record.services.retain(|service| service.measure.loss.is_some());
                let loss = record.services[0].measure.loss.as_mut().expect("it writes");
                (loss.rpo, loss.rpo_at_least) = (Some(SimDuration::from_secs(s)), rpo_at_least);
                loss.later = SimDuration::from_secs(s);
                record
            };
            let parameter = Axis { path: "a".to_string(), values: Vec::new() };
            let ranking = rankings(&[parameter], &[vec![run(10), run(17)]]).remove(1);
            (ranking.measure, ranking.open, format!("{:.0}", ranking.knobs[0].1.mean))
        };
        assert_eq!([false, true].map(rpo), [("RPO", 0, "14".into()), ("RPO", 2, "0".into())]);
    }
}
