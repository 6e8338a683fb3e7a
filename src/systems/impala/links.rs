//! Links: a daemon's outbound connections to the others.
//!
//! Here: one connection to each daemon, opened when something has to be said.
//! Never here: what is said; whether an answer is missing.
//! Modelled on: Kudu's RPC as Impala uses it: a connection carries calls side by side.

use super::api::{ControlMessage, ControlService, KRPC_PORT};
use super::membership::Membership;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent};

#[derive(Clone, Debug)]
struct Link {
    to: (ProcessId, u32),
    conn: Conn,
    is_open: bool,
    held: Vec<ControlMessage>,
}

/// What came over a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Came {
    /// Nothing of importance.
    Nothing,
    /// The daemon cannot be reached: its unanswered calls have failed.
    Broken(ProcessId),
}

/// All of them, in order of daemon and address: who has moved is called over a new one.
#[derive(Clone, Debug, Default)]
pub(super) struct Links(Vec<Link>);

impl Links {
    pub(super) fn send(&mut self, to: ProcessId, message: ControlMessage, ctx: &mut Ctx<'_>) {
        let address = (to, ctx.resolve(to));
        let at = self.0.binary_search_by_key(&address, |link| link.to).unwrap_or_else(|at| {
            let conn = ctx.connect::<ControlService>(to, KRPC_PORT);
            self.0.insert(at, Link { to: address, conn, is_open: false, held: Vec::new() });
            at
        });
        let link = &mut self.0[at];
        if link.is_open {
            ctx.send::<ControlService>(link.conn, message);
        } else {
            link.held.push(message);
        }
    }

    /// All but messages, which the daemon reads. `None`: the connection is not one of these.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> Option<Came> {
        let at = self.0.iter().position(|link| link.conn == conn)?;
        let link = &mut self.0[at];
        match event {
            ConnEvent::Connected => {
                link.is_open = true;
                for message in std::mem::take(&mut link.held) {
                    ctx.send::<ControlService>(conn, message);
                }
                Some(Came::Nothing)
            }
            ConnEvent::Message(_) | ConnEvent::Accepted { .. } | ConnEvent::Drained => {
                Some(Came::Nothing)
            }
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                let (to, address) = self.0.remove(at).to;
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
