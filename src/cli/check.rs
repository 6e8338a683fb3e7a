//! Check: the flags of `hadr check`, and the forms in which it prints.
//!
//! Here: a scenario or the operator's own files, made a design; runs for `--prove`.
//! Never here: a rule.
//! Modelled on: DESIGN 6; clippy's command line.

use std::sync::Arc;

use clap::{Args, ValueEnum};

use super::common::{OutputStyle, SetArgs, complain, print, program, quoted};
use super::files::Disk;
use super::import::UpstreamArgs;
use super::{Failure, Outcome, lines};
use crate::campaign::pool::Pool;
use crate::check::{Checked, Design, Finding, Origin, Severity, check};
use crate::report::told::{self, Told};
use crate::report::{self, check_json, check_text};
use crate::runner::{Record, Session, Watch};
use crate::scenario::complaint::Complaint;
use crate::scenario::import::{Files, Imported, fingerprint, import};
use crate::scenario::{Document, FileReader, Loaded, Said, Scenario, Vocabulary, load};
use crate::systems::Registry;

/// In which form findings are printed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Form {
    /// Human-readable text
    Text,
    /// Versioned JSON, byte-identical for the same input
    Json,
    /// SARIF 2.1.0, for code scanning
    Sarif,
    /// GitHub Actions annotations
    Github,
}

/// What stands for a scenario.
const FILES: [&str; 11] = [
    "env_file",
    "hdfs_site",
    "hive_site",
    "core_site",
    "zoo_cfg",
    "my_cnf",
    "patroni_yml",
    "orchestrator_conf",
    "haproxy_cfg",
    "keepalived_conf",
    "impala_flags",
];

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
    #[arg(required_unless_present_any = FILES, conflicts_with_all = FILES)]
    #[arg(conflicts_with_all = ["hosts", "profile"])]
    scenario: Option<String>,

    #[command(flatten)]
    upstream: UpstreamArgs,

    #[command(flatten)]
    set: SetArgs,

    /// Confirm each finding by simulating it with and without the suggested fix
    #[arg(long)]
    prove: bool,

    /// Output format
    #[arg(long, value_enum, default_value_t = Form::Text, help_heading = "Output")]
    format: Form,

    #[command(flatten)]
    style: OutputStyle,
}

/// What is checked: a scenario, and how it is read again with something set over it.
struct Subject {
    path: String,
    title: String,
    imported: Option<(Files, Imported)>,
    sets: Vec<String>,
    words: Vocabulary,
}

