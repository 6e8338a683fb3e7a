//! Sends one REST request to several members in parallel (`fetch_nodes_statuses`,
//! `check_failsafe_topology`).

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{Conn, ConnEvent};

use super::options::Member;
use super::wire::{PATRONI_PORT, PatroniApi, RestMessage};
use crate::protocol::standbys::Standby;

#[derive(Clone, Default)]
pub(super) struct RestClient {
    in_flight: OrdMap<Conn, Standby>,
    responses: OrdMap<Standby, RestMessage>,
}

impl RestClient {
    pub(super) fn send<'a>(
        &mut self,
        members: impl Iterator<Item = &'a Member>,
        request: RestMessage,
        ctx: &mut Ctx<'_>,
    ) {
        for member in members {
            let conn = ctx.connect::<PatroniApi>(member.controller, PATRONI_PORT);
            ctx.send::<PatroniApi>(conn, request);
            self.in_flight.insert(conn, member.server.0);
            self.responses.insert(member.server.0, RestMessage::Error);
        }
    }

    pub(super) fn is_done(&self) -> bool {
        self.in_flight.is_empty()
    }

    /// Returns each member's response. Requests that are still in flight fail.
    pub(super) fn finish(&mut self, ctx: &mut Ctx<'_>) -> OrdMap<Standby, RestMessage> {
        let RestClient { in_flight, responses } = std::mem::take(self);
        in_flight.keys().for_each(|conn| ctx.abort(*conn));
        responses
    }

    /// Returns whether the connection belongs to this client.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        let Some(&member) = self.in_flight.get(&conn) else { return false };
        if let ConnEvent::Message(slot) = event {
            self.responses.insert(member, ctx.take::<PatroniApi>(slot));
        }
        if !matches!(event, ConnEvent::Connected | ConnEvent::Drained) {
            self.in_flight.remove(&conn);
            ctx.close(conn);
        }
        true
    }
}
