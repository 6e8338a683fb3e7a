//! `hadr validate`: compares outages measured on a real cluster with a simulated scenario.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use hadr_campaign::compare::{Cell, Plan};
use hadr_campaign::drill::load_drill;
use hadr_campaign::shard::ShardIndex;
use hadr_campaign::validate::{Match, can_show, same_clients, validate, verdict};
use hadr_core::model::Registry;
use hadr_report::command_line::CommandLine;
use hadr_runner::objectives::Objectives;
use hadr_scenario::{Scenario, Vocabulary};

use super::campaign::{BatchArgs, Terminal};
use super::common::{Format, OutputArgs, SetArgs, print_stderr};
use super::outputs::Outputs;
use super::{Failure, Outcome};
use crate::compare::replicate::{RUNS_MAX, Replicator};
use crate::files::Disk;
use crate::load::read_scenario;

/// Compare measurements from a real cluster with the simulation
///
/// A measurement file has one CSV row or JSON object for each run of a failover drill:
///
/// {"outage_s": 2.34, "moments": {"elector/won": 0.13}, "outcomes": {"recovered": true}}
///
/// Durations are compared with the Kolmogorov-Smirnov test (5% significance over the whole table,
/// with Holm's correction), and outcomes with Fisher's exact test (1%). A measured outcome that
/// occurs in no simulated run is at best inconclusive; increase --runs to decide it. Durations far
/// outside the simulated range disagree, however few they are.
#[derive(Args)]
#[command(after_long_help = format!("{FIELDS}\n\n{EXIT_STATUS}"))]
pub(super) struct ValidateArgs {
    /// Measurement files in CSV, JSON or JSON Lines format
    #[arg(required = true)]
    measurements: Vec<String>,

    /// Scenario that models the drill; for several measurement files, a directory with NAME.toml
    /// for each NAME.csv or NAME.jsonl
    #[arg(long, value_name = "FILE")]
    pub(super) scenario: String,

    #[command(flatten)]
    pub(super) set: SetArgs,

    /// Simulated runs per scenario
    #[arg(long, value_name = "N", default_value_t = 300, help_heading = "Reproduction",
          value_parser = clap::value_parser!(u64).range(1..=RUNS_MAX))]
    runs: u64,

    #[command(flatten)]
    pub(super) batch: BatchArgs,

    /// Directory for validation.json, validation.md and the distribution plots
    #[arg(
        long,
        value_name = "DIR",
        default_value = "reports/out/validate",
        help_heading = "Output"
    )]
    pub(super) out: PathBuf,

    #[command(flatten)]
    pub(super) output: OutputArgs,
}

const FIELDS: &str = r#"Measurement fields (each optional; measured times are seconds or "never"):
  outage_s      Longest time without an acknowledged request
  clients_s     Outage per client, such as {"zk-write": [0.7, 1.9]}. Each thread
                of a workload with a `pace` counts as a client.
  moments       Time from the fault to an event from `hadr list events`.
                NAME is the first occurrence and NAME#2 the second.
  outcomes      true or false for `recovered`, `moved` (the active node
                changed), `lost` (data loss) and `exited/ROLE`
  resolution_s  Outages shorter than this were not recorded
  watched_s     Observation time: "never" on this line means "longer than this".
                Outcomes are still evaluated at the scenario's run.horizon.

CSV columns are named outage_s, resolution_s, watched_s, an outcome, an event or
clients_s.SERVICE (one for each client). Other columns are skipped."#;

const EXIT_STATUS: &str = "\
Exit status:
  0    the simulation agrees with the measurements
  1    the simulation disagrees with the measurements
  2    invalid arguments or input
  3    inconclusive: no disagreement, but too few runs to compare or no fault was injected
  101  internal error (a bug in hadr)";

const FILES: [&str; 2] = ["validation.json", "validation.md"];

impl ValidateArgs {
    pub(super) fn outputs(&self, registry: &Registry) -> Outputs {
        let result = Outputs::default().result(&self.out, &FILES);
        result.plots("plots", || self.experiment_names(registry))
    }

