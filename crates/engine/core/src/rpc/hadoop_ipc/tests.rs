//! Checks IPC timeouts against measured Hadoop timelines, using a scripted client and server.

use super::*;
use crate::engine::ctx::Ctx;
use crate::engine::encoded_event::EncodedEvent;
use crate::engine::id::{HostId, ProcessId};
use crate::engine::network::net::LinkClasses;
use crate::engine::process::{ConnEvent, Input, Port, Process, Resource, Tag};
use crate::engine::time::{SimDuration, SimTime};
use crate::engine::world::{HostOptions, ProcessOptions, World};

const PORT: u16 = 8020;
const DEFAULT_POLICY: CallPolicy = CallPolicy {
    rpc_timeout: SimDuration::from_secs(120),
    connect_timeout: SimDuration::from_secs(20),
    max_retries_on_timeouts: 45,
    max_retries: 10,
    retry_interval: SimDuration::from_secs(1),
    ping_interval: Some(SimDuration::from_secs(60)),
    max_idle: SimDuration::from_secs(10),
};

/// The request is the response delay in milliseconds, or `NO_REPLY`.
#[derive(Clone, Copy, Debug)]
struct Echo;

impl RpcInterface for Echo {
    const PROTOCOL: &'static str = "Echo";
    type Request = u64;
    type Response = u64;
    type StateId = ();
    fn method(_request: &u64) -> &'static str {
        "echo"
    }
    fn request_bytes(_request: &u64) -> u32 {
        100
    }
    fn response_bytes(_response: &u64) -> u32 {
        100
    }
}

const NO_REPLY: u64 = u64::MAX;

/// Responds after the requested delay. Each call holds a handler until then.
#[derive(Clone)]
struct Server {
    handlers: u32,
    ipc: Option<IpcServer<Echo>>,
    pending: Vec<(ReplyTo, u64)>,
}

impl Process for Server {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                let pool: Resource = ctx.pool("handlers", self.handlers);
                self.ipc = Some(IpcServer::listen((Port(PORT), 256), pool, 0, ctx));
            }
            Input::Connection(conn, event) => {
                self.ipc.as_mut().expect("started").on_connection(conn, event, ctx);
            }
            Input::Granted(tag) => {
                let ipc = self.ipc.as_mut().expect("started");
                if let Some(incoming) = ipc.on_granted(tag, ctx)
                    && incoming.request != NO_REPLY
                {
                    self.pending.push((incoming.reply_to, incoming.request));
                    let number = self.pending.len() as u64 - 1;
                    let delay = SimDuration::from_millis(incoming.request);
                    ctx.arm(delay, Tag::with(1, number));
                }
            }
            Input::Timer(tag) => {
                let ipc = self.ipc.as_mut().expect("started");
                let (to, request) = self.pending[usize::try_from(tag.arg).expect("a number")];
                ipc.reply(to, Ok(request), ctx);
                ipc.free_handler(ctx);
            }
            Input::Disk(..) | Input::Flow(..) | Input::Admin(_) => {}
        }
    }
}

/// The send time in milliseconds, the request and the policy.
type Call = (u64, u64, CallPolicy);

#[derive(Clone)]
struct Caller {
    server: ProcessId,
    script: Vec<Call>,
    ipc: IpcClient<Echo>,
    numbers: Vec<(CallId, u64)>,
}

const SCRIPT: u32 = 100;

impl Process for Caller {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                for (number, (at, ..)) in (0..).zip(&self.script) {
                    ctx.arm(SimDuration::from_millis(*at), Tag::with(SCRIPT, number));
                }
            }
            Input::Connection(conn, event) => {
                if !self.ipc.on_connection(conn, event, ctx) {
                    let ConnEvent::Message(slot) = event else { panic!("unexpected {event:?}") };
                    ctx.discard(slot); // arrived on an abandoned connection
                }
            }
            Input::Timer(tag) if tag.kind == SCRIPT => {
                let (_, request, policy) = self.script[usize::try_from(tag.arg).expect("short")];
                let server = ServerAddress { process: self.server, port: PORT };
                let key = ConnectionKey { server, user: 0, policy };
                let call = self.ipc.call(key, request, ctx);
                self.numbers.push((call, tag.arg));
            }
            Input::Timer(tag) => assert!(self.ipc.on_timer(tag, ctx)),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) | Input::Admin(_) => {}
        }
        while let Some(done) = self.ipc.completed() {
            let code = match done.outcome {
                CallOutcome::Reply(_) => 0,
                CallOutcome::Remote(_) => 1,
                CallOutcome::Failed(failure) => 10 + failure as u64,
            };
            let number = self.numbers.iter().find(|known| known.0 == done.call).expect("ours").1;
            ctx.record(EncodedEvent { kind: 0, fields: [number, code, 0, 0, 0] });
        }
    }
}

