//! Executes Metastore calls, in a server or embedded in a client: borrows connections, runs
//! statements and retries.
//!
//! Follows Hive 4.0.1 `RetryingHMSHandler` and `HMSHandler`.

use std::collections::VecDeque;
use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Port, Tag};
use hadr_core::engine::time::SimDuration;
use hadr_core::history::{HistoryEvent, ResourceName};
use hadr_core::model::{EventSpec, TracepointSpec};
use hadr_core::mutation;
use hadr_rdbms::jdbc::driver::Driver;
use hadr_rdbms::jdbc::wire::{MySql, Packet, Reply, Statement};
use hadr_rdbms::jdbc::{Pool, PoolEvent, PoolOptions, Ticket, driver};

use super::action_checks::CallChecks;
use super::api::{HmsRequest, HmsResponse};
use super::bugs::Rules;
use super::keys;
use super::object_store::{self, FailureMode, PRIMARY, RESET, RoundTrip, SECONDARY_SIZE};
use super::script::{self, Next};

/// A connection failed while it was being returned to the pool.
pub(super) const STUCK: EventSpec = EventSpec {
    name: "hms/session-stuck",
    phrase: "session stuck on a dead database connection until its client reconnects",
    headline: true,
};

/// Reached between the two rows of a change.
pub(super) const TABLE_ROW_WRITTEN: TracepointSpec = TracepointSpec {
    name: "hms/table-row-written",
    ends_phase: None,
    meaning: "a Metastore has written a table's row, but not yet its notification event",
};

/// A client connection, whose thread has its own `ObjectStore`. `None` for calls without Thrift.
pub(super) type Session = Option<Conn>;

/// State that a session's thread keeps between calls.
#[derive(Clone, Copy, Debug, Default)]
struct SessionState {
    /// The connection last borrowed from each pool.
    last: [Option<Conn>; 2],
    is_stuck: bool,
}

#[derive(Clone, Debug)]
pub(super) struct HmsOptions {
    retry_attempts: u64,
    retry_interval: SimDuration,
    call_work: SimDuration,
    /// The event ID sequence's name in the history.
    events: ResourceName,
    rules: Rules,
    /// Whether a call's rows commit atomically rather than one by one.
    has_transactions: bool,
    /// False for PostgreSQL, whose driver tracks `autocommit` locally and whose isolation level
    /// matches Hive's.
    sends_resets: bool,
    pub(super) sessions_stick: bool,
    /// The first of [`Handler::TIMER_KINDS`] tag kinds that belong to it.
    base_kind: u32,
    pool: PoolOptions,
}

pub(super) fn pool_options(
    config: &Config,
    databases: Vec<(ProcessId, Port)>,
    base_kind: u32,
) -> Result<PoolOptions, String> {
    let size = config.get(keys::CONNECTION_POOLING_MAX_CONNECTIONS);
    let connection_timeout = config.get(keys::CONNECTION_TIMEOUT);
    Ok(PoolOptions {
        servers: databases,
        size: usize::try_from(size).expect("the pool size fits in usize"),
        patience: connection_timeout,
        attempt_work: config.get(keys::HADR_CALL_WORK),
        lifetime: config.get(keys::CONNECTION_LIFETIME),
        driver: Driver::read(&config.get(keys::CONNECT_URL_KEY), connection_timeout)?,
        base_kind,
    })
}

impl HmsOptions {
    /// Reads the options. `databases` is in JDBC URL order.
    ///
    /// # Errors
    /// Fails if the driver would reject the URL's options.
    pub(super) fn read(
        config: &Config,
        databases: Vec<(ProcessId, Port)>,
        (events, rules): (ResourceName, Rules),
        base_kind: u32,
    ) -> Result<HmsOptions, String> {
        let url = config.get(keys::CONNECT_URL_KEY);
        Ok(HmsOptions {
            retry_attempts: config.get(keys::HMSHANDLER_RETRY_ATTEMPTS),
            retry_interval: config.get(keys::HMSHANDLER_RETRY_INTERVAL),
            call_work: config.get(keys::HADR_CALL_WORK),
            events,
            rules,
            has_transactions: config.get(keys::RAW_STORE_IMPL).ends_with(".ObjectStore"),
            sends_resets: !driver::is_postgres(&url),
            sessions_stick: config.profile() != keys::HIVE_4_0_PATCHED,
            base_kind,
            pool: pool_options(config, databases, base_kind + 1)?,
        })
    }

