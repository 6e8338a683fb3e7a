//! Handler: a call from its arrival to its answer, in a Metastore or in its client's own process.
//!
//! Here: a borrowed connection, statement after statement, and the repetitions.
//! Never here: which statements a call has (`script`, `object_store`), the pool, who called.
//! Modelled on: Hive 4.0.1 `RetryingHMSHandler`, `HMSHandler`.

use std::collections::VecDeque;
use std::sync::Arc;

use super::api::{HmsRequest, HmsResponse};
use super::bugs::Rules;
use super::keys;
use super::object_store::{self, Loss, PRIMARY, RESET, SECONDARY_SIZE, Trip};
use super::script::{self, Next};
use crate::clients::jdbc::driver::{self, Driver};
use crate::clients::jdbc::wire::{MySql, Packet, Reply, Statement};
use crate::clients::jdbc::{Lent, Pool, PoolOptions, Ticket};
use crate::collections::OrdMap;
use crate::engine::config::Config;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Port, Tag};
use crate::engine::time::SimDuration;
use crate::history::{Fact, ResourceName};
use crate::mutation;
use crate::systems::NoteSpec;

/// A connection was lost while the pool took it back.
pub(super) const STUCK: NoteSpec = NoteSpec {
    name: "hms/session-stuck",
    phrase: "session stuck on a dead database connection until its client reconnects",
    headline: true,
};

/// A client's connection, whose thread has an `ObjectStore` of its own; none: no Thrift.
type Session = Option<Conn>;

/// What that thread keeps from call to call.
#[derive(Clone, Copy, Debug, Default)]
struct Kept {
    /// What each pool has lent it last.
    last: [Option<Conn>; 2],
    is_stuck: bool,
}

/// What a Metastore is made with.
#[derive(Clone, Debug)]
pub(super) struct HmsOptions {
    pub(super) retry_attempts: u64,
    retry_interval: SimDuration,
    call_work: SimDuration,
    /// Who numbers events, in the history.
    events: ResourceName,
    rules: Rules,
    /// Rows are written together or not at all; else each by itself.
    has_transactions: bool,
    /// Not so with PostgreSQL, whose driver keeps `autocommit` and whose isolation is Hive's.
    sends_resets: bool,
    sessions_stick: bool,
    /// The first of [`Handler::TIMER_KINDS`] tag kinds that belong to it.
    base_kind: u32,
    pool: PoolOptions,
}

impl HmsOptions {
    /// Reads a configuration; the databases in the order of the JDBC address.
    ///
    /// # Errors
    /// Options of that address that its driver would refuse.
    pub(super) fn read(
        config: &Config,
        databases: Vec<(ProcessId, Port)>,
        (events, rules): (ResourceName, Rules),
        base_kind: u32,
    ) -> Result<HmsOptions, String> {
        let size = config.get(keys::CONNECTION_POOLING_MAX_CONNECTIONS);
        let patience = config.get(keys::CONNECTION_TIMEOUT);
        let url = config.get(keys::CONNECT_URL_KEY);
        Ok(HmsOptions {
            retry_attempts: config.get(keys::HMSHANDLER_RETRY_ATTEMPTS),
            retry_interval: config.get(keys::HMSHANDLER_RETRY_INTERVAL),
            call_work: config.get(keys::HADR_CALL_WORK),
            events,
            rules,
            has_transactions: config.get(keys::RAW_STORE_IMPL).ends_with(".ObjectStore"),
            sends_resets: !driver::is_postgres(&url),
            sessions_stick: config.profile() != keys::HIVE_4_0_MENDED,
            base_kind,
            pool: PoolOptions {
                servers: databases,
                size: usize::try_from(size).expect("a pool is small"),
                patience,
                attempt_work: config.get(keys::HADR_CALL_WORK),
                lifetime: config.get(keys::CONNECTION_LIFETIME),
                driver: Driver::read(&url, patience)?,
                base_kind: base_kind + 1,
            },
        })
    }

    fn trips(&self, request: HmsRequest) -> Option<[&'static [Trip]; 2]> {
        object_store::trips(request).filter(|_| self.has_transactions)
    }
}

