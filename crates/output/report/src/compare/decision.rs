//! Renders each design's annual downtime, data loss, resources and cost as text.

use hadr_campaign::assessment::{Assessment, DesignAssessment, Totals};
use hadr_core::engine::time::SimDuration;
use hadr_text::rounded;

use crate::format::paint::{Ink, Paint};

const LEGEND: [&str; 4] = [
    "Downtime lasts until the full recovery of all services; data loss is the span of lost writes.",
    "> marks a lower bound. Sites are data centres + witness sites.",
    "Split brain counts only stale reads and divergence.",
    "Disaster frequencies and prices are assumptions: see `hadr list prices` and --prices.",
];
const DOMINATED: &str = "dominated: another design is better in one measure and no worse in any.";

/// Groups digits with spaces, as in `1 234 567`.
pub(crate) fn grouped(n: u64) -> String {
    let digits = n.to_string();
    let mut text = String::new();
    for (at, digit) in digits.chars().enumerate() {
        if 0 < at && (digits.len() - at).is_multiple_of(3) {
            text.push(' ');
        }
        text.push(digit);
    }
    text
}

fn span(span: SimDuration, at_least: bool) -> String {
    let more = if at_least { "> " } else { "" };
    format!("{more}{}", rounded(span))
}

/// Describes the mean time between split brains.
fn split_brain_frequency(totals: &Totals) -> String {
    match 1_000_000_u64.checked_div(totals.split_brains) {
        None if totals.split_brain_cause.is_some() => "observed".to_owned(),
        None => "not observed".to_owned(),
        Some(0 | 1) => "every year".to_owned(),
        Some(years) => format!("every {} years", grouped(years)),
    }
}

fn row(design: &DesignAssessment, totals: &Totals) -> [String; 10] {
    let resources = design.resources;
    let loss = span(totals.loss, totals.loss_at_least);
    let sites = match resources.witnesses {
        0 => resources.data_centres.to_string(),
        witnesses => format!("{}+{witnesses}", resources.data_centres),
    };
    [
        design.architecture.clone(),
        span(totals.downtime, totals.downtime_at_least),
        if totals.is_audited { loss } else { "not verified".to_owned() },
        split_brain_frequency(totals),
        sites,
        resources.copies.to_string(),
        resources.servers.to_string(),
        resources.people.to_string(),
        grouped(design.annual_cost),
        resources.tonnes_co2.to_string(),
    ]
}

/// Renders the table and its notes. It is empty if no design has totals.
pub(super) fn table(assessment: &Assessment, paint: Paint) -> String {
    let Some(scope) = &assessment.totals_scope else { return String::new() };
    let designs = assessment.designs.iter();
    let designs = Vec::from_iter(designs.filter_map(|one| Some((one, one.totals.as_ref()?))));
    let cost = format!("{}/year", assessment.currency);
    let headers = [
        "design",
        "downtime",
        "data loss",
        "split brain",
        "sites",
        "replicas",
        "servers",
        "staff",
        &cost,
        "t CO2",
    ];
    let rows: Vec<_> = designs.iter().map(|(design, totals)| row(design, totals)).collect();
    let width = |at: usize| {
        let cells = rows.iter().map(|row| row[at].chars().count());
        cells.chain([headers[at].chars().count()]).max().unwrap_or(0)
    };
    let line = |cells: Vec<&str>| {
        let cells = cells.iter().enumerate().map(|(at, cell)| match (at, width(at)) {
            (0, width) => format!("  {cell:width$}"),
            (_, width) => format!("  {cell:>width$}"),
        });
        cells.collect::<String>()
    };
    let title = "Expected annual downtime, data loss and cost";
    let mut page = format!("\n{}\n", paint.with(Ink::Strong, title));
    page.push_str(&format!("{}\n", paint.with(Ink::Faint, &line(headers.to_vec()))));
    for ((_, totals), row) in designs.iter().zip(&rows) {
        let mut text = line(row.iter().map(String::as_str).collect());
        if totals.is_dominated {
            text = paint.with(Ink::Faint, &format!("{text}  dominated"));
        }
        page.push_str(&format!("{text}\n"));
    }
    let dominated = designs.iter().any(|(_, totals)| totals.is_dominated).then_some(DOMINATED);
    for note in LEGEND.into_iter().chain(dominated) {
        page.push_str(&format!("  {}\n", paint.with(Ink::Faint, note)));
    }
    for (reason, names) in [
        ("the totals exclude services that some designs lack", &scope.unshared_services),
        ("omitted, because no disaster with a frequency was injected", &scope.omitted_designs),
    ] {
        if !names.is_empty() {
            let text = format!("{reason}: {}", names.join(", "));
            page.push_str(&format!("  {}\n", paint.with(Ink::Doubt, &text)));
        }
    }
    page
}
