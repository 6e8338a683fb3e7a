//! An LVS director, which maintains the IPVS table from `TCP_CHECK` results. The simulated kernel
//! forwards the connections.
//!
//! Follows the health check process of keepalived 2.3, which runs alongside its VRRP process.

use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Input, Interface, Port, Process, Tag, Timer};
use hadr_core::engine::random::rng::{Purpose, below};
use hadr_core::engine::time::SimDuration;
use hadr_core::engine::{BackendStatus, Scheduler, VirtualServer};
use hadr_core::history::HistoryEvent;

use super::checker::{CheckOptions, Checker, Pool};
use super::daemon::Keepalived;
use super::keys;
use super::system::{REAL_SERVER_DOWN, REAL_SERVER_UP};

const WARMUP: Purpose = Purpose::named("keepalived/warmup");
/// `BOOTSTRAP_DELAY`
const BOOTSTRAP: SimDuration = SimDuration::from_secs(1);

/// Numbered after the VRRP daemon's timers.
const CHECK: u32 = 11;
const CHECK_TIMEOUT: u32 = 12;

/// The backends of the virtual server.
#[derive(Clone, Debug)]
pub struct Servers {
    pub port: Port,
    pub real: Vec<ProcessId>,
    pub sorry: Option<ProcessId>,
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
pub struct Director<I> {
    vrrp: Option<Keepalived<I>>,
    table: VirtualServer,
    real: Vec<RealServer>,
    sorry: Option<ProcessId>,
    pool: Pool,
    delay_loop: SimDuration,
    connect_timeout: SimDuration,
}

impl<I: Interface> Director<I> {
    pub fn new(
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
        let options = CheckOptions {
            delay_loop,
            retry: config.get(keys::RETRY),
            delay_before_retry: config.get(keys::DELAY_BEFORE_RETRY),
            alpha: config.get(keys::ALPHA),
        };
        let checker = Checker::new(options);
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
            connect_timeout: config.get(keys::CONNECT_TIMEOUT),
        })
    }

    /// Updates the kernel's table if it has changed.
    fn update_table(&mut self, ctx: &mut Ctx<'_>) {
        let up: Vec<bool> = self.real.iter().map(|server| server.checker.is_up()).collect();
        let (statuses, sorry) = self.pool.statuses(&up);
        let real = self.real.iter().map(|server| server.process).zip(statuses);
        let servers = real.chain(self.sorry.map(|server| (server, sorry)));
        let servers: Vec<(ProcessId, BackendStatus)> = servers.collect();
        if servers != self.table.servers {
            self.table.servers = servers;
            ctx.balance(self.table.clone());
        }
    }

    fn check(&mut self, server: usize, ctx: &mut Ctx<'_>) {
        let conn = ctx.connect::<I>(self.real[server].process, self.table.port);
        let timeout = ctx.arm(self.connect_timeout, Tag::with(CHECK_TIMEOUT, server as u64));
        self.real[server].check = Some((conn, timeout));
    }

    fn on_check_result(&mut self, server: usize, passed: bool, ctx: &mut Ctx<'_>) {
        let state = &mut self.real[server];
        if let Some((conn, timeout)) = state.check.take() {
            ctx.cancel(timeout);
            ctx.close(conn);
        }
        let was_up = state.checker.is_up();
        let next = state.checker.on_result(passed);
        ctx.arm(next, Tag::with(CHECK, server as u64));
        if was_up != state.checker.is_up() {
            let name =
                if passed { REAL_SERVER_UP.event_name() } else { REAL_SERVER_DOWN.event_name() };
            ctx.record(HistoryEvent::Noted { name, fields: [u64::from(state.process.0), 0, 0, 0] });
            self.update_table(ctx);
        }
    }

    /// Schedules each server's first check at a random point within `delay_loop`.
    fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.update_table(ctx);
        for server in 0..self.real.len() as u64 {
            let ordinal = u64::from(ctx.starts()) << 32 | server;
            let warm_up = below(ctx.random(WARMUP, ordinal).first(), self.delay_loop.as_nanos());
            let first = BOOTSTRAP + SimDuration::from_nanos(warm_up);
            ctx.arm(first, Tag::with(CHECK, server));
        }
    }

    fn on_check(&mut self, server: usize, event: ConnEvent, ctx: &mut Ctx<'_>) {
        match event {
            ConnEvent::Message(slot) => ctx.discard(slot),
            ConnEvent::Connected => self.on_check_result(server, true, ctx),
            ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => self.on_check_result(server, false, ctx),
        }
    }
}

impl<I: Interface + Clone + Send> Process for Director<I> {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => self.start(ctx),
            Input::Timer(Tag { kind, arg }) if [CHECK, CHECK_TIMEOUT].contains(&kind) => {
                let server = usize::try_from(arg).expect("the tag holds a server index");
                return match kind {
                    CHECK => self.check(server, ctx),
                    _ => self.on_check_result(server, false, ctx),
                };
            }
            Input::Connection(conn, event) => {
                let owns_conn =
                    |server: &RealServer| server.check.is_some_and(|check| check.0 == conn);
                if let Some(server) = self.real.iter().position(owns_conn) {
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
            (CHECK_TIMEOUT, _) => "keepalived connect_timeout",
            (_, Some(vrrp)) => vrrp.tag_name(tag),
            (_, None) => "timer",
        }
    }
}
