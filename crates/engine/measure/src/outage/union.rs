//! Computes the length of a union of intervals online (Klee's measure in one dimension).
//!
//! Intervals that can no longer be overlapped are folded into a running sum.

use hadr_core::engine::time::{SimDuration, SimTime};

/// Compaction is due at this many intervals plus twice the number left by the last compaction.
const UNSUMMED_MAX: usize = 1_024;

#[derive(Clone, Debug, Default)]
pub(super) struct Union {
    /// Sorted and disjoint.
    intervals: Vec<(SimTime, SimTime)>,
    summed: SimDuration,
    left_over: usize,
}

impl Union {
    pub(super) fn add(&mut self, from: SimTime, to: SimTime) {
        if to <= from {
            return;
        }
        let first = self.intervals.partition_point(|other| other.1 < from);
        let after = self.intervals.partition_point(|other| other.0 <= to);
        let touched = self.intervals.drain(first..after);
        let hull = touched
            .fold((from, to), |hull, interval| (hull.0.min(interval.0), hull.1.max(interval.1)));
        self.intervals.insert(first, hull);
    }

    /// Whether it is time for [`Union::sum_up_to`].
    pub(super) const fn needs_compaction(&self) -> bool {
        2 * self.left_over + UNSUMMED_MAX <= self.intervals.len()
    }

    /// Sums and drops the intervals that end by `cutoff`. No future interval may start before it.
    pub(super) fn sum_up_to(&mut self, cutoff: SimTime) {
        let done = self.intervals.partition_point(|(_, to)| *to <= cutoff);
        self.intervals.drain(..done).for_each(|(from, to)| self.summed += to.since(from));
        self.left_over = self.intervals.len();
    }

    pub(super) fn length(mut self) -> SimDuration {
        self.sum_up_to(SimTime::NEVER);
        self.summed
    }
}
