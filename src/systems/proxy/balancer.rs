//! Balancer: health checks, and pairs of connections.
//!
//! Here: which server a client gets, what happens when that does not answer.
//! Never here: the interface that is spoken, what a check asks for.
//! Modelled on: HAProxy 2.6 `check.c`, `backend.c`; round robin.
//! Left out: weights, queues, `option allbackups`.

use super::api::{HaproxyStats, STATS_PORT, StatsCommand};
use super::keys;
use super::system::{DOWN, UP};
use crate::collections::{OrdMap, OrdSet};
use crate::engine::config::Config;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Input, Interface, Port, Process, Tag, Timer};
use crate::engine::time::SimDuration;
use crate::history::Fact;
use crate::mutation;

const CHECK: u32 = 1;
const CHECK_OVER: u32 = 2;
const AGAIN: u32 = 3;
const CONNECT_OVER: u32 = 4;
const IDLE: u32 = 5;

/// Slept before another attempt at the same server, or at the only one that is up.
const TURN_AROUND: SimDuration = SimDuration::from_secs(1);

/// What a balancer is made with.
#[derive(Clone, Debug)]
pub(super) struct Options {
    port: Port,
    servers: Vec<ProcessId>,
    /// Those of them that wait until all others are down.
    backups: Vec<ProcessId>,
    checks: bool,
    inter: SimDuration,
    fall: u64,
    rise: u64,
    retries: u64,
    connect_max: SimDuration,
    /// What passes is activity on both sides, so the shorter of their limits counts.
    idle_max: Option<SimDuration>,
    redispatch: bool,
    shuts_sessions_down: bool,
}

impl Options {
    pub(super) fn read(
        config: &Config,
        port: Port,
        (servers, backups): (Vec<ProcessId>, Vec<ProcessId>),
    ) -> Options {
        let limits = [keys::TIMEOUT_CLIENT, keys::TIMEOUT_SERVER].map(|key| config.get(key));
        Options {
            port,
            servers,
            backups,
            checks: config.get(keys::CHECK) == "yes",
            inter: config.get(keys::INTER),
            fall: config.get(keys::FALL),
            rise: config.get(keys::RISE),
            retries: config.get(keys::RETRIES),
            connect_max: config.get(keys::TIMEOUT_CONNECT),
            idle_max: limits.into_iter().filter(|limit| !limit.is_zero()).min(),
            redispatch: config.get(keys::REDISPATCH) == "yes",
            shuts_sessions_down: config.get(keys::ON_MARKED_DOWN) == "shutdown-sessions",
        }
    }
}

#[derive(Clone, Copy, Debug)]
struct Server {
    up: bool,
    /// Checks in a row that speak against its state.
    against: u64,
    check: Option<(Conn, Timer)>,
}

/// What a check asks beside a connect, and what an answer says; none: not yet.
#[derive(Clone)]
pub(super) struct Question<I: Interface> {
    pub(super) ask: I::Message,
    pub(super) says: fn(&I::Message) -> Option<bool>,
}

/// A client and its server.
#[derive(Clone)]
struct Session<I: Interface> {
    client: Conn,
    server: usize,
    /// Once it is connected, or while it is being connected.
    other: Option<Conn>,
    connected: bool,
    attempts: u64,
    /// Of the connect, then of silence.
    limit: Timer,
    /// What the client has said meanwhile.
    held: Vec<I::Message>,
}

/// A balancer for one interface.
#[derive(Clone)]
pub(super) struct Balancer<I: Interface> {
    options: Options,
    question: Option<Question<I>>,
    servers: Vec<Server>,
    sessions: OrdMap<u64, Session<I>>,
    /// Their numbers, by either connection.
    by_conn: OrdMap<Conn, u64>,
    last: u64,
    next: usize,
    /// Operators who are connected, and whether one of them has put all servers aside.
    operators: OrdSet<Conn>,
    in_maintenance: bool,
}

impl<I: Interface> Balancer<I> {
    pub(super) fn new(options: Options, question: Option<Question<I>>) -> Balancer<I> {
        // `srv->check.health = rise`: at first one failed check is enough.
        let server = Server { up: true, against: options.fall.saturating_sub(1), check: None };
        let servers = vec![server; options.servers.len()];
        Balancer {
            options,
            question,
            servers,
            sessions: OrdMap::new(),
            by_conn: OrdMap::new(),
            last: 0,
            next: 0,
            operators: OrdSet::new(),
            in_maintenance: false,
        }
    }

