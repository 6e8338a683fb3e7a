//! Client: threads that make tables, read them back, and look for them when all is over.
//!
//! Here: operations as facts, the audit, whether a damaged table is back.
//! Never here: time-outs and repeated calls (`clients::metastore`).
//! Modelled on: the Metastore calibration's clients: each thread has a `RetryingMetaStoreClient`.

use super::api::{
    AUDIT_ENDED, HmsClientAdmin, HmsClientCommand, HmsRequest, HmsResponse, TableName,
};
use crate::clients::metastore::{Called, MetaStoreClient};
use crate::collections::OrdSet;
use crate::engine::ctx::Ctx;
use crate::engine::process::{Conn, ConnEvent, Input, Process, Tag, Timer};
use crate::engine::time::{Monotonic, SimDuration};
use crate::history::{Fact, OpId, Outcome, ServiceName};
use crate::mutation;
use crate::systems::{Operation, Operations};

/// The first kind of its threads' timers, each with [`TableCalls::TIMER_KINDS`].
pub(super) const LIBRARY: u32 = 0x10;
const COUNT_BITS: u32 = 32;

/// What a thread is at.
#[derive(Clone, Copy, Debug)]
enum Doing {
    /// Looks for an old table, before this one is made.
    Look(Operation),
    Create(Operation),
    ReadBack(Operation),
    Audit,
    /// The audit makes its own table, and then reads on from here.
    Spare(u64),
}

