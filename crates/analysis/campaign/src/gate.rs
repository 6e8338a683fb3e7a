//! Decides whether a comparison meets its objectives and is no worse than its baseline.
//!
//! A gate never passes on something that it could not check.
#![warn(missing_docs)]

use hadr_oracle::Verdict;
use hadr_scenario::Scenario;

use crate::assessment::Assessment;
use crate::regression::{Criterion, Judgement, judge, unmatched};

/// The outcome of a comparison, with the evidence for it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Gate {
    /// Whether the comparison passed and, if not, why.
    pub outcome: GateOutcome,
    /// Each measure of each design, compared with the baseline.
    pub judgements: Vec<Judgement>,
    /// The names of designs that have objectives but no applicable disaster.
    pub unevaluated_designs: Vec<String>,
    /// Whether criteria were given, but no design has a measurement in common with the baseline.
    pub is_baseline_unmatched: bool,
}

/// The outcome of a [`Gate`]. If several apply, the first one listed here is reported.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum GateOutcome {
    /// Failed: a design is significantly worse than the baseline.
    Regressed,
    /// Failed: a design missed one of its objectives.
    ObjectiveMissed,
    /// Inconclusive: the runs do not show whether a design is worse than the baseline.
    BaselineUndecided,
    /// Inconclusive: the comparison was stopped.
    Interrupted,
    /// Inconclusive: the runs do not show whether an objective is met.
    ObjectiveUndecided,
    /// Inconclusive: nothing was measured for a design's objectives or for the baseline criteria.
    NotEvaluated,
    /// All objectives and criteria are met, or there are none.
    Passed,
}

impl GateOutcome {
    /// The exit status of `hadr compare`: 0 if passed, 1 if failed and 3 if inconclusive.
    pub const fn exit_status(self) -> u8 {
        match self {
            Self::Passed => 0,
            Self::Regressed | Self::ObjectiveMissed => 1,
            Self::BaselineUndecided
            | Self::Interrupted
            | Self::ObjectiveUndecided
            | Self::NotEvaluated => 3,
        }
    }
}

impl Gate {
    /// Evaluates the RTO and RPO targets and the objectives of `designs`, and compares each design
    /// with the first on `criteria`.
    pub fn evaluate<'a>(
        assessment: &Assessment,
        designs: impl IntoIterator<Item = &'a Scenario>,
        criteria: &[Criterion],
        was_interrupted: bool,
    ) -> Gate {
        let summary = &assessment.statistics;
        let mut judgements = judge(summary, criteria);
        judgements.extend(unmatched(summary, criteria));
        let is_baseline_unmatched = judgements.is_empty() && !criteria.is_empty();
        let unevaluated = designs.into_iter().filter(|design| {
            let mut cells = summary.cells.iter().filter(|cell| cell.architecture == design.name);
            !design.objectives.is_empty() && cells.all(|cell| cell.not_applicable.is_some())
        });
        let unevaluated_designs = Vec::from_iter(unevaluated.map(|design| design.name.clone()));
        let is_any = |worse| judgements.iter().any(|judgement| judgement.worse == worse);
        let outcome = match summary.verdict() {
            _ if is_any(Some(true)) => GateOutcome::Regressed,
            Verdict::Violated(_) => GateOutcome::ObjectiveMissed,
            _ if is_any(None) => GateOutcome::BaselineUndecided,
            _ if was_interrupted => GateOutcome::Interrupted,
            Verdict::Inconclusive(_) => GateOutcome::ObjectiveUndecided,
            _ if is_baseline_unmatched || !unevaluated_designs.is_empty() => {
                GateOutcome::NotEvaluated
            }
            Verdict::Passed => GateOutcome::Passed,
        };

        // An interrupted comparison has too few runs to show that no design meets the targets.
        let outcome = match (assessment.meets_targets(), outcome) {
            (_, kept @ (GateOutcome::Regressed | GateOutcome::Interrupted)) => kept,
            (Some(false), _) => GateOutcome::ObjectiveMissed,
            (None, GateOutcome::Passed) => GateOutcome::ObjectiveUndecided,
            (_, kept) => kept,
        };
        Gate { outcome, judgements, unevaluated_designs, is_baseline_unmatched }
    }
}