    /// Whether a server is up and no backup.
    fn takes_turns(&self, server: usize) -> bool {
        self.servers[server].up && !self.options.backups.contains(&self.options.servers[server])
    }

    /// Round robin; one that has just failed only if there is no other, and the first backup only
    /// if there is none at all (`fwrr_get_next_server`).
    fn choose(&mut self, avoid: Option<usize>) -> Option<usize> {
        if self.in_maintenance {
            return None;
        }
        let count = self.servers.len();
        let up = (0..count).map(|n| (self.next + n) % count).filter(|n| self.takes_turns(*n));
        let Some(chosen) = up.min_by_key(|n| Some(*n) == avoid) else {
            return self.servers.iter().position(|server| server.up);
        };
        self.next = chosen + 1;
        Some(chosen)
    }

    fn check(&mut self, server: usize, ctx: &mut Ctx<'_>) {
        let conn = ctx.connect::<I>(self.options.servers[server], self.options.port);
        let limit = ctx.arm(self.options.inter, Tag::with(CHECK_OVER, server as u64));
        self.servers[server].check = Some((conn, limit));
    }

    /// A server has said something to a check.
    fn on_said(&mut self, server: usize, said: &I::Message, ctx: &mut Ctx<'_>) {
        let (Some(question), Some((check, _))) = (&self.question, self.servers[server].check)
        else {
            return;
        };
        match (question.says)(said) {
            Some(good) => self.checked(server, good, ctx),
            None => ctx.send::<I>(check, question.ask.clone()),
        }
    }

    fn checked(&mut self, server: usize, good: bool, ctx: &mut Ctx<'_>) {
        let state = &mut self.servers[server];
        if let Some((conn, limit)) = state.check.take() {
            ctx.cancel(limit);
            ctx.close(conn);
        }
        state.against = if good == state.up { 0 } else { state.against + 1 };
        let enough = if state.up { self.options.fall } else { self.options.rise };
        if enough <= state.against {
            (state.up, state.against) = (good, 0);
            let name = if good { UP.note() } else { DOWN.note() };
            let who = u64::from(self.options.servers[server].0);
            ctx.note(Fact::Noted { name, fields: [who, 0, 0, 0] });
            if !good && self.options.shuts_sessions_down {
                self.shut_down(server, ctx);
            }
        }
        ctx.arm(self.options.inter, Tag::with(CHECK, server as u64));
    }

    /// `srv_shutdown_streams`: who was given to a server has to connect anew.
    fn shut_down(&mut self, server: usize, ctx: &mut Ctx<'_>) {
        let through = self.sessions.iter().filter(|(_, at)| at.server == server);
        let through: Vec<u64> = through.map(|(session, _)| *session).collect();
        through.into_iter().for_each(|session| self.end(session, ctx));
    }

    fn connect(&mut self, session: u64, ctx: &mut Ctx<'_>) {
        let Some(at) = self.sessions.get_mut(&session) else { return };
        at.attempts += 1;
        let other = ctx.connect::<I>(self.options.servers[at.server], self.options.port);
        at.other = Some(other);
        self.by_conn.insert(other, session);
        at.limit = ctx.arm(self.options.connect_max, Tag::with(CONNECT_OVER, session));
    }

    /// The server of a session did not answer. Who has waited for a time-out does not sleep too.
    fn fails(&mut self, session: u64, has_waited: bool, ctx: &mut Ctx<'_>) {
        let Some(at) = self.sessions.get_mut(&session) else { return };
        ctx.cancel(at.limit);
        if let Some(other) = at.other.take() {
            self.by_conn.remove(&other);
        }
        if self.options.retries < at.attempts {
            return self.end(session, ctx);
        }
        let failed = at.server;
        // `stream_choose_redispatch`: round robin need not wait for the last attempt.
        if self.options.redispatch
            && let Some(other) = self.choose(Some(failed))
            && let Some(at) = self.sessions.get_mut(&session)
        {
            at.server = other;
            if 1 < (0..self.servers.len()).filter(|n| self.takes_turns(*n)).count() {
                return self.connect(session, ctx);
            }
        }
        if has_waited {
            return self.connect(session, ctx);
        }
        ctx.arm(TURN_AROUND, Tag::with(AGAIN, session));
    }

    fn was_active(&mut self, session: u64, ctx: &mut Ctx<'_>) {
        let Some(idle_max) =
            mutation!("proxy/no-idle-timeout", self.options.idle_max, None::<SimDuration>)
        else {
            return;
        };
        if let Some(at) = self.sessions.get_mut(&session).filter(|at| at.connected) {
            ctx.rearm(&mut at.limit, idle_max, Tag::with(IDLE, session));
        }
    }

