//! Combines a simulated run with its computed phases, as run.json, runs.csv and objectives show it.
//!
//! Every value is derived from the run as it was simulated, which no function here changes.

use std::sync::Arc;

use hadr_core::engine::time::SimDuration;
use hadr_core::model::Registry;
use hadr_measure::rto_level::{ByLevel, RtoLevel};
use hadr_measure::service_level::ServiceLevel;
use hadr_runner::measurement::Measurement;
use hadr_runner::objectives::Objectives;
use hadr_runner::record::{Phase, Record, Rto, ServiceMeasure, ServiceRecord};
use hadr_runner::write_latency::WriteLatencies;
use hadr_scenario::Scenario;
use hadr_scenario::model::Measure;

use crate::basis::{PhaseKind, total};
use crate::lengthen::{level_with, measure_with};
use crate::stores::STREAM_LAG;
use crate::undecided::report_unchecked_properties;
use crate::{Estimate, Figure, RecoveryModel, is_unrecovered, switched_at};

/// One service at one level, beside what is computed for it.
struct Computed<'a> {
    measured: Measurement<'a>,
    /// The recovery without a repair or a reload of lost data, which objectives do not assume.
    /// `None` if the service needs either.
    unaided: Option<Estimate>,
    /// `None` unless the service is restored, or all its data is damaged.
    restored: Option<Estimate>,
}

impl Computed<'_> {
    fn rto(&self) -> Figure {
        self.unaided.as_ref().map_or(Figure::UNKNOWN, |estimate| estimate.rto)
    }

    /// The phases that the run has not measured.
    fn added_phases(&self) -> Vec<Phase> {
        let bounded = self.unaided.iter().filter(|estimate| estimate.rto != Figure::UNBOUNDED);
        let phases = bounded.flat_map(|estimate| &estimate.rto_phases);
        // No request fails during the response to damaged data, so the run has not measured it.
        let added = phases.filter(|phase| phase.computed || phase.kind == PhaseKind::Response);
        Vec::from_iter(added.map(|phase| {
            let cause =
                if phase.computed { "computed, not simulated" } else { "serving damaged data" };
            let span = phase.s.0;
            Phase { name: phase.name.clone(), span, parts: vec![(cause.to_owned(), span)] }
        }))
    }

    /// The measurements count only requests, plus any computed time.
    fn lengthened_measure(&self, run: &Record) -> ServiceMeasure {
        let is_lengthened = !self.added_phases().is_empty()
            || self.rto() == Figure::UNBOUNDED
            || self.measured.measure.damaged;
        measure_with(run, &self.measured, if is_lengthened { self.rto() } else { Figure::UNKNOWN })
    }

    /// `self` must be at the service level.
    fn lengthened_level(&self, run: &Record) -> Option<ServiceLevel> {
        assert_eq!(self.measured.level, RtoLevel::Service);
        let observed = run.evidence.services.get(&self.measured.service.name)?;
        let mut level = level_with(run, observed, self.rto());

        let added = self.added_phases();
        if !added.is_empty() {
            let simulated = self.measured.phases.iter();
            let of_longest = simulated.filter(|phase| phase.name != Record::OTHER_INTERRUPTIONS);
            level.phases = of_longest.cloned().chain(added).collect();
        }
        Some(level)
    }
}

/// Marks a service as not recovered, although the simulated servers serve it.
fn leave_unrecovered(measure: &mut ServiceMeasure) {
    measure.rto = Rto::LongerThan(measure.rto.span());
    measure.served_at_end = false;
    if let Some(worst) = measure.worst {
        measure.outages[worst].rto = Rto::LongerThan(measure.outages[worst].rto.span());
    }
}

/// The same for its service level.
fn leave_down(level: &mut ServiceLevel, run: &Record) {
    let from = level.interruptions.last().map_or(run.ended_at, |last| last.to);
    let is_open = true;
    level.add_partial_outage(from, run.ended_at.max(from), is_open);
    level.waiting_for.push("its data, which the running cluster lacks".to_owned());
}

