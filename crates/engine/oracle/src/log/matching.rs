//! Checks that a term and position identify the same content on every replica.
//!
//! This is Raft's log matching (Ongaro 2014, 3.5) and ZAB's total order. Entries without a term are
//! ignored. The result is inconclusive if an entry has left the checker's bounded window.

use hadr_core::collections::OrdMap;
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::history::{ContentHash, HistoryEvent, ResourceName, Term, kind};
use hadr_core::mutation;

use super::positions::{Evicted, Positions};
use crate::{Checker, Evidence, Findings, Property};

pub const PROPERTY: Property = Property {
    name: "log/matching",
    meaning: "all replicas store and apply the same entry for a given term and log position",
    source: "Raft's log matching; ZAB's total order",
};

/// Number of terms kept per resource. Entries of older terms cannot be compared.
const TERMS_MAX: usize = 64;

/// One log's contents.
type Contents = OrdMap<Term, Positions<(ContentHash, EventId, ProcessId)>>;

/// Contents by resource and term.
#[derive(Clone, Debug, Default)]
pub(crate) struct LogMatching {
    seen: OrdMap<ResourceName, Contents>,
}

impl Checker for LogMatching {
    const OBSERVED_KINDS: &[u16] = &[kind::DURABLE, kind::APPLIED, kind::ACKNOWLEDGED];

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, findings: &mut Findings) {
        let (HistoryEvent::Durable { resource, term, position, content }
        | HistoryEvent::Applied { resource, term, position, content }
        | HistoryEvent::Acknowledged { resource, term, position, content }) = *decoded
        else {
            return;
        };
        if mutation!("nfs/compare-without-term", term == Term::default(), false) {
            return;
        }
        let terms = self.seen.entry(resource).or_default();
        if terms.len() == TERMS_MAX && !terms.contains_key(&term) {
            if terms.first_key_value().is_some_and(|(oldest, _)| term < *oldest) {
                return findings.report_inconclusive(PROPERTY.name);
            }
            terms.pop_first();
        }
        let seen = (content, entry.event, entry.by);
        let (existing, event, first) =
            match terms.entry(term).or_default().get_or_insert(position, seen) {
                Ok(existing) => existing,
                Err(Evicted) => return findings.report_inconclusive(PROPERTY.name),
            };
        if existing != content {
            let claim = format!(
                "{} has a different entry at {} of {} in {} than {} had (hashes {:#x} and {:#x})",
                findings.process(entry.by),
                findings.position(resource, position),
                findings.resource(resource),
                findings.term(resource, term),
                findings.process(first),
                content.0,
                existing.0
            );
            let events = vec![event, entry.event];
            findings.report_citing(
                entry.at,
                PROPERTY.name,
                Evidence { claim, events },
                &[position],
            );
        }
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::engine::id::ProcessId;
    use hadr_core::history::Position;

    use super::*;
    use crate::run_checker;

    fn stored(by: u32, term: u64, content: u64) -> (ProcessId, HistoryEvent) {
        let (resource, position) = (ResourceName(0), Position(7));
        let (term, content) = (Term(term), ContentHash(content));
        (ProcessId(by), HistoryEvent::Durable { resource, term, position, content })
    }

    #[test]
    fn catches_conflict_within_term_and_ignores_later_overwrite() {
        let valid = [stored(1, 1, 10), stored(2, 1, 10), stored(1, 2, 20), stored(2, 2, 20)];
        assert_eq!(run_checker(LogMatching::default(), &valid), (vec![], vec![]));
        let (found, _) = run_checker(LogMatching::default(), &[stored(1, 1, 10), stored(2, 1, 20)]);
        assert_eq!(found[0].evidence, [EventId(1), EventId(2)]);
    }

    #[test]
    fn skips_entries_without_term() {
        let nfs = [stored(1, 0, 10), stored(2, 0, 20)];
        assert_eq!(run_checker(LogMatching::default(), &nfs), (vec![], vec![]));
    }
}