    fn trips(&self, request: HmsRequest) -> Option<[&'static [RoundTrip]; 2]> {
        object_store::trips(request).filter(|_| self.has_transactions)
    }
}

/// A thread that is executing a call.
#[derive(Clone, Debug)]
struct Worker<W> {
    caller: W,
    session: Session,
    request: HmsRequest,
    failures: u64,
    database: Option<Conn>,
    /// The pool that provides the connection.
    pool: usize,
    /// Round trips remaining before the transaction, or after it once `response` is set. The first
    /// is in flight.
    trips: &'static [RoundTrip],
    last_statement: Statement,
    /// The database lookup has already failed once.
    lookup_retried: bool,
    /// The next step if the current change succeeds.
    then: Option<Next>,
    /// The statement and reply to resume from once a single row is committed.
    written: Option<(Statement, Reply)>,
    /// The ID of the event that the call wrote.
    event: Option<u64>,
    /// The response to send when the transaction ends.
    response: Option<HmsResponse>,
    checks: CallChecks,
}

/// Handler threads. `W` identifies a caller.
#[derive(Clone, Debug)]
pub(super) struct Handler<W> {
    options: Arc<HmsOptions>,
    pools: [Pool; 2],
    workers: OrdMap<Ticket, Worker<W>>,
    sessions: OrdMap<Session, SessionState>,
    last: u64,
    responses: VecDeque<(W, HmsResponse)>,
}