/// A client and a server on separate hosts.
struct Harness {
    world: World,
    caller: ProcessId,
    server: ProcessId,
    server_host: HostId,
}

impl Harness {
    fn new(script: &[Call]) -> Harness {
        let mut world = World::new(7, LinkClasses::default());
        let site = world.add_site("site");
        let rack = world.add_rack("rack", site);
        let hosts = ["client", "server"].map(|n| world.add_host(n, rack, HostOptions::default()));
        let server = Server { handlers: 100, ipc: None, pending: Vec::new() };
        let server =
            world.add_process("server", hosts[1], ProcessOptions::default(), Box::new(server));
        let (script, ipc) = (script.to_vec(), IpcClient::new(0));
        let caller = Caller { server, script, ipc, numbers: Vec::new() };
        let caller =
            world.add_process("caller", hosts[0], ProcessOptions::default(), Box::new(caller));
        Harness { world, caller, server, server_host: hosts[1] }
    }

    fn advance(&mut self, ms: u64) {
        self.world.advance(SimTime::START + SimDuration::from_millis(ms));
    }

    /// Returns each call's index, outcome and end time in milliseconds, rounded to 100 ms.
    fn ended(&mut self, until_s: u64) -> Vec<(u64, u64, u64)> {
        self.advance(until_s * 1_000);
        let events = self.world.drain_history();
        events
            .map(|stamped| {
                let [number, code, ..] = stamped.note.fields;
                (number, code, (stamped.at.since_start().as_millis() + 50) / 100 * 100)
            })
            .collect()
    }
}

const REPLY: u64 = 0;

const fn code(failure: LocalFailure) -> u64 {
    10 + failure as u64
}

const fn secs(s: u64) -> SimDuration {
    SimDuration::from_secs(s)
}

/// A timeout below the ping interval is exact, and a longer one is rounded up to a multiple of it.
/// Without one, TCP's limit applies. Each wait ends 0.1% late.
#[test]
fn call_to_isolated_host_hits_rpc_timeout() {
    let timeout = code(LocalFailure::SocketTimeout);
    let ended = |rpc_timeout| {
        let policy = DEFAULT_POLICY.with_rpc_timeout(secs(rpc_timeout));
        let mut harness = Harness::new(&[(1_000, NO_REPLY, policy)]);
        harness.advance(2_000);
        harness.world.set_isolated(harness.server_host, true);
        harness.ended(1_200)
    };
    for (rpc_timeout, ends) in
        [(5, 6_000), (45, 46_000), (60, 61_100), (61, 121_100), (120, 121_100)]
    {
        assert_eq!(ended(rpc_timeout), [(0, timeout, ends)], "{rpc_timeout} s");
    }
    // 3.3.6: the ping at 61 s is the first byte that TCP cannot deliver; it gives up 939 s later.
    let tcp_timeout = code(LocalFailure::ConnectionTimedOut);
    assert!(matches!(ended(0)[..], [(0, outcome, 998_700..1_001_000)] if outcome == tcp_timeout));
}

/// Any response restarts the timeout, so a stuck call on a busy connection never times out.
#[test]
fn any_response_resets_rpc_timeout() {
    let script = [
        (0, NO_REPLY, DEFAULT_POLICY),
        (1_000, 50_000, DEFAULT_POLICY),
        (2_000, 90_000, DEFAULT_POLICY),
    ];
    let mut harness = Harness::new(&script);
    let timeout = code(LocalFailure::SocketTimeout);
    // Bytes at 51 and 92 s; 120 s after the last.
    assert_eq!(harness.ended(300), [(1, REPLY, 51_000), (2, REPLY, 92_000), (0, timeout, 212_100)]);
}

/// Timeouts and refusals have separate retry counts.
#[test]
fn counts_refusals_and_connect_timeouts_separately() {
    let (refused, timed_out) =
        (code(LocalFailure::ConnectRefused), code(LocalFailure::ConnectTimedOut));
    for (on_timeouts, on_refusals, ends_refused, ends_timed_out) in [
        (45, 10, 11_000, 921_900), // generic: 46 x 20 s
        (1, 1, 2_000, 41_000),     // graceful fencing: 1 s; 2 x 20 s
        (0, 0, 1_000, 21_000),     // HDFS clients
    ] {
        let policy = DEFAULT_POLICY.with_retries(on_timeouts, on_refusals);
        let mut killed = Harness::new(&[(1_000, 0, policy)]);
        killed.advance(500);
        killed.world.kill(killed.server);
        assert_eq!(killed.ended(1_000), [(0, refused, ends_refused)]);
        let mut isolated = Harness::new(&[(1_000, 0, policy)]);
        isolated.advance(500);
        isolated.world.set_isolated(isolated.server_host, true);
        assert_eq!(isolated.ended(1_000), [(0, timed_out, ends_timed_out)]);
    }
}

