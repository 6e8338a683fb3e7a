//! Ephemerals: an object that ends with its owner's session has an owner.
//!
//! Here: what servers tell at the end of a run.
//! Never here: how soon a silent session ends.
//! Modelled on: ZooKeeper's ephemeral nodes (ZOOKEEPER-1208).

use crate::engine::note::Stamped;
use crate::history::{Fact, kind};
use crate::oracle::{Checker, Findings, Property};

/// See the file's first line.
pub const PROPERTY: Property = Property {
    name: "session/ephemerals",
    meaning: "every ephemeral node belongs to a live session",
    source: "ZooKeeper's ephemeral nodes, ZOOKEEPER-1208",
};

/// Needs no memory.
#[derive(Clone, Debug, Default)]
pub(crate) struct Ephemerals;

impl Checker for Ephemerals {
    const HEARS: &[u16] = &[kind::OWNED];

    fn observe(&mut self, entry: &Stamped, fact: &Fact, findings: &mut Findings) {
        if let Fact::Owned { object, session, known: false, .. } = *fact {
            let who = findings.process(entry.by);
            let claim = format!(
                "{who} still has ephemeral node {:#x} of session {:#x}, which has ended",
                object.0, session.0
            );
            findings.against(&PROPERTY, entry, entry.event, claim);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::id::{EventId, ProcessId};
    use crate::history::{ObjectName, ResourceName, SessionName};
    use crate::oracle::judge;

    #[test]
    fn catches_an_object_without_an_owner_and_spares_one_that_has_it() {
        let owned = |known| {
            let (object, session) = (ObjectName(1), SessionName(2));
            (ProcessId(1), Fact::Owned { resource: ResourceName(0), object, session, known })
        };
        assert_eq!(judge(Ephemerals, &[owned(true)]), (vec![], vec![]));
        let (found, _) = judge(Ephemerals, &[owned(true), owned(false)]);
        assert_eq!(found[0].evidence, [EventId(2)]);
    }
}
