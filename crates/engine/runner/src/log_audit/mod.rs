//! Audits the writes that no client can read back, because they are overwritten or deleted.
//!
//! Such a write is lost if its store's log has lost it. The history does not link a request to its
//! entry, but that entry was committed between the request and its response. A write therefore
//! counts as lost if all of the entries of that interval were lost. If only some were, it
//! counts as present, and a verdict allows for its loss.

mod log;

use std::collections::BTreeMap;

use hadr_core::collections::OrdMap;
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::EventId;
use hadr_core::engine::time::SimTime;
use hadr_core::history::{Action, HistoryEvent, OpId, Outcome, ResourceName, ServiceName};
use hadr_core::model::{FactTables, Names};
use hadr_measure::Measured;
use hadr_oracle::Violation;
use hadr_oracle::service::acked_writes;
use hadr_scenario::Scenario;

use self::log::{Entry, Log};
use crate::Session;
use crate::service_facts::{AuditedLog, ServiceFacts};

/// An acknowledged write.
#[derive(Clone, Copy)]
struct Write {
    op: OpId,
    invoked: SimTime,
    ended: SimTime,
    event: EventId,
}

impl Write {
    /// Whether one of the sorted `times` lies between its request and its response.
    fn spans_any(&self, times: &[SimTime]) -> bool {
        let first = times.partition_point(|at| *at < self.invoked);
        times.get(first).is_some_and(|at| *at <= self.ended)
    }
}

fn sorted_times<'a>(entries: impl Iterator<Item = &'a Entry>) -> Vec<SimTime> {
    let mut times = Vec::from_iter(entries.map(|entry| entry.at));
    times.sort_unstable();
    times
}

#[derive(Clone)]
struct Service {
    name: &'static str,
    log: AuditedLog,
    /// In the order of their responses.
    writes: Vec<Write>,
}

#[derive(Clone)]
pub(crate) struct LogAudit {
    services: OrdMap<ServiceName, Service>,
    /// By resource. `None` for one that stores no audited service's data.
    logs: Vec<Option<Log>>,
    /// When each request in flight was invoked, and whether it writes.
    in_flight: OrdMap<OpId, (SimTime, bool)>,
}

impl LogAudit {
    /// `None` if no workload needs it.
    pub(crate) fn of(scenario: &Scenario, names: &Names, tables: &FactTables) -> Option<LogAudit> {
        let mut services = OrdMap::new();
        for (id, name) in (0..).map(ServiceName).zip(&names.services) {
            let is_loaded = scenario.loads.iter().any(|load| load.service == *name);
            let facts = ServiceFacts::of(name, tables);
            if is_loaded && let Some(log) = facts.audited_log() {
                services.insert(id, Service { name: facts.service, log, writes: Vec::new() });
            }
        }

        let is_store = |owner| services.values().any(|service| service.log.store == owner);
        let logs = names.owners.iter().map(|owner| is_store(*owner).then(Log::default)).collect();
        (!services.is_empty()).then(|| LogAudit { services, logs, in_flight: OrdMap::new() })
    }

    pub(crate) fn observe(&mut self, entry: &Stamped, event: &HistoryEvent) {
        let Stamped { at, by, .. } = *entry;
        if let HistoryEvent::Applied { resource, position, content, .. } = *event {
            let applied = Entry { position, content, at, is_acknowledged: false };
            self.update(resource, |log| log.on_applied(by, applied));
        } else if let HistoryEvent::Acknowledged { resource, position, content, .. } = *event {
            let acknowledged = Entry { position, content, at, is_acknowledged: true };
            self.update(resource, |log| log.on_acknowledged(by, acknowledged));
        } else if let HistoryEvent::Restored { resource, position } = *event {
            self.update(resource, |log| log.on_restored(by, position));
        } else if let HistoryEvent::Truncated { resource, position } = *event {
            self.update(resource, |log| log.on_truncated(by, position));
        } else if let HistoryEvent::Invoked { service, op, .. } = *event
            && let Some(service) = self.services.get(&service)
        {
            self.in_flight.insert(op, (at, service.log.only_writes));
        } else if let HistoryEvent::Touched { op, action, .. } = *event
            && let Some((_, writes)) = self.in_flight.get_mut(&op)
        {
            *writes = !matches!(action, Action::Read | Action::ReadNewest);
        } else if let HistoryEvent::Ended { service, op, outcome } = *event
            && let Some((invoked, true)) = self.in_flight.remove(&op)
            && let Some(service) = self.services.get_mut(&service)
            && outcome == Outcome::Served
        {
            service.writes.push(Write { op, invoked, ended: at, event: entry.event });
        }
    }