/// The k-th caller to get the monitor waits k x 20 s. HotSpot wakes the newest waiter first.
#[test]
fn queued_callers_connect_serially() {
    let policy = DEFAULT_POLICY.with_retries(0, 0);
    let mut harness = Harness::new(&[(0, 0, policy), (1_000, 0, policy), (2_000, 0, policy)]);
    harness.world.set_isolated(harness.server_host, true);
    let outcome = code(LocalFailure::ConnectTimedOut);
    assert_eq!(
        harness.ended(100),
        [(0, outcome, 20_000), (2, outcome, 40_000), (1, outcome, 60_100)]
    );
}

#[test]
fn queued_callers_share_successful_connect() {
    let policy = DEFAULT_POLICY.with_retries(0, 0);
    let mut harness = Harness::new(&[(0, 0, policy), (1_000, 0, policy), (2_000, 0, policy)]);
    harness.world.set_isolated(harness.server_host, true);
    harness.advance(10_000);
    harness.world.set_isolated(harness.server_host, false);
    // The SYN is sent again 15 s after the first.
    assert_eq!(harness.ended(100), [(0, REPLY, 15_000), (1, REPLY, 15_000), (2, REPLY, 15_000)]);
}

/// Calls in flight all fail at once. An idle connection fails at its next call, unless it was
/// closed after 10 s, in which case the new connect is refused.
#[test]
fn killed_server_fails_pending_or_next_call() {
    let policy = DEFAULT_POLICY.with_retries(0, 0);
    let (eof, refused) = (code(LocalFailure::Eof), code(LocalFailure::ConnectRefused));
    let run = |script: &[Call]| {
        let mut harness = Harness::new(script);
        harness.advance(2_000);
        harness.world.kill(harness.server);
        harness.ended(60)
    };
    let busy = [(0, NO_REPLY, policy), (500, NO_REPLY, policy)];
    assert_eq!(run(&busy), [(0, eof, 2_000), (1, eof, 2_000)]);
    let idle = [(0, 0, policy), (9_500, 0, policy)];
    assert_eq!(run(&idle), [(0, REPLY, 0), (1, eof, 9_500)]);
    let closed = [(0, 0, policy), (10_500, 0, policy)];
    assert_eq!(run(&closed), [(0, REPLY, 0), (1, refused, 10_500)]);
}

/// The call with the short timeout must not fail the other.
#[test]
fn proxies_with_different_timeouts_share_no_connection() {
    let script =
        [(0, NO_REPLY, DEFAULT_POLICY.with_rpc_timeout(secs(5))), (0, 30_000, DEFAULT_POLICY)];
    let mut harness = Harness::new(&script);
    let timeout = code(LocalFailure::SocketTimeout);
    assert_eq!(harness.ended(60), [(0, timeout, 5_000), (1, REPLY, 30_000)]);
}

/// After SIGCONT, `epoll_wait` times out without checking the socket (measured with ZooKeeper
/// clients). Expiry of the 60 s ping interval is not fatal, so the next read gets the response.
#[test]
fn paused_caller_times_out_despite_response() {
    let timeout = code(LocalFailure::SocketTimeout);
    for (delay_ms, limit, ends) in [
        (44_000, 45, (0, timeout, 60_000)),
        (70_000, 45, (0, timeout, 60_000)),
        (44_000, 120, (0, REPLY, 60_000)),
    ] {
        let policy = DEFAULT_POLICY.with_rpc_timeout(secs(limit));
        let mut harness = Harness::new(&[(0, delay_ms, policy)]);
        harness.advance(1_000);
        harness.world.stop(harness.caller);
        harness.advance(60_000);
        harness.world.resume(harness.caller);
        assert_eq!(harness.ended(100), [ends], "answered after {delay_ms} ms");
    }
}

/// With one handler, calls run in order and a disconnected caller's call is skipped.
#[test]
fn calls_queue_for_handlers() {
    let short = DEFAULT_POLICY.with_rpc_timeout(secs(2));
    let script = [(0, 5_000, DEFAULT_POLICY), (1_000, 0, short), (1_500, 5_000, DEFAULT_POLICY)];
    let mut harness = Harness::new(&script);
    let server = Server { handlers: 1, ipc: None, pending: Vec::new() };
    harness.world.install(harness.server, Box::new(server));
    let timeout = code(LocalFailure::SocketTimeout);
    assert_eq!(harness.ended(60), [(1, timeout, 3_000), (0, REPLY, 5_000), (2, REPLY, 10_000)]);
}
