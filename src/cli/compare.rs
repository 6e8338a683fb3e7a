//! `hadr compare`: runs designs under disasters with the same seeds and writes the report
//! directory.

use std::collections::BTreeMap;
use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::sync::Arc;

use clap::{Args, value_parser};
use hadr_campaign::compare::{Cell, Comparison, Plan};
use hadr_campaign::cost::annual_cost;
use hadr_campaign::decision::{PricedDesign, decide};
use hadr_campaign::precision;
use hadr_campaign::regression::Criterion;
use hadr_campaign::summary::{Summary, summarize};
use hadr_core::engine::time::SimDuration;
use hadr_core::model::Registry;
use hadr_runner::objectives::Objectives;
use hadr_runner::{Record, check_commands};
use hadr_scenario::assumptions::prices::{PRICES, Prices};
use hadr_scenario::model::Disaster;
use hadr_scenario::{Document, Scenario, Vocabulary};

use super::campaign::{CampaignOptions, RUNS_MAX, check_fault_free_availability, replicate};
use super::checkpoint::Checkpoint;
use super::ci::CiArgs;
use super::common::{
    Format, OutputArgs, SetArgs, has_faults, print_stderr, program, quoted, read, read_assumptions,
    read_design_or_disaster, read_scenario, warn_about_keys, write_files,
};
use super::sharding::{Campaign, ShardArgs, input_hash};
use super::{Failure, Outcome, builtin, compare_gate, compare_page};
use crate::report;
use crate::report::compare::page::Language;
use crate::report::run::text::TextOptions;

/// Compare designs under disasters: RTO, RPO, split brain and cost
///
/// Runs each design under each disaster with the same seeds, prints a summary and writes an HTML
/// report. Start with `hadr compare overview`. Without arguments, it runs the family `whole`, which
/// takes an hour or more on two cores. `hadr list families` describes the built-in families.
///
/// A file with a [topology] is a design, and a file with only faults is a disaster. A design that
/// defines its own faults runs with those faults only. `--set` applies `fault` and `every` to the
/// disasters, and all other keys to the designs.
#[derive(Args)]
#[command(after_long_help = super::EXIT_STATUS_OF_DISASTERS)]
#[command(mut_arg("shard", |shard| shard.conflicts_with_all(["junit", "sarif"])))]
pub(super) struct CompareArgs {
    /// Design files, disaster files or names of built-in families
    pub(super) files: Vec<String>,

    #[command(flatten)]
    pub(super) set: SetArgs,

    /// Runs per design and disaster (`overview` defaults to 10)
    #[arg(long, value_name = "N", default_value_t = 60, help_heading = "Reproduction",
          default_value_if("files", builtin::OVERVIEW_FAMILY, "10"),
          value_parser = value_parser!(u64).range(1..=RUNS_MAX))]
    pub(super) runs: u64,

    /// Seed of the first run; further runs use the following seeds
    #[arg(long, value_name = "N", default_value_t = 0, help_heading = "Reproduction",
          value_parser = value_parser!(u64).range(..1 << 63))]
    pub(super) seed: u64,

    /// Stop before --runs once the results are this precise
    ///
    /// Each median RTO must be known to ±PERCENT (or ±0.5 s), and the rates of data loss and split
    /// brain to ±PERCENT points. Objectives and --fail-if-worse must also be decided.
    #[arg(
        long,
        value_name = "PERCENT",
        value_parser = value_parser!(u64).range(1..),
        conflicts_with = "shard",
        help_heading = "Reproduction"
    )]
    pub(super) precision: Option<u64>,

    #[command(flatten)]
    pub(super) parts: ShardArgs,

    /// Reference design to compare the others with, such as your current configuration
    #[arg(long, value_name = "FILE", help_heading = "Evaluation")]
    pub(super) baseline: Option<String>,

    /// Fail if a design is significantly worse than the baseline in any of these: rto_p50,
    /// rto_p95, rto_p99, rpo, split_brain
    #[arg(
        long,
        value_name = "MEASURES",
        value_delimiter = ',',
        value_parser = criterion,
        requires = "baseline",
        help_heading = "Evaluation"
    )]
    pub(super) fail_if_worse: Vec<Criterion>,

    /// Rank the settings of each design by their effect, in report.html. N is the number of
    /// trajectories of the sensitivity analysis (see `hadr sweep --screen`)
    #[arg(long, value_name = "N", value_parser = value_parser!(u64).range(1..=1_000),
          help_heading = "Output")]
    pub(super) screen: Option<u64>,

    /// Number of threads [default: all cores]
    #[arg(long, value_name = "N", help_heading = "Output")]
    pub(super) jobs: Option<NonZeroUsize>,

    /// Print all tables: each disaster and service, with confidence intervals and recovery phases
    #[arg(long, help_heading = "Output")]
    pub(super) details: bool,

    #[command(flatten)]
    pub(super) folder: FolderArgs,

    #[command(flatten)]
    pub(super) ci: CiArgs,

    #[command(flatten)]
    pub(super) output: OutputArgs,
}

