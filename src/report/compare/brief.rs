//! The one-screen summary of `hadr compare overview`: a column per design.

use hadr_campaign::summary::{CellSummary, Rpo, Rto, Summary};
use hadr_core::engine::time::SimDuration;

use super::decision::grouped;
use super::table::{duration_text, worst_grade};
use super::text::{objectives, wrap_heading, write_line};
use crate::report::format::paint::{Ink, Paint};
use crate::report::run::text::{TextOptions, plural};

const HEADING_COLUMNS: usize = 11;

const LEGEND: &str = "\
RTO: time until all clients are served again. RPO: time span of the acknowledged writes lost.
* Some runs were worse than this median: they lost data or did not recover.
unknown: the data could not be read back, for example because its only site was destroyed.
dual active: two nodes held the active role. divergence: both accepted conflicting writes.
Prices and operator response times are assumptions. Add --details for all tables.
";

type Entry = (String, Option<Ink>);

/// A label and an entry per design, or a section title without entries.
type Row = (String, Vec<Entry>);

pub(crate) fn render(summary: &Summary, paint: Paint, reproduce: &str) -> String {
    let cells = || summary.cells.iter();
    let designs = distinct(cells().map(|cell| &*cell.architecture));
    let disasters = distinct(cells().map(|cell| &*cell.disaster));
    let services = distinct(cells().flat_map(|cell| &cell.services).map(|service| &*service.name));
    let row = |disaster: &str, entry: fn(&CellSummary) -> Entry| -> Row {
        let entries = designs.iter().map(|design| {
            let cell =
                cells().find(|cell| cell.architecture == *design && cell.disaster == disaster);
            match cell.filter(|cell| !cell.services.is_empty()) {
                None => ("n/a".to_string(), Some(Ink::Faint)),
                Some(cell) if cell.has_no_injection() => {
                    ("not injected".to_string(), Some(Ink::Doubt))
                }
                Some(cell) => entry(cell),
            }
        });
        (format!("  {disaster}"), entries.collect())
    };
    let title = |text: &str| (text.to_string(), Vec::new());

    let mut rows = heading(&designs);
    rows.push(title("Median RTO"));
    rows.extend(disasters.iter().map(|disaster| row(disaster, rto)));
    rows.push(title("Median RPO"));
    rows.extend(disasters.iter().map(|disaster| row(disaster, rpo)));
    let is_split = |cell: &&CellSummary| worst_grade(cell, None).is_some_and(|seen| seen.grade > 0);
    let split = distinct(cells().filter(is_split).map(|cell| &*cell.disaster));
    rows.push(title(if split.is_empty() { "Split brain: none observed" } else { "Split brain" }));
    for disaster in split {
        rows.push(row(disaster, split_brain));
        rows.push((String::new(), row(disaster, split_brain_runs).1));
    }
    if let Some(decision) = &summary.decision {
        let cost = |design: &&str| {
            let choice = decision.choices.iter().find(|choice| choice.architecture == *design);
            (choice.map_or("n/a".to_string(), |choice| grouped(choice.bill.a_year)), None)
        };
        rows.push(title("Annual cost"));
        rows.push((format!("  {}", decision.currency), designs.iter().map(cost).collect()));
    }

    let mut page = format!(
        "{} under {}, {} each.\nEach RTO and RPO is the highest median among the services {}.\n\n",
        plural(designs.len(), "design"),
        plural(disasters.len(), "disaster"),
        plural(usize::try_from(summary.runs).unwrap_or(usize::MAX), "run"),
        services.join(", ")
    );
    write_table(&mut page, rows, paint);
    objectives(&mut page, summary, TextOptions { paint, details: false });
    format!("{page}\n{LEGEND}\nreproduce: {reproduce}\n")
}

/// Removes repeats and keeps the order.
fn distinct<'a>(names: impl Iterator<Item = &'a str>) -> Vec<&'a str> {
    let mut seen = std::collections::BTreeSet::new();
    names.filter(|name| seen.insert(*name)).collect()
}

/// The design names, wrapped at hyphens and aligned at the bottom.
fn heading(designs: &[&str]) -> Vec<Row> {
    let names = Vec::from_iter(designs.iter().map(|name| wrap_heading(name, HEADING_COLUMNS)));
    let height = names.iter().map(Vec::len).max().unwrap_or(0);
    let row = |from_bottom| {
        let parts = names.iter().map(|lines| lines.iter().nth_back(from_bottom).cloned());
        (String::new(), parts.map(|part| (part.unwrap_or_default(), Some(Ink::Strong))).collect())
    };
    (0..height).rev().map(row).collect()
}

