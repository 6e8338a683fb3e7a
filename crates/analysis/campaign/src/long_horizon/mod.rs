//! Simulates years of operation with random, possibly overlapping failures.
//!
//! The healthy time between episodes is skipped. Each independent replication samples episodes for
//! every hazard and depth and runs them from one warmed-up session. `tests/it/years.rs` checks the
//! results against Markov chains.

pub mod episode;
pub mod estimate;
pub mod splitting;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use hadr_core::engine::time::SimDuration;
use hadr_runner::record::ServiceRecord;
use hadr_runner::{Record, Session};
use hadr_scenario::Scenario;

use self::episode::{Episode, Exposure};
use self::splitting::{Stratum, split};
use crate::grade::Grade;
use hadr_recovery::year::YEAR;

/// The most episodes simulated per stratum and replication.
const SAMPLE_MAX: u64 = 8;

/// An episode's impact on one service.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Cost {
    /// Downtime.
    pub away: SimDuration,
    /// The service had not recovered when the run ended.
    pub at_least: bool,
    /// Acknowledged writes were lost.
    pub loses: bool,
    /// Some writes were not read back.
    pub unaudited: bool,
    /// A split brain of grade 2 or 3 occurred.
    pub splits: bool,
}

/// The impact of an episode.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct EpisodeImpact {
    /// By service.
    pub costs: BTreeMap<String, Cost>,
    /// The names of the violated properties.
    pub broken: BTreeSet<String>,
}

/// A simulated episode and its result.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct EpisodeRun {
    pub episode: Episode,
    pub seed: u64,
    pub harm: EpisodeImpact,
}

/// The strata that one seed reached.
pub type Replication = Vec<Stratum<EpisodeRun>>;

/// Samples episodes for one seed and evaluates each with the given function.
pub fn replicate(
    exposures: &[Exposure],
    seed: u64,
    evaluate: impl Fn(&Episode) -> EpisodeImpact,
) -> Replication {
    let strata = exposures.iter().enumerate().flat_map(|(nth, exposure)| {
        // Frequent hazards dominate the variance, so they get more samples.
        let per_year = YEAR.as_nanos() / exposure.every().as_nanos();
        split(exposures, nth, per_year.isqrt().clamp(1, SAMPLE_MAX), seed)
    });
    let simulate = |episode| EpisodeRun { harm: evaluate(&episode), episode, seed };
    let run = |Stratum { exposure, depth, share, length, sample }: Stratum<Episode>| Stratum {
        exposure,
        depth,
        share,
        length,
        sample: sample.into_iter().map(simulate).collect(),
    };
    strata.map(run).collect()
}

/// Extends the design's horizon so that it has its usual recovery time after the last repair.
pub fn horizon(design: &Scenario, episode: &Episode) -> SimDuration {
    design.run.horizon + episode.length()
}

/// Runs an episode from a warmed-up session.
pub fn run_episode(warm: &Session, exposures: &[Exposure], episode: &Episode) -> EpisodeImpact {
    let mut scenario = warm.scenario().clone();
    scenario.run.horizon = horizon(&scenario, episode);
    scenario.faults.extend(episode.faults(exposures));
    scenario.objectives.clear();
    let Record { services, split_brain, violations, .. } =
        warm.clone().continue_with(Arc::new(scenario)).finish();
    let cost = |ServiceRecord { name, measure, .. }| {
        let mut resources = split_brain.iter().filter(|resource| resource.services.contains(&name));
        let cost = Cost {
            away: measure.unavailable,
            at_least: measure.rto.censored(),
            loses: measure.loss.is_some_and(|loss| 0 < loss.lost_ops || loss.rpo_at_least),
            unaudited: measure.loss.is_some_and(|loss| loss.rpo.is_none()),
            splits: resources.any(|resource| Grade::of(resource.found.grade()).is_harmful()),
        };
        (name, cost)
    };
    let broken = violations.iter().map(|violation| violation.property.to_string()).collect();
    EpisodeImpact { costs: services.into_iter().map(cost).collect(), broken }
}
