//! Checks that each service recovers within the grace period after all faults heal.
//!
//! Only requests invoked after the heal count, separately for reads and writes. Compare
//! TigerBeetle's liveness mode and Jepsen's final phase.

use hadr_core::collections::OrdMap;
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::SimTime;
use hadr_core::history::{Action, HistoryEvent, OpId, Outcome, ServiceName, kind};

use crate::{Checker, Evidence, Findings, GRACE, Gap, Property, to_milliseconds};

pub const PROPERTY: Property = Property {
    name: "service/returns-after-heal",
    meaning: "a service recovers within the grace period after all faults heal",
    source: "TigerBeetle's liveness mode; Jepsen's final phase",
};

#[derive(Clone, Copy, Debug)]
struct Request {
    invoked: SimTime,
    by: ProcessId,
    write: bool,
}

#[derive(Clone, Debug, Default)]
struct Service {
    /// The group's first client, used in messages.
    client: ProcessId,
    in_flight: OrdMap<OpId, Request>,
    /// Whether a read, and whether a write, has failed since the heal.
    failed: [bool; 2],
    recovered: [bool; 2],
}

impl Service {
    /// Returns `"read"` or `"write"` if that kind of request fails or hangs while the other is
    /// served.
    fn unserved_kind(&self) -> Option<&'static str> {
        let [reads, writes] = self.recovered;
        let unserved = usize::from(reads);
        let hangs = || self.in_flight.values().any(|request| request.write == reads);
        (reads != writes && (self.failed[unserved] || hangs()))
            .then_some(["read", "write"][unserved])
    }
}

/// Tracks recovery per service and group, so that one cluster cannot mask another's outage.
#[derive(Clone, Debug, Default)]
pub(crate) struct Recovers {
    healed: Option<SimTime>,
    services: OrdMap<(ServiceName, usize), Service>,
}

