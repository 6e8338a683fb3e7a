//! Union: for how long at least one of many intervals lasted.
//!
//! Here: intervals that a later one may overlap, and the sum of those that none can.
//! Never here: which intervals are bad, gaps that are bridged (`outage`).
//! Modelled on: Klee's measure in one dimension, online.

use crate::engine::time::{SimDuration, SimTime};

/// So many intervals may come on top of twice those that could not be summed the last time.
const UNSUMMED_MAX: usize = 1_024;

#[derive(Clone, Debug, Default)]
pub(super) struct Union {
    /// In order; no two touch.
    parted: Vec<(SimTime, SimTime)>,
    summed: SimDuration,
    left_over: usize,
}

impl Union {
    pub(super) fn add(&mut self, from: SimTime, to: SimTime) {
        if to <= from {
            return;
        }
        let first = self.parted.partition_point(|other| other.1 < from);
        let after = self.parted.partition_point(|other| other.0 <= to);
        let touched = self.parted.drain(first..after);
        let hull = touched.fold((from, to), |hull, one| (hull.0.min(one.0), hull.1.max(one.1)));
        self.parted.insert(first, hull);
    }

    /// Whether it is time for [`Union::sum_up_to`].
    pub(super) const fn is_crowded(&self) -> bool {
        2 * self.left_over + UNSUMMED_MAX <= self.parted.len()
    }

    /// No interval that is still to come begins before this moment.
    pub(super) fn sum_up_to(&mut self, moment: SimTime) {
        let done = self.parted.partition_point(|(_, to)| *to <= moment);
        self.parted.drain(..done).for_each(|(from, to)| self.summed += to.since(from));
        self.left_over = self.parted.len();
    }

    pub(super) fn length(mut self) -> SimDuration {
        self.sum_up_to(SimTime::NEVER);
        self.summed
    }
}
