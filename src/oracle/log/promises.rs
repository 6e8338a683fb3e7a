//! Promises: a copy promises each term once, and none older than its last.
//!
//! Here: the last promise of each copy whose volume is whole.
//! Never here: who won the term (`one_writer`).
//! Modelled on: ZAB's `acceptedEpoch`; QJM's last promised epoch; a vote of Raft.

use crate::collections::OrdMap;
use crate::engine::id::{EventId, ProcessId};
use crate::engine::note::Stamped;
use crate::history::{Fact, ResourceName, Term, kind};
use crate::oracle::{Checker, Findings, Property};

/// See the file's first line.
pub const PROPERTY: Property = Property {
    name: "log/promises-once",
    meaning: "each term that a replica promises is higher than the last one it promised",
    source: "ZAB's acceptedEpoch; QJM's last promised epoch; Raft's votedFor",
};

/// Bounded by the copies.
#[derive(Clone, Debug, Default)]
pub(crate) struct Promises {
    last: OrdMap<(ProcessId, ResourceName), (Term, EventId)>,
}

impl Checker for Promises {
    const HEARS: &[u16] = &[kind::PROMISED, kind::STARTED];

    fn observe(&mut self, entry: &Stamped, fact: &Fact, findings: &mut Findings) {
        if *fact == (Fact::Started { intact: false }) {
            self.last.retain(|(copy, _), _| *copy != entry.by); // a disk took them along
        }
        let Fact::Promised { resource, term } = *fact else { return };
        let before = self.last.insert((entry.by, resource), (term, entry.event));
        if let Some((last, event)) = before.filter(|(last, _)| term <= *last) {
            let who = findings.process(entry.by);
            let claim = format!(
                "{who} promised {} of {} although it had already promised {}",
                findings.term(resource, term),
                findings.resource(resource),
                findings.term(resource, last)
            );
            findings.against(&PROPERTY, entry, event, claim);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oracle::judge;

    fn promises(by: u32, term: u64) -> (ProcessId, Fact) {
        let fact = Fact::Promised { resource: ResourceName(0), term: Term(term) };
        (ProcessId(by), fact)
    }

    #[test]
    fn catches_a_term_promised_twice_and_spares_a_copy_that_lost_its_disk() {
        let started = |intact| (ProcessId(1), Fact::Started { intact });
        let spared = [promises(1, 4), promises(2, 4), started(false), promises(1, 4)];
        assert_eq!(judge(Promises::default(), &spared), (vec![], vec![]));
        let twice = [promises(1, 4), started(true), promises(1, 4)];
        let (found, _) = judge(Promises::default(), &twice);
        assert_eq!(found[0].evidence, [EventId(1), EventId(3)]);
    }
}
