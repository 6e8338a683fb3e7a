//! Delays or drops selected messages, as a middlebox would.
//!
//! Messages are matched when sent, and a response is matched through its request. TCP cannot lose a
//! single message, so a drop resets the connection at both ends.

use super::net::Between;
use crate::collections::OrdSet;
use crate::engine::id::{InterfaceId, ProcessId};
use crate::engine::process::{Conn, RpcRole, Slot};
use crate::engine::queue::slab::Slabs;
use crate::engine::time::{SimDuration, SimTime};
use crate::engine::trigger::TriggerHit;

/// A wildcard that matches every message kind.
pub const ANY_MESSAGE: &str = "any";

/// The fault applied to an intercepted message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageFault {
    /// The message arrives at least this long after it was sent. Later messages on the connection
    /// queue behind it.
    Late(SimDuration),
    /// Its connection is reset before it arrives.
    Reset,
}

impl MessageFault {
    fn combine(self, other: MessageFault) -> MessageFault {
        match (self, other) {
            (MessageFault::Late(first), MessageFault::Late(second)) => {
                MessageFault::Late(first.max(second))
            }
            (MessageFault::Reset, _) | (_, MessageFault::Reset) => MessageFault::Reset,
        }
    }
}

/// Selects messages to intercept.
#[derive(Clone, Debug)]
pub struct Interception {
    /// Interface and kind as shown in message counts, such as
    /// `HAServiceProtocol.transitionToStandby`, or `ANY_MESSAGE`.
    pub message: String,
    /// Intercepts the response instead of the request.
    pub answer: bool,
    /// The senders and receivers to match.
    pub between: Between<ProcessId>,
    /// Intercepts only the n-th match, counting from 1. `None` intercepts all.
    pub nth: Option<u32>,
    /// How many further messages of any kind to intercept after the n-th, with the same sender,
    /// receiver and interface.
    pub more: u32,
    /// The fault to apply.
    pub mishap: MessageFault,
}

#[derive(Clone)]
struct Armed {
    number: u32,
    spec: Interception,
    seen: u32,
    /// The responding connection end and number of each matched request.
    pending_requests: OrdSet<(Conn, u32)>,
    /// The route of the n-th match.
    burst: Option<Route>,
}

/// Sender, receiver and interface.
type Route = (ProcessId, ProcessId, InterfaceId);

#[derive(Clone, Default)]
pub(crate) struct Interceptions {
    armed: Vec<Armed>,
}

impl Interceptions {
    #[inline]
    pub(crate) const fn is_empty(&self) -> bool {
        self.armed.is_empty()
    }

    pub(crate) fn arm(&mut self, number: u32, spec: Interception) {
        self.armed.push(Armed {
            number,
            spec,
            seen: 0,
            pending_requests: OrdSet::new(),
            burst: None,
        });
    }

    pub(crate) fn end(&mut self, number: u32) {
        self.armed.retain(|armed| armed.number != number);
    }

    /// Returns the combined fault of all interceptions that match a sent message. Each reports a
    /// hit for the first message that it intercepts.
    pub(crate) fn catch(
        &mut self,
        (conn, (from, to)): (Conn, (ProcessId, ProcessId)),
        (message, slabs): (Slot, &Slabs),
        (now, hits): (SimTime, &mut Vec<TriggerHit>),
    ) -> Option<MessageFault> {
        let message = slabs.resolve(message);
        let name = (slabs.name(message.interface), slabs.kind(message));
        let (turn, route) = (slabs.rpc_role(message), (from, to, message.interface));
        let mut combined = None;
        self.armed.retain_mut(|armed| {
            let Interception { nth, mishap, .. } = armed.spec;
            if let Some(burst) = armed.burst {
                if burst != route {
                    return true;
                }
                armed.spec.more -= 1;
            } else {
                if !armed.matches(conn, name, turn) || !armed.spec.between.covers(from, to) {
                    return true;
                }
                armed.seen += 1;
                if nth.is_some_and(|nth| nth != armed.seen) {
                    return true;
                }
                if nth.is_some() || armed.seen == 1 {
                    hits.push(TriggerHit { trigger: armed.number, at: now, process: from });
                }
                armed.burst = nth.and(Some(route));
            }
            combined = Some(combined.map_or(mishap, |other| mishap.combine(other)));
            nth.is_none() || 0 < armed.spec.more
        });
        combined
    }
}

impl Armed {
    fn matches(&mut self, conn: Conn, name: (&str, &str), turn: Option<RpcRole>) -> bool {
        let kind = self.spec.message.strip_prefix(name.0).and_then(|rest| rest.strip_prefix('.'));
        let is_named = kind == Some(name.1) || self.spec.message == ANY_MESSAGE;
        match turn {
            _ if !self.spec.answer => is_named,
            Some(RpcRole::Asks(number)) => {
                if is_named {
                    self.pending_requests.insert((conn.peer(), number));
                }
                false
            }
            Some(RpcRole::Answers(number)) => self.pending_requests.remove(&(conn, number)),
            Some(RpcRole::CallsBack(_)) | None => false,
        }
    }
}
