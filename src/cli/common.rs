//! Flags and helpers shared by commands: colour, printing and warnings.
//!
//! Colour follows <https://no-color.org>.

use std::collections::BTreeSet;
use std::io::{IsTerminal, Write};

use clap::{Args, ValueEnum};
use hadr_oracle::Verdict;
use hadr_report::format::paint::Paint;
use hadr_scenario::model::Settings;
use hadr_scenario::syntax::source::parse_file_override;
use hadr_scenario::{Document, Override, Vocabulary, load};

use super::{Failure, Outcome};
use crate::files::Disk;
use crate::load::design_overrides;
pub(super) use crate::stderr::print_stderr;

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

/// Warns once about each key that may not act as the user expects: it is unused, an override takes
/// precedence, or the design supplies it because the user's file does not. Load errors are reported
/// elsewhere.
pub(super) fn warn_about_keys(designs: &[(&str, &[String])], vocabulary: &Vocabulary) {
    let mut reported = BTreeSet::new();
    for (path, sets) in designs {
        let sets = design_overrides(sets);
        let Ok(loaded) = load(path, &sets, &Disk, vocabulary) else { continue };
        let mut lines = Vec::from_iter(loaded.unused.iter().map(|key| format!("unused: {key}")));
        if let Document::Scenario(scenario) = &loaded.document {
            let paths = sets.iter().flat_map(|set| taking_precedence(set, &scenario.settings));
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

/// The paths of the role and process settings that hide a `--set` of a `config` key.
fn taking_precedence(set: &str, settings: &Settings) -> Vec<String> {
    match Override::written(set).path().as_slice() {
        [table, _, key] if table == "config" => {
            settings.overriding(key).map(|name| format!("override.{name}.{key}")).collect()
        }
        _ => Vec::new(),
    }
}