    fn end(&mut self, session: u64, ctx: &mut Ctx<'_>) {
        let Some(at) = self.sessions.remove(&session) else { return };
        ctx.cancel(at.limit);
        for conn in [at.client].into_iter().chain(at.other) {
            self.by_conn.remove(&conn);
            ctx.close(conn);
        }
    }

    fn on_operator(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        let ConnEvent::Message(slot) = event else {
            return;
        };
        match ctx.take::<HaproxyStats>(slot) {
            StatsCommand::Maintenance => {
                self.in_maintenance = true;
                let all: Vec<u64> = self.sessions.keys().copied().collect();
                all.into_iter().for_each(|session| self.end(session, ctx));
            }
            StatsCommand::Ready => self.in_maintenance = false,
        }
        self.operators.remove(&conn);
        ctx.close(conn);
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        if let ConnEvent::Accepted { port: STATS_PORT, .. } = event {
            self.operators.insert(conn);
        }
        if self.operators.contains(&conn) {
            return self.on_operator(conn, event, ctx);
        }
        let is_check = |server: &Server| server.check.is_some_and(|(check, _)| check == conn);
        if let Some(server) = self.servers.iter().position(is_check) {
            return match event {
                ConnEvent::Message(slot) => {
                    let said = ctx.take::<I>(slot);
                    self.on_said(server, &said, ctx);
                }
                ConnEvent::Connected if self.question.is_none() => self.checked(server, true, ctx),
                ConnEvent::Connected | ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
                ConnEvent::Refused
                | ConnEvent::Unreachable
                | ConnEvent::TimedOut
                | ConnEvent::Reset
                | ConnEvent::Closed => self.checked(server, false, ctx),
            };
        }
        if let ConnEvent::Accepted { .. } = event {
            let Some(server) = self.choose(None) else { return ctx.close(conn) };
            self.last += 1;
            let session = Session {
                client: conn,
                server,
                other: None,
                connected: false,
                attempts: 0,
                limit: Timer::NONE,
                held: Vec::new(),
            };
            self.sessions.insert(self.last, session);
            self.by_conn.insert(conn, self.last);
            return self.connect(self.last, ctx);
        }
        let Some(&session) = self.by_conn.get(&conn) else {
            if let ConnEvent::Message(slot) = event {
                ctx.discard(slot);
            }
            return;
        };
        let at = self.sessions.get_mut(&session).expect("its connections end with it");
        let is_client = at.client == conn;
        match event {
            ConnEvent::Message(slot) => {
                let message = ctx.take::<I>(slot);
                match (is_client, at.other) {
                    (true, Some(other)) if at.connected => ctx.send::<I>(other, message),
                    (true, _) => at.held.push(message),
                    (false, _) => ctx.send::<I>(at.client, message),
                }
                self.was_active(session, ctx);
            }
            ConnEvent::Connected => {
                ctx.cancel(at.limit);
                at.connected = true;
                for message in std::mem::take(&mut at.held) {
                    ctx.send::<I>(conn, message);
                }
                self.was_active(session, ctx);
            }
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                if is_client || at.connected {
                    self.end(session, ctx);
                } else {
                    self.fails(session, false, ctx);
                }
            }
            ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
        }
    }
}

impl<I: Interface + Clone + Send> Process for Balancer<I> {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                ctx.listen::<I>(self.options.port);
                ctx.listen::<HaproxyStats>(STATS_PORT);
                if self.options.checks {
                    (0..self.servers.len()).for_each(|server| self.check(server, ctx));
                }
            }
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Timer(Tag { kind, arg }) => {
                let server = usize::try_from(arg).expect("a server");
                match kind {
                    CHECK => self.check(server, ctx),
                    CHECK_OVER => self.checked(server, false, ctx),
                    AGAIN => self.connect(arg, ctx),
                    IDLE => self.end(arg, ctx),
                    _ => {
                        if let Some(other) = self.sessions.get(&arg).and_then(|at| at.other) {
                            ctx.abort(other);
                        }
                        self.fails(arg, true, ctx);
                    }
                }
            }
            Input::Admin(slot) => ctx.discard(slot),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            CHECK => "health check interval",
            CHECK_OVER => "health check time-out",
            AGAIN => "proxy turn-around",
            CONNECT_OVER => "proxy connect time-out",
            IDLE => "proxy idle time-out",
            _ => "timer",
        }
    }
}
