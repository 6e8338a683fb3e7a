//! One design under one disaster, as a comparison reports it.

use std::collections::BTreeMap;
use std::sync::Arc;

use hadr_core::engine::time::SimDuration;
use hadr_recovery::year::annual_rate;
use hadr_recovery::{FailureClass, Figure, LabelledPhase, RecoveryModel, Seconds};
use hadr_runner::Record;
use hadr_scenario::model::Measure;
use serde::{Serialize, Serializer};

use super::figures::{Aftermath, CellFigures, ServiceFigures};
use super::judged::JudgedFigures;
use super::{Headline, Targets};
use crate::case::Case;
use crate::compare::Cell;

/// Whether a cell has figures.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum CellStatus {
    Assessed,
    NotApplicable,
    NotInjected,
}

/// How many of a cell's figures have been computed.
#[derive(Clone, Debug)]
enum Figures {
    /// Only what a recommendation depends on, which sensitivity analysis computes many times. The
    /// samples are empty unless the cell is assessed.
    Judged(Box<JudgedFigures>),
    All(Arc<CellFigures>),
}

/// One design under one disaster.
#[derive(Clone, Debug)]
pub struct CellAssessment {
    pub architecture: String,
    pub disaster: String,
    pub class: Option<FailureClass>,
    /// Occurrences per year.
    pub per_year: Option<f64>,
    pub status: CellStatus,
    figures: Figures,
    /// `None` if the disaster is not applicable.
    pub headline: Option<Headline>,
    pub rpo_target_s: Option<Seconds>,
    /// Whether data is lost, but no more than the RPO target allows.
    pub loss_within_target: bool,
}

impl CellAssessment {
    /// The cell without figures. `records` are its runs, if it has any.
    pub(super) fn blank(cell: &Cell, model: Option<&RecoveryModel>, records: &[Record]) -> Self {
        let is_injected = model.is_some() && !records.iter().all(Record::faults_were_ineffective);
        CellAssessment {
            architecture: cell.architecture.clone(),
            disaster: cell.disaster.clone(),
            class: model.map(|model| model.failure.class),
            per_year: cell.every.map(annual_rate),
            status: match records {
                [] => CellStatus::NotApplicable,
                _ if is_injected => CellStatus::Assessed,
                _ => CellStatus::NotInjected,
            },
            figures: Figures::Judged(Box::default()),
            headline: None,
            rpo_target_s: None,
            loss_within_target: false,
        }
    }

    /// The cell with what a recommendation depends on. `model` is that of `case`, or a variant with
    /// other assumptions.
    pub(super) fn judge(
        cell: &Cell,
        case: &Case,
        model: &RecoveryModel,
        targets: &Targets,
    ) -> Self {
        let mut assessed = CellAssessment::blank(cell, Some(model), case.runs.records());
        if assessed.status == CellStatus::Assessed {
            assessed.figures = Figures::Judged(Box::new(JudgedFigures::of(case, model, targets)));
        }
        assessed
    }

    /// Adds the figures that are only reported.
    pub(super) fn describe(mut self, cell: &Cell, case: Option<&Case>, targets: &Targets) -> Self {
        let has_runs = self.status != CellStatus::NotApplicable;
        self.headline = has_runs.then(|| Headline::of(&self.judged().samples, targets.confidence));
        let Some(case) = case.filter(|_| self.status == CellStatus::Assessed) else { return self };

        let figures = CellFigures::of(case, targets);
        let target_of = |service: &str| rpo_target(cell, service, targets.rpo(case.model.class()));
        let services = figures.services.iter();
        let lossy = Vec::from_iter(services.filter(|(_, own)| !own.rpo.meets(Seconds::default())));
        let is_within_target = |(name, own): &(&String, &ServiceFigures)| {
            target_of(name).is_some_and(|target| own.rpo.meets(target))
        };
        self.loss_within_target = !lossy.is_empty() && lossy.iter().all(is_within_target);
        self.rpo_target_s = figures.rpo_service.as_deref().and_then(target_of);
        self.figures = Figures::All(Arc::new(figures));
        self
    }

