//! Common: flags that several commands share, and what goes to which stream.
//!
//! Here: reading scenarios, colour, output folders.
//! Never here: a command.
//! Modelled on: ripgrep's grouped flags; <https://no-color.org>.

use std::collections::BTreeSet;
use std::io::{IsTerminal, Write};
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use clap::{Args, ValueEnum};

use super::files::Disk;
use super::{Failure, Outcome};
use crate::engine::config::{Unit, parse_span};
use crate::engine::time::SimDuration;
use crate::oracle::Verdict;
use crate::report::paint::Paint;
use crate::scenario::source::{of_file, read_text};
use crate::scenario::{Document, Scenario, Vocabulary, load};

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

    /// Prints a result, unless it is quiet.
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

    /// Prints a result, unless it is quiet.
    pub(super) fn print(&self, text: &str) {
        if !self.quiet {
            print(text);
        }
    }

    /// The status of a verdict; whoever was told nothing else hears what went wrong.
    pub(super) fn end_with(&self, verdict: &Verdict, reproduce: &str) -> Outcome {
        let status @ 1.. = verdict.exit_status() else { return Ok(()) };
        if self.quiet {
            complain(&format!("{}\nreproduce: {reproduce}", verdict.brief()));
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

/// A span of the user's own time.
pub(super) fn span(text: &str) -> Result<SimDuration, String> {
    parse_span(text, Some(Unit::Secs))
}

/// To stdout. A closed pipe is nobody's mistake; what a full disk has cut short must not pass.
pub(super) fn print(text: &str) {
    let end = if text.ends_with('\n') { "" } else { "\n" };
    let written = write!(std::io::stdout().lock(), "{text}{end}");
    if let Some(error) = written.err().filter(|one| one.kind() != std::io::ErrorKind::BrokenPipe) {
        complain(&format!("error: cannot write to standard output: {error}"));
        std::process::exit(2);
    }
}

/// To stderr.
pub(super) fn complain(text: &str) {
    let mut out = std::io::stderr().lock();
    let _closed = writeln!(out, "{text}");
}

/// Reads one scenario or disaster.
pub(super) fn read(path: &str, sets: &SetArgs, words: &Vocabulary) -> Result<Document, Failure> {
    let loaded = load(path, &sets.sets, &Disk, words);
    Ok(loaded.map_err(|complaint| Failure::BadInput(complaint.to_string()))?.document)
}

/// Lists once each key of some designs that does not count as its user may think: no model reads
/// it, an override wins, or it is the design's own beside their configuration. What is wrong with
/// the designs, their reader says.
pub(super) fn tell_of_keys(designs: &[(&str, &SetArgs)], words: &Vocabulary) {
    let mut told = BTreeSet::new();
    for (path, set) in designs {
        let sets = Vec::from_iter(set.sets.iter().filter(|set| !is_of_disaster(set)).cloned());
        let Ok(loaded) = load(path, &sets, &Disk, words) else { continue };
        let mut lines = Vec::from_iter(loaded.unused.iter().map(|key| format!("unused: {key}")));
        if let Document::Scenario(scenario) = &loaded.document {
            let paths = sets.iter().flat_map(|set| scenario.settings.overruling(set));
            let paths = paths.filter(|path| !sets.iter().any(|set| set.starts_with(path)));
            lines.extend(
                paths.map(|path| format!("note: {path} takes precedence; set it too to change it")),
            );
        }
        let is_laid_over = sets.iter().any(|set| of_file(set).is_some());
        if let Some(Ok(design)) = is_laid_over.then(|| load(path, &[], &Disk, words)) {
            let kept = loaded.kept_from(&design).into_iter();
            lines.extend(kept.map(|(key, value)| {
                format!("note: kept from the design (not in your file): {key} = {value}")
            }));
        }
        lines.iter().filter(|line| told.insert((*line).clone())).for_each(|line| complain(line));
    }
}

/// Reads one scenario.
pub(super) fn read_scenario(
    path: &str,
    sets: &SetArgs,
    words: &Vocabulary,
) -> Result<Arc<Scenario>, Failure> {
    match read(path, sets, words)? {
        Document::Scenario(scenario) => Ok(Arc::new(*scenario)),
        Document::Disaster(_) => Err(Failure::BadInput(format!(
            "{path}: a disaster has no topology and cannot run by itself; apply it to a design \
             with `hadr run DESIGN --under DISASTER` or `hadr compare`"
        ))),
    }
}

/// Whether what is set is the plan of faults, a part of it, or how often it strikes.
pub(super) fn is_of_disaster(set: &str) -> bool {
    set.split(['.', '=']).next().is_some_and(|first| ["fault", "every"].contains(&first.trim()))
}

/// Whether faults strike in it, beside those that bring a design up.
pub(super) fn has_faults(document: &Document) -> bool {
    match document {
        Document::Scenario(scenario) => !scenario.is_architecture(),
        Document::Disaster(_) => true,
    }
}

/// Reads a design or a disaster of a pair: what is set below `fault` is set in whatever has faults,
/// everything else in designs.
pub(super) fn read_half(
    path: &str,
    set: &SetArgs,
    words: &Vocabulary,
) -> Result<Document, Failure> {
    let as_written = read(path, &SetArgs::default(), words)?;
    let (design, faults) = (matches!(as_written, Document::Scenario(_)), has_faults(&as_written));
    let applies = |set: &&String| if is_of_disaster(set) { faults } else { design };
    let sets: Vec<String> = set.sets.iter().filter(applies).cloned().collect();
    if sets.is_empty() { Ok(as_written) } else { read(path, &SetArgs { sets }, words) }
}

/// The file name of a user's build: only that one knows their systems.
pub(super) static OWN_BUILD: OnceLock<String> = OnceLock::new();

/// The first word of commands that are printed.
pub(super) fn program() -> &'static str {
    OWN_BUILD.get().map_or("hadr", String::as_str)
}

/// The command that judges a finding, or a folder of them.
pub(super) fn replay_of(path: &Path) -> String {
    quoted(&[program().into(), "replay".into(), path.display().to_string()])
}

/// Reads a file of assumptions, or else those that come with hadr.
pub(super) fn read_assumed<T>(
    path: Option<&str>,
    stock: &str,
    read: fn(&str) -> Result<T, String>,
) -> Result<T, Failure> {
    /// A longer file is a mistake.
    const BYTES_MAX: usize = 65_536;
    let text = path.map_or_else(|| Ok(stock.to_string()), |path| read_text(path, &Disk, BYTES_MAX));
    let text = text.map_err(|complaint| Failure::BadInput(complaint.to_string()))?;
    read(&text)
        .map_err(|why| Failure::BadInput(format!("{}: {why}", path.unwrap_or("built-in defaults"))))
}

fn unwritable(path: &Path, error: &std::io::Error) -> Failure {
    Failure::BadInput(format!("{}: cannot be written: {error}", path.display()))
}

/// Makes a folder, unless it is there.
pub(super) fn make_folder(path: &Path) -> Outcome {
    std::fs::create_dir_all(path).map_err(|error| unwritable(path, &error))
}

/// Writes a file, whole or not at all.
pub(super) fn write_file(path: &Path, content: impl AsRef<[u8]>) -> Outcome {
    write_together(&[(path.to_path_buf(), content)])
}

/// Writes all or, as far as a file system lets it, none: they get their names when all are whole.
pub(super) fn write_together(files: &[(PathBuf, impl AsRef<[u8]>)]) -> Outcome {
    // A link, a device or a pipe is written through, and not replaced.
    let (special, plain): (Vec<_>, Vec<_>) = files
        .iter()
        .partition(|(path, _)| path.symlink_metadata().is_ok_and(|there| !there.is_file()));
    let half = |path: &Path| path.with_added_extension(format!("{}.part", std::process::id()));
    let write = || {
        let mut seen = BTreeSet::new();
        for (path, content) in &plain {
            path.parent().map_or(Ok(()), make_folder)?;
            std::fs::write(half(path), content).map_err(|error| unwritable(path, &error))?;
            if !seen.insert(half(path).canonicalize().unwrap_or_else(|_| path.clone())) {
                let why = "two outputs use this path; choose a different file for each";
                return Err(Failure::BadInput(format!("{}: {why}", path.display())));
            }
        }
        for (path, content) in &special {
            std::fs::write(path, content).map_err(|error| unwritable(path, &error))?;
        }
        plain.iter().try_for_each(|(path, _)| {
            std::fs::rename(half(path), path).map_err(|error| unwritable(path, &error))
        })
    };
    write().inspect_err(|_| {
        for (path, _) in &plain {
            let _never_made = std::fs::remove_file(half(path));
        }
    })
}

/// Writes files into a folder.
pub(super) fn write_files(folder: &Path, files: &[(String, Vec<u8>)]) -> Outcome {
    files.iter().try_for_each(|(name, content)| write_file(&folder.join(name), content))
}

/// A command line as a shell would read it.
pub(super) fn quoted(words: &[String]) -> String {
    let words = words.iter().map(|word| match shlex::try_quote(word) {
        Ok(quoted) => quoted.into_owned(),
        Err(_) => format!("{word:?}"),
    });
    words.collect::<Vec<_>>().join(" ")
}

/// The words of a command line, as a shell would read it.
pub(super) fn unquoted(line: &str) -> Option<Vec<String>> {
    shlex::split(line)
}
