//! Rules that estimate a NameNode's risk of a long pause from its metrics.

use hadr_core::engine::time::Monotonic;
use hadr_hdfs::api::jmx::JvmMetrics;

/// The result of one poll.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Sample {
    /// When the response arrived, on the predictor's clock.
    pub at: Monotonic,
    pub jvm: JvmMetrics,
}

/// Computes a NameNode's risk from its last 1 to 12 samples, oldest first. Their counters never
/// decrease. A result above 100 counts as 100.
pub type Rule = fn(&[Sample]) -> u64;

/// The built-in rule: the percentage of the old generation in use, plus the percentage of time
/// spent in GC pauses, rounded up.
pub fn heap_pressure(samples: &[Sample]) -> u64 {
    let (Some(first), Some(last)) = (samples.first(), samples.last()) else { return 0 };
    let basis_points = |part: u64, whole: u64| part.saturating_mul(10_000) / whole.max(1);
    let paused_ms = last.jvm.gc_time.as_millis().saturating_sub(first.jvm.gc_time.as_millis());
    let occupancy = basis_points(last.jvm.old_used_bytes, last.jvm.old_max_bytes);
    (occupancy + basis_points(paused_ms, last.at.since(first.at).as_millis())).div_ceil(100)
}

#[cfg(test)]
mod tests {
    use hadr_core::engine::time::SimDuration;

    use super::*;

    #[test]
    fn risk_adds_recent_pauses_to_current_occupancy() {
        let samples = [(0, 900, 40), (50, 801, 43)].map(|(at_s, used, paused_s)| {
            let mut jvm = JvmMetrics::default();
            (jvm.old_used_bytes, jvm.old_max_bytes) = (used, 1_000);
            jvm.gc_time = SimDuration::from_secs(paused_s);
            Sample { at: Monotonic::default() + SimDuration::from_secs(at_s), jvm }
        });
        assert_eq!([heap_pressure(&samples[..1]), heap_pressure(&samples)], [90, 81 + 6]);
    }
}
