//! Checks that a session never sees an older state than before, so it reads its own writes even
//! after changing servers.
//!
//! This is ZooKeeper's single system image, or monotonic reads (Terry 1994). Responses without a
//! position are ignored.

use hadr_core::collections::OrdMap;
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::history::{HistoryEvent, Position, SessionName, kind};

use crate::{Checker, Findings, Notation, Property};

pub const PROPERTY: Property = Property {
    name: "session/monotone",
    meaning: "a session never sees an older state than it has already seen",
    source: "ZooKeeper's single system image; monotonic reads",
};

/// The last position seen by each session.
#[derive(Clone, Debug, Default)]
pub(crate) struct Monotone {
    last: OrdMap<(ProcessId, SessionName), (Position, EventId)>,
}

impl Checker for Monotone {
    const OBSERVED_KINDS: &[u16] = &[kind::ANSWERED];

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, findings: &mut Findings) {
        let HistoryEvent::Answered { session, position, .. } = *decoded else { return };
        if position == Position::default() {
            return;
        }
        let last = self.last.insert((entry.by, session), (position, entry.event));
        if let Some((before, event)) = last.filter(|(before, _)| position < *before) {
            let process = findings.process(entry.by);
            let claim = format!(
                "{process} (session {:#x}) got a response at {} after it had already seen {}",
                session.0,
                Notation::response_position(position),
                Notation::response_position(before)
            );
            let cited = [position, before];
            findings.report_conflict_citing(&PROPERTY, entry, event, claim, &cited);
        }
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::history::{ContentHash, OpId};

    use super::*;
    use crate::run_checker;

    fn answered(session: u64, position: u64) -> (ProcessId, HistoryEvent) {
        let (session, position, content) =
            (SessionName(session), Position(position), ContentHash(0));
        (ProcessId(1), HistoryEvent::Answered { op: OpId(1), session, position, content })
    }

    #[test]
    fn catches_session_regression_and_ignores_new_session() {
        let valid = [answered(1, 5), answered(1, 5), answered(2, 4), answered(1, 0)];
        assert_eq!(run_checker(Monotone::default(), &valid), (vec![], vec![]));
        let (found, _) = run_checker(Monotone::default(), &[answered(1, 5), answered(1, 4)]);
        assert_eq!(found[0].evidence, [EventId(1), EventId(2)]);
    }
}
