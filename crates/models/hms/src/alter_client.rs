//! A workload in which each thread runs `ALTER TABLE` on its own table while another engine, such
//! as Impala, reads it.
//!
//! The audit finds each table's last definition, and the runner traces it back to the earlier ones.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{ConnEvent, Input, Process, Tag};
use hadr_core::history::{
    Action, ContentHash, HistoryEvent, ObjectName, Outcome, Position, ServiceName, SessionName,
};
use hadr_core::model::{Operation, Operations};

use super::api::{
    AUDIT_ENDED, HmsClientAdmin, HmsClientCommand, HmsRequest, HmsResponse, TableName,
};
use super::client::{CLIENT_TIMER_BASE, TableCalls};
use crate::client_lib::CallResult;
use crate::write_trace;

/// The definition that the audit writes. No operation has this ID.
const SENTINEL: u64 = u64::MAX;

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
    /// The last definition that was acknowledged.
    acknowledged: u64,
}

#[derive(Clone)]
pub(super) struct AlterClient<C> {
    service: ServiceName,
    operations: Operations,
    /// The last one only audits, and has no table.
    threads: Vec<Thread<C>>,
    /// The thread whose table is being audited.
    audited: usize,
    /// The tables that have lost their last definition, and those that could not be read.
    missing: u64,
    unreadable: u64,
}

impl<C: TableCalls> AlterClient<C> {
    /// Creates one thread per element of `calls` but the last, with tables numbered from `first`.
    pub(super) fn new(
        service: ServiceName,
        operations: Operations,
        first: u32,
        calls: Vec<C>,
    ) -> AlterClient<C> {
        let threads = (first..).map(changed_table).zip(calls);
        let thread =
            |(table, metastore)| Thread { metastore, table, in_flight: None, acknowledged: 0 };
        let threads = threads.map(thread).collect();
        AlterClient { service, operations, threads, audited: 0, missing: 0, unreadable: 0 }
    }

    const fn auditor(&self) -> usize {
        self.threads.len() - 1
    }

    fn audit_table(&mut self, thread: usize, ctx: &mut Ctx<'_>) {
        self.audited = thread;
        let (table, auditor) = (self.threads[thread].table, self.auditor());
        if thread < auditor {
            return self.threads[auditor].metastore.call(HmsRequest::GetTable(table), ctx);
        }
        let fields = [auditor as u64 - self.unreadable, self.missing, self.unreadable, 0];
        ctx.record(HistoryEvent::Noted { name: AUDIT_ENDED, fields });
    }

    fn on_audit_result(&mut self, result: &CallResult, ctx: &mut Ctx<'_>) {
        let Thread { table, acknowledged, .. } = self.threads[self.audited];
        let found = match result.reply {
            // A deposed server also answers reads, so only a write proves that changes are missing.
            Some(HmsResponse::Table(definition)) if definition < acknowledged => {
                self.missing += 1;
                let (auditor, request) = (self.auditor(), HmsRequest::AlterTable(table, SENTINEL));
                return self.threads[auditor].metastore.call(request, ctx);
            }
            Some(HmsResponse::Table(definition)) => Some(definition),
            Some(HmsResponse::Done) => Some(SENTINEL),
            _ => None,
        };
        match found {
            Some(definition) => {
                let fields = [object_of(table).0, definition, self.service.0.into()];
                write_trace::record(write_trace::FINAL_VALUE, fields, ctx);
            }
            None => self.unreadable += 1,
        }
        self.audit_table(self.audited + 1, ctx);
    }

    fn alter(&mut self, thread: usize, operation: Operation, ctx: &mut Ctx<'_>) {
        let Thread { metastore, table, in_flight, .. } = &mut self.threads[thread];
        let (op, object) = (operation.op, object_of(*table));
        *in_flight = Some(operation);
        // The operation ID serves as the table definition, so later definitions are greater.
        let content = ContentHash(op.0);
        ctx.record(HistoryEvent::Touched { op, object, action: Action::Write, content });
        metastore.call(HmsRequest::AlterTable(*table, op.0), ctx);
    }

    fn on_call_result(&mut self, thread: usize, result: &CallResult, ctx: &mut Ctx<'_>) {
        if thread == self.auditor() {
            return self.on_audit_result(result, ctx);
        }
        let Some(operation) = self.threads[thread].in_flight.take() else { return };
        let op = operation.op;
        let outcome = match result.reply {
            Some(HmsResponse::Done) => {
                // Threads are concurrent, so each has its own session.
                let session = SessionName((thread as u64) << 32 | u64::from(ctx.me().0));
                let (position, content) = (Position(op.0), ContentHash(op.0));
                ctx.record(HistoryEvent::Answered { op, session, position, content });
                let Thread { table, acknowledged, .. } = &mut self.threads[thread];
                *acknowledged = op.0;
                write_trace::record(write_trace::ACKNOWLEDGED, [object_of(*table).0, op.0, 0], ctx);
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
                HmsClientCommand::Audit => self.audit_table(0, ctx),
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
