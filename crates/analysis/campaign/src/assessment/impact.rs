//! Collects what an RTO does not show: further interruptions, partial outages and degradation.

use std::collections::BTreeSet;

use hadr_measure::service_level::{Degradation, ServiceLevel};
use serde::{Serialize, Serializer};

use hadr_recovery::Seconds;

/// One service over the runs of one cell.
#[derive(Clone, Debug, Default, Serialize)]
#[non_exhaustive]
pub struct Impact {
    /// The runs with more than one interruption.
    pub further_interruption_runs: usize,
    /// The most that the interruptions other than the longest add to a run.
    pub further_interruptions_s: Seconds,
    pub partial_outage_runs: usize,
    /// What the service was waiting for in the runs that ended with it down.
    pub waiting_for: BTreeSet<String>,
    pub degraded_runs: usize,
    /// In the degraded run of median duration.
    #[serde(serialize_with = "in_seconds")]
    pub degradation: Option<Degradation>,
}

fn in_seconds<S: Serializer>(found: &Option<Degradation>, to: S) -> Result<S::Ok, S::Error> {
    #[derive(Serialize)]
    struct Fields {
        share_ppm: u64,
        added_delay_s: Seconds,
        duration_s: Seconds,
        censored: bool,
    }

    let fields = found.map(|found| Fields {
        share_ppm: found.share_ppm,
        added_delay_s: Seconds(found.added_delay),
        duration_s: Seconds(found.duration),
        censored: found.is_open,
    });
    fields.serialize(to)
}

/// The sum of all interruptions but the longest.
pub(super) fn further_interruptions(level: &ServiceLevel) -> Seconds {
    Seconds(level.downtime().span().saturating_sub(level.rto().span()))
}

impl Impact {
    pub(super) fn of<'a>(levels: impl Iterator<Item = &'a ServiceLevel>) -> Impact {
        let (mut impact, mut degraded) = (Impact::default(), Vec::new());
        for level in levels {
            let is_partial = level.worst().is_some_and(|at| level.interruptions[at].is_partial);
            impact.partial_outage_runs += usize::from(is_partial);
            impact.further_interruption_runs += usize::from(1 < level.interruptions.len());
            impact.further_interruptions_s =
                impact.further_interruptions_s.max(further_interruptions(level));
            impact.waiting_for.extend(level.waiting_for.iter().cloned());
            degraded.extend(level.degradation);
        }

        degraded.sort_by_key(|degradation| degradation.duration);
        let degradation = degraded.get(degraded.len() / 2).copied();
        Impact { degraded_runs: degraded.len(), degradation, ..impact }
    }
}
