//! A workload that creates tables, reads them back and audits them at the end of the run.
//!
//! Each thread has its own `RetryingMetaStoreClient`, like the clients used for calibration.

use hadr_core::collections::OrdSet;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{Conn, ConnEvent, Input, Process, Tag, Timer};
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::history::{HistoryEvent, OpId, Outcome, ServiceName};
use hadr_core::model::{Operation, Operations};
use hadr_core::mutation;

use super::api::{
    AUDIT_ENDED, HmsClientAdmin, HmsClientCommand, HmsRequest, HmsResponse, TableName,
};
use crate::client_lib::{CallResult, MetaStoreClient};

/// The first timer kind of the threads. Each uses [`TableCalls::TIMER_KINDS`] kinds.
pub(super) const CLIENT_TIMER_BASE: u32 = 0x10;
const COUNT_BITS: u32 = 32;

#[derive(Clone, Copy, Debug)]
enum ThreadState {
    /// Checking the watched table before running this operation.
    CheckWatched(Operation),
    Create(Operation),
    ReadBack(Operation),
    Audit,
    /// Creating the audit's sentinel table, before resuming at this position.
    CreateSentinel(u64),
}

/// A thread's access to the Metastore, either direct or through another service.
pub trait TableCalls: Clone + Send + 'static {
    /// Tag kinds that belong to each thread.
    const TIMER_KINDS: u32 = MetaStoreClient::TIMER_KINDS;
    /// Whether notification events can be fetched.
    const TELLS_EVENTS: bool = false;
    /// The first of the tag kinds of a thread.
    fn base_kind(thread: u32) -> u32 {
        CLIENT_TIMER_BASE + thread * Self::TIMER_KINDS
    }
    /// Starts a call. Only one may be in flight.
    fn call(&mut self, request: HmsRequest, ctx: &mut Ctx<'_>);
    /// Makes the next call use a new Metastore session, if this client owns one. Call it only
    /// between calls.
    fn end_session(&mut self, _ctx: &mut Ctx<'_>) {}
    /// Returns `false` if the connection does not belong to this client.
    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool;
    fn on_timer(&mut self, _tag: Tag, _ctx: &mut Ctx<'_>) {}
    /// Takes the result of a finished call.
    fn ended(&mut self) -> Option<CallResult>;
    /// The name of one of its timers.
    fn tag_name(&self, _tag: Tag) -> Option<&'static str> {
        None
    }
}

impl TableCalls for MetaStoreClient {
    const TELLS_EVENTS: bool = true;

    fn call(&mut self, request: HmsRequest, ctx: &mut Ctx<'_>) {
        self.call(request, ctx);
    }

    fn end_session(&mut self, ctx: &mut Ctx<'_>) {
        self.end_session(ctx);
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        self.on_connection(conn, event, ctx)
    }

    fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        self.on_timer(tag, ctx);
    }

    fn ended(&mut self) -> Option<CallResult> {
        self.ended()
    }

    fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        self.tag_name(tag)
    }
}

const AUDIT: u32 = 1;
/// How long the audit waits for a free thread: enough for a slow statement, but not for a hung one.
const AUDIT_START_TIMEOUT: SimDuration = SimDuration::from_secs(30);
/// A table that the audit creates and that sorts last. Stale or deposed servers also answer reads,
/// so only a listing that includes it proves that a table is missing.
const SENTINEL: u32 = u32::MAX;
/// Maximum reads of a last page that lacks the sentinel. Behind a load balancer, each may reach a
/// different server.
const STALE_READS_MAX: u32 = 8;

/// A table that may have been damaged.
#[derive(Clone, Copy, Debug)]
struct Watched {
    name: TableName,
    since: Monotonic,
    was_missing: bool,
}

#[derive(Clone)]
struct Thread<C> {
    metastore: C,
    state: Option<ThreadState>,
}

/// A client process that creates and audits tables.
#[derive(Clone)]
pub struct TableClient<C> {
    service: ServiceName,
    operations: Operations,
    threads: Vec<Thread<C>>,
    acknowledged: OrdSet<u32>,
    watched: Option<Watched>,
    /// The timeout of an audit that is waiting for a free thread.
    audit: Option<Timer>,
    absent: u64,
    present: u64,
    /// Tables that the audit has listed.
    tables: OrdSet<u32>,
    /// Tables that have a notification event. `None` until events are read.
    events: Option<OrdSet<u32>>,
    /// Tables created during the audit, which may appear only partially.
    concurrent: OrdSet<u32>,
    /// Start of the page being read.
    page: u64,
    /// Pages rejected as possibly stale.
    stale_reads: u32,
    /// The audit has already replaced a failing session.
    has_new_session: bool,
}

