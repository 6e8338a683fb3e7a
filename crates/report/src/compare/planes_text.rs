//! Renders the table of several systems for the terminal.

use hadr_campaign::assessment::Assessment;
use hadr_campaign::summary::Summary;
use hadr_text::{paragraph, wrap_name};

use super::annotate;
use super::figures::level;
use super::overview::{CellResult, cell_result, problems};
use super::planes::{PlaneRow, rows};
use super::text::{run_range, write_line};
use crate::format::paint::{Ink, Paint};

const HEADING_WIDTH: usize = 10;

type Entry = (String, Option<Ink>);

/// The findings that the table refers to by letter, so that each row takes one line.
#[derive(Default)]
struct Footnotes(Vec<String>);

impl Footnotes {
    fn entry(&mut self, cell: &CellResult) -> Entry {
        let mut letters = String::new();
        for problem in &cell.problems {
            let finding = match problem.share {
                Some(_) => format!("{} in some runs", problem.name),
                None => problem.name.clone(),
            };
            if !self.0.contains(&finding) {
                self.0.push(finding.clone());
            }
            letters.extend(self.lettered().find(|(_, known)| **known == finding).map(|one| one.0));
        }
        let ink = cell.problems.iter().map(|it| it.ink).max_by_key(|ink| *ink == Ink::Bad);
        let value = &cell.value;
        (if letters.is_empty() { value.clone() } else { format!("[{letters}] {value}") }, ink)
    }

    fn lettered(&self) -> impl Iterator<Item = (char, &String)> {
        ('a'..).zip(&self.0)
    }
}

fn cell(summary: &Summary, all: &Assessment, row: &PlaneRow<'_>, disaster: &str) -> CellResult {
    let mut cells = summary.cells.iter().zip(&all.cells);
    let found =
        cells.find(|(one, _)| one.architecture == row.architecture && one.disaster == disaster);
    let Some((statistics, assessed)) = found else { return CellResult::default() };
    let mut cell = cell_result(statistics, row.service, problems);
    annotate::headline(&mut cell, statistics, all, assessed, row.service);
    cell
}

fn widest<'a>(texts: impl Iterator<Item = &'a str>) -> usize {
    texts.map(|text| text.chars().count()).max().unwrap_or(0)
}

/// Empty unless the comparison covers several systems.
pub(super) fn table(summary: &Summary, assessment: &Assessment, paint: Paint) -> String {
    let rows = rows(assessment);
    if rows.is_empty() {
        return String::new();
    }
    let mut disasters = Vec::from_iter(summary.cells.iter().map(|cell| cell.disaster.as_str()));
    disasters.dedup();
    let headings = Vec::from_iter(disasters.iter().map(|name| wrap_name(name, HEADING_WIDTH)));
    let mut lines: Vec<(String, Vec<Entry>)> = Vec::new();
    for height in (0..headings.iter().map(Vec::len).max().unwrap_or(0)).rev() {
        let parts = headings.iter().map(|parts| parts.iter().nth_back(height).cloned());
        let entries = parts.map(|part| (part.unwrap_or_default(), Some(Ink::Faint)));
        lines.push((String::new(), entries.collect()));
    }
    let (mut footnotes, width) = (Footnotes::default(), widest(rows.iter().map(|row| row.service)));
    for plane in rows.chunk_by(|row, next| row.plane == next.plane) {
        let title = match plane[0].plane {
            "control" => "Control plane",
            "data" => "Data plane",
            _ => "Other services",
        };
        lines.push((title.to_owned(), Vec::new()));
        for row in plane {
            let cells = disasters.iter().map(|disaster| cell(summary, assessment, row, disaster));
            let entries = cells.map(|cell| footnotes.entry(&cell)).collect();
            lines.push((format!("  {:width$}  {}", row.service, row.architecture), entries));
        }
    }
    let runs = run_range(summary.fewest_runs(), summary.runs);
    let mut page = paint.with(Ink::Strong, &format!("Median RTO of {runs}, by service and design"));
    page.push_str(&format!("\n{}\n", aligned(&lines, disasters.len(), paint)));
    let legend = Vec::from_iter(footnotes.lettered().map(|(key, text)| format!("[{key}] {text}")));
    let few = if page.contains('≤') { " ≤ marks the maximum of too few runs." } else { "" };
    page.extend((!legend.is_empty()).then(|| paragraph("", &legend.join("; "))));
    page.push_str(&paragraph("", &level(&assessment.targets)));
    format!("{page}< means that no outage was seen at this resolution.{few}\n")
}

/// A line without entries is a title.
fn aligned(lines: &[(String, Vec<Entry>)], columns: usize, paint: Paint) -> String {
    let width = widest(lines.iter().map(|(name, _)| name.as_str()));
    let column =
        |at: usize| widest(lines.iter().filter_map(|(_, all)| Some(all.get(at)?.0.as_str())));
    let (mut page, widths) = (String::new(), Vec::from_iter((0..columns).map(column)));
    for (name, entries) in lines {
        let name = if entries.is_empty() {
            paint.with(Ink::Strong, name)
        } else {
            format!("{name:width$}")
        };
        write_line(&mut page, &name, entries.iter().cloned().zip(&widths), paint);
    }
    page
}
