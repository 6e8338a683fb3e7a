//! Server: answers with the first server of a list that is healthy.
//!
//! Here: health checks, the record, the copy that the clients' resolver keeps of it.
//! Never here: what a JVM keeps (`clients::resolver`).
//! Modelled on: Route 53: failover routing; a TCP check must connect within ten seconds. If all
//! fail, the first is given.
//! Left out: its many checkers, of which 18 % must agree; here one stands for all.

use super::keys;
use super::system::{HEALTHY, NAME_MOVED, UNHEALTHY};
use crate::clients::resolver::{DNS_PORT, Dns, DnsPacket};
use crate::engine::config::Config;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Gate, Input, Interface, Port, Process, Tag, Timer};
use crate::engine::time::{Monotonic, SimDuration};
use crate::history::Fact;
use crate::mutation;

/// The name leads where it does now.
const MOVED: Gate = Gate::named("dns/moved");

const CHECK: u32 = 1;
const CHECK_OVER: u32 = 2;

const CONNECT_MAX: SimDuration = SimDuration::from_secs(10);

#[derive(Clone, Copy, Debug)]
struct Server {
    process: ProcessId,
    healthy: bool,
    /// Checks in a row that speak against its state.
    against: u64,
    check: Option<(Conn, Timer)>,
}

/// A name of servers that speak `I`.
#[derive(Clone)]
pub(super) struct NameServer<I> {
    port: Port,
    ttl: SimDuration,
    interval: SimDuration,
    threshold: u64,
    servers: Vec<Server>,
    /// What resolvers on the way have, and since when.
    copy: Option<(ProcessId, Monotonic)>,
    interface: std::marker::PhantomData<I>,
}

impl<I: Interface> NameServer<I> {
    pub(super) fn new(
        config: &Config,
        port: Port,
        servers: impl Iterator<Item = ProcessId>,
    ) -> NameServer<I> {
        let server = |process| Server { process, healthy: true, against: 0, check: None };
        NameServer {
            port,
            ttl: config.get(keys::TTL),
            interval: config.get(keys::REQUEST_INTERVAL),
            threshold: config.get(keys::FAILURE_THRESHOLD),
            servers: servers.map(server).collect(),
            copy: None,
            interface: std::marker::PhantomData,
        }
    }

    fn answer(&mut self, now: Monotonic) -> Option<ProcessId> {
        if let Some((address, since)) = self.copy
            && mutation!("dns/no-resolver-cache", now.since(since) < self.ttl, false)
        {
            return Some(address);
        }
        let address = self.named()?;
        self.copy = Some((address, now));
        Some(address)
    }

    /// Whom a resolver hears of that has no copy.
    fn named(&self) -> Option<ProcessId> {
        let healthy = self.servers.iter().find(|server| server.healthy);
        healthy.or(self.servers.first()).map(|server| server.process)
    }

    fn checked(&mut self, at: usize, good: bool, ctx: &mut Ctx<'_>) {
        let before = self.named();
        let server = &mut self.servers[at];
        if let Some((conn, limit)) = server.check.take() {
            ctx.cancel(limit);
            ctx.abort(conn);
        }
        server.against = if good == server.healthy { 0 } else { server.against + 1 };
        if mutation!("dns/no-failure-threshold", self.threshold, 1) <= server.against {
            (server.healthy, server.against) = (good, 0);
            let name = if good { HEALTHY.note() } else { UNHEALTHY.note() };
            let fields = [u64::from(server.process.0), 0, 0, 0];
            ctx.note(Fact::Noted { name, fields });
            if self.named() != before {
                ctx.mark(NAME_MOVED.mark());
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
                let answer = self.answer(ctx.now().monotonic);
                ctx.send_gated::<Dns>(conn, DnsPacket::Answer(answer), MOVED);
            }
            (ConnEvent::Connected, Some(at)) => self.checked(at, true, ctx),
            (ConnEvent::Accepted { .. } | ConnEvent::Drained | ConnEvent::Connected, _) => {}
            (_, Some(at)) => self.checked(at, false, ctx),
            (_, None) => ctx.close(conn),
        }
    }
}

impl<I: Interface + Clone + Send> Process for NameServer<I> {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                ctx.listen::<Dns>(DNS_PORT);
                for at in 0..self.servers.len() {
                    ctx.arm(SimDuration::ZERO, Tag::with(CHECK, at as u64));
                }
            }
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Timer(Tag { kind, arg }) => {
                let at = usize::try_from(arg).expect("a server");
                if kind != CHECK {
                    return self.checked(at, false, ctx);
                }
                if self.servers[at].check.is_some() {
                    self.checked(at, false, ctx); // its time is over in this very moment
                }
                ctx.arm(self.interval, Tag::with(CHECK, arg));
                let conn = ctx.connect::<I>(self.servers[at].process, self.port);
                let limit = CONNECT_MAX.min(self.interval);
                let limit = ctx.arm(limit, Tag::with(CHECK_OVER, arg));
                self.servers[at].check = Some((conn, limit));
            }
            Input::Admin(slot) => ctx.discard(slot),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            CHECK => "DNS health check interval",
            CHECK_OVER => "DNS health check time-out",
            _ => "timer",
        }
    }
}
