//! Checks a command's output paths before it starts: each must be writable, and must not be an
//! input or a file of another kind.

use std::fs::{File, OpenOptions};
use std::io::{self, ErrorKind, Read};
use std::path::{Path, PathBuf};

use hadr_scenario::syntax::plain_text::is_plain;

use super::{Command, Failure, Outcome};
use crate::Error;
use crate::files::guard;
use crate::report::assess;

/// The longest file name on common file systems.
const NAME_BYTES_MAX: usize = 255;

/// The format of a file that a flag names.
#[derive(Clone, Copy)]
pub(super) enum Kind {
    Junit,
    Sarif,
    Html,
    Trace,
    Scenario,
    Metrics,
    AlertTest,
}

impl Kind {
    const fn description(self) -> &'static str {
        match self {
            Kind::Junit => "a JUnit report",
            Kind::Sarif => "a SARIF report",
            Kind::Html => "an HTML page",
            Kind::Trace => "a trace",
            Kind::Scenario => "a scenario",
            Kind::Metrics => "an OpenMetrics file",
            Kind::AlertTest => "an alert test that hadr wrote",
        }
    }

    /// Whether a file that starts with `head` may be replaced. Traces and scenarios have no
    /// signature, so they replace anything but another kind of input.
    fn may_replace(self, path: &Path, head: &str) -> bool {
        const INPUTS: [&str; 9] =
            ["xml", "cfg", "cnf", "conf", "yml", "yaml", "env", "flags", "jsonl"];
        let extension = path.extension().and_then(|text| text.to_str()).unwrap_or_default();
        match self {
            Kind::Junit => head.starts_with('<') && head.contains("<testsuite"),
            Kind::Sarif => {
                let has_runs = head.contains("\"runs\"") && head.contains("\"2.1.0\"");
                head.starts_with('{') && (has_runs || head.contains("/sarif-"))
            }
            Kind::Html => head.starts_with("<!doctype html") || head.starts_with("<html"),
            Kind::Metrics => {
                head == "# eof" || head.starts_with("# type ") && head.contains("\n# help ")
            }
            Kind::AlertTest => head.starts_with("# hadr alert test"),
            Kind::Trace if extension == "json" => head.contains("\"traceevents\""),
            Kind::Trace => extension != "toml" && !INPUTS.contains(&extension),
            Kind::Scenario => extension != "json" && !INPUTS.contains(&extension),
        }
    }
}

/// Checks all outputs of a command other than its CI reports.
pub(super) fn prepare(command: &Command) -> Outcome {
    match command {
        Command::Assess(args) => {
            prepare_folder(&args.out, &assess::FILES)?;
            prepare_folder(&args.out, &assess::fragments::FILES.map(|(_, path)| path))
        }
        Command::Run(args) => {
            prepare_file(args.html.as_ref(), Kind::Html)?;
            args.metrics.prepare()?;
            args.out.iter().try_for_each(|out| prepare_folder(out, &["run.json", "history.jsonl"]))
        }
        Command::Compare(args) => {
            let files = ["summary.json", "runs.csv", "manifest.json", "report.html", "plots/"];
            prepare_folder(&args.folder.out, &files)
        }
        Command::Sweep(args) => prepare_folder(&args.out, &["runs.csv"]),
        Command::Years(args) => prepare_folder(&args.out, &["summary.json", "episodes/"]),
        Command::Fuzz(args) => {
            let file = args.out.to_string_lossy();
            args.ci.report_on_error(prepare_folder(&args.out, &[]), &file, args.reproduce())
        }
        Command::Validate(args) => {
            prepare_folder(&args.out, &["validation.json", "validation.md", "plots/"])
        }
        Command::Trace(args) => prepare_file(args.output.as_ref(), Kind::Trace),
        Command::Import(args) => prepare_file(args.output.as_ref(), Kind::Scenario),
        // `merge` prepares the command that its shards contain.
        Command::Merge(_)
        | Command::Replay(_)
        | Command::Init(_)
        | Command::Check(_)
        | Command::List(_)
        | Command::Schema(_)
        | Command::Completions(_)
        | Command::Man(_) => Ok(()),
    }
}

/// Checks the file that a flag names. If the name was forgotten, the flag has taken an input.
pub(super) fn prepare_file(path: Option<&PathBuf>, kind: Kind) -> Outcome {
    // Standard output may be redirected to a log that already has content.
    let is_stream = |path: &Path| {
        ["/dev/stdout", "/dev/stderr", "/dev/fd"].iter().any(|stream| path.starts_with(stream))
    };
    let Some(path) = path.filter(|path| !is_stream(path)) else { return Ok(()) };
    let mut head = Vec::new();
    if path.is_file() {
        let read = File::open(path).and_then(|file| file.take(65_536).read_to_end(&mut head));
        read.map_err(|error| Error::write(path, error))?;
    }
    let head = String::from_utf8_lossy(&head).trim().to_lowercase();
    if !head.is_empty() && !kind.may_replace(path, &head) {
        return Err(Failure::BadInput(format!(
            "{}: the output would overwrite this file, which is not {}; name another output file \
             or remove this one",
            path.display(),
            kind.description()
        )));
    }
    reserve(path)
}

/// Checks a folder and its entries. The name of a subfolder ends with a slash.
fn prepare_folder(folder: &Path, entries: &[&str]) -> Outcome {
    probe_folder(folder).map_err(|error| Error::write(folder, error))?;
    entries.iter().try_for_each(|name| match name.strip_suffix('/') {
        Some(subfolder) => prepare_folder(&folder.join(subfolder), &[]),
        None => reserve(&folder.join(name)),
    })
}

fn reserve(path: &Path) -> Outcome {
    probe_file(path).map_err(|error| Error::write(path, error))?;
    guard::reserve(path);
    Ok(())
}

fn probe_file(path: &Path) -> io::Result<()> {
    check_name(path)?;
    if path.is_dir() || path.to_string_lossy().ends_with('/') {
        return Err(ErrorKind::IsADirectory.into());
    }
    let folder = path.parent().unwrap_or(path);
    match (path.read_link(), path.metadata()) {
        // Opening a pipe would block, or end its reader's input.
        (_, Ok(target)) if !target.is_file() => Ok(()),
        (Ok(_), Ok(_)) => OpenOptions::new().append(true).open(path).map(drop),
        (Ok(target), Err(_)) => probe_folder(
            &Path::new(".").join(folder).join(target).with_file_name("").canonicalize()?,
        ),
        (Err(_), _) => probe_folder(folder),
    }
}

/// Creates and removes a file in the nearest existing ancestor, so that bad input leaves no folder.
fn probe_folder(folder: &Path) -> io::Result<()> {
    check_name(folder)?;
    let existing = folder.ancestors().find(|path| path.symlink_metadata().is_ok());
    let probe = existing.unwrap_or(Path::new(".")).join(format!(".{}.part", std::process::id()));
    match File::create_new(&probe) {
        Ok(_) => std::fs::remove_file(probe),
        // Containers that share a volume may have the same process ID.
        Err(error) if error.kind() == ErrorKind::AlreadyExists => Ok(()),
        Err(error) => Err(error),
    }
}

fn check_name(path: &Path) -> io::Result<()> {
    if path.iter().any(|name| NAME_BYTES_MAX < name.len()) {
        return Err(io::Error::other(format!("a name is longer than {NAME_BYTES_MAX} bytes")));
    }
    match is_plain(&path.to_string_lossy()) {
        true => Ok(()),
        false => Err(io::Error::other("the path contains a control character or a CI command")),
    }
}
