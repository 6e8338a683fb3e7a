//! `hadr sweep`: varies a design's parameters and reports their effect.

use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use hadr_campaign::compare::{Cell, Comparison, Plan};
use hadr_campaign::recovery::RecoveryModel;
use hadr_campaign::screen::{rankings, trajectory};
use hadr_campaign::shard::ShardIndex;
use hadr_campaign::summary::summarize;
use hadr_campaign::sweep::{Axis, points};
use hadr_core::model::Registry;
use hadr_oracle::Gap;
use hadr_runner::objectives::Objectives;
use hadr_runner::record::Record;
use hadr_scenario::redact::Redactor;
use hadr_scenario::syntax::plain_text::printable;
use hadr_scenario::{Document, Scenario, Vocabulary};

use super::cache::CacheArgs;
use super::campaign::{CampaignOptions, replicate, was_interrupted};
use super::common::{OutputStyle, SetArgs, print_stderr, warn_about_keys};
use super::sharding::{Campaign, ShardArgs};
use super::{Failure, Outcome, screening};
use crate::checkpoint::{Checkpoint, input_hash};
use crate::command_line::{program, quoted, redact_value};
use crate::compare::replicate::RUNS_MAX;
use crate::files::write_files;
use crate::load::{apply_disaster, is_disaster_override, read, read_first_meaning};
use crate::report;
use crate::report::hypothetical::Hypothetical;

/// Vary parameters of a design and measure their effect on RTO and RPO
///
/// One --over produces a table and a curve. A second produces a heat map, and any further ones add
/// rows to it.
///
/// --screen instead varies every numeric setting under `config` in the design across its range, and
/// ranks the settings by their effect (Morris screening). It does not evaluate objectives.
#[derive(Args)]
#[command(after_long_help = super::EXIT_STATUS_OF_DISASTERS)]
pub(super) struct SweepArgs {
    /// A design file and a disaster file, or one scenario file that defines its own faults
    #[arg(required = true, num_args = 1..=2)]
    pub(super) files: Vec<String>,

    /// Parameter to vary (repeatable): PATH=1,2,3 for a list, or PATH=5s..300s for both ends of a
    /// range and the round numbers between them
    #[arg(long, value_name = "PATH=VALUES", value_parser = Axis::parse,
          required_unless_present = "screen", conflicts_with = "screen")]
    over: Vec<Axis>,

    /// Rank the design's numeric settings by their effect on RTO and RPO
    #[arg(long)]
    pub(super) screen: bool,

    #[command(flatten)]
    pub(super) set: SetArgs,

    /// Runs per parameter combination; with --screen, the number of Morris trajectories
    #[arg(long, value_name = "N", default_value_t = 20, help_heading = "Reproduction",
          value_parser = clap::value_parser!(u64).range(1..=RUNS_MAX))]
    pub(super) runs: u64,

    /// Seed of the first run; later runs use consecutive seeds
    #[arg(long, value_name = "N", default_value_t = 0, help_heading = "Reproduction",
          value_parser = clap::value_parser!(u64).range(..1 << 63))]
    pub(super) seed: u64,

    #[command(flatten)]
    pub(super) parts: ShardArgs,

    #[command(flatten)]
    pub(super) cache: CacheArgs,

    /// Number of threads [default: all cores]
    #[arg(long, value_name = "N", help_heading = "Output")]
    jobs: Option<NonZeroUsize>,

    /// Directory for runs.csv and the plots
    #[arg(long, value_name = "DIR", default_value = "reports/out/sweep", help_heading = "Output")]
    pub(super) out: PathBuf,

    #[command(flatten)]
    pub(super) style: OutputStyle,
}

impl SweepArgs {
    pub(super) fn reproduce(&self) -> String {
        let mut argv = vec![program().to_string(), "sweep".to_string()];
        argv.extend(self.files.iter().cloned());
        for axis in &self.over {
            argv.push("--over".to_string());
            argv.push(format!("{}={}", axis.path, axis.values.join(",")));
        }
        argv.extend(self.screen.then(|| "--screen".to_string()));
        argv.extend(["--runs".to_string(), self.runs.to_string()]);
        argv.extend(["--seed".to_string(), self.seed.to_string()]);
        for set in &self.set.sets {
            argv.extend(["--set".to_string(), set.clone()]);
        }
        quoted(&argv)
    }

