//! `hadr assess`: from a cluster's configuration files to one screen and one report.

use std::path::{Path, PathBuf};

use clap::{Args, value_parser};
use hadr_assess::{ClusterAssessment, DEFAULT_RUNS, Request, assess};
use hadr_campaign::Evaluator;
use hadr_core::model::Registry;
use hadr_integrations::config_files;
use hadr_report::assess::{FILES, ci, dot, json, page, text};
use hadr_report::ci::TestResult;
use hadr_report::pretty;
use hadr_report::run::text::TextOptions;
use hadr_report::versions::Versions;
use hadr_scenario::{SourceSpan, Vocabulary};
use hadr_text::{Language, Phrase};

use super::assess_dr::DrArgs;
use super::campaign::{BatchArgs, step_bar};
use super::check::outer_file;
use super::ci::CiArgs;
use super::common::{Format, OutputArgs, SetArgs};
use super::compare::language;
use super::compare_targets::{RecoveryTargetArgs, warn_about_full_recovery};
use super::import::UpstreamArgs;
use super::outputs::Outputs;
use super::provisional::{Answer, Provisional};
use super::{Failure, Outcome};
use crate::Error;
use crate::cluster_input::{ClusterInput, InspectionError, inspect};
use crate::files::guard;

const EXAMPLE_FILES: [&str; 5] =
    ["core-site.xml", "hdfs-site.xml", "zoo.cfg", "workers", "topology.data"];
const EXAMPLE_NOTICE: &str =
    "This is a bundled example. For your own cluster, run: hadr assess /etc/hadoop/conf";

const EXIT_STATUS: &str = "\
Exit status, for the cluster without the suggested changes:
  0    no critical risk, and any targets are met, at least provisionally
  1    a critical risk, or a missed target (with --dr, also if no design meets the targets)
  2    invalid arguments or input
  3    inconclusive: a result is unknown or depends on a guess, a service was not tested, the files
       contradict each other, or the run was interrupted
  101  internal error (a bug in hadr)";

/// Assess a cluster from its configuration files and suggest changes
///
/// Reports single points of failure, ranked risks, and RTO, RPO and split brain under the standard
/// failures. It then searches for the smallest change that meets the targets or helps most, and
/// writes it as fragments to paste, which it has tested on a copy in memory. Your files are only
/// read.
#[derive(Args)]
#[command(after_long_help = EXIT_STATUS)]
pub(super) struct AssessArgs {
    /// Configuration folders, archives or files, or a scenario [default: a bundled example]
    #[arg(value_name = "PATH")]
    pub(super) paths: Vec<String>,

    #[command(flatten)]
    targets: RecoveryTargetArgs,

    #[command(flatten)]
    dr: DrArgs,

    #[command(flatten)]
    upstream: UpstreamArgs,

    #[command(flatten)]
    pub(super) set: SetArgs,

    /// Runs per failure [default: 10, or 3 if all of those need an operator]
    #[arg(long, value_name = "N", help_heading = "Reproduction",
          value_parser = value_parser!(u64).range(1..=1_000))]
    runs: Option<u64>,

    #[command(flatten)]
    pub(super) batch: BatchArgs,

    /// Print every note, and how many simulations the figures rest on
    #[arg(long, help_heading = "Output")]
    details: bool,

    /// Folder for report.html, assessment.json, dependencies.dot and changes/
    #[arg(long, value_name = "DIR", default_value = "reports/out/assess", help_heading = "Output")]
    pub(super) out: PathBuf,

    /// Language of report.html: en or zh
    #[arg(long, value_name = "LANGUAGE", value_parser = language, default_value = "en",
          help_heading = "Output")]
    lang: Language,

    #[command(flatten)]
    pub(super) ci: CiArgs,

    #[command(flatten)]
    pub(super) output: OutputArgs,
}

impl AssessArgs {
    pub(super) fn outputs(&self) -> Outputs {
        let fragments = config_files::FILES.iter().map(|file| file.fragment);
        self.ci.outputs().result(&self.out, &Vec::from_iter(FILES.into_iter().chain(fragments)))
    }

    fn reproduce(&self, input: &ClusterInput) -> String {
        input
            .command("assess")
            .options("--set", &self.set.sets)
            .options("--runs", self.runs)
            .option("--seed", self.batch.seed)
            .args(self.targets.targets().arguments())
            .args(self.dr.words())
            .quoted()
    }
}

