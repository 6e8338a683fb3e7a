//! Director: a host whose kernel leads connections to the servers that answer its checks.
//!
//! Here: `TCP_CHECK`s, and the table that follows from them.
//! Never here: the connections themselves, which pass the kernel alone (`engine::tcp::ipvs`).
//! Modelled on: keepalived 2.3, its process for health checks beside the one for VRRP.

use super::checker::{Checker, Patience, Pool};
use super::daemon::Keepalived;
use super::keys;
use super::system::{REAL_SERVER_DOWN, REAL_SERVER_UP};
use crate::engine::config::Config;
use crate::engine::ctx::Ctx;
use crate::engine::dice::{Purpose, below};
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Input, Interface, Port, Process, Tag, Timer};
use crate::engine::time::SimDuration;
use crate::engine::{Scheduler, Standing, VirtualServer};
use crate::history::Fact;

const WARMUP: Purpose = Purpose::named("keepalived/warmup");
/// `BOOTSTRAP_DELAY`
const BOOTSTRAP: SimDuration = SimDuration::from_secs(1);

/// Behind those of the daemon for VRRP.
const CHECK: u32 = 11;
const CHECK_OVER: u32 = 12;

/// What stands behind the address.
#[derive(Clone, Debug)]
pub(super) struct Servers {
    pub(super) port: Port,
    pub(super) real: Vec<ProcessId>,
    pub(super) sorry: Option<ProcessId>,
}

#[derive(Clone, Debug)]
struct RealServer {
    process: ProcessId,
    checker: Checker,
    check: Option<(Conn, Timer)>,
}

/// One `virtual_server`, and the instance of VRRP that moves its address, if there are several
/// directors.
#[derive(Clone)]
pub(super) struct Director<I> {
    vrrp: Option<Keepalived<I>>,
    table: VirtualServer,
    real: Vec<RealServer>,
    sorry: Option<ProcessId>,
    pool: Pool,
    delay_loop: SimDuration,
    connect_max: SimDuration,
}

impl<I: Interface> Director<I> {
    pub(super) fn new(
        config: &Config,
        servers: Servers,
        vrrp: Option<Keepalived<I>>,
    ) -> Result<Director<I>, String> {
        let scheduler = match config.get(keys::LB_ALGO).as_str() {
            "rr" => Scheduler::RoundRobin,
            "lc" | "wlc" => Scheduler::LeastConnections,
            other => return Err(format!("lb_algo must be rr, lc or wlc, not {other}")),
        };
        let delay_loop = config.get(keys::DELAY_LOOP);
        let patience = Patience {
            delay_loop,
            retry: config.get(keys::RETRY),
            delay_before_retry: config.get(keys::DELAY_BEFORE_RETRY),
            alpha: config.get(keys::ALPHA),
        };
        let checker = Checker::new(patience);
        let real = servers.real.into_iter();
        Ok(Director {
            vrrp,
            table: VirtualServer {
                port: servers.port,
                scheduler,
                servers: Vec::new(),
                expires: config.get(keys::EXPIRE_NODEST_CONN) != 0,
                synced: config.get(keys::LVS_SYNC_DAEMON),
            },
            real: real.map(|process| RealServer { process, checker, check: None }).collect(),
            sorry: servers.sorry,
            pool: Pool {
                quorum: config.get(keys::QUORUM),
                inhibits: config.get(keys::INHIBIT_ON_FAILURE),
                has_sorry_server: servers.sorry.is_some(),
            },
            delay_loop,
            connect_max: config.get(keys::CONNECT_TIMEOUT),
        })
    }

    /// Tells the kernel who is in the table, if that has changed.
    fn fill_table(&mut self, ctx: &mut Ctx<'_>) {
        let up: Vec<bool> = self.real.iter().map(|server| server.checker.is_up()).collect();
        let (standings, sorry) = self.pool.standings(&up);
        let real = self.real.iter().map(|server| server.process).zip(standings);
        let servers = real.chain(self.sorry.map(|server| (server, sorry)));
        let servers: Vec<(ProcessId, Standing)> = servers.collect();
        if servers != self.table.servers {
            self.table.servers = servers;
            ctx.balance(self.table.clone());
        }
    }

    fn check(&mut self, server: usize, ctx: &mut Ctx<'_>) {
        let conn = ctx.connect::<I>(self.real[server].process, self.table.port);
        let limit = ctx.arm(self.connect_max, Tag::with(CHECK_OVER, server as u64));
        self.real[server].check = Some((conn, limit));
    }

    fn checked(&mut self, server: usize, good: bool, ctx: &mut Ctx<'_>) {
        let state = &mut self.real[server];
        if let Some((conn, limit)) = state.check.take() {
            ctx.cancel(limit);
            ctx.close(conn);
        }
        let was_up = state.checker.is_up();
        let next = state.checker.ended(good);
        ctx.arm(next, Tag::with(CHECK, server as u64));
        if was_up != state.checker.is_up() {
            let name = if good { REAL_SERVER_UP.note() } else { REAL_SERVER_DOWN.note() };
            ctx.note(Fact::Noted { name, fields: [u64::from(state.process.0), 0, 0, 0] });
            self.fill_table(ctx);
        }
    }

    /// A random part of `delay_loop` passes before the first check of each server.
    fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.fill_table(ctx);
        for server in 0..self.real.len() as u64 {
            let ordinal = u64::from(ctx.starts()) << 32 | server;
            let warm_up = below(ctx.dice(WARMUP, ordinal).first(), self.delay_loop.as_nanos());
            let first = BOOTSTRAP + SimDuration::from_nanos(warm_up);
            ctx.arm(first, Tag::with(CHECK, server));
        }
    }

    fn on_check(&mut self, server: usize, event: ConnEvent, ctx: &mut Ctx<'_>) {
        match event {
            ConnEvent::Message(slot) => ctx.discard(slot),
            ConnEvent::Connected => self.checked(server, true, ctx),
            ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => self.checked(server, false, ctx),
        }
    }
}

impl<I: Interface + Clone + Send> Process for Director<I> {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => self.start(ctx),
            Input::Timer(Tag { kind, arg }) if [CHECK, CHECK_OVER].contains(&kind) => {
                let server = usize::try_from(arg).expect("a server");
                return match kind {
                    CHECK => self.check(server, ctx),
                    _ => self.checked(server, false, ctx),
                };
            }
            Input::Connection(conn, event) => {
                let is_its = |server: &RealServer| server.check.is_some_and(|one| one.0 == conn);
                if let Some(server) = self.real.iter().position(is_its) {
                    return self.on_check(server, event, ctx);
                }
            }
            Input::Timer(_)
            | Input::Admin(_)
            | Input::Disk(..)
            | Input::Granted(_)
            | Input::Flow(..) => {}
        }
        match (&mut self.vrrp, input) {
            (Some(vrrp), input) => vrrp.step(input, ctx),
            (None, Input::Admin(slot) | Input::Connection(_, ConnEvent::Message(slot))) => {
                ctx.discard(slot);
            }
            (None, _) => {}
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match (tag.kind, &self.vrrp) {
            (CHECK, _) => "keepalived delay_loop",
            (CHECK_OVER, _) => "keepalived connect_timeout",
            (_, Some(vrrp)) => vrrp.tag_name(tag),
            (_, None) => "timer",
        }
    }
}
