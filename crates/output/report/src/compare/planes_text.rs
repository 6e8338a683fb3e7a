//! Renders the table of several systems for the terminal.

use hadr_campaign::assessment::Assessment;
use hadr_text::{paragraph, wrap_name};

use super::annotate;
use super::conclusion::section;
use super::figures::bounds_in;
use super::overview::{CellResult, cell_result, problems};
use super::planes::{PlaneRow, rows};
use super::text::{run_range, write_line};
use crate::format::paint::{Ink, Paint};
use crate::format::{group_by, listed};

const HEADING_WIDTH: usize = 10;

type Entry = (String, Option<Ink>);

/// A problem of one row under one disaster.
struct Finding<'a> {
    name: String,
    disaster: &'a str,
    design: &'a str,
    service: &'a str,
}

fn entry(cell: &CellResult) -> Entry {
    let ink = cell.problems.iter().map(|it| it.ink).max_by_key(|ink| *ink == Ink::Bad);
    (cell.value.clone(), ink)
}

/// Lists the findings below the table, so that each of its rows takes one line.
fn findings_section(findings: &[Finding<'_>], rows: &[PlaneRow<'_>], paint: Paint) -> String {
    let subjects = |under_disaster: &[&Finding<'_>]| {
        let by_design = group_by(under_disaster, |finding| finding.design.to_owned());
        let subjects = by_design.into_iter().map(|found| {
            let design = found[0].design;
            let services = rows.iter().filter(|row| row.architecture == design).count();
            match found.len() == services {
                true => design.to_owned(),
                false => format!("{design} ({})", listed(found.iter().map(|it| it.service), "and")),
            }
        });
        listed(subjects, "and")
    };
    let lines = group_by(findings, |finding| finding.name.clone()).into_iter().map(|same| {
        let name = same[0].name.as_str();
        let sentences = group_by(same, |finding| finding.disaster).into_iter();
        let sentences = sentences
            .map(|found| format!("Under {}, it affected {}.", found[0].disaster, subjects(&found)));
        (name, Vec::from_iter(sentences).join(" "))
    });
    section("What the RTO does not show", &Vec::from_iter(lines), paint)
}

fn cell(all: &Assessment, row: &PlaneRow<'_>, disaster: &str) -> CellResult {
    let mut cells = all.statistics.cells.iter().zip(&all.cells);
    let found =
        cells.find(|(one, _)| one.architecture == row.architecture && one.disaster == disaster);
    let Some((statistics, assessed)) = found else { return CellResult::default() };
    let level = all.targets.level();
    let mut cell =
        cell_result(statistics, row.service, level, |service| problems(statistics, service, level));
    annotate::headline(&mut cell, statistics, all, assessed, row.service);
    cell
}

fn widest<'a>(texts: impl Iterator<Item = &'a str>) -> usize {
    texts.map(|text| text.chars().count()).max().unwrap_or(0)
}

/// Empty unless the comparison covers several systems.
pub(super) fn table(assessment: &Assessment, paint: Paint) -> String {
    let summary = &assessment.statistics;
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
    let width = widest(rows.iter().map(|row| row.service));
    let mut findings = Vec::new();
    for plane in rows.chunk_by(|row, next| row.plane == next.plane) {
        let title = match plane[0].plane {
            "control" => "Control plane",
            "data" => "Data plane",
            _ => "Other services",
        };
        lines.push((title.to_owned(), Vec::new()));
        for row in plane {
            let mut entries = Vec::new();
            for disaster in &disasters {
                let cell = cell(assessment, row, disaster);
                entries.push(entry(&cell));
                findings.extend(cell.problems.into_iter().map(|problem| Finding {
                    name: problem.name + problem.share.map_or("", |_| " in some runs"),
                    disaster,
                    design: row.architecture,
                    service: row.service,
                }));
            }
            lines.push((format!("  {:width$}  {}", row.service, row.architecture), entries));
        }
    }
    let runs = run_range(summary.fewest_runs(), summary.runs);
    let mut page = paint.with(Ink::Strong, &format!("Median RTO of {runs}, by service and design"));
    let table = aligned(&lines, disasters.len(), paint);
    page.push_str(&format!("\n{table}"));
    let bounds = bounds_in(&table);
    page.extend((!bounds.is_empty()).then(|| paragraph("", bounds.trim_start())));
    page + &findings_section(&findings, &rows, paint)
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
