//! Client: threads that query.
//!
//! Here: queries as operations, which tables they need, what an answer says of one.
//! Never here: connections (`session`), which address (`clients`).
//! Modelled on: users who ask again at their next turn.

use super::api::{AUDIT_ENDED, SqlClientAdmin, SqlClientCommand, Statement};
use super::session::{Ended, Session};
use crate::engine::ctx::Ctx;
use crate::engine::dice::{Purpose, below};
use crate::engine::digest::hash;
use crate::engine::process::{ConnEvent, Input, Process, Tag};
use crate::history::{Action, ContentHash, Fact, OpId, Outcome, Position, SessionName};
use crate::systems::hms::api::{HmsResponse, TableCalls, TableName, changed_table, object_of};
use crate::systems::{Operation, Operations};

const TABLE: Purpose = Purpose::named("sql-client/table");
/// Databases that were there before the run, and that nobody changes. Tables that are loaded for
/// the first time have one of their own: coordinators forget the names of all tables in it.
const KNOWN: u32 = TableName::STOCK + 1;
const NEW: u32 = TableName::STOCK + 2;

/// What queries are about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum About {
    /// Rows of the client's own table, always the same.
    Known,
    /// Rows of a table that nobody has asked for.
    New,
    /// Definitions of tables, so many, that others change.
    Changed(u32),
}

impl About {
    fn statement(self, op: OpId, ctx: &Ctx<'_>) -> Statement {
        let of = |database, word: u64| {
            let bytes = hash(&word.to_le_bytes()).to_le_bytes();
            let table = u32::from_le_bytes([bytes[0], bytes[1], bytes[2], bytes[3]]);
            Statement::Select(TableName { database, table })
        };
        match self {
            About::Known => of(KNOWN, u64::from(ctx.me().0) << 32),
            About::New => of(NEW, op.0),
            About::Changed(tables) => {
                let drawn = below(ctx.dice(TABLE, op.0).first(), u64::from(tables));
                Statement::Describe(changed_table(u32::try_from(drawn).expect("one of them")))
            }
        }
    }
}

#[derive(Clone, Debug)]
struct Thread {
    session: Session,
    doing: Option<Operation>,
    /// The last table that it has asked for.
    table: u32,
}

impl Thread {
    /// What must not go back: a connection's view of one table.
    const fn session_name(&self, nth: usize) -> SessionName {
        SessionName((nth as u64) << 48 | self.session.count() << 32 | self.table as u64)
    }
}

/// A client process.
#[derive(Clone)]
pub(super) struct SqlClient {
    about: About,
    operations: Operations,
    threads: Vec<Thread>,
}

impl SqlClient {
    /// A thread for each session.
    pub(super) fn new(about: About, operations: Operations, sessions: Vec<Session>) -> SqlClient {
        let threads = sessions.into_iter().map(|session| Thread { session, doing: None, table: 0 });
        SqlClient { about, operations, threads: threads.collect() }
    }

    fn query(&mut self, thread: usize, operation: Operation, ctx: &mut Ctx<'_>) {
        let op = operation.op;
        let statement = self.about.statement(op, ctx);
        if let Statement::Describe(table) = statement {
            self.threads[thread].table = table.table;
            let (object, content) = (object_of(table), ContentHash::default());
            ctx.note(Fact::Touched { op, object, action: Action::Read, content });
        }
        let thread = &mut self.threads[thread];
        thread.doing = Some(operation);
        thread.session.execute(statement, ctx);
    }
}

/// How a query ended. Definitions are numbers that grow, and so tell which state was read.
fn outcome(ended: &Ended, op: OpId, session: SessionName, ctx: &mut Ctx<'_>) -> Outcome {
    match ended {
        Ok(Some(HmsResponse::Table(definition))) => {
            let (position, content) = (Position(*definition), ContentHash(*definition));
            ctx.note(Fact::Answered { op, session, position, content });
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
                let thread = usize::try_from(arg).expect("a thread");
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
                    ctx.note(Fact::Noted { name: AUDIT_ENDED, fields: [0; 4] });
                }
            },
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        for at in 0..self.threads.len() {
            let thread = &mut self.threads[at];
            let Some(ended) = thread.session.take_ended() else { continue };
            let Some(operation) = thread.doing.take() else { continue };
            let session = thread.session_name(at);
            let outcome = outcome(&ended, operation.op, session, ctx);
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
