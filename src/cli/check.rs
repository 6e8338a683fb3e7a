//! `hadr check`: checks a scenario or upstream configuration files, and simulates findings for
//! `--prove`.

use std::sync::Arc;

use clap::{Args, ValueEnum};
use hadr_campaign::pool::Pool;
use hadr_check::{CheckReport, Design, Finding, Origin, Severity};
use hadr_core::model::Registry;
use hadr_import::{Imported, Inputs, fingerprint, import_with};
use hadr_runner::{Record, Session, Watch};
use hadr_scenario::syntax::diagnostic::Diagnostic;
use hadr_scenario::{Document, FileReader, Loaded, RawSetting, Scenario, Vocabulary, load};

use super::common::{OutputStyle, SetArgs, print, print_stderr, program, quoted};
use super::files::Disk;
use super::import::UpstreamArgs;
use super::{Failure, Outcome, locations};
use crate::report;
use crate::report::check::{json as check_json, text as check_text};
use crate::report::ci::{self, TestResult};
use crate::systems::{IMPORTERS, check};

/// In which form findings are printed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum CheckFormat {
    /// Human-readable text
    Text,
    /// Versioned JSON, byte-identical for the same input
    Json,
    /// SARIF 2.1.0, for code scanning
    Sarif,
    /// GitHub Actions annotations
    Github,
}

const EXIT_STATUS: &str = "\
Exit status:
  0    no critical findings
  1    at least one critical finding
  2    invalid arguments or input
  3    inconclusive: no critical findings, but the design cannot be simulated
  101  internal error (a bug in hadr), such as a finding that --prove could not reproduce";

/// Check a cluster configuration for HA risks and suggest fixes
///
/// Reads a scenario, or the same configuration files as `hadr import`. Each finding gives the file
/// and line, what will fail and under which conditions, and the smallest change that fixes it.
#[derive(Args)]
#[command(after_long_help = EXIT_STATUS)]
pub(super) struct CheckArgs {
    /// Scenario file; omit it to check configuration files instead
    #[arg(conflicts_with_all = UpstreamArgs::ids())]
    scenario: Option<String>,

    #[command(flatten)]
    upstream: UpstreamArgs,

    #[command(flatten)]
    set: SetArgs,

    /// Confirm each finding by simulating it with and without the suggested fix
    #[arg(long)]
    prove: bool,

    /// Output format
    #[arg(long, value_enum, default_value_t = CheckFormat::Text, help_heading = "Output")]
    format: CheckFormat,

    #[command(flatten)]
    style: OutputStyle,
}

/// The scenario being checked, with the inputs needed to reload it with overrides.
struct Subject {
    path: String,
    title: String,
    imported: Option<(Inputs, Imported)>,
    sets: Vec<String>,
    vocabulary: Vocabulary,
}

/// Serves the imported scenario from memory and all other files from disk.
struct WithImported<'a>(Option<&'a str>);

const IMPORTED: &str = "imported.toml";

impl FileReader for WithImported<'_> {
    fn read(&self, path: &str) -> Result<Vec<u8>, String> {
        match self.0 {
            Some(text) if path == IMPORTED => Ok(text.as_bytes().to_vec()),
            Some(_) | None => Disk.read(path),
        }
    }
}

impl Subject {
    fn of(args: &CheckArgs, registry: &Registry) -> Result<Subject, Failure> {
        let vocabulary = Vocabulary::of(registry);
        let sets = args.set.sets.clone();
        if let Some(path) = &args.scenario {
            let (path, title) = (path.clone(), path.clone());
            return Ok(Subject { path, title, imported: None, sets, vocabulary });
        }
        let files = args.upstream.files().ok_or_else(|| {
            let message = "nothing to check: give a scenario file, or configuration files with \
                           flags such as --hdfs-site, --core-site and --zoo-cfg";
            Failure::BadInput(message.to_string())
        })?;
        let imported = import_with(IMPORTERS, &files, &Disk, &vocabulary)
            .map_err(|error| import_failure(&error, &files, args.format))?;
        let title = files.files().map(|(_, path)| path).collect::<Vec<_>>().join(", ");
        let path = IMPORTED.to_string();
        Ok(Subject { path, title, imported: Some((files, imported)), sets, vocabulary })
    }