impl Checker for Recovers {
    const OBSERVED_KINDS: &[u16] =
        &[kind::INVOKED, kind::TOUCHED, kind::ENDED, kind::HEALED, kind::DIED];

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, findings: &mut Findings) {
        let group = findings.names.groups.get(entry.by.index()).copied().unwrap_or_default();
        if *decoded == HistoryEvent::Healed {
            self.healed = Some(entry.at);
            for service in self.services.values_mut() {
                (service.failed, service.recovered) = Default::default();
            }
        }
        if let HistoryEvent::Died { .. } = decoded {
            for service in self.services.values_mut() {
                service.in_flight.retain(|_, request| request.by != entry.by);
            }
        }
        if let HistoryEvent::Invoked { service, op, write, .. } = *decoded {
            let service = self
                .services
                .entry((service, group))
                .or_insert_with(|| Service { client: entry.by, ..Service::default() });
            let is_late = self.healed.is_some_and(|healed| healed + GRACE < entry.at);
            if !(is_late || service.recovered[1] && (write || service.recovered[0])) {
                service.in_flight.insert(op, Request { invoked: entry.at, by: entry.by, write });
            }
        }
        // Writes to shared objects are invoked as reads, because they leave nothing to audit.
        if let HistoryEvent::Touched {
            op,
            action: Action::Write | Action::Create | Action::Delete,
            ..
        } = *decoded
        {
            let mut services = self.services.values_mut();
            if let Some(request) = services.find_map(|service| service.in_flight.get_mut(&op)) {
                request.write = true;
            }
        }
        if let HistoryEvent::Ended { service, op, outcome } = *decoded {
            let Some(service) = self.services.get_mut(&(service, group)) else { return };
            let Some(Request { invoked, write, .. }) = service.in_flight.remove(&op) else {
                return;
            };
            let Some(healed) = self.healed else { return };
            let is_served = matches!(outcome, Outcome::Served | Outcome::Refused);
            let is_late = healed + GRACE < entry.at;
            if is_late || healed <= invoked {
                let is_good = is_served && !is_late;
                let flags = if is_good { &mut service.recovered } else { &mut service.failed };
                flags[usize::from(write)] = true;
            }
        }
    }

    /// Covers partial outages only. A full outage already extends the run.
    fn awaits(&self, now: SimTime) -> Option<&'static Property> {
        let has_partial_outage =
            || self.services.values().any(|service| service.unserved_kind().is_some());
        (now < self.healed? + GRACE && has_partial_outage()).then_some(&PROPERTY)
    }

    fn finish(&mut self, end: SimTime, findings: &mut Findings) {
        let Some(healed) = self.healed else { return };
        let deadline = healed + GRACE;
        for ((name, _), service) in &self.services {
            let unserved = match service.unserved_kind() {
                Some(kind) if deadline <= end => format!("no {kind}s"),
                None if service.recovered == [false; 2] => "no requests".to_owned(),
                Some(_) | None => continue,
            };
            let groups = self.services.keys().filter(|(of, _)| of == name).count();
            let mut name = findings.names.service(*name).to_owned();
            if 1 < groups {
                name =
                    format!("{name} (in the group of {})", findings.names.process(service.client));
            }
            if end < deadline {
                let what = format!(
                    "{name}: the run ended within the grace period for recovery; increase \
                     run.horizon"
                );
                findings.gaps.push(Gap::Unseen { what });
                continue;
            }
            let claim = format!(
                "{name} served {unserved} between {} s, when all temporary faults had ended, and \
                 {} s",
                to_milliseconds(healed),
                to_milliseconds(deadline)
            );
            findings.report(deadline, PROPERTY.name, Evidence { claim, events: vec![] });
        }
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::history::{ContentHash, ObjectName};

    use super::*;
    use crate::run_checker;

    const SERVICE: ServiceName = ServiceName(0);

    fn called(op: u64, outcome: Outcome) -> [(ProcessId, HistoryEvent); 2] {
        let (op, content) = (OpId(op), ContentHash(0));
        let invoked =
            HistoryEvent::Invoked { service: SERVICE, op, write: false, bytes: 1, content };
        let ended = HistoryEvent::Ended { service: SERVICE, op, outcome };
        [(ProcessId(1), invoked), (ProcessId(1), ended)]
    }

    #[test]
    fn catches_permanent_outage_and_ignores_recovery() {
        let healed = (ProcessId::NONE, HistoryEvent::Healed);
        let run = |last: Outcome, pause: u64| {
            let mut events = called(1, Outcome::Served).to_vec();
            events.push(healed);
            events.extend(called(2, last));
            events
                .extend((0..pause).map(|_| (ProcessId(1), HistoryEvent::Started { intact: true })));
            run_checker(Recovers::default(), &events)
        };
        assert_eq!(run(Outcome::Served, 0), (vec![], vec![]));
        let (found, _) = run(Outcome::Failed, GRACE.as_millis() / 1_000);
        assert_eq!(found[0].property, PROPERTY.name);
        let (found, gaps) = run(Outcome::Failed, 0);
        assert_eq!((found.len(), gaps.len()), (0, 1));
    }

    #[test]
    fn catches_hung_reads_and_ignores_dead_client() {
        let (reader, content) = (ProcessId(2), ContentHash(0));
        let invoke =
            |op| HistoryEvent::Invoked { service: SERVICE, op, write: false, bytes: 0, content };
        let (object, action) = (ObjectName(1), Action::Create);
        let served =
            HistoryEvent::Ended { service: SERVICE, op: OpId(2), outcome: Outcome::Served };
        let run = |last: HistoryEvent, pause: u64| {
            let mut events = vec![
                (reader, invoke(OpId(1))),
                (ProcessId::NONE, HistoryEvent::Healed),
                (ProcessId(1), invoke(OpId(2))),
                (ProcessId(1), HistoryEvent::Touched { op: OpId(2), object, action, content }),
                (ProcessId(1), served),
                (reader, last),
            ];
            events
                .extend((0..pause).map(|_| (ProcessId(1), HistoryEvent::Started { intact: true })));
            run_checker(Recovers::default(), &events)
        };
        let (grace, idle) = (GRACE.as_millis() / 1_000, HistoryEvent::Started { intact: true });
        let (found, _) = run(idle, grace);
        assert!(found[0].claim.contains("served no read"), "{found:?}");
        assert_eq!(run(idle, 0).0, vec![]);
        assert_eq!(run(HistoryEvent::Died { by_itself: false }, grace), (vec![], vec![]));
    }
}