    fn update(&mut self, resource: ResourceName, change: impl FnOnce(&mut Log)) {
        if let Some(Some(log)) = self.logs.get_mut(resource.0 as usize) {
            change(log);
        }
    }

    fn logs_of(&self, service: &Service, names: &Names) -> Vec<&Log> {
        let logs = self.logs.iter().zip(&names.owners);
        let own = logs.filter(|(_, owner)| **owner == service.log.store);
        own.filter_map(|(log, _)| log.as_ref()).collect()
    }

    /// Each write with whether it survives. Omits those of a model that records no log.
    fn results(&self, service: &Service, names: &Names) -> Vec<(Write, bool)> {
        let logs = self.logs_of(service, names);
        let surviving = sorted_times(logs.iter().flat_map(|log| &log.surviving));
        let lost = sorted_times(logs.iter().flat_map(|log| &log.lost));
        let results = service.writes.iter().filter_map(|write| {
            let survives = write.spans_any(&surviving);
            (survives || write.spans_any(&lost)).then_some((*write, survives))
        });
        results.collect()
    }

    /// The first and the last response to a write that is or may be lost. `None` unless a write
    /// that counts as present may be lost.
    fn possible_loss(&self, service: &Service, names: &Names) -> Option<[SimTime; 2]> {
        let lost = self.logs_of(service, names).into_iter().flat_map(|log| &log.lost);
        // No client can have been told of an entry that its server never acknowledged.
        let lost = sorted_times(lost.filter(|entry| entry.is_acknowledged));
        let mut suspects = self.results(service, names);
        suspects.retain(|(write, survives)| !survives || write.spans_any(&lost));
        let period = [suspects.first()?.0.ended, suspects.last()?.0.ended];
        suspects.iter().any(|(_, survives)| *survives).then_some(period)
    }
}

impl Session {
    /// One for each service that has lost writes.
    pub(crate) fn log_audit_violations(&self) -> Vec<Violation> {
        let Some(audit) = &self.log_audit else { return Vec::new() };
        let violations = audit.services.values().filter_map(|service| {
            let mut lost = audit.results(service, &self.names);
            lost.retain(|(_, survives)| !survives);
            let evidence = vec![lost.first()?.0.event];
            let (name, count) = (service.name, lost.len());
            let writes = if count == 1 { "write" } else { "writes" };
            let claim = format!("{name} lost {count} acknowledged {writes}");
            let property = acked_writes::PROPERTY.name;
            Some(Violation { property, at: self.now(), claim, evidence })
        });
        violations.collect()
    }

    /// See [`Evidence::possible_losses`](hadr_measure::evidence::Evidence::possible_losses).
    pub(crate) fn possible_losses(&self) -> BTreeMap<String, [SimTime; 2]> {
        let Some(audit) = &self.log_audit else { return BTreeMap::new() };
        let periods = audit.services.values().filter_map(|service| {
            Some((service.name.to_owned(), audit.possible_loss(service, &self.names)?))
        });
        periods.collect()
    }

    /// Adds the results to the measures. `before` is the state when the load stopped.
    pub(crate) fn measure_logged_writes(&mut self, before: &Measured) {
        let Some(audit) = &self.log_audit else { return };
        for (id, service) in audit.services.iter() {
            // A loss shows only when the store takes writes again.
            let is_down = before.services[id.0 as usize].rto.censored();
            for (write, survives) in audit.results(service, &self.names) {
                // The log of one site does not say what another site has received.
                let is_left_behind =
                    self.deliveries.last_move().is_some_and(|at| write.invoked < at);
                let is_known = !survives || !(is_down || is_left_behind);
                let is_present = is_known.then_some(survives);
                self.measures.add_audited_write(*id, write.op, write.ended, is_present);
            }
        }
    }
}
