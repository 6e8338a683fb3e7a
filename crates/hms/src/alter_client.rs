//! A workload in which each thread runs `ALTER TABLE` on its own table while another engine, such
//! as Impala, reads it.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{ConnEvent, Input, Process, Tag};
use hadr_core::history::{
    Action, ContentHash, HistoryEvent, ObjectName, Outcome, Position, SessionName,
};
use hadr_core::model::{Operation, Operations};

use super::api::{
    AUDIT_ENDED, HmsClientAdmin, HmsClientCommand, HmsRequest, HmsResponse, TableName,
};
use super::client::{CLIENT_TIMER_BASE, TableCalls};
use crate::client_lib::CallResult;

/// The name of the n-th altered table.
pub const fn changed_table(nth: u32) -> TableName {
    TableName { database: TableName::PREEXISTING, table: nth }
}

/// A table's object name in the history.
pub fn object_of(name: TableName) -> ObjectName {
    ObjectName(u64::from(name.database) << 32 | u64::from(name.table))
}

#[derive(Clone)]
struct Thread<C> {
    metastore: C,
    table: TableName,
    in_flight: Option<Operation>,
}

#[derive(Clone)]
pub(super) struct AlterClient<C> {
    operations: Operations,
    threads: Vec<Thread<C>>,
}

impl<C: TableCalls> AlterClient<C> {
    /// Creates one thread per element of `calls`, with tables numbered from `first`.
    pub(super) fn new(operations: Operations, first: u32, calls: Vec<C>) -> AlterClient<C> {
        let threads = (first..).map(changed_table).zip(calls);
        let threads =
            threads.map(|(table, metastore)| Thread { metastore, table, in_flight: None });
        AlterClient { operations, threads: threads.collect() }
    }

    fn alter(&mut self, thread: usize, operation: Operation, ctx: &mut Ctx<'_>) {
        let Thread { metastore, table, in_flight } = &mut self.threads[thread];
        let (op, object) = (operation.op, object_of(*table));
        *in_flight = Some(operation);
        // The operation ID serves as the table definition, so later definitions are greater.
        let content = ContentHash(op.0);
        ctx.record(HistoryEvent::Touched { op, object, action: Action::Write, content });
        metastore.call(HmsRequest::AlterTable(*table, op.0), ctx);
    }

    fn on_call_result(&mut self, thread: usize, result: &CallResult, ctx: &mut Ctx<'_>) {
        let Some(operation) = self.threads[thread].in_flight.take() else { return };
        let op = operation.op;
        let outcome = match result.reply {
            Some(HmsResponse::Done) => {
                // Threads are concurrent, so each has its own session.
                let session = SessionName((thread as u64) << 32 | u64::from(ctx.me().0));
                let (position, content) = (Position(op.0), ContentHash(op.0));
                ctx.record(HistoryEvent::Answered { op, session, position, content });
                Outcome::Served
            }
            _ if result.maybe_executed => Outcome::Unknown,
            _ => Outcome::Failed,
        };
        if let Some(next) = self.operations.ended(thread, operation, outcome, ctx) {
            self.alter(thread, next, ctx);
        }
    }
}

impl<C: TableCalls> Process for AlterClient<C> {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => self.operations.start(ctx),
            Input::Connection(conn, event) => {
                let mut threads = self.threads.iter_mut();
                let taken = threads.any(|thread| thread.metastore.on_connection(conn, event, ctx));
                if let (false, ConnEvent::Message(slot)) = (taken, event) {
                    ctx.discard(slot); // arrived on an abandoned connection
                }
            }
            Input::Timer(Tag { kind: Operations::NEXT, arg }) => {
                let thread = usize::try_from(arg).expect("the tag holds a thread index");
                if let Some((thread, operation)) = self.operations.next(thread, ctx) {
                    self.alter(thread, operation, ctx);
                }
            }
            Input::Timer(tag) => {
                let thread = ((tag.kind - CLIENT_TIMER_BASE) / C::TIMER_KINDS) as usize;
                self.threads[thread].metastore.on_timer(tag, ctx);
            }
            Input::Admin(slot) => match ctx.take::<HmsClientAdmin>(slot) {
                HmsClientCommand::Watch => {}
                HmsClientCommand::StopLoad => self.operations.stop(),
                // Nothing to audit: each change overwrites the previous one.
                HmsClientCommand::Audit => {
                    ctx.record(HistoryEvent::Noted { name: AUDIT_ENDED, fields: [0; 4] });
                }
            },
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        for thread in 0..self.threads.len() {
            while let Some(result) = self.threads[thread].metastore.ended() {
                self.on_call_result(thread, &result, ctx);
            }
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        let mut threads = self.threads.iter();
        match tag.kind {
            Operations::NEXT => Operations::THINK_TIME,
            _ => threads.find_map(|thread| thread.metastore.tag_name(tag)).unwrap_or("timer"),
        }
    }
}
