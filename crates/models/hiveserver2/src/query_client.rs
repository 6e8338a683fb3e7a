//! The query workload. A failed query is not repeated.

use hadr_core::engine::{ConnEvent, Ctx, Input, Process, Tag};
use hadr_core::history::{HistoryEvent, Outcome};
use hadr_core::model::{Operation, Operations};
use hadr_hms::api::{
    AUDIT_ENDED, HmsClientAdmin, HmsClientCommand, HmsResponse, TableCalls, TableName,
};

use crate::jdbc::HiveConnection;
use crate::wire::Statement;

/// A table that exists before the run and that no workload changes.
const TABLE: TableName = TableName { database: TableName::PREEXISTING + 1, table: 0 };

#[derive(Clone)]
pub(crate) struct QueryClient {
    operations: Operations,
    connections: Vec<HiveConnection>,
    in_flight: Vec<Option<Operation>>,
}

impl QueryClient {
    pub(crate) fn new(operations: Operations, connections: Vec<HiveConnection>) -> QueryClient {
        QueryClient { operations, in_flight: vec![None; connections.len()], connections }
    }

    fn begin(&mut self, thread: usize, operation: Operation, ctx: &mut Ctx<'_>) {
        self.in_flight[thread] = Some(operation);
        self.connections[thread].execute(Statement::Select(TABLE), ctx);
    }
}

impl Process for QueryClient {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => self.operations.start(ctx),
            Input::Connection(conn, event) => {
                let is_known =
                    self.connections.iter_mut().any(|own| own.on_connection(conn, event, ctx));
                if let (false, ConnEvent::Message(slot)) = (is_known, event) {
                    ctx.discard(slot);
                }
            }
            Input::Timer(Tag { kind: Operations::NEXT, arg }) => {
                let thread = usize::try_from(arg).expect("the tag holds a thread index");
                if let Some((thread, operation)) = self.operations.next(thread, ctx) {
                    self.begin(thread, operation, ctx);
                }
            }
            Input::Timer(tag) => {
                let thread =
                    (tag.kind - HiveConnection::base_kind(0)) / HiveConnection::TIMER_KINDS;
                self.connections[thread as usize].on_timer(tag, ctx);
            }
            Input::Admin(slot) => match ctx.take::<HmsClientAdmin>(slot) {
                HmsClientCommand::StopLoad => self.operations.stop(),
                HmsClientCommand::Audit => {
                    ctx.record(HistoryEvent::Noted { name: AUDIT_ENDED, fields: [0; 4] })
                }
                HmsClientCommand::Watch => {}
            },
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        for thread in 0..self.connections.len() {
            while let Some(result) = self.connections[thread].ended()
                && let Some(operation) = self.in_flight[thread].take()
            {
                let outcome = if matches!(result.reply, Some(HmsResponse::Table(_))) {
                    Outcome::Served
                } else {
                    Outcome::Failed
                };
                if let Some(next) = self.operations.ended(thread, operation, outcome, ctx) {
                    self.begin(thread, next, ctx);
                }
            }
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        self.connections.iter().find_map(|own| own.tag_name(tag)).unwrap_or(Operations::THINK_TIME)
    }
}
