//! Returns: a service comes back within the grace that follows the last heal.
//!
//! Here: per service and group the first read and the first write served that were invoked after
//! the heal.
//! Never here: which faults are expected to heal (the runner says when all have).
//! Modelled on: TigerBeetle's liveness mode; Jepsen's final phase.

use crate::collections::OrdMap;
use crate::engine::id::ProcessId;
use crate::engine::note::Stamped;
use crate::engine::time::SimTime;
use crate::history::{Action, Fact, OpId, Outcome, ServiceName, kind};
use crate::oracle::{Checker, Evidence, Findings, GRACE, Gap, Property};

/// See the file's first line.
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
    /// The first of these clients.
    client: ProcessId,
    under_way: OrdMap<OpId, Request>,
    /// Of reads and of writes, since the heal.
    failed: [bool; 2],
    returned: [bool; 2],
}

impl Service {
    /// Its reads or its writes, if somebody wants them and only the others are served.
    fn half_away(&self) -> Option<&'static str> {
        let [reads, writes] = self.returned;
        let away = usize::from(reads);
        let hangs = || self.under_way.values().any(|request| request.write == reads);
        (reads != writes && (self.failed[away] || hangs())).then_some(["read", "write"][away])
    }
}

/// Requests under way, by service and group: one cluster does not answer for another.
#[derive(Clone, Debug, Default)]
pub(crate) struct Returns {
    healed: Option<SimTime>,
    services: OrdMap<(ServiceName, usize), Service>,
}

impl Checker for Returns {
    const HEARS: &[u16] = &[kind::INVOKED, kind::TOUCHED, kind::ENDED, kind::HEALED, kind::DIED];

    fn observe(&mut self, entry: &Stamped, fact: &Fact, findings: &mut Findings) {
        let group = findings.names.groups.get(entry.by.index()).copied().unwrap_or_default();
        if *fact == Fact::Healed {
            self.healed = Some(entry.at);
            for service in self.services.values_mut() {
                (service.failed, service.returned) = Default::default();
            }
        }
        if let Fact::Died { .. } = fact {
            for service in self.services.values_mut() {
                service.under_way.retain(|_, request| request.by != entry.by);
            }
        }
        if let Fact::Invoked { service, op, write, .. } = *fact {
            let service = self
                .services
                .entry((service, group))
                .or_insert_with(|| Service { client: entry.by, ..Service::default() });
            let is_late = self.healed.is_some_and(|healed| healed + GRACE < entry.at);
            if !(is_late || service.returned[1] && (write || service.returned[0])) {
                service.under_way.insert(op, Request { invoked: entry.at, by: entry.by, write });
            }
        }
        // What clients do to shared objects leaves nothing for an audit, and is invoked as a read.
        if let Fact::Touched {
            op, action: Action::Write | Action::Create | Action::Delete, ..
        } = *fact
        {
            let mut services = self.services.values_mut();
            if let Some(request) = services.find_map(|service| service.under_way.get_mut(&op)) {
                request.write = true;
            }
        }
        if let Fact::Ended { service, op, outcome } = *fact {
            let Some(service) = self.services.get_mut(&(service, group)) else { return };
            let Some(Request { invoked, write, .. }) = service.under_way.remove(&op) else {
                return;
            };
            let Some(healed) = self.healed else { return };
            let is_served = matches!(outcome, Outcome::Served | Outcome::Refused);
            let is_late = healed + GRACE < entry.at;
            if is_late || healed <= invoked {
                let is_good = is_served && !is_late;
                let so_far = if is_good { &mut service.returned } else { &mut service.failed };
                so_far[usize::from(write)] = true;
            }
        }
    }

