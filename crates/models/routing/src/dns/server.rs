//! A name server with health checks, and the intermediate resolver's cache. `rpc::resolver`
//! models the JVM's cache.
//!
//! Follows Route 53 failover routing: a TCP check must connect within 10 s, and the first server is
//! returned if all are unhealthy. One checker stands for Route 53's many, of which 18% must agree.

use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{
    Conn, ConnEvent, Gate, Input, Interface, Port, Process, Tag, Timer,
};
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::history::HistoryEvent;
use hadr_core::mutation;
use hadr_core::rpc::resolver::{DNS_PORT, Dns, DnsPacket};

use super::keys;
use super::system::{HEALTHY, NAME_MOVED, UNHEALTHY};

/// Opens when the record switches to another server.
const MOVED: Gate = Gate::named("dns/moved");

const CHECK: u32 = 1;
const CHECK_TIMEOUT: u32 = 2;

const CONNECT_TIMEOUT: SimDuration = SimDuration::from_secs(10);

#[derive(Clone, Copy, Debug)]
struct Server {
    process: ProcessId,
    healthy: bool,
    /// Consecutive check results that contradict `healthy`.
    streak: u64,
    check: Option<(Conn, Timer)>,
}

/// Serves one name for servers that implement interface `I`.
#[derive(Clone)]
pub struct NameServer<I> {
    port: Port,
    ttl: SimDuration,
    interval: SimDuration,
    threshold: u64,
    servers: Vec<Server>,
    /// The answer cached by intermediate resolvers, and when it was fetched.
    cached: Option<(ProcessId, Monotonic)>,
    interface: std::marker::PhantomData<I>,
}

impl<I: Interface> NameServer<I> {
    pub fn new(
        config: &Config,
        port: Port,
        servers: impl Iterator<Item = ProcessId>,
    ) -> NameServer<I> {
        let server = |process| Server { process, healthy: true, streak: 0, check: None };
        NameServer {
            port,
            ttl: config.get(keys::TTL),
            interval: config.get(keys::REQUEST_INTERVAL),
            threshold: config.get(keys::FAILURE_THRESHOLD),
            servers: servers.map(server).collect(),
            cached: None,
            interface: std::marker::PhantomData,
        }
    }

    fn resolve(&mut self, now: Monotonic) -> Option<ProcessId> {
        if let Some((address, since)) = self.cached
            && mutation!("dns/no-resolver-cache", now.since(since) < self.ttl, false)
        {
            return Some(address);
        }
        let address = self.current_target()?;
        self.cached = Some((address, now));
        Some(address)
    }

    /// The authoritative answer.
    fn current_target(&self) -> Option<ProcessId> {
        let healthy = self.servers.iter().find(|server| server.healthy);
        healthy.or(self.servers.first()).map(|server| server.process)
    }

    fn on_check_result(&mut self, index: usize, passed: bool, ctx: &mut Ctx<'_>) {
        let before = self.current_target();
        let server = &mut self.servers[index];
        if let Some((conn, timeout)) = server.check.take() {
            ctx.cancel(timeout);
            ctx.abort(conn);
        }
        server.streak = if passed == server.healthy { 0 } else { server.streak + 1 };
        if mutation!("dns/no-failure-threshold", self.threshold, 1) <= server.streak {
            (server.healthy, server.streak) = (passed, 0);
            let name = if passed { HEALTHY.event_name() } else { UNHEALTHY.event_name() };
            let fields = [u64::from(server.process.0), 0, 0, 0];
            ctx.record(HistoryEvent::Noted { name, fields });
            if self.current_target() != before {
                ctx.tracepoint(NAME_MOVED.tracepoint());
                ctx.open_gate(MOVED);
            }
        }
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        let is_check = |server: &Server| server.check.is_some_and(|(check, _)| check == conn);
        let check = self.servers.iter().position(is_check);
        match (event, check) {
            (ConnEvent::Message(slot), Some(_)) => ctx.discard(slot),
            (ConnEvent::Message(slot), None) => {
                ctx.take::<Dns>(slot);
                let answer = self.resolve(ctx.now().monotonic);
                ctx.send_gated::<Dns>(conn, DnsPacket::Answer(answer), MOVED);
            }
            (ConnEvent::Connected, Some(index)) => self.on_check_result(index, true, ctx),
            (ConnEvent::Accepted { .. } | ConnEvent::Drained | ConnEvent::Connected, _) => {}
            (_, Some(index)) => self.on_check_result(index, false, ctx),
            (_, None) => ctx.close(conn),
        }
    }
}

impl<I: Interface + Clone + Send> Process for NameServer<I> {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                ctx.listen::<Dns>(DNS_PORT);
                for index in 0..self.servers.len() {
                    ctx.arm(SimDuration::ZERO, Tag::with(CHECK, index as u64));
                }
            }
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Timer(Tag { kind, arg }) => {
                let index = usize::try_from(arg).expect("the tag holds a server index");
                if kind != CHECK {
                    return self.on_check_result(index, false, ctx);
                }
                if self.servers[index].check.is_some() {
                    // the previous check times out at this instant
                    self.on_check_result(index, false, ctx);
                }
                ctx.arm(self.interval, Tag::with(CHECK, arg));
                let conn = ctx.connect::<I>(self.servers[index].process, self.port);
                let timeout = CONNECT_TIMEOUT.min(self.interval);
                let timeout = ctx.arm(timeout, Tag::with(CHECK_TIMEOUT, arg));
                self.servers[index].check = Some((conn, timeout));
            }
            Input::Admin(slot) => ctx.discard(slot),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            CHECK => "DNS health check interval",
            CHECK_TIMEOUT => "DNS health check time-out",
            _ => "timer",
        }
    }
}
