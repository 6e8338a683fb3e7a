//! Applies the targets and objectives to one design.

use hadr_measure::undecided::Undecided;
use serde::Serialize;

use super::{Assessment, CellAssessment, DesignAssessment, Sample, TargetVerdict, Targets};
use hadr_recovery::volumes::{seconds, whole};
use hadr_recovery::{FailureClass, Figure, FigureKind, Seconds};

/// What a design costs and misses.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct DesignVerdict {
    pub architecture: String,
    #[serde(skip)]
    pub hypothetical: bool,
    /// The annual cost, including that of the expected downtime.
    pub total_cost: u64,
    /// Over all classes and services.
    pub verdict: TargetVerdict,
    pub misses: Vec<Miss>,
    /// The targets that it meets only provisionally.
    pub unconfirmed: Vec<Miss>,
    /// These prevent an overall pass.
    pub untested_services: Vec<String>,
    /// How far other seeds may move `total_cost`.
    #[serde(skip)]
    pub(super) cost_margin: u64,
    /// Whether it may be named although it misses a target.
    #[serde(skip)]
    pub(super) is_fallback: bool,
}

/// A target or objective that is not shown to be met.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Miss {
    pub class: FailureClass,
    /// `rto`, `rpo`, `objective`, or `untested` if the class was not injected into the design.
    pub measure: &'static str,
    pub disaster: Option<String>,
    pub value: Option<Figure>,
    /// The excess over the target.
    pub by_s: Option<Seconds>,
    /// The objective and its result.
    pub text: Option<String>,
    pub undecided: bool,
    pub verdict: TargetVerdict,
    /// The runs that exceed the target, out of `runs`.
    pub runs_over: usize,
    pub runs: usize,
    pub unknown_because: Option<Undecided>,
    pub permanent_loss: bool,
    /// Whether the RTO is set by the length of the fault.
    pub lasts_whole_fault: bool,
}

impl Miss {
    fn new(class: FailureClass, measure: &'static str, verdict: TargetVerdict) -> Miss {
        Miss {
            class,
            measure,
            disaster: None,
            value: None,
            by_s: None,
            text: None,
            undecided: verdict < TargetVerdict::ProvisionallyMissed,
            verdict,
            runs_over: 0,
            runs: 0,
            unknown_because: None,
            permanent_loss: false,
            lasts_whole_fault: false,
        }
    }
}

impl DesignVerdict {
    /// The misses in one class, or in all for `None`.
    pub fn misses_in(&self, class: Option<FailureClass>) -> impl Iterator<Item = &Miss> {
        self.misses.iter().filter(move |miss| class.is_none_or(|class| class == miss.class))
    }

    /// The verdict on the tested services in some classes.
    pub(super) fn verdict_in(&self, classes: &[FailureClass]) -> TargetVerdict {
        let open = self.misses.iter().chain(&self.unconfirmed);
        let verdicts = open.filter(|miss| classes.contains(&miss.class)).map(|miss| miss.verdict);
        verdicts.fold(TargetVerdict::Met, Ord::max)
    }

    pub(super) fn of(
        design: &DesignAssessment,
        assessment: &Assessment,
        classes: &[FailureClass],
    ) -> DesignVerdict {
        let targets = &assessment.targets;
        let open = classes.iter().flat_map(|&class| in_class(design, assessment, class));
        let (unconfirmed, misses): (Vec<_>, Vec<_>) =
            open.partition(|miss| miss.verdict == TargetVerdict::ProvisionallyMet);

        // Objectives name their own services.
        let untested = if targets.are_set() { &design.untested_services[..] } else { &[] };
        let floor = if untested.is_empty() { TargetVerdict::Met } else { TargetVerdict::Unknown };
        let is_disqualifying = |miss: &Miss| {
            miss.permanent_loss || miss.unknown_because.is_some() || miss.measure == "untested"
        };
        DesignVerdict {
            architecture: design.architecture.clone(),
            hypothetical: design.hypothetical,
            total_cost: design.total_cost(targets),
            verdict: misses
                .iter()
                .chain(&unconfirmed)
                .map(|miss| miss.verdict)
                .fold(floor, Ord::max),
            cost_margin: cost_of(design.headline.downtime_margin_s, targets),
            is_fallback: untested.is_empty() && !misses.iter().any(is_disqualifying),
            untested_services: untested.to_vec(),
            misses,
            unconfirmed,
        }
    }
}

