//! Tests of the client's timing against stub servers.

use hadr_core::engine::encoded_event::EncodedEvent;
use hadr_core::engine::id::HostId;
use hadr_core::engine::network::net::LinkClasses;
use hadr_core::engine::process::{Input, Process};
use hadr_core::engine::time::SimTime;
use hadr_core::engine::world::{HostOptions, ProcessOptions, World};

use super::wire::{ZkAnswer, ZnodePath};
use super::*;

const PORT: Port = Port(2_181);
const T: SimDuration = SimDuration::from_secs(10);
const APP_TIMER: u32 = 0;
const BASE: u32 = 7;

/// How a stub server responds.
#[derive(Clone, Copy, PartialEq)]
enum StubMode {
    Serves,
    Unresponsive,
    Expires,
    Disconnects,
}

#[derive(Clone)]
struct Stub {
    mode: StubMode,
    zxid: u64,
}

impl Process for Stub {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => ctx.listen::<ZkClient>(PORT),
            Input::Connection(conn, ConnEvent::Message(slot)) => {
                let message = ctx.take::<ZkClient>(slot);
                self.respond(conn, message, ctx);
            }
            Input::Connection(..)
            | Input::Timer(_)
            | Input::Disk(..)
            | Input::Granted(_)
            | Input::Flow(..)
            | Input::Admin(_) => {}
        }
    }
}

impl Stub {
    fn respond(&mut self, conn: Conn, message: ZkMessage, ctx: &mut Ctx<'_>) {
        let reply = match (self.mode, message) {
            (StubMode::Unresponsive, _) => return,
            (StubMode::Disconnects, _) => return ctx.close(conn),
            (StubMode::Expires, _) => {
                ZkMessage::Connected { timeout: SimDuration::ZERO, session: 0 }
            }
            (_, ZkMessage::Connect { timeout, session, last_zxid_seen }) => {
                record(ctx, "seen", last_zxid_seen);
                ZkMessage::Connected { timeout, session: session.max(77) }
            }
            (_, ZkMessage::Ping) => {
                record(ctx, "ping", 0);
                ZkMessage::Pong
            }
            (_, ZkMessage::Request { xid, request }) => {
                record(ctx, request.name(), xid.into());
                self.zxid += 1;
                let exists = matches!(request, ZkRequest::Exists { .. });
                let result = if exists { Err(ZkError::NoNode) } else { Ok(ZkAnswer::Done) };
                ZkMessage::Reply { xid, zxid: self.zxid, result }
            }
            (_, other) => panic!("unexpected client message {other:?}"),
        };
        ctx.send::<ZkClient>(conn, reply);
    }
}

fn record(ctx: &mut Ctx<'_>, name: &'static str, value: u64) {
    let at = NAMES.iter().position(|known| *known == name).expect("a known name");
    ctx.record(EncodedEvent { kind: u16::try_from(at).unwrap_or(0), fields: [value, 0, 0, 0, 0] });
}

const NAMES: [&str; 14] = [
    "SyncConnected",
    "Disconnected",
    "Expired",
    "Closed",
    "ok",
    "lost",
    "dead",
    "seen",
    "ping",
    "exists",
    "setWatches",
    "closeSession",
    "sync",
    "refused",
];

/// What the application does besides receiving events.
#[derive(Clone, Copy, PartialEq)]
enum Plan {
    Listen,
    /// Performs the action this many milliseconds after starting.
    ActAt(u64, AppAction),
    /// Always keeps one request in flight.
    RequestContinuously,
}

#[derive(Clone, Copy, PartialEq)]
enum AppAction {
    Sync,
    Watch,
    Close,
    Restart,
}

#[derive(Clone)]
struct App {
    zk: ZkClientLib,
    plan: Plan,
}

