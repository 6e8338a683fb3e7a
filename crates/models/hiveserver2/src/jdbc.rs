//! One thread's JDBC connection: `HiveConnection` and `HiveStatement`.
//!
//! The driver tries other servers only while connecting. A statement on a broken connection fails,
//! and the application opens a new connection for its next statement.

use hadr_core::engine::config::Config;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Conn, ConnEvent, Ctx, Monotonic, Purpose, SimDuration, Tag, Timer, below};
use hadr_core::mutation;
use hadr_hms::api::{HmsRequest, HmsResponse, TableCalls};
use hadr_hms::client_lib::CallResult;
use hadr_hms::service_keys as keys;

use crate::events;
use crate::lookup::Lookup;
use crate::registration::Discovery;
use crate::wire::{CliService, PORT, Statement};

const CHOICE: Purpose = Purpose::named("jdbc/server-choice");
const SOCKET: u32 = 0;
const PAUSE: u32 = 1;
const LOOKUP: u32 = 2;
/// The argument of a `PAUSE` timer that interrupts the thread instead.
const INTERRUPT: u64 = 1;
pub(crate) const SOCKET_TIMEOUT_NAME: &str = "jdbc socket timeout";

#[derive(Clone)]
pub(crate) struct HiveConnection {
    /// The host in the URL, used without discovery.
    address: ProcessId,
    lookup: Option<Lookup>,
    passes_max: u64,
    retry_interval: SimDuration,
    socket_timeout: SimDuration,
    /// Whether each statement gets a connection of its own.
    is_fresh: bool,
    base_kind: u32,

    conn: Option<Conn>,
    timer: Timer,
    pause: Timer,
    /// The server that holds the session. It outlasts `conn` if that broke while idle.
    session: Option<ProcessId>,
    has_lost_session: bool,
    statement: Option<Statement>,
    /// When the server accepted the statement.
    running_since: Option<Monotonic>,
    passes: u64,
    /// The sequence numbers of the znodes tried in this pass.
    rejected: Vec<u64>,
    choices: u64,
    result: Option<CallResult>,
}

impl HiveConnection {
    pub(crate) fn new(
        config: &Config,
        address: ProcessId,
        discovery: Option<Discovery>,
        is_fresh: bool,
        thread: u32,
    ) -> HiveConnection {
        let base_kind = Self::base_kind(thread);
        HiveConnection {
            address,
            lookup: discovery.map(|discovery| Lookup::new(discovery, base_kind + LOOKUP)),
            passes_max: config.get(keys::JDBC_RETRIES),
            retry_interval: config.get(keys::JDBC_RETRY_INTERVAL),
            socket_timeout: config.get(keys::JDBC_SOCKET_TIMEOUT),
            is_fresh,
            base_kind,
            conn: None,
            timer: Timer::NONE,
            pause: Timer::NONE,
            session: None,
            has_lost_session: false,
            statement: None,
            running_since: None,
            passes: 0,
            rejected: Vec::new(),
            choices: 0,
            result: None,
        }
    }

    pub(crate) fn execute(&mut self, statement: Statement, ctx: &mut Ctx<'_>) {
        (self.statement, self.passes) = (Some(statement), 0);
        self.rejected.clear();
        match (self.session, self.conn, &mut self.lookup) {
            (Some(_), Some(_), _) => self.send(CliService::ExecuteStatement(statement), ctx),
            (Some(_), None, _) => self.on_error("Broken pipe", ctx),
            (None, _, Some(lookup)) => lookup.start(ctx),
            (None, _, None) => self.connect(ctx),
        }
    }

    fn connect(&mut self, ctx: &mut Ctx<'_>) {
        self.conn = Some(ctx.connect_by_name::<CliService>(self.address, PORT));
        self.restart_timeout(ctx);
    }

    fn send(&mut self, request: CliService, ctx: &mut Ctx<'_>) {
        ctx.send::<CliService>(self.conn.expect("the connection is open"), request);
        self.restart_timeout(ctx);
    }

    fn restart_timeout(&mut self, ctx: &mut Ctx<'_>) {
        if !self.socket_timeout.is_zero() {
            ctx.rearm(&mut self.timer, self.socket_timeout, Tag::new(self.base_kind + SOCKET));
        }
    }

    /// Picks a random registered server that has not failed in this pass.
    fn poll_lookup(&mut self, ctx: &mut Ctx<'_>) {
        let Some(mut instances) = self.lookup.as_mut().and_then(|lookup| lookup.result.take())
        else {
            return;
        };
        let is_first_attempt = self.rejected.is_empty();
        if instances.iter().all(|instance| self.rejected.contains(&instance.sequence)) {
            self.passes += 1;
            self.rejected.clear();
        }
        instances.retain(|instance| !self.rejected.contains(&instance.sequence));
        if instances.is_empty() || self.passes_max <= self.passes {
            return self.fail(false);
        }
        self.choices += 1;
        let ordinal =
            u64::from(ctx.starts()) << 52 ^ u64::from(self.base_kind) << 32 ^ self.choices;
        let index = below(ctx.random(CHOICE, ordinal).first(), instances.len() as u64);
        let chosen = instances[usize::try_from(index).expect("the index is in range")];
        self.rejected.push(chosen.sequence);
        self.address = chosen.server;
        if is_first_attempt { self.connect(ctx) } else { self.pause(ctx) }
    }

