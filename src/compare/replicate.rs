//! Runs the cells of a plan with shared warm-ups, skipping runs in the checkpoint or the cache.

use std::sync::Arc;

use hadr_campaign::compare::{Cell, Comparison, Plan, compare};
use hadr_campaign::pool::Pool;
use hadr_campaign::shard::ShardIndex;
use hadr_core::model::Registry;
use hadr_runner::run_cache::RunCache;
use hadr_runner::{Record, Session, Watch, check_commands};
use hadr_scenario::Scenario;

use crate::Error;
use crate::checkpoint::Checkpoint;

/// Far above any practical run count, but small enough to multiply by the cell count without
/// overflow.
pub(crate) const RUNS_MAX: u64 = 1 << 40;

/// Runs the replications of a plan.
pub(crate) struct Replicator<'a> {
    /// One entry per cell, which is `None` if the disaster is not applicable.
    pub(crate) scenarios: &'a [Option<Arc<Scenario>>],
    pub(crate) registry: &'a Registry,
    pub(crate) shard: ShardIndex,
    /// Keeps each run's timeline, at a cost in memory.
    pub(crate) timelines: bool,
    pub(crate) checkpoint: Option<&'a Checkpoint<Record>>,
    pub(crate) cache: &'a RunCache,
    /// The command that reproduces the campaign.
    pub(crate) reproduce: &'a str,
}

impl Replicator<'_> {
    /// If the pool is stopped, returns the replications that are complete.
    pub(crate) fn run(&self, plan: Plan, pool: &Pool<'_>) -> Result<Comparison, Error> {
        let registry = Arc::new(self.registry.clone());
        // Report scenarios that cannot be built as bad input before the campaign starts.
        let planned =
            self.scenarios.iter().zip(&plan.cells).filter(|(_, cell)| cell.scenario.is_ok());
        for scenario in planned.filter_map(|(scenario, _)| scenario.as_ref()) {
            let opened =
                Session::open(scenario.clone(), registry.clone(), plan.root, Watch::default());
            let checked = opened.and_then(|_| check_commands(scenario, &registry));
            checked.map_err(|reason| Error::build(&scenario.name, reason))?;
        }
        self.checkpoint.map(Checkpoint::begin).transpose()?;
        let names = plan.cells.clone();
        let comparison =
            self.cache.with_campaign(self.scenarios, registry, self.timelines, |runs| {
                let simulate = |cell, seed| {
                    let record = runs.simulate(cell, seed);
                    if let Some(checkpoint) = self.checkpoint {
                        checkpoint.save((cell, seed), &record.clone().without_timeline());
                    }
                    record
                };
                compare(plan, self.shard, pool, |cell, seed| {
                    self.checkpoint
                        .and_then(|checkpoint| checkpoint.finished((cell, seed)))
                        .or_else(|| runs.stored(cell, seed))
                        .unwrap_or_else(|| simulate(cell, seed))
                })
            });
        comparison.map_err(|(panicked, cell, seed)| {
            let Cell { architecture, disaster, .. } = &names[cell];
            let which = format!("{architecture} under {disaster}, seed {seed}");
            Error::from_panic(&panicked, format!("{}  # {which}", self.reproduce))
        })
    }
}
