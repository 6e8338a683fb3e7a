//! Drives a comparison, for the library and for the command line.
//!
//! Sampling and concluding are separate steps, because shards can take the place of the first.

use hadr_campaign::assessment::Study;
use hadr_campaign::compare::{Comparison, Plan};
use hadr_campaign::precision::Sample;
use hadr_campaign::shard::ShardIndex;
use hadr_campaign::{Assessed, Evaluator, Timelines, add_runs, assess_study};
use hadr_core::model::Registry;
use hadr_notes::{Note, NoteKind, Notes};
use hadr_report::compare::notes::of_assessment;
use hadr_report::compare::results::CompareResults;
use hadr_runner::Record;
use hadr_scenario::assumptions::price_list::PriceList;
use hadr_scenario::{Document, Vocabulary};
use hadr_text::phrase;

use super::availability::check_availability;
use super::grid::{Grid, LoadedDesign};
use super::replicate::Replicator;
use super::spec::CompareSpec;
use crate::Error;
use crate::checkpoint::Checkpoint;
use crate::load::read;

/// Above this run count, timelines are discarded and the few runs that the page shows are repeated.
const TIMELINE_RUNS_MAX: u64 = 20;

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

pub(crate) struct Driver<'a> {
    pub(super) spec: &'a CompareSpec,
    pub(super) grid: &'a Grid,
    pub(super) replicator: Replicator<'a>,
    /// Whether the HTML page will be written, which shows some timelines.
    pub(crate) has_page: bool,
}

impl<'a> Driver<'a> {
    pub(crate) fn new(
        spec: &'a CompareSpec,
        grid: &'a Grid,
        evaluator: Evaluator<'a>,
        shard: ShardIndex,
        checkpoint: Option<&'a Checkpoint<Record>>,
    ) -> Driver<'a> {
        let scenarios = &grid.scenarios;
        let reproduce = spec.reproduce();
        let replicator = Replicator { evaluator, scenarios, shard, checkpoint, reproduce };
        Driver { spec, grid, replicator, has_page: false }
    }

    /// Runs the whole grid, without the runs that targets add.
    pub(crate) fn sample(&self) -> Result<Sample, Error> {
        let registry = &self.replicator.evaluator.registry;
        self.grid.sample(self.spec, registry, |plan| self.run(plan))
    }

    /// Continues each cell with its next seeds until it has the `wanted` number of runs.
    pub(crate) fn add_runs(
        &self,
        comparison: &mut Comparison,
        wanted: &[u64],
    ) -> Result<(), Error> {
        add_runs(comparison, wanted, |plan| self.run(plan))
    }

    fn run(&self, plan: Plan) -> Result<Comparison, Error> {
        let runs = self.spec.runs.max(plan.root - self.spec.seed + plan.runs);
        let keeps_timelines = self.has_page && runs <= TIMELINE_RUNS_MAX;
        let timelines = if keeps_timelines { Timelines::KeepNew } else { Timelines::Discard };
        self.replicator.run(plan, timelines)
    }

    /// Fails with the first design that has a service down even without faults.
    pub(crate) fn check_designs(
        &self,
        runs: &Comparison,
    ) -> Result<(), (&'a LoadedDesign, Box<Error>)> {
        let Replicator { evaluator: Evaluator { registry, cache, .. }, reproduce, .. } =
            &self.replicator;
        let mut designs = self.grid.designs.iter().filter(|_| !self.spec.is_from_other_release);
        designs.try_for_each(|design| {
            check_availability(design, runs, registry, cache, reproduce)
                .map_err(|error| (design, Box::new(error)))
        })
    }

    /// Adds the runs that the targets need, and draws the conclusions.
    pub(crate) fn conclude(
        &self,
        comparison: &Comparison,
        prices: &PriceList,
    ) -> Result<CompareResults, Error> {
        let Driver { spec, grid, replicator: Replicator { evaluator, reproduce, .. }, .. } = self;
        let study = Study {
            comparison,
            scenarios: &grid.scenarios,
            designs: grid.designs.iter().map(|design| &design.scenario).collect(),
            disasters: &grid.disasters,
            prices,
            targets: spec.targets,
            may_simulate: !spec.is_from_other_release,
            registry: evaluator.registry.clone(),
            cache: evaluator.cache,
        };
        let extend = |comparison: &mut Comparison, wanted: &[u64]| match spec.fail_if_worse[..] {
            [] => self.add_runs(comparison, wanted),
            _ => self.add_runs(comparison, &grid.paired(wanted)),
        };
        let max_runs = spec.max_runs.filter(|_| study.may_simulate);
        let on_panic = |panicked| Error::from_panic(&panicked, reproduce.clone());
        let mut assessed = assess_study(&study, evaluator, max_runs, extend, on_panic)?;

        if grid.disasters.is_empty() && study.designs.iter().all(|one| one.is_architecture()) {
            assessed.assessment.inject_command = Some(grid.inject_command(spec, &study.registry));
        }
        let mut notes = Notes::of_study(&study, &assessed);
        let Assessed { assessment, reported, .. } = assessed;
        notes.extend(of_assessment(&assessment));
        let is_audited = assessment.statistics.cells.iter().any(|cell| cell.is_audited());
        if assessment.recommendation.is_some() && !is_audited {
            let text = phrase!(
                "no workload verifies its writes, so the recommendation ignores data loss",
                "没有负载校验自己的写入，因此推荐结果未考虑数据丢失",
            );
            notes.extend([Note::new(NoteKind::Risk, text)]);
        }
        Ok(CompareResults {
            notes,
            assessment,
            runs: reported,
            mode: spec.mode.name(),
            modes: grid.modes(),
            commands: grid.commands.clone(),
            reproduce: reproduce.clone(),
        })
    }
}

impl Grid {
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