/// What is written of a comparison, and where.
#[derive(Args)]
pub(super) struct FolderArgs {
    /// Folder for report.html, summary.json, runs.csv, manifest.json and plots
    #[arg(
        long,
        value_name = "DIR",
        default_value = "reports/out/compare",
        help_heading = "Output"
    )]
    pub(super) out: PathBuf,

    /// Language in which report.html opens: en or zh
    #[arg(long, value_name = "LANGUAGE", value_parser = language, default_value = "en",
          help_heading = "Output")]
    pub(super) lang: Language,

    /// Your prices for servers, staff, sites, links and energy (template: `hadr list prices`)
    #[arg(long, value_name = "FILE", help_heading = "Evaluation")]
    pub(super) prices: Option<String>,
}

impl FolderArgs {
    fn prices(&self) -> Result<Prices, Failure> {
        read_assumptions(self.prices.as_deref(), PRICES, Prices::read)
    }
}

fn criterion(text: &str) -> Result<Criterion, String> {
    let found = Criterion::ALL.iter().find(|(name, _)| *name == text);
    let names = || Criterion::ALL.map(|(name, _)| name).join(", ");
    found.map(|(_, criterion)| *criterion).ok_or_else(|| format!("expected one of {}", names()))
}

pub(super) fn language(text: &str) -> Result<Language, String> {
    let found = Language::ALL.into_iter().find(|language| language.code() == text);
    found.ok_or_else(|| format!("expected {}", Language::ALL.map(Language::code).join(" or ")))
}

/// Above this run count, timelines are discarded and the few runs that the report shows are
/// repeated.
const TIMELINE_RUNS_MAX: u64 = 20;

/// The name given to the `--baseline` design.
pub(super) const BASELINE: &str = "baseline";

/// The disaster name used for a design that defines its own faults.
const NO_DISASTER: &str = "as it is";

const EXAMPLE_DISASTER: &str = "builtin/disasters/process-kill.toml";

/// All design and disaster combinations, with a scenario for each applicable one.
pub(super) struct Grid {
    pub(super) cells: Vec<Cell>,
    pub(super) scenarios: Vec<Option<Arc<Scenario>>>,
    /// For each cell, the command that reproduces a run, without the seed.
    pub(super) commands: Vec<String>,
    pub(super) designs: Vec<Design>,
    pub(super) disasters: Vec<Disaster>,
}

/// A design with its source file and overrides.
pub(super) struct Design {
    pub(super) scenario: Scenario,
    pub(super) file: String,
    pub(super) set: SetArgs,
}

impl Design {
    /// The command that reproduces a run, without the seed.
    fn command(&self, under: Option<&str>) -> String {
        let mut argv = vec![program(), "run", &self.file];
        argv.extend(under.iter().flat_map(|file| ["--under", file]));
        argv.extend(self.set.sets.iter().flat_map(|set| ["--set", set]));
        quoted(&argv.into_iter().map(str::to_string).collect::<Vec<_>>())
    }
}

