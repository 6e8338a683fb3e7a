//! Estimates annual figures from replications with the renewal-reward theorem.
//!
//! A cycle is a fault-free period plus an episode. Its mean length comes from enough samples to be
//! treated as exact. Intervals cover sampling error, not errors in the assumed rates.
#![expect(clippy::float_arithmetic, reason = "measure: weighted means")]

use std::collections::BTreeSet;

use hadr_core::engine::time::SimDuration;
pub use hadr_measure::mean::Mean;

use super::episode::Exposure;
use super::splitting::{CERTAIN, Stratum};
use super::{Cost, EpisodeRun, Replication};
use hadr_recovery::year::{YEAR, available_ppm, float, span};

/// The expected annual figures of a design.
#[derive(Clone, Debug)]
pub struct Estimate<'a> {
    /// Totals over all episodes.
    pub whole: Tally<'a>,
    /// Totals by initiating hazard, then by depth.
    pub strata: Vec<(&'a Exposure, usize, Tally<'a>)>,
}

/// The annual contribution of a set of episodes.
#[derive(Clone, Debug)]
pub struct Tally<'a> {
    /// Episodes per year.
    pub episodes: Mean,
    /// The number of episodes simulated.
    pub runs: usize,
    /// Sorted by name.
    pub services: Vec<Service<'a>>,
    /// Violated properties, sorted by name.
    pub broken: Vec<ViolatedProperty<'a>>,
}

/// A property that some episodes violate.
#[derive(Clone, Debug)]
pub struct ViolatedProperty<'a> {
    pub property: &'a str,
    /// Violating episodes per year.
    pub episodes: Mean,
    /// The violating episode with the fewest failures.
    pub simplest: &'a EpisodeRun,
}

/// The annual figures of one service.
#[derive(Clone, Debug)]
pub struct Service<'a> {
    pub name: &'a str,
    /// Annual downtime.
    pub away: SimDuration,
    /// The half-width of its 95% confidence interval.
    pub give_or_take: SimDuration,
    /// Runs that ended before recovery. If there are any, `away` is a lower bound.
    pub never_back: usize,
    /// Episodes per year that lose acknowledged writes.
    pub losses: Mean,
    /// Runs with no detected loss but an incomplete audit, which may hide further losses.
    pub unaudited: usize,
    /// Episodes per year with a split brain of grade 2 or 3.
    pub splits: Mean,
    /// The run with the greatest impact, if any had one.
    pub worst: Option<&'a EpisodeRun>,
}

impl Service<'_> {
    /// Availability in parts per million, as [lower bound, estimate, upper bound].
    pub fn available_ppm(&self) -> [u64; 3] {
        let Service { away, give_or_take, .. } = *self;
        [away + give_or_take, away, away.saturating_sub(give_or_take)].map(available_ppm)
    }
}

/// The strata of each replication, weighted by episodes per year.
type WeightedStrata<'a> = Vec<Vec<(f64, &'a Stratum<EpisodeRun>)>>;

/// Estimates annual figures from at least two replications.
pub fn estimate<'a>(exposures: &'a [Exposure], replications: &'a [Replication]) -> Estimate<'a> {
    // Episodes per nanosecond of fault-free time, then the episode time that they add.
    let rate = |of: &Stratum<EpisodeRun>| {
        float(of.share) / float(CERTAIN) / float(exposures[of.exposure].every().as_nanos())
    };
    let strata = || replications.iter().flatten();
    let episode_ratio: f64 = strata().map(|of| rate(of) * float(of.length.as_nanos())).sum();
    let fault_free_ns =
        float(YEAR.as_nanos()) / (1.0 + episode_ratio / float(replications.len() as u64));
    let runs = strata().flat_map(|of| &of.sample);
    let services = runs.flat_map(|run| run.harm.costs.keys().map(String::as_str)).collect();
    let of = |only: Option<(usize, usize)>| {
        let counts =
            |of: &&Stratum<EpisodeRun>| only.is_none_or(|only| only == (of.exposure, of.depth));
        let weigh = |one: &'a Replication| {
            one.iter().filter(counts).map(|of| (rate(of) * fault_free_ns, of)).collect()
        };
        tally(&replications.iter().map(weigh).collect(), &services)
    };
    let reached: BTreeSet<_> = strata().map(|of| (of.exposure, of.depth)).collect();
    let strata = reached.into_iter().map(|one| (&exposures[one.0], one.1, of(Some(one)))).collect();
    Estimate { whole: of(None), strata }
}

fn tally<'a>(weighted: &WeightedStrata<'a>, services: &BTreeSet<&'a str>) -> Tally<'a> {
    let per_year = |count: &dyn Fn(&EpisodeRun) -> u64| {
        let part = |(weight, stratum): &(f64, &Stratum<EpisodeRun>)| {
            weight * float(stratum.sample.iter().map(count).sum())
                / float(stratum.sample.len() as u64)
        };
        Mean::of(&weighted.iter().map(|one| one.iter().map(part).sum()).collect::<Vec<f64>>())
    };
    let runs = || weighted.iter().flatten().flat_map(|(_, stratum)| &stratum.sample);
    let service = |name: &&'a str| {
        let cost = |run: &EpisodeRun| run.harm.costs.get(*name).copied().unwrap_or_default();
        let away = per_year(&|run| cost(run).away.as_nanos());
        let impact = |Cost { away, at_least, loses, splits, .. }| (at_least, splits, loses, away);
        let affected = runs().filter(|run| impact(cost(run)) != impact(Cost::default()));
        Service {
            name,
            away: span(away.value),
            give_or_take: span(away.give_or_take),
            never_back: runs().filter(|run| cost(run).at_least).count(),
            losses: per_year(&|run| cost(run).loses.into()),
            unaudited: runs().filter(|run| cost(run).unaudited && !cost(run).loses).count(),
            splits: per_year(&|run| cost(run).splits.into()),
            worst: affected.max_by_key(|run| impact(cost(run))),
        }
    };
    let services = services.iter().map(service).collect();
    let properties = BTreeSet::from_iter(runs().flat_map(|run| &run.harm.broken));
    let broken = properties.into_iter().filter_map(|property| {
        let violates = |run: &EpisodeRun| run.harm.broken.contains(property);
        let simplest =
            runs().filter(|run| violates(run)).min_by_key(|run| run.episode.failures.len())?;
        Some(ViolatedProperty {
            property,
            episodes: per_year(&|run| violates(run).into()),
            simplest,
        })
    });
    Tally { episodes: per_year(&|_| 1), runs: runs().count(), services, broken: broken.collect() }
}
