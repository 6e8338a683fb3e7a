//! Repeats runs that ended before the design could recover, so that a short horizon is not mistaken
//! for the lack of a standby.

use std::sync::Arc;

use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::model::Registry;
use hadr_runner::run_cache::RunCache;
use hadr_runner::{Record, Watch};
use hadr_scenario::Scenario;

use super::{FailureClass, RecoveryModel, elapsed, switched_at};

/// The time that automatic recovery gets after the last fault or site failover.
pub(super) const AUTOMATIC: SimDuration = SimDuration::from_secs(20 * 60);
/// The time that operators get to fail over a site.
const MANUAL: SimDuration = SimDuration::from_secs(24 * 3_600);
/// A run is not repeated if that is expected to take more events.
const EVENTS_MAX: u64 = 50_000_000;

fn is_unrecovered(record: &Record) -> bool {
    record.services.iter().any(|service| service.measure.rto.censored())
}

impl RecoveryModel {
    /// The horizon that would show whether the design recovers unaided, if `record` does not.
    pub(super) fn longer_horizon(
        &self,
        scenario: &Scenario,
        record: &Record,
    ) -> Option<SimDuration> {
        let (run, failure) = (&scenario.run, &self.failure);
        let zero = SimTime::START + run.warm_up;
        let has_begun = record.faults.iter().any(|fault| Some(zero) <= fault.at);
        let is_open = is_unrecovered(record) || run.horizon < failure.schedule_end;
        if !has_begun || !is_open || self.copies.values().all(|copies| copies.are_destroyed) {
            return None;
        }
        let mut processes = scenario.topology.processes.iter();
        let may_switch = !matches!(failure.class, FailureClass::Host | FailureClass::Logical)
            && processes.any(|process| process.role == "site-failover")
            && (failure.lost.is_some() || super::healed_at(record).is_none());
        let needed = match switched_at(record) {
            Some(at) => failure.schedule_end.max(elapsed(zero, at)) + AUTOMATIC,
            None if may_switch => failure.schedule_end + MANUAL,
            None => failure.schedule_end + AUTOMATIC,
        };
        (run.horizon < needed).then_some(needed)
    }

    /// Returns `records` with those that were cut short run again, and whether any of them would
    /// take too long to repeat.
    pub(crate) fn prolong(
        &self,
        scenario: &Scenario,
        records: &[Record],
        registry: &Arc<Registry>,
        cache: &RunCache,
    ) -> (Vec<Record>, bool) {
        let mut records = Vec::from_iter(records.iter().cloned().map(Record::without_timeline));
        let mut futile = 0;
        for index in 0..records.len() {
            let record = &records[index];
            let Some(horizon) = self.longer_horizon(scenario, record) else { continue };
            let mut longer = scenario.clone();
            longer.run.horizon = horizon;
            // Operators are usually done long before their limit.
            let expected = horizon.min(self.failure.schedule_end + AUTOMATIC).as_millis();
            let simulated = record.ended_at.since_start().as_millis().max(1);
            let is_affordable = record.events.saturating_mul(expected) / simulated <= EVENTS_MAX;
            let repeat = || cache.run(&longer, registry, record.seed, Watch::default());
            let Some(Ok(repeated)) = is_affordable.then(repeat) else { return (records, true) };
            let is_same = is_unrecovered(&repeated)
                && repeated.faults == record.faults
                && switched_at(&repeated) == switched_at(record);
            records[index] = repeated;
            // If more time changes nothing in two runs in a row, the design needs an operator.
            futile = if is_same { futile + 1 } else { 0 };
            if futile == 2 {
                break;
            }
        }
        (records, false)
    }
}
