//! Validate, as tables: for a terminal and for a document.
//!
//! Here: what a cell says, alignment, Markdown's bars.
//! Never here: verdicts (`measure::agreement`).
//! Modelled on: validation tables of simulation studies.

use super::decimal::rounded;
use super::paint::{Ink, Paint};
use super::plots::validation_stem;
use crate::campaign::validate::{
    Count, Experiment, Match, OUTAGE, OutcomeRow, Seen, SpanRow, verdict,
};
use crate::runner::Record;

/// A line of a table: what, measured, simulated, p, verdict.
type Cells = [String; 5];

const HEADING: [&str; 5] = [
    "seconds after the fault",
    "measured: median (range)",
    "simulated: median, 5 to 95 % (range)",
    "p",
    "verdict",
];

/// The page for a terminal; `reproduce` is the command that repeats it.
pub fn text(table: &[Experiment], paint: Paint, reproduce: &str) -> String {
    let mut page = String::new();
    for experiment in table {
        let Experiment { name, about, measured, simulated, .. } = experiment;
        page.push_str(&format!("{}  {about}\n", paint.with(Ink::Strong, name)));
        let unharmed = unharmed(experiment);
        page.push_str(&format!("  {measured} measured runs, {simulated} simulated{unharmed}\n"));
        let rows = rows(experiment);
        let heading = HEADING.map(str::to_string);
        let width = |column: usize| {
            let cells = rows.iter().map(|(cells, _)| cells).chain([&heading]);
            cells.map(|cells| cells[column].chars().count()).max().unwrap_or(0)
        };
        let widths: [usize; 5] = std::array::from_fn(width);
        let line = |cells: &Cells| {
            let padded = cells.iter().zip(widths).map(|(cell, width)| format!("{cell:width$}"));
            format!("  {}", padded.collect::<Vec<_>>().join("  ").trim_end())
        };
        page.push_str(&format!("{}\n", paint.with(Ink::Faint, &line(&heading))));
        for (cells, verdict) in &rows {
            page.push_str(&format!("{}\n", paint.with(ink(*verdict), &line(cells))));
        }
        page.push('\n');
    }
    let overall = verdict(table);
    page.push_str(&format!("verdict  {}\n", paint.with(ink(overall), overall_word(overall))));
    page.push_str(&format!("reproduce: {reproduce}\n"));
    page
}

/// A line an experiment: its outage, and what its rows say.
fn overview(table: &[Experiment]) -> String {
    let mut page = String::from(
        "| experiment | runs | measured outage (s) | simulated outage (s) | p | all comparisons |\n\
         |---|---|---|---|---|---|\n",
    );
    for experiment in table {
        let outage = experiment.spans.iter().find(|row| row.name == OUTAGE).map(span_cells);
        let [_, measured, simulated, p, _] = outage.unwrap_or_default();
        let rows = rows(experiment);
        let said = [Match::Disagrees, Match::Near, Match::Agrees, Match::Open].map(|verdict| {
            let count = rows.iter().filter(|(_, said)| *said == verdict).count();
            (0 < count).then(|| format!("{count} {}", word(verdict)))
        });
        let said = said.into_iter().flatten().collect::<Vec<_>>().join(", ");
        let Experiment { name, measured: runs, .. } = experiment;
        page.push_str(&format!(
            "| [{name}](#{name}) | {runs} | {measured} | {simulated} | {p} | {said} |\n"
        ));
    }
    page
}

/// The same for a document, with the plots beside the tables.
pub fn markdown(table: &[Experiment], plots: &str) -> String {
    let mut page = overview(table);
    page.push('\n');
    for experiment in table {
        let Experiment { name, about, measured, simulated, .. } = experiment;
        page.push_str(&format!("### {name}\n\n{about} "));
        let unharmed = unharmed(experiment);
        page.push_str(&format!("{measured} measured runs, {simulated} simulated{unharmed}.\n\n"));
        page.push_str(&format!("| {} |\n|{}\n", HEADING.join(" | "), "---|".repeat(5)));
        for (cells, _) in rows(experiment) {
            page.push_str(&format!("| {} |\n", cells.join(" | ")));
        }
        if !experiment.spans.is_empty() {
            let file = validation_stem(name);
            page.push_str(&format!(
                "\n![Measured and simulated distributions, {name}]({plots}/{file}.svg)\n"
            ));
        }
        page.push('\n');
    }
    page
}

fn unharmed(experiment: &Experiment) -> String {
    match experiment.unharmed {
        0 => String::new(),
        runs => format!("; in {runs} of them {}", Record::UNHARMED),
    }
}

fn rows(experiment: &Experiment) -> Vec<(Cells, Match)> {
    let spans = experiment.spans.iter().map(|row| (span_cells(row), row.verdict));
    let outcomes = experiment.outcomes.iter().map(|row| (outcome_cells(row), row.verdict));
    spans.chain(outcomes).collect()
}

fn span_cells(row: &SpanRow) -> Cells {
    let [least, median, most] = row.spans.measured_at().map(seen);
    let measured = format!("{median} ({least} to {most})");
    let [least, low, median, high, most] = row.spans.simulated_at().map(seen);
    let simulated = format!("{median}, {low} to {high} ({least} to {most})");
    let p = probability(row.spans.distance.p);
    let cut = row.watched.map(|span| format!(", observed for {} s", span.as_millis() / 1_000));
    [
        row.name.clone() + &cut.unwrap_or_default(),
        measured,
        simulated,
        p,
        word(row.verdict).to_string(),
    ]
}

fn outcome_cells(row: &OutcomeRow) -> Cells {
    let runs = |count: Count| format!("{} of {} runs", count.seen, count.of);
    let (measured, simulated) = (runs(row.measured), runs(row.simulated));
    [row.name.clone(), measured, simulated, probability(row.p), word(row.verdict).to_string()]
}

fn seen(seen: Seen) -> String {
    match seen {
        Seen::After(span) => rounded(span),
        Seen::Never => "never".to_string(),
    }
}

fn probability(p: f64) -> String {
    if p < 0.000_1 { "< 0.0001".to_string() } else { format!("{p:.4}") }
}

/// What a row says, in a word or two.
pub(super) const fn word(verdict: Match) -> &'static str {
    match verdict {
        Match::Agrees => "agrees",
        Match::Near => "within tolerance",
        Match::Disagrees => "disagrees",
        Match::Open => "too few runs",
    }
}

const fn overall_word(verdict: Match) -> &'static str {
    match verdict {
        Match::Agrees | Match::Near => "the simulation agrees with the measurements",
        Match::Disagrees => "the simulation disagrees with the measurements",
        Match::Open => "inconclusive: no disagreement, but too few runs to compare",
    }
}

const fn ink(verdict: Match) -> Ink {
    match verdict {
        Match::Agrees | Match::Near => Ink::Good,
        Match::Disagrees => Ink::Bad,
        Match::Open => Ink::Doubt,
    }
}
