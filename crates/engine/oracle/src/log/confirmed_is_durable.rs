//! Checks that a replica acknowledges an entry to the writer only after persisting it.
//!
//! See ZAB's acceptance (the ACK follows the log's fsync) and QJM's `journal()`.

use hadr_core::collections::OrdMap;
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::history::{HistoryEvent, Position, ResourceName, Term, kind};

use crate::{Checker, Findings, Property};

pub const PROPERTY: Property = Property {
    name: "log/confirmed-is-durable",
    meaning: "a replica acknowledges an entry to the writer only after persisting it",
    source: "ZAB's acceptance; QJM's journal()",
};

/// The last entry persisted by each replica.
#[derive(Clone, Debug, Default)]
pub(crate) struct ConfirmedIsDurable {
    stored: OrdMap<(ResourceName, ProcessId), (Term, Position, EventId)>,
}

impl Checker for ConfirmedIsDurable {
    const OBSERVED_KINDS: &[u16] = &[kind::DURABLE, kind::CONFIRMED];

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, findings: &mut Findings) {
        if let HistoryEvent::Durable { resource, term, position, .. } = *decoded {
            let new = (term, position, entry.event);
            let stored = self.stored.entry((resource, entry.by)).or_insert(new);
            *stored = (*stored).max(new);
        } else if let HistoryEvent::Confirmed { resource, term, position } = *decoded {
            let stored = self.stored.get(&(resource, entry.by)).copied().unwrap_or_default();
            if (stored.0, stored.1) < (term, position) {
                let process = findings.process(entry.by);
                let claim = format!(
                    "{process} acknowledged {} ({}) to the writer, but had persisted only up to {} \
                     ({})",
                    findings.position(resource, position),
                    findings.term(resource, term),
                    findings.position(resource, stored.1),
                    findings.term(resource, stored.0)
                );
                let cited = [position, stored.1];
                findings.report_conflict_citing(&PROPERTY, entry, stored.2, claim, &cited);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::history::ContentHash;

    use super::*;
    use crate::run_checker;

    const LOG: ResourceName = ResourceName(0);

    fn stored(by: u32, position: u64) -> (ProcessId, HistoryEvent) {
        let (term, position, content) = (Term(1), Position(position), ContentHash(1));
        (ProcessId(by), HistoryEvent::Durable { resource: LOG, term, position, content })
    }

    fn confirmed(by: u32, position: u64) -> (ProcessId, HistoryEvent) {
        let (term, position) = (Term(1), Position(position));
        (ProcessId(by), HistoryEvent::Confirmed { resource: LOG, term, position })
    }

    #[test]
    fn catches_ack_before_sync_and_ignores_batch_ack() {
        let valid = [stored(1, 7), stored(1, 8), confirmed(1, 8), confirmed(1, 7)];
        assert_eq!(run_checker(ConfirmedIsDurable::default(), &valid), (vec![], vec![]));
        let early = [stored(1, 7), stored(2, 8), confirmed(1, 8)];
        let (found, _) = run_checker(ConfirmedIsDurable::default(), &early);
        assert_eq!(found[0].evidence, [EventId(1), EventId(3)]);
    }
}
