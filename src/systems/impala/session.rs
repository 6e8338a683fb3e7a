//! Session: a client's connection to a coordinator, one statement at a time.
//!
//! Here: opening it, numbering statements, asking whether one still runs.
//! Never here: which address, what a failure means for whoever asks.
//! Modelled on: a JDBC client of HiveServer2's protocol: one host in its URL, no time-out, and no
//! statement is repeated.
//! Left out: that nobody polls while a statement is planned.

use super::api::{HS2_PORT, ImpalaHiveServer2, Sql, Statement};
use crate::clients::metastore::Called;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Tag, Timer};
use crate::engine::time::SimDuration;
use crate::systems::hms::api::{HmsRequest, HmsResponse, TableCalls};

/// impala-shell's longest pause. By a poll a client notices that its coordinator's host is gone.
const POLL: SimDuration = SimDuration::from_secs(1);

/// How a statement ended. `Err`: an error, or no connection.
pub(super) type Ended = Result<Option<HmsResponse>, ()>;

/// The connection.
#[derive(Clone, Debug)]
pub(super) struct Session {
    server: ProcessId,
    count: u64,
    conn: Option<Conn>,
    is_open: bool,
    asked: Option<Statement>,
    number: u32,
    ended: Option<Ended>,
    poll: (Tag, Timer),
}

impl Session {
    pub(super) fn new((server, thread): (ProcessId, u32)) -> Session {
        Session {
            server,
            count: 0,
            conn: None,
            is_open: false,
            asked: None,
            number: 0,
            ended: None,
            poll: (Tag::new(Session::base_kind(thread)), Timer::NONE),
        }
    }

    /// How many connections there were: each is a session of its own.
    pub(super) const fn count(&self) -> u64 {
        self.count
    }

    pub(super) fn execute(&mut self, statement: Statement, ctx: &mut Ctx<'_>) {
        self.number += 1;
        self.asked = Some(statement);
        self.send(ctx);
    }

    fn send(&mut self, ctx: &mut Ctx<'_>) {
        match (self.conn, self.asked) {
            (None, _) => {
                self.count += 1;
                self.conn = Some(ctx.connect::<ImpalaHiveServer2>(self.server, HS2_PORT));
            }
            (Some(conn), Some(statement)) if self.is_open => {
                ctx.send::<ImpalaHiveServer2>(conn, Sql::Execute(self.number, statement));
                self.poll_later(ctx);
            }
            _ => {}
        }
    }

    fn poll_later(&mut self, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.poll.1);
        if self.asked.is_some() {
            self.poll.1 = ctx.arm(POLL, self.poll.0);
        }
    }

    fn end(&mut self, ended: Ended, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.poll.1);
        if self.asked.take().is_some() {
            self.ended = Some(ended);
        }
    }

    /// The statement that has ended.
    pub(super) const fn take_ended(&mut self) -> Option<Ended> {
        self.ended.take()
    }

    /// `false`: the connection is not this one.
    pub(super) fn on_event(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        if self.conn != Some(conn) {
            return false;
        }
        match event {
            ConnEvent::Connected => {
                self.is_open = true;
                self.send(ctx);
            }
            ConnEvent::Message(slot) => match ctx.take::<ImpalaHiveServer2>(slot) {
                Sql::Done(_, said) => self.end(Ok(said), ctx),
                Sql::Running => self.poll_later(ctx),
                Sql::Failed(_) | Sql::Execute(..) | Sql::Poll => self.end(Err(()), ctx),
            },
            ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                (self.conn, self.is_open) = (None, false);
                self.end(Err(()), ctx);
            }
        }
        true
    }
}

impl TableCalls for Session {
    fn call(&mut self, request: HmsRequest, ctx: &mut Ctx<'_>) {
        if let HmsRequest::GetTable(name) = request {
            return self.execute(Statement::Describe(name), ctx);
        }
        self.execute(Statement::Ddl(request), ctx);
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        self.on_event(conn, event, ctx)
    }

    fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        if let Some(conn) = self.conn.filter(|_| tag == self.poll.0) {
            ctx.send::<ImpalaHiveServer2>(conn, Sql::Poll);
        }
    }

    fn ended(&mut self) -> Option<Called> {
        self.take_ended().map(called)
    }

    fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        (tag == self.poll.0).then_some("status poll")
    }
}

/// The same, as a client of the Metastore hears it.
pub(super) fn called(ended: Ended) -> Called {
    // An error does not say how far the statement came.
    let reply = ended.ok().flatten();
    Called { maybe_executed: reply.is_none(), reply }
}
