//! Reduces the runs of one design under one disaster to one RTO and one RPO.

use std::collections::BTreeMap;

use hadr_core::engine::time::SimDuration;
use hadr_measure::quantile::Level;
use hadr_runner::Record;
use hadr_scenario::model::Measure;
use serde::Serialize;

use super::Targets;
use crate::compare::{Cell, counted_runs};
use crate::downtime::mean;
use crate::recovery::{Estimate, FailureClass, Figure, LabelledPhase, RecoveryModel, Seconds};
use crate::year::annual_rate;

/// Whether a cell has figures.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum CellStatus {
    Assessed,
    #[default]
    NotApplicable,
    NotInjected,
}

/// One design under one disaster.
#[derive(Clone, Debug, Default, Serialize)]
#[non_exhaustive]
pub struct CellAssessment {
    pub architecture: String,
    pub disaster: String,
    pub class: Option<FailureClass>,
    /// Occurrences per year.
    pub per_year: Option<f64>,
    pub status: CellStatus,
    /// Of the worst service, in the run at the 95th percentile.
    pub rto: Option<Figure>,
    pub rto_phases: Vec<LabelledPhase>,
    /// Of the worst service in the worst run.
    pub rpo: Option<Figure>,
    pub rpo_phases: Vec<LabelledPhase>,
    pub resynchronisation_s: Option<Seconds>,
    /// The mean time in which any service is down.
    pub downtime_s: Option<Seconds>,
    pub split_brain_grade: u8,
    pub rpo_target_s: Option<Seconds>,
    /// Whether data is lost, but no more than the RPO target allows.
    pub loss_within_target: bool,
    pub services: BTreeMap<String, ServiceFigures>,
    /// The runs with permanent loss, and all runs.
    #[serde(skip)]
    pub(super) permanent_runs: (u64, u64),
}

/// One service in one cell.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct ServiceFigures {
    pub rto: Figure,
    pub rpo: Figure,
    /// The length below which an outage can go unnoticed.
    pub resolution_s: Option<Seconds>,
}

fn by_service(runs: &[(&Record, Vec<Estimate>)]) -> BTreeMap<String, ServiceFigures> {
    let mut samples: BTreeMap<&String, Vec<_>> = BTreeMap::new();
    for (service, estimate) in runs.iter().flat_map(|(run, all)| run.services.iter().zip(all)) {
        let resolution = Seconds(crate::recovery::resolution(&service.measure));
        samples.entry(&service.name).or_default().push((estimate.rto, estimate.rpo, resolution));
    }
    let figures = samples.into_iter().map(|(name, mut sample)| {
        sample.sort_unstable();
        let figures = ServiceFigures {
            rto: sample[Level::P95.rank(sample.len())].0,
            rpo: sample.iter().map(|(_, rpo, _)| *rpo).fold(Figure::NO_WRITES, Ord::max),
            resolution_s: sample.iter().map(|(.., resolution)| *resolution).max(),
        };
        (name.clone(), figures)
    });
    figures.collect()
}

/// The stricter of `--rpo` and the design's own objectives for `service`.
fn rpo_target(cell: &Cell, service: &str, targets: &Targets) -> Option<Seconds> {
    let own = cell.asked.objectives.iter().filter(|objective| {
        objective.measure == Measure::Rpo
            && objective.service.as_ref().is_none_or(|name| name == service)
    });
    let bounds = own.filter_map(|objective| objective.bound.high).map(SimDuration::from_nanos);
    bounds.map(Seconds).chain(targets.rpo_s).min()
}

pub(super) fn assess(
    cell: &Cell,
    model: Option<&RecoveryModel>,
    records: &[Record],
    targets: &Targets,
) -> CellAssessment {
    let blank = CellAssessment {
        architecture: cell.architecture.clone(),
        disaster: cell.disaster.clone(),
        class: model.map(|model| model.failure.class),
        per_year: cell.every.map(annual_rate),
        ..CellAssessment::default()
    };
    if records.is_empty() {
        return blank;
    }
    let Some(model) = model.filter(|_| !records.iter().all(Record::faults_were_ineffective)) else {
        return CellAssessment { status: CellStatus::NotInjected, ..blank };
    };
    let runs = Vec::from_iter(counted_runs(records).map(|run| (run, model.estimates(run))));
    let mut slowest =
        Vec::from_iter(runs.iter().filter_map(|(_, all)| all.iter().max_by_key(|one| one.rto)));
    slowest.sort_by_key(|estimate| estimate.rto);
    let rto = slowest.get(Level::P95.rank(slowest.len().max(1)));
    let estimates = || runs.iter().flat_map(|(_, all)| all);
    let rpo = estimates().max_by_key(|estimate| estimate.rpo);
    let target = |estimate: &Estimate| rpo_target(cell, &estimate.service, targets);
    let mut lossy = estimates().filter(|one| !one.rpo.meets(Seconds::default())).peekable();
    let resources = records.iter().flat_map(|record| &record.split_brain);
    let permanent = runs.iter().filter(|(_, all)| all.iter().any(|e| e.rpo == Figure::PERMANENT));
    CellAssessment {
        status: CellStatus::Assessed,
        rto: Some(rto.map_or(Figure::UNKNOWN, |estimate| estimate.rto)),
        rto_phases: rto.map(|estimate| estimate.rto_phases.clone()).unwrap_or_default(),
        rpo: Some(rpo.map_or(Figure::UNKNOWN, |estimate| estimate.rpo)),
        rpo_phases: rpo.map(|estimate| estimate.rpo_phases.clone()).unwrap_or_default(),
        resynchronisation_s: records.iter().filter_map(|run| model.resynchronisation(run)).max(),
        downtime_s: Some(Seconds(mean(runs.iter().map(|(run, all)| Estimate::downtime(all, run))))),
        split_brain_grade: resources.map(|resource| resource.found.grade()).max().unwrap_or(0),
        rpo_target_s: rpo.and_then(target),
        loss_within_target: lossy.peek().is_some()
            && lossy.all(|one| target(one).is_some_and(|target| one.rpo.meets(target))),
        services: by_service(&runs),
        permanent_runs: (permanent.count() as u64, runs.len() as u64),
        ..blank
    }
}
