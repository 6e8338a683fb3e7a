//! Executes Metastore calls on Kudu or HBase.
//!
//! Only the store's client retries. `HBaseStore` reports its failure as a `MetaException` without a
//! JDO cause, which `RetryingHMSHandler` passes on. Nothing undoes a row that is already written.

use std::collections::VecDeque;

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Tag;
use hadr_core::engine::time::SimDuration;
use hadr_core::history::{HistoryEvent, ResourceName};

use super::client::StoreClient;
use super::schema::event_id;
use super::steps::{self, Operation, Row, Step};
use crate::action_checks::CallChecks;
use crate::api::{HmsRequest, HmsResponse};
use crate::bugs::Rules;
use crate::handler::TABLE_ROW_WRITTEN;

#[derive(Clone)]
struct Call<W> {
    caller: W,
    request: HmsRequest,
    /// Whether it holds this Metastore's lock on appending events.
    is_appending: bool,
    checks: CallChecks,
}

/// Handler threads that share one client of the store. `W` identifies a caller.
#[derive(Clone)]
pub(crate) struct RowHandler<W> {
    pub(crate) store: StoreClient,
    call_work: SimDuration,
    /// The event ID sequence's name in the history.
    events: ResourceName,
    rules: Rules,
    /// The tag kind that ends a call's CPU time. Those of `store` follow it.
    base_kind: u32,
    /// Calls that are using the CPU, by number.
    starting: OrdMap<u64, Call<W>>,
    last_call: u64,
    /// Calls that wait for the store, by operation number.
    running: OrdMap<u64, (Call<W>, Operation)>,
    last_operation: u64,
    /// The highest event ID seen.
    last_event: u64,
    /// Calls that wait to append their event, or `None` if no call is appending. Without this
    /// lock, all threads would compete for one ID.
    append_queue: Option<VecDeque<Call<W>>>,
    responses: VecDeque<(W, HmsResponse)>,
}

impl<W> RowHandler<W> {
    pub(crate) const fn new(
        store: StoreClient,
        call_work: SimDuration,
        events: ResourceName,
        rules: Rules,
        base_kind: u32,
    ) -> RowHandler<W> {
        RowHandler {
            store,
            call_work,
            events,
            rules,
            base_kind,
            starting: OrdMap::new(),
            last_call: 0,
            running: OrdMap::new(),
            last_operation: 0,
            last_event: 0,
            append_queue: None,
            responses: VecDeque::new(),
        }
    }

    pub(crate) fn call(&mut self, caller: W, request: HmsRequest, ctx: &mut Ctx<'_>) {
        ctx.work(self.call_work);
        let call = Call { caller, request, is_appending: false, checks: CallChecks::default() };
        self.last_call += 1;
        self.starting.insert(self.last_call, call);
        // The HBase client's ZooKeeper session cannot be used after work in the same step.
        ctx.arm(SimDuration::ZERO, Tag::with(self.base_kind, self.last_call));
    }

    pub(crate) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        if tag.kind != self.base_kind {
            return self.store.on_timer(tag, ctx);
        }
        let call = self.starting.remove(&tag.arg).expect("the call is starting");
        let step = steps::begin(call.request, self.last_event);
        self.advance(call, step, ctx);
    }

    pub(crate) fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        if tag.kind == self.base_kind { Some("work") } else { self.store.tag_name(tag) }
    }

    /// Takes the next completed response and its caller.
    pub(crate) fn poll_response(&mut self) -> Option<(W, HmsResponse)> {
        self.responses.pop_front()
    }

    /// Handles one finished operation. Returns `false` if there was none.
    pub(crate) fn poll_store(&mut self, ctx: &mut Ctx<'_>) -> bool {
        let Some((number, result)) = self.store.poll(ctx) else { return false };
        let (mut call, operation) = self.running.remove(&number).expect("the call is running");
        let step = match result {
            Ok(rows) => self.on_rows(&mut call, operation, &rows, ctx),
            Err(error) => {
                ctx.log_error(format_args!("MetaException: {error}"));
                ctx.require_polls(); // they may fail too, or find an event that was not confirmed
                Step::Respond(HmsResponse::MetaException)
            }
        };
        self.advance(call, step, ctx);
        true
    }

    fn on_rows(
        &mut self,
        call: &mut Call<W>,
        operation: Operation,
        rows: &[Row],
        ctx: &mut Ctx<'_>,
    ) -> Step {
        if let Operation::Get(_) = operation {
            crate::write_trace::on_table_read(call.request, rows.first().map(|row| row.1), ctx);
        }
        let mut seen = rows.last().and_then(|(key, _)| event_id(*key));
        if let (Operation::Put((key, _)) | Operation::Insert((key, _)), []) = (operation, rows) {
            seen = event_id(key);
            call.checks.on_row_written(seen.is_some());
            if let Some(number) = seen {
                ctx.record(HistoryEvent::Issued { resource: self.events, among: 0, number });
                ctx.require_polls();
            }
        }
        self.last_event = self.last_event.max(seen.unwrap_or(0));
        steps::on_rows(call.request, operation, rows, self.last_event)
    }

    fn advance(&mut self, call: Call<W>, step: Step, ctx: &mut Ctx<'_>) {
        match step {
            Step::Run(operation) => {
                let sent = match (operation, self.rules.locks_sequence) {
                    (Operation::Insert(row), false) => Operation::Put(row),
                    (_, _) => operation,
                };
                self.last_operation += 1;
                self.store.call(self.last_operation, sent, ctx);
                self.running.insert(self.last_operation, (call, operation));
            }
            Step::LogEvent => {
                ctx.tracepoint(TABLE_ROW_WRITTEN.tracepoint());
                let is_free = self.append_queue.is_none();
                self.append_queue.get_or_insert_default().push_back(call);
                if is_free {
                    self.append_next(ctx);
                }
            }
            Step::Respond(response) => {
                ctx.check(call.checks.on_response(call.request, &response));
                self.responses.push_back((call.caller, response));
                if call.is_appending {
                    self.append_next(ctx);
                }
            }
        }
    }

    fn append_next(&mut self, ctx: &mut Ctx<'_>) {
        let Some(call) = self.append_queue.as_mut().and_then(VecDeque::pop_front) else {
            return self.append_queue = None;
        };
        self.advance(Call { is_appending: true, ..call }, steps::read_log(self.last_event), ctx);
    }
}