/// The RTO and the RPO of one cell, unless they are met.
fn in_cell(cell: &CellAssessment, class: FailureClass, targets: &Targets) -> [Option<Miss>; 2] {
    let check = |measure, sample: &Sample, target: Option<Seconds>| {
        let verdict = match target {
            Some(target) => sample.verdict(target, targets.confidence),
            None if measure == "rto" && sample.unmeasured().is_some() => TargetVerdict::Unknown,
            None => TargetVerdict::Met,
        };
        let value = (verdict != TargetVerdict::Met).then(|| sample.tail(targets.confidence))?;
        let exact = value.s.filter(|_| value.kind == FigureKind::Value);
        let excess = exact.zip(target).filter(|(value, target)| target < value);
        let reason = match target {
            Some(target) => sample.undecided_for(target, targets.confidence),
            None => sample.unmeasured(),
        };
        Some(Miss {
            disaster: Some(cell.disaster.clone()),
            value: Some(value),
            by_s: excess.map(|(value, target)| Seconds(value.0 - target.0)),
            runs_over: target.map_or(0, |target| sample.runs_over(target)),
            runs: sample.runs(),
            unknown_because: reason.cloned(),
            permanent_loss: cell.rpo() == Some(Figure::PERMANENT),
            lasts_whole_fault: measure == "rto" && cell.judged().lasts_whole_fault,
            ..Miss::new(class, measure, verdict)
        })
    };
    [
        check("rto", &cell.judged().samples.rto, targets.rto(class)),
        check("rpo", &cell.judged().samples.rpo, targets.rpo(class)),
    ]
}

/// The worst disaster for each measure, and the unmet objectives.
fn in_class(design: &DesignAssessment, assessment: &Assessment, class: FailureClass) -> Vec<Miss> {
    if design.class(class).is_none() {
        return vec![Miss::new(class, "untested", TargetVerdict::Unknown)];
    }

    let cells = assessment.cells_of(&design.architecture).filter(|cell| cell.class == Some(class));
    let cells = Vec::from_iter(cells.map(|cell| in_cell(cell, class, &assessment.targets)));
    let worst = [0, 1].map(|measure| {
        let misses = cells.iter().filter_map(|both| both[measure].as_ref());
        misses.max_by_key(|miss| (miss.verdict, miss.permanent_loss, miss.value)).cloned()
    });

    let objectives =
        design.objectives.iter().filter(|objective| objective.class.is_none_or(|of| of == class));
    let objectives = objectives.map(|objective| {
        let verdict =
            if objective.undecided { TargetVerdict::Unknown } else { TargetVerdict::Missed };
        Miss {
            disaster: objective.disaster.clone(),
            text: Some(objective.text.clone()),
            ..Miss::new(class, "objective", verdict)
        }
    });
    worst.into_iter().flatten().chain(objectives).collect()
}

#[expect(clippy::float_arithmetic, reason = "the same operations as in report.html")]
fn cost_of(downtime: Seconds, targets: &Targets) -> u64 {
    whole(targets.downtime_cost.unwrap_or(0.0) * seconds(downtime.0) / 3_600.0)
}

impl DesignAssessment {
    /// The annual cost, including that of the expected downtime.
    pub fn total_cost(&self, targets: &Targets) -> u64 {
        let downtime = self.headline.annual_downtime_s.unwrap_or_default();
        self.annual_cost.saturating_add(cost_of(downtime, targets))
    }
}