pub(super) fn run(args: &AssessArgs, registry: Registry) -> Outcome {
    args.targets.check()?;
    let mut input = args.upstream.with_paths(&args.paths);
    let (reproduce, is_example) = (args.reproduce(&input), input.is_empty());
    let title = if is_example { "bundled example".to_string() } else { input.title() };
    if is_example {
        input.paths = EXAMPLE_FILES.map(|name| format!("builtin/example/{name}")).into();
    }
    let inspection = inspect(&input, &args.set.sets, Vocabulary::of(&registry));
    let inspection = inspection.and_then(|it| it.of_worst_copy().map_err(InspectionError::Load));
    let inspection = inspection.map_err(|error| Failure::BadInput(error.to_string()));
    let inspection = args.ci.report_on_error(inspection, &title, reproduce.clone())?;
    guard::check_inputs().map_err(Failure::BadInput)?;
    if inspection.source.import.is_some() && !args.output.style.quiet {
        super::preflight::warn_about_quorums(
            &title,
            &inspection.scenario,
            &Vocabulary::of(&registry),
        );
    }

    let (bar, progress) = step_bar(args.output.style.quiet);
    let provisional = Provisional::start(bar);
    let silent = Evaluator::new(&registry, &args.batch.cache.runs, args.batch.jobs);
    let request = Request {
        targets: args.targets.targets(),
        seeds: args.batch.seed..args.batch.seed + args.runs.unwrap_or(DEFAULT_RUNS),
        may_stop_early: args.runs.is_none(),
        dr: args.dr.inputs(),
        reproduce: reproduce.clone(),
    };
    let render = |assessment: &ClusterAssessment<'_>| {
        answer(args, assessment, &title, is_example, &registry)
    };
    let on_interim = |interim: &ClusterAssessment<'_>| {
        provisional.update(&text::headline(interim), render(interim));
    };
    let evaluator = Evaluator { progress: &progress, ..silent };
    let assessed = assess(&inspection, request, &evaluator, &on_interim);
    let assessed = assessed.map_err(|error| Error::of_assessment(error, &reproduce).into());
    provisional.finish();
    let assessment = args.ci.report_on_error(assessed, &title, reproduce.clone())?;

    render(&assessment).deliver()?;
    if args.output.format == Format::Json || args.output.style.quiet {
        warn_about_full_recovery(&assessment.notes, usize::MAX);
    }
    match assessment.passes() {
        Some(true) => Ok(()),
        Some(false) => Err(Failure::Status(1)),
        None => Err(Failure::Status(3)),
    }
}

fn answer(
    args: &AssessArgs,
    assessment: &ClusterAssessment<'_>,
    title: &str,
    is_example: bool,
    registry: &Registry,
) -> Answer {
    let mut document = json::document(assessment, title);
    Versions::current(registry).write_to(&mut document);
    let heading = match title {
        _ if is_example => Phrase::new(title, "内置示例"),
        "." => Phrase::new("the files in the working directory", "工作目录中的文件"),
        _ => Phrase::verbatim(title),
    };
    let page = page::page(assessment, &heading, args.lang);
    let contents = [page, pretty(&document), dot::dot(assessment)];
    let changes =
        assessment.advice.fragments.iter().map(|one| (one.path.into(), one.text.to_string()));
    let files = FILES.map(String::from).into_iter().zip(contents).chain(changes).collect();

    let is_quiet = args.output.style.quiet;
    let stdout = match args.output.format {
        Format::Json => Some(pretty(&document)),
        Format::Text if is_quiet => None,
        Format::Text => {
            let options = TextOptions { paint: args.output.paint(), details: args.details };
            let screen = text::screen(assessment, &args.out, options);
            Some(if is_example { format!("{EXAMPLE_NOTICE}\n{screen}") } else { screen })
        }
    };
    let (results, sarif) = ci_results(assessment);
    Answer { outputs: args.outputs(), files, ci: args.ci.clone(), results, sarif, stdout, is_quiet }
}

/// The test results and the SARIF log, with every risk located in a file on disk.
fn ci_results(assessment: &ClusterAssessment<'_>) -> (Vec<TestResult>, serde_json::Value) {
    let source = &assessment.inspection.source;
    let first = source.import.as_ref().and_then(|import| import.used.first());
    let first = outer_file(first.unwrap_or(&source.path));
    let mut risks = assessment.risks.clone();
    for risk in &mut risks.findings {
        let top = SourceSpan { file: first.to_string(), line: 1, column: 1, width: 1 };
        risk.at = risk.at.take().filter(|at| Path::new(&at.file).is_file()).or(Some(top));
    }
    ci::results(assessment, &risks, first)
}
