//! Draws the conclusions of a comparison: RTO and RPO by failure class, risks, cost and the
//! recommendation.
//!
//! An [`Assessment`] is the whole result, from which the text, the page, the gate and summary.json
//! are made. Its serialised fields are `assessment` in that file; see docs/reference/output.md.

mod annual;
mod assumptions;
mod bad_year;
mod cell;
mod confidence;
mod design;
mod downtime;
mod estimated;
pub(crate) mod evaluate;
pub(crate) mod figures;
mod headline;
mod impact;
mod judged;
mod misses;
mod recommend;
pub(crate) mod sampling;
mod sensitivity;
pub(crate) mod slowness;
mod split_brain;
mod statistics;
mod targets;
pub(crate) mod tier;
mod totals;
mod trade_off;
pub(crate) mod untested;
mod verdict;

use hadr_text::Phrase;
use serde::Serialize;

pub use self::annual::Year;
pub use self::assumptions::Assumption;
pub use self::cell::{CellAssessment, CellStatus};
pub use self::confidence::Confidence;
pub use self::design::{ClassFigures, DesignAssessment, UnmetObjective, WriteLatency};
pub use self::evaluate::Study;
pub use self::figures::ServiceFigures;
pub use self::headline::{DesignHeadline, Distribution, Headline};
pub use self::impact::Impact;
pub use self::judged::JudgedFigures;
pub use self::misses::{DesignVerdict, Miss};
pub use self::recommend::{Answer, ClassAnswer, RestoreLimit, Selection};
pub use self::sensitivity::Sensitivity;
pub use self::split_brain::{Mitigation, SplitBrainRisk};
pub use self::targets::{ClassTargets, Targets};
pub use self::tier::TierScale;
pub use self::totals::{SplitBrainCause, Totals, TotalsScope};
pub use self::trade_off::{Change, CostStep};
pub use self::verdict::{Sample, Samples, TargetVerdict, Threshold};
use crate::summary::Summary;
use hadr_recovery::FailureClass;

/// The result of a comparison.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Assessment {
    pub no_fault_injected: bool,
    /// A command that injects faults, if the comparison has no disaster.
    pub inject_command: Option<String>,
    pub currency: String,
    pub targets: Targets,
    pub has_objectives: bool,
    /// The classes that were injected into at least one design.
    pub classes: Vec<FailureClass>,
    /// In the plan's order.
    pub cells: Vec<CellAssessment>,
    pub designs: Vec<DesignAssessment>,
    pub tier_scale: TierScale,
    pub restore_limits: Vec<RestoreLimit>,
    /// `None` without targets and objectives.
    pub recommendation: Option<Answer>,
    /// The designs in order of cost.
    pub trade_off: Vec<CostStep>,
    pub sensitivity: Vec<Sensitivity>,
    pub assumptions: Vec<Assumption>,
    /// The distributions over the runs, with cells in the same order as `cells`.
    #[serde(skip)]
    pub statistics: Summary,
    /// `None` if no design has [`Totals`].
    #[serde(skip)]
    pub totals_scope: Option<TotalsScope>,
}

impl Assessment {
    /// The cells of one design, except those that are not applicable.
    pub fn cells_of(&self, design: &str) -> impl Iterator<Item = &CellAssessment> + Clone {
        let own = self.cells.iter().filter(move |cell| cell.architecture == design);
        own.filter(|cell| cell.status != CellStatus::NotApplicable)
    }

    /// The reasons and sources in both languages. The serialised fields have only the English ones.
    pub fn phrases(&self) -> impl Iterator<Item = Phrase> {
        let headlines = self.cells.iter().flat_map(|cell| {
            let of_services = cell.services().values().flat_map(|service| &service.headline);
            cell.headline.iter().chain(of_services)
        });
        let distributions = headlines.flat_map(|headline| [&headline.rto, &headline.rpo]);
        let undecided =
            distributions.flat_map(|figure| [&figure.unknown_because, &figure.model_limit]);
        let reasons = undecided.flatten().map(|undecided| undecided.reason.clone());

        let sources = self.assumptions.iter().filter_map(|assumption| assumption.source);
        reasons.chain(sources.map(Phrase::from))
    }

    /// Whether some design meets the targets: `None` if the runs cannot tell, and `Some(true)` if
    /// there are no targets.
    pub fn meets_targets(&self) -> Option<bool> {
        match self.targets.are_set() {
            true => self.recommendation.as_ref()?.is_met(None),
            false => Some(true),
        }
    }
}
