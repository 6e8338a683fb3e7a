//! Finds what keeps a run from showing that a bound holds.

use hadr_measure::rto_level::RtoLevel;
use hadr_measure::undecided::{Affects, Undecided};
use hadr_scenario::model::{Measure, Objective};

use crate::record::Record;

/// The highest grade of a split brain.
const DIVERGENCE: u64 = 3;

/// What can lower the RTO at a level.
const fn of_rto(level: RtoLevel) -> &'static [Affects] {
    match level {
        RtoLevel::Service => &[Affects::Rto],
        RtoLevel::FullRecovery => &[Affects::Rto, Affects::FullRecovery],
    }
}

/// What a measure depends on.
struct Dependence {
    on: &'static [Affects],
    /// Whether the measure is a duration, to which a bounded excess adds.
    is_duration: bool,
}

const fn dependence(measure: Measure) -> Dependence {
    use Measure::{AckGap, ConflictingWrites, DualActive, Failed, LostAcked, LostBytes, Outages};
    use Measure::{PartialWrites, Rpo, Rto, RtoFirst, ServiceRto, SplitBrain, StaleReads};
    const fn duration(on: &'static [Affects]) -> Dependence {
        Dependence { on, is_duration: true }
    }
    const fn other(on: &'static [Affects]) -> Dependence {
        Dependence { on, is_duration: false }
    }

    match measure {
        Rto | AckGap | Measure::Unavailable => duration(of_rto(RtoLevel::FullRecovery)),
        ServiceRto | RtoFirst => duration(of_rto(RtoLevel::Service)),
        Outages => other(of_rto(RtoLevel::FullRecovery)),
        Failed | Measure::Unknown => other(of_rto(RtoLevel::Service)),
        Rpo => duration(&[Affects::Rpo, Affects::RpoUnderLoad]),
        LostAcked | LostBytes | PartialWrites => other(&[Affects::Rpo]),
        SplitBrain | DualActive | StaleReads | ConflictingWrites => other(&[Affects::SplitBrain]),
        Measure::CopyLag => duration(&[Affects::CopyLag]),
        Measure::CopyBacklog => other(&[Affects::CopyLag]),
        Measure::Failovers | Measure::Staleness | Measure::WriteLatency => other(&[]),
    }
}

impl Record {
    /// What may hide a part of one figure.
    pub fn undecided_on(&self, figure: Affects) -> impl Iterator<Item = &Undecided> {
        self.evidence.undecided.iter().filter(move |undecided| undecided.affects == figure)
    }

    pub fn undecided_on_rto(&self, level: RtoLevel) -> impl Iterator<Item = &Undecided> {
        of_rto(level).iter().flat_map(|figure| self.undecided_on(*figure))
    }

    /// A limit by which the real cluster could miss an objective that `value` meets.
    pub(crate) fn limit_hiding(&self, objective: &Objective, value: u64) -> Option<&Undecided> {
        let Dependence { on, is_duration } = dependence(objective.measure);
        let highest_allowed = objective.bound.high?;
        if objective.measure == Measure::SplitBrain && DIVERGENCE <= highest_allowed {
            return None;
        }

        // Independent delays can follow each other, so their excesses add up.
        let mut at_most = is_duration.then_some(value);
        on.iter().flat_map(|figure| self.undecided_on(*figure)).find(|limit| {
            let bounds = at_most.zip(limit.excess.bound());
            at_most = bounds.map(|(sum, excess)| sum.saturating_add(excess.as_nanos()));
            at_most.is_none_or(|at_most| highest_allowed < at_most)
        })
    }
}
