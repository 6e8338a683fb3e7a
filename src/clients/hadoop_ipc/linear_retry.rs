//! Linear retry: pauses in stages, between attempts at a server that refuses.
//!
//! Here: the stages as an operator writes them; the pause after so many failures.
//! Never here: connecting.
//! Modelled on: Hadoop 3.4.1 `RetryPolicies.MultipleLinearRandomRetry`.

use std::sync::Arc;

use crate::engine::dice::below;
use crate::engine::time::SimDuration;

/// Of each stage the mean pause, and how often it is made.
#[derive(Clone, Debug)]
pub struct LinearRetry(Arc<[(SimDuration, u64)]>);

impl LinearRetry {
    /// `ms,times,ms,times,…`, all above 0. `None`: it is something else.
    pub fn parse(spec: &str) -> Option<LinearRetry> {
        let number = |text: &str| text.trim().parse().ok().filter(|n: &u32| 0 < *n).map(u64::from);
        let numbers: Vec<u64> =
            spec.trim_end_matches(',').split(',').map(number).collect::<Option<_>>()?;
        let (pairs, []) = numbers.as_chunks() else { return None };
        let stages = pairs.iter().map(|[ms, times]| (SimDuration::from_millis(*ms), *times));
        Some(LinearRetry(stages.collect()))
    }

    /// Between half of its stage's and one and a half, by a drawn word; `None`: no attempt follows.
    /// The first stage has one more than is written (`searchPair`).
    pub(super) fn pause(&self, failures_before: u32, word: u64) -> Option<SimDuration> {
        let mut so_far = 0;
        let (mean, _) = self.0.iter().find(|(_, times)| {
            so_far += times;
            u64::from(failures_before) <= so_far
        })?;
        Some(mean.scaled(1, 2) + SimDuration::from_nanos(below(word, mean.as_nanos())))
    }

    /// All pauses together, on average.
    pub fn mean_total(&self) -> SimDuration {
        let stages = self.0.iter().map(|(mean, times)| mean.times(*times));
        stages.fold(self.0[0].0, SimDuration::saturating_add)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// As a real client does: docs/findings/RetryingClient.java.
    #[test]
    fn the_first_stage_has_one_pause_more() {
        let retry = LinearRetry::parse("200,3, 1000,2").expect("it is sound");
        let least =
            (0..).map_while(|failures| retry.pause(failures, 0)).map(SimDuration::as_millis);
        assert_eq!(Vec::from_iter(least), [100, 100, 100, 100, 500, 500]);
        assert_eq!(retry.pause(0, u64::MAX).map(SimDuration::as_millis), Some(299));
        assert_eq!(retry.mean_total().as_millis(), 2_800);
    }

    #[test]
    fn only_pairs_of_positive_numbers_are_stages() {
        for spec in ["", "200", "200,0", "200,3,1000", "2s,3"] {
            assert!(LinearRetry::parse(spec).is_none(), "{spec}");
        }
    }
}