impl CompareArgs {
    pub(super) fn reproduce(&self) -> String {
        let mut argv = vec![program().to_string(), "compare".to_string()];
        argv.extend(self.files.iter().cloned());
        if let Some(baseline) = &self.baseline {
            argv.extend(["--baseline".to_string(), baseline.clone()]);
        }
        if !self.fail_if_worse.is_empty() {
            let names: Vec<&str> =
                self.fail_if_worse.iter().map(|criterion| criterion.name()).collect();
            argv.extend(["--fail-if-worse".to_string(), names.join(",")]);
        }
        argv.extend(["--runs".to_string(), self.runs.to_string()]);
        argv.extend(["--seed".to_string(), self.seed.to_string()]);
        if let Some(percent) = self.precision {
            argv.extend(["--precision".to_string(), percent.to_string()]);
        }
        if let Some(trajectories) = self.screen {
            argv.extend(["--screen".to_string(), trajectories.to_string()]);
        }
        for set in &self.set.sets {
            argv.extend(["--set".to_string(), set.clone()]);
        }
        if let Some(prices) = &self.folder.prices {
            argv.extend(["--prices".to_string(), prices.clone()]);
        }
        quoted(&argv)
    }

    /// Loads the files. Cells are identified by name, so duplicate names are replaced by file
    /// paths.
    fn documents(
        &self,
        files: &[String],
        vocabulary: &Vocabulary,
    ) -> Result<Vec<Document>, Failure> {
        let each = |read: &dyn Fn(&str) -> Result<Document, Failure>| {
            files.iter().map(|file| read(file)).collect::<Result<Vec<_>, _>>()
        };
        let mut documents = each(&|file| read_design_or_disaster(file, &self.set, vocabulary))?;
        if !documents.iter().any(has_faults) {
            // Without a disaster, fault overrides apply to the designs.
            documents = each(&|file| read(file, &self.set, vocabulary))?;
        }
        let mut names = Vec::from_iter(documents.iter_mut().map(|document| match document {
            Document::Scenario(scenario) => &mut scenario.name,
            Document::Disaster(disaster) => &mut disaster.name,
        }));
        let mut all = Vec::from_iter(names.iter().map(|name| (**name).clone()));
        all.extend(self.baseline.as_ref().map(|_| BASELINE.to_string()));
        for (name, file) in names.iter_mut().zip(files) {
            if 1 < all.iter().filter(|other| **other == **name).count() {
                name.clone_from(file);
            }
        }
        Ok(documents)
    }