    /// Loads the scenario with additional overrides, and returns it with its raw settings.
    fn read(&self, more: &[String]) -> Result<(Scenario, Vec<RawSetting>), String> {
        let sets = [&self.sets[..], more].concat();
        let reader =
            WithImported(self.imported.as_ref().map(|(_, imported)| imported.toml.as_str()));
        let loaded = load(&self.path, &sets, &reader, &self.vocabulary);
        match loaded.map_err(|diagnostic| diagnostic.to_string())? {
            Loaded { document: Document::Scenario(scenario), said: settings, .. } => {
                Ok((*scenario, settings))
            }
            Loaded { document: Document::Disaster(_), .. } => Err(format!(
                "{}: a disaster has no topology to check; pass a design instead",
                self.path
            )),
        }
    }

    fn check(&self) -> Result<CheckReport, Failure> {
        let (scenario, settings) = self.read(&[]).map_err(Failure::BadInput)?;
        let (settings, origin) = match &self.imported {
            None => (settings, Origin::Scenario),
            Some((_, imported)) => {
                // A cluster-wide `--set` replaces the imported value of the same key.
                let mut set: Vec<RawSetting> =
                    settings.into_iter().filter(RawSetting::is_from_cli).collect();
                let mut settings = imported.said.clone();
                let overrides = || scenario.settings.overrides.values();
                let is_for_all =
                    |set: &&RawSetting| overrides().all(|own| !own.keys.contains_key(&set.key));
                settings.retain(|written| {
                    set.iter().filter(is_for_all).all(|set| set.key != written.key)
                });
                settings.append(&mut set);
                (settings, if imported.client_only { Origin::Client } else { Origin::Upstream })
            }
        };
        Ok(check(&Design { scenario: &scenario, said: &settings, words: &self.vocabulary, origin }))
    }

    /// The command that reproduces a run.
    fn reproduce(&self, sets: &[String]) -> String {
        let word = |word: &str| word.to_string();
        let mut run = vec![word(program()), word("run"), self.path.clone()];
        for set in self.sets.iter().chain(sets) {
            run.extend([word("--set"), set.clone()]);
        }
        let Some((files, _)) = &self.imported else { return quoted(&run) };
        let mut import = with_files("import", files);
        import.extend([word("-o"), self.path.clone()]);
        format!("{} && {}", quoted(&import), quoted(&run))
    }

    /// The internal error for a finding that its reproduction scenario does not reproduce.
    fn bug(&self, finding: &Finding) -> Failure {
        let sets = finding.drill.as_ref().map_or(&[][..], |drill| &drill.sets);
        Failure::Bug(self.reproduce(sets))
    }

    /// Runs the reproduction scenarios of all findings on all cores.
    fn prove(&self, checked: &mut CheckReport, registry: &Arc<Registry>) -> Outcome {
        let run = |sets: &[String]| -> Result<Record, String> {
            let (scenario, _) = self.read(sets)?;
            let watch = Watch { story: true, ..Watch::default() };
            let session = Session::open(Arc::new(scenario), registry.clone(), 0, watch)?;
            Ok(session.finish())
        };
        let pool = Pool::of(None);
        let proofs = pool.run(checked.findings.len(), |index| checked.prove(index, &run));
        let proofs = proofs.map_err(|panicked| self.bug(&checked.findings[panicked.index]))?;
        for (finding, proof) in checked.findings.iter_mut().zip(proofs) {
            finding.proof = proof.map_err(Failure::BadInput)?;
        }
        Ok(())
    }
}

