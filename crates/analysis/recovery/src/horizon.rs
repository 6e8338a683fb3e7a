//! Repeats runs that ended before the design could recover, so that a short horizon is not mistaken
//! for the lack of a standby.

use std::sync::Arc;

use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::model::Registry;
use hadr_runner::record::ServiceRecord;
use hadr_runner::run_cache::RunCache;
use hadr_runner::{Prefix, Record, Sequel};
use hadr_scenario::{Scenario, client_restart_time};

use super::trials::{TrialResults, Trials};
use super::{FailureClass, RecoveryModel, elapsed, is_unrecovered, switched_at};

/// The time that automatic recovery gets after the last fault or site failover.
pub const AUTOMATIC: SimDuration = SimDuration::from_secs(20 * 60);
/// The time that operators get to fail over a site.
const MANUAL: SimDuration = SimDuration::from_secs(24 * 3_600);
/// Monitors that have raised no alert by this time after the last fault consider the site healthy.
const MONITORING: SimDuration = SimDuration::from_secs(2 * 3_600);
/// One delayed consequence can cause another. A run is repeated for this many in a row.
const CONSEQUENCES_MAX: usize = 3;
/// A run is prolonged for this many steps of a slow recovery.
const SLOW_STEPS_MAX: usize = 3;
/// A run is not repeated if that is expected to take more events.
const EVENTS_MAX: u64 = 50_000_000;

/// If more time changes nothing in this many runs in a row, the design needs an operator.
const FUTILE_MAX: usize = 2;

/// Repeats the run that is being verified. Returns `None` if the design rejects the changes.
pub(crate) type Repeat<'a> = dyn Fn(&Sequel) -> Option<Record> + 'a;

/// What the earlier runs of a cell have shown. With it, the result of a seed does not depend on
/// how the seeds are divided into batches.
#[derive(Clone, Default)]
pub struct Verification {
    /// Whether some run would take too long to repeat.
    pub is_cut_short: bool,
    /// The last runs in a row whose repeat with more time changed nothing.
    futile_repeats: usize,
    /// Whether some run still had a pending consequence after all its repeats.
    has_endless_consequence: bool,
    trials: TrialResults,
}

/// Whether a repeat of `record` that lasts `duration` is expected to stay within the event limit.
pub(super) fn is_affordable(record: &Record, duration: SimDuration) -> bool {
    let simulated = record.ended_at.since_start().as_millis().max(1);
    record.events.saturating_mul(duration.as_millis()) / simulated <= EVENTS_MAX
}

/// The time that a service gets after a site failover. Its clients may have yet to be restarted,
/// and an operator can take several times the median for that.
fn after_switch(scenario: &Scenario) -> SimDuration {
    AUTOMATIC.max(client_restart_time(scenario).unwrap_or_default().times(8).min(MANUAL))
}

/// Whether operators may still be working on a site failover. A run lists only its first events.
fn may_have_open_alert(record: &Record) -> bool {
    let count = |name| record.moments.iter().filter(|event| event.name == name).count();
    let alerts = count("sites/paged");
    count("sites/stands-down") < alerts || 2 < alerts
}

