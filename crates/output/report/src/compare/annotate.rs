//! Supplies the comparison tables with what only the assessment knows, such as the resolution of
//! the probes.

use hadr_campaign::assessment::{Assessment, CellAssessment};
use hadr_campaign::summary::CellSummary;
use hadr_recovery::Figure;

use super::figures::time;
use super::overview::{CellResult, has_no_outage};

pub(super) fn find<'a>(all: &'a Assessment, cell: &CellSummary) -> Option<&'a CellAssessment> {
    all.cells
        .iter()
        .find(|one| one.architecture == cell.architecture && one.disaster == cell.disaster)
}

/// The text for an RTO of zero.
pub(super) fn below(cell: &CellAssessment, service: &str) -> String {
    let figures = cell.services().get(service);
    if figures.is_some_and(|figures| figures.rto == Figure::UNKNOWN) {
        return "unknown".to_owned();
    }
    let resolution = figures.and_then(|figures| figures.resolution_s);
    resolution.map_or("no fault".to_owned(), |resolution| format!("< {}", time(resolution)))
}

/// Completes an entry that was made from `statistics` at the level of the headline.
pub(super) fn headline(
    entry: &mut CellResult,
    statistics: &CellSummary,
    assessment: &Assessment,
    cell: &CellAssessment,
    service: &str,
) {
    let own = statistics.services.iter().find(|one| one.name == service);
    if own.is_some_and(|own| has_no_outage(&own.recovery[assessment.targets.level()])) {
        entry.value = below(cell, service);
    }

    let Some(figures) = cell.services().get(service) else { return };
    if figures.headline.as_ref().is_some_and(|headline| headline.rto.tail == Figure::UNKNOWN) {
        "unknown".clone_into(&mut entry.value);
    }
    if !assessment.targets.full_recovery {
        entry.problems.extend(super::impact::problems(figures));
    }
}
