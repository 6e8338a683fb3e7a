//! The query workload. A failed query is not retried; its thread moves on to the next operation.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::digest::hash;
use hadr_core::engine::process::{ConnEvent, Input, Process, Tag};
use hadr_core::engine::random::rng::{Purpose, below};
use hadr_core::history::{Action, ContentHash, HistoryEvent, OpId, Outcome, Position, SessionName};
use hadr_core::model::{Operation, Operations};
use hadr_hms::api::{HmsResponse, TableCalls, TableName, changed_table, object_of};

use super::api::{AUDIT_ENDED, SqlClientAdmin, SqlClientCommand, Statement};
use super::session::{Session, StatementResult};

const TABLE: Purpose = Purpose::named("sql-client/table");
/// Pre-existing databases that never change. First-time loads use a separate one, because each load
/// invalidates the coordinators' list of that database's tables.
const KNOWN: u32 = TableName::PREEXISTING + 1;
const NEW: u32 = TableName::PREEXISTING + 2;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum QueryTarget {
    /// Always scans the client's own table.
    Known,
    /// Scans a table that has never been loaded.
    New,
    /// Describes one of this many tables that another workload alters.
    Changed(u32),
}

impl QueryTarget {
    fn statement(self, op: OpId, ctx: &Ctx<'_>) -> Statement {
        let select = |database, key: u64| {
            let bytes = hash(&key.to_le_bytes()).to_le_bytes();
            let table = u32::from_le_bytes([bytes[0], bytes[1], bytes[2], bytes[3]]);
            Statement::Select(TableName { database, table })
        };
        match self {
            QueryTarget::Known => select(KNOWN, u64::from(ctx.me().0) << 32),
            QueryTarget::New => select(NEW, op.0),
            QueryTarget::Changed(tables) => {
                let index = below(ctx.random(TABLE, op.0).first(), u64::from(tables));
                Statement::Describe(changed_table(
                    u32::try_from(index).expect("the index is in range"),
                ))
            }
        }
    }
}

#[derive(Clone, Debug)]
struct Thread {
    session: Session,
    in_flight: Option<Operation>,
    /// The table last described.
    table: u32,
}

impl Thread {
    /// The scope of monotonic reads: one connection's view of one table.
    const fn session_name(&self, nth: usize) -> SessionName {
        SessionName((nth as u64) << 48 | self.session.count() << 32 | self.table as u64)
    }
}

#[derive(Clone)]
pub(super) struct SqlClient {
    target: QueryTarget,
    operations: Operations,
    threads: Vec<Thread>,
}

impl SqlClient {
    /// A thread for each session.
    pub(super) fn new(
        target: QueryTarget,
        operations: Operations,
        sessions: Vec<Session>,
    ) -> SqlClient {
        let threads =
            sessions.into_iter().map(|session| Thread { session, in_flight: None, table: 0 });
        SqlClient { target, operations, threads: threads.collect() }
    }

    fn query(&mut self, thread: usize, operation: Operation, ctx: &mut Ctx<'_>) {
        let op = operation.op;
        let statement = self.target.statement(op, ctx);
        if let Statement::Describe(table) = statement {
            self.threads[thread].table = table.table;
            let (object, content) = (object_of(table), ContentHash::default());
            ctx.record(HistoryEvent::Touched { op, object, action: Action::Read, content });
        }
        let thread = &mut self.threads[thread];
        thread.in_flight = Some(operation);
        thread.session.execute(statement, ctx);
    }
}

/// Classifies a query's result. Definitions are increasing numbers, so they identify the version
/// read.
fn outcome(result: &StatementResult, op: OpId, session: SessionName, ctx: &mut Ctx<'_>) -> Outcome {
    match result {
        Ok(Some(HmsResponse::Table(definition))) => {
            let (position, content) = (Position(*definition), ContentHash(*definition));
            ctx.record(HistoryEvent::Answered { op, session, position, content });
            Outcome::Served
        }
        Ok(None) => Outcome::Served,
        Ok(Some(_)) | Err(()) => Outcome::Failed,
    }
}

impl Process for SqlClient {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => self.operations.start(ctx),
            Input::Connection(conn, event) => {
                let mut threads = self.threads.iter_mut();
                let taken = threads.any(|thread| thread.session.on_event(conn, event, ctx));
                if let (false, ConnEvent::Message(slot)) = (taken, event) {
                    ctx.discard(slot);
                }
            }
            Input::Timer(Tag { kind: Operations::NEXT, arg }) => {
                let thread = usize::try_from(arg).expect("the tag holds a thread index");
                if let Some((thread, operation)) = self.operations.next(thread, ctx) {
                    self.query(thread, operation, ctx);
                }
            }
            Input::Timer(tag) => {
                self.threads.iter_mut().for_each(|thread| thread.session.on_timer(tag, ctx));
            }
            Input::Admin(slot) => match ctx.take::<SqlClientAdmin>(slot) {
                SqlClientCommand::StopLoad => self.operations.stop(),
                SqlClientCommand::Audit => {
                    ctx.record(HistoryEvent::Noted { name: AUDIT_ENDED, fields: [0; 4] });
                }
            },
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        for at in 0..self.threads.len() {
            let thread = &mut self.threads[at];
            let Some(result) = thread.session.take_result() else { continue };
            let Some(operation) = thread.in_flight.take() else { continue };
            let session = thread.session_name(at);
            let outcome = outcome(&result, operation.op, session, ctx);
            if let Some(next) = self.operations.ended(at, operation, outcome, ctx) {
                self.query(at, next, ctx);
            }
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        let mut threads = self.threads.iter();
        threads.find_map(|thread| thread.session.tag_name(tag)).unwrap_or(Operations::THINK_TIME)
    }
}
