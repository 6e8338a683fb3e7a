//! A client's connection to a coordinator, running one statement at a time.
//!
//! Models a HiveServer2 JDBC client with one host in its URL, no timeout and no retries. Unlike a
//! real client, it also polls during planning.

use std::collections::VecDeque;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Tag, Timer};
use hadr_core::engine::time::SimDuration;
use hadr_hms::api::{HmsRequest, HmsResponse, TableCalls};
use hadr_hms::client_lib::CallResult;

use super::api::{HS2_PORT, ImpalaHiveServer2, Sql, Statement};

/// impala-shell's longest poll interval. Polling is how a client detects the loss of its
/// coordinator's host.
const POLL_INTERVAL: SimDuration = SimDuration::from_secs(1);

/// `Err` means a statement error or a failed connection.
pub(super) type StatementResult = Result<Option<HmsResponse>, ()>;

#[derive(Clone, Debug)]
pub(super) struct Session {
    server: ProcessId,
    /// The coordinators to use in turn after a connection fails. Usually there are none.
    others: VecDeque<ProcessId>,
    count: u64,
    conn: Option<Conn>,
    is_open: bool,
    pending: Option<Statement>,
    number: u32,
    result: Option<StatementResult>,
    poll: (Tag, Timer),
}

impl Session {
    pub(super) fn new(thread: u32, server: ProcessId, others: VecDeque<ProcessId>) -> Session {
        Session {
            server,
            others,
            count: 0,
            conn: None,
            is_open: false,
            pending: None,
            number: 0,
            result: None,
            poll: (Tag::new(Session::base_kind(thread)), Timer::NONE),
        }
    }

    /// The number of connections opened. Each is a separate session.
    pub(super) const fn count(&self) -> u64 {
        self.count
    }

    pub(super) fn execute(&mut self, statement: Statement, ctx: &mut Ctx<'_>) {
        self.number += 1;
        self.pending = Some(statement);
        self.send(ctx);
    }

    fn send(&mut self, ctx: &mut Ctx<'_>) {
        match (self.conn, self.pending) {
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
        if self.pending.is_some() {
            self.poll.1 = ctx.arm(POLL_INTERVAL, self.poll.0);
        }
    }

    fn end(&mut self, result: StatementResult, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.poll.1);
        if self.pending.take().is_some() {
            self.result = Some(result);
        }
    }

    pub(super) const fn take_result(&mut self) -> Option<StatementResult> {
        self.result.take()
    }

    /// Returns `false` for an unrelated connection.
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
                Sql::Done(_, response) => {
                    if let Some(exception) = response.as_ref().and_then(HmsResponse::exception) {
                        ctx.log_call_error(self.server, exception);
                    }
                    self.end(Ok(response), ctx);
                }
                Sql::Running => self.poll_later(ctx),
                Sql::Failed(_) | Sql::Execute(..) | Sql::Poll => {
                    ctx.log_error("the statement was aborted");
                    self.end(Err(()), ctx);
                }
            },
            ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                if self.pending.is_some() {
                    let error = format_args!("TTransportException: {}", event.error_message());
                    ctx.log_call_error(self.server, error);
                }
                (self.conn, self.is_open) = (None, false);
                if let Some(next) = self.others.pop_front() {
                    self.others.push_back(std::mem::replace(&mut self.server, next));
                }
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

    fn ended(&mut self) -> Option<CallResult> {
        self.take_result().map(to_call_result)
    }

    fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        (tag == self.poll.0).then_some("status poll")
    }
}

/// Converts a statement's result to that of a Metastore call.
pub(super) fn to_call_result(result: StatementResult) -> CallResult {
    // A failed statement may still have taken effect.
    let reply = result.ok().flatten();
    CallResult { maybe_executed: reply.is_none(), reply }
}
