//! A sliding window of heartbeat intervals, from which phi is computed.
//!
//! Follows `ArrivalWindow` in Cassandra's `FailureDetector.java`, which assumes exponential
//! intervals rather than the normal distribution of Hayashibara et al. (2004).

use std::collections::VecDeque;

use hadr_core::engine::time::{Monotonic, SimDuration};

/// `SAMPLE_SIZE`
const SAMPLES_MAX: usize = 1_000;
/// ln 10 in millionths. `PHI_FACTOR` is its reciprocal.
const LN_10: u64 = 2_302_585;

/// `ArrivalWindow`
#[derive(Clone, Debug)]
pub(super) struct Window {
    last: Monotonic,
    intervals: VecDeque<SimDuration>,
    sum: SimDuration,
    /// `MAX_INTERVAL_IN_NANO`: longer intervals indicate a failure and are not sampled.
    max_interval: SimDuration,
}

impl Window {
    /// Starts with one sample of the maximum interval (`getInitialValue`).
    pub(super) fn new(max_interval: SimDuration, now: Monotonic) -> Window {
        Window {
            last: now,
            intervals: VecDeque::from([max_interval]),
            sum: max_interval,
            max_interval,
        }
    }

    /// Records a heartbeat's arrival.
    pub(super) fn add(&mut self, now: Monotonic) {
        let interval = now.since(self.last);
        self.last = now;
        if self.max_interval < interval {
            return;
        }
        if SAMPLES_MAX <= self.intervals.len() {
            let oldest = self.intervals.pop_front().unwrap_or_default();
            self.sum = self.sum.saturating_sub(oldest);
        }
        self.intervals.push_back(interval);
        self.sum = self.sum.saturating_add(interval);
    }

    /// Whether phi exceeds `threshold`, meaning that a gap this long has probability below
    /// 10^-threshold.
    pub(super) fn exceeds(&self, threshold: u64, now: Monotonic) -> bool {
        let elapsed = u128::from(now.since(self.last).as_nanos()) * self.intervals.len() as u128;
        u128::from(threshold * LN_10) * u128::from(self.sum.as_nanos()) < elapsed * 1_000_000
    }
}
