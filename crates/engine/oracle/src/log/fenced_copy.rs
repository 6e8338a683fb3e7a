//! Checks that a replica stores nothing from an older term once it has stored an entry from a newer
//! one.
//!
//! Terms are tracked per replica, because an old write may still be in flight to another. This is
//! the quorum journal's epoch fencing (HDFS-3077).

use hadr_core::collections::OrdMap;
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::history::{HistoryEvent, ResourceName, Term, kind};

use crate::{Checker, Evidence, Findings, Property};

pub const PROPERTY: Property = Property {
    name: "log/fenced-copy",
    meaning: "after storing an entry from one term, a replica rejects writers of older terms",
    source: "HDFS-3077, epoch fencing",
};

/// The highest term stored by each replica.
#[derive(Clone, Debug, Default)]
pub(crate) struct FencedCopy {
    newest: OrdMap<(ResourceName, ProcessId), (Term, EventId)>,
}

impl Checker for FencedCopy {
    const OBSERVED_KINDS: &[u16] = &[kind::DURABLE];

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, findings: &mut Findings) {
        let HistoryEvent::Durable { resource, term, position, .. } = *decoded else { return };
        let stored = (term, entry.event);
        let newest = self.newest.entry((resource, entry.by)).or_insert(stored);
        if newest.0 <= term {
            *newest = stored;
            return;
        }
        let claim = format!(
            "{} stored {} of {} from a writer in {} after storing an entry from {}",
            findings.process(entry.by),
            findings.position(resource, position),
            findings.resource(resource),
            findings.term(resource, term),
            findings.term(resource, newest.0)
        );
        let events = vec![newest.1, entry.event];
        findings.report_citing(entry.at, PROPERTY.name, Evidence { claim, events }, &[position]);
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::history::{ContentHash, Position};

    use super::*;
    use crate::run_checker;

    fn stored(by: u32, term: u64) -> (ProcessId, HistoryEvent) {
        let (resource, position, content) = (ResourceName(0), Position(7), ContentHash(1));
        (ProcessId(by), HistoryEvent::Durable { resource, term: Term(term), position, content })
    }

    #[test]
    fn catches_forgotten_promise_and_ignores_write_in_flight() {
        let valid = [stored(1, 1), stored(1, 2), stored(2, 1), stored(1, 2)];
        assert_eq!(run_checker(FencedCopy::default(), &valid), (vec![], vec![]));
        let (found, _) =
            run_checker(FencedCopy::default(), &[stored(1, 1), stored(1, 2), stored(1, 1)]);
        assert_eq!(found[0].evidence, [EventId(2), EventId(3)]);
    }
}
