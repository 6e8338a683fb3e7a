//! Flags and helpers shared by commands: scenario loading, colour, printing and file output.
//!
//! Colour follows <https://no-color.org>.

use std::collections::BTreeSet;
use std::io::{IsTerminal, Write};
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use clap::{Args, ValueEnum};
use hadr_core::engine::config::{Unit, parse_duration};
use hadr_core::engine::time::SimDuration;
use hadr_oracle::Verdict;
use hadr_scenario::syntax::source::{parse_file_override, read_text};
use hadr_scenario::{Document, Scenario, Vocabulary, load};

use super::files::Disk;
use super::{Failure, Outcome};
use crate::report::format::paint::Paint;

/// When to colour.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum Colour {
    /// Use colour on a terminal, unless NO_COLOR is set
    Auto,
    /// Always use colour
    Always,
    /// Never use colour
    Never,
}

/// In which form results are printed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum Format {
    /// Human-readable text
    Text,
    /// Versioned JSON, byte-identical for the same input
    Json,
}

/// Flags of every command that prints a result.
#[derive(Args)]
pub(super) struct OutputArgs {
    /// Output format
    #[arg(long, value_enum, default_value_t = Format::Text, help_heading = "Output")]
    pub(super) format: Format,

    #[command(flatten)]
    pub(super) style: OutputStyle,
}

impl OutputArgs {
    pub(super) fn paint(&self) -> Paint {
        self.style.paint()
    }

    /// Prints a result unless `--quiet` is set.
    pub(super) fn print(&self, text: &str) {
        self.style.print(text);
    }
}

/// Flags of every command that prints for people.
#[derive(Args)]
pub(super) struct OutputStyle {
    /// Print only errors and failures
    #[arg(long, help_heading = "Output")]
    pub(super) quiet: bool,

    /// When to use colour
    #[arg(long, value_enum, default_value_t = Colour::Auto, value_name = "WHEN",
          help_heading = "Output")]
    pub(super) color: Colour,
}

impl OutputStyle {
    pub(super) fn paint(&self) -> Paint {
        let colour = match self.color {
            Colour::Always => true,
            Colour::Never => false,
            Colour::Auto => {
                std::env::var_os("NO_COLOR").is_none() && std::io::stdout().is_terminal()
            }
        };
        Paint { colour }
    }

    /// Prints a result unless `--quiet` is set.
    pub(super) fn print(&self, text: &str) {
        if !self.quiet {
            print(text);
        }
    }

    /// Converts a verdict to an exit status. With `--quiet`, a failure is summarised on stderr.
    pub(super) fn end_with(&self, verdict: &Verdict, reproduce: &str) -> Outcome {
        let status @ 1.. = verdict.exit_status() else { return Ok(()) };
        if self.quiet {
            print_stderr(&format!("{}\nreproduce: {reproduce}", verdict.brief()));
        }
        Err(Failure::Status(status))
    }
}

/// Flags of every command that reads scenarios.
#[derive(Args, Clone, Default)]
pub(super) struct SetArgs {
    /// Override a scenario value (repeatable)
    ///
    /// For example, `--set topology.roles.journalnode=5`. Use `--set config=@cluster.toml` to apply
    /// the configuration from another scenario file.
    #[arg(long = "set", value_name = "PATH=VALUE", help_heading = "Scenario")]
    pub(super) sets: Vec<String>,
}

/// Parses a duration argument. The default unit is seconds.
pub(super) fn span(text: &str) -> Result<SimDuration, String> {
    parse_duration(text, Some(Unit::Secs))
}

/// Prints to stdout. A broken pipe is ignored. Other errors, such as a full disk, exit with status
/// 2.
pub(super) fn print(text: &str) {
    let end = if text.ends_with('\n') { "" } else { "\n" };
    let written = write!(std::io::stdout().lock(), "{text}{end}");
    if let Some(error) =
        written.err().filter(|error| error.kind() != std::io::ErrorKind::BrokenPipe)
    {
        print_stderr(&format!("error: cannot write to standard output: {error}"));
        std::process::exit(2);
    }
}