impl RecoveryModel {
    /// The services whose result more time could change.
    fn surviving<'a>(&self, record: &'a Record) -> impl Iterator<Item = &'a ServiceRecord> {
        record.services.iter().filter(|service| !self.survival(record, service).is_destroyed())
    }

    fn is_unrecovered(&self, record: &Record) -> bool {
        self.surviving(record).any(|service| match self.ignores_slow_requests {
            true => record.service_level(service).is_down(),
            false => is_unrecovered(record, &service.name, &service.measure),
        })
    }

    /// The horizon that would show whether the design recovers unaided, if `record` does not.
    pub(super) fn longer_horizon(
        &self,
        scenario: &Scenario,
        record: &Record,
    ) -> Option<SimDuration> {
        let (run, failure) = (&scenario.run, &self.failure);
        let zero = SimTime::START + run.warm_up;
        let has_begun = record.faults.iter().any(|fault| Some(zero) <= fault.at);
        let is_open = self.is_unrecovered(record) || run.horizon < failure.schedule_end;
        if !has_begun || !is_open || self.surviving(record).next().is_none() {
            return None;
        }
        let mut processes = scenario.topology.processes.iter();
        let may_switch = !matches!(failure.class, FailureClass::Host | FailureClass::Logical)
            && processes.any(|process| process.role == "site-failover")
            && (failure.lost.is_some() || super::healed_at(record).is_none())
            && (run.horizon < failure.schedule_end + MONITORING || may_have_open_alert(record));
        let needed = match switched_at(record) {
            Some(at) => failure.schedule_end.max(elapsed(zero, at)) + after_switch(scenario),
            None if may_switch => failure.schedule_end + MANUAL,
            None => failure.schedule_end + AUTOMATIC,
        };
        (run.horizon < needed).then_some(needed)
    }

    /// Returns the runs of `scenario`, ready for [`Self::estimates`]. Those that ended too early
    /// are run again, and repairs are tried on those that do not recover.
    pub fn verified(
        &mut self,
        scenario: &Scenario,
        records: &[Record],
        registry: &Arc<Registry>,
        cache: &RunCache,
    ) -> Vec<Record> {
        let mut known = Verification::default();
        let records = Vec::from_iter(records.iter().map(|record| {
            let repeat = |sequel: &Sequel| {
                cache.repeat((scenario, sequel), registry, record.seed, &Prefix::default()).ok()
            };
            self.prolong(scenario, record.clone(), &repeat, &mut known)
        }));
        self.is_cut_short = known.is_cut_short;
        records
    }

    /// Returns the [verified](Self::verified) run, which follows those that `known` describes.
    pub fn prolong(
        &self,
        scenario: &Scenario,
        record: Record,
        repeat: &Repeat<'_>,
        known: &mut Verification,
    ) -> Record {
        let mut record = record.without_timeline();
        if !known.is_cut_short && known.futile_repeats < FUTILE_MAX {
            self.await_recovery(scenario, &mut record, repeat, known);
        }
        if !known.is_cut_short {
            known.is_cut_short = !self.await_slow_steps(scenario, &mut record, repeat);
        }
        // The other runs would stay unknown too, at the same cost each.
        if !known.has_endless_consequence {
            known.has_endless_consequence = !self.await_consequences(&mut record, repeat);
        }

        let mut trials = Trials::new(self, scenario, repeat, &mut known.trials);
        trials.audit_lost_site(&mut record);
        trials.audit_lost_hosts(&mut record);
        if !known.is_cut_short {
            trials.try_repairs(&mut record);
        }
        record.evidence.repairs.lacks_disk_audit = known.trials.lacks_disk_audit;
        record
    }

    fn await_recovery(
        &self,
        scenario: &Scenario,
        record: &mut Record,
        repeat: &Repeat<'_>,
        known: &mut Verification,
    ) {
        let Some(horizon) = self.longer_horizon(scenario, record) else { return };
        // Operators are usually done long before their limit.
        let expected = horizon.min(self.failure.schedule_end + AUTOMATIC);
        let repeated = is_affordable(record, expected).then(|| repeat(&Sequel::until(horizon)));
        let Some(repeated) = repeated.flatten() else {
            known.is_cut_short = true;
            return;
        };

        let states = |run: &Record| {
            let state = |one| (run.service_level(one).is_down(), one.measure.rto.censored());
            Vec::from_iter(run.services.iter().map(state))
        };
        let is_same = self.is_unrecovered(&repeated)
            && states(&repeated) == states(record)
            && repeated.faults == record.faults
            && switched_at(&repeated) == switched_at(record);
        *record = repeated;
        known.futile_repeats = if is_same { known.futile_repeats + 1 } else { 0 };
    }

    /// When each service that is up again recovered.
    fn recoveries(&self, record: &Record) -> Vec<SimTime> {
        let levels = self.surviving(record).map(|it| record.service_level(it));
        // A service that keeps failing and returning makes no progress.
        let recovered = levels.filter(|level| !level.is_down() && !level.recurs);
        recovered.filter_map(|level| Some(level.interruptions.last()?.to)).collect()
    }

    /// The horizon that the services which are down need, if another has only just recovered.
    ///
    /// Long waits can follow each other. HBase may wait 15 minutes for the lease of `hbase:meta`'s
    /// WAL, and only then begin the same wait for the other regions.
    fn horizon_after_slow_step(&self, scenario: &Scenario, record: &Record) -> Option<SimDuration> {
        // After a site failover, a late recovery is the operators' work, which has its own horizon.
        if switched_at(record).is_some() {
            return None;
        }
        self.surviving(record).find(|it| record.service_level(it).is_down())?;
        let step = self.recoveries(record).into_iter().max()?;
        let zero = SimTime::START + scenario.run.warm_up;
        // After an early step, the usual horizon has left the next one about as much time.
        let is_slow = self.failure.schedule_end + AUTOMATIC.scaled(1, 2) < elapsed(zero, step);
        (is_slow && record.ended_at < step + AUTOMATIC).then(|| elapsed(zero, step) + AUTOMATIC)
    }

    /// Returns whether the run shows the end of the recovery. If not, no operator may be assumed.
    fn await_slow_steps(
        &self,
        scenario: &Scenario,
        record: &mut Record,
        repeat: &Repeat<'_>,
    ) -> bool {
        for _ in 0..SLOW_STEPS_MAX {
            let Some(horizon) = self.horizon_after_slow_step(scenario, record) else { return true };
            let repeated = is_affordable(record, horizon).then(|| repeat(&Sequel::until(horizon)));
            let Some(repeated) = repeated.flatten() else { return false };
            // A run that ends for another reason than its horizon has nothing more to show.
            if repeated.ended_at <= record.ended_at {
                return true;
            }
            // If the service fails again, its recovery was no step, as under a hung etcd leader.
            let step = self.recoveries(record).into_iter().max();
            if step.is_none_or(|step| !self.recoveries(&repeated).contains(&step)) {
                return true;
            }
            *record = repeated;
        }
        self.horizon_after_slow_step(scenario, record).is_none()
    }

    /// Returns whether no consequence is left pending.
    fn await_consequences(&self, record: &mut Record, repeat: &Repeat<'_>) -> bool {
        let is_pending = |record: &Record| {
            !record.evidence.pending.is_empty() && self.surviving(record).next().is_some()
        };
        for _ in 0..CONSEQUENCES_MAX {
            // The service must also have time to recover from the consequence.
            let horizon = record.evidence.horizon_needed.map(|it| it.saturating_add(AUTOMATIC));
            let horizon = horizon.filter(|it| is_pending(record) && is_affordable(record, *it));
            let Some(repeated) = horizon.and_then(|it| repeat(&Sequel::until(it))) else { break };
            *record = repeated;
        }
        !is_pending(record)
    }
}