    pub(super) fn grid(&self, registry: &Registry) -> Result<Grid, Failure> {
        let vocabulary = Vocabulary::of(registry);
        let files = builtin::expand_families(&self.files);
        let (mut designs, mut disasters) = (Vec::new(), Vec::new());
        if let Some(file) = &self.baseline {
            // The baseline is renamed because the new design may have the same name.
            let set = SetArgs::default();
            let baseline = (*read_scenario(file, &set, &vocabulary)?).clone();
            // An objective that the baseline misses must not fail the change that fixes it.
            let scenario =
                Scenario { name: BASELINE.to_string(), objectives: Vec::new(), ..baseline };
            designs.push(Design { scenario, file: file.clone(), set });
        }
        for (document, file) in self.documents(&files, &vocabulary)?.into_iter().zip(&files) {
            match document {
                Document::Scenario(scenario) => {
                    let (file, set) = (file.clone(), self.set.clone());
                    designs.push(Design { scenario: *scenario, file, set });
                }
                Document::Disaster(disaster) => disasters.push((disaster, file)),
            }
        }
        if designs.is_empty() {
            let message = "no design to compare: at least one file needs a [topology]";
            return Err(Failure::BadInput(message.to_string()));
        }
        super::compare_gate::check_outage_thresholds(&self.fail_if_worse, &designs)?;
        let (mut cells, mut scenarios, mut commands) = (Vec::new(), Vec::new(), Vec::new());
        let mut add = |design: &Design, applied: (&str, Option<SimDuration>), scenario| {
            let scenario: Result<Scenario, String> = scenario;
            let (disaster, every) = applied;
            let hash = scenario.as_ref().map(|scenario| scenario.hash);
            cells.push(Cell {
                architecture: design.scenario.name.clone(),
                disaster: disaster.to_string(),
                scenario: hash.map_err(Clone::clone),
                asked: scenario.as_ref().map(Objectives::by).unwrap_or_default(),
                every,
            });
            scenarios.push(scenario.ok().map(Arc::new));
        };
        let is_architecture = |design: &&Design| design.scenario.is_architecture();
        let is_gated = |design: &&Design| {
            !self.fail_if_worse.is_empty() || !design.scenario.objectives.is_empty()
        };
        if let Some((_, disaster)) = disasters.first()
            && let Some(Design { file, .. }) =
                designs.iter().filter(is_gated).find(|design| !is_architecture(design))
        {
            let hint = "remove its [[fault]] entries or omit the disaster";
            return Err(Failure::BadInput(format!(
                "cannot apply {disaster} to {file}, which already defines faults; {hint}"
            )));
        }
        if let Some(Design { file, .. }) = designs.iter().filter(is_gated).rfind(is_architecture)
            && disasters.is_empty()
        {
            let message =
                format!("{file}: no fault is injected; add a disaster, such as {EXAMPLE_DISASTER}");
            if !self.fail_if_worse.is_empty() {
                return Err(Failure::BadInput(message));
            }
            // Only a warning: objectives may target fault-free operation.
            print_stderr(&message);
        }
        for (disaster, file) in &disasters {
            let (mut refusal, mut is_accepted) = (None, false);
            for design in designs.iter().filter(is_architecture) {
                let under =
                    design.scenario.with_disaster(disaster, &vocabulary).and_then(|scenario| {
                        check_commands(&scenario, registry)
                            .inspect_err(|reason| refusal = Some(reason.clone()))?;
                        is_accepted = true;
                        Ok(scenario)
                    });
                add(design, (disaster.name.as_str(), disaster.every), under);
                commands.push(design.command(Some(file)));
            }
            // A command that no design accepts is an input error, not a "not applicable" result.
            if let Some(reason) = refusal.filter(|_| !is_accepted) {
                return Err(Failure::BadInput(format!("{file}: {reason}")));
            }
        }
        for design in
            designs.iter().filter(|design| !is_architecture(design) || disasters.is_empty())
        {
            add(design, (NO_DISASTER, None), Ok(design.scenario.clone()));
            commands.push(design.command(None));
        }
        let disasters = disasters.into_iter().map(|(disaster, _)| disaster).collect();
        Ok(Grid { cells, scenarios, commands, designs, disasters })
    }

    /// Runs the grid, reusing runs that an interrupted campaign saved in the output directory.
    fn resume(&self, grid: &Grid, registry: Registry) -> Result<Comparison, Failure> {
        let inputs =
            Vec::from_iter(grid.scenarios.iter().map(|one| one.as_deref().map(input_hash)));
        let checkpoint =
            Checkpoint::open(&self.folder.out, self.parts.part(), &format!("{inputs:?}"));
        self.simulate(grid, registry, Some(&checkpoint))
    }

