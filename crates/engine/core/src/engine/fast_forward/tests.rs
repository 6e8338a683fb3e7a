//! Checks that small worlds produce the same history with and without fast-forwarding.

use crate::engine::Ctx;
use crate::engine::encoded_event::EncodedEvent;
use crate::engine::fast_forward::Pings;
use crate::engine::id::{HostId, ProcessId};
use crate::engine::network::intercept::{Interception, MessageFault};
use crate::engine::network::net::{Between, LinkClasses};
use crate::engine::process::{
    Conn, ConnEvent, Input, Interface, Port, Process, Resource, Tag, Timer,
};
use crate::engine::random::rng::{Purpose, below};
use crate::engine::time::{Monotonic, SimDuration, SimTime};
use crate::engine::world::{HostOptions, ProcessOptions, World};

struct HealthProtocol;

#[derive(Clone, Copy, PartialEq, Eq)]
enum HealthMessage {
    Check,
    Healthy,
    Old,
    Visit,
}

impl Interface for HealthProtocol {
    const NAME: &'static str = "Talk";
    type Message = HealthMessage;
    fn kind(message: &HealthMessage) -> &'static str {
        match message {
            HealthMessage::Check => "check",
            HealthMessage::Healthy => "well",
            HealthMessage::Old => "old",
            HealthMessage::Visit => "visit",
        }
    }
    fn bytes(_: &HealthMessage) -> u32 {
        8
    }
}

const PORT: Port = Port(1);

const fn ms(ms: u64) -> SimDuration {
    SimDuration::from_millis(ms)
}

const LOCK: u32 = 0;
const CHECK: u64 = 1;
const YEAR_NS: u64 = 365 * 24 * 3_600_000_000_000;

/// Serves checks (300 ms) and visits (instant) under one lock.
#[derive(Clone, Default)]
struct Node {
    lock: Option<Resource>,
    checker: Option<Conn>,
}

impl Process for Node {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        let lock = *self.lock.get_or_insert_with(|| ctx.lock("node"));
        if input == Input::Started {
            ctx.listen::<HealthProtocol>(PORT);
        } else if let Input::Connection(conn, ConnEvent::Message(slot)) = input {
            let checks = ctx.take::<HealthProtocol>(slot) == HealthMessage::Check;
            self.checker = if checks { Some(conn) } else { self.checker };
            ctx.acquire(lock, Tag::with(LOCK, u64::from(checks)));
        } else if let Input::Granted(tag) = input {
            if tag.arg == CHECK {
                ctx.work(ms(300));
                let old = YEAR_NS < ctx.now().wall.as_nanos();
                let found = if old { HealthMessage::Old } else { HealthMessage::Healthy };
                ctx.send::<HealthProtocol>(self.checker.expect("the checker is connected"), found);
            } else {
                ctx.record(EncodedEvent { kind: 99, ..EncodedEvent::default() });
            }
            ctx.release(lock);
        }
    }
}

/// Either checks a node one second after each response, or visits it at random intervals.
#[derive(Clone)]
struct Caller {
    node: ProcessId,
    conn: Option<Conn>,
    visits: Option<u64>,
}

impl Process for Caller {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        let conn = *self.conn.get_or_insert_with(|| ctx.connect::<HealthProtocol>(self.node, PORT));
        if let Input::Connection(_, event) = input {
            if let ConnEvent::Message(slot) = event {
                ctx.take::<HealthProtocol>(slot);
                ctx.arm_periodic(ms(1_000), Tag::new(0), &[self.node]);
            }
        } else if let Some(visits) = &mut self.visits {
            *visits += 1;
            ctx.send::<HealthProtocol>(conn, HealthMessage::Visit);
            let word = ctx.random(Purpose::named("test/visit"), *visits).first();
            ctx.arm(SimDuration::from_nanos(below(word, 100_000_000_000)), Tag::new(0));
        } else {
            ctx.send::<HealthProtocol>(conn, HealthMessage::Check);
        }
    }
}

