//! Checks that every ephemeral node left at the end of a run belongs to a live session
//! (ZOOKEEPER-1208).

use hadr_core::engine::encoded_event::Stamped;
use hadr_core::history::{HistoryEvent, kind};

use crate::{Checker, Findings, Property};

pub const PROPERTY: Property = Property {
    name: "session/ephemerals",
    meaning: "every ephemeral node belongs to a live session",
    source: "ZooKeeper's ephemeral nodes, ZOOKEEPER-1208",
};

#[derive(Clone, Debug, Default)]
pub(crate) struct Ephemerals;

impl Checker for Ephemerals {
    const OBSERVED_KINDS: &[u16] = &[kind::OWNED];

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, findings: &mut Findings) {
        if let HistoryEvent::Owned { object, session, known: false, .. } = *decoded {
            let process = findings.process(entry.by);
            let claim = format!(
                "{process} still has ephemeral node {:#x} of session {:#x}, which has ended",
                object.0, session.0
            );
            findings.report_conflict(&PROPERTY, entry, entry.event, claim);
        }
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::engine::id::{EventId, ProcessId};
    use hadr_core::history::{ObjectName, ResourceName, SessionName};

    use super::*;
    use crate::run_checker;

    #[test]
    fn catches_orphaned_ephemeral_and_ignores_owned_node() {
        let owned = |known| {
            let (object, session) = (ObjectName(1), SessionName(2));
            (
                ProcessId(1),
                HistoryEvent::Owned { resource: ResourceName(0), object, session, known },
            )
        };
        assert_eq!(run_checker(Ephemerals, &[owned(true)]), (vec![], vec![]));
        let (found, _) = run_checker(Ephemerals, &[owned(true), owned(false)]);
        assert_eq!(found[0].evidence, [EventId(2)]);
    }
}
