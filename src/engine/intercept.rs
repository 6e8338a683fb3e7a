//! Intercept: lying in wait for a message of one kind, which then comes late or not at all.
//!
//! Here: which messages are meant, counted as they are sent; an answer is known by its question.
//! Never here: packets (`impair`), what becomes of the connection (`tcp`).
//! Modelled on: a middlebox that holds a segment back, or has forgotten a connection and resets it.
//! TCP loses no message alone: what was sent is not heard, and both ends hear of the reset.

use super::id::{InterfaceId, ProcessId};
use super::net::Between;
use super::process::{Conn, Slot, Turn};
use super::slab::Slabs;
use super::time::{SimDuration, SimTime};
use super::trigger::MarkHit;
use crate::collections::OrdSet;

/// In place of a kind: whatever is said.
pub const ANY_MESSAGE: &str = "any";

/// What becomes of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mishap {
    /// It arrives no earlier than so long after it was sent; what is said behind it waits for it.
    Late(SimDuration),
    /// Its connection is reset before it arrives.
    Reset,
}

impl Mishap {
    fn and(self, other: Mishap) -> Mishap {
        match (self, other) {
            (Mishap::Late(one), Mishap::Late(another)) => Mishap::Late(one.max(another)),
            (Mishap::Reset, _) | (_, Mishap::Reset) => Mishap::Reset,
        }
    }
}

/// For which messages somebody lies in wait.
#[derive(Clone, Debug)]
pub struct Interception {
    /// Interface and kind, as a census names them: `HAServiceProtocol.transitionToStandby`; or
    /// [`ANY_MESSAGE`].
    pub message: String,
    /// Not for the message itself but for the answer to it.
    pub answer: bool,
    /// From whom to whom.
    pub between: Between<ProcessId>,
    /// Only for the n-th from now, 1 the next; `None`: for each.
    pub nth: Option<u32>,
    /// Behind the n-th, for so many more that its sender says to the same receiver over that
    /// interface, of whatever kind.
    pub more: u32,
    /// What becomes of it.
    pub mishap: Mishap,
}

#[derive(Clone)]
struct Armed {
    number: u32,
    what: Interception,
    seen: u32,
    /// Questions whose answers are meant: at which end of a connection, and their numbers.
    asked: OrdSet<(Conn, u32)>,
    /// Where the n-th was caught.
    burst: Option<Way>,
}

/// From whom to whom, over what.
type Way = (ProcessId, ProcessId, InterfaceId);

/// Those of a world.
#[derive(Clone, Default)]
pub(super) struct Interceptions {
    armed: Vec<Armed>,
}

impl Interceptions {
    #[inline]
    pub(super) const fn is_empty(&self) -> bool {
        self.armed.is_empty()
    }

    pub(super) fn arm(&mut self, number: u32, what: Interception) {
        self.armed.push(Armed { number, what, seen: 0, asked: OrdSet::new(), burst: None });
    }

    pub(super) fn end(&mut self, number: u32) {
        self.armed.retain(|armed| armed.number != number);
    }

    /// A message is sent from that end of a connection. What several have in mind for it happens
    /// together. Each tells of the first that it catches.
    pub(super) fn catch(
        &mut self,
        (conn, (from, to)): (Conn, (ProcessId, ProcessId)),
        (message, slabs): (Slot, &Slabs),
        (now, hits): (SimTime, &mut Vec<MarkHit>),
    ) -> Option<Mishap> {
        let name = (slabs.name(message.interface), slabs.kind(message));
        let (turn, way) = (slabs.turn(message), (from, to, message.interface));
        let mut met = None;
        self.armed.retain_mut(|armed| {
            let Interception { nth, mishap, .. } = armed.what;
            if let Some(burst) = armed.burst {
                if burst != way {
                    return true;
                }
                armed.what.more -= 1;
            } else {
                if !armed.is_meant(conn, name, turn) || !armed.what.between.covers(from, to) {
                    return true;
                }
                armed.seen += 1;
                if nth.is_some_and(|nth| nth != armed.seen) {
                    return true;
                }
                if nth.is_some() || armed.seen == 1 {
                    hits.push(MarkHit { trigger: armed.number, at: now, process: from });
                }
                armed.burst = nth.and(Some(way));
            }
            met = Some(met.map_or(mishap, |other| mishap.and(other)));
            nth.is_none() || 0 < armed.what.more
        });
        met
    }
}

impl Armed {
    fn is_meant(&mut self, conn: Conn, name: (&str, &str), turn: Option<Turn>) -> bool {
        let kind = self.what.message.strip_prefix(name.0).and_then(|rest| rest.strip_prefix('.'));
        let is_named = kind == Some(name.1) || self.what.message == ANY_MESSAGE;
        match turn {
            _ if !self.what.answer => is_named,
            Some(Turn::Asks(number)) => {
                if is_named {
                    self.asked.insert((conn.peer(), number));
                }
                false
            }
            Some(Turn::Answers(number)) => self.asked.remove(&(conn, number)),
            Some(Turn::CallsBack(_)) | None => false,
        }
    }
}
