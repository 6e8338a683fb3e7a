//! Long horizon: years in which any place fails at any time, also while others are down.
//!
//! Between two episodes all is well, and nothing is simulated. A replication draws episodes of
//! every hazard and depth, and runs them from one warm design. Replications are independent, and
//! intervals come of their differences.
//!
//! Here: a replication.
//! Never here: how often anything fails (`scenario::hazards`); sums (`estimate`).
//! Modelled on: DESIGN 8; reference: Markov chains solved in `tests/it/years.rs`.

pub mod episode;
pub mod estimate;
pub mod splitting;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use self::episode::{Episode, Exposure};
use self::splitting::{Stratum, split};
use super::year::YEAR;
use crate::engine::time::SimDuration;
use crate::runner::record::ServiceRecord;
use crate::runner::{Record, Session};
use crate::scenario::Scenario;

/// So many episodes of one stratum are run in a replication, at most.
const SAMPLE_MAX: u64 = 8;

/// What an episode cost one service.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Cost {
    /// Time without it.
    pub away: SimDuration,
    /// It was not back when the run ended.
    pub at_least: bool,
    /// Acknowledged writes are gone.
    pub loses: bool,
    /// Some were not read back.
    pub unaudited: bool,
    /// Two processes served as the only one: split brain of grade 2 or 3.
    pub splits: bool,
}

/// What an episode did.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Harm {
    /// By service.
    pub costs: BTreeMap<String, Cost>,
    /// Names of properties.
    pub broken: BTreeSet<String>,
}

/// An episode that was run.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Lived {
    /// What failed.
    pub episode: Episode,
    /// Of its run.
    pub seed: u64,
    /// What it did.
    pub harm: Harm,
}

/// The strata that one seed reached.
pub type Replication = Vec<Stratum<Lived>>;

/// Draws episodes, and asks what each costs.
pub fn replicate(all: &[Exposure], seed: u64, harm: impl Fn(&Episode) -> Harm) -> Replication {
    let strata = all.iter().enumerate().flat_map(|(nth, exposure)| {
        // What happens often weighs most in the variance.
        let a_year = YEAR.as_nanos() / exposure.every().as_nanos();
        split(all, nth, a_year.isqrt().clamp(1, SAMPLE_MAX), seed)
    });
    let live = |episode| Lived { harm: harm(&episode), episode, seed };
    let run = |Stratum { exposure, depth, share, length, sample }: Stratum<Episode>| Stratum {
        exposure,
        depth,
        share,
        length,
        sample: sample.into_iter().map(live).collect(),
    };
    strata.map(run).collect()
}

/// After the last repair a design has as long to come back as it has after any disaster.
pub fn horizon(design: &Scenario, episode: &Episode) -> SimDuration {
    design.run.horizon + episode.length()
}

/// Runs an episode from a design that is warm.
pub fn harm(warm: &Session, all: &[Exposure], episode: &Episode) -> Harm {
    let mut scenario = warm.scenario().clone();
    scenario.run.horizon = horizon(&scenario, episode);
    scenario.faults.extend(episode.faults(all));
    scenario.objectives.clear();
    let Record { services, split_brain, violations, .. } =
        warm.clone().under(Arc::new(scenario)).finish();
    let cost = |ServiceRecord { name, measure, .. }| {
        let mut behind = split_brain.iter().filter(|one| one.services.contains(&name));
        let cost = Cost {
            away: measure.unavailable,
            at_least: measure.rto.censored(),
            loses: measure.loss.is_some_and(|loss| 0 < loss.lost_ops),
            unaudited: measure.loss.is_some_and(|loss| loss.rpo.is_none()),
            splits: behind.any(|one| 2 <= one.found.grade()),
        };
        (name, cost)
    };
    let broken = violations.iter().map(|one| one.property.to_string()).collect();
    Harm { costs: services.into_iter().map(cost).collect(), broken }
}
