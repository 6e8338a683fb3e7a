//! Output of `hadr sweep`. This file renders its main tables and sensitivity rankings as text.

mod downtime;
pub mod json;
mod medians;
pub mod parameters;
pub mod results;
pub mod summary_csv;

use std::collections::{BTreeMap, BTreeSet};

use hadr_campaign::screen::{Effect, EffectDirection, Ranking};
use hadr_campaign::summary::Summary;
use hadr_runner::{Record, objectives};
use hadr_text::{plural, width};

use super::compare::table::{Entry, tables};
use super::format::paint::{Ink, Paint};

/// Renders one table per service, with a row per sweep point.
pub fn table(summary: &Summary, parameters: &[&str], paint: Paint) -> String {
    let mut page = String::new();
    let corner = parameters.join(" · ");
    for table in tables(summary, None) {
        let title = match &*table.disaster {
            "as it is" => table.service.clone(), // no separate disaster file
            disaster => format!("{} under {disaster}", table.service),
        };
        page.push_str(&format!("\n{}\n", paint.with(Ink::Strong, &title)));
        let names = table.rows.iter().map(|row| width(&row.architecture));
        let names = names.max().unwrap_or(0).max(width(&corner));
        let of = |entries: &[Entry], at: usize| width(&entries[at].value);
        let rows = || table.rows.iter().filter_map(|row| row.entries.as_ref().ok());
        let widths: Vec<usize> = (0..table.columns.len())
            .map(|at| rows().map(|entries| of(entries, at)).max().unwrap_or(0))
            .zip(&table.columns)
            .map(|(widest, (heading, _))| widest.max(width(heading)))
            .collect();
        let mut heading = format!("  {corner:names$}");
        for ((text, _), width) in table.columns.iter().zip(&widths) {
            heading.push_str(&format!("  {text:>width$}"));
        }
        page.push_str(&format!("{}\n", paint.with(Ink::Faint, heading.trim_end())));
        for row in &table.rows {
            let name = &row.architecture;
            let mut line = format!("  {name:>names$}");
            match &row.entries {
                Err(reason) => line.push_str(&format!("  not applicable: {reason}")),
                Ok(entries) => {
                    for (entry, width) in entries.iter().zip(&widths) {
                        let text = format!("{:>width$}", entry.value);
                        let text = entry.ink.map_or(text.clone(), |ink| paint.with(ink, &text));
                        line.push_str(&format!("  {text}"));
                    }
                }
            }
            page.push_str(&format!("{}\n", line.trim_end()));
        }
    }
    let level = "RTO is the time to full recovery; runs.csv also has the service level.";
    page.push_str(&format!("{}\n", paint.with(Ink::Faint, level)));
    page + &failovers(summary, width(&corner), paint) + &remarks(summary, paint)
}

/// Tabulates failover counts if they vary. A timeout that is too short causes unnecessary
/// failovers.
fn failovers(summary: &Summary, corner: usize, paint: Paint) -> String {
    if !summary.failovers_differ() {
        return String::new();
    }
    let names = summary.cells.iter().map(|cell| width(&cell.architecture)).fold(corner, usize::max);
    let mut page = format!("\n{}\n", paint.with(Ink::Strong, "Failovers per run"));
    let heading = format!("  {:names$}     min  median     max", "");
    page.push_str(&format!("{}\n", paint.with(Ink::Faint, &heading)));
    for cell in &summary.cells {
        if let Some([fewest, median, most]) = cell.failovers {
            let name = &cell.architecture;
            page.push_str(&format!("  {name:>names$}  {fewest:>6}  {median:>6}  {most:>6}\n"));
        }
    }
    page
}

/// Lists failed injections and unmet objectives for each point.
fn remarks(summary: &Summary, paint: Paint) -> String {
    let mut lines = String::new();
    for cell in &summary.cells {
        let runs = plural(cell.unharmed, "run");
        let not_injected =
            (0 < cell.unharmed).then(|| format!("in {runs} {}", Record::INEFFECTIVE_FAULTS));
        let open = cell.undecided.iter().map(|gap| format!("objective inconclusive: {gap}"));
        let missed =
            cell.missed.iter().map(|violation| format!("objective missed: {}", violation.claim));
        let caveats = not_injected.into_iter().chain(open).map(|text| (Ink::Doubt, text));
        for (ink, text) in caveats.chain(missed.map(|text| (Ink::Bad, text))) {
            lines.push_str(&format!("  {}: {}\n", cell.architecture, paint.with(ink, &text)));
        }
    }
    if lines.is_empty() { lines } else { format!("\n{lines}") }
}

/// Lists the properties violated at a point, since not all of them have a column.
pub fn violations<'a>(
    point: &str,
    runs: impl Iterator<Item = &'a Record>,
    paint: Paint,
) -> Option<String> {
    let violations = |run: &Record| {
        BTreeSet::from_iter(run.violations.iter().map(|violation| violation.property))
    };
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for property in runs.flat_map(violations).filter(|name| *name != objectives::PROPERTY) {
        *counts.entry(property).or_default() += 1;
    }
    let each = counts.iter().map(|(name, runs)| format!("{name} in {}", plural(*runs, "run")));
    let text = format!("violated: {}", Vec::from_iter(each).join(", "));
    (!counts.is_empty()).then(|| format!("  {point}: {}", paint.with(Ink::Bad, &text)))
}

/// Lists parameters by the mean change in a measure (such as `RTO of hdfs-write`) when each varies
/// over two thirds of its range.
pub fn ranking(ranking: &Ranking, paint: Paint) -> String {
    let measure = format!("{} of {}", ranking.measure, ranking.service);
    let caveat =
        format!("{} runs ended before this could be measured; effects may be larger", ranking.open);
    let caveat = (0 < ranking.open).then(|| format!("  {}\n", paint.with(Ink::Doubt, &caveat)));
    let caveat = caveat.unwrap_or_default();
    if ranking.knobs.iter().all(|(_, effect)| effect.direction().is_none()) {
        return format!("\n{measure}: no parameter had an effect in these runs\n{caveat}");
    }
    let title = format!("{measure}: mean change (s) over two thirds of each parameter's range");
    let mut page = format!("\n{}\n", paint.with(Ink::Strong, &title));
    for (axis, effect @ Effect { mean, .. }) in &ranking.knobs {
        let trend = match effect.direction() {
            None => "",
            Some(EffectDirection::Longer) => "increases with the value",
            Some(EffectDirection::Shorter) => "decreases with the value",
            Some(EffectDirection::Either) => "non-monotonic or interacting",
            Some(EffectDirection::Unknown) => "too few runs for a trend",
        };
        let (low, high) = (axis.values.first(), axis.values.last());
        let range = format!("{}..{}", low.map_or("", |s| s), high.map_or("", |s| s));
        let line = format!("  {mean:>10.1}  {:<52} {range:<16} {trend}", axis.name());
        page.push_str(&format!("{}\n", line.trim_end()));
    }
    page + &caveat
}