#[expect(clippy::cast_possible_truncation, reason = "splits a u64 into two halves")]
const fn name_of(op: OpId) -> TableName {
    TableName { database: (op.0 >> COUNT_BITS) as u32, table: op.0 as u32 }
}

fn op_of(name: TableName) -> OpId {
    OpId(u64::from(name.database) << COUNT_BITS | u64::from(name.table))
}

impl<C: TableCalls> TableClient<C> {
    /// A client process with a thread for each of `calls`.
    pub fn new(service: ServiceName, operations: Operations, calls: Vec<C>) -> TableClient<C> {
        let threads = calls.into_iter().map(|metastore| Thread { metastore, state: None });
        TableClient {
            service,
            operations,
            threads: threads.collect(),
            acknowledged: OrdSet::new(),
            watched: None,
            audit: None,
            absent: 0,
            present: 0,
            tables: OrdSet::new(),
            events: None,
            concurrent: OrdSet::new(),
            page: 0,
            stale_reads: 0,
            has_new_session: false,
        }
    }

    fn begin(&mut self, thread: usize, operation: Operation, ctx: &mut Ctx<'_>) {
        let Some(Watched { name, .. }) = self.watched else {
            return self.create(thread, operation, ctx);
        };
        let thread = &mut self.threads[thread];
        thread.state = Some(ThreadState::CheckWatched(operation));
        thread.metastore.call(HmsRequest::GetTable(name), ctx);
    }

    fn on_watch_reply(&mut self, reply: &HmsResponse, ctx: &mut Ctx<'_>) {
        let is_present = matches!(reply, HmsResponse::Table(_));
        if let Some(restored) = self.watched.take_if(|watched| watched.was_missing && is_present) {
            let after = ctx.now().monotonic.since(restored.since);
            ctx.record(HistoryEvent::Repaired { service: self.service, after });
        } else if let Some(watched) = &mut self.watched {
            watched.was_missing |= *reply == HmsResponse::NoSuchObject;
        }
    }

    fn create(&mut self, thread: usize, operation: Operation, ctx: &mut Ctx<'_>) {
        if self.is_auditing() {
            self.concurrent.insert(name_of(operation.op).table);
        }
        let thread = &mut self.threads[thread];
        thread.state = Some(ThreadState::Create(operation));
        let (name, content) = (name_of(operation.op), Operations::content_of(operation.op).0);
        thread.metastore.call(HmsRequest::CreateTable(name, content), ctx);
    }

    fn on_call_result(&mut self, thread: usize, result: CallResult, ctx: &mut Ctx<'_>) {
        let Some(state) = self.threads[thread].state.take() else { return };
        match state {
            ThreadState::CheckWatched(operation) => {
                result.reply.iter().for_each(|reply| self.on_watch_reply(reply, ctx));
                self.create(thread, operation, ctx);
            }
            ThreadState::Create(operation) if result.reply == Some(HmsResponse::Done) => {
                let at = &mut self.threads[thread];
                at.state = Some(ThreadState::ReadBack(operation));
                at.metastore.call(HmsRequest::GetTable(name_of(operation.op)), ctx);
            }
            ThreadState::Create(operation) => {
                let outcome = match result.maybe_executed {
                    true => Outcome::Unknown,
                    false => Outcome::Failed,
                };
                self.finish_operation(thread, operation, outcome, ctx);
            }
            ThreadState::ReadBack(operation) => {
                let found = result.reply
                    == Some(HmsResponse::Table(Operations::content_of(operation.op).0));
                let outcome = if found { Outcome::Served } else { Outcome::Unknown };
                // A running audit may have passed this table's page, and need not find the write.
                if found && !self.is_auditing() {
                    self.acknowledged.insert(name_of(operation.op).table);
                }
                self.finish_operation(thread, operation, outcome, ctx);
            }
            // A stuck session is an outage, but must not prevent measuring data loss.
            ThreadState::Audit
                if result.reply == Some(HmsResponse::MetaException) && !self.has_new_session =>
            {
                self.has_new_session = true;
                let free = self.threads.iter_mut().filter(|thread| thread.state.is_none());
                free.for_each(|thread| thread.metastore.end_session(ctx));
                self.read_page(self.page, ctx);
            }
            ThreadState::Audit => self.on_page(result.reply, ctx),
            // the listing shows whether it was created
            ThreadState::CreateSentinel(from) => self.read_page(from, ctx),
        }
    }

