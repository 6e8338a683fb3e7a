//! Restarts an application on a runbook's request, as `systemctl restart` would.
//!
//! Some client libraries keep their cluster's addresses for life, so a changed DNS name does not
//! move them. The simulated process stays alive, because it also holds the list of acknowledged
//! writes for the audit. It discards the state of its client library instead.

use crate::engine::ctx::Ctx;
use crate::engine::process::{Conn, ConnEvent, Interface, Port};

/// Where an application's service manager listens.
pub const RESTART_PORT: Port = Port(2223);

/// A runbook sends a number that identifies the restart, and the application echoes it.
#[derive(Clone, Copy, Debug)]
pub struct ApplicationAdmin;

impl Interface for ApplicationAdmin {
    const NAME: &'static str = "ApplicationAdmin";
    type Message = u64;

    fn kind(_: &u64) -> &'static str {
        "restart"
    }

    fn bytes(_: &u64) -> u32 {
        3_000
    }
}

/// What a connection event means to an application.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RestartEvent {
    /// The connection is one of the application's own.
    Unrelated,
    Handled,
    /// The application must fail its pending requests, and recreate its client library.
    Restart,
}

/// The service manager of one application.
#[derive(Clone, Debug, Default)]
pub struct RestartListener {
    sessions: Vec<Conn>,
    /// A request is repeated if its confirmation is lost, and must not restart twice.
    last: Option<u64>,
}

impl RestartListener {
    pub fn listen(ctx: &mut Ctx<'_>) {
        ctx.listen::<ApplicationAdmin>(RESTART_PORT);
    }

    pub fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> RestartEvent {
        if let ConnEvent::Accepted { port: RESTART_PORT, .. } = event {
            self.sessions.push(conn);
            return RestartEvent::Handled;
        }
        let Some(index) = self.sessions.iter().position(|session| *session == conn) else {
            return RestartEvent::Unrelated;
        };
        self.sessions.remove(index);
        let ConnEvent::Message(slot) = event else { return RestartEvent::Handled };

        let request = ctx.take::<ApplicationAdmin>(slot);
        ctx.send::<ApplicationAdmin>(conn, request);
        ctx.close(conn);
        if self.last.replace(request) == Some(request) {
            return RestartEvent::Handled;
        }
        ctx.end_steady_period();
        RestartEvent::Restart
    }
}