    /// A service that is wholly away keeps its run going by its outage.
    fn awaits(&self, now: SimTime) -> Option<&'static Property> {
        let is_half_away = || self.services.values().any(|service| service.half_away().is_some());
        (now < self.healed? + GRACE && is_half_away()).then_some(&PROPERTY)
    }

    fn finish(&mut self, end: SimTime, findings: &mut Findings) {
        let Some(healed) = self.healed else { return };
        let by = healed + GRACE;
        for ((name, _), service) in &self.services {
            let unserved = match service.half_away() {
                Some(kind) if by <= end => format!("no {kind}s"),
                None if service.returned == [false; 2] => "no requests".to_owned(),
                Some(_) | None => continue,
            };
            let groups = self.services.keys().filter(|(of, _)| of == name).count();
            let mut name = findings.names.service(*name).to_owned();
            if 1 < groups {
                name =
                    format!("{name} (in the group of {})", findings.names.process(service.client));
            }
            if end < by {
                let what = format!(
                    "{name}: the run ended within the grace period for recovery; increase \
                     run.horizon"
                );
                findings.gaps.push(Gap::Unseen { what });
                continue;
            }
            let claim = format!(
                "{name} served {unserved} between {healed} s, when all faults had healed, and \
                 {by} s"
            );
            findings.violated(by, PROPERTY.name, Evidence { claim, events: vec![] });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::{ContentHash, ObjectName};
    use crate::oracle::judge;

    const SERVICE: ServiceName = ServiceName(0);

    fn called(op: u64, outcome: Outcome) -> [(ProcessId, Fact); 2] {
        let (op, content) = (OpId(op), ContentHash(0));
        let invoked = Fact::Invoked { service: SERVICE, op, write: false, bytes: 1, content };
        let ended = Fact::Ended { service: SERVICE, op, outcome };
        [(ProcessId(1), invoked), (ProcessId(1), ended)]
    }

    #[test]
    fn catches_a_service_that_stays_away_and_spares_one_that_comes_back() {
        let nobody = (ProcessId::NOBODY, Fact::Healed);
        let run = |last: Outcome, pause: u64| {
            let mut facts = called(1, Outcome::Served).to_vec();
            facts.push(nobody);
            facts.extend(called(2, last));
            facts.extend((0..pause).map(|_| (ProcessId(1), Fact::Started { intact: true })));
            judge(Returns::default(), &facts)
        };
        assert_eq!(run(Outcome::Served, 0), (vec![], vec![]));
        let (found, _) = run(Outcome::Failed, GRACE.as_millis() / 1_000);
        assert_eq!(found[0].property, PROPERTY.name);
        let (found, gaps) = run(Outcome::Failed, 0);
        assert_eq!((found.len(), gaps.len()), (0, 1));
    }

    #[test]
    fn catches_reads_that_hang_beside_writes_and_spares_those_of_a_dead_client() {
        let (reader, content) = (ProcessId(2), ContentHash(0));
        let asks = |op| Fact::Invoked { service: SERVICE, op, write: false, bytes: 0, content };
        let (object, action) = (ObjectName(1), Action::Create);
        let served = Fact::Ended { service: SERVICE, op: OpId(2), outcome: Outcome::Served };
        let run = |last: Fact, pause: u64| {
            let mut facts = vec![
                (reader, asks(OpId(1))),
                (ProcessId::NOBODY, Fact::Healed),
                (ProcessId(1), asks(OpId(2))),
                (ProcessId(1), Fact::Touched { op: OpId(2), object, action, content }),
                (ProcessId(1), served),
                (reader, last),
            ];
            facts.extend((0..pause).map(|_| (ProcessId(1), Fact::Started { intact: true })));
            judge(Returns::default(), &facts)
        };
        let (grace, idle) = (GRACE.as_millis() / 1_000, Fact::Started { intact: true });
        let (found, _) = run(idle, grace);
        assert!(found[0].claim.contains("served no read"), "{found:?}");
        assert_eq!(run(idle, 0).0, vec![]);
        assert_eq!(run(Fact::Died { by_itself: false }, grace), (vec![], vec![]));
    }
}
