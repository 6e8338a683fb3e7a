//! Trace: a run event by event: a part of it, as text, as a drawing, or for another viewer.
//!
//! Here: the flags of `hadr trace`; a stored run is run again, since nothing of it was kept.
//! Never here: what a filter means (that is `runner::trace`), any format.
//! Modelled on: DESIGN 3.6, "whole-run causality is a second run of the same seed".

use std::path::{Path, PathBuf};

use clap::{Args, ValueEnum};

use super::common::{complain, print, write_file};
use super::replay::{self, Stored};
use super::which::WhichRun;
use super::{Failure, Outcome, diff};
use crate::engine::config::{Unit, parse_span};
use crate::engine::id::EventId;
use crate::engine::time::{SimDuration, SimTime};
use crate::report;
use crate::runner::trace::{Step, Trace, Wanted};
use crate::runner::{Record, Watch};
use crate::systems::Registry;

/// What a trace becomes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Form {
    /// A line an event
    Text,
    /// A space-time diagram, with its messages if they are 400 or fewer
    Svg,
    /// Trace events for <https://ui.perfetto.dev>
    Perfetto,
    /// A log with vector clocks for ShiViz, which is at its best below 1,000 events: see --past
    Shiviz,
    /// A Jepsen history of requests in EDN: times and outcomes, no keys or values
    Edn,
}

/// Show a run event by event, draw it, or export it for a trace viewer
///
/// In place of a scenario, a run.json that `hadr run --out` wrote will do: its run is repeated.
/// Without --from, --to and --past the worst outage is shown, as far as to the first violation,
/// with a second before and after.
#[derive(Args)]
pub(super) struct TraceArgs {
    #[command(flatten)]
    which: WhichRun,

    /// Only this process, or all of this role
    #[arg(long = "process", value_name = "NAME", help_heading = "Filter")]
    who: Vec<String>,

    /// Only events and messages whose name has this in it: `journal`, `timer`, `HAService`
    #[arg(long, value_name = "WORD", default_value = "", help_heading = "Filter")]
    kind: String,

    /// Nothing before: a time of the run, in seconds unless it has a unit
    #[arg(long, value_name = "TIME", value_parser = moment, help_heading = "Filter")]
    from: Option<SimTime>,

    /// Nothing after
    #[arg(long, value_name = "TIME", value_parser = moment, help_heading = "Filter")]
    to: Option<SimTime>,

    /// Only the chains of causes of this event, and the faults before it: its number as
    /// `hadr trace` shows it
    #[arg(long, value_name = "EVENT", help_heading = "Filter")]
    past: Option<u64>,

    /// The audit instead: how the clients read their writes back when the run was over
    #[arg(long, conflicts_with = "path", help_heading = "Filter")]
    audit: bool,

    /// Only the critical path of this service's worst outage: what its phases are made of
    #[arg(long, value_name = "SERVICE", help_heading = "Filter")]
    path: Option<String>,

    /// Show instead where the history of this other run parts from it: a scenario, a finding or a
    /// run.json. A design without faults comes under the same disaster; --set and --plant are of
    /// the first run alone
    #[arg(long, value_name = "FILE", help_heading = "Output")]
    #[arg(conflicts_with_all = ["format", "output", "who", "kind", "from", "to", "past", "path"])]
    #[arg(conflicts_with = "audit")]
    diff: Option<String>,

    /// What is written
    #[arg(long, value_enum, default_value_t = Form::Text, help_heading = "Output")]
    format: Form,

    /// Write to a file instead of standard output
    #[arg(short, value_name = "FILE", help_heading = "Output")]
    output: Option<PathBuf>,
}

fn moment(text: &str) -> Result<SimTime, String> {
    parse_span(text, Some(Unit::Secs)).map(|span| SimTime::START + span)
}

/// From a second before the first fault of the worst outages to a second after their end, and so
/// that the first violation is within; the whole run if nobody noticed anything.
fn outage(record: &Record) -> (SimTime, SimTime) {
    let margin = SimDuration::from_secs(1);
    let worst = record.services.iter().filter_map(|service| {
        service.measure.worst.and_then(|worst| service.measure.outages.get(worst))
    });
    let spans = worst.map(|outage| (outage.onset, outage.onset + outage.rto.span()));
    let (from, to): (Vec<_>, Vec<_>) = spans.unzip();
    // What the audit or an objective finds is dated at the end.
    let broken =
        record.violations.iter().map(|one| one.at).filter(|at| *at < record.ended_at).min();
    match (from.into_iter().min(), to.into_iter().max()) {
        (Some(from), Some(to)) => {
            let (from, to) = broken.map_or((from, to), |at| (from.min(at), to.max(at)));
            let before = from.since_start().saturating_sub(margin);
            (SimTime::START + before, to + margin)
        }
        _ => (SimTime::START, record.ended_at),
    }
}

