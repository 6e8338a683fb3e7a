//! Estimate: a mean year, out of replications.
//!
//! A cycle is a calm and an episode; a year has what a cycle has, times its cycles.
//! The length of a cycle is known from so many episodes that it is taken to be exact.
//!
//! Here: weights, sums, and their intervals, which come of the runs and not of the rates.
//! Never here: a draw, a run.
//! Modelled on: the renewal-reward theorem.
#![expect(clippy::float_arithmetic, reason = "measure: weighted means")]

use std::collections::BTreeSet;

use super::episode::Exposure;
use super::splitting::{CERTAIN, Stratum};
use super::{Cost, Lived, Replication};
use crate::campaign::year::{YEAR, available_ppm, float, span};
use crate::engine::time::SimDuration;
pub use crate::measure::mean::Mean;

/// A mean year of a design.
#[derive(Clone, Debug)]
pub struct Estimate<'a> {
    /// Of all episodes together.
    pub whole: Tally<'a>,
    /// By the hazard that begins them, then by depth.
    pub strata: Vec<(&'a Exposure, usize, Tally<'a>)>,
}

/// What some episodes add to a year.
#[derive(Clone, Debug)]
pub struct Tally<'a> {
    /// How many of them a year has.
    pub episodes: Mean,
    /// How many were run.
    pub runs: usize,
    /// In order of their names.
    pub services: Vec<Service<'a>>,
    /// Likewise.
    pub broken: Vec<Broken<'a>>,
}

/// A property that some episodes break.
#[derive(Clone, Debug)]
pub struct Broken<'a> {
    /// Its name.
    pub property: &'a str,
    /// How many of them a year has.
    pub episodes: Mean,
    /// The one with the fewest failures.
    pub simplest: &'a Lived,
}

/// One service in a year.
#[derive(Clone, Debug)]
pub struct Service<'a> {
    /// Its name.
    pub name: &'a str,
    /// Time without it.
    pub away: SimDuration,
    /// Half of the 95 % interval about that.
    pub give_or_take: SimDuration,
    /// Runs that ended before it was back: then it is away for longer.
    pub never_back: usize,
    /// Episodes that lose acknowledged writes.
    pub losses: Mean,
    /// Runs in which no loss was seen, and not all writes were read back: then there may be more.
    pub unaudited: usize,
    /// Episodes with split brain of grade 2 or 3.
    pub splits: Mean,
    /// The run in which it fared worst, if it noticed any.
    pub worst: Option<&'a Lived>,
}

impl Service<'_> {
    /// The share of the year with service, in millionths, between the ends of its interval.
    pub fn available_ppm(&self) -> [u64; 3] {
        let Service { away, give_or_take, .. } = *self;
        [away + give_or_take, away, away.saturating_sub(give_or_take)].map(available_ppm)
    }
}

/// Strata of each replication, with how many of their episodes a year has.
type Weighed<'a> = Vec<Vec<(f64, &'a Stratum<Lived>)>>;

/// Of two replications or more.
pub fn estimate<'a>(all: &'a [Exposure], replications: &'a [Replication]) -> Estimate<'a> {
    // Episodes in a nanosecond of calm, and the nanoseconds that they add to it.
    let rate = |of: &Stratum<Lived>| {
        float(of.share) / float(CERTAIN) / float(all[of.exposure].every().as_nanos())
    };
    let strata = || replications.iter().flatten();
    let lasting: f64 = strata().map(|of| rate(of) * float(of.length.as_nanos())).sum();
    let calm_ns = float(YEAR.as_nanos()) / (1.0 + lasting / float(replications.len() as u64));
    let runs = strata().flat_map(|of| &of.sample);
    let services = runs.flat_map(|run| run.harm.costs.keys().map(String::as_str)).collect();
    let of = |only: Option<(usize, usize)>| {
        let counts = |of: &&Stratum<Lived>| only.is_none_or(|only| only == (of.exposure, of.depth));
        let weigh = |one: &'a Replication| {
            one.iter().filter(counts).map(|of| (rate(of) * calm_ns, of)).collect()
        };
        tally(&replications.iter().map(weigh).collect(), &services)
    };
    let reached: BTreeSet<_> = strata().map(|of| (of.exposure, of.depth)).collect();
    let strata = reached.into_iter().map(|one| (&all[one.0], one.1, of(Some(one)))).collect();
    Estimate { whole: of(None), strata }
}

fn tally<'a>(weighed: &Weighed<'a>, services: &BTreeSet<&'a str>) -> Tally<'a> {
    let a_year = |count: &dyn Fn(&Lived) -> u64| {
        let part = |(weight, of): &(f64, &Stratum<Lived>)| {
            weight * float(of.sample.iter().map(count).sum()) / float(of.sample.len() as u64)
        };
        Mean::of(&weighed.iter().map(|one| one.iter().map(part).sum()).collect::<Vec<f64>>())
    };
    let runs = || weighed.iter().flatten().flat_map(|(_, of)| &of.sample);
    let service = |name: &&'a str| {
        let cost = |run: &Lived| run.harm.costs.get(*name).copied().unwrap_or_default();
        let away = a_year(&|run| cost(run).away.as_nanos());
        let harm = |Cost { away, at_least, loses, splits, .. }| (at_least, splits, loses, away);
        let noticed = runs().filter(|run| harm(cost(run)) != harm(Cost::default()));
        Service {
            name,
            away: span(away.value),
            give_or_take: span(away.give_or_take),
            never_back: runs().filter(|run| cost(run).at_least).count(),
            losses: a_year(&|run| cost(run).loses.into()),
            unaudited: runs().filter(|run| cost(run).unaudited && !cost(run).loses).count(),
            splits: a_year(&|run| cost(run).splits.into()),
            worst: noticed.max_by_key(|run| harm(cost(run))),
        }
    };
    let services = services.iter().map(service).collect();
    let properties = BTreeSet::from_iter(runs().flat_map(|run| &run.harm.broken));
    let broken = properties.into_iter().filter_map(|property| {
        let breaks = |run: &Lived| run.harm.broken.contains(property);
        let simplest =
            runs().filter(|run| breaks(run)).min_by_key(|run| run.episode.failures.len())?;
        Some(Broken { property, episodes: a_year(&|run| breaks(run).into()), simplest })
    });
    Tally { episodes: a_year(&|_| 1), runs: runs().count(), services, broken: broken.collect() }
}