    fn pause(&mut self, ctx: &mut Ctx<'_>) {
        self.pause = ctx.arm(self.retry_interval, Tag::new(self.base_kind + PAUSE));
    }

    /// The timer with which a restart of the application interrupts a thread.
    pub(crate) fn interrupt_tag(thread: u32) -> Tag {
        Tag::with(Self::base_kind(thread) + PAUSE, INTERRUPT)
    }

    /// Fails the statement in progress, and leaves the connection as a new one.
    fn interrupt(&mut self, ctx: &mut Ctx<'_>) {
        let was_sent = self.session.is_some();
        self.has_lost_session |= was_sent;
        ctx.cancel(self.pause);
        self.end_session(ctx);
        if let Some(lookup) = &mut self.lookup {
            lookup.cancel(ctx);
        }
        if self.statement.is_some() {
            self.fail(was_sent);
        }
    }

    fn on_error(&mut self, error: &str, ctx: &mut Ctx<'_>) {
        ctx.log_call_error(self.address, format_args!("TTransportException: {error}"));
        let (session, was_sent) = (self.session, self.conn.is_some());
        self.end_session(ctx);
        if let Some(ProcessId(server)) = session {
            self.has_lost_session = true;
            events::record(events::SESSION_LOST, &[server.into()], ctx);
            if let Some(since) = self.running_since {
                events::record(
                    events::STATEMENT_LOST,
                    &[server.into(), ctx.now().monotonic.since(since).as_nanos()],
                    ctx,
                );
            }
            self.fail(was_sent);
        } else if let Some(lookup) = &mut self.lookup {
            lookup.start(ctx);
        } else {
            self.passes += 1;
            if self.passes < self.passes_max { self.pause(ctx) } else { self.fail(false) }
        }
    }

    fn fail(&mut self, maybe_executed: bool) {
        self.finish(CallResult { reply: None, maybe_executed });
    }

    fn finish(&mut self, result: CallResult) {
        (self.statement, self.running_since, self.result) = (None, None, Some(result));
    }

    fn on_response(&mut self, response: CliService, ctx: &mut Ctx<'_>) {
        let Some(statement) = self.statement else { return };
        match response {
            CliService::Opened(server) => {
                self.session = Some(server);
                if !self.is_fresh {
                    let event = if std::mem::take(&mut self.has_lost_session) {
                        events::RECONNECTED
                    } else {
                        events::SESSION_OPENED
                    };
                    events::record(event, &[server.0.into()], ctx);
                }
                self.send(CliService::ExecuteStatement(statement), ctx);
            }
            CliService::Running => {
                self.running_since.get_or_insert(ctx.now().monotonic);
                self.send(CliService::GetOperationStatus, ctx);
            }
            CliService::Finished(result) => {
                ctx.cancel(self.timer);
                let error = result
                    .reply
                    .as_ref()
                    .map_or(Some("cannot reach the Metastore"), HmsResponse::exception);
                if let Some(error) = error {
                    ctx.log_call_error(self.address, format_args!("HiveSQLException: {error}"));
                }
                if self.is_fresh {
                    self.end_session(ctx);
                }
                self.finish(result);
            }
            CliService::OpenSession
            | CliService::ExecuteStatement(_)
            | CliService::GetOperationStatus => unreachable!("servers send only responses"),
        }
    }
}

impl TableCalls for HiveConnection {
    const TIMER_KINDS: u32 = LOOKUP + Lookup::TIMER_KINDS;

    fn call(&mut self, request: HmsRequest, ctx: &mut Ctx<'_>) {
        self.execute(Statement::Metadata(request), ctx);
    }

    fn end_session(&mut self, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.timer);
        self.session = None;
        if let Some(conn) = self.conn.take() {
            ctx.close(conn);
        }
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        if self.conn != Some(conn) {
            let is_own =
                self.lookup.as_mut().is_some_and(|lookup| lookup.on_connection(conn, event, ctx));
            self.poll_lookup(ctx);
            return is_own;
        }
        match event {
            ConnEvent::Connected => self.send(CliService::OpenSession, ctx),
            ConnEvent::Message(slot) => {
                let response = ctx.take::<CliService>(slot);
                self.on_response(response, ctx);
            }
            ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
            _ if self.statement.is_none() => self.conn = None,
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => self.on_error(event.error_message(), ctx),
        }
        true
    }

    fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        match (tag.kind - self.base_kind, &mut self.lookup) {
            (SOCKET, _) => self.on_error("SocketTimeoutException", ctx),
            (PAUSE, _) if tag.arg == INTERRUPT => {
                if !mutation!("hiveserver2/ignore-restart") {
                    self.interrupt(ctx);
                }
            }
            (LOOKUP.., Some(lookup)) => {
                lookup.on_timer(tag, ctx);
                self.poll_lookup(ctx);
            }
            _ => self.connect(ctx),
        }
    }

    fn ended(&mut self) -> Option<CallResult> {
        self.result.take()
    }

    fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match tag.kind.checked_sub(self.base_kind)? {
            SOCKET => Some(SOCKET_TIMEOUT_NAME),
            PAUSE if tag.arg == INTERRUPT => Some("application restart"),
            PAUSE => Some("jdbc retry interval"),
            _ => self.lookup.as_ref()?.tag_name(tag),
        }
    }
}