    /// The figures to which targets apply.
    pub fn judged(&self) -> &JudgedFigures {
        match &self.figures {
            Figures::Judged(judged) => judged,
            Figures::All(figures) => &figures.judged,
        }
    }

    /// `None` unless the cell is assessed.
    pub fn figures(&self) -> Option<&CellFigures> {
        match &self.figures {
            Figures::Judged(_) => None,
            Figures::All(figures) => Some(figures),
        }
    }

    /// The time to full recovery of the worst service, in the run at the 95th percentile.
    pub fn rto(&self) -> Option<Figure> {
        Some(self.figures()?.full_recovery.rto)
    }

    pub fn rto_phases(&self) -> &[LabelledPhase] {
        self.figures().map_or(&[], |figures| &figures.full_recovery.rto_phases)
    }

    /// Of the worst service in the worst run.
    pub fn rpo(&self) -> Option<Figure> {
        (self.status == CellStatus::Assessed).then(|| self.judged().samples.rpo.worst())
    }

    pub fn rpo_phases(&self) -> &[LabelledPhase] {
        self.figures().map_or(&[], |figures| &figures.rpo_phases)
    }

    pub fn aftermath(&self) -> Aftermath {
        self.figures().map(|figures| figures.aftermath).unwrap_or_default()
    }

    pub fn services(&self) -> &BTreeMap<String, ServiceFigures> {
        static NONE: BTreeMap<String, ServiceFigures> = BTreeMap::new();
        self.figures().map_or(&NONE, |figures| &figures.services)
    }
}

/// The stricter of `--rpo` and the design's own objectives for `service`.
fn rpo_target(cell: &Cell, service: &str, from_flag: Option<Seconds>) -> Option<Seconds> {
    let own = cell.asked.objectives.iter().filter(|objective| {
        objective.measure == Measure::Rpo
            && objective.service.as_ref().is_none_or(|name| name == service)
    });
    let bounds = own.filter_map(|objective| objective.bound.high).map(SimDuration::from_nanos);
    bounds.map(Seconds).chain(from_flag).min()
}

/// The fields of a cell in `hadr.compare/1`, which docs/reference/output.md describes.
#[derive(Serialize)]
struct CellFields<'a> {
    architecture: &'a str,
    disaster: &'a str,
    class: Option<FailureClass>,
    per_year: Option<f64>,
    status: CellStatus,
    rto: Option<Figure>,
    rto_phases: &'a [LabelledPhase],
    service_rto: Option<Figure>,
    service_downtime: Option<Figure>,
    headline: &'a Option<Headline>,
    headline_phases: &'a [LabelledPhase],
    lasts_whole_fault: bool,
    rpo: Option<Figure>,
    rpo_phases: &'a [LabelledPhase],
    #[serde(flatten)]
    aftermath: Aftermath,
    downtime_s: Option<Seconds>,
    split_brain_grade: u8,
    rpo_target_s: Option<Seconds>,
    loss_within_target: bool,
    services: &'a BTreeMap<String, ServiceFigures>,
}

impl Serialize for CellAssessment {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let figures = self.figures();
        let fields = CellFields {
            architecture: &self.architecture,
            disaster: &self.disaster,
            class: self.class,
            per_year: self.per_year,
            status: self.status,
            rto: self.rto(),
            rto_phases: self.rto_phases(),
            service_rto: figures.map(|figures| figures.p95_service_rto),
            service_downtime: figures.map(|figures| figures.p95_service_downtime),
            headline: &self.headline,
            headline_phases: &self.judged().rto_phases,
            lasts_whole_fault: self.judged().lasts_whole_fault,
            rpo: self.rpo(),
            rpo_phases: self.rpo_phases(),
            aftermath: self.aftermath(),
            downtime_s: figures.map(|figures| Seconds(figures.downtime)),
            split_brain_grade: figures.map_or(0, |figures| figures.split_brain.number()),
            rpo_target_s: self.rpo_target_s,
            loss_within_target: self.loss_within_target,
            services: self.services(),
        };
        fields.serialize(serializer)
    }
}
