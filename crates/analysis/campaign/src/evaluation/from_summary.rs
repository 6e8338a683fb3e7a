//! A reduced assessment for callers that have only the statistics of a comparison.

use hadr_measure::quantile::Level;

use crate::assessment::{
    Assessment, CellAssessment, CellStatus, DesignAssessment, DesignHeadline, Impact,
    ServiceFigures, Targets, tier,
};
use crate::recovery::{Figure, Seconds};
use crate::severity::ratings;
use crate::summary::{CellSummary, Rpo, ServiceSummary, Summary};
use crate::year::available_ppm;

fn service(service: &ServiceSummary) -> (String, ServiceFigures) {
    let sorted = &service.rto.sorted;
    let rto = sorted.get(Level::P95.rank(sorted.len().max(1))).filter(|rto| !rto.censored());
    let rto = rto.map_or(Figure::UNKNOWN, |rto| Figure::value(rto.span()));
    let rpo = match service.lost_span.max {
        None => Figure::NO_WRITES,
        Some(Rpo::Lost(span)) if !service.rpo_at_least => Figure::value(span),
        Some(Rpo::Lost(_) | Rpo::NotAudited) => Figure::UNKNOWN,
    };
    let figures = ServiceFigures {
        rto,
        rpo,
        resolution_s: None,
        service_rto: None,
        service_downtime: None,
        headline: None,
        impact: Impact::default(),
    };
    (service.name.clone(), figures)
}

fn cell(cell: &CellSummary) -> CellAssessment {
    let status = match cell.not_applicable {
        Some(_) => CellStatus::NotApplicable,
        None if cell.has_no_injection() => CellStatus::NotInjected,
        None => CellStatus::Assessed,
    };
    let services = cell.services.iter().filter(|_| status == CellStatus::Assessed).map(service);
    let grades = cell.split_brain.iter().flat_map(|resource| &resource.by_run);
    CellAssessment {
        architecture: cell.architecture.clone(),
        disaster: cell.disaster.clone(),
        status,
        rto: services.clone().map(|(_, figures)| figures.rto).max(),
        rpo: services.clone().map(|(_, figures)| figures.rpo).max(),
        services: services.collect(),
        split_brain_grade: grades.copied().max().unwrap_or(0),
        ..CellAssessment::default()
    }
}

impl Assessment {
    /// Has the figures of each cell, and annual cost and downtime if `summary` has them. Without
    /// scenarios and runs there are no failure classes, resolutions or recommendation.
    pub fn of_summary(summary: &Summary) -> Assessment {
        let cells = Vec::from_iter(summary.cells.iter().map(cell));
        let designs = ratings(summary).into_iter().map(|rating| {
            let mut choices = summary.decision.iter().flat_map(|decision| &decision.choices);
            let choice = choices.find(|choice| choice.architecture == rating.architecture);
            let headline = DesignHeadline {
                annual_downtime_s: choice.map(|choice| Seconds(choice.away)),
                availability_ppm: choice
                    .filter(|choice| !choice.away_at_least)
                    .map(|choice| available_ppm(choice.away)),
                ..DesignHeadline::default()
            };
            DesignAssessment {
                headline,
                architecture: rating.architecture,
                annual_cost: choice.map_or(0, |choice| choice.bill.a_year),
                annual_downtime_s: choice.map(|choice| Seconds(choice.away)),
                availability_ppm: choice.map(|choice| available_ppm(choice.away)),
                downtime_at_least: choice.is_some_and(|choice| choice.away_at_least),
                ..DesignAssessment::default()
            }
        });
        Assessment {
            no_fault_injected: cells.iter().all(|cell| cell.status != CellStatus::Assessed),
            inject_command: None,
            currency: summary.decision.iter().map(|decision| &*decision.currency).collect(),
            targets: Targets::default(),
            has_objectives: false,
            classes: Vec::new(),
            cells,
            designs: designs.collect(),
            tier_scale: tier::SCALE,
            restore_limits: Vec::new(),
            recommendation: None,
            trade_off: Vec::new(),
            sensitivity: Vec::new(),
            assumptions: Vec::new(),
        }
    }
}
