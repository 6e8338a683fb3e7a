//! Checks that no ID, such as a ZooKeeper session ID or sequential node number, is issued twice.

use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::EventId;
use hadr_core::engine::time::SimTime;
use hadr_core::history::{HistoryEvent, ResourceName, SharedLog, kind};

use crate::{Checker, Evidence, Findings, Property};

pub const PROPERTY: Property = Property {
    name: "log/ids-unique",
    meaning: "an ID is never issued twice",
    source: "ZooKeeper's session ids and sequential nodes",
};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Issued {
    resource: ResourceName,
    scope: u64,
    number: u64,
    event: EventId,
    at: SimTime,
}

/// Collects all issued IDs and compares them at the end of the run.
#[derive(Clone, Debug, Default)]
pub(crate) struct IdsUnique {
    issued: SharedLog<Issued>,
}

impl Checker for IdsUnique {
    const OBSERVED_KINDS: &[u16] = &[kind::ISSUED];

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, _findings: &mut Findings) {
        let HistoryEvent::Issued { resource, among: scope, number } = *decoded else { return };
        let (event, at) = (entry.event, entry.at);
        self.issued.push(Issued { resource, scope, number, event, at });
    }

    fn finish(&mut self, _end: SimTime, findings: &mut Findings) {
        let mut all: Vec<Issued> = self.issued.iter().copied().collect();
        all.sort_unstable();
        for pair in all.windows(2) {
            let [first, second] = [pair[0], pair[1]];
            let key = (first.resource, first.scope, first.number);
            let runbook = findings.runbook.as_ref();
            if key == (second.resource, second.scope, second.number)
                && !runbook.is_some_and(|runbook| runbook.may_reissue(first.at, second.at))
            {
                let issuer = findings.resource(first.resource);
                let claim = format!("{issuer} issued the ID {:#x} twice", first.number);
                let events = vec![first.event, second.event];
                findings.report(second.at, PROPERTY.name, Evidence { claim, events });
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::engine::id::ProcessId;

    use super::*;
    use crate::run_checker;

    #[test]
    fn catches_duplicate_id_and_ignores_other_scopes() {
        let issued = |scope, number| {
            (ProcessId(1), HistoryEvent::Issued { resource: ResourceName(0), among: scope, number })
        };
        let valid = [issued(1, 7), issued(2, 7), issued(1, 8)];
        assert_eq!(run_checker(IdsUnique::default(), &valid), (vec![], vec![]));
        let twice = [issued(1, 7), issued(1, 8), issued(1, 7)];
        let (found, _) = run_checker(IdsUnique::default(), &twice);
        assert_eq!(found[0].evidence, [EventId(1), EventId(3)]);
    }
}