/// How a thread calls the Metastore: by itself, or by way of somebody.
pub trait TableCalls: Clone + Send + 'static {
    /// Tag kinds that belong to each thread.
    const TIMER_KINDS: u32 = MetaStoreClient::TIMER_KINDS;
    /// Whether tables' events can be asked for.
    const TELLS_EVENTS: bool = false;
    /// The first of the tag kinds of a thread.
    fn base_kind(thread: u32) -> u32 {
        LIBRARY + thread * Self::TIMER_KINDS
    }
    /// One call at a time.
    fn call(&mut self, request: HmsRequest, ctx: &mut Ctx<'_>);
    /// Between two calls: the next one has a new session with the Metastore, if it has its own.
    fn end_session(&mut self, _ctx: &mut Ctx<'_>) {}
    /// `false`: the connection is not its own.
    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool;
    /// One of its timers went off.
    fn on_timer(&mut self, _tag: Tag, _ctx: &mut Ctx<'_>) {}
    /// The call that has ended.
    fn ended(&mut self) -> Option<Called>;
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

    fn ended(&mut self) -> Option<Called> {
        self.ended()
    }

    fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        self.tag_name(tag)
    }
}

const AUDIT: u32 = 1;
/// For a statement that is slow, not for one that hangs.
const AUDIT_WAITS: SimDuration = SimDuration::from_secs(30);
/// The audit's own table, behind all others. A server that is behind, or deposed, answers reads
/// too; only a list that ends with this one is believed to lack anything.
const SPARE: u32 = u32::MAX;
/// So many last pages without it are read; behind a balancer each may be another server's.
const DOUBTS_MAX: u32 = 8;

/// A table that may have been damaged.
#[derive(Clone, Copy, Debug)]
struct Watched {
    name: TableName,
    since: Monotonic,
    was_gone: bool,
}

#[derive(Clone)]
struct Thread<C> {
    metastore: C,
    doing: Option<Doing>,
}

/// A client process.
#[derive(Clone)]
pub struct TableClient<C> {
    service: ServiceName,
    operations: Operations,
    threads: Vec<Thread<C>>,
    acknowledged: OrdSet<u32>,
    watched: Option<Watched>,
    /// An audit begins when a thread is free, and gives up if none is by then.
    audit: Option<Timer>,
    absent: u64,
    present: u64,
    /// All that the audit has met.
    tables: OrdSet<u32>,
    /// And those that have their event; none: not read yet.
    events: Option<OrdSet<u32>>,
    /// Those that were being made while it read: it may have seen one part before the other came.
    overtaken: OrdSet<u32>,
    /// Where the page that it reads begins.
    page: u64,
    /// Pages that it has not believed.
    doubts: u32,
    /// The audit has left a session that failed it.
    has_new_session: bool,
}

#[expect(clippy::cast_possible_truncation, reason = "the halves of a number")]
const fn name_of(op: OpId) -> TableName {
    TableName { database: (op.0 >> COUNT_BITS) as u32, table: op.0 as u32 }
}

fn op_of(name: TableName) -> OpId {
    OpId(u64::from(name.database) << COUNT_BITS | u64::from(name.table))
}

impl<C: TableCalls> TableClient<C> {
    /// A client process with a thread for each of `calls`.
    pub fn new(service: ServiceName, operations: Operations, calls: Vec<C>) -> TableClient<C> {
        let threads = calls.into_iter().map(|metastore| Thread { metastore, doing: None });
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
            overtaken: OrdSet::new(),
            page: 0,
            doubts: 0,
            has_new_session: false,
        }
    }

    fn begin(&mut self, thread: usize, operation: Operation, ctx: &mut Ctx<'_>) {
        let Some(Watched { name, .. }) = self.watched else {
            return self.create(thread, operation, ctx);
        };
        let thread = &mut self.threads[thread];
        thread.doing = Some(Doing::Look(operation));
        thread.metastore.call(HmsRequest::GetTable(name), ctx);
    }

    fn on_looked(&mut self, reply: &HmsResponse, ctx: &mut Ctx<'_>) {
        let is_there = matches!(reply, HmsResponse::Table(_));
        if let Some(back) = self.watched.take_if(|watched| watched.was_gone && is_there) {
            let after = ctx.now().monotonic.since(back.since);
            ctx.note(Fact::Repaired { service: self.service, after });
        } else if let Some(watched) = &mut self.watched {
            watched.was_gone |= *reply == HmsResponse::NoSuchObject;
        }
    }

    fn create(&mut self, thread: usize, operation: Operation, ctx: &mut Ctx<'_>) {
        if self.is_auditing() {
            self.overtaken.insert(name_of(operation.op).table);
        }
        let thread = &mut self.threads[thread];
        thread.doing = Some(Doing::Create(operation));
        let (name, content) = (name_of(operation.op), Operations::content_of(operation.op).0);
        thread.metastore.call(HmsRequest::CreateTable(name, content), ctx);
    }

    fn on_called(&mut self, thread: usize, called: Called, ctx: &mut Ctx<'_>) {
        let Some(doing) = self.threads[thread].doing.take() else { return };
        match doing {
            Doing::Look(operation) => {
                called.reply.iter().for_each(|reply| self.on_looked(reply, ctx));
                self.create(thread, operation, ctx);
            }
            Doing::Create(operation) if called.reply == Some(HmsResponse::Done) => {
                let at = &mut self.threads[thread];
                at.doing = Some(Doing::ReadBack(operation));
                at.metastore.call(HmsRequest::GetTable(name_of(operation.op)), ctx);
            }
            Doing::Create(operation) => {
                let outcome = match called.maybe_executed {
                    true => Outcome::Unknown,
                    false => Outcome::Failed,
                };
                self.ends(thread, operation, outcome, ctx);
            }
            Doing::ReadBack(operation) => {
                let found = called.reply
                    == Some(HmsResponse::Table(Operations::content_of(operation.op).0));
                let outcome = if found { Outcome::Served } else { Outcome::Unknown };
                // An audit that runs may be past its page; nor is the write due then.
                if found && !self.is_auditing() {
                    self.acknowledged.insert(name_of(operation.op).table);
                }
                self.ends(thread, operation, outcome, ctx);
            }
            // A session that is stuck is an outage, and no reason not to know what was lost.
            Doing::Audit
                if called.reply == Some(HmsResponse::MetaException) && !self.has_new_session =>
            {
                self.has_new_session = true;
                let free = self.threads.iter_mut().filter(|thread| thread.doing.is_none());
                free.for_each(|thread| thread.metastore.end_session(ctx));
                self.read_page(self.page, ctx);
            }
            Doing::Audit => self.on_page(called.reply, ctx),
            Doing::Spare(from) => self.read_page(from, ctx), // which tells whether it was made
        }
    }

    fn ends(&mut self, thread: usize, operation: Operation, outcome: Outcome, ctx: &mut Ctx<'_>) {
        if let Some(next) = self.operations.ended(thread, operation, outcome, ctx) {
            self.begin(thread, next, ctx);
        } else if let Some(audit) = self.audit.take() {
            ctx.cancel(audit);
            self.read_page(0, ctx);
        }
    }

    fn is_auditing(&self) -> bool {
        self.threads.iter().any(|it| matches!(it.doing, Some(Doing::Audit | Doing::Spare(_))))
    }

    /// Reads on from a table of this process, or behind an event.
    fn read_page(&mut self, from: u64, ctx: &mut Ctx<'_>) {
        for thread in &self.threads {
            if let Some(Doing::Create(operation)) = thread.doing {
                self.overtaken.insert(name_of(operation.op).table);
            }
        }
        let free = self.threads.iter_mut().find(|thread| thread.doing.is_none());
        let Some(thread) = free else { return self.end_audit(ctx) };
        (thread.doing, self.page) = (Some(Doing::Audit), from);
        let request = match self.events {
            None => {
                let table = u32::try_from(from).unwrap_or(u32::MAX);
                HmsRequest::GetTables(TableName { database: ctx.me().0, table })
            }
            Some(_) => HmsRequest::GetEvents(from),
        };
        thread.metastore.call(request, ctx);
    }

    /// A last page lacks something, and the audit's own table: that is made, and the page is read
    /// again.
    fn doubt(&mut self, ctx: &mut Ctx<'_>) {
        self.doubts += 1;
        let free = self.threads.iter_mut().find(|thread| thread.doing.is_none());
        match (self.doubts, free) {
            (1, Some(thread)) => {
                thread.doing = Some(Doing::Spare(self.page));
                let op = op_of(TableName { database: ctx.me().0, table: SPARE });
                let request = HmsRequest::CreateTable(name_of(op), Operations::content_of(op).0);
                thread.metastore.call(request, ctx);
            }
            (..DOUBTS_MAX, _) => self.read_page(self.page, ctx),
            _ => self.give_audit_up(ctx),
        }
    }

    fn give_audit_up(&mut self, ctx: &mut Ctx<'_>) {
        self.tables.clear();
        self.end_audit(ctx);
    }

    fn end_audit(&mut self, ctx: &mut Ctx<'_>) {
        // What nobody answered for is not read.
        let left = std::mem::take(&mut self.acknowledged).len() as u64;
        let (tables, events) =
            (std::mem::take(&mut self.tables), self.events.take().unwrap_or_default());
        let halves: Vec<u32> = match C::TELLS_EVENTS {
            true => tables.difference(&events).copied().collect(),
            false => Vec::new(),
        };
        for table in &halves {
            let op = op_of(TableName { database: ctx.me().0, table: *table });
            ctx.note(Fact::Found { service: self.service, op, parts: 1, of: 2 });
        }
        let fields = [self.present + self.absent, self.absent, left, halves.len() as u64];
        ctx.note(Fact::Noted { name: AUDIT_ENDED, fields });
    }

    fn on_page(&mut self, reply: Option<HmsResponse>, ctx: &mut Ctx<'_>) {
        let (rows, more) = match (reply, &mut self.events) {
            (Some(HmsResponse::Events(page, more)), Some(events)) => {
                let mine = page.iter().filter(|(_, name)| name.database == ctx.me().0);
                events.extend(mine.map(|(_, name)| name.table));
                let is_believed = events.contains(&SPARE) || self.tables.is_subset(events);
                return match page.last().filter(|_| more) {
                    Some((number, _)) => self.read_page(*number, ctx),
                    None if is_believed => self.end_audit(ctx),
                    None => self.doubt(ctx),
                };
            }
            (Some(HmsResponse::Tables(rows, more)), None) => (rows, more),
            (_, _) => return self.give_audit_up(ctx),
        };
        let database = ctx.me().0;
        let is_there = |table: &u32| {
            let name = TableName { database, table: *table };
            rows.binary_search(&(name, Operations::content_of(op_of(name)).0)).is_ok()
        };
        // No server that is behind explains a table with other rows.
        let is_whole = |table: &u32| {
            let at = rows.binary_search_by_key(&TableName { database, table: *table }, |row| row.0);
            at.is_ok_and(|at| rows[at].1 != TableName::HALF)
        };
        if !more
            && mutation!("hms/trust-any-listing", !is_there(&SPARE), false)
            && !self.acknowledged.iter().all(is_whole)
        {
            return self.doubt(ctx);
        }
        let is_judged = |table: u32| table != SPARE && !self.overtaken.contains(&table);
        let written = rows.iter().filter(|(name, _)| is_judged(name.table));
        for (name, _) in written.clone().filter(|(_, content)| *content == TableName::HALF) {
            ctx.note(Fact::Found { service: self.service, op: op_of(*name), parts: 1, of: 2 });
        }
        let last = rows.last().map(|(name, _)| name.table).filter(|_| more);
        self.tables.extend(written.map(|(name, _)| name.table));
        let looked_for: Vec<u32> =
            self.acknowledged.range(..=last.unwrap_or(u32::MAX)).copied().collect();
        for table in looked_for {
            self.acknowledged.remove(&table);
            let (op, present) = (op_of(TableName { database, table }), is_there(&table));
            self.present += u64::from(present);
            self.absent += u64::from(!present);
            ctx.note(Fact::Audited { service: self.service, op, present });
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
                    ctx.discard(slot); // it comes after its connection was given up
                }
            }
            Input::Timer(Tag { kind: AUDIT, .. }) => {
                self.audit = None;
                self.end_audit(ctx);
            }
            Input::Timer(Tag { kind: Operations::NEXT, arg }) => {
                let thread = usize::try_from(arg).expect("a thread");
                if let Some((thread, operation)) = self.operations.next(thread, ctx) {
                    self.begin(thread, operation, ctx);
                }
            }
            Input::Timer(tag) => {
                let kind = tag.kind - LIBRARY;
                let thread = (kind / C::TIMER_KINDS) as usize;
                self.threads[thread].metastore.on_timer(tag, ctx);
            }
            Input::Admin(slot) => match ctx.take::<HmsClientAdmin>(slot) {
                HmsClientCommand::StopLoad => self.operations.stop(),
                HmsClientCommand::Watch => {
                    self.watched = self.acknowledged.first().map(|table| Watched {
                        name: TableName { database: ctx.me().0, table: *table },
                        since: ctx.now().monotonic,
                        was_gone: false,
                    });
                }
                HmsClientCommand::Audit if self.acknowledged.is_empty() => self.end_audit(ctx),
                HmsClientCommand::Audit if self.threads.iter().all(|one| one.doing.is_some()) => {
                    self.audit = Some(ctx.arm(AUDIT_WAITS, Tag::new(AUDIT)));
                }
                HmsClientCommand::Audit => self.read_page(0, ctx),
            },
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        for thread in 0..self.threads.len() {
            while let Some(called) = self.threads[thread].metastore.ended() {
                self.on_called(thread, called, ctx);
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
