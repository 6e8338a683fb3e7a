//! Confirmed is durable: a copy tells the writer that it has an entry once that is on its disk.
//!
//! Here: how far each copy's disk has come under the newest term that it stored for.
//! Never here: whether enough copies confirmed.
//! Modelled on: ZAB, acceptance (an ACK follows the log's fsync); QJM's `journal()`.

use crate::collections::OrdMap;
use crate::engine::id::{EventId, ProcessId};
use crate::engine::note::Stamped;
use crate::history::{Fact, Position, ResourceName, Term, kind};
use crate::oracle::{Checker, Findings, Property};

/// See the file's first line.
pub const PROPERTY: Property = Property {
    name: "log/confirmed-is-durable",
    meaning: "a replica acknowledges an entry to the writer only after persisting it",
    source: "ZAB's acceptance; QJM's journal()",
};

/// The last entry stored, by copy.
#[derive(Clone, Debug, Default)]
pub(crate) struct ConfirmedIsDurable {
    stored: OrdMap<(ResourceName, ProcessId), (Term, Position, EventId)>,
}

impl Checker for ConfirmedIsDurable {
    const HEARS: &[u16] = &[kind::DURABLE, kind::CONFIRMED];

    fn observe(&mut self, entry: &Stamped, fact: &Fact, findings: &mut Findings) {
        if let Fact::Durable { resource, term, position, .. } = *fact {
            let new = (term, position, entry.event);
            let stored = self.stored.entry((resource, entry.by)).or_insert(new);
            *stored = (*stored).max(new);
        } else if let Fact::Confirmed { resource, term, position } = *fact {
            let stored = self.stored.get(&(resource, entry.by)).copied().unwrap_or_default();
            if (stored.0, stored.1) < (term, position) {
                let who = findings.process(entry.by);
                let claim = format!(
                    "{who} acknowledged {} ({}) to the writer, but had persisted only up to {} \
                     ({})",
                    findings.position(resource, position),
                    findings.term(resource, term),
                    findings.position(resource, stored.1),
                    findings.term(resource, stored.0)
                );
                findings.against(&PROPERTY, entry, stored.2, claim);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::ContentHash;
    use crate::oracle::judge;

    const LOG: ResourceName = ResourceName(0);

    fn stored(by: u32, position: u64) -> (ProcessId, Fact) {
        let (term, position, content) = (Term(1), Position(position), ContentHash(1));
        (ProcessId(by), Fact::Durable { resource: LOG, term, position, content })
    }

    fn confirmed(by: u32, position: u64) -> (ProcessId, Fact) {
        let (term, position) = (Term(1), Position(position));
        (ProcessId(by), Fact::Confirmed { resource: LOG, term, position })
    }

    #[test]
    fn catches_an_early_confirmation_and_spares_one_of_a_whole_batch() {
        let spared = [stored(1, 7), stored(1, 8), confirmed(1, 8), confirmed(1, 7)];
        assert_eq!(judge(ConfirmedIsDurable::default(), &spared), (vec![], vec![]));
        let early = [stored(1, 7), stored(2, 8), confirmed(1, 8)];
        let (found, _) = judge(ConfirmedIsDurable::default(), &early);
        assert_eq!(found[0].evidence, [EventId(1), EventId(3)]);
    }
}