/// A thread at work, for somebody.
#[derive(Clone, Debug)]
struct Worker<W> {
    whom: W,
    session: Session,
    request: HmsRequest,
    failures: u64,
    database: Option<Conn>,
    /// Which pool has lent that, or is to.
    pool: usize,
    /// What is left before its transaction or, once it has its answer, behind that. The first is
    /// under way.
    trips: &'static [Trip],
    asked: Statement,
    /// The look for a database has failed once.
    looks_again: bool,
    /// What follows if this change is done.
    then: Option<Next>,
    /// Where it goes on once this one row is committed.
    written: Option<(Statement, Reply)>,
    /// The number of the event that it has written.
    event: Option<u64>,
    /// What is heard once the transaction has ended.
    answer: Option<HmsResponse>,
}

/// Threads that work for callers `W`.
#[derive(Clone, Debug)]
pub(super) struct Handler<W> {
    options: Arc<HmsOptions>,
    pools: [Pool; 2],
    workers: OrdMap<Ticket, Worker<W>>,
    sessions: OrdMap<Session, Kept>,
    last: u64,
    answered: VecDeque<(W, HmsResponse)>,
}

impl<W> Handler<W> {
    /// Tag kinds that belong to one handler: its pause, and its pools'.
    pub(super) const TIMER_KINDS: u32 = 1 + 2 * Pool::TIMER_KINDS;

    pub(super) fn new(options: Arc<HmsOptions>) -> Handler<W> {
        let secondary = PoolOptions {
            size: if options.has_transactions { SECONDARY_SIZE } else { 0 },
            base_kind: options.pool.base_kind + Pool::TIMER_KINDS,
            ..options.pool.clone()
        };
        Handler {
            pools: [options.pool.clone(), secondary].map(Pool::new),
            options,
            workers: OrdMap::new(),
            sessions: OrdMap::new(),
            last: 0,
            answered: VecDeque::new(),
        }
    }