impl App {
    fn perform(&mut self, action: AppAction, ctx: &mut Ctx<'_>) {
        match action {
            AppAction::Sync => {
                self.zk.request(ZkRequest::Sync, ctx);
            }
            AppAction::Watch => {
                self.zk.exists(&ZnodePath::from("/lock"), true, ctx);
            }
            AppAction::Close => self.zk.close(ctx),
            AppAction::Restart => self.zk.start(ctx),
        }
    }
}

impl Process for App {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                self.zk.start(ctx);
                if let Plan::ActAt(ms, _) = self.plan {
                    ctx.arm(SimDuration::from_millis(ms), Tag::new(APP_TIMER));
                } else if self.plan == Plan::RequestContinuously {
                    self.perform(AppAction::Sync, ctx);
                }
            }
            Input::Connection(conn, event) => {
                assert!(self.zk.on_connection(conn, event, ctx) || event == ConnEvent::Closed);
            }
            Input::Timer(tag) => {
                if !self.zk.on_timer(tag, ctx)
                    && let Plan::ActAt(_, action) = self.plan
                {
                    self.perform(action, ctx);
                }
            }
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) | Input::Admin(_) => {}
        }
        while let Some(event) = self.zk.poll() {
            let name = match event {
                ZkEvent::SyncConnected => "SyncConnected",
                ZkEvent::Disconnected => "Disconnected",
                ZkEvent::Expired => "Expired",
                ZkEvent::Closed => "Closed",
                ZkEvent::Reply { result: Ok(_), .. } => "ok",
                ZkEvent::Reply { result: Err(ZkError::ConnectionLoss), .. } => "lost",
                ZkEvent::Reply { result: Err(ZkError::SessionExpired), .. } => "dead",
                ZkEvent::Reply { result: Err(_), .. } | ZkEvent::Watch { .. } => "refused",
            };
            record(ctx, name, 0);
            if self.plan == Plan::RequestContinuously && ["ok", "lost"].contains(&name) {
                self.perform(AppAction::Sync, ctx);
            }
        }
    }
}

/// A client and its servers on separate hosts.
struct Harness {
    world: World,
    app: ProcessId,
    servers: Vec<ProcessId>,
    events: Vec<(u64, &'static str, u64)>,
}

impl Harness {
    fn new(seed: u64, modes: &[StubMode], plan: Plan) -> Harness {
        let mut world = World::new(seed, LinkClasses::default());
        world.disable_fast_forward(); // the stubs record every ping
        let site = world.add_site("site");
        let rack = world.add_rack("rack", site);
        let mut host = |name: &str| world.add_host(name, rack, HostOptions::default());
        let hosts: Vec<HostId> = (0..=modes.len()).map(|n| host(&format!("h{n}"))).collect();
        let servers: Vec<ProcessId> = modes
            .iter()
            .zip(&hosts)
            .enumerate()
            .map(|(n, (mode, host))| {
                let stub = Box::new(Stub { mode: *mode, zxid: 100 });
                world.add_process(&format!("zk{n}"), *host, ProcessOptions::default(), stub)
            })
            .collect();
        let options = ZkOptions {
            servers: servers.iter().map(|server| (*server, PORT)).collect(),
            session_timeout: T,
            silence_max: None,
            base_kind: BASE,
        };
        let later = ProcessOptions {
            start_after: SimDuration::from_millis(1),
            ..ProcessOptions::default()
        };
        let app = Box::new(App { zk: ZkClientLib::new(options), plan });
        let app = world.add_process("app", hosts[modes.len()], later, app);
        Harness { world, app, servers, events: Vec::new() }
    }

    /// Runs until `ms` milliseconds after the start.
    fn until(&mut self, ms: u64) -> &mut Harness {
        self.world.advance(SimTime::START + SimDuration::from_millis(ms));
        let entries = self.world.drain_history().map(|stamped| {
            let ms = stamped.at.since_start().as_millis();
            (ms, NAMES[usize::from(stamped.note.kind)], stamped.note.fields[0])
        });
        self.events.extend(entries);
        self
    }