/// An imported scenario has no file; everything else has.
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
        let words = Vocabulary::of(registry);
        let sets = args.set.sets.clone();
        if let Some(path) = &args.scenario {
            let (path, title) = (path.clone(), path.clone());
            return Ok(Subject { path, title, imported: None, sets, words });
        }
        let files = args.upstream.files().unwrap_or_default();
        let imported =
            import(&files, &Disk, &words).map_err(|why| refused(&why, &files, args.format))?;
        let all = files.flags().into_iter().filter(|(flag, _)| *flag != "--hosts");
        let title = all.map(|(_, path)| path).collect::<Vec<_>>().join(", ");
        let path = IMPORTED.to_string();
        Ok(Subject { path, title, imported: Some((files, imported)), sets, words })
    }

    /// The scenario with more set over it, and what was written in it.
    fn read(&self, more: &[String]) -> Result<(Scenario, Vec<Said>), String> {
        let sets = [&self.sets[..], more].concat();
        let reader = WithImported(self.imported.as_ref().map(|(_, one)| one.toml.as_str()));
        let loaded = load(&self.path, &sets, &reader, &self.words);
        match loaded.map_err(|complaint| complaint.to_string())? {
            Loaded { document: Document::Scenario(scenario), said, .. } => Ok((*scenario, said)),
            Loaded { document: Document::Disaster(_), .. } => Err(format!(
                "{}: a disaster has no topology to check; pass a design instead",
                self.path
            )),
        }
    }

    fn check(&self) -> Result<Checked, Failure> {
        let (scenario, said) = self.read(&[]).map_err(Failure::BadInput)?;
        let (said, origin) = match &self.imported {
            None => (said, Origin::Scenario),
            Some((_, imported)) => {
                // What is set for all takes the place of what the files say under its key.
                let mut set: Vec<Said> = said.into_iter().filter(Said::is_set).collect();
                let mut said = imported.said.clone();
                let overrides = || scenario.settings.overrides.values();
                let is_for_all =
                    |set: &&Said| overrides().all(|own| !own.keys.contains_key(&set.key));
                said.retain(|written| {
                    set.iter().filter(is_for_all).all(|set| set.key != written.key)
                });
                said.append(&mut set);
                (said, if imported.client_only { Origin::Client } else { Origin::Upstream })
            }
        };
        Ok(check(&Design { scenario: &scenario, said: &said, words: &self.words, origin }))
    }

    /// The line that repeats a run.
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

    /// A finding that its own scenario does not show.
    fn bug(&self, finding: &Finding) -> Failure {
        let sets = finding.drill.as_ref().map_or(&[][..], |drill| &drill.sets);
        Failure::Bug(self.reproduce(sets))
    }

    /// Runs the drills of all findings, on all cores.
    fn prove(&self, checked: &mut Checked, registry: &Arc<Registry>) -> Outcome {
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

/// The words of a command that reads these.
fn with_files(command: &str, files: &Files) -> Vec<String> {
    let profile = files.profile.iter().map(|profile| ("--profile", profile.as_str()));
    let flags = files.flags().into_iter().chain(profile).flat_map(|(flag, path)| [flag, path]);
    Vec::from_iter([program(), command].into_iter().chain(flags).map(str::to_string))
}

/// Files that cannot be imported are marked at their line too: most start no daemon.
fn refused(why: &Complaint, files: &Files, format: Form) -> Failure {
    let claim = Vec::from_iter([&*why.claim].into_iter().chain(why.hint.as_deref())).join("; ");
    let told = [Told {
        name: why.file.clone(),
        file: why.file.clone(),
        line: why.line.max(1),
        property: Some("import/refused".to_string()),
        fingerprint: fingerprint(&why.claim),
        claim,
        reproduce: quoted(&with_files("check", files)),
    }];
    match format {
        Form::Sarif => print(&report::pretty(&told::sarif(&told))),
        Form::Github => print(&told::annotations(&told)),
        Form::Text | Form::Json => {}
    }
    Failure::BadInput(why.to_string())
}

/// What is lethal in some files and not in their scenario, which runs as if it were mended.
pub(super) fn lost_by_import(
    imported: (Files, Imported),
    words: Vocabulary,
) -> Result<Vec<Finding>, Failure> {
    let (path, title, sets) = (IMPORTED.to_string(), String::new(), Vec::new());
    let subject = Subject { path, title, imported: Some(imported), sets, words };
    let (scenario, said) = &subject.read(&[]).map_err(Failure::BadInput)?;
    let kept = check(&Design { scenario, said, words: &subject.words, origin: Origin::Scenario });
    let mut lost = subject.check()?.findings;
    lost.retain(|one| one.rule.severity == Severity::Lethal);
    lost.retain(|one| kept.findings.iter().all(|kept| kept.rule.id != one.rule.id));
    Ok(lost)
}

pub(super) fn run(args: &CheckArgs, registry: Registry) -> Outcome {
    let registry = Arc::new(registry);
    let subject = Subject::of(args, &registry)?;
    // Findings rest on what was assumed of the files.
    let notes = subject.imported.iter().flat_map(|(_, imported)| &imported.notes);
    notes.filter(|_| !args.style.quiet).for_each(|note| complain(&format!("note: {note}")));
    let mut checked = subject.check()?;
    if args.prove {
        subject.prove(&mut checked, &registry)?;
    }
    let paint = args.style.paint();
    if matches!(args.format, Form::Sarif | Form::Github) {
        for finding in &mut checked.findings {
            finding.at = finding.at.take().and_then(|at| lines::on_disk(at, &subject.path));
        }
    }
    match args.format {
        Form::Text => args.style.print(&check_text::check(&checked, &subject.title, paint)),
        Form::Json => print(&report::pretty(&check_json::json(&checked, &subject.title))),
        Form::Sarif => print(&report::pretty(&check_json::sarif(&checked))),
        Form::Github => print(&check_json::github(&checked)),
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
    // What a model refuses mostly starts no daemon either, and no rule knows of it.
    let (scenario, _) = subject.read(&[]).map_err(Failure::BadInput)?;
    if let Err(why) = Session::open(Arc::new(scenario), registry, 0, Watch::default()) {
        complain(&format!("inconclusive: {why}"));
        return Err(Failure::Status(3));
    }
    Ok(())
}
