//! An impalad's outbound KRPC connections. Each opens on first use and multiplexes the calls to one
//! peer.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent};

use super::api::{ControlMessage, ControlService, KRPC_PORT};
use super::membership::Membership;

#[derive(Clone, Debug)]
struct Link {
    to: (ProcessId, u32),
    conn: Conn,
    is_open: bool,
    queued: Vec<ControlMessage>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum LinkEvent {
    Handled,
    /// The daemon cannot be reached: its unanswered calls have failed.
    Broken(ProcessId),
}

/// Sorted by daemon and address. A daemon whose address changes gets a new connection.
#[derive(Clone, Debug, Default)]
pub(super) struct Links(Vec<Link>);

impl Links {
    pub(super) fn send(&mut self, to: ProcessId, message: ControlMessage, ctx: &mut Ctx<'_>) {
        let address = (to, ctx.resolve(to));
        let index = self.0.binary_search_by_key(&address, |link| link.to).unwrap_or_else(|index| {
            let conn = ctx.connect::<ControlService>(to, KRPC_PORT);
            self.0.insert(index, Link { to: address, conn, is_open: false, queued: Vec::new() });
            index
        });
        let link = &mut self.0[index];
        if link.is_open {
            ctx.send::<ControlService>(link.conn, message);
        } else {
            link.queued.push(message);
        }
    }

    /// Handles every event but messages, which the daemon reads itself. Returns `None` for an
    /// unrelated connection.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> Option<LinkEvent> {
        let index = self.0.iter().position(|link| link.conn == conn)?;
        let link = &mut self.0[index];
        match event {
            ConnEvent::Connected => {
                link.is_open = true;
                for message in std::mem::take(&mut link.queued) {
                    ctx.send::<ControlService>(conn, message);
                }
                Some(LinkEvent::Handled)
            }
            ConnEvent::Message(_) | ConnEvent::Accepted { .. } | ConnEvent::Drained => {
                Some(LinkEvent::Handled)
            }
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                let (to, address) = self.0.remove(index).to;
                // A failure at an old address does not affect calls to the current one.
                Some(if address == ctx.resolve(to) {
                    LinkEvent::Broken(to)
                } else {
                    LinkEvent::Handled
                })
            }
        }
    }
}

/// The cluster membership and the connections to its daemons.
#[derive(Clone, Debug)]
pub(super) struct Peers {
    pub membership: Membership,
    pub links: Links,
}
