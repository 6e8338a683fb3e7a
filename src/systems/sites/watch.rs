//! Watch: whether a site serves, as its monitoring sees it from where it stands.
//!
//! Here: one look each round at NameNodes and databases.
//! Never here: what follows from it.
//! Modelled on: `hdfs haadmin -getAllServiceState`, `SELECT @@read_only` under a scheduler.

use crate::clients::hadoop_ipc::client::TAG_KINDS;
use crate::clients::hadoop_ipc::{
    CallOutcome, CallPolicy, ConnectionKey, IpcClient, ServerAddress,
};
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Tag};
use crate::systems::hdfs::api::ha_service::{HaRequest, HaResponse, HaService, ServiceState};
use crate::systems::rdbms::api::{MYSQL_PORT, MySql, Packet, Reply, Statement};

/// Timers of the calls.
const CALLS: u32 = 0x100;
/// Under whose name it calls.
const MONITOR: u32 = 0;

/// The looks of one round.
#[derive(Clone)]
pub(super) struct Watch {
    policy: CallPolicy,
    calls: IpcClient<HaService>,
    sessions: Vec<(Conn, ProcessId)>,
    /// Databases that answered last, the present round's first.
    answered: [Vec<ProcessId>; 2],
    /// A NameNode is active; a database accepts writes.
    seen: [bool; 2],
    expected: [bool; 2],
    /// A database accepted writes in the round before.
    had_primary: bool,
    /// The site has been seen to serve, or has had time enough.
    is_armed: bool,
}

impl Watch {
    /// The `nth` of its process: each has timers of its own.
    pub(super) const fn new(policy: CallPolicy, nth: u32) -> Watch {
        Watch {
            policy,
            calls: IpcClient::new(CALLS + nth * TAG_KINDS),
            sessions: Vec::new(),
            answered: [Vec::new(), Vec::new()],
            seen: [false; 2],
            expected: [false; 2],
            had_primary: false,
            is_armed: false,
        }
    }

    /// Whether a bad look counts: nobody leaves a site that is still being brought up.
    pub(super) const fn is_armed(&self) -> bool {
        self.is_armed
    }

    /// Bad looks count from now on, whatever it has seen.
    pub(super) const fn arm(&mut self) {
        self.is_armed = true;
    }

    /// The round under way has asked those who were left since, and says nothing.
    pub(super) const fn excuse(&mut self) {
        self.expected = [false; 2];
    }

    fn serves(&self) -> bool {
        self.seen.iter().zip(self.expected).all(|(seen, expected)| *seen || !expected)
    }

    fn sees(&mut self, part: usize, serves: bool) {
        self.seen[part] |= serves;
        self.is_armed |= self.serves();
    }

    /// What the round has shown; then the next one begins.
    pub(super) fn look(
        &mut self,
        namenodes: &[ServerAddress],
        databases: &[ProcessId],
        ctx: &mut Ctx<'_>,
    ) -> bool {
        let serves = self.serves() || !self.is_armed;
        self.calls.stop(ctx);
        self.sessions.drain(..).for_each(|(conn, _)| ctx.abort(conn));
        self.answered.swap(0, 1);
        self.answered[0].clear();
        self.expected = [!namenodes.is_empty(), !databases.is_empty()];
        (self.had_primary, self.seen) = (self.seen[1], [false; 2]);
        for server in namenodes {
            let key = ConnectionKey { server: *server, user: MONITOR, policy: self.policy };
            self.calls.call(key, HaRequest::GetServiceStatus, ctx);
        }
        for server in databases {
            self.sessions.push((ctx.connect::<MySql>(*server, MYSQL_PORT), *server));
        }
        serves
    }

    /// Whether a database server has answered in this round or the one before.
    pub(super) fn has_answered(&self, server: ProcessId) -> bool {
        self.answered.iter().any(|round| round.contains(&server))
    }

    /// Whether a database server has accepted writes in this round or the one before.
    pub(super) const fn has_primary(&self) -> bool {
        self.seen[1] || self.had_primary
    }

    /// `false`: the connection is not one of these.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        if self.calls.on_connection(conn, event, ctx) {
            while let Some(done) = self.calls.completed() {
                if let CallOutcome::Reply(HaResponse::Status(status)) = done.outcome {
                    self.sees(0, status.state == ServiceState::Active);
                }
            }
            return true;
        }
        let asked = self.sessions.iter().find(|(asked, _)| *asked == conn);
        let Some((_, server)) = asked.copied() else { return false };
        if let ConnEvent::Message(slot) = event {
            match ctx.take::<MySql>(slot) {
                Packet::Handshake => {
                    ctx.send::<MySql>(conn, Packet::Query(Statement::Status, 1));
                }
                Packet::Reply(Reply::Status(status)) => {
                    self.sees(1, status.writable);
                    self.answered[0].push(server);
                }
                Packet::Reply(_)
                | Packet::Query(..)
                | Packet::Dump { .. }
                | Packet::Event(_)
                | Packet::Diverged(_)
                | Packet::Standing(..)
                | Packet::Ack(_)
                | Packet::Backup(_) => {}
            }
        }
        true
    }

    pub(super) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        self.calls.on_timer(tag, ctx);
        while self.calls.completed().is_some() {}
    }

    pub(super) fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        self.calls.tag_name(tag)
    }
}