    /// Every value of `--over` and `--set` as an override, in the order of [`Self::reproduce`].
    pub(super) fn all_overrides(&self) -> Vec<String> {
        let varied = self.over.iter().flat_map(|Axis { path, values }| {
            values.iter().map(move |value| format!("{path}={value}"))
        });
        varied.chain(self.set.sets.iter().cloned()).collect()
    }

    /// The axes for tables and plots, without secrets.
    pub(super) fn shown_axes(&self) -> Vec<Axis> {
        let (mut axes, mut redactor) = (self.over.clone(), Redactor::default());
        for Axis { path, values } in &mut axes {
            for value in values {
                *value = printable(&redact_value(&mut redactor, path, value));
            }
        }
        axes
    }

    /// Loads the design with these overrides and applies the disaster.
    fn scenario(&self, sets: &[String], vocabulary: &Vocabulary) -> Result<Scenario, Failure> {
        let sets = [&self.set.sets[..], sets].concat();
        let (faults, others): (Vec<String>, Vec<String>) =
            sets.into_iter().partition(|set| is_disaster_override(set));
        let bad = |message: &str| Failure::BadInput(message.to_string());
        let (mut design, mut disaster) = (None, None);
        for file in &self.files {
            let is_alone = self.files.len() == 1;
            let sets = if is_alone { [&others[..], &faults].concat() } else { others.clone() };
            match read(file, &[], vocabulary)? {
                Document::Scenario(_) => match read(file, &sets, vocabulary)? {
                    Document::Scenario(scenario) => design = Some((*scenario, file)),
                    Document::Disaster(_) => {}
                },
                Document::Disaster(_) => {
                    if let Document::Disaster(read) = read(file, &faults, vocabulary)? {
                        disaster = Some(read);
                    }
                }
            }
        }
        let (design, file) =
            design.ok_or_else(|| bad("no design given; one file must have a [topology]"))?;
        match disaster {
            Some(disaster) => {
                let first = || read_first_meaning(file, &others, vocabulary);
                apply_disaster(&design, &disaster, vocabulary, first).map_err(|reason| bad(&reason))
            }
            None if self.files.len() == 2 => {
                Err(bad("both files are designs; use `hadr compare` to compare designs"))
            }
            None => Ok(design),
        }
    }

    fn campaign<'a>(&'a self, inputs: Vec<u64>, registry: &'a Registry) -> Campaign<'a> {
        let out = (&*self.out, &self.style);
        Campaign { command: self.reproduce(), inputs, pieces: self.runs, registry, out }
    }

    fn plan(
        &self,
        scenarios: &[(String, Scenario)],
        (base_seed, runs): (u64, u64),
        vocabulary: &Vocabulary,
    ) -> Plan {
        let disaster = self.files.iter().find(|file| is_disaster(file, vocabulary));
        let disaster = disaster.map_or("as it is", |file| {
            let stem = file.rsplit('/').next().unwrap_or(file);
            stem.strip_suffix(".toml").unwrap_or(stem)
        });
        let cell = |(name, scenario): &(String, Scenario)| Cell {
            architecture: name.clone(),
            disaster: disaster.to_string(),
            scenario: Ok(scenario.hash),
            asked: Objectives::by(scenario),
            every: None,
        };
        Plan { cells: scenarios.iter().map(cell).collect(), root: base_seed, runs }
    }

    fn simulate(
        &self,
        scenarios: Vec<(String, Scenario)>,
        (plan, part): (Plan, ShardIndex),
        checkpoint: &Checkpoint<Record>,
        registry: &Registry,
    ) -> Result<Vec<Vec<Record>>, Failure> {
        let all: Vec<_> =
            scenarios.into_iter().map(|(_, scenario)| Some(Arc::new(scenario))).collect();
        let reproduce = self.reproduce();
        let (jobs, quiet) = (self.jobs, self.style.quiet);
        let reproduce = &reproduce;
        let options = CampaignOptions {
            part,
            jobs,
            quiet,
            timelines: false,
            checkpoint: Some(checkpoint),
            cache: &self.cache.runs,
            reproduce,
        };
        let mut comparison = replicate(plan, &all, registry, &options)?;
        for (scenario, records) in all.iter().flatten().zip(&mut comparison.records) {
            let model =
                RecoveryModel::new(scenario, &scenario.faults, &Default::default(), registry);
            records.iter_mut().for_each(|record| model.extend(record, &Objectives::by(scenario)));
        }
        Ok(comparison.into_replications())
    }

