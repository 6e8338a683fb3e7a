//! Log matching: under one term one position holds one content, wherever it is stored or applied.
//!
//! Here: contents per resource, term and position; bounded, and a gap where the bound was met.
//! Never here: whether an entry is committed; entries without a term.
//! Modelled on: Raft, log matching (Ongaro 2014, 3.5); ZAB, total order.

use super::positions::{Forgotten, Positions};
use crate::collections::OrdMap;
use crate::engine::id::{EventId, ProcessId};
use crate::engine::note::Stamped;
use crate::history::{ContentHash, Fact, ResourceName, Term, kind};
use crate::mutation;
use crate::oracle::{Checker, Evidence, Findings, Property};

/// See the file's first line.
pub const PROPERTY: Property = Property {
    name: "log/matching",
    meaning: "all replicas store and apply the same entry for a given term and log position",
    source: "Raft's log matching; ZAB's total order",
};

/// Terms kept per resource; copies of older ones are not compared any more.
const TERMS_MAX: usize = 64;

/// One log's contents.
type Contents = OrdMap<Term, Positions<(ContentHash, EventId, ProcessId)>>;

/// Contents by resource and term.
#[derive(Clone, Debug, Default)]
pub(crate) struct LogMatching {
    seen: OrdMap<ResourceName, Contents>,
}

impl Checker for LogMatching {
    const HEARS: &[u16] = &[kind::DURABLE, kind::APPLIED, kind::ACKNOWLEDGED];

    fn observe(&mut self, entry: &Stamped, fact: &Fact, findings: &mut Findings) {
        let (Fact::Durable { resource, term, position, content }
        | Fact::Applied { resource, term, position, content }
        | Fact::Acknowledged { resource, term, position, content }) = *fact
        else {
            return;
        };
        if mutation!("nfs/compare-without-term", term == Term::default(), false) {
            return;
        }
        let terms = self.seen.entry(resource).or_default();
        if terms.len() == TERMS_MAX && !terms.contains_key(&term) {
            if terms.first_key_value().is_some_and(|(oldest, _)| term < *oldest) {
                return findings.gave_up(PROPERTY.name);
            }
            terms.pop_first();
        }
        let seen = (content, entry.event, entry.by);
        let (there, event, first) =
            match terms.entry(term).or_default().get_or_insert(position, seen) {
                Ok(there) => there,
                Err(Forgotten) => return findings.gave_up(PROPERTY.name),
            };
        if there != content {
            let claim = format!(
                "{} has a different entry at {} of {} in {} than {} had (hashes {:#x} and {:#x})",
                findings.process(entry.by),
                findings.position(resource, position),
                findings.resource(resource),
                findings.term(resource, term),
                findings.process(first),
                content.0,
                there.0
            );
            let events = vec![event, entry.event];
            findings.violated(entry.at, PROPERTY.name, Evidence { claim, events });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::id::ProcessId;
    use crate::history::Position;
    use crate::oracle::judge;

    fn stored(by: u32, term: u64, content: u64) -> (ProcessId, Fact) {
        let (resource, position) = (ResourceName(0), Position(7));
        let (term, content) = (Term(term), ContentHash(content));
        (ProcessId(by), Fact::Durable { resource, term, position, content })
    }

    #[test]
    fn catches_two_contents_of_one_term_and_spares_an_overwrite_by_the_next() {
        let spared = [stored(1, 1, 10), stored(2, 1, 10), stored(1, 2, 20), stored(2, 2, 20)];
        assert_eq!(judge(LogMatching::default(), &spared), (vec![], vec![]));
        let (found, _) = judge(LogMatching::default(), &[stored(1, 1, 10), stored(2, 1, 20)]);
        assert_eq!(found[0].evidence, [EventId(1), EventId(2)]);
    }

    #[test]
    fn without_terms_nothing_can_be_compared() {
        let nfs = [stored(1, 0, 10), stored(2, 0, 20)];
        assert_eq!(judge(LogMatching::default(), &nfs), (vec![], vec![]));
    }
}