/// Builds the arguments that run `command` on `files`.
fn with_files(command: &str, files: &Inputs) -> Vec<String> {
    let profile = files.profile.iter().map(|profile| ("--profile", profile.as_str()));
    let flags = files.flags().chain(profile).flat_map(|(flag, path)| [flag, path]);
    Vec::from_iter([program(), command].into_iter().chain(flags).map(str::to_string))
}

/// Also reports an import error to CI with its line, since most such files would prevent a daemon
/// from starting.
fn import_failure(error: &Diagnostic, files: &Inputs, format: CheckFormat) -> Failure {
    let claim = Vec::from_iter([&*error.claim].into_iter().chain(error.hint.as_deref())).join("; ");
    let results = [TestResult {
        name: error.file.clone(),
        file: error.file.clone(),
        line: error.line.max(1),
        property: Some("import/refused".to_string()),
        fingerprint: fingerprint(&error.claim),
        claim,
        reproduce: quoted(&with_files("check", files)),
    }];
    match format {
        CheckFormat::Sarif => print(&report::pretty(&ci::sarif(&results))),
        CheckFormat::Github => print(&ci::annotations(&results)),
        CheckFormat::Text | CheckFormat::Json => {}
    }
    Failure::BadInput(error.to_string())
}

/// Returns critical findings that apply to the original files but not to the imported scenario,
/// which therefore behaves as if they were fixed.
pub(super) fn lost_by_import(
    imported: (Inputs, Imported),
    vocabulary: Vocabulary,
) -> Result<Vec<Finding>, Failure> {
    let (path, title, sets) = (IMPORTED.to_string(), String::new(), Vec::new());
    let subject = Subject { path, title, imported: Some(imported), sets, vocabulary };
    let (scenario, settings) = &subject.read(&[]).map_err(Failure::BadInput)?;
    let kept = check(&Design {
        scenario,
        said: settings,
        words: &subject.vocabulary,
        origin: Origin::Scenario,
    });
    let mut lost = subject.check()?.findings;
    lost.retain(|finding| finding.rule.severity == Severity::Lethal);
    lost.retain(|finding| kept.findings.iter().all(|kept| kept.rule.id != finding.rule.id));
    Ok(lost)
}

pub(super) fn run(args: &CheckArgs, registry: Registry) -> Outcome {
    let registry = Arc::new(registry);
    let subject = Subject::of(args, &registry)?;
    // Findings depend on the importer's assumptions, so print them.
    let notes = subject.imported.iter().flat_map(|(_, imported)| &imported.notes);
    notes.filter(|_| !args.style.quiet).for_each(|note| print_stderr(&format!("note: {note}")));
    let mut checked = subject.check()?;
    if args.prove {
        subject.prove(&mut checked, &registry)?;
    }
    let paint = args.style.paint();
    if matches!(args.format, CheckFormat::Sarif | CheckFormat::Github) {
        for finding in &mut checked.findings {
            finding.at = finding.at.take().and_then(|at| locations::on_disk(at, &subject.path));
        }
    }
    match args.format {
        CheckFormat::Text => args.style.print(&check_text::check(&checked, &subject.title, paint)),
        CheckFormat::Json => print(&report::pretty(&check_json::json(&checked, &subject.title))),
        CheckFormat::Sarif => print(&report::pretty(&check_json::sarif(&checked))),
        CheckFormat::Github => print(&check_json::github(&checked)),
    }
    let unproved = checked
        .findings
        .iter()
        .find(|finding| finding.proof.as_ref().is_some_and(|proof| !proof.holds()));
    if let Some(finding) = unproved {
        return Err(subject.bug(finding));
    }
    if 0 < checked.count(Severity::Lethal) {
        return Err(Failure::Status(1));
    }
    // A configuration that a model rejects usually fails on real daemons too, even if no rule
    // covers it.
    let (scenario, _) = subject.read(&[]).map_err(Failure::BadInput)?;
    if let Err(error) = Session::open(Arc::new(scenario), registry, 0, Watch::default()) {
        print_stderr(&format!("inconclusive: {error}"));
        return Err(Failure::Status(3));
    }
    Ok(())
}