    /// The label and scenario of each parameter combination.
    pub(super) fn grid(&self, vocabulary: &Vocabulary) -> Result<Vec<(String, Scenario)>, Failure> {
        let points = points(&self.over).map_err(Failure::BadInput)?;
        let is_set = |axis: &&Axis| {
            let mut paths = self.set.sets.iter().filter_map(|set| set.split('=').next());
            paths.any(|path| axis.varies(path.trim()))
        };
        if let Some(Axis { path, .. }) = self.over.iter().find(is_set) {
            let reason = format!("{path} is given to both --set and --over; remove one of them");
            return Err(Failure::BadInput(reason));
        }
        let mut scenarios = Vec::new();
        for (point, name) in points.iter().zip(Axis::joint(&self.shown_axes()).values) {
            let chosen = self.over.iter().zip(point);
            let sets: Vec<String> =
                chosen.map(|(axis, at)| format!("{}={}", axis.path, axis.values[*at])).collect();
            scenarios.push((name, self.scenario(&sets, vocabulary)?));
        }
        Ok(scenarios)
    }

    fn run_grid(&self, registry: &Registry, vocabulary: &Vocabulary) -> Outcome {
        let scenarios = self.grid(vocabulary)?;
        let campaign = self.campaign(
            scenarios.iter().map(|(_, scenario)| input_hash(scenario)).collect(),
            registry,
        );
        let plan = self.plan(&scenarios, (self.seed, self.runs), vocabulary);
        let hypothetical = Hypothetical::among(&scenarios, registry);
        let run = |checkpoint: &_| {
            self.simulate(scenarios, (plan.clone(), self.parts.part()), checkpoint, registry)
        };
        let Some(replications) = self.parts.resume(&campaign, run)? else { return Ok(()) };
        plan.check_prefix(&replications).map_err(Failure::BadInput)?;
        let comparison = Comparison::of(plan, replications);
        let summary = summarize(&comparison);
        let csv = self.parts.runs_csv(&comparison, &hypothetical)?;
        let mut files = vec![("runs.csv".to_string(), csv.into_bytes())];
        for (name, svg) in report::plots::sweep(&summary, &self.shown_axes()) {
            files.push((format!("{name}.svg"), hypothetical.label_plot(svg).into_bytes()));
        }
        write_files(&self.out, &files)?;
        self.parts.clear_checkpoint();
        warn_about_stale_plots(&self.out, &files);
        if files.len() == 1 && !self.style.quiet {
            print_stderr(
                "no plots written: all durations are 0, or there are too few runs for a \
                 confidence interval",
            );
        }
        let names: Vec<&str> = self.over.iter().map(Axis::name).collect();
        let marked = hypothetical.marked_summary(&summary);
        self.style.print(&report::sweep::table(&marked, &names, self.style.paint()));
        let points = comparison.plan.cells.iter().map(|cell| cell.architecture.as_str());
        if let Some(table) =
            report::sweep_downtime::table(points, &comparison.records, self.style.paint())
        {
            self.style.print(&table);
        }
        hypothetical.footnote(self.style.paint()).inspect(|line| self.style.print(line));
        for (cell, runs) in comparison.plan.cells.iter().zip(&comparison.records) {
            self.print_violations(&cell.architecture, runs.iter());
        }
        self.style.print(&format!("reproduce: {}", self.reproduce()));
        let written: Vec<&str> = files.iter().map(|(name, _)| name.as_str()).collect();
        self.style.print(&format!("written to {}: {}", self.out.display(), written.join(", ")));
        self.style.end_with(&summary.verdict(), &self.reproduce())?;
        check_conclusive(comparison.records.iter().flatten())
    }

