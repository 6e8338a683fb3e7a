//! Links: a daemon's outbound connections to the others.
//!
//! Here: one connection to each daemon, opened when something has to be said.
//! Never here: what is said; whether an answer is missing.
//! Modelled on: Kudu's RPC as Impala uses it: a connection carries calls side by side.

use std::collections::BTreeMap;

use super::api::{ControlMessage, ControlService, KRPC_PORT};
use super::membership::Membership;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent};

#[derive(Clone, Debug)]
struct Link {
    conn: Conn,
    is_open: bool,
    held: Vec<ControlMessage>,
}

/// What came over a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Came {
    /// Nothing of importance.
    Nothing,
    /// An answer.
    Answer(ControlMessage),
    /// The daemon cannot be reached: its unanswered calls have failed.
    Broken(ProcessId),
}

/// All of them, by daemon and address: who has moved is called over a new one.
#[derive(Clone, Debug, Default)]
pub(super) struct Links(BTreeMap<(ProcessId, u32), Link>);

impl Links {
    pub(super) fn send(&mut self, to: ProcessId, message: ControlMessage, ctx: &mut Ctx<'_>) {
        let link = self.0.entry((to, ctx.resolve(to))).or_insert_with(|| Link {
            conn: ctx.connect::<ControlService>(to, KRPC_PORT),
            is_open: false,
            held: Vec::new(),
        });
        if link.is_open {
            ctx.send::<ControlService>(link.conn, message);
        } else {
            link.held.push(message);
        }
    }

    /// `None`: the connection is not one of these.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> Option<Came> {
        let (to, link) = self.0.iter_mut().find(|(_, link)| link.conn == conn)?;
        match event {
            ConnEvent::Connected => {
                link.is_open = true;
                for message in std::mem::take(&mut link.held) {
                    ctx.send::<ControlService>(conn, message);
                }
                Some(Came::Nothing)
            }
            ConnEvent::Message(slot) => Some(Came::Answer(ctx.take::<ControlService>(slot))),
            ConnEvent::Accepted { .. } | ConnEvent::Drained => Some(Came::Nothing),
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                let (to, address) = *to;
                self.0.remove(&(to, address));
                // Calls to where it is now are none the worse for it.
                Some(if address == ctx.resolve(to) { Came::Broken(to) } else { Came::Nothing })
            }
        }
    }
}

/// The other daemons: who they are, and the way to them.
#[derive(Clone, Debug)]
pub(super) struct Peers {
    pub membership: Membership,
    pub links: Links,
}