fn write_table(page: &mut String, rows: Vec<Row>, paint: Paint) {
    let (mut label_width, mut widths) = (0, Vec::new());
    for (label, entries) in rows.iter().filter(|(_, entries)| !entries.is_empty()) {
        label_width = label.chars().count().max(label_width);
        widths.resize(entries.len(), 0);
        for (width, (text, _)) in widths.iter_mut().zip(entries) {
            *width = text.chars().count().max(*width);
        }
    }
    for (label, entries) in rows {
        let label = match entries.is_empty() {
            true => paint.with(Ink::Strong, &label),
            false => format!("{label:label_width$}"),
        };
        write_line(page, &label, entries.into_iter().zip(&widths), paint);
    }
}

/// The sample median. Unlike `Spread::p50`, it exists with too few runs for a confidence interval.
fn median<T: Copy>(sorted: &[T]) -> Option<T> {
    sorted.get(sorted.len().checked_sub(1)? / 2).copied()
}

/// Adds the legend's `*` to a median that hides a worse outcome.
fn starred(text: String, hides_worse: bool) -> Entry {
    if hides_worse { (text + "*", Some(Ink::Doubt)) } else { (text, None) }
}

fn rto(cell: &CellSummary) -> Entry {
    let text = match cell.services.iter().filter_map(|service| median(&service.rto.sorted)).max() {
        None => "n/a".to_string(),
        Some(Rto::LongerThan(_)) => return ("not recovered".to_string(), Some(Ink::Bad)),
        Some(Rto::Lasted(SimDuration::ZERO)) => "no outage".to_string(),
        Some(Rto::Lasted(duration)) => duration_text(duration),
    };
    starred(text, cell.services.iter().any(|service| service.censored > 0))
}

fn rpo(cell: &CellSummary) -> Entry {
    let services = || cell.services.iter();
    match services().filter_map(|service| median(&service.rpo.sorted)).max() {
        None | Some(Rpo::NotAudited) => ("unknown".to_string(), Some(Ink::Doubt)),
        Some(Rpo::Lost(SimDuration::ZERO)) => {
            starred("0".to_string(), services().any(|service| service.lost.events > 0))
        }
        Some(Rpo::Lost(duration)) => {
            let bound = if services().any(|service| service.rpo_at_least) { "≥ " } else { "" };
            (format!("{bound}{}", duration_text(duration)), Some(Ink::Bad))
        }
    }
}

fn split_brain(cell: &CellSummary) -> Entry {
    let ink = [None, Some(Ink::Doubt), Some(Ink::Bad), Some(Ink::Bad)];
    let seen = worst_grade(cell, None);
    seen.map_or(("none".to_string(), None), |seen| (seen.name.to_string(), ink[seen.grade]))
}

fn split_brain_runs(cell: &CellSummary) -> Entry {
    let share = worst_grade(cell, None).filter(|seen| seen.grade > 0).map(|seen| seen.share);
    (share.map_or(String::new(), |share| format!("{}/{} runs", share.events, share.of)), None)
}

#[cfg(test)]
mod tests {
    use hadr_campaign::sample;
    use hadr_campaign::summary::summarize;

    use super::*;

    #[test]
    fn shows_unrecovered_runs_data_loss_and_missed_objectives() {
        let page = render(&summarize(&sample::comparison(10)), Paint::PLAIN, "hadr compare");
        expect_test::expect_file!["../golden/compare-brief.txt"].assert_eq(&page);
    }

    #[test]
    fn median_agrees_with_the_detailed_tables() {
        for runs in [9, 10, 60] {
            let rto = &summarize(&sample::comparison(runs)).cells[1].services[0].rto;
            assert_eq!(median(&rto.sorted), rto.p50.as_ref().map(|p50| p50.at));
        }
    }

    #[test]
    fn stars_a_median_that_hides_one_bad_run() {
        let mut comparison = sample::comparison(10);
        assert_eq!(rpo(&summarize(&comparison).cells[1]).0, "0");
        comparison.records[1][0] = comparison.records[2][0].clone();
        comparison.records[1][1] = comparison.records[0][1].clone();
        let cell = &summarize(&comparison).cells[1];
        assert_eq!(rpo(cell).0, "0*");
        assert!(rto(cell).0.ends_with(" s*"));
    }
}