    fn kill_all(&mut self) -> &mut Harness {
        for server in self.servers.clone() {
            self.world.kill(server);
        }
        self
    }

    fn isolate_all(&mut self) -> &mut Harness {
        for server in self.servers.clone() {
            let host = self.world.host_of(server);
            self.world.set_isolated(host, true);
        }
        self
    }

    /// The times of the named event, in milliseconds.
    fn times(&self, name: &str) -> Vec<u64> {
        self.events.iter().filter(|entry| entry.1 == name).map(|entry| entry.0).collect()
    }

    fn once(&self, name: &str) -> u64 {
        let times = self.times(name);
        assert_eq!(times.len(), 1, "{name}: {:?}", self.events);
        times[0]
    }
}

const THREE: [StubMode; 3] = [StubMode::Serves; 3];

fn near(ms: u64, expected: u64) -> bool {
    ms.abs_diff(expected) <= 2 // network latency
}

#[test]
fn idle_client_pings_every_third_of_timeout() {
    let mut harness = Harness::new(1, &THREE, Plan::Listen);
    let pings = harness.until(100_000).times("ping");
    assert_eq!(pings.len(), 30); // 100 s at 3.333 s
    for pair in pings.windows(2) {
        assert!(near(pair[1] - pair[0], 3_333), "{pings:?}");
    }
}

#[test]
fn request_after_idle_second_pings_early() {
    // The last packet went out at about 1 ms; a request at 2.5 s finds 3.333 - 2.5 - 1 < 0.
    let mut harness = Harness::new(1, &THREE, Plan::ActAt(2_500, AppAction::Sync));
    assert!(near(harness.until(3_000).once("ping"), 2_500));
    // At 1.5 s the ping is still due in 0.833 s, but the request itself was a packet.
    let mut harness = Harness::new(1, &THREE, Plan::ActAt(1_500, AppAction::Sync));
    assert!(near(harness.until(6_000).once("ping"), 1_500 + 3_333));
}

#[test]
fn reports_disconnect_after_cleanup_sleep() {
    let mut harness = Harness::new(2, &[StubMode::Serves], Plan::Listen);
    harness.until(5_000).kill_all().until(60_000);
    assert!(near(harness.once("Disconnected"), 5_100)); // and failed attempts add nothing
}

#[test]
fn read_timeout_is_two_thirds_of_session() {
    let mut harness = Harness::new(3, &THREE, Plan::Listen);
    harness.until(5_000).isolate_all().until(20_000);
    // The last pong came at 3.333 s: 3.333 + 6.666 + 0.1.
    assert!(near(harness.once("Disconnected"), 10_100), "{:?}", harness.events);
}

#[test]
fn initial_connects_have_no_random_sleep() {
    let mut harness = Harness::new(4, &THREE, Plan::RequestContinuously);
    harness.until(0).kill_all().until(4_000);
    // No random sleep before a TCP connect has ever succeeded, no pause before the first attempt.
    let lost = harness.times("lost");
    let expected = [101, 201, 301, 1_401, 1_501, 1_601, 2_701, 2_801, 2_901];
    assert_eq!(lost.len(), expected.len(), "{lost:?}");
    assert!(lost.iter().zip(expected).all(|(lost, expected)| near(*lost, expected)), "{lost:?}");
    assert!(harness.times("Disconnected").is_empty()); // it was never connected
}

#[test]
fn reconnect_pass_averages_2_8_s() {
    let (mut attempts, runs) = (0, 10);
    for seed in 0..runs {
        let mut harness = Harness::new(seed, &THREE, Plan::RequestContinuously);
        harness.until(1_000).kill_all().until(281_000);
        attempts += harness.times("lost").len();
    }
    // Each attempt takes 0.1 + U[0,1) s, plus 1 s per pass of three, so 280 s hold 300 attempts.
    // The standard deviation is 0.29 sqrt(300) / 0.933 = 5.4 per run, or 17 over ten.
    assert!(attempts.abs_diff(3_000) < 85, "{attempts}");
}

#[test]
fn connect_timeout_is_session_over_host_count() {
    let mut harness = Harness::new(5, &THREE, Plan::RequestContinuously);
    harness.isolate_all().until(7_500);
    let lost = harness.times("lost");
    assert!(near(lost[0], 1 + 3_333 + 100) && near(lost[1], 1 + 2 * 3_433), "{lost:?}");
}

#[test]
fn handshake_uses_connect_timeout() {
    let mut harness = Harness::new(6, &[StubMode::Unresponsive; 3], Plan::RequestContinuously);
    let lost = harness.until(3_600).once("lost");
    assert!(near(lost, 1 + 3_333 + 100));
}

#[test]
fn failed_connect_fails_requests_but_not_session() {
    let mut harness = Harness::new(7, &[StubMode::Disconnects], Plan::RequestContinuously);
    harness.until(60_000);
    // One server: every attempt but the first pauses 1 s, then U[0,1), then 0.1.
    let lost = harness.times("lost");
    assert!(lost.windows(2).all(|pair| (1_099..2_105).contains(&(pair[1] - pair[0]))), "{lost:?}");
    assert!(harness.times("Expired").is_empty());
}

#[test]
fn expired_handle_fails_requests_until_restarted() {
    let mut harness = Harness::new(8, &[StubMode::Expires], Plan::RequestContinuously);
    harness.until(5_000);
    let expired = harness.once("Expired");
    // queued requests fail after cleanup
    assert!(near(harness.once("dead"), expired + 100));
    let mut harness = Harness::new(8, &[StubMode::Expires], Plan::ActAt(3_000, AppAction::Restart));
    assert_eq!(harness.until(5_000).times("Expired").len(), 2);
}

#[test]
fn close_waits_for_reply_and_cleanup() {
    let mut harness = Harness::new(9, &THREE, Plan::ActAt(2_000, AppAction::Close));
    harness.until(5_000);
    assert!(near(harness.once("closeSession"), 2_000));
    assert!(near(harness.once("Closed"), 2_101));
    assert!(harness.times("Disconnected").is_empty());
}

#[test]
fn close_waits_for_pending_connect() {
    let mut harness =
        Harness::new(10, &[StubMode::Unresponsive; 3], Plan::ActAt(1_000, AppAction::Close));
    harness.until(9_000);
    assert!(near(harness.once("Closed"), 1 + 3_333 + 100));
}

#[test]
fn reconnect_sends_watches_and_last_zxid() {
    let mut harness = Harness::new(11, &THREE, Plan::ActAt(1_000, AppAction::Watch));
    harness.until(2_000);
    assert_eq!(harness.times("exists").len(), 1);
    harness.kill_all().until(2_001);
    for server in harness.servers.clone() {
        harness.world.start(server);
    }
    harness.until(10_000);
    let seen: Vec<u64> =
        harness.events.iter().filter(|entry| entry.1 == "seen").map(|entry| entry.2).collect();
    assert_eq!(seen, [0, 101]);
    assert_eq!(harness.times("setWatches").len(), 1);
    assert_eq!(harness.times("SyncConnected").len(), 2);
}

/// Measured 13 times: the client logs "have not heard from server" even though the server's FIN has
/// arrived, because SIGCONT interrupts an `epoll_wait` whose timeout has expired.
#[test]
fn paused_client_disconnects_on_resume() {
    let mut harness = Harness::new(12, &THREE, Plan::Listen);
    harness.until(4_000);
    let app = harness.app;
    harness.world.stop(app);
    harness.until(14_000).world.resume(app);
    harness.until(20_000);
    assert!(near(harness.once("Disconnected"), 14_100));
    assert_eq!(harness.times("SyncConnected").len(), 2);
}