    fn print_violations<'a>(&self, point: &str, runs: impl Iterator<Item = &'a Record>) {
        if let Some(line) = report::sweep::violations(point, runs, self.style.paint()) {
            self.style.print(&line);
        }
    }

    /// Runs every step of this shard's screening trajectories.
    fn run_trajectories(
        &self,
        parameters: &[Axis],
        checkpoint: &Checkpoint<Record>,
        registry: &Registry,
        vocabulary: &Vocabulary,
    ) -> Result<Vec<Vec<Record>>, Failure> {
        let mut trajectories = Vec::new();
        for nth in self.parts.part().numbers(self.runs).take_while(|_| !was_interrupted()) {
            let mut scenarios = Vec::new();
            for step in trajectory(parameters.len(), self.seed + nth) {
                scenarios.push((String::new(), self.scenario(&step.sets(parameters), vocabulary)?));
            }
            let plan = self.plan(&scenarios, (self.seed + nth, 1), vocabulary);
            trajectories.extend(self.simulate(
                scenarios,
                (plan, ShardIndex::WHOLE),
                checkpoint,
                registry,
            )?);
        }
        Ok(trajectories)
    }

    fn rank(&self, registry: &Registry, vocabulary: &Vocabulary) -> Outcome {
        let varied = |sets: &[String]| self.scenario(sets, vocabulary);
        let design = varied(&[])?;
        let file = self.files.iter().find(|file| !is_disaster(file, vocabulary));
        let file = file.expect("a design was read");
        let parameters =
            screening::parameters((file, &self.set.sets), &varied, (registry, vocabulary))?;
        if parameters.is_empty() {
            let message = "nothing to screen: the design has no numeric setting under `config` \
                           that can be varied; add one with --set, or use --over";
            return Err(Failure::BadInput(message.to_string()));
        }
        let campaign = self.campaign(vec![input_hash(&design)], registry);
        let trajectories = self.parts.resume(&campaign, |checkpoint: &_| {
            self.run_trajectories(&parameters, checkpoint, registry, vocabulary)
        })?;
        let Some(trajectories) = trajectories else { return Ok(()) };
        let warning = Hypothetical::of(&design, registry).warning(self.style.paint());
        let steps = vec![(String::new(), design); parameters.len() + 1];
        self.plan(&steps, (self.seed, self.runs), vocabulary)
            .check_prefix(&trajectories)
            .map_err(Failure::BadInput)?;
        for ranking in rankings(&parameters, &trajectories) {
            self.style.print(&report::sweep::ranking(&ranking, self.style.paint()));
        }
        warning.inspect(|line| self.style.print(line));
        self.print_violations("all combinations", trajectories.iter().flatten());
        self.style.print(&format!("reproduce: {}", self.reproduce()));
        self.parts.clear_checkpoint();
        check_conclusive(trajectories.iter().flatten())
    }
}

/// Fails as inconclusive if the sweep was interrupted, a fault was not injected or a checker
/// reached its limit.
fn check_conclusive<'a>(runs: impl Iterator<Item = &'a Record> + Clone) -> Outcome {
    if was_interrupted() {
        return Err(Failure::Status(3));
    }
    if runs.clone().any(Record::faults_were_ineffective) {
        print_stderr(&format!("inconclusive: in some runs {}", Record::INEFFECTIVE_FAULTS));
        return Err(Failure::Status(3));
    }
    // The tables already show the other reasons.
    let is_unreported =
        |gap: &&Gap| matches!(gap, Gap::FaultNeverStruck { .. } | Gap::CheckerGaveUp { .. });
    if let Some(gap) = runs.flat_map(|run| &run.gaps).find(is_unreported) {
        print_stderr(&format!("inconclusive: in some runs {gap}"));
        return Err(Failure::Status(3));
    }
    Ok(())
}

fn is_disaster(file: &str, vocabulary: &Vocabulary) -> bool {
    matches!(read(file, &[], vocabulary), Ok(Document::Disaster(_)))
}

pub(super) fn run(args: &SweepArgs, registry: &Registry) -> Outcome {
    let vocabulary = Vocabulary::of(registry);
    if !args.style.quiet {
        let first = |axis: &Axis| Some(format!("{}={}", axis.path, axis.values.first()?));
        let varied = args.over.iter().filter_map(first);
        let sets = Vec::from_iter(args.set.sets.iter().cloned().chain(varied));
        warn_about_keys(
            &Vec::from_iter(args.files.iter().map(|file| (&**file, &*sets))),
            &vocabulary,
        );
        if args.scenario(&[], &vocabulary).is_ok_and(|design| design.is_architecture()) {
            print_stderr(
                "warning: these runs inject no faults; add a disaster file after the design",
            );
        }
    }
    if args.screen {
        args.rank(registry, &vocabulary)
    } else {
        args.run_grid(registry, &vocabulary)
    }
}

/// Warns about other plots in the folder, which could be mistaken for current results.
fn warn_about_stale_plots(folder: &Path, written: &[(String, Vec<u8>)]) {
    let entries = std::fs::read_dir(folder).into_iter().flatten().flatten();
    let mut older =
        Vec::from_iter(entries.filter_map(|entry| entry.file_name().into_string().ok()));
    older.retain(|name| name.ends_with(".svg") && written.iter().all(|(new, _)| new != name));
    older.sort();
    if !older.is_empty() {
        print_stderr(&format!(
            "warning: {} also contains plots that are not from this sweep: {}",
            folder.display(),
            older.join(", ")
        ));
    }
}
