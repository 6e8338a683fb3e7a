//! Renders the coverage and findings of a fuzzing campaign as text.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use hadr_fuzz::FuzzReport;
use hadr_fuzz::control::Coincidence;
use hadr_runner::coverage::FaultPhase;
use hadr_text::{plural, rounded};

use crate::format::columns;
use crate::format::labels::display_label;
use crate::format::paint::{Ink, Paint};

/// The column for the recovery phase in which a fault was injected.
pub(crate) fn phase(hit: &FaultPhase) -> &'static str {
    match (hit.first, hit.after) {
        (true, _) => "first",
        (false, None) => "before any",
        (false, Some(phase)) => phase,
    }
}

/// Renders injection counts by fault kind and recovery phase.
pub fn table(campaign: &FuzzReport) -> String {
    let mut cells: BTreeMap<(&str, &str), u64> = BTreeMap::new();
    for (hit, count) in &campaign.hits {
        *cells.entry((hit.kind, phase(hit))).or_default() += count;
    }
    let mut phases = vec!["first", "before any"];
    let named: BTreeSet<&str> = cells.keys().map(|(_, phase)| *phase).collect();
    phases.extend(named.into_iter().filter(|phase| !["first", "before any"].contains(phase)));
    let kinds: BTreeSet<&str> =
        cells.keys().map(|(kind, _)| *kind).chain(campaign.missed.keys().copied()).collect();
    let headings = phases.iter().map(|phase| match *phase {
        "first" => "first fault".into(),
        "before any" => "no phase".into(),
        phase => display_label(phase),
    });

    // The padding of the headings keeps short tables readable.
    let mut header = vec![format!("{:<12}", "fault")];
    header.extend(headings.map(|heading| format!("{heading:>7}")));
    header.push("not injected".to_owned());
    let mut rows = vec![header];
    for kind in kinds {
        let injected = phases.iter().map(|phase| cells.get(&(kind, phase)));
        let counts = injected.chain([campaign.missed.get(kind)]);
        let mut row = vec![hadr_faults::Kind::name_of(kind).to_owned()];
        row.extend(counts.map(|count| count.unwrap_or(&0).to_string()));
        rows.push(row);
    }
    columns::table_with_numbers(&rows, 1..)
}

/// Renders the coverage and the violated properties.
pub fn statistics(campaign: &FuzzReport, paint: Paint) -> String {
    totals(campaign) + &coverage(campaign) + &violated(campaign, paint)
}

/// Like [`statistics`], without the tables of the coverage.
pub fn without_tables(campaign: &FuzzReport, paint: Paint) -> String {
    totals(campaign) + &violated(campaign, paint)
}

fn totals(campaign: &FuzzReport) -> String {
    let mut out = String::new();
    let simulated = rounded(campaign.simulated);
    let _ = writeln!(
        out,
        "{} simulated {simulated} in {} events, and reached {} distinct behaviours.",
        plural(campaign.runs, "run"),
        campaign.events,
        campaign.features
    );
    let incomplete = [
        (campaign.given_up, "aborted at the event limit"),
        (campaign.unchecked, "reached a checker's limit"),
        (campaign.unaudited, "ended before every write could be checked for loss"),
        (campaign.undecided, "reached run.horizon with a liveness check pending"),
        (campaign.excused, "also failed without the injected bugs (not counted)"),
    ];
    for (runs, what) in incomplete.into_iter().filter(|(runs, _)| 0 < *runs) {
        let _ = writeln!(out, "{runs} of them {what}.");
    }
    out
}

fn coverage(campaign: &FuzzReport) -> String {
    let mut out =
        "\nFaults injected, by the last phase of a recovery that came before them:\n".to_string();
    out.push_str(&table(campaign));
    out.push_str("\nRuns in which each event of interest occurred:\n");
    for (goal, runs) in campaign.goals() {
        let _ = writeln!(out, "{:<16}{runs:>7}", goal.trim_start_matches("sometimes/"));
    }
    out + "\n"
}

fn violated(campaign: &FuzzReport, paint: Paint) -> String {
    let mut out = String::new();
    for found in &campaign.found {
        let property = paint.with(Ink::Strong, found.violation.property);
        let runs = campaign.violating.get(found.violation.property).copied().unwrap_or_default();
        let runs = plural(runs, "run");
        let _ = writeln!(out, "{property}: violated in {runs}, first in run {}", found.run);
        let _ = writeln!(out, "  before minimization: {}", found.violation.claim);
    }
    out
}

/// Explains why a finding is not attributed to the injected bugs.
pub fn coincidence(Coincidence { without_bugs, with_bugs }: &Coincidence) -> String {
    format!(
        "The injected bug may not be the cause: of {} other seeds, {} fail without it and {} \
         with it.",
        without_bugs.of, without_bugs.seen, with_bugs.seen
    )
}

/// Appends a caveat to a finding's message if the injected bugs may not be its cause.
pub fn with_caveat(message: &str, caveat: Option<Coincidence>) -> String {
    caveat.map_or(message.to_string(), |both| format!("{message}. {}", coincidence(&both)))
}
