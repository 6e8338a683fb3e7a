//! Runs the cells of a plan, and turns what can go wrong into errors for the user.

use std::sync::Arc;

use hadr_campaign::compare::{Cell, Comparison, Plan};
use hadr_campaign::shard::ShardIndex;
use hadr_campaign::{Batch, Evaluator, SavedRuns, Timelines};
use hadr_runner::{Record, check_commands};
use hadr_scenario::Scenario;

use crate::Error;
use crate::checkpoint::Checkpoint;

/// Far above any practical run count, but small enough to multiply by the cell count without
/// overflow.
pub(crate) const RUNS_MAX: u64 = 1 << 40;

/// The step under which the runs of a plan report their progress.
pub(crate) const RUNS: &str = "runs";

/// Runs the replications of a plan.
pub(crate) struct Replicator<'a> {
    pub(crate) evaluator: Evaluator<'a>,
    /// One entry per cell, which is `None` if the disaster is not applicable.
    pub(crate) scenarios: &'a [Option<Arc<Scenario>>],
    pub(crate) shard: ShardIndex,
    pub(crate) checkpoint: Option<&'a Checkpoint<Record>>,
    /// The command that reproduces the campaign.
    pub(crate) reproduce: String,
}

impl Replicator<'_> {
    /// If the evaluator is stopped, returns the replications that are complete.
    pub(crate) fn run(&self, plan: Plan, timelines: Timelines) -> Result<Comparison, Error> {
        let Replicator { evaluator, scenarios, .. } = self;
        // Report scenarios that cannot be built as bad input before the campaign starts.
        let planned = scenarios.iter().zip(&plan.cells).filter(|(_, cell)| cell.scenario.is_ok());
        for scenario in planned.filter_map(|(scenario, _)| scenario.as_ref()) {
            let refusal = || check_commands(scenario, &evaluator.registry).err();
            if let Some(reason) = evaluator.rejection(scenario).or_else(refusal) {
                return Err(Error::build(&scenario.name, reason));
            }
        }
        self.checkpoint.map(Checkpoint::begin).transpose()?;

        let names = plan.cells.clone();
        let saved = self.checkpoint.map(|checkpoint| checkpoint as &dyn SavedRuns);
        let batch = Batch { step: RUNS, scenarios, timelines, saved };
        evaluator.compare(batch, plan, self.shard).map_err(|(panicked, cell, seed)| {
            let Cell { architecture, disaster, .. } = &names[cell];
            let which = format!("{architecture} under {disaster}, seed {seed}");
            Error::from_panic(&panicked, format!("{}  # {which}", self.reproduce))
        })
    }
}