    fn finish_operation(
        &mut self,
        thread: usize,
        operation: Operation,
        outcome: Outcome,
        ctx: &mut Ctx<'_>,
    ) {
        if let Some(next) = self.operations.ended(thread, operation, outcome, ctx) {
            self.begin(thread, next, ctx);
        } else if let Some(audit) = self.audit.take() {
            ctx.cancel(audit);
            self.read_page(0, ctx);
        }
    }

    fn begin_audit(&mut self, ctx: &mut Ctx<'_>) {
        // The runner lists the writes from before this client's last start.
        self.acknowledged
            .extend(ctx.files("earlier-write").iter().map(|file| name_of(OpId(file.1)).table));

        if self.acknowledged.is_empty() {
            self.end_audit(ctx);
        } else if self.threads.iter().all(|thread| thread.state.is_some()) {
            self.audit = Some(ctx.arm(AUDIT_START_TIMEOUT, Tag::new(AUDIT)));
        } else {
            self.read_page(0, ctx);
        }
    }

    fn is_auditing(&self) -> bool {
        self.threads.iter().any(|thread| {
            matches!(thread.state, Some(ThreadState::Audit | ThreadState::CreateSentinel(_)))
        })
    }

    /// Requests the page that starts at table `from`, or after event `from`.
    fn read_page(&mut self, from: u64, ctx: &mut Ctx<'_>) {
        for thread in &self.threads {
            if let Some(ThreadState::Create(operation)) = thread.state {
                self.concurrent.insert(name_of(operation.op).table);
            }
        }
        let free = self.threads.iter_mut().find(|thread| thread.state.is_none());
        let Some(thread) = free else { return self.end_audit(ctx) };
        (thread.state, self.page) = (Some(ThreadState::Audit), from);
        let request = match self.events {
            None => {
                let table = u32::try_from(from).unwrap_or(u32::MAX);
                HmsRequest::GetTables(TableName { database: ctx.me().0, table })
            }
            Some(_) => HmsRequest::GetEvents(from),
        };
        thread.metastore.call(request, ctx);
    }

    /// Handles a last page that lacks both an expected entry and the sentinel: creates the sentinel
    /// and reads the page again.
    fn retry_stale_page(&mut self, ctx: &mut Ctx<'_>) {
        self.stale_reads += 1;
        let free = self.threads.iter_mut().find(|thread| thread.state.is_none());
        match (self.stale_reads, free) {
            (1, Some(thread)) => {
                thread.state = Some(ThreadState::CreateSentinel(self.page));
                let op = op_of(TableName { database: ctx.me().0, table: SENTINEL });
                let request = HmsRequest::CreateTable(name_of(op), Operations::content_of(op).0);
                thread.metastore.call(request, ctx);
            }
            (..STALE_READS_MAX, _) => self.read_page(self.page, ctx),
            _ => self.abort_audit(ctx),
        }
    }

    fn abort_audit(&mut self, ctx: &mut Ctx<'_>) {
        self.tables.clear();
        self.end_audit(ctx);
    }

    fn end_audit(&mut self, ctx: &mut Ctx<'_>) {
        // Tables that no response covered count as unreadable.
        let unread = std::mem::take(&mut self.acknowledged).len() as u64;
        let (tables, events) =
            (std::mem::take(&mut self.tables), self.events.take().unwrap_or_default());
        let partial: Vec<u32> = match C::TELLS_EVENTS {
            true => tables.difference(&events).copied().collect(),
            false => Vec::new(),
        };
        for table in &partial {
            let op = op_of(TableName { database: ctx.me().0, table: *table });
            ctx.record(HistoryEvent::Found { service: self.service, op, parts: 1, of: 2 });
        }
        let fields = [self.present + self.absent, self.absent, unread, partial.len() as u64];
        ctx.record(HistoryEvent::Noted { name: AUDIT_ENDED, fields });
    }

