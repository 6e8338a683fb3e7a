//! Lists the files that each command may write or remove.

use std::path::{Path, PathBuf};

use hadr_assess::config_files;
use hadr_core::model::Registry;
use hadr_report::plots::file_stem;
use hadr_report::run::history;
use hadr_report::{assess, plan};
use hadr_scenario::{Scenario, Vocabulary};

use super::Command;
use super::compare::{CompareArgs, FolderArgs};
use super::fuzz::FuzzArgs;
use super::sweep::{self, SweepArgs};
use super::years::YearsArgs;
use crate::compare::grid::Grid;
use crate::files::authorship::{Content, Kind};
use crate::files::destination::resolved;
use crate::fuzz::store::{ABORTED_DIR, UNSHRUNK_DIR};
use crate::plan::inputs::read_file as read_estate_file;

#[derive(Default)]
pub(super) struct Outputs {
    pub(super) folders: Vec<PathBuf>,
    pub(super) files: Vec<(PathBuf, Kind)>,
    /// A file of the user's to which the command only adds.
    pub(super) extended: Option<PathBuf>,
}

impl Outputs {
    pub(super) fn of(command: &Command, registry: &Registry) -> Outputs {
        let mut all = Outputs::default();
        all.files.extend(command.ci().into_iter().flat_map(|ci| ci.reports()));

        match command {
            Command::Compare(CompareArgs { parts, folder: FolderArgs { out, .. }, .. })
            | Command::Sweep(SweepArgs { parts, out, .. })
            | Command::Years(YearsArgs { parts, out, .. })
                if parts.shard.is_some() =>
            {
                all.folder(out, &[&parts.file_name()]);
            }
            Command::Plan(args) => {
                all.folder(&args.out, &[plan::JSON_FILE, plan::PAGE_FILE]);
                all.file(Some(args.out.join(plan::RUNBOOK_FILE)), Kind::Runbook);
                all.folders.push(args.out.join(plan::SCENARIO_FOLDER));
                // The command reports an estate that cannot be read.
                for estate in read_estate_file(args.estate.as_deref()).iter() {
                    let paths =
                        estate.scenario_stems().map(|it| args.out.join(plan::scenario_path(it)));
                    all.files.extend(paths.map(|path| (path, Kind::PlannedScenario)));
                }
            }
            Command::Assess(args) => {
                all.folder(&args.out, &assess::FILES);
                let fragments = config_files::FILES.iter().map(|it| args.out.join(it.fragment));
                all.files.extend(fragments.map(|path| (path, Kind::Fragment)));
            }
            Command::Run(args) => {
                all.file(args.html.clone(), Kind::Html);
                all.file(args.metrics.metrics.clone(), Kind::Metrics);
                all.file(args.metrics.test_path(), Kind::AlertTest);
                if let Some(out) = &args.out {
                    all.folder(out, &[&["run.json"][..], &history::FILES].concat());
                }
            }
            Command::Compare(args) => {
                let out = &args.folder.out;
                all.folder(out, &["summary.json", "runs.csv", "manifest.json", "report.html"]);
                all.plots(&out.join("plots"), || comparison_plots(args, registry));
            }
            Command::Sweep(args) if args.screen => all.folder(&args.out, &[]),
            Command::Sweep(args) => {
                all.folder(&args.out, &sweep::FILES);
                all.plots(&args.out, || sweep_plots(args, registry));
            }
            Command::Years(args) => {
                let episodes = args.out.join("episodes");
                all.folder(&args.out, &["summary.json"]);
                all.named_by_hash(&episodes, Kind::Episode, |stem| is_hash(stem, 8));
                all.folders.push(episodes);
            }
            Command::Fuzz(args) => all.fuzz(args),
            Command::Validate(args) => {
                all.folder(&args.out, &["validation.json", "validation.md"]);
                all.plots(&args.out.join("plots"), || args.experiment_names(registry));
            }
            Command::Trace(args) => all.file(args.output.clone(), Kind::Trace),
            Command::Import(args) => all.file(args.output.clone(), Kind::Scenario),
            Command::Init(args) => all.file(args.path(), Kind::Scenario),
            // `merge` goes on to dispatch the command that its shards contain.
            Command::Merge(_)
            | Command::Replay(_)
            | Command::Check(_)
            | Command::List(_)
            | Command::Show(_)
            | Command::Schema(_)
            | Command::Completions(_)
            | Command::Man(_) => {}
        }
        all
    }

    fn file(&mut self, path: Option<PathBuf>, kind: Kind) {
        self.files.extend(path.map(|path| (path, kind)));
    }