pub(super) fn print_stderr(text: &str) {
    let mut out = std::io::stderr().lock();
    let _closed = writeln!(out, "{text}");
}

/// Reads one scenario or disaster.
pub(super) fn read(
    path: &str,
    sets: &SetArgs,
    vocabulary: &Vocabulary,
) -> Result<Document, Failure> {
    let loaded = load(path, &sets.sets, &Disk, vocabulary);
    Ok(loaded.map_err(|diagnostic| Failure::BadInput(diagnostic.to_string()))?.document)
}

/// Warns once about each key that may not act as the user expects: it is unused, an override takes
/// precedence, or the design supplies it because the user's file does not. Load errors are reported
/// elsewhere.
pub(super) fn warn_about_keys(designs: &[(&str, &SetArgs)], vocabulary: &Vocabulary) {
    let mut reported = BTreeSet::new();
    for (path, set) in designs {
        let sets =
            Vec::from_iter(set.sets.iter().filter(|set| !is_disaster_override(set)).cloned());
        let Ok(loaded) = load(path, &sets, &Disk, vocabulary) else { continue };
        let mut lines = Vec::from_iter(loaded.unused.iter().map(|key| format!("unused: {key}")));
        if let Document::Scenario(scenario) = &loaded.document {
            let paths = sets.iter().flat_map(|set| scenario.settings.overruling(set));
            let paths = paths.filter(|path| !sets.iter().any(|set| set.starts_with(path)));
            lines.extend(
                paths.map(|path| format!("note: {path} takes precedence; set it too to change it")),
            );
        }
        let has_file_override = sets.iter().any(|set| parse_file_override(set).is_some());
        if let Some(Ok(design)) = has_file_override.then(|| load(path, &[], &Disk, vocabulary)) {
            let kept = loaded.kept_from(&design).into_iter();
            lines.extend(kept.map(|(key, value)| {
                format!("note: kept from the design (not in your file): {key} = {value}")
            }));
        }
        lines
            .iter()
            .filter(|line| reported.insert((*line).clone()))
            .for_each(|line| print_stderr(line));
    }
}

/// Reads one scenario.
pub(super) fn read_scenario(
    path: &str,
    sets: &SetArgs,
    vocabulary: &Vocabulary,
) -> Result<Arc<Scenario>, Failure> {
    match read(path, sets, vocabulary)? {
        Document::Scenario(scenario) => Ok(Arc::new(*scenario)),
        Document::Disaster(_) => Err(Failure::BadInput(format!(
            "{path}: a disaster has no topology and cannot run by itself; apply it to a design \
             with `hadr run DESIGN --under DISASTER` or `hadr compare`"
        ))),
    }
}

/// Whether a `--set` argument changes the faults or their frequency.
pub(super) fn is_disaster_override(set: &str) -> bool {
    set.split(['.', '=']).next().is_some_and(|first| ["fault", "every"].contains(&first.trim()))
}

/// Whether the document has faults other than the design's set-up steps.
pub(super) fn has_faults(document: &Document) -> bool {
    match document {
        Document::Scenario(scenario) => !scenario.is_architecture(),
        Document::Disaster(_) => true,
    }
}

/// Reads a design or disaster with the `--set` arguments that apply to it: fault overrides if it
/// has faults, and all others if it is a design.
pub(super) fn read_design_or_disaster(
    path: &str,
    set: &SetArgs,
    vocabulary: &Vocabulary,
) -> Result<Document, Failure> {
    let as_written = read(path, &SetArgs::default(), vocabulary)?;
    let (design, faults) = (matches!(as_written, Document::Scenario(_)), has_faults(&as_written));
    let applies = |set: &&String| if is_disaster_override(set) { faults } else { design };
    let sets: Vec<String> = set.sets.iter().filter(applies).cloned().collect();
    if sets.is_empty() { Ok(as_written) } else { read(path, &SetArgs { sets }, vocabulary) }
}

