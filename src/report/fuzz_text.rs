//! Fuzz, as text: how far a search went and what it found.
//!
//! Here: counts, which faults struck in which phase, findings.
//! Never here: the story of a finding (`run_text`).
//! Modelled on: AFL's status screen, without the movement.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use super::decimal::rounded;
use super::paint::{Ink, Paint};
use super::run_text::plural;
use crate::campaign::control::Coincidence;
use crate::campaign::fuzz::Searched;
use crate::runner::behaviour::Hit;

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
    let mut out = format!("{:<12}", "");
    for phase in &phases {
        let _ = write!(out, "  {phase:>7}");
    }
    out.push_str("    never\n");
    for kind in kinds {
        let _ = write!(out, "{kind:<12}");
        for phase in &phases {
            let count = cells.get(&(kind, phase)).copied().unwrap_or_default();
            let _ = write!(out, "  {count:>width$}", width = phase.len().max(7));
        }
        let never = searched.missed.get(kind).copied().unwrap_or_default();
        let _ = writeln!(out, "  {never:>7}");
    }
    out
}

/// The whole page.
pub fn searched(searched: &Searched, paint: Paint) -> String {
    let mut out = String::new();
    let simulated = rounded(searched.simulated);
    let _ = writeln!(
        out,
        "{}, {simulated} s simulated, {} events, {} features of behaviour",
        plural(searched.runs, "run"),
        searched.events,
        searched.features
    );
    let short = [
        (searched.given_up, "went in circles and were given up"),
        (searched.unchecked, "had a checker that gave up"),
        (searched.unaudited, "did not have every write read back"),
        (searched.undecided, "came to the horizon while something was awaited"),
        (searched.excused, "break a property without the planted bugs too, and do not count"),
    ];
    for (runs, what) in short.into_iter().filter(|(runs, _)| 0 < *runs) {
        let _ = writeln!(out, "{runs} of them {what}");
    }
    out.push('\n');
    out.push_str("each run's first fault, and later ones by the phase that had ended last:\n");
    out.push_str(&table(searched));
    out.push_str("\nruns that came to what should happen sometimes:\n");
    for (goal, runs) in searched.goals() {
        let runs = if runs == 0 { "none".to_string() } else { runs.to_string() };
        let _ = writeln!(out, "{:<16}{runs:>7}", goal.trim_start_matches("sometimes/"));
    }
    out.push('\n');
    for found in &searched.found {
        let property = paint.with(Ink::Strong, found.violation.property);
        let runs = searched.violating.get(found.violation.property).copied().unwrap_or_default();
        let runs = plural(runs, "run");
        let _ = writeln!(out, "{property}, first by run {}, in {runs}:", found.run);
        let _ = writeln!(out, "  as it was drawn: {}", found.violation.claim);
    }
    if searched.found.is_empty() {
        out.push_str("nothing found\n");
    }
    out
}

/// Why a finding is not laid to the bugs that are planted.
pub fn coincidence(Coincidence { honest, planted }: &Coincidence) -> String {
    format!(
        "It need not be the plant's doing: of {} other seeds {} show it without, and {} with it.",
        honest.of, honest.seen, planted.seen
    )
}

/// The claim of a finding, and why it is not laid to the bugs that are planted, if it is not.
pub fn doubted(claim: &str, doubt: Option<Coincidence>) -> String {
    doubt.map_or(claim.to_string(), |both| format!("{claim}. {}", coincidence(&both)))
}