impl<W> Handler<W> {
    /// Timer kinds per handler: the retry interval and those of both pools.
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
            responses: VecDeque::new(),
        }
    }

    pub(super) fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.pools.iter_mut().for_each(|pool| pool.start(ctx));
    }

    /// Whether the first connection attempt succeeded, or `None` while it is in progress.
    pub(super) const fn has_started(&self) -> Option<bool> {
        self.pools[PRIMARY].has_started()
    }

    pub(super) fn retry_attempts(&self) -> u64 {
        self.options.retry_attempts
    }

    /// Takes the next completed response and its caller.
    pub(super) fn poll_response(&mut self) -> Option<(W, HmsResponse)> {
        self.responses.pop_front()
    }

    pub(super) fn call(
        &mut self,
        caller: W,
        session: Session,
        request: HmsRequest,
        ctx: &mut Ctx<'_>,
    ) {
        if request == HmsRequest::SetUgi {
            ctx.work(self.options.call_work);
            return self.responses.push_back((caller, HmsResponse::Done));
        }
        self.last += 1;
        let ticket = Ticket(self.last);
        let worker = Worker {
            caller,
            session,
            request,
            failures: 0,
            database: None,
            pool: PRIMARY,
            trips: &[],
            last_statement: Statement::Ping,
            lookup_retried: false,
            then: None,
            written: None,
            event: None,
            response: None,
            checks: CallChecks::default(),
        };
        self.workers.insert(ticket, worker);
        self.attempt(ticket, ctx);
    }

    /// `cleanupHandlerContext`: shuts down the session's `ObjectStore`.
    pub(super) fn end_session(&mut self, session: Session) {
        self.sessions.remove(&session);
    }

    /// Starts or restarts a call.
    fn attempt(&mut self, ticket: Ticket, ctx: &mut Ctx<'_>) {
        let worker = self.workers.get_mut(&ticket).expect("the worker exists");
        worker.checks = CallChecks::default();
        [worker.trips, _] = self.options.trips(worker.request).unwrap_or_default();
        self.borrow(ticket, ctx);
    }

    fn borrow(&mut self, ticket: Ticket, ctx: &mut Ctx<'_>) {
        let worker = self.workers.get_mut(&ticket).expect("the worker exists");
        worker.pool = worker.trips.first().map_or(PRIMARY, |trip| trip.pool);
        let state = self.sessions.get(&worker.session).copied().unwrap_or_default();
        match state.is_stuck && self.options.trips(worker.request).is_some() {
            true => self.on_failure(ticket, ctx),
            false => self.pools[worker.pool].borrow(ticket, state.last[worker.pool], ctx),
        }
    }

    /// Handles one pool event. Returns `false` if there was none.
    pub(super) fn poll_pools(&mut self, ctx: &mut Ctx<'_>) -> bool {
        match self.pools.iter_mut().find_map(Pool::next_event) {
            Some(PoolEvent::Connection(ticket, conn)) => self.begin(ticket, conn, ctx),
            Some(
                PoolEvent::Broken(ticket) | PoolEvent::Silent(ticket) | PoolEvent::Nothing(ticket),
            ) => {
                self.on_failure(ticket, ctx);
            }
            None => return false,
        }
        true
    }

    /// Returns `false` if `conn` is not a database connection.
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
        let worker = self.workers.get_mut(&ticket).expect("the worker exists");
        worker.database = Some(conn);
        self.sessions.entry(worker.session).or_default().last[worker.pool] = Some(conn);
        self.next_trip(ticket, ctx);
    }

    /// Starts the next round trip. After the last one, begins the transaction or ends the call.
    fn next_trip(&mut self, ticket: Ticket, ctx: &mut Ctx<'_>) {
        let worker = self.workers.get_mut(&ticket).expect("the worker exists");
        if let [RoundTrip { statement: Statement::Set, .. }, rest @ ..] = worker.trips
            && !self.options.sends_resets
        {
            worker.trips = rest;
        }
        let next = match worker.trips.first() {
            Some(trip) if mutation!("hms/single-pool", trip.pool != worker.pool, false) => {
                let database = worker.database.take().expect("the worker holds a connection");
                self.pools[worker.pool].release(database, ctx);
                return self.borrow(ticket, ctx);
            }
            Some(trip) => Next::Query(trip.statement, trip.count),
            None if worker.response.is_some() => return self.end(ticket, ctx),
            None => {
                // wire traces show nearly all processing time here
                ctx.work(self.options.call_work);
                script::begin(worker.request)
            }
        };
        self.advance(ticket, next, ctx);
    }

    fn on_database(&mut self, ticket: Ticket, event: ConnEvent, ctx: &mut Ctx<'_>) {
        let ConnEvent::Message(slot) = event else {
            if !matches!(event, ConnEvent::Drained | ConnEvent::Connected) {
                self.on_failure(ticket, ctx);
            }
            return;
        };
        let Packet::Reply(reply) = ctx.take::<MySql>(slot) else { return };
        let worker = self.workers.get_mut(&ticket).expect("the worker exists");
        if let [_, rest @ ..] = worker.trips {
            (worker.trips, worker.lookup_retried) = (rest, false);
            return self.next_trip(ticket, ctx);
        }
        worker.checks.on_reply(worker.last_statement, &reply);
        if worker.response.is_some() {
            return match matches!(reply, Reply::Failed(_)) {
                true => self.advance(ticket, Next::Fail, ctx),
                false => self.on_transaction_ended(ticket, ctx),
            };
        }
        if let Some(then) = worker.then.take() {
            let next = if reply == Reply::Done { then } else { Next::Fail };
            return self.advance(ticket, next, ctx);
        }
        let is_write = matches!(worker.last_statement, Statement::Insert(..) | Statement::Put(..));
        if !self.options.has_transactions && is_write && reply == Reply::Done {
            worker.written = Some((worker.last_statement, reply));
            return self.advance(ticket, Next::Query(Statement::Commit, 1), ctx);
        }
        if worker.written.take_if(|_| matches!(reply, Reply::Failed(_))).is_some() {
            return self.advance(ticket, Next::Fail, ctx);
        }
        let (last_statement, reply) =
            worker.written.take().unwrap_or((worker.last_statement, reply));
        if let (Statement::Insert(row, _) | Statement::Put(row, _), Reply::Done) =
            (last_statement, &reply)
            && row.table == script::TBLS
        {
            ctx.tracepoint(TABLE_ROW_WRITTEN.tracepoint());
        }
        if let (Statement::Read(row), Reply::Found(old)) = (last_statement, &reply)
            && row.table == script::TBLS
        {
            crate::write_trace::on_table_read(worker.request, *old, ctx);
        }
        let next = script::on_reply((worker.request, self.options.rules), last_statement, reply);
        self.advance(ticket, next, ctx);
    }

    fn advance(&mut self, ticket: Ticket, next: Next, ctx: &mut Ctx<'_>) {
        let worker = self.workers.get_mut(&ticket).expect("the worker exists");
        let (statement, count) = match next {
            Next::Query(statement, count) => (statement, count),
            Next::Change(mut changes, then) => {
                let Some(change) = changes.pop_front() else {
                    return self.advance(ticket, *then, ctx);
                };
                worker.then = Some(Next::Change(changes, then));
                (change, 1)
            }
            Next::Respond(response, end) => {
                worker.response = Some(response);
                (end, 1)
            }
            Next::Fail => {
                if let Some(database) = worker.database.take() {
                    self.pools[worker.pool].roll_back(database, ctx);
                }
                return self.on_failure(ticket, ctx);
            }
        };
        ctx.check(worker.checks.on_statement(statement));
        worker.last_statement = statement;
        worker.event = script::inserted_event_id(statement).or(worker.event);
        if let Some(database) = worker.database {
            self.pools[worker.pool].execute(database, (statement, count), ctx);
        }
    }

    fn on_transaction_ended(&mut self, ticket: Ticket, ctx: &mut Ctx<'_>) {
        let worker = self.workers.get_mut(&ticket).expect("the worker exists");
        if let (Some(HmsResponse::Done), Some(number)) = (&worker.response, worker.event) {
            let resource = self.options.events;
            ctx.record(HistoryEvent::Issued { resource, among: 0, number });
            ctx.require_polls();
        }
        worker.trips = match self.options.trips(worker.request) {
            Some(_) if worker.last_statement == Statement::Rollback => &[RESET],
            Some([_, after]) => after,
            None => &[],
        };
        self.next_trip(ticket, ctx);
    }

    fn end(&mut self, ticket: Ticket, ctx: &mut Ctx<'_>) {
        let worker = self.workers.remove(&ticket).expect("the worker exists");
        if let Some(database) = worker.database {
            self.pools[worker.pool].release(database, ctx);
        }
        let response = worker.response.unwrap_or(HmsResponse::MetaException);
        ctx.check(worker.checks.on_response(worker.request, &response));
        self.responses.push_back((worker.caller, response));
    }

    /// Handles a lost connection or a failure to borrow one.
    fn on_failure(&mut self, ticket: Ticket, ctx: &mut Ctx<'_>) {
        let Some(worker) = self.workers.get_mut(&ticket) else { return };
        ctx.require_polls(); // they may fail too, or find an event whose commit was not confirmed
        (worker.response, worker.written, worker.event) = (None, None, None);
        worker.then = None;
        if let Some(database) = worker.database.take() {
            self.pools[worker.pool].evict(database, ctx);
        }
        match worker.trips.first().map_or(FailureMode::Retries, |trip| trip.loss) {
            FailureMode::FallsBack if !worker.lookup_retried => {
                worker.lookup_retried = true;
                self.borrow(ticket, ctx);
            }
            FailureMode::FallsBack | FailureMode::NoDatabase => {
                if let HmsRequest::CreateTable(..) = worker.request {
                    worker.response = Some(HmsResponse::InvalidObject);
                    return self.end(ticket, ctx);
                }
                // Other calls continue with their next transaction.
                let after = worker.trips.splitn(2, |trip| *trip == RESET).nth(1);
                worker.trips = after.unwrap_or_default();
                self.borrow(ticket, ctx);
            }
            FailureMode::Fails => self.end(ticket, ctx),
            FailureMode::Sticks
                if mutation!("hms/drop-dead-connection", self.options.sessions_stick, false) =>
            {
                self.sessions.entry(worker.session).or_default().is_stuck = true;
                ctx.record(HistoryEvent::Noted { name: STUCK.event_name(), fields: [0; 4] });
                self.retry(ticket, ctx);
            }
            FailureMode::Sticks | FailureMode::Retries => self.retry(ticket, ctx),
        }
    }

    /// `RetryingHMSHandler`: retries the whole call on any connection, and finally returns
    /// `MetaException`.
    fn retry(&mut self, ticket: Ticket, ctx: &mut Ctx<'_>) {
        let worker = self.workers.get_mut(&ticket).expect("the worker exists");
        worker.lookup_retried = false;
        worker.failures += 1;
        if mutation!("hms/no-handler-retry", worker.failures <= self.options.retry_attempts, false)
        {
            ctx.arm(self.options.retry_interval, Tag::with(self.options.base_kind, ticket.0));
        } else {
            self.end(ticket, ctx);
        }
    }
}
