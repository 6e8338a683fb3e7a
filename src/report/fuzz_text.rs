//! Fuzz, as text: how far a search went and what it found.
//!
//! Here: counts, which faults struck in which phase, findings.
//! Never here: the story of a finding (`run_text`).
//! Modelled on: AFL's status screen, without the movement.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use super::decimal::rounded;
use super::labels::display_label;
use super::paint::{Ink, Paint};
use super::run_text::plural;
use crate::campaign::control::Coincidence;
use crate::campaign::fuzz::Searched;
use crate::runner::behaviour::Hit;
use crate::scenario::aliases::standard_name;

/// In which phase of a recovery a fault struck, as a column says it.
pub(super) fn phase(hit: &Hit) -> &'static str {
    match (hit.first, hit.after) {
        (true, _) => "first",
        (false, None) => "before any",
        (false, Some(phase)) => phase,
    }
}

/// Kinds by phases.
pub fn table(searched: &Searched) -> String {
    let mut cells: BTreeMap<(&str, &str), u64> = BTreeMap::new();
    for (hit, count) in &searched.hits {
        *cells.entry((hit.kind, phase(hit))).or_default() += count;
    }
    let mut phases = vec!["first", "before any"];
    let named: BTreeSet<&str> = cells.keys().map(|(_, phase)| *phase).collect();
    phases.extend(named.into_iter().filter(|phase| !["first", "before any"].contains(phase)));
    let kinds: BTreeSet<&str> =
        cells.keys().map(|(kind, _)| *kind).chain(searched.missed.keys().copied()).collect();
    let width = kinds.iter().map(|kind| standard_name("faults", kind).len()).fold(12, usize::max);
    let headings = Vec::from_iter(phases.iter().map(|phase| display_label(phase)));
    let mut out = format!("{:<width$}", "fault");
    for heading in &headings {
        let _ = write!(out, "  {heading:>7}");
    }
    out.push_str("  not injected\n");
    for kind in kinds {
        let _ = write!(out, "{:<width$}", standard_name("faults", kind));
        for (phase, heading) in phases.iter().zip(&headings) {
            let count = cells.get(&(kind, phase)).copied().unwrap_or_default();
            let _ = write!(out, "  {count:>width$}", width = heading.len().max(7));
        }
        let never = searched.missed.get(kind).copied().unwrap_or_default();
        let _ = writeln!(out, "  {never:>12}");
    }
    out
}

/// The whole page.
pub fn searched(searched: &Searched, paint: Paint) -> String {
    let mut out = String::new();
    let simulated = rounded(searched.simulated);
    let _ = writeln!(
        out,
        "{}, {simulated} s simulated, {} events, {} coverage features",
        plural(searched.runs, "run"),
        searched.events,
        searched.features
    );
    let short = [
        (searched.given_up, "aborted at the event limit"),
        (searched.unchecked, "reached a checker's limit"),
        (searched.unaudited, "could not read back every write"),
        (searched.undecided, "reached run.horizon with a liveness check pending"),
        (searched.excused, "also failed without the injected bugs (not counted)"),
    ];
    for (runs, what) in short.into_iter().filter(|(runs, _)| 0 < *runs) {
        let _ = writeln!(out, "{runs} of them {what}");
    }
    out.push('\n');
    out.push_str(
        "Faults injected (the first of each run, then by the last completed recovery phase):\n",
    );
    out.push_str(&table(searched));
    out.push_str("\nRuns that reached each coverage goal:\n");
    for (goal, runs) in searched.goals() {
        let runs = if runs == 0 { "none".to_string() } else { runs.to_string() };
        let _ = writeln!(out, "{:<16}{runs:>7}", goal.trim_start_matches("sometimes/"));
    }
    out.push('\n');
    for found in &searched.found {
        let property = paint.with(Ink::Strong, found.violation.property);
        let runs = searched.violating.get(found.violation.property).copied().unwrap_or_default();
        let runs = plural(runs, "run");
        let _ = writeln!(out, "{property}: violated in {runs}, first in run {}", found.run);
        let _ = writeln!(out, "  before minimization: {}", found.violation.claim);
    }
    if searched.found.is_empty() {
        out.push_str("no violations found\n");
    }
    out
}

/// Why a finding is not laid to the bugs that are planted.
pub fn coincidence(Coincidence { honest, planted }: &Coincidence) -> String {
    format!(
        "The injected bug may not be the cause: of {} other seeds, {} fail without it and {} \
         with it.",
        honest.of, honest.seen, planted.seen
    )
}

/// The claim of a finding, and why it is not laid to the bugs that are planted, if it is not.
pub fn doubted(claim: &str, doubt: Option<Coincidence>) -> String {
    doubt.map_or(claim.to_string(), |both| format!("{claim}. {}", coincidence(&both)))
}