fn cluster() -> World {
    let mut world = World::new(7, LinkClasses::default());
    let site = world.add_site("dc1");
    let rack = world.add_rack("a", site);
    let hosts = ["h1", "h2"].map(|name| world.add_host(name, rack, HostOptions::default()));
    let options = ProcessOptions::default();
    let node = world.add_process("node", hosts[0], options, Box::new(Node::default()));
    for (name, host, visits) in [("checker", hosts[0], None), ("visitor", hosts[1], Some(0))] {
        let caller = Caller { node, conn: None, visits };
        world.add_process(name, host, options, Box::new(caller));
    }
    world
}

/// The node's clock jumps three times a minute: while the task is suspended, just after it resumes,
/// and once more to set the value for the rest of the minute.
#[test]
fn request_waits_for_replayed_iteration() {
    let (mut baseline, mut fast) = (cluster(), cluster());
    baseline.disable_fast_forward();
    baseline.count_messages();
    fast.count_messages();
    for jump in 0..180 {
        let at = SimTime::START + ms(60_000 * (jump / 3 + 1) + 1_500 * (jump % 3));
        let by = if jump % 2 == 0 { YEAR_NS.cast_signed() } else { -YEAR_NS.cast_signed() };
        for world in [&mut baseline, &mut fast] {
            world.advance(at);
            world.jump_clock(HostId(0), by);
        }
        assert_eq!(fast.message_counts(), baseline.message_counts(), "{at:?}");
    }
    let history =
        |world: &mut World| world.drain_history().map(|entry| entry.at).collect::<Vec<_>>();
    assert_eq!(history(&mut fast), history(&mut baseline));
    assert_eq!(fast.history_digest(), baseline.history_digest());
    assert!(fast.events() * 4 < baseline.events(), "{}", fast.events());
}

struct PingProtocol;

#[derive(Clone, Copy, PartialEq, Eq)]
enum PingMessage {
    Ping,
    Pong,
    /// Queries the time of the last ping.
    Query,
}

impl Interface for PingProtocol {
    const NAME: &'static str = "Signs";
    type Message = PingMessage;
    fn kind(message: &PingMessage) -> &'static str {
        if *message == PingMessage::Query { "ask" } else { "ping" }
    }
    fn bytes(_: &PingMessage) -> u32 {
        8
    }
    fn is_quiet(message: &PingMessage) -> bool {
        *message != PingMessage::Query
    }
}

const TIMED_OUT: u16 = 98;
const PING_TIMEOUT: SimDuration = ms(3_500);

/// Records the time of the last ping on request, and detects missing pings.
#[derive(Clone, Default)]
struct Listener {
    last_ping: Monotonic,
    timer: Option<Timer>,
}

impl Process for Listener {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        if input == Input::Started {
            ctx.listen::<PingProtocol>(PORT);
        } else if let Input::Timer(_) = input {
            ctx.record(EncodedEvent { kind: TIMED_OUT, ..EncodedEvent::default() });
        } else if let Input::Connection(conn, ConnEvent::Message(slot)) = input {
            if ctx.take::<PingProtocol>(slot) == PingMessage::Query {
                let last_ping = self.last_ping.as_nanos();
                return ctx.record(EncodedEvent { kind: 99, fields: [last_ping, 0, 0, 0, 0] });
            }
            self.last_ping = ctx.now().monotonic;
            ctx.cancel(self.timer.unwrap_or(Timer::NONE));
            self.timer = Some(ctx.arm_watch_of_pings(PING_TIMEOUT, Tag::new(0)));
            ctx.send::<PingProtocol>(conn, PingMessage::Pong);
        }
    }
}

/// Queries a listener at random intervals and optionally pings it every second.
#[derive(Clone)]
struct Pinger {
    listener: ProcessId,
    conn: Option<Conn>,
    queries: u64,
    pings: bool,
    /// When the pending query became due. Replayed pings go first.
    query_due: Option<Monotonic>,
}

