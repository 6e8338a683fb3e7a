//! Says which verdicts a simplification leaves open, by how much, and what would settle them.

use hadr_core::engine::time::SimDuration;
use hadr_measure::undecided::{Affects, Excess, Undecided};
use hadr_recovery::undecided::PossibleLimit;
use hadr_runner::Record;
use hadr_text::{Phrase, StaticPhrase, phrase};

use super::Plan;

/// Few targets are this close to a result, so a smaller excess gets no note.
const SLIGHT: SimDuration = SimDuration::from_secs(60);

/// The remedy if no setting can supply what the model lacks.
pub(crate) const DRILL: StaticPhrase =
    StaticPhrase::new("test this failure on a real cluster", "在真实集群上演练此故障");

#[derive(Clone, Copy)]
pub(crate) struct Limit {
    measures: &'static [Affects],
    /// An imperative sentence without its full stop.
    remedy: StaticPhrase,
    excess: fn(&Plan<'_>) -> Option<SimDuration>,
    is_met_by: fn(&Record) -> bool,
    has_note: bool,
}

impl Limit {
    /// An unbounded limit on every run.
    pub(crate) const fn on(measures: &'static [Affects], remedy: StaticPhrase) -> Limit {
        Limit { measures, remedy, excess: |_| None, is_met_by: |_| true, has_note: true }
    }

    pub(crate) const fn on_rto(remedy: StaticPhrase) -> Limit {
        Limit::on(&[Affects::Rto], remedy)
    }

    pub(crate) const fn on_rpo(remedy: StaticPhrase) -> Limit {
        Limit::on(&[Affects::Rpo], remedy)
    }

    /// A second writer diverges, and one side's writes are then lost.
    pub(crate) const fn on_divergence(remedy: StaticPhrase) -> Limit {
        Limit::on(&[Affects::Rpo, Affects::SplitBrain], remedy)
    }

    /// A target with this much room to spare is still met.
    pub(crate) const fn at_most(self, excess: fn(&Plan<'_>) -> Option<SimDuration>) -> Limit {
        Limit { excess, ..self }
    }

    pub(crate) const fn in_runs(self, is_met_by: fn(&Record) -> bool) -> Limit {
        Limit { is_met_by, ..self }
    }

    /// For a bounded limit that ordinary clusters meet. Only a verdict that it decides names it.
    pub(crate) const fn without_note(self) -> Limit {
        Limit { has_note: false, ..self }
    }

    pub(super) fn is_slight(self, plan: &Plan<'_>) -> bool {
        !self.has_note || (self.excess)(plan).is_some_and(|excess| excess < SLIGHT)
    }

    /// One limit for each measure. `omission` says how the model differs from the real system.
    pub(crate) fn possible(self, plan: &Plan<'_>, omission: &Phrase) -> Vec<PossibleLimit> {
        let excess = (self.excess)(plan);
        let bound = excess.map(Phrase::rounded);
        let bound =
            bound.map(|time| phrase!(", or allow {time} more", "，或把目标放宽 {time}", time));
        let (remedy, bound) = (self.remedy, bound.unwrap_or_default());
        let reason = phrase!(
            "{omission}; to settle this, {remedy}{bound}",
            "{omission}。要得出结论，请{remedy}{bound}",
            omission,
            remedy,
            bound,
        );
        let excess = excess.map_or(Excess::Unbounded, Excess::AtMost);
        Vec::from_iter(self.measures.iter().map(|&affects| PossibleLimit {
            limit: Undecided { affects, excess, reason: reason.clone() },
            is_met_by: self.is_met_by,
        }))
    }
}
