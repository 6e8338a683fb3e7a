//! Records the partial outages of a run, and explains the services that did not recover.

use std::collections::{BTreeMap, BTreeSet};

use hadr_core::engine::time::SimTime;
use hadr_measure::Measured;
use hadr_measure::service_level::ServiceLevel;
use hadr_oracle::Gap;
use hadr_status::{Outlook, ProcessState, Shortfall, Store, View, Wait, inspector};

use super::partial_outages::Periods;
use super::view::SessionView;
use crate::Session;
use crate::record::{Record, ServiceRecord};

/// More would bury the first, which is closest to the service.
const WAITS_MAX: usize = 4;

/// The state of the servers when the load stopped. The audit runs on and may change it.
pub(crate) struct FinalState {
    periods: BTreeMap<String, Periods>,
    waits: BTreeMap<String, Vec<Wait>>,
    read_resources: BTreeSet<String>,
    /// Whether a fault had yet to begin or end, or had only just ended.
    is_plan_unfinished: bool,
}

impl Session {
    pub(crate) fn final_state(&mut self, measured: &Measured) -> FinalState {
        self.probe_stores();
        let periods = self.partial_outages.services.clone();

        let mut waits = BTreeMap::new();
        for (service, measure) in self.names.services.iter().zip(&measured.services) {
            let own = periods.get(service).cloned().unwrap_or_default();
            if measure.rto.censored() || own.open_since.is_some() {
                waits.insert(service.clone(), self.waits_of(service, &own.shortfalls));
            }
        }
        FinalState {
            periods,
            waits,
            read_resources: self.read_resources(),
            is_plan_unfinished: !self.injector.all_over()
                || self.injector.is_in_progress()
                || self.injector.has_healed_within(self.scenario.run.stability, self.now()),
        }
    }

    pub(super) fn waits_of(&self, service: &str, shortfalls: &[(Store, Shortfall)]) -> Vec<Wait> {
        let (view, mut waits) = (SessionView(self), Vec::new());
        let Some(inspector) = inspector(&self.registry) else { return waits };
        for client in self.population.all() {
            if client.load.as_ref().is_some_and(|load| load.service == service)
                && view.state(client.process) == ProcessState::Running
                && !self.measures.is_stranded(client.process)
            {
                for wait in inspector.waits(&view, client, shortfalls) {
                    if !waits.contains(&wait) {
                        waits.push(wait);
                    }
                }
            }
        }
        waits
    }

    /// Completes the record's service levels, which hold what the requests showed.
    pub(crate) fn add_final_state(&self, state: &FinalState, record: &mut Record) {
        let first_fault = self.undisturbed_until(&record.faults);
        let end = record.ended_at;

        let evidence = &mut record.evidence;
        evidence.read_resources.clone_from(&state.read_resources);
        for (service, level) in &mut evidence.services {
            if let Some(periods) = state.periods.get(service) {
                self.add_periods(periods, first_fault, end, level);
            }
            if level.is_down() {
                let waits = state.waits.get(service).into_iter().flatten().take(WAITS_MAX);
                level.waiting_for = waits.map(|wait| wait.what.clone()).collect();
            }
        }
    }

    fn add_periods(
        &self,
        periods: &Periods,
        first_fault: Option<SimTime>,
        end: SimTime,
        level: &mut ServiceLevel,
    ) {
        let run = &self.scenario.run;
        // A cluster's own start-up is no outage, however short the warm-up is.
        let onset = |from| if from == SimTime::START { first_fault } else { Some(from) };
        for &(from, to) in &periods.closed {
            // A request that waits for a quicker handover is not even slow.
            if let Some(from) = onset(from).filter(|from| *from + run.outage_threshold < to) {
                level.add_partial_outage(from, to, false);
            }
        }
        if let Some(from) = periods.open_since {
            level.add_partial_outage(
                onset(from).unwrap_or(SimTime::START + run.warm_up),
                end,
                true,
            );
        }
    }
}

/// For a service that is not down.
pub(crate) fn still_degraded(service: &ServiceRecord) -> Option<Gap> {
    service.measure.rto.censored().then(|| Gap::Unseen {
        what: format!(
            "{} was up but still degraded when the run ended; a service_rto objective accepts that",
            service.name
        ),
    })
}

impl FinalState {
    /// A run cannot pass while a service is down or degraded, whether or not it has writes to read
    /// back.
    pub(crate) fn unfinished_outage(
        &self,
        record: &Record,
        service: &ServiceRecord,
    ) -> Option<Gap> {
        let (name, level) = (&service.name, record.service_level(service));
        if !level.is_down() {
            return still_degraded(service);
        }

        let mut what = format!("{name} had not recovered when the run ended");
        if !level.waiting_for.is_empty() {
            what += &format!(": it was waiting for {}", level.waiting_for.join(", and for "));
        }
        let outlook = self.waits.get(name).into_iter().flatten().map(|wait| wait.outlook).max();
        what += match outlook {
            _ if self.is_plan_unfinished => "; increase run.horizon",
            Some(Outlook::NeedsRepair) => {
                "; this needs a repair that the scenario does not include"
            }
            Some(Outlook::NeedsRepairOrFailover) => {
                "; this needs a repair, or a failover that did not happen within run.horizon"
            }
            Some(_) => "; increase run.horizon",
            None => "; the servers show no cause, so see --details or increase run.horizon",
        };
        Some(Gap::Unseen { what })
    }
}