    fn on_page(&mut self, reply: Option<HmsResponse>, ctx: &mut Ctx<'_>) {
        let (rows, more) = match (reply, &mut self.events) {
            (Some(HmsResponse::Events(page, more)), Some(events)) => {
                let mine = page.iter().filter(|(_, name)| name.database == ctx.me().0);
                events.extend(mine.map(|(_, name)| name.table));
                let is_trusted = events.contains(&SENTINEL) || self.tables.is_subset(events);
                return match page.last().filter(|_| more) {
                    Some((number, _)) => self.read_page(*number, ctx),
                    None if is_trusted => self.end_audit(ctx),
                    None => self.retry_stale_page(ctx),
                };
            }
            (Some(HmsResponse::Tables(rows, more)), None) => (rows, more),
            (_, _) => return self.abort_audit(ctx),
        };
        let database = ctx.me().0;
        let is_present = |table: &u32| {
            let name = TableName { database, table: *table };
            rows.binary_search(&(name, Operations::content_of(op_of(name)).0)).is_ok()
        };
        // Staleness cannot explain wrong content, so such a table needs no second read.
        let is_complete = |table: &u32| {
            let at = rows.binary_search_by_key(&TableName { database, table: *table }, |row| row.0);
            at.is_ok_and(|at| rows[at].1 != TableName::PARTIAL)
        };
        if !more
            && mutation!("hms/trust-any-listing", !is_present(&SENTINEL), false)
            && !self.acknowledged.iter().all(is_complete)
        {
            return self.retry_stale_page(ctx);
        }
        let is_audited = |table: u32| table != SENTINEL && !self.concurrent.contains(&table);
        let written = rows.iter().filter(|(name, _)| is_audited(name.table));
        for (name, _) in written.clone().filter(|(_, content)| *content == TableName::PARTIAL) {
            ctx.record(HistoryEvent::Found {
                service: self.service,
                op: op_of(*name),
                parts: 1,
                of: 2,
            });
        }
        let last = rows.last().map(|(name, _)| name.table).filter(|_| more);
        self.tables.extend(written.map(|(name, _)| name.table));
        let expected: Vec<u32> =
            self.acknowledged.range(..=last.unwrap_or(u32::MAX)).copied().collect();
        for table in expected {
            self.acknowledged.remove(&table);
            let (op, present) = (op_of(TableName { database, table }), is_present(&table));
            self.present += u64::from(present);
            self.absent += u64::from(!present);
            ctx.record(HistoryEvent::Audited { service: self.service, op, present });
        }
        match last {
            Some(last) => self.read_page(u64::from(last) + 1, ctx),
            None if C::TELLS_EVENTS => {
                self.events = Some(OrdSet::new());
                self.read_page(0, ctx);
            }
            None => self.end_audit(ctx),
        }
    }
}

impl<C: TableCalls> Process for TableClient<C> {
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
            Input::Timer(Tag { kind: AUDIT, .. }) => {
                self.audit = None;
                self.end_audit(ctx);
            }
            Input::Timer(Tag { kind: Operations::NEXT, arg }) => {
                let thread = usize::try_from(arg).expect("the tag holds a thread index");
                if let Some((thread, operation)) = self.operations.next(thread, ctx) {
                    self.begin(thread, operation, ctx);
                }
            }
            Input::Timer(tag) => {
                let kind = tag.kind - CLIENT_TIMER_BASE;
                let thread = (kind / C::TIMER_KINDS) as usize;
                self.threads[thread].metastore.on_timer(tag, ctx);
            }
            Input::Admin(slot) => match ctx.take::<HmsClientAdmin>(slot) {
                HmsClientCommand::StopLoad => self.operations.stop(),
                HmsClientCommand::Watch => {
                    self.watched = self.acknowledged.first().map(|table| Watched {
                        name: TableName { database: ctx.me().0, table: *table },
                        since: ctx.now().monotonic,
                        was_missing: false,
                    });
                }
                HmsClientCommand::Audit => self.begin_audit(ctx),
            },
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        for thread in 0..self.threads.len() {
            while let Some(result) = self.threads[thread].metastore.ended() {
                self.on_call_result(thread, result, ctx);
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
