//! Adds to the detailed tables what only the assessment knows: the probes' resolution, and whether
//! a data loss is within the RPO target.

use hadr_campaign::assessment::{Assessment, CellAssessment};
use hadr_campaign::recovery::Figure;
use hadr_core::engine::time::SimDuration;

use super::figures::time;
use super::overview::{NO_OUTAGE, Overview, OverviewCell};
use super::table::{Table, duration_text};
use crate::report::format::paint::Ink;

fn find<'a>(all: &'a Assessment, design: &str, disaster: &str) -> Option<&'a CellAssessment> {
    all.cells.iter().find(|cell| cell.architecture == design && cell.disaster == disaster)
}

fn below(cell: &CellAssessment, service: &str) -> String {
    let figures = cell.services.get(service);
    if figures.is_some_and(|figures| figures.rto == Figure::UNKNOWN) {
        return "unknown".to_owned();
    }
    let resolution = figures.and_then(|figures| figures.resolution_s);
    resolution.map_or("no fault".to_owned(), |resolution| format!("< {}", time(resolution)))
}

/// Completes an entry that was made from the statistics at the level of the headline.
pub(super) fn headline(
    entry: &mut OverviewCell,
    assessment: &Assessment,
    cell: &CellAssessment,
    service: &str,
) {
    if entry.value == NO_OUTAGE {
        entry.value = below(cell, service);
    }

    let Some(figures) = cell.services.get(service) else { return };
    if figures.headline.as_ref().is_some_and(|headline| headline.rto.tail == Figure::UNKNOWN) {
        "unknown".clone_into(&mut entry.value);
    }
    if !assessment.targets.full_recovery {
        entry.flags.extend(super::impact::flags(figures));
    }
}

pub(super) fn overview(overview: &mut Overview, assessment: &Assessment) {
    let Overview { title, corner, columns, rows } = overview;
    for (row, entries) in rows {
        for (column, entry) in columns.iter().zip(entries) {
            let [design, disaster, service]: [&str; 3] =
                if *corner == "design" { [row, column, title] } else { [title, row, column] };
            let Some(cell) = find(assessment, design, disaster) else { continue };
            headline(entry, assessment, cell, service);
            for flag in entry.flags.iter_mut().filter(|_| cell.loss_within_target) {
                if let Some(runs) = flag.text.strip_prefix("data loss") {
                    (flag.text, flag.ink) = (format!("loss within RPO{runs}"), Ink::Faint);
                }
            }
        }
    }
}

pub(super) fn table(table: &mut Table, assessment: &Assessment) {
    let zero = duration_text(SimDuration::ZERO);
    for row in &mut table.rows {
        let Some(cell) = find(assessment, &row.architecture, &table.disaster) else { continue };
        for ((heading, _), entry) in table.columns.iter().zip(row.entries.iter_mut().flatten()) {
            if heading.ends_with(" RTO") {
                let below = below(cell, &table.service);
                for text in [&mut entry.value, &mut entry.beneath] {
                    if let Some(rest) = text.strip_prefix(&zero) {
                        *text = format!("{below}{rest}");
                    }
                }
            } else if cell.loss_within_target && ["data loss", "max RPO"].contains(heading) {
                entry.ink = None;
            }
        }
    }
}