    /// Runs the whole grid.
    pub(super) fn simulate(
        &self,
        grid: &Grid,
        registry: Registry,
        checkpoint: Option<&Checkpoint<Record>>,
    ) -> Result<Comparison, Failure> {
        let reproduce = self.reproduce();
        let (jobs, quiet) = (self.jobs, self.output.style.quiet);
        let part = self.parts.part();
        let timelines = self.parts.shard.is_none() && self.runs <= TIMELINE_RUNS_MAX;
        let options =
            CampaignOptions { part, jobs, quiet, timelines, checkpoint, reproduce: &reproduce };
        let run = |root, runs| {
            let plan = Plan { cells: grid.cells.clone(), root, runs };
            replicate(plan, &grid.scenarios, registry.clone(), &options)
        };
        let step = self.precision.map_or(self.runs, |_| precision::STEP.min(self.runs));
        let mut found = run(self.seed, step)?;
        let mut requested = step;
        while let Some(percent) = self.precision.filter(|_| found.plan.runs == requested) {
            let summary = summarize(&found);
            let is_reached = precision::is_reached(&summary, percent);
            let is_decided = || precision::is_decided(&found, &summary, &self.fail_if_worse);
            if requested == self.runs || is_reached && is_decided() {
                let is = if is_reached { "was" } else { "was not" };
                if !(is_reached && quiet) {
                    print_stderr(&format!(
                        "--precision {percent} {is} reached after {requested} runs"
                    ));
                }
                break;
            }
            let step = precision::STEP.min(self.runs - requested);
            found = found.followed_by(run(self.seed + requested, step)?);
            requested += step;
        }
        Ok(found)
    }
}

/// Versions of the models in a registry.
pub(super) fn models(registry: &Registry) -> BTreeMap<String, String> {
    let systems = registry.systems().iter();
    systems.map(|system| (system.name.to_string(), system.model_version.to_string())).collect()
}

pub(super) fn run(args: &CompareArgs, registry: Registry) -> Outcome {
    // Validate before the campaign, which may take hours.
    let prices = args.folder.prices()?;
    if let Some(role) = prices.roles().find(|role| registry.role(role).is_none()) {
        let file = args.folder.prices.as_deref().unwrap_or("built in");
        let reason = format!("{file}: unknown role \"{role}\"; see `hadr list roles`");
        return Err(Failure::BadInput(reason));
    }
    let grid = args.grid(&registry)?;
    let vocabulary = Vocabulary::of(&registry);
    if !args.output.style.quiet {
        if args.files.is_empty() && args.parts.merged.is_empty() {
            announce_full_comparison(args, &grid);
        }
        warn_about_keys(
            &Vec::from_iter(grid.designs.iter().map(|design| (&*design.file, &design.set))),
            &vocabulary,
        );
    }
    if grid.scenarios.iter().all(Option::is_none) {
        let reason = grid.cells.iter().find_map(|cell| cell.scenario.clone().err());
        let reason = reason.unwrap_or_default();
        return Err(Failure::BadInput(format!("no disaster applies to any design: {reason}")));
    }
    let campaign = Campaign {
        command: args.reproduce(),
        inputs: grid.scenarios.iter().flatten().map(|scenario| input_hash(scenario)).collect(),
        pieces: args.runs,
        registry: &registry,
        out: (&args.folder.out, &args.output.style),
    };
    let run = || Ok(args.resume(&grid, registry.clone())?.into_replications());
    let gathered = args.parts.gather(&campaign, run);
    let gathered = args.ci.report_on_error(gathered, &grid.designs[0].file, args.reproduce())?;
    let Some(replications) = gathered else { return Ok(()) };
    let plan = Plan { cells: grid.cells.clone(), root: args.seed, runs: args.runs };
    plan.check_prefix(&replications).map_err(Failure::BadInput)?;
    let comparison = Comparison::of(plan, replications);
    for design @ Design { scenario, file, .. } in &grid.designs {
        // A service that never works would be blamed on every disaster. Rerun without faults only
        // if one acknowledged nothing.
        if scenario.is_architecture() && has_idle_service(&comparison, &scenario.name) {
            let (inspect_command, reproduction) =
                (design.command(None), (args.seed, args.reproduce()));
            let serves = check_fault_free_availability(
                (scenario, file),
                &inspect_command,
                &registry,
                reproduction,
            );
            args.ci.report_on_error(serves, file, inspect_command)?;
        }
    }
    report_results(args, &grid, &comparison, registry)
}

