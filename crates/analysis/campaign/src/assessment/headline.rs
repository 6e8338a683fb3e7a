//! Summarises samples for reports, at the level that the targets select.

use hadr_measure::undecided::Undecided;
use serde::Serialize;

use super::{Confidence, Sample, Samples, Threshold};
use hadr_recovery::{Figure, Seconds};

/// An RTO or RPO over the runs of one cell.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Distribution {
    pub runs: usize,
    pub median: Figure,
    /// At the percentile to which targets apply.
    pub tail: Figure,
    pub unknown_because: Option<Undecided>,
    /// Why the verdict can be unknown for a target that the figures meet.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub model_limit: Option<Undecided>,
    pub thresholds: Vec<Threshold>,
}

/// The figures to which targets apply. The RTO is the sum of a service's interruptions, or the
/// time to full recovery if the targets ask for that.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Headline {
    pub rto: Distribution,
    pub rpo: Distribution,
}

/// A design's annual figures and tier at the same level.
#[derive(Clone, Copy, Debug, Default, Serialize)]
#[non_exhaustive]
pub struct DesignHeadline {
    /// A lower bound if the availability is unknown.
    pub annual_downtime_s: Option<Seconds>,
    /// How far other seeds may move the annual downtime.
    pub downtime_margin_s: Seconds,
    pub availability_ppm: Option<u64>,
    pub tier: Option<u8>,
}

impl Headline {
    pub(super) fn of(samples: &Samples, confidence: Confidence) -> Headline {
        let distribution = |sample: &Sample| Distribution {
            runs: sample.runs(),
            median: sample.median(),
            tail: sample.tail(confidence),
            unknown_because: sample.unmeasured().cloned(),
            model_limit: sample.limit().cloned(),
            thresholds: sample.thresholds(confidence),
        };
        Headline { rto: distribution(&samples.rto), rpo: distribution(&samples.rpo) }
    }
}
