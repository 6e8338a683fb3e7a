//! Returns: a service comes back within the grace that follows the last heal.
//!
//! Here: per service and group the first request served that was invoked after the heal.
//! Never here: which faults are expected to heal (the runner says when all have).
//! Modelled on: TigerBeetle's liveness mode; Jepsen's final phase.

use std::collections::BTreeMap;

use crate::engine::id::ProcessId;
use crate::engine::note::Stamped;
use crate::engine::small_map::SmallMap;
use crate::engine::time::SimTime;
use crate::history::{Fact, OpId, Outcome, ServiceName, kind};
use crate::oracle::{Checker, Evidence, Findings, GRACE, Gap, Property};

/// See the file's first line.
pub const PROPERTY: Property = Property {
    name: "service/returns-after-heal",
    meaning: "a service comes back within the grace that follows the last heal",
    source: "TigerBeetle's liveness mode; Jepsen's final phase",
};

#[derive(Clone, Debug, Default)]
struct Service {
    /// The first of these clients.
    client: ProcessId,
    since: SmallMap<OpId, SimTime>,
    returned: bool,
}

/// Requests under way, by service and group: one cluster does not answer for another.
#[derive(Clone, Debug, Default)]
pub(crate) struct Returns {
    healed: Option<SimTime>,
    services: BTreeMap<(ServiceName, usize), Service>,
}

impl Checker for Returns {
    fn hears(&self) -> &'static [u16] {
        &[kind::INVOKED, kind::ENDED, kind::HEALED]
    }

    fn observe(&mut self, entry: &Stamped, fact: &Fact, findings: &mut Findings) {
        let group = findings.names.groups.get(entry.by.index()).copied().unwrap_or_default();
        if *fact == Fact::Healed {
            self.healed = Some(entry.at);
            self.services.values_mut().for_each(|service| service.returned = false);
        }
        if let Fact::Invoked { service, op, .. } = *fact {
            let service = self
                .services
                .entry((service, group))
                .or_insert_with(|| Service { client: entry.by, ..Service::default() });
            if !service.returned {
                service.since.insert(op, entry.at);
            }
        }
        if let Fact::Ended { service, op, outcome } = *fact {
            let Some(service) = self.services.get_mut(&(service, group)) else { return };
            let Some(invoked) = service.since.remove(&op) else { return };
            let Some(healed) = self.healed else { return };
            let in_time = healed <= invoked && entry.at <= healed + GRACE;
            if matches!(outcome, Outcome::Served | Outcome::Refused) && in_time {
                service.returned = true;
                service.since = SmallMap::new();
            }
        }
    }

    fn finish(&mut self, end: SimTime, findings: &mut Findings) {
        let Some(healed) = self.healed else { return };
        let by = healed + GRACE;
        for ((name, _), service) in &self.services {
            if service.returned {
                continue;
            }
            let groups = self.services.keys().filter(|(of, _)| of == name).count();
            let mut name = findings.names.service(*name).to_owned();
            if 1 < groups {
                name = format!("{name} of {}'s group", findings.names.process(service.client));
            }
            if end < by {
                let what = format!("{name}: the run ended before its grace to come back was over");
                findings.gaps.push(Gap::Unseen { what });
                continue;
            }
            let claim = format!("{name} served nothing between {healed} s, healed, and {by} s");
            findings.violated(by, PROPERTY.name, Evidence { claim, events: vec![] });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::ContentHash;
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
}
