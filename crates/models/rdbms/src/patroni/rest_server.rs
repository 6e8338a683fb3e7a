//! Serves Patroni's REST API, independently of the HA loop and with its own database connection.
//!
//! Members and load balancers learn a server's state only here. A primary whose Patroni is dead is
//! therefore invisible to them.

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{Conn, ConnEvent};
use hadr_core::engine::time::Monotonic;

use super::options::PatroniOptions;
use super::wire::{PATRONI_PORT, PatroniApi, RestMessage};
use super::{REST_QUERY, STATUS_TIMEOUT};
use crate::api::{Instances, QueryResult, Reply, Statement};
use crate::protocol::standbys::Standby;

/// What the HA loop last found out about the local member.
#[derive(Clone, Copy)]
pub(super) struct LocalRole {
    pub(super) has_lock: bool,
    pub(super) is_primary: bool,
}

#[derive(Clone)]
pub(super) struct RestServer {
    options: Arc<PatroniOptions>,
    is_listening: bool,
    database: Instances,
    /// Requests that wait for the database's status.
    waiting: OrdMap<Conn, RestMessage>,
    /// The sender and time of the last accepted `POST /failsafe`.
    failsafe: Option<(Standby, Monotonic)>,
}

impl RestServer {
    pub(super) fn new(options: Arc<PatroniOptions>) -> RestServer {
        let database = Instances::new([options.own].into_iter(), [STATUS_TIMEOUT; 2], REST_QUERY);
        RestServer {
            options,
            is_listening: false,
            database,
            waiting: OrdMap::new(),
            failsafe: None,
        }
    }

    /// Opens the port, unless it is open.
    pub(super) fn listen(&mut self, ctx: &mut Ctx<'_>) {
        if !std::mem::replace(&mut self.is_listening, true) {
            ctx.listen::<PatroniApi>(PATRONI_PORT);
        }
    }

    /// The primary that counts as the leader even without the lock, for `ttl` after its last call.
    pub(super) fn failsafe_leader(&self, now: Monotonic) -> Option<Standby> {
        let (leader, called) = self.failsafe?;
        (now.since(called) < self.options.ttl).then_some(leader)
    }

    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        role: LocalRole,
        ctx: &mut Ctx<'_>,
    ) {
        if let ConnEvent::Message(slot) = event
            && ctx.is::<PatroniApi>(slot)
        {
            let request = ctx.take::<PatroniApi>(slot);
            self.on_request(conn, request, role, ctx);
        } else if let Some(result) = self.database.on_connection(conn, event, ctx) {
            self.on_status(result, role, ctx);
        }
    }

    pub(super) fn on_timeout(&mut self, role: LocalRole, ctx: &mut Ctx<'_>) {
        if let Some(result) = self.database.on_timeout(0, ctx) {
            self.on_status(result, role, ctx);
        }
    }

    fn on_request(&mut self, conn: Conn, request: RestMessage, role: LocalRole, ctx: &mut Ctx<'_>) {
        match request {
            RestMessage::GetPatroni | RestMessage::GetPrimary => {
                if self.waiting.is_empty() {
                    self.database.query(0, Statement::Status, ctx);
                }
                self.waiting.insert(conn, request);
            }
            RestMessage::PostFailsafe(leader) if self.options.failsafe && !role.is_primary => {
                self.failsafe = Some((leader, ctx.now().monotonic));
                respond(conn, RestMessage::Ok, ctx);
            }
            RestMessage::PostFailsafe(_) => respond(conn, RestMessage::Error, ctx),
            RestMessage::Status(_) | RestMessage::Ok | RestMessage::Error => {}
        }
    }

    fn on_status(&mut self, (_, reply): QueryResult, role: LocalRole, ctx: &mut Ctx<'_>) {
        for (conn, request) in std::mem::take(&mut self.waiting) {
            let response = match &reply {
                Some(Reply::Status(status)) if request == RestMessage::GetPatroni => {
                    RestMessage::Status(self.options.own_server(status))
                }
                Some(Reply::Status(status)) if status.writable && role.has_lock => RestMessage::Ok,
                Some(_) | None => RestMessage::Error,
            };
            respond(conn, response, ctx);
        }
    }
}

fn respond(conn: Conn, response: RestMessage, ctx: &mut Ctx<'_>) {
    ctx.send::<PatroniApi>(conn, response);
    ctx.close(conn);
}
