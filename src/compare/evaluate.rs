//! Computes the statistics and the assessment of a finished grid.

use std::num::NonZeroUsize;
use std::sync::Arc;

use hadr_campaign::assessment::{Evaluation, Study};
use hadr_campaign::compare::{Comparison, Plan};
use hadr_campaign::internal::{add_runs, evaluate_sequentially};
use hadr_campaign::pool::Pool;
use hadr_core::model::Registry;
use hadr_runner::run_cache::RunCache;
use hadr_scenario::assumptions::price_list::PriceList;
use hadr_scenario::{Document, Vocabulary};

use super::grid::Grid;
use super::spec::CompareSpec;
use crate::Error;
use crate::load::read;

/// Built-in disasters to suggest, most telling first.
const SUGGESTIONS: [&str; 9] = [
    "sites/site-loss",
    "process-kill",
    "host-power-loss",
    "database/host-power-loss",
    "hms/metastore-kill",
    "membership/impalad-kill",
    "daemons/zookeeper-kill",
    "daemons/zookeeper-host",
    "daemons/tablet-server-kill",
];
const SUGGESTED_MAX: usize = 3;

/// What the evaluation of a grid needs besides its runs.
pub(crate) struct Evaluator<'a> {
    pub(crate) spec: &'a CompareSpec,
    pub(crate) prices: &'a PriceList,
    pub(crate) registry: &'a Registry,
    pub(crate) jobs: Option<NonZeroUsize>,
    pub(crate) cache: &'a RunCache,
}

impl Grid {
    /// Calls `run` for each batch of added runs.
    pub(crate) fn evaluate<E: From<Error>>(
        &self,
        comparison: &Comparison,
        Evaluator { spec, prices, registry, jobs, cache }: Evaluator<'_>,
        mut run: impl FnMut(Plan) -> Result<Comparison, E>,
    ) -> Result<Evaluation, E> {
        let study = Study {
            comparison,
            scenarios: &self.scenarios,
            commands: &self.commands,
            designs: self.designs.iter().map(|design| &design.scenario).collect(),
            disasters: &self.disasters,
            prices,
            targets: spec.targets,
            may_simulate: !spec.is_from_other_release,
            registry: Arc::new(registry.clone()),
            cache,
        };

        let extend = |comparison: &mut Comparison, wanted: &[u64]| match spec.fail_if_worse[..] {
            [] => add_runs(comparison, wanted, &mut run),
            _ => add_runs(comparison, &self.paired(wanted), &mut run),
        };
        let max_runs = spec.max_runs.filter(|_| study.may_simulate);
        let on_panic = |panicked| Error::from_panic(&panicked, spec.reproduce()).into();
        let mut evaluation =
            evaluate_sequentially(&study, &Pool::of(jobs), max_runs, extend, on_panic)?;

        if self.disasters.is_empty() && study.designs.iter().all(|one| one.is_architecture()) {
            evaluation.assessment.inject_command = Some(self.inject_command(spec, registry));
        }
        Ok(evaluation)
    }

    /// Gives the cells of each disaster equally many runs, as a baseline gate compares pairs.
    fn paired(&self, counts: &[u64]) -> Vec<u64> {
        let cells = || self.plan.cells.iter().zip(counts);
        let most = cells().map(|(cell, &own)| {
            let peers = cells().filter(|(other, _)| other.disaster == cell.disaster);
            peers.map(|(_, &count)| count).fold(own, Ord::max)
        });
        most.collect()
    }

    /// The same comparison with built-in disasters that apply to its designs.
    fn inject_command(&self, spec: &CompareSpec, registry: &Registry) -> String {
        let vocabulary = Vocabulary::of(registry);
        let applies = |file: &String| {
            let Ok(Document::Disaster(disaster)) = read(file, &[], &vocabulary) else {
                return false;
            };
            let mut designs = self.designs.iter();
            designs.any(|design| design.scenario.with_disaster(&disaster, &vocabulary).is_ok())
        };
        let files = SUGGESTIONS.map(|name| format!("builtin/disasters/{name}.toml"));
        let mut more = spec.clone();
        more.files.extend(files.into_iter().filter(applies).take(SUGGESTED_MAX));
        if more.files == spec.files {
            let fault = r#"fault=[{kind="kill",target="servers",at="10s",for="10s"}]"#;
            more.sets.push(fault.to_owned());
        }
        more.reproduce()
    }
}
