//! Renders validation results as terminal and Markdown tables.

use hadr_campaign::validate::{
    Count, Experiment, Match, OUTAGE, Observation, OutcomeRow, SpanRow, verdict,
};
use hadr_runner::Record;

use crate::format::columns;
use crate::format::decimal::rounded;
use crate::format::paint::{Ink, Paint};
use crate::plots::validation_stem;
use hadr_text::markdown;

/// A row: quantity, measured value, simulated value, p-value and verdict.
type Cells = [String; 5];

const HEADING: [&str; 5] = [
    "seconds after the fault",
    "measured: median (range)",
    "simulated: median, 5 to 95 % (range)",
    "p",
    "verdict",
];

/// Renders the terminal report. `reproduce` is the command that repeats the validation.
pub fn text(table: &[Experiment], paint: Paint, reproduce: &str) -> String {
    let mut page = String::new();
    for experiment in table {
        let Experiment { name, about, measured, simulated, .. } = experiment;
        page.push_str(&format!("{}  {about}\n", paint.with(Ink::Strong, name)));
        let injection_note = injection_note(experiment);
        page.push_str(&format!(
            "  {measured} measured runs, {simulated} simulated{injection_note}\n"
        ));
        let rows = rows(experiment);
        let mut lines = vec![HEADING.map(str::to_string).to_vec()];
        lines.extend(rows.iter().map(|(cells, _)| cells.to_vec()));
        let inks = [Ink::Faint].into_iter().chain(rows.iter().map(|(_, verdict)| ink(*verdict)));
        for (line, ink) in columns::table(&lines).lines().zip(inks) {
            page.push_str(&format!("{}\n", paint.with(ink, &format!("  {line}"))));
        }
        page.push('\n');
    }
    let overall = verdict(table);
    page.push_str(&format!("verdict  {}\n", paint.with(ink(overall), overall_label(overall))));
    page.push_str(&format!("reproduce: {reproduce}\n"));
    page
}

/// One row per experiment, with its outage and verdict counts.
fn overview(table: &[Experiment]) -> String {
    let mut page = String::from(
        "| experiment | runs | measured outage (s) | simulated outage (s) | p | all comparisons |\n\
         |---|---|---|---|---|---|\n",
    );
    for experiment in table {
        let outage = experiment.spans.iter().find(|row| row.name == OUTAGE).map(span_cells);
        let [_, measured, simulated, p, _] = outage.unwrap_or_default();
        let rows = rows(experiment);
        let outcome = [Match::Disagrees, Match::Near, Match::Agrees, Match::Open].map(|verdict| {
            let count = rows.iter().filter(|(_, outcome)| *outcome == verdict).count();
            (0 < count).then(|| format!("{count} {}", verdict_label(verdict)))
        });
        let outcome = outcome.into_iter().flatten().collect::<Vec<_>>().join(", ");
        let Experiment { name, measured: runs, .. } = experiment;
        let name = markdown::text(name);
        page.push_str(&format!(
            "| [{name}](#{name}) | {runs} | {measured} | {simulated} | {p} | {outcome} |\n"
        ));
    }
    page
}

/// Renders the Markdown report, linking to images in the `plots` directory.
pub fn markdown(table: &[Experiment], plots: &str) -> String {
    let mut page = overview(table);
    page.push('\n');
    for experiment in table {
        let Experiment { name, about, measured, simulated, .. } = experiment;
        let (name, about) = (markdown::text(name), markdown::text(about));
        page.push_str(&format!("### {name}\n\n{about} "));
        let injection_note = injection_note(experiment);
        page.push_str(&format!(
            "{measured} measured runs, {simulated} simulated{injection_note}.\n\n"
        ));
        page.push_str(&format!("| {} |\n|{}\n", HEADING.join(" | "), "---|".repeat(5)));
        for (cells, _) in rows(experiment) {
            page.push_str(&format!("| {} |\n", cells.join(" | ")));
        }
        if !experiment.spans.is_empty() {
            let file = validation_stem(&experiment.name);
            page.push_str(&format!(
                "\n![Measured and simulated distributions, {name}]({plots}/{file}.svg)\n"
            ));
        }
        page.push('\n');
    }
    page
}

fn injection_note(experiment: &Experiment) -> String {
    match experiment.unharmed {
        0 => String::new(),
        runs => format!("; in {runs} of them {}", Record::INEFFECTIVE_FAULTS),
    }
}

fn rows(experiment: &Experiment) -> Vec<(Cells, Match)> {
    let spans = experiment.spans.iter().map(|row| (span_cells(row), row.verdict));
    let outcomes = experiment.outcomes.iter().map(|row| (outcome_cells(row), row.verdict));
    spans.chain(outcomes).collect()
}

fn span_cells(row: &SpanRow) -> Cells {
    let [least, median, most] = row.spans.measured_at().map(observation);
    let measured = format!("{median} ({least} to {most})");
    let [least, low, median, high, most] = row.spans.simulated_at().map(observation);
    let simulated = format!("{median}, {low} to {high} ({least} to {most})");
    let p = probability(row.spans.distance.p);
    let window = row.watched.map(|span| format!(", observed for {} s", span.as_millis() / 1_000));
    [
        row.name.clone() + &window.unwrap_or_default(),
        measured,
        simulated,
        p,
        verdict_label(row.verdict).to_string(),
    ]
}

fn outcome_cells(row: &OutcomeRow) -> Cells {
    let runs = |count: Count| format!("{} of {} runs", count.seen, count.of);
    let (measured, simulated) = (runs(row.measured), runs(row.simulated));
    [
        row.name.clone(),
        measured,
        simulated,
        probability(row.p),
        verdict_label(row.verdict).to_string(),
    ]
}

fn observation(observation: Observation) -> String {
    match observation {
        Observation::After(span) => rounded(span),
        Observation::Never => "never".to_string(),
    }
}

fn probability(p: f64) -> String {
    if p < 0.000_1 { "< 0.0001".to_string() } else { format!("{p:.4}") }
}

pub(crate) const fn verdict_label(verdict: Match) -> &'static str {
    match verdict {
        Match::Agrees => "agrees",
        Match::Near => "within tolerance",
        Match::Disagrees => "disagrees",
        Match::Open => "too few runs",
    }
}

const fn overall_label(verdict: Match) -> &'static str {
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
