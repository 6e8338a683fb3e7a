//! An RTO or RPO as reports show it.

use std::cmp::Ordering;

use hadr_core::engine::time::SimDuration;
use serde::{Serialize, Serializer};

use super::basis::{LabelledPhase, total};

/// A computed duration beyond this is reported as unbounded.
pub(super) const COMPUTED_MAX: SimDuration = crate::year::YEAR.times(10);

/// A duration that is serialised as seconds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Seconds(pub SimDuration);

impl Serialize for Seconds {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.serialize_f64(crate::volumes::seconds(self.0))
    }
}

/// How to read a [`Figure`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum FigureKind {
    /// The RPO of a workload that only reads.
    NoWrites,
    /// No request saw an outage, so any outage was shorter than the probes' resolution.
    Below,
    Value,
    Unknown,
    /// A link cannot carry the daily change, so the lag grows without limit, or a recovery takes
    /// more than ten years.
    Unbounded,
    /// No copy of the data survives.
    Permanent,
}

/// An RTO or RPO. Worse figures sort last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Figure {
    pub kind: FigureKind,
    /// The value or upper bound, if there is one.
    pub s: Option<Seconds>,
}

impl Figure {
    pub const UNKNOWN: Figure = Figure { kind: FigureKind::Unknown, s: None };
    pub const UNBOUNDED: Figure = Figure { kind: FigureKind::Unbounded, s: None };
    pub const PERMANENT: Figure = Figure { kind: FigureKind::Permanent, s: None };
    pub const NO_WRITES: Figure =
        Figure { kind: FigureKind::NoWrites, s: Some(Seconds(SimDuration::ZERO)) };

    pub const fn value(duration: SimDuration) -> Figure {
        Figure { kind: FigureKind::Value, s: Some(Seconds(duration)) }
    }

    pub(super) fn bounded(duration: SimDuration) -> Figure {
        if duration <= COMPUTED_MAX { Figure::value(duration) } else { Figure::UNBOUNDED }
    }

    /// Whether the figure is known to meet `target`.
    pub fn meets(self, target: Seconds) -> bool {
        self.s.is_some_and(|value| value <= target)
    }
}

impl Default for Figure {
    fn default() -> Figure {
        Figure::UNKNOWN
    }
}

impl Ord for Figure {
    fn cmp(&self, other: &Figure) -> Ordering {
        (self.s.is_none(), self.s, self.kind).cmp(&(other.s.is_none(), other.s, other.kind))
    }
}

impl PartialOrd for Figure {
    fn partial_cmp(&self, other: &Figure) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// Drops the empty phases and adds up the others.
pub(super) fn summed(mut phases: Vec<LabelledPhase>) -> (Figure, Vec<LabelledPhase>) {
    phases.retain(|phase| !phase.s.0.is_zero());
    (Figure::bounded(total(&phases)), phases)
}