/// The name of a custom binary. Printed commands must use it, because only it has the user's
/// systems.
pub(super) static CUSTOM_PROGRAM: OnceLock<String> = OnceLock::new();

/// The program name for printed commands.
pub(super) fn program() -> &'static str {
    CUSTOM_PROGRAM.get().map_or("hadr", String::as_str)
}

/// The command that replays a finding or a directory of findings.
pub(super) fn replay_command(path: &Path) -> String {
    quoted(&[program().into(), "replay".into(), path.display().to_string()])
}

/// Parses a file of assumptions, or the built-in defaults if `path` is `None`.
pub(super) fn read_assumptions<T>(
    path: Option<&str>,
    defaults: &str,
    read: fn(&str) -> Result<T, String>,
) -> Result<T, Failure> {
    const BYTES_MAX: usize = 65_536;
    let text =
        path.map_or_else(|| Ok(defaults.to_string()), |path| read_text(path, &Disk, BYTES_MAX));
    let text = text.map_err(|diagnostic| Failure::BadInput(diagnostic.to_string()))?;
    read(&text).map_err(|message| {
        Failure::BadInput(format!("{}: {message}", path.unwrap_or("built-in defaults")))
    })
}

fn unwritable(path: &Path, error: &std::io::Error) -> Failure {
    Failure::BadInput(format!("{}: cannot be written: {error}", path.display()))
}

pub(super) fn make_folder(path: &Path) -> Outcome {
    std::fs::create_dir_all(path).map_err(|error| unwritable(path, &error))
}

/// Writes a file atomically.
pub(super) fn write_file(path: &Path, content: impl AsRef<[u8]>) -> Outcome {
    write_together(&[(path.to_path_buf(), content)])
}

/// Writes all files or none, as far as the file system allows, by renaming them only once all are
/// complete.
pub(super) fn write_together(files: &[(PathBuf, impl AsRef<[u8]>)]) -> Outcome {
    // Symbolic links, devices and pipes are written to rather than replaced.
    let (special, plain): (Vec<_>, Vec<_>) = files
        .iter()
        .partition(|(path, _)| path.symlink_metadata().is_ok_and(|metadata| !metadata.is_file()));
    let temp_path = |path: &Path| path.with_added_extension(format!("{}.part", std::process::id()));
    let write = || {
        let mut seen = BTreeSet::new();
        for (path, content) in &plain {
            path.parent().map_or(Ok(()), make_folder)?;
            std::fs::write(temp_path(path), content).map_err(|error| unwritable(path, &error))?;
            if !seen.insert(temp_path(path).canonicalize().unwrap_or_else(|_| path.clone())) {
                let message = "two outputs use this path; choose a different file for each";
                return Err(Failure::BadInput(format!("{}: {message}", path.display())));
            }
        }
        for (path, content) in &special {
            std::fs::write(path, content).map_err(|error| unwritable(path, &error))?;
        }
        plain.iter().try_for_each(|(path, _)| {
            std::fs::rename(temp_path(path), path).map_err(|error| unwritable(path, &error))
        })
    };
    write().inspect_err(|_| {
        for (path, _) in &plain {
            let _ignored = std::fs::remove_file(temp_path(path));
        }
    })
}

/// Writes files into a folder.
pub(super) fn write_files(folder: &Path, files: &[(String, Vec<u8>)]) -> Outcome {
    files.iter().try_for_each(|(name, content)| write_file(&folder.join(name), content))
}

/// Joins arguments into a shell-quoted command line.
pub(super) fn quoted(words: &[String]) -> String {
    let words = words.iter().map(|word| match shlex::try_quote(word) {
        Ok(quoted) => quoted.into_owned(),
        Err(_) => format!("{word:?}"),
    });
    words.collect::<Vec<_>>().join(" ")
}

/// Splits a command line using shell rules.
pub(super) fn unquoted(line: &str) -> Option<Vec<String>> {
    shlex::split(line)
}