/// Warns that `hadr compare` without arguments takes long, before the first run starts.
fn announce_full_comparison(args: &CompareArgs, grid: &Grid) {
    let runs = grid.scenarios.iter().flatten().count() as u64 * args.parts.part().size(args.runs);
    let limit = if args.precision.is_some() { "up to " } else { "" };
    print_stderr(&format!(
        "Comparing {} designs under {} disasters: {limit}{runs} runs.\n\
         For a result in about a minute, use `{} compare overview`.",
        grid.designs.len(),
        grid.disasters.len(),
        program()
    ));
}

/// Whether, in some run of the design, a service acknowledged nothing and never recovered.
fn has_idle_service(comparison: &Comparison, design: &str) -> bool {
    let cells = comparison.plan.cells.iter().zip(&comparison.records);
    let records = cells.filter(|(cell, _)| cell.architecture == design).flat_map(|(_, runs)| runs);
    let mut services = records.flat_map(|record| &record.services);
    services.any(|service| service.measure.acked == 0 && service.measure.rto.censored())
}

/// Writes the report directory, prints the results and evaluates the gates.
fn report_results(
    args: &CompareArgs,
    grid: &Grid,
    comparison: &Comparison,
    registry: Registry,
) -> Outcome {
    let prices = args.folder.prices()?;
    let offers = grid.designs.iter().map(|Design { scenario, .. }| PricedDesign {
        architecture: &scenario.name,
        bill: annual_cost(scenario, &prices),
    });
    let offers = (&*offers.collect::<Vec<_>>(), args.baseline.as_ref().map(|_| BASELINE));
    let decision = decide(comparison, &grid.commands, offers, &prices.currency);
    let summary = Summary { decision, ..summarize(comparison) };
    if summary.decision.is_none() && !summary.years.is_empty() && !args.output.style.quiet {
        print_stderr(
            "note: costs and recommendations are omitted, because the designs have no service in \
             common or no fault was injected",
        );
    }
    if summary.decision.is_some() && !summary.cells.iter().any(|cell| cell.is_audited()) {
        print_stderr(
            "note: no workload verifies its writes, so the recommendation ignores data loss",
        );
    }
    let (digest, reproduce) = (comparison.digest_of_digests(), args.reproduce());
    let plots = report::plots::plots(&summary);
    let csv = report::compare::runs_csv::runs(comparison);
    let csv = csv.map_err(|error| Failure::BadInput(format!("runs.csv: {error}")))?;
    let json = report::pretty(&report::compare::json::summary(&summary));
    let manifest = report::compare::json::manifest(comparison, &models(&registry), &reproduce);
    let found = (&summary, &manifest, comparison);
    let vocabulary = Vocabulary::of(&registry);
    let designs = compare_page::designs(grid, &registry)?;
    let page = compare_page::page(args, grid, found, (&designs, registry))?;
    let manifest = report::pretty(&manifest);
    let mut files = vec![
        ("summary.json".to_string(), json.clone().into_bytes()),
        ("runs.csv".to_string(), csv.into_bytes()),
        ("manifest.json".to_string(), manifest.into_bytes()),
        ("report.html".to_string(), page.into_bytes()),
    ];
    for plot in &plots {
        files.push((format!("plots/{}.svg", plot.name), plot.svg.clone().into_bytes()));
    }
    write_files(&args.folder.out, &files)?;
    args.parts.clear_checkpoint(&args.folder.out);
    match args.output.format {
        Format::Text => {
            let options = TextOptions { paint: args.output.paint(), details: args.details };
            let is_overview = args.files.iter().any(|file| file == builtin::OVERVIEW_FAMILY);
            args.output.print(&if is_overview && !args.details {
                report::compare::brief::render(&summary, options.paint, &reproduce)
            } else {
                report::compare::text::compare((&summary, &designs), options, digest, &reproduce)
            });
            let folder = args.folder.out.display();
            args.output
                .print(&format!("report: {folder}/report.html (data: summary.json, runs.csv)"));
        }
        Format::Json => args.output.print(&json),
    }
    compare_gate::evaluate(args, &summary, &grid.designs, &vocabulary)?;
    match summary.verdict().exit_status() {
        0 => Ok(()),
        status => Err(Failure::Status(status)),
    }
}
