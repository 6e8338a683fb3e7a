//! Staged connect retries with randomised pauses: Hadoop 3.4.1
//! `RetryPolicies.MultipleLinearRandomRetry`.

use std::sync::Arc;

use crate::engine::random::rng::below;
use crate::engine::time::SimDuration;

/// A retry schedule of (mean pause, retry count) stages.
#[derive(Clone, Debug)]
pub struct LinearRetry(Arc<[(SimDuration, u64)]>);

impl LinearRetry {
    /// Parses `ms,times,ms,times,…`. Returns `None` unless it consists of pairs of positive
    /// integers.
    pub fn parse(spec: &str) -> Option<LinearRetry> {
        let number = |text: &str| text.trim().parse().ok().filter(|n: &u32| 0 < *n).map(u64::from);
        let numbers: Vec<u64> =
            spec.trim_end_matches(',').split(',').map(number).collect::<Option<_>>()?;
        let (pairs, []) = numbers.as_chunks() else { return None };
        let stages = pairs.iter().map(|[ms, times]| (SimDuration::from_millis(*ms), *times));
        Some(LinearRetry(stages.collect()))
    }

    /// Samples a pause of 0.5 to 1.5 times the stage's mean, or returns `None` when retries are
    /// exhausted. The first stage has one more retry than configured (`searchPair`).
    pub(super) fn pause(&self, failures_before: u32, word: u64) -> Option<SimDuration> {
        let mut so_far = 0;
        let (mean, _) = self.0.iter().find(|(_, times)| {
            so_far += times;
            u64::from(failures_before) <= so_far
        })?;
        Some(mean.scaled(1, 2) + SimDuration::from_nanos(below(word, mean.as_nanos())))
    }

    /// The expected sum of all pauses.
    pub fn mean_total(&self) -> SimDuration {
        let stages = self.0.iter().map(|(mean, times)| mean.times(*times));
        stages.fold(self.0[0].0, SimDuration::saturating_add)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Matches a real client: testbed/findings/RetryingClient.java.
    #[test]
    fn first_retry_stage_has_extra_pause() {
        let retry = LinearRetry::parse("200,3, 1000,2").expect("the policy is valid");
        let shortest =
            (0..).map_while(|failures| retry.pause(failures, 0)).map(SimDuration::as_millis);
        assert_eq!(Vec::from_iter(shortest), [100, 100, 100, 100, 500, 500]);
        assert_eq!(retry.pause(0, u64::MAX).map(SimDuration::as_millis), Some(299));
        assert_eq!(retry.mean_total().as_millis(), 2_800);
    }

    #[test]
    fn rejects_malformed_retry_spec() {
        for spec in ["", "200", "200,0", "200,3,1000", "2s,3"] {
            assert!(LinearRetry::parse(spec).is_none(), "{spec}");
        }
    }
}
