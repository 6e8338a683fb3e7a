//! Orders the deployable designs by cost, and finds what each step up buys.

use serde::Serialize;

use super::DesignAssessment;
use hadr_recovery::{FailureClass, Figure, FigureKind};

/// A design, compared with the last cheaper one that gained something.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct CostStep {
    pub architecture: String,
    /// `None` for the cheapest design.
    pub over: Option<String>,
    pub extra_cost: u64,
    pub gains: Vec<Change>,
    pub losses: Vec<Change>,
}

/// A median RTO or a worst RPO that differs between two designs.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Change {
    pub class: FailureClass,
    /// `rto` or `rpo`.
    pub measure: &'static str,
    pub from: Figure,
    pub to: Figure,
}

impl CostStep {
    pub(super) const fn buys_something(&self) -> bool {
        self.over.is_none() || !self.gains.is_empty()
    }
}

/// Requires a factor of two, which other seeds are unlikely to reverse.
fn is_clearly_better(one: Figure, other: Figure) -> bool {
    let is_measured = |figure| ![Figure::UNKNOWN, Figure::NO_WRITES].contains(&figure);
    let is_better = match (one.s, other.s) {
        (Some(one), Some(other)) => one.0.times(2) < other.0,
        (one, _) => one.is_some(),
    };
    is_better && is_measured(one) && is_measured(other) && other.kind != FigureKind::Below
}

fn changes(from: &DesignAssessment, to: &DesignAssessment) -> Vec<Change> {
    let pairs = from.classes.iter().filter_map(|from| Some((from, to.class(from.class)?)));
    let changes = pairs.flat_map(|(from, to)| {
        let class = from.class;
        [("rto", from.rto_median, to.rto_median), ("rpo", from.rpo, to.rpo)]
            .map(|(measure, from, to)| Change { class, measure, from, to })
    });
    changes.collect()
}

pub(super) fn steps(designs: &[DesignAssessment]) -> Vec<CostStep> {
    let mut designs = Vec::from_iter(
        designs.iter().filter(|design| !design.hypothetical && !design.classes.is_empty()),
    );
    designs.sort_by_key(|design| design.annual_cost);
    let (mut steps, mut last) = (Vec::new(), None::<&DesignAssessment>);
    for design in designs {
        let changes = last.map(|last| changes(last, design)).unwrap_or_default();
        let (gains, mut losses): (Vec<_>, Vec<_>) =
            changes.into_iter().partition(|change| is_clearly_better(change.to, change.from));
        losses.retain(|change| is_clearly_better(change.from, change.to));
        let step = CostStep {
            architecture: design.architecture.clone(),
            over: last.map(|last| last.architecture.clone()),
            extra_cost: last.map_or(0, |last| design.annual_cost - last.annual_cost),
            gains,
            losses,
        };
        if step.buys_something() {
            last = Some(design);
        }
        steps.push(step);
    }
    steps
}