const PING: Tag = Tag::new(0);
const QUERY: Tag = Tag::new(1);

impl Pinger {
    fn schedule_query(&mut self, ctx: &mut Ctx<'_>) {
        self.queries += 1;
        let word = ctx.random(Purpose::named("test/ask"), self.queries).first();
        ctx.arm(SimDuration::from_nanos(below(word, 100_000_000_000)), QUERY);
    }
}

impl Process for Pinger {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        let conn =
            *self.conn.get_or_insert_with(|| ctx.connect::<PingProtocol>(self.listener, PORT));
        let now = ctx.now().monotonic;
        if input == Input::Started {
            self.schedule_query(ctx);
        } else if input == Input::Timer(QUERY) {
            self.schedule_query(ctx);
            self.query_due = Some(now);
            if ctx.resume_pings(PING) {
                return; // the ping timer will fire
            }
        }
        if self.query_due.is_some_and(|since| since <= now) {
            self.query_due = None;
            ctx.send::<PingProtocol>(conn, PingMessage::Query);
        } else if self.pings && matches!(input, Input::Started | Input::Timer(PING)) {
            ctx.send::<PingProtocol>(conn, PingMessage::Ping);
            let pings = Pings { on: &[conn], remembered: ms(4_000), apart: true };
            ctx.arm_pings(ms(1_000), PING, pings);
        }
    }
}

/// Runs an hour of pings and queries with `disturb` applied, then kills the pinger. Asserts that
/// fast-forwarding gives the same history in under half the events. Returns the number of ping
/// timeouts.
fn count_timeouts(disturb: impl Fn(&mut World, [ProcessId; 2])) -> usize {
    let history = |fast_forward: bool| {
        let mut world = World::new(7, LinkClasses::default());
        let site = world.add_site("dc1");
        let rack = world.add_rack("a", site);
        let hosts =
            ["h1", "h2", "h3"].map(|name| world.add_host(name, rack, HostOptions::default()));
        let options = ProcessOptions::default();
        let listener =
            world.add_process("listener", hosts[0], options, Box::new(Listener::default()));
        let add = |world: &mut World, name, host, pings| {
            let pinger = Pinger { listener, conn: None, queries: 0, pings, query_due: None };
            world.add_process(name, host, options, Box::new(pinger))
        };
        let pinger = add(&mut world, "pinger", hosts[1], true);
        add(&mut world, "other", hosts[2], false);
        if !fast_forward {
            world.disable_fast_forward();
        }
        world.count_messages();
        disturb(&mut world, [pinger, listener]);
        world.advance(SimTime::START + ms(3_600_321));
        world.kill(pinger);
        world.advance(SimTime::START + ms(3_700_000));
        let events: Vec<_> = world.drain_history().map(|entry| (entry.at, entry.note)).collect();
        (events, world.message_counts(), world.events())
    };
    let (fast, baseline) = (history(true), history(false));
    assert_eq!((&fast.0, &fast.1), (&baseline.0, &baseline.1));
    assert!(fast.2 * 2 < baseline.2, "{} events instead of {}", fast.2, baseline.2);
    fast.0.iter().filter(|(_, event)| event.kind == TIMED_OUT).count()
}

#[test]
fn query_sees_replayed_ping() {
    assert_eq!(count_timeouts(|_, _| {}), 1, "the pinger's death is noticed, and nothing else");
}

#[test]
fn delayed_ping_prevents_fast_forward() {
    let hold = |world: &mut World, [pinger, listener]: [ProcessId; 2]| {
        for minute in 1..10 {
            world.advance(SimTime::START + ms(60_000 * minute + 321));
            world.intercept(Interception {
                message: "Signs.ping".to_string(),
                answer: false,
                between: Between::new(&[pinger], &[listener], false),
                nth: Some(1),
                more: 0,
                mishap: MessageFault::Late(ms(20_000)),
            });
        }
    };
    assert_eq!(count_timeouts(hold), 10, "each of the nine is missed, and so is the dead pinger");
}