/// The part of the run that is shown.
fn window(args: &TraceArgs, record: &Record, trace: &Trace) -> (SimTime, SimTime) {
    let end = record.ended_at;
    let through = |step: Option<&Step>| step.map_or(end, |step| end.max(step.at));
    let last = through(trace.steps.last());
    let (from, to) = match args.past {
        _ if args.audit => (end, last),
        Some(event) => (SimTime::START, through(trace.step(EventId(event)))),
        None if args.from.or(args.to).is_some() => (SimTime::START, end),
        None => outage(record),
    };
    (args.from.unwrap_or(from), args.to.unwrap_or(to).min(last))
}

/// The place in the record of a service whose outage has a path.
fn explained(name: &str, record: &Record) -> Result<usize, Failure> {
    let services = record.services.iter().enumerate();
    let explained = services.filter(|(_, service)| !service.phases.is_empty());
    let found = explained.clone().find(|(_, service)| service.name == name);
    found.map(|(place, _)| place).ok_or_else(|| {
        let names: Vec<_> = explained.map(|(_, service)| service.name.as_str()).collect();
        let names = if names.is_empty() { "none".to_string() } else { names.join(", ") };
        Failure::BadInput(format!(
            "--path {name}: expected a service whose outage has ended; this run has {names}"
        ))
    })
}

pub(super) fn run(args: &TraceArgs, registry: Registry) -> Outcome {
    let file = &args.which.scenario;
    let stored = if file.ends_with(".json") { replay::stored_run(file)? } else { None };
    if stored.is_some() && args.which.has_flags() {
        let why = "a stored run is repeated as it was; for another one, name its scenario";
        return Err(Failure::BadInput(format!("{file}: {why}")));
    }
    let real = |path: &Path| path.canonicalize().ok();
    if args.output.as_deref().and_then(real).is_some_and(|to| real(Path::new(file)) == Some(to)) {
        return Err(Failure::BadInput(format!("{file}: -o would replace what is traced")));
    }
    let is_edn = matches!(args.format, Form::Edn);
    if is_edn && args.audit {
        return Err(Failure::BadInput("EDN has requests, and the audit makes none".to_string()));
    }
    if is_edn && (args.past.is_some() || args.path.is_some() || !args.kind.is_empty()) {
        let why = "EDN has requests; --kind, --past and --path choose among events";
        return Err(Failure::BadInput(why.to_string()));
    }
    if let Some(other) = &args.diff {
        return diff::first_difference(&args.which, other, registry);
    }
    let which = stored.as_ref().map_or(&args.which, |stored| &stored.which);
    // The event that a verdict names for a lost write is one of the audit.
    let audit = args.audit || args.past.is_some();
    let watch = Watch { story: true, trace: true, audit, ..Watch::default() };
    let watched = which.simulate(registry, watch)?;
    let (record, trace) = (watched.record, watched.trace.unwrap_or_default());
    if let Some(Stored { history_digest, .. }) = &stored
        && *history_digest != report::run_json::hex(record.history_digest)
    {
        complain(&format!(
            "{file}: the scenario or a model has changed since; this is not the history it tells of"
        ));
    }
    let (from, to) = window(args, &record, &trace);
    let (who, kind) = (args.who.clone(), args.kind.clone());
    let path_of = args.path.as_deref().map(|name| explained(name, &record)).transpose()?;
    let wanted = Wanted { who, kind, from, to, past_of: args.past.map(EventId), path_of };
    let part = trace.only(&wanted).map_err(Failure::BadInput)?;
    if part.steps.is_empty() && part.messages.is_empty() || is_edn && part.requests.is_empty() {
        let to = args.to.unwrap_or(to);
        let why = format!("nothing in this run is what was asked for, from {from} to {to} s");
        return Err(Failure::BadInput(why));
    }
    let content = match args.format {
        Form::Text => report::trace_text::trace(&record, &part),
        Form::Svg => report::plots::space_time::draw(&record, &part, (from, to))
            .ok_or_else(|| Failure::BadInput("--to must lie after --from".to_string()))?,
        Form::Perfetto => format!("{}\n", report::perfetto::trace(&record, &part, (from, to))),
        Form::Shiviz => report::shiviz::log(&trace, &part),
        Form::Edn => report::edn::history(&record, &part),
    };
    match &args.output {
        Some(path) => write_file(path, content),
        None => {
            print(&content);
            Ok(())
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runner::record::Violation;

    #[test]
    fn the_window_reaches_the_first_violation_but_not_one_of_the_audit() {
        let mut record = crate::runner::sample::record();
        record.services.retain(|service| !service.measure.rto.censored());
        record.violations.clear();
        let ((from, to), end, s) = (outage(&record), record.ended_at, SimDuration::from_secs);
        let mut broken = |at| {
            let (claim, evidence) = (String::new(), Vec::new());
            record.violations.push(Violation { property: "a/b", at, claim, evidence });
            outage(&record)
        };
        assert_eq!(broken(end), (from, to));
        assert_eq!(broken(to + s(2)), (from, to + s(3)));
        assert_eq!(broken(SimTime::START), (SimTime::START, to));
    }
}
