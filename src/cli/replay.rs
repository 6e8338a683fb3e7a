//! Replay: runs what a stored run or manifest says, and compares the digests.
//!
//! Here: reading the stored file, finding the first event that differs.
//! Never here: a second way to run anything: the stored command line is parsed again.
//! Modelled on: DESIGN 3.7; madsim's determinism check.

use std::num::NonZeroUsize;
use std::path::Path;
use std::sync::Arc;

use clap::{Args, Parser};
use serde_json::Value;

use super::ci::CiArgs;
use super::common::{complain, print, unquoted};
use super::files::{Disk, read_json};
use super::run::history_lines;
use super::which::WhichRun;
use super::{Cli, Command, Failure, Outcome, compare, corpus};
use crate::campaign::pool::Pool;
use crate::report::run_json::hex;
use crate::runner::{Session, Watch, Watched};
use crate::scenario::{FileReader, Vocabulary};
use crate::systems::Registry;

/// Rerun a saved run, comparison or fuzzing finding and check the result
///
/// A run.json or manifest.json passes if the new history has the same digest as the saved one. A
/// scenario with an `[expect]` table passes if it meets those expectations.
///
/// A finding from `hadr fuzz` fails while its property is still violated, unless the file expects
/// the violation. A change can hide a bug just by shifting the timing, so a finding that no longer
/// reproduces is also retried with different fault timings.
#[derive(Args)]
#[command(after_long_help = super::EXIT_STATUS)]
pub(super) struct ReplayArgs {
    /// One run.json or manifest.json, or any number of findings, scenarios with `[expect]`, and
    /// directories that contain them
    #[arg(required = true, value_name = "FILE")]
    files: Vec<String>,

    /// Number of other fault timings to try when a finding no longer reproduces; 0 disables this
    #[arg(long, value_name = "N", default_value_t = 256)]
    runs: u64,

    /// Number of threads [default: all cores]
    #[arg(long, value_name = "N")]
    jobs: Option<NonZeroUsize>,

    #[command(flatten)]
    pub(super) ci: CiArgs,
}

/// A run that `hadr run --out` stored.
pub(super) struct Stored {
    pub(super) which: WhichRun,
    digest: String,
    pub(super) history_digest: String,
}

/// The command that a stored file says repeats it.
fn command(file: &str, stored: &Value) -> Result<Command, Failure> {
    let bad = |why: &str| Failure::BadInput(format!("{file}: {why}"));
    let line = stored["reproduce"]
        .as_str()
        .ok_or_else(|| bad("missing field \"reproduce\"; expected a run.json or manifest.json"))?;
    let words = unquoted(line).ok_or_else(|| bad("field \"reproduce\" is not a valid command"))?;
    Cli::try_parse_from(words).map(|cli| cli.command).map_err(|error| bad(&error.to_string()))
}

fn stored_as(stored: &Value, which: WhichRun) -> Stored {
    let [digest, history_digest] =
        ["digest", "history_digest"].map(|field| stored[field].as_str().unwrap_or("").to_string());
    Stored { which, digest, history_digest }
}

/// The run of a file that `hadr run --out` wrote; `None`: it is another file, a scenario perhaps.
pub(super) fn stored_run(file: &str) -> Result<Option<Stored>, Failure> {
    let stored = read_json(file)?;
    match (stored["schema"].as_str() == Some("hadr.run/1")).then(|| command(file, &stored)) {
        Some(Ok(Command::Run(again))) => Ok(Some(stored_as(&stored, again.which))),
        Some(Err(failure)) => Err(failure),
        Some(Ok(_)) | None => Ok(None),
    }
}

pub(super) fn run(args: &ReplayArgs, registry: Registry) -> Outcome {
    for file in &args.files {
        if !corpus::is_corpus(file)? {
            return repeat(file, args, registry);
        }
    }
    corpus::judge(&args.files, (args.runs, &Pool::of(args.jobs)), &args.ci, &registry)
}

/// A stored run or campaign.
fn repeat(file: &str, args: &ReplayArgs, registry: Registry) -> Outcome {
    if 1 < args.files.len() {
        let why = "expected a finding, scenario or directory; replay a run.json or manifest.json \
                   on its own";
        return Err(Failure::BadInput(format!("{file}: {why}")));
    }
    if args.ci.is_asked() {
        let why = "--junit and --sarif apply only to findings and scenarios; use the exit status \
                   for a run.json or manifest.json";
        return Err(Failure::BadInput(format!("{file}: {why}")));
    }
    let stored = read_json(file)?;
    match (stored["schema"].as_str(), command(file, &stored)?) {
        (Some("hadr.run/1"), Command::Run(again)) => {
            one(file, &stored_as(&stored, again.which), registry)
        }
        (Some("hadr.manifest/1"), Command::Compare(mut again)) => {
            again.jobs = args.jobs;
            many(&stored, again, registry)
        }
        (schema, _) => {
            let found = schema.unwrap_or("none");
            let expected = "expected schema hadr.run/1 or hadr.manifest/1";
            Err(Failure::BadInput(format!("{file}: {expected}, found {found}")))
        }
    }
}

