//! Measures each service of a run against the service level.

use hadr_core::collections::OrdSet;
use hadr_core::engine::core::Lifecycle;
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::history::{EventName, ServiceName};
use hadr_measure::service_level::{Bypass, Circumstances, ServiceLevel};

use crate::critical_path::PathAnalyser;
use crate::measurement::outage;
use crate::record::{Gap, Phase, Record, ServiceMeasure, ServiceRecord};
use crate::session::Session;

/// A process gave up on a failed replica and turned to another. The first field is its wait in
/// nanoseconds. Any model may record it.
pub(crate) const BYPASSED_REPLICA: EventName = EventName::named("request/bypassed-replica");

/// Servers that read and write files on behalf of single requests. Any other server that waits for
/// a replica holds up everything that it serves, which is an outage.
const WORKER_ROLES: [&str; 2] = ["impalad", "nodemanager"];

/// Whether the service was interrupted twice without a new cause, and the run ended before it had
/// stayed up for twice the interval between those.
fn recurs(level: &ServiceLevel, last_change: Option<SimTime>, end: SimTime) -> bool {
    let [.., before, last] = &level.interruptions[..] else { return false };
    !last.is_open
        && last_change < Some(before.from)
        && end < last.to + last.to.since(before.to).times(2)
}

impl Session {
    pub(crate) fn on_bypass(&mut self, entry: &Stamped, waited_ns: u64) {
        let from = SimTime::from_nanos(entry.at.as_nanos().saturating_sub(waited_ns));
        self.bypasses.push((entry.by, from, entry.at));
    }

    /// Adds the service levels to a record that has its strict measurements.
    pub(crate) fn measure_service_levels(&self, record: &mut Record) {
        for (id, name) in (0..).map(ServiceName).zip(&self.names.services) {
            let Some(index) = record.services.iter().position(|one| one.name == *name) else {
                continue;
            };
            let run = self.circumstances(name, record);
            let mut level = self.measures.service_level(id, &run, record.ended_at);

            let service = &mut record.services[index];
            for (from, to) in self.periods_without_clients(name, record.ended_at) {
                // Clients that return to a service that is down show that it was down meanwhile.
                let down = level.downtime_between(from, to);
                // After a further fault, they may have returned to another outage.
                if !record.faults.iter().any(|fault| Some(from) < fault.at && fault.at < Some(to)) {
                    service.measure.unavailable += down;
                }
                let unknown = to.since(from) - down;
                if to == record.ended_at {
                    level.unobserved += to.since(from);
                } else if service.measure.outage_threshold < unknown {
                    level.unobserved += unknown;
                }
            }
            level.phases = self.interruption_phases(service, &level);

            let changes = record.faults.iter().flat_map(|fault| [fault.at, fault.until]);
            level.recurs = service.measure.rto.censored()
                && recurs(&level, changes.flatten().max(), record.ended_at);

            let lacks_evidence = level.recurs || !level.unobserved.is_zero();
            record.evidence.services.insert(name.clone(), level);
            // A finding tests one property, whatever the fuzzer did to the clients.
            if lacks_evidence && self.scenario.finding.is_none() {
                let reason = record.missing_evidence(&record.services[index]);
                record.gaps.extend(reason.map(|reason| Gap::Unseen { what: reason.english }));
            }
        }
    }

    fn clients_of(&self, service: &str) -> OrdSet<ProcessId> {
        let all = self.population.all().iter();
        let clients =
            all.filter(|one| one.load.as_ref().is_some_and(|load| load.service == service));
        clients.map(|client| client.process).collect()
    }

    fn circumstances(&self, service: &str, record: &Record) -> Circumstances {
        let mut run = Circumstances::default();
        let fresh = self
            .population
            .all()
            .iter()
            .filter(|one| one.load.as_ref().is_some_and(|load| load.fresh));
        run.fresh_clients = fresh.map(|client| client.process).collect();

        run.heals.extend(record.faults.iter().filter_map(|fault| fault.until));
        // A host takes time to boot. Later starts may be a crash loop, which repairs nothing.
        let starts = self.transitions.iter().filter(|change| change.life == Lifecycle::Started);
        let booted =
            |healed: &SimTime| starts.clone().map(|start| start.at).find(|at| healed <= at);
        run.heals.extend(Vec::from_iter(run.heals.iter().filter_map(booted)));
        run.heals.sort_unstable();

        let is_needed = |resource: &str| {
            let mut all = record.split_brain.iter();
            all.any(|one| {
                one.resource == resource && one.services.iter().any(|name| name == service)
            })
        };
        let failovers = record.failovers.iter().filter(|failover| is_needed(&failover.resource));
        run.failovers.extend(failovers.map(|failover| failover.at));

        let serves = |role: &str| {
            let tables =
                self.registry.system_of(role).into_iter().flat_map(|system| system.services);
            tables.copied().flatten().any(|spec| spec.name == service)
        };
        let workers = self.population.all().iter();
        let workers = workers.filter(|one| WORKER_ROLES.contains(&&*one.role) && serves(&one.role));
        let workers: OrdSet<_> = workers.map(|worker| worker.process).collect();
        let clients = self.clients_of(service);
        for &(by, from, to) in &self.bypasses {
            if clients.contains(&by) || workers.contains(&by) {
                run.bypasses.push(Bypass::new(clients.contains(&by).then_some(by), from, to));
            }
        }
        if !run.bypasses.is_empty() {
            run.real_reach = self.real_reach(service);
        }
        run
    }

    /// The periods after the warm-up in which all clients of a service were dead or paused.
    fn periods_without_clients(&self, service: &str, end: SimTime) -> Vec<(SimTime, SimTime)> {
        let clients = self.clients_of(service);
        let zero = end.min(SimTime::START + self.scenario.run.warm_up);
        let mut absent = OrdSet::new();
        let mut since = None;
        let mut periods = Vec::new();
        for change in self.transitions.iter().filter(|change| clients.contains(&change.process)) {
            match change.life {
                Lifecycle::Started | Lifecycle::Resumed => absent.remove(&change.process),
                Lifecycle::Exited(_) | Lifecycle::Killed | Lifecycle::Stopped => {
                    absent.insert(change.process)
                }
            };
            let at = change.at.clamp(zero, end);
            if absent.len() == clients.len() {
                since.get_or_insert(at);
            } else {
                periods.extend(since.take().map(|from| (from, at)));
            }
        }
        periods.extend(since.map(|from| (from, end)));
        periods
    }

    /// The phases of the longest interruption. Empty if it is the worst outage, which has its own.
    fn interruption_phases(&self, service: &ServiceRecord, level: &ServiceLevel) -> Vec<Phase> {
        let Some(worst) = level.worst().map(|worst| level.interruptions[worst]) else {
            return Vec::new();
        };
        if worst.ended_by.is_none() || level.rto() == service.measure.rto {
            return Vec::new();
        }
        // An outage knows more of the events that explain it.
        let mut outages = service.measure.outages.iter().copied();
        let same = outages.find(|outage| (outage.onset, outage.to) == (worst.from, worst.to));
        let outages = vec![same.unwrap_or_else(|| outage(&worst))];
        let measure = ServiceMeasure { outages, worst: Some(0), ..service.measure.clone() };
        let paths = PathAnalyser { world: &self.world, registry: &self.registry };
        let phases = paths.phases(&service.name, &measure, &mut Vec::new());
        let total = phases.iter().fold(SimDuration::ZERO, |sum, phase| sum + phase.span);
        if total == worst.length() { phases } else { Vec::new() }
    }
}
