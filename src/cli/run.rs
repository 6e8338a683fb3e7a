//! Run: one scenario, one seed, one verdict.
//!
//! Here: the flags of `hadr run`, and what it prints and writes.
//! Never here: what happens in the run.
//! Modelled on: DESIGN 6 and 7.

use std::fmt::Write;
use std::path::PathBuf;

use clap::Args;

use super::Outcome;
use super::common::{Format, OutputArgs, tell_of_keys, write_together};
use super::which::WhichRun;
use crate::engine::note::Stamped;
use crate::history::Fact;
use crate::report;
use crate::runner::{Watch, Watched};
use crate::scenario::Vocabulary;
use crate::systems::Registry;

/// Simulate one scenario once and print its timeline, RTO, RPO and verdict
#[derive(Args)]
#[command(after_long_help = super::EXIT_STATUS)]
pub(super) struct RunArgs {
    #[command(flatten)]
    pub(super) which: WhichRun,

    /// Count messages by type, sender and receiver
    #[arg(long = "message-counts", alias = "census", help_heading = "Output")]
    census: bool,

    /// Show the full timeline, all measurements for each service and every violation
    #[arg(long, help_heading = "Output")]
    details: bool,

    /// Write an interactive HTML timeline of roles, faults, requests and messages to FILE
    #[arg(long, value_name = "FILE", help_heading = "Output")]
    html: Option<PathBuf>,

    /// Write run.json and history.jsonl to DIR
    #[arg(long, value_name = "DIR", help_heading = "Output")]
    out: Option<PathBuf>,

    #[command(flatten)]
    output: OutputArgs,
}

pub(super) fn run(args: &RunArgs, registry: Registry) -> Outcome {
    if !args.output.style.quiet {
        tell_of_keys(&[(&args.which.scenario, &args.which.set)], &Vocabulary::of(&registry));
    }
    let watch = Watch {
        story: true,
        census: args.census,
        history: args.out.is_some(),
        trace: args.html.is_some(),
        audit: false,
    };
    let Watched { record, history, trace } = args.which.simulate(registry, watch)?;
    let json = report::pretty(&report::run_json::run(&record));
    match args.output.format {
        Format::Text => {
            let shown =
                report::run_text::Shown { paint: args.output.paint(), details: args.details };
            args.output.print(&report::run_text::run(&record, shown));
        }
        Format::Json => args.output.print(&json),
    }
    let mut files = Vec::new();
    if let Some(folder) = &args.out {
        files.push((folder.join("run.json"), json));
        files.push((folder.join("history.jsonl"), history_lines(&history)));
    }
    if let (Some(path), Some(trace)) = (&args.html, &trace) {
        files.push((path.clone(), report::run_page::page(&record, trace)));
    }
    write_together(&files)?;
    args.output.style.end_with(&record.verdict(), &record.reproduce)
}

/// `hadr.history/1`: one line an entry.
pub(super) fn history_lines(history: &[Stamped]) -> String {
    let mut lines = String::from("{\"schema\":\"hadr.history/1\"}\n");
    for entry in history {
        let fact = Fact::read(&entry.note);
        let said = fact.map_or_else(String::new, |fact| format!("{fact:?}"));
        let line = serde_json::json!({
            "at_s": report::decimal::moment(entry.at),
            "by": entry.by.0,
            "event": entry.event.0,
            "kind": entry.note.kind,
            "fields": entry.note.fields,
            "fact": said,
        });
        let _infallible = writeln!(lines, "{line}");
    }
    lines
}
