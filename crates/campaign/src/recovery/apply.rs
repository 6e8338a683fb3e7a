//! Writes computed phases into a run's measurements, so that all statistics include them.

use std::sync::Arc;

use hadr_core::engine::time::SimDuration;
use hadr_core::model::Registry;
use hadr_runner::objectives::Objectives;
use hadr_runner::record::{Phase, Record, Rto, ServiceMeasure};
use hadr_runner::write_latency::WriteLatencies;
use hadr_scenario::Scenario;

use super::figure::total;
use super::{Estimate, Figure, FigureKind, REPLICATION_LAG, RecoveryModel, elapsed, worst_outage};
use crate::downtime::any_service_down;

/// Moves the end of the worst outage to `rto` after its onset.
fn set_rto(measure: &mut ServiceMeasure, rto: Figure) {
    let rto = rto.s.filter(|_| rto.kind == FigureKind::Value).map(|rto| rto.0);
    let (Some(rto), Some(worst), Some(&before)) = (rto, measure.worst, worst_outage(measure))
    else {
        return;
    };
    if measure.rto == Rto::Lasted(rto) {
        return;
    }
    let outage = &mut measure.outages[worst];
    (outage.to, outage.rto) = (before.onset + rto, Rto::Lasted(rto));
    if measure.rto.censored() {
        outage.from = before.onset;
        let lengths = measure.outages.iter().map(|outage| elapsed(outage.from, outage.to));
        measure.unavailable = lengths.fold(SimDuration::ZERO, SimDuration::saturating_add);
    } else {
        let simulated = measure.rto.span();
        let shift = |duration: SimDuration| (duration + rto).saturating_sub(simulated);
        measure.rto_first = measure.rto_first.map(shift);
        measure.ack_gap = measure.ack_gap.map(shift);
        measure.unavailable = shift(measure.unavailable);
    }
    measure.rto = Rto::Lasted(rto);
}

impl RecoveryModel {
    /// Adds provisioning, restore and transfer times to the services that recovered, and records
    /// the per-run objectives that are missed as a result.
    pub fn extend(&self, record: &mut Record, objectives: &Objectives) {
        let (estimates, (missed, _)) = (self.estimates(record), objectives.of_run(record));
        for (service, estimate) in record.services.iter_mut().zip(estimates) {
            if service.measure.rto.censored() {
                continue;
            }
            set_rto(&mut service.measure, estimate.rto);
            let computed = estimate.rto_phases.into_iter().filter(|phase| phase.computed);
            service.phases.extend(computed.map(|phase| Phase {
                name: phase.name,
                span: phase.s.0,
                parts: vec![("computed, not simulated".to_owned(), phase.s.0)],
            }));
            if let Some(rpo) = service.measure.loss.as_mut().and_then(|loss| loss.rpo.as_mut()) {
                *rpo += total(estimate.rpo_phases.iter().filter(|one| one.name == REPLICATION_LAG));
            }
        }
        let (missed_now, _) = objectives.of_run(record);
        if missed_now != missed {
            record.violations.retain(|violation| !missed.contains(violation));
            record.violations.extend(missed_now);
        }
    }

    /// [Extends](Self::extend) a single run, and checks the objectives on statistics and on write
    /// latency.
    pub fn conclude(&self, scenario: &Scenario, simulated: &Record, registry: &Registry) -> Record {
        let (mut record, objectives) = (simulated.clone(), Objectives::by(scenario));
        self.extend(&mut record, &objectives);
        let mut results = vec![objectives.of_sample(std::slice::from_ref(&record))];
        if scenario.objectives.iter().any(|objective| objective.is_write_latency()) {
            let measured =
                WriteLatencies::measure(scenario, Arc::new(registry.clone()), record.seed);
            results.push(measured.check(&scenario.objectives));
        }
        for (missed, undecided) in results {
            record.violations.extend(missed);
            record.gaps.extend(undecided);
        }
        record
    }

    /// Replaces each RTO and RPO with its estimate, also for services that did not recover.
    pub(crate) fn complete(&self, record: &mut Record) {
        let estimates = self.estimates(record);
        for (service, Estimate { rto, rpo, .. }) in record.services.iter_mut().zip(estimates) {
            set_rto(&mut service.measure, rto);
            if let Some(loss) = service.measure.loss.as_mut().filter(|_| rpo != Figure::UNKNOWN) {
                loss.rpo = Some(rpo.s.map_or(self.volumes.history(), |rpo| rpo.0));
                (loss.later, loss.rpo_at_least) = (SimDuration::ZERO, rpo.s.is_none());
            }
        }
    }
}

impl Estimate {
    /// The time in which any service of `record` is down, given the estimates for that run.
    pub(crate) fn downtime(estimates: &[Estimate], record: &Record) -> SimDuration {
        let measures = record.services.iter().zip(estimates).map(|(service, estimate)| {
            let mut measure = service.measure.clone();
            set_rto(&mut measure, estimate.rto);
            measure
        });
        any_service_down(&Vec::from_iter(measures))
    }
}
