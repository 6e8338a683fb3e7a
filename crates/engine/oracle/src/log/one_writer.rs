//! Checks that no two processes begin the same term.
//!
//! This is Raft's election safety (Ongaro 2014, 3.4) and QJM's epoch uniqueness.

use hadr_core::collections::OrdMap;
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::history::{HistoryEvent, ResourceName, Term, kind};

use crate::{Checker, Evidence, Findings, Property};

pub const PROPERTY: Property = Property {
    name: "log/one-writer-per-term",
    meaning: "at most one process becomes the writer of a log in each term",
    source: "Raft's election safety; QJM's newEpoch",
};

/// Number of recent terms kept per resource.
const TERMS_MAX: usize = 1_024;

/// The writer of each recent term.
#[derive(Clone, Debug, Default)]
pub(crate) struct OneWriter {
    writers: OrdMap<ResourceName, OrdMap<Term, (ProcessId, EventId)>>,
}

impl Checker for OneWriter {
    const OBSERVED_KINDS: &[u16] = &[kind::TERM_BEGUN];

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, findings: &mut Findings) {
        let HistoryEvent::TermBegun { resource, term } = *decoded else { return };
        let terms = self.writers.entry(resource).or_default();
        let (by, event) = *terms.entry(term).or_insert((entry.by, entry.event));
        if by != entry.by {
            let name = |id| findings.names.process(id);
            let claim = format!(
                "{} and {} both became the writer of {} in {}",
                name(by),
                name(entry.by),
                findings.resource(resource),
                findings.term(resource, term)
            );
            let events = vec![event, entry.event];
            findings.report(entry.at, PROPERTY.name, Evidence { claim, events });
        }
        if TERMS_MAX < terms.len() {
            terms.pop_first();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_checker;

    fn begins(by: u32, resource: u32, term: u64) -> (ProcessId, HistoryEvent) {
        let (resource, term) = (ResourceName(resource), Term(term));
        (ProcessId(by), HistoryEvent::TermBegun { resource, term })
    }

    #[test]
    fn catches_two_writers_in_term_and_ignores_other_resources() {
        let valid = [begins(1, 0, 1), begins(2, 0, 2), begins(2, 1, 1), begins(1, 0, 1)];
        assert_eq!(run_checker(OneWriter::default(), &valid), (vec![], vec![]));
        let (found, _) = run_checker(OneWriter::default(), &[begins(1, 0, 1), begins(2, 0, 1)]);
        assert_eq!(found[0].evidence, [EventId(1), EventId(2)]);
    }
}
