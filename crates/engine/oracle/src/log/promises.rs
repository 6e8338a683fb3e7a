//! Checks that the terms a replica promises strictly increase while its volume is intact.
//!
//! See ZAB's `acceptedEpoch`, QJM's last promised epoch and Raft's vote.

use hadr_core::collections::OrdMap;
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::history::{HistoryEvent, ResourceName, Term, kind};

use crate::{Checker, Findings, Property};

pub const PROPERTY: Property = Property {
    name: "log/promises-once",
    meaning: "each term that a replica promises is higher than the last one it promised",
    source: "ZAB's acceptedEpoch; QJM's last promised epoch; Raft's votedFor",
};

/// The last promise of each replica.
#[derive(Clone, Debug, Default)]
pub(crate) struct Promises {
    last: OrdMap<(ProcessId, ResourceName), (Term, EventId)>,
}

impl Checker for Promises {
    const OBSERVED_KINDS: &[u16] = &[kind::PROMISED, kind::STARTED];

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, findings: &mut Findings) {
        if *decoded == (HistoryEvent::Started { intact: false }) {
            // Its promises were lost with the disk.
            self.last.retain(|(replica, _), _| *replica != entry.by);
        }
        let HistoryEvent::Promised { resource, term } = *decoded else { return };
        let before = self.last.insert((entry.by, resource), (term, entry.event));
        if let Some((last, event)) = before.filter(|(last, _)| term <= *last) {
            let process = findings.process(entry.by);
            let claim = format!(
                "{process} promised {} of {} although it had already promised {}",
                findings.term(resource, term),
                findings.resource(resource),
                findings.term(resource, last)
            );
            findings.report_conflict(&PROPERTY, entry, event, claim);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_checker;

    fn promises(by: u32, term: u64) -> (ProcessId, HistoryEvent) {
        let decoded = HistoryEvent::Promised { resource: ResourceName(0), term: Term(term) };
        (ProcessId(by), decoded)
    }

    #[test]
    fn catches_repeated_promise_and_ignores_disk_loss() {
        let started = |intact| (ProcessId(1), HistoryEvent::Started { intact });
        let valid = [promises(1, 4), promises(2, 4), started(false), promises(1, 4)];
        assert_eq!(run_checker(Promises::default(), &valid), (vec![], vec![]));
        let twice = [promises(1, 4), started(true), promises(1, 4)];
        let (found, _) = run_checker(Promises::default(), &twice);
        assert_eq!(found[0].evidence, [EventId(1), EventId(3)]);
    }
}