impl RecoveryModel {
    fn computed<'a>(&self, run: &Record, measured: Measurement<'a>) -> Computed<'a> {
        let has_recovered = !is_unrecovered(run, &measured.service.name, &measured.measure);
        let estimate = has_recovered.then(|| self.observed_estimate(run, &measured));
        // Data that is lost for good must be reloaded from its source, which no run measures.
        let needs_reload = |estimate: &Estimate| estimate.rpo == Figure::PERMANENT;
        Computed {
            unaided: estimate.filter(|estimate| !needs_reload(estimate)),
            restored: self.restored_estimate(run, &measured),
            measured,
        }
    }

    /// Whether a cluster without the service's data answers its requests, which is no recovery.
    fn lacks_data(&self, run: &Record, computed: &Computed<'_>, measure: &ServiceMeasure) -> bool {
        match &computed.restored {
            Some(restored) => {
                let has_no_good_copy = restored.rpo == Figure::PERMANENT;
                let has_no_restore_time = restored.rto == Figure::UNKNOWN;
                has_no_good_copy || has_no_restore_time
            }
            None => {
                let is_standby_empty =
                    self.copies_of(computed.measured.service).empty_standby.is_some();
                // A service that never went down is still served by its own cluster.
                let has_moved_to_standby = switched_at(run).is_some() && measure.worst.is_some();
                has_moved_to_standby && is_standby_empty
            }
        }
    }

    /// The interruptions of a service with their computed phases, for the statistics of the runs.
    pub fn reported_downtime(&self, run: &Record, service: &ServiceRecord) -> ServiceMeasure {
        let computed = self.computed(run, run.measurement(service, RtoLevel::Service));
        let mut measure = computed.lengthened_measure(run);
        if !measure.rto.censored() && self.lacks_data(run, &computed, &measure) {
            leave_unrecovered(&mut measure);
        }
        measure
    }

    /// One service with its computed phases, and its service level if the run has measured that.
    fn reported_service(
        &self,
        run: &Record,
        computed: &ByLevel<Computed<'_>>,
    ) -> (ServiceRecord, Option<ServiceLevel>) {
        let full = &computed.full_recovery;
        let simulated = full.measured.service;
        let mut measure = full.lengthened_measure(run);
        let mut phases = [simulated.phases.clone(), full.added_phases()].concat();
        let mut level = computed.service.lengthened_level(run);

        let is_down = measure.rto.censored() || level.as_ref().is_some_and(ServiceLevel::is_down);
        let lacks_data = !is_down && self.lacks_data(run, full, &measure);
        if lacks_data {
            leave_unrecovered(&mut measure);
            phases.clear();
        }
        // A service that stays slow is up at the service level, unless it lacks its data there.
        let downtime = computed.service.lengthened_measure(run);
        if let Some(level) = level.as_mut().filter(|level| !level.is_down())
            && (lacks_data || self.lacks_data(run, &computed.service, &downtime))
        {
            leave_down(level, run);
        }

        if let Some((loss, unaided)) = measure.loss.as_mut().zip(full.unaided.as_ref()) {
            let lags = unaided.rpo_phases.iter();
            let lag = total(lags.filter(|phase| phase.kind == PhaseKind::ReplicationLag));
            loss.rpo = loss.rpo.map(|simulated_rpo| simulated_rpo + lag);
            // A backlog that only grows is lost at any moment of the copy cycle.
            if unaided.rpo == Figure::UNBOUNDED {
                (loss.rpo, loss.rpo_at_least) = (Some(self.volumes.history()), true);
            }
        }
        if let Some(restored) = &full.restored {
            self.set_restored_loss(run, &mut measure, restored.rpo);
        }

        (ServiceRecord { measure, phases, ..simulated.clone() }, level)
    }

    /// The run with provisioning, restore and transfer times added to the services that recovered,
    /// and with the per-run objectives that are missed or undecided as a result.
    pub fn reported(&self, run: &Record, objectives: &Objectives) -> Record {
        let mut reported = run.clone();
        let mut lag_limit = None;
        for (index, service) in run.services.iter().enumerate() {
            let computed =
                ByLevel::from_fn(|level| self.computed(run, run.measurement(service, level)));
            let (lengthened, service_level) = self.reported_service(run, &computed);
            reported.services[index] = lengthened;
            if let Some(service_level) = service_level {
                reported.evidence.services.insert(service.name.clone(), service_level);
            }

            let Computed { unaided, restored, .. } = computed.full_recovery;
            // The limit is the same for all services, so the first one stands for them.
            lag_limit = lag_limit.or_else(|| unaided?.assumed_lag());
            if let Some(restored) = restored {
                self.report_damage(&mut reported, service, &restored);
            }
        }

        // The longer figures can miss other objectives than the simulated ones did.
        let (missed_before, _inconclusive) = objectives.of_run(run);
        let (missed, _inconclusive) = objectives.of_run(&reported);
        if missed != missed_before {
            reported.violations.retain(|violation| !missed_before.contains(violation));
            reported.violations.extend(missed);
        }
        self.apply_limits(&mut reported, lag_limit, objectives);
        reported
    }

    /// Notes again what the models may hide in a [reported](Self::reported) run, since a shard
    /// does not store that.
    pub fn mark_limits_again(&self, reported: &mut Record) {
        if self.limits.is_none() {
            return;
        }

        // An RPO within the assumed lag of a stream may consist of that lag alone. The estimate
        // names it as a phase only if the simulated loss is zero, so it is taken out first.
        let mut without_lag = reported.clone();
        let services = without_lag.services.iter_mut();
        for loss in services.filter_map(|service| service.measure.loss.as_mut()) {
            let whole_loss = loss.rpo.map(|before_fault| before_fault + loss.later);
            if whole_loss.is_some_and(|span| span <= STREAM_LAG) {
                loss.rpo = Some(SimDuration::ZERO);
            }
        }
        let lag_limit = without_lag.services.iter().find_map(|service| {
            let measured = without_lag.measurement(service, RtoLevel::FullRecovery);
            self.computed(&without_lag, measured).unaided?.assumed_lag()
        });

        self.mark_limits(reported);
        reported.evidence.undecided.extend(lag_limit);
    }

    /// The [reported](Self::reported) form of a single run, in which the objectives on statistics
    /// and on write latency are checked too.
    pub fn conclude(&self, scenario: &Scenario, simulated: &Record, registry: &Registry) -> Record {
        let objectives = Objectives::by(scenario);
        let mut record = self.reported(simulated, &objectives);

        let mut results = vec![objectives.of_sample(std::slice::from_ref(&record))];
        let mut measures = scenario.objectives.iter().map(|objective| objective.measure);
        // Latency needs a run of its own.
        if measures.any(|measure| measure == Measure::WriteLatency) {
            let registry = Arc::new(registry.clone());
            let latencies = WriteLatencies::measure(scenario, registry, record.seed);
            results.push(latencies.check(&scenario.objectives));
        }

        for (missed, undecided) in results {
            record.violations.extend(missed);
            record.gaps.extend(undecided);
        }
        report_unchecked_properties(&mut record);
        record
    }

    /// The measurements of each service of a run, with estimates in place of its RTO and RPO.
    /// Unlike [`Self::reported`], this also covers the services that did not recover.
    pub fn estimated_measures(&self, run: &Record, level: RtoLevel) -> Vec<ServiceMeasure> {
        let measures = run.measurements(level).map(|measured| {
            let Estimate { rto, rpo, .. } = self.estimate(run, &measured);
            let mut measure = measure_with(run, &measured, rto);
            // After a restore, the loss that the run has measured is not the real one.
            let replaces_loss =
                rpo != Figure::UNKNOWN || self.restored_estimate(run, &measured).is_some();
            if let Some(loss) = measure.loss.as_mut().filter(|_| replaces_loss) {
                self.set_rpo(loss, rpo);
            }
            measure
        });
        measures.collect()
    }

    /// The run with its [estimated measurements](Self::estimated_measures), to which objectives can
    /// be applied.
    pub fn estimated_run(&self, run: &Record) -> Record {
        let mut estimated = run.clone();
        let measures = self.estimated_measures(run, RtoLevel::FullRecovery);
        for (index, (service, mut measure)) in run.services.iter().zip(measures).enumerate() {
            let full = run.measurement(service, RtoLevel::FullRecovery);
            if let Some(restored) = self.restored_estimate(run, &full) {
                self.set_restored_loss(run, &mut measure, restored.rpo);
            }
            estimated.services[index].measure = measure;

            if let Some(observed) = run.evidence.services.get(&service.name) {
                let downtime = self.estimate(run, &run.measurement(service, RtoLevel::Service)).rto;
                let level = level_with(run, observed, downtime);
                estimated.evidence.services.insert(service.name.clone(), level);
            }
        }
        estimated
    }
}
