//! Monotone: a session is never answered out of an older state than before.
//!
//! So it reads its own writes, also after it has moved to another server.
//!
//! Here: how far the state had come that last answered each session.
//! Never here: services that do not tell; what was read.
//! Modelled on: ZooKeeper, single system image; monotonic reads (Terry 1994).

use crate::collections::OrdMap;
use crate::engine::id::{EventId, ProcessId};
use crate::engine::note::Stamped;
use crate::history::{Fact, Position, SessionName, kind};
use crate::oracle::{Checker, Findings, Notation, Property};

/// See the file's first line.
pub const PROPERTY: Property = Property {
    name: "session/monotone",
    meaning: "a session never sees an older state than it has already seen",
    source: "ZooKeeper's single system image; monotonic reads",
};

/// Bounded by the sessions.
#[derive(Clone, Debug, Default)]
pub(crate) struct Monotone {
    last: OrdMap<(ProcessId, SessionName), (Position, EventId)>,
}

impl Checker for Monotone {
    const HEARS: &[u16] = &[kind::ANSWERED];

    fn observe(&mut self, entry: &Stamped, fact: &Fact, findings: &mut Findings) {
        let Fact::Answered { session, position, .. } = *fact else { return };
        if position == Position::default() {
            return;
        }
        let last = self.last.insert((entry.by, session), (position, entry.event));
        if let Some((before, event)) = last.filter(|(before, _)| position < *before) {
            let who = findings.process(entry.by);
            let claim = format!(
                "{who} (session {:#x}) got a response at {} after it had already seen {}",
                session.0,
                Notation::response_position(position),
                Notation::response_position(before)
            );
            findings.against(&PROPERTY, entry, event, claim);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::{ContentHash, OpId};
    use crate::oracle::judge;

    fn answered(session: u64, position: u64) -> (ProcessId, Fact) {
        let (session, position, content) =
            (SessionName(session), Position(position), ContentHash(0));
        (ProcessId(1), Fact::Answered { op: OpId(1), session, position, content })
    }

    #[test]
    fn catches_a_session_that_goes_back_and_spares_a_new_one() {
        let spared = [answered(1, 5), answered(1, 5), answered(2, 4), answered(1, 0)];
        assert_eq!(judge(Monotone::default(), &spared), (vec![], vec![]));
        let (found, _) = judge(Monotone::default(), &[answered(1, 5), answered(1, 4)]);
        assert_eq!(found[0].evidence, [EventId(1), EventId(2)]);
    }
}