    fn folder(&mut self, folder: &Path, names: &[&str]) {
        let kind = |name: &str| match name.rsplit('.').next() {
            Some("csv") => Kind::Csv,
            Some("dot") => Kind::Graph,
            Some("html") => Kind::Html,
            Some("json") => Kind::Json,
            Some("jsonl") => Kind::JsonLines,
            Some("md") => Kind::Markdown,
            _ => unreachable!("{name} has no kind of output"),
        };
        self.folders.push(folder.to_path_buf());
        self.files.extend(names.iter().map(|name| (folder.join(name), kind(name))));
    }

    fn fuzz(&mut self, args: &FuzzArgs) {
        let out = &args.out;
        self.folders.push(out.clone());
        self.file(args.parts.shard.map(|_| out.join(args.parts.file_name())), Kind::JsonLines);
        self.file((!args.score.is_empty()).then(|| out.join("plants.json")), Kind::Scores);
        self.extended = args.accept.as_ref().and(args.accepted.as_ref()).map(PathBuf::from);

        for folder in [out.clone(), out.join(ABORTED_DIR), out.join(UNSHRUNK_DIR)] {
            self.named_by_hash(&folder, Kind::Finding, |stem| {
                stem.rsplit_once('-').is_some_and(|(_, end)| is_hash(end, 10))
            });
        }
    }

    /// The inputs determine the names of plots, so they are loaded only if a file is at risk.
    fn plots(&mut self, folder: &Path, names: impl FnOnce() -> Vec<String>) {
        self.folders.push(folder.to_path_buf());
        let at_risk = self.occupied(folder, "svg", Kind::Plot);
        if !at_risk.is_empty() {
            let stems = Vec::from_iter(names().iter().map(|name| file_stem(name)));
            let taken = at_risk.into_iter().filter(|(_, stem)| stems.contains(stem));
            self.files.extend(taken.map(|(path, _)| (path, Kind::Plot)));
        }
    }

    /// The results determine these names, so any file with a name of that form is at risk.
    fn named_by_hash(&mut self, folder: &Path, kind: Kind, has_form: fn(&str) -> bool) {
        let taken = self.occupied(folder, "toml", kind).into_iter();
        self.files.extend(taken.filter(|(_, stem)| has_form(stem)).map(|(path, _)| (path, kind)));
    }

    /// The path and stem of each file in `folder` that `kind` must not replace, including the
    /// command's other outputs.
    fn occupied(&self, folder: &Path, extension: &str, kind: Kind) -> Vec<(PathBuf, String)> {
        let has_extension = |path: &PathBuf| path.extension().is_some_and(|it| it == extension);
        let place = resolved(folder);
        let entries = place.read_dir().into_iter().flatten().flatten().map(|entry| entry.path());
        let existing =
            entries.filter(has_extension).filter(|path| !Content::at(path).gives_way_to(kind));

        let planned = self.files.iter().map(|(path, _)| resolved(path)).filter(has_extension);
        let planned = planned.filter(|path| path.parent() == Some(&place));

        let mut all = Vec::from_iter(existing.chain(planned).filter_map(|path| {
            Some((folder.join(path.file_name()?), path.file_stem()?.to_str()?.to_string()))
        }));
        all.sort();
        all
    }
}

fn is_hash(text: &str, digits: usize) -> bool {
    text.len() == digits && text.bytes().all(|byte| byte.is_ascii_hexdigit())
}

fn per_service(scenario: &Scenario, kinds: [&str; 2]) -> impl Iterator<Item = String> {
    scenario.loads.iter().flat_map(move |load| kinds.map(|kind| format!("{kind}-{}", load.service)))
}

/// Empty if the input is invalid, which the command then reports.
fn comparison_plots(args: &CompareArgs, registry: &Registry) -> Vec<String> {
    let Ok(grid) = Grid::load(&args.spec(), registry) else { return Vec::new() };
    let names = grid.plan.cells.iter().zip(&grid.scenarios).flat_map(|(cell, scenario)| {
        let starts = scenario.iter().flat_map(|scenario| per_service(scenario, ["rto", "phases"]));
        starts.map(|start| format!("{start}-{}", cell.disaster))
    });
    names.collect()
}

fn sweep_plots(args: &SweepArgs, registry: &Registry) -> Vec<String> {
    let grid = args.spec().grid(&Vocabulary::of(registry));
    let scenarios = grid.iter().flat_map(|grid| &grid.scenarios);
    let names = scenarios.flat_map(|scenario| per_service(scenario, ["rto", "rpo"]));
    names.chain(["failovers".to_string()]).collect()
}