    /// The names of the scenarios that can be loaded.
    fn experiment_names(&self, registry: &Registry) -> Vec<String> {
        let vocabulary = Vocabulary::of(registry);
        let files = self.measurements.iter().flat_map(|file| self.scenario_of(file));
        let scenarios = files.flat_map(|file| read_scenario(&file, &self.set.sets, &vocabulary));
        scenarios.map(|scenario| scenario.name.clone()).collect()
    }

    fn reproduce(&self) -> String {
        CommandLine::new("validate")
            .args(&self.measurements)
            .option("--scenario", &self.scenario)
            .option("--runs", self.runs)
            .option("--seed", self.batch.seed)
            .options("--set", &self.set.sets)
            .quoted()
    }

    /// The scenario that corresponds to a measurement file.
    fn scenario_of(&self, measurements: &str) -> Result<String, Failure> {
        let path = Path::new(&self.scenario);
        if path.is_dir() {
            let name = Path::new(measurements).file_name().unwrap_or_default();
            return Ok(path.join(name).with_extension("toml").to_string_lossy().into_owned());
        }
        if 1 < self.measurements.len() {
            let message = "--scenario must be a directory when several measurement files are given";
            return Err(Failure::BadInput(message.to_string()));
        }
        Ok(self.scenario.clone())
    }
}

pub(super) fn run(args: &ValidateArgs, registry: Registry) -> Outcome {
    let vocabulary = Vocabulary::of(&registry);
    let (mut drills, mut scenarios): (Vec<_>, Vec<Arc<Scenario>>) = (Vec::new(), Vec::new());
    for file in &args.measurements {
        let drill = load_drill(file, &Disk, &vocabulary);
        let (drill, notes) =
            drill.map_err(|diagnostic| Failure::BadInput(diagnostic.to_string()))?;
        for note in notes.iter().filter(|_| !args.output.style.quiet) {
            print_stderr(&format!("note: {file}: {note}"));
        }
        let scenario = read_scenario(&args.scenario_of(file)?, &args.set.sets, &vocabulary)?;
        same_clients(&drill, &scenario)
            .and_then(|()| can_show(&drill, &scenario))
            .map_err(|error| Failure::BadInput(format!("{file}: {error}")))?;
        drills.push(drill);
        scenarios.push(scenario);
    }
    let cell = |scenario: &Arc<Scenario>| Cell {
        architecture: scenario.name.clone(),
        disaster: "as it is".to_string(),
        scenario: Ok(scenario.hash),
        asked: Objectives::by(scenario),
        every: None,
    };
    let plan = Plan {
        cells: scenarios.iter().map(cell).collect(),
        root: args.batch.seed,
        runs: args.runs,
    };
    let reproduce = args.reproduce();
    let terminal = Terminal::new(args.output.style.quiet);
    let replicator = Replicator {
        evaluator: terminal.evaluator(&registry, &args.batch.cache.runs, args.batch.jobs),
        scenarios: &Vec::from_iter(scenarios.iter().cloned().map(Some)),
        shard: ShardIndex::WHOLE,
        checkpoint: None,
        reproduce: reproduce.clone(),
    };
    let simulated = terminal.replicate(&replicator, plan)?;
    let cases: Vec<_> =
        drills.into_iter().zip(&scenarios).map(|(drill, scenario)| (drill, &**scenario)).collect();
    let table = validate(&cases, &simulated);

    let json = hadr_report::pretty(&hadr_report::validate::json::table(&table, &reproduce));
    let document = hadr_report::validate::table::markdown(&table, "plots");
    let mut files =
        Vec::from_iter(FILES.map(String::from).into_iter().zip([json.clone(), document]));
    for (stem, svg) in hadr_report::plots::validation(&table) {
        files.push((format!("plots/{stem}.svg"), svg));
    }
    args.outputs(&registry).write_result(&files)?;
    match args.output.format {
        Format::Json => args.output.print(&json),
        Format::Text => {
            let paint = args.output.paint();
            args.output.print(&hadr_report::validate::table::text(&table, paint, &reproduce));
            let written = args.out.display();
            args.output.print(&format!("written: {written}/validation.md, validation.json, plots"));
        }
    }
    match verdict(&table) {
        Match::Agrees | Match::Near if simulated.plan.runs == args.runs => Ok(()),
        Match::Disagrees => Err(Failure::Status(1)),
        Match::Open | Match::Agrees | Match::Near => Err(Failure::Status(3)),
    }
}