    pub(super) fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.pools.iter_mut().for_each(|pool| pool.start(ctx));
    }

    /// Whether it has reached the database at the first attempt; none: that is under way.
    pub(super) const fn has_started(&self) -> Option<bool> {
        self.pools[PRIMARY].has_started()
    }

    /// Who hears what.
    pub(super) fn answered(&mut self) -> Option<(W, HmsResponse)> {
        self.answered.pop_front()
    }

    pub(super) fn call(
        &mut self,
        whom: W,
        session: Session,
        request: HmsRequest,
        ctx: &mut Ctx<'_>,
    ) {
        if request == HmsRequest::SetUgi {
            ctx.work(self.options.call_work);
            return self.answered.push_back((whom, HmsResponse::Done));
        }
        self.last += 1;
        let ticket = Ticket(self.last);
        let worker = Worker {
            whom,
            session,
            request,
            failures: 0,
            database: None,
            pool: PRIMARY,
            trips: &[],
            asked: Statement::Ping,
            looks_again: false,
            then: None,
            written: None,
            event: None,
            answer: None,
        };
        self.workers.insert(ticket, worker);
        self.attempt(ticket, ctx);
    }

    /// `cleanupHandlerContext`: its `ObjectStore` is shut down.
    pub(super) fn end_session(&mut self, session: Session) {
        self.sessions.remove(&session);
    }

    /// The call from its beginning.
    fn attempt(&mut self, ticket: Ticket, ctx: &mut Ctx<'_>) {
        let worker = self.workers.get_mut(&ticket).expect("it is at work");
        [worker.trips, _] = self.options.trips(worker.request).unwrap_or_default();
        self.borrow(ticket, ctx);
    }

    fn borrow(&mut self, ticket: Ticket, ctx: &mut Ctx<'_>) {
        let worker = self.workers.get_mut(&ticket).expect("it is at work");
        worker.pool = worker.trips.first().map_or(PRIMARY, |trip| trip.pool);
        let kept = self.sessions.get(&worker.session).copied().unwrap_or_default();
        match kept.is_stuck && self.options.trips(worker.request).is_some() {
            true => self.fails(ticket, ctx),
            false => self.pools[worker.pool].borrow(ticket, kept.last[worker.pool], ctx),
        }
    }

    /// Threads that have waited for a connection go on. Whether one did.
    pub(super) fn goes_on(&mut self, ctx: &mut Ctx<'_>) -> bool {
        match self.pools.iter_mut().find_map(Pool::told) {
            Some(Lent::Connection(ticket, conn)) => self.begin(ticket, conn, ctx),
            Some(Lent::Broken(ticket) | Lent::Silent(ticket) | Lent::Nothing(ticket)) => {
                self.fails(ticket, ctx);
            }
            None => return false,
        }
        true
    }

    /// `false`: the connection is not to a database.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        if self.pools.iter_mut().any(|pool| pool.on_connection(conn, event, ctx)) {
            return true;
        }
        let mut workers = self.workers.iter();
        let Some((ticket, _)) = workers.find(|(_, worker)| worker.database == Some(conn)) else {
            if matches!(event, ConnEvent::Closed | ConnEvent::Reset | ConnEvent::TimedOut) {
                self.end_session(Some(conn));
            }
            return false;
        };
        self.on_database(*ticket, event, ctx);
        true
    }

    pub(super) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        if tag.kind == self.options.base_kind {
            self.attempt(Ticket(tag.arg), ctx);
        } else {
            self.pools.iter_mut().any(|pool| pool.on_timer(tag, ctx));
        }
    }

    pub(super) fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match tag.kind == self.options.base_kind {
            true => Some("metastore handler retry interval"),
            false => self.pools.iter().find_map(|pool| pool.tag_name(tag)),
        }
    }

    fn begin(&mut self, ticket: Ticket, conn: Conn, ctx: &mut Ctx<'_>) {
        let worker = self.workers.get_mut(&ticket).expect("it has waited");
        worker.database = Some(conn);
        self.sessions.entry(worker.session).or_default().last[worker.pool] = Some(conn);
        self.next_trip(ticket, ctx);
    }

    /// Behind the last one the transaction begins, or the call ends.
    fn next_trip(&mut self, ticket: Ticket, ctx: &mut Ctx<'_>) {
        let worker = self.workers.get_mut(&ticket).expect("it is at work");
        if let [Trip { statement: Statement::Set, .. }, rest @ ..] = worker.trips
            && !self.options.sends_resets
        {
            worker.trips = rest;
        }
        let next = match worker.trips.first() {
            Some(trip) if mutation!("hms/single-pool", trip.pool != worker.pool, false) => {
                let database = worker.database.take().expect("it has just been answered");
                self.pools[worker.pool].give_back(database, ctx);
                return self.borrow(ticket, ctx);
            }
            Some(trip) => Next::Ask(trip.statement, trip.count),
            None if worker.answer.is_some() => return self.end(ticket, ctx),
            None => {
                ctx.work(self.options.call_work); // on the wire, nearly all of it lies in here
                script::begin(worker.request)
            }
        };
        self.go_on(ticket, next, ctx);
    }

    fn on_database(&mut self, ticket: Ticket, event: ConnEvent, ctx: &mut Ctx<'_>) {
        let ConnEvent::Message(slot) = event else {
            if !matches!(event, ConnEvent::Drained | ConnEvent::Connected) {
                self.fails(ticket, ctx);
            }
            return;
        };
        let Packet::Reply(reply) = ctx.take::<MySql>(slot) else { return };
        let worker = self.workers.get_mut(&ticket).expect("it asked");
        if let [_, rest @ ..] = worker.trips {
            (worker.trips, worker.looks_again) = (rest, false);
            return self.next_trip(ticket, ctx);
        }
        if worker.answer.is_some() {
            return match matches!(reply, Reply::Failed(_)) {
                true => self.go_on(ticket, Next::Fail, ctx),
                false => self.on_transaction_ended(ticket, ctx),
            };
        }
        if let Some(then) = worker.then.take() {
            let next = if reply == Reply::Done { then } else { Next::Fail };
            return self.go_on(ticket, next, ctx);
        }
        let is_write = matches!(worker.asked, Statement::Insert(..) | Statement::Put(..));
        if !self.options.has_transactions && is_write && reply == Reply::Done {
            worker.written = Some((worker.asked, reply));
            return self.go_on(ticket, Next::Ask(Statement::Commit, 1), ctx);
        }
        if worker.written.take_if(|_| matches!(reply, Reply::Failed(_))).is_some() {
            return self.go_on(ticket, Next::Fail, ctx);
        }
        let (asked, reply) = worker.written.take().unwrap_or((worker.asked, reply));
        let next = script::go_on((worker.request, self.options.rules), asked, reply);
        self.go_on(ticket, next, ctx);
    }

    fn go_on(&mut self, ticket: Ticket, next: Next, ctx: &mut Ctx<'_>) {
        let worker = self.workers.get_mut(&ticket).expect("it is at work");
        let (statement, count) = match next {
            Next::Ask(statement, count) => (statement, count),
            Next::Change(mut changes, then) => {
                let Some(change) = changes.pop_front() else {
                    return self.go_on(ticket, *then, ctx);
                };
                worker.then = Some(Next::Change(changes, then));
                (change, 1)
            }
            Next::Answer(answer, end) => {
                worker.answer = Some(answer);
                (end, 1)
            }
            Next::Fail => {
                if let Some(database) = worker.database.take() {
                    self.pools[worker.pool].roll_back(database, ctx);
                }
                return self.fails(ticket, ctx);
            }
        };
        worker.asked = statement;
        worker.event = script::number_in(statement).or(worker.event);
        if let Some(database) = worker.database {
            self.pools[worker.pool].ask(database, (statement, count), ctx);
        }
    }

    fn on_transaction_ended(&mut self, ticket: Ticket, ctx: &mut Ctx<'_>) {
        let worker = self.workers.get_mut(&ticket).expect("it is at work");
        if let (Some(HmsResponse::Done), Some(number)) = (&worker.answer, worker.event) {
            let resource = self.options.events;
            ctx.note(Fact::Issued { resource, among: 0, number });
        }
        worker.trips = match self.options.trips(worker.request) {
            Some(_) if worker.asked == Statement::Rollback => &[RESET],
            Some([_, behind]) => behind,
            None => &[],
        };
        self.next_trip(ticket, ctx);
    }

    fn end(&mut self, ticket: Ticket, ctx: &mut Ctx<'_>) {
        let worker = self.workers.remove(&ticket).expect("it was at work");
        if let Some(database) = worker.database {
            self.pools[worker.pool].give_back(database, ctx);
        }
        let answer = worker.answer.unwrap_or(HmsResponse::MetaException);
        self.answered.push_back((worker.whom, answer));
    }

    /// Its connection is lost, or it has got none.
    fn fails(&mut self, ticket: Ticket, ctx: &mut Ctx<'_>) {
        let Some(worker) = self.workers.get_mut(&ticket) else { return };
        (worker.answer, worker.written, worker.event) = (None, None, None);
        worker.then = None;
        if let Some(database) = worker.database.take() {
            self.pools[worker.pool].evict(database, ctx);
        }
        match worker.trips.first().map_or(Loss::Repeats, |trip| trip.loss) {
            Loss::FallsBack if !worker.looks_again => {
                worker.looks_again = true;
                self.borrow(ticket, ctx);
            }
            Loss::FallsBack | Loss::NoDatabase => {
                if let HmsRequest::CreateTable(..) = worker.request {
                    worker.answer = Some(HmsResponse::InvalidObject);
                    return self.end(ticket, ctx);
                }
                // Other calls do without, and begin their next transaction.
                let behind = worker.trips.splitn(2, |trip| *trip == RESET).nth(1);
                worker.trips = behind.unwrap_or_default();
                self.borrow(ticket, ctx);
            }
            Loss::Fails => self.end(ticket, ctx),
            Loss::Sticks
                if mutation!("hms/drop-dead-connection", self.options.sessions_stick, false) =>
            {
                self.sessions.entry(worker.session).or_default().is_stuck = true;
                ctx.note(Fact::Noted { name: STUCK.note(), fields: [0; 4] });
                self.repeat(ticket, ctx);
            }
            Loss::Sticks | Loss::Repeats => self.repeat(ticket, ctx),
        }
    }

    /// `RetryingHMSHandler`: all again, with whichever connection; at last `MetaException`.
    fn repeat(&mut self, ticket: Ticket, ctx: &mut Ctx<'_>) {
        let worker = self.workers.get_mut(&ticket).expect("it is at work");
        worker.looks_again = false;
        worker.failures += 1;
        if mutation!("hms/no-handler-retry", worker.failures <= self.options.retry_attempts, false)
        {
            ctx.arm(self.options.retry_interval, Tag::with(self.options.base_kind, ticket.0));
        } else {
            self.end(ticket, ctx);
        }
    }
}