fn one(file: &str, stored: &Stored, registry: Registry) -> Outcome {
    let Stored { which: again, digest, history_digest } = stored;
    let watch = Watch { history: true, ..Watch::default() };
    let Watched { record, history, .. } = again.simulate(registry.clone(), watch)?;
    let found = [record.digest, record.history_digest].map(hex);
    let wanted = [digest, history_digest];
    if found[0] == *wanted[0] && found[1] == *wanted[1] {
        print(&format!("same run: digest {}, history digest {}", found[0], found[1]));
        return Ok(());
    }
    if found[1] == *wanted[1] {
        let why = "because the hadr version changed or one run was traced";
        print(&format!("same history ({}); internal events differ {why}", found[1]));
        return Ok(());
    }
    complain(&format!("history digest: stored {}, now {}", wanted[1], found[1]));
    if let Some(difference) = parted(file, &history_lines(&history)) {
        complain(&difference);
    }
    first_difference(again, registry)?;
    Err(Failure::Status(1))
}

/// The first entry in which the history stored beside a run, if there is one, differs from today's.
/// Numbers of events belong to a version.
fn parted(file: &str, now: &str) -> Option<String> {
    let stored = Path::new(file).with_file_name("history.jsonl");
    let stored = String::from_utf8(Disk.read(&stored.to_string_lossy()).ok()?).ok()?;
    let entry = |line: Option<&str>| {
        let mut entry: Value = serde_json::from_str(line?).ok()?;
        entry.as_object_mut()?.remove("event");
        Some(entry)
    };
    let (mut stored, mut now) = (stored.lines(), now.lines());
    loop {
        let (then, today) = (stored.next(), now.next());
        then.or(today)?; // both ended
        if entry(then) != entry(today) {
            let [then, today] = [then, today].map(|line| line.unwrap_or("(end of history)"));
            return Some(format!("first event that differs\n  stored {then}\n  now    {today}"));
        }
    }
}

/// Two fresh runs side by side: if they part, the program is not deterministic and the first event
/// that differs is named; if they agree, the models have changed since the file was stored.
fn first_difference(again: &WhichRun, registry: Registry) -> Outcome {
    let words = Vocabulary::of(&registry);
    let scenario = again.read(&words)?;
    let registry = Arc::new(registry);
    let seed = again.seed_of(&scenario);
    let open = || {
        let lineage = again.lineage.clone().unwrap_or_default();
        let how = (Watch::default(), &lineage);
        Session::open_lineage(scenario.clone(), registry.clone(), seed, how)
    };
    let (one, other) = (open(), open());
    let (Ok(mut one), Ok(mut other)) = (one, other) else { return Ok(()) };
    while one.now() < one.horizon() {
        let next = one.events() + 1;
        one.advance_to_event(next);
        other.advance_to_event(next);
        if one.digest() != other.digest() {
            complain(&format!("not deterministic: event {next} at {} s differs", one.now()));
            return Ok(());
        }
        if one.events() < next {
            break;
        }
    }
    complain(
        "this version is deterministic, so the scenario or a model has changed since the run was \
         saved",
    );
    Ok(())
}

fn many(stored: &Value, mut again: compare::CompareArgs, registry: Registry) -> Outcome {
    // An interrupted campaign has fewer than its command asks for.
    again.runs = again.runs.min(stored["runs"].as_u64().unwrap_or(u64::MAX));
    let models = compare::models(&registry);
    let comparison = again.simulate(&again.grid(&registry)?, registry, None)?;
    let found = hex(comparison.digest_of_digests());
    let wanted = stored["digest_of_digests"].as_str().unwrap_or("");
    if found == wanted {
        let cells = comparison.plan.cells.len();
        let runs = comparison.plan.runs;
        print(&format!(
            "same campaign: {cells} design/disaster pairs, {runs} runs each, combined digest \
             {found}"
        ));
        return Ok(());
    }
    complain(&format!("combined digest: stored {wanted}, now {found}"));
    for (name, version) in &models {
        let before = stored["models"][name].as_str().unwrap_or("none");
        if before != version {
            complain(&format!("model {name}: stored version {before}, now {version}"));
        }
    }
    let cells = stored["cells"].as_array().map(Vec::as_slice).unwrap_or_default();
    let pairs = comparison.plan.cells.iter().zip(&comparison.records).zip(cells);
    for ((cell, records), before) in pairs {
        let before = before["runs"].as_array().map(Vec::as_slice).unwrap_or_default();
        let differs = records.iter().zip(before).find(|(record, before)| {
            Some(hex(record.history_digest).as_str()) != before["history_digest"].as_str()
        });
        if let Some((record, _)) = differs {
            let (one, other, seed) = (&cell.architecture, &cell.disaster, record.seed);
            complain(&format!("first difference: {one} under {other}, seed {seed}"));
            break;
        }
    }
    Err(Failure::Status(1))
}
