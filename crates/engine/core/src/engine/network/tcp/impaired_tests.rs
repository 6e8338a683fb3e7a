//! Tests of TCP under impairments, partitions and interceptions, as seen by a client and a server.

use crate::engine::Ctx;
use crate::engine::encoded_event::EncodedEvent;
use crate::engine::id::{HostId, ProcessId};
use crate::engine::network::impair::Impairment;
use crate::engine::network::intercept::{Interception, MessageFault};
use crate::engine::network::net::{Between, LinkClasses, LinkOptions};
use crate::engine::process::{Conn, ConnEvent, Input, Interface, Port, Process, RpcRole, Tag};
use crate::engine::time::{SimDuration, SimTime};
use crate::engine::world::{HostOptions, ProcessOptions, World};

#[derive(Clone, Copy)]
enum TestMessage {
    Request(u32),
    Response(u32),
}

struct TestProtocol;

impl Interface for TestProtocol {
    const NAME: &'static str = "Talk";
    const PINGPONG: bool = true;
    type Message = TestMessage;
    fn kind(message: &TestMessage) -> &'static str {
        match message {
            TestMessage::Request(_) => "ask",
            TestMessage::Response(_) => "answer",
        }
    }
    fn bytes(_: &TestMessage) -> u32 {
        1_000
    }
    fn turn(message: &TestMessage) -> Option<RpcRole> {
        Some(match message {
            TestMessage::Request(number) => RpcRole::Asks(*number),
            TestMessage::Response(number) => RpcRole::Answers(*number),
        })
    }
}

const PORT: Port = Port(1);
const SERVED: u64 = 1;
const ANSWERED: u64 = 2;
const RESET: u64 = 3;
const CONNECTED: u64 = 4;
const TIMED_OUT: u64 = 5;
const CLOSED: u64 = 6;

fn record(ctx: &mut Ctx<'_>, outcome: u64, number: u32) {
    ctx.record(EncodedEvent { kind: 99, fields: [outcome, number.into(), 0, 0, 0] });
}

#[derive(Clone)]
struct Server;

impl Process for Server {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        if input == Input::Started {
            ctx.listen::<TestProtocol>(PORT);
        } else if let Input::Connection(conn, ConnEvent::Message(slot)) = input
            && let TestMessage::Request(number) = ctx.take::<TestProtocol>(slot)
        {
            record(ctx, SERVED, number);
            ctx.send::<TestProtocol>(conn, TestMessage::Response(number));
        }
    }
}

/// Connects after one second and sends the given number of requests at once.
#[derive(Clone)]
struct Caller(ProcessId, u32);

impl Process for Caller {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        if input == Input::Started {
            ctx.arm(SimDuration::from_secs(1), Tag::new(0));
        } else if let Input::Timer(_) = input {
            ctx.connect::<TestProtocol>(self.0, PORT);
        } else if let Input::Connection(conn, event) = input {
            if event == ConnEvent::Connected {
                record(ctx, CONNECTED, 0);
                (1..=self.1).for_each(|number| {
                    ctx.send::<TestProtocol>(conn, TestMessage::Request(number))
                });
            } else if event == ConnEvent::Reset {
                record(ctx, RESET, 0);
            } else if event == ConnEvent::TimedOut {
                record(ctx, TIMED_OUT, 0);
            } else if let ConnEvent::Message(slot) = event
                && let TestMessage::Response(number) = ctx.take::<TestProtocol>(slot)
            {
                record(ctx, ANSWERED, number);
            }
        }
    }
}

/// Sends two requests, 300 ms apart.
#[derive(Clone)]
struct TwoRequestClient(ProcessId, Option<Conn>);

impl Process for TwoRequestClient {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        if input == Input::Started {
            self.1 = Some(ctx.connect::<TestProtocol>(self.0, PORT));
        } else if let Input::Connection(conn, ConnEvent::Connected) = input {
            ctx.send::<TestProtocol>(conn, TestMessage::Request(1));
            ctx.arm(SimDuration::from_millis(300), Tag::new(0));
        } else if let (Input::Timer(_), Some(conn)) = (input, self.1) {
            ctx.send::<TestProtocol>(conn, TestMessage::Request(2));
        } else if let Input::Connection(_, ConnEvent::Reset) = input {
            record(ctx, RESET, 0);
        } else if let Input::Connection(_, ConnEvent::TimedOut) = input {
            record(ctx, TIMED_OUT, 0);
        }
    }
}

/// A server that takes the virtual address after the given number of milliseconds.
#[derive(Clone)]
struct Holder(ProcessId, u64);

impl Process for Holder {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        Server.step(input, ctx);
        if input == Input::Started && self.1 != 0 {
            ctx.arm(SimDuration::from_millis(self.1), Tag::new(0));
        } else if matches!(input, Input::Started | Input::Timer(_)) {
            ctx.take_address(self.0);
        }
    }
}

/// Sends a request every 50 ms regardless of responses.
#[derive(Clone)]
struct PeriodicClient(Caller, Option<Conn>);

impl Process for PeriodicClient {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match (input, &mut self.1) {
            (Input::Connection(conn, ConnEvent::Connected), kept) => *kept = Some(conn),
            (Input::Timer(_), Some(conn)) => {
                ctx.send::<TestProtocol>(*conn, TestMessage::Request(0))
            }
            _ => return self.0.step(input, ctx),
        }
        ctx.arm(SimDuration::from_millis(50), Tag::new(0));
    }
}

/// Closes the connection on the first response.
#[derive(Clone)]
struct ClosingClient(Caller);

impl Process for ClosingClient {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        self.0.step(input, ctx);
        if let Input::Connection(conn, ConnEvent::Message(_)) = input {
            ctx.close(conn);
        } else if let Input::Connection(_, ConnEvent::Closed) = input {
            record(ctx, CLOSED, 0);
        }
    }
}

struct Harness {
    world: World,
    hosts: [HostId; 2],
    processes: [ProcessId; 2],
}

/// A client on the first host and a server on the second, with 1 ms one-way latency.
fn harness(requests: u32) -> Harness {
    harness_with_latency(1, |server| Box::new(Caller(server, requests)))
}

fn harness_with_latency(
    latency_ms: u64,
    caller: impl Fn(ProcessId) -> Box<dyn Process>,
) -> Harness {
    let latency = SimDuration::from_millis(latency_ms);
    harness_with_link(LinkOptions::of(crate::engine::Latency::Fixed(latency)), caller)
}

fn harness_with_link(rack: LinkOptions, caller: impl Fn(ProcessId) -> Box<dyn Process>) -> Harness {
    let mut world = World::new(7, LinkClasses { rack, ..LinkClasses::default() });
    let site = world.add_site("dc1");
    let rack = world.add_rack("a", site);
    let hosts = ["h1", "h2"].map(|name| world.add_host(name, rack, HostOptions::default()));
    let options = ProcessOptions::default();
    let server = world.add_process("server", hosts[1], options, Box::new(Server));
    let caller = world.add_process("caller", hosts[0], options, caller(server));
    Harness { world, hosts, processes: [caller, server] }
}

impl Harness {
    fn impaired(mut self, by: Impairment) -> Harness {
        let [one, other] = self.hosts;
        self.world.impair(Between::new(&[one], &[other], true), by, None);
        self
    }

    fn intercepted(mut self, answer: bool, nth: Option<u32>, mishap: MessageFault) -> Harness {
        let [caller, server] = self.processes;
        let between = Between::new(&[caller], &[server], true);
        let message = "Talk.ask".to_string();
        self.world.intercept(Interception { message, answer, between, nth, more: 0, mishap });
        self
    }

    /// Runs for ten minutes and returns (outcome, request number, milliseconds since the client
    /// began to connect).
    fn history(mut self) -> Vec<(u64, u64, u64)> {
        self.world.advance(self.world.now() + SimDuration::from_secs(600));
        let history = self.world.drain_history();
        history
            .map(|history| {
                let [outcome, number, ..] = history.note.fields;
                (outcome, number, (history.at.as_nanos() / 1_000_000).saturating_sub(1_000))
            })
            .collect()
    }
}

fn filter_by(outcome: u64, history: &[(u64, u64, u64)]) -> Vec<(u64, u64)> {
    history
        .iter()
        .filter(|history| history.0 == outcome)
        .map(|(_, number, at)| (*number, *at))
        .collect()
}

#[test]
fn close_discards_parked_socket_events() {
    let mut harness = harness_with_latency(1, |server| Box::new(ClosingClient(Caller(server, 2))));
    let [caller, server] = harness.processes;
    let at = |us| SimTime::START + SimDuration::from_micros(us);
    harness.world.advance(at(1_002_500));
    harness.world.stop(caller);
    harness.world.advance(at(2_000_000));
    harness.world.kill(server);
    harness.world.advance(at(3_000_000));
    harness.world.resume(caller);
    let history = harness.history();
    assert_eq!(filter_by(SERVED, &history).len(), 2);
    assert_eq!(
        (filter_by(ANSWERED, &history), filter_by(CLOSED, &history)),
        (vec![(1, 2_000)], vec![])
    );
}

/// Linux ip-sysctl: 127 s with six retries, or 131 s with four more at one-second intervals.
#[test]
fn connect_times_out_after_syn_retries() {
    let timed_out = |linear| {
        let mut harness = harness(1);
        harness.world.repeat_syns_linearly(linear);
        harness.world.set_isolated(harness.hosts[1], true);
        filter_by(TIMED_OUT, &harness.history())
    };
    assert_eq!([timed_out(0), timed_out(4)], [[(0, 127_000)], [(0, 131_000)]]);
}

/// The first request is lost in a short partition and retransmitted while the second is in flight.
#[test]
fn retransmission_preserves_order() {
    let mut harness = harness_with_latency(500, |server| Box::new(TwoRequestClient(server, None)));
    let at = |ms| SimTime::START + SimDuration::from_millis(ms);
    harness.world.advance(at(1_490));
    let [one, other] = harness.hosts;
    let partition = harness.world.partition(&[one], &[other], true);
    harness.world.advance(at(1_510));
    harness.world.heal(partition);
    let served: Vec<u64> =
        filter_by(SERVED, &harness.history()).iter().map(|(number, _)| *number).collect();
    assert_eq!(served, [1, 2]);
}

#[test]
fn packet_loss_delays_but_delivers_all() {
    let baseline = harness(200).history();
    assert_eq!(filter_by(ANSWERED, &baseline).last(), Some(&(200, 4)));
    let lossy = harness(200).impaired(Impairment::Loss { ppm: 500_000 }).history();
    let answers = filter_by(ANSWERED, &lossy);
    let numbers: Vec<u64> = answers.iter().map(|(number, _)| *number).collect();
    assert_eq!(numbers, (1..=200).collect::<Vec<_>>(), "in order, each once");
    // Of 200 packets about one is lost seven times in a row: 0.2 s x (2^7 - 1).
    let last = answers[199].1;
    assert!((5_000..300_000).contains(&last), "{last}");
    let connected = filter_by(CONNECTED, &lossy)[0].1;
    assert!(
        [0, 1, 3, 7, 15].contains(&(connected / 1_000)),
        "follows the SYN retransmission schedule: {connected}"
    );
}

/// Retransmissions occur after 0.2, 0.4, 0.8, 1.7, 3.3 and 6.7 s.
#[test]
fn retransmission_succeeds_after_loss_ends() {
    let at = |ms| SimTime::START + SimDuration::from_millis(ms);
    let mut harness = harness_with_latency(1, |server| Box::new(TwoRequestClient(server, None)));
    harness.world.advance(at(100));
    let [one, other] = harness.hosts;
    let between = Between::new(&[one], &[other], true);
    harness.world.impair(between, Impairment::Loss { ppm: 999_999 }, Some(at(5_000)));
    harness.world.advance(at(6_000));
    assert_eq!(harness.world.drain_history().count(), 1);
    harness.world.advance(at(7_300));
    assert_eq!(harness.world.drain_history().count(), 1);
}

/// Matches `testbed/findings/one_way_cut.py`: five messages arrive within 0.2 s. After an 8 s
/// partition the next arrives 13.2 s after the first. TCP times out after about 15 minutes.
#[test]
fn one_way_partition_stalls_then_times_out() {
    let partition_for = |duration_s: u64| {
        let mut harness =
            harness_with_latency(1, |server| Box::new(PeriodicClient(Caller(server, 0), None)));
        let [caller, server] = harness.hosts;
        harness.world.advance(SimTime::START + SimDuration::from_secs(3));
        let partition = harness.world.partition(&[server], &[caller], false);
        harness.world.advance(harness.world.now() + SimDuration::from_secs(duration_s));
        harness.world.heal(partition);
        let history = harness.history();
        let served =
            filter_by(SERVED, &history).into_iter().filter_map(|(_, at)| at.checked_sub(2_003));
        (served.take(6).collect::<Vec<_>>(), filter_by(TIMED_OUT, &history))
    };
    let (served, timed_out) = partition_for(8);
    let (through, later) = served.split_at(served.partition_point(|at| *at < 8_000));
    assert!((4..=5).contains(&through.len()) && through.iter().all(|at| *at <= 200), "{served:?}");
    assert!((13_200..13_800).contains(&later[0]) && timed_out.is_empty(), "{served:?}");
    assert!(matches!(partition_for(1_000).1[..], [(0, 940_000..944_000)]));
}

impl Harness {
    fn until(&mut self, ms: u64) -> &mut World {
        self.world.advance(SimTime::START + SimDuration::from_millis(ms));
        &mut self.world
    }

    fn served(self) -> Vec<u64> {
        filter_by(SERVED, &self.history()).iter().map(|(number, _)| *number).collect()
    }
}

/// Matches `testbed/findings/retransmission.py`. The server stops just before a request arrives,
/// then its host loses power and reboots.
#[test]
fn unacknowledged_request_is_reset_after_reboot() {
    let is_reset = |mut harness: Harness, arrives_ms: u64, later_ms: u64| {
        let ([_, host], [_, server]) = (harness.hosts, harness.processes);
        harness.until(arrives_ms - 1).stop(server);
        harness.until(arrives_ms + later_ms).power_off(host);
        harness.until(2_000).power_on(host, SimDuration::from_secs(1), false);
        !filter_by(RESET, &harness.history()).is_empty()
    };
    let twice = || harness_with_latency(1, |server| Box::new(TwoRequestClient(server, None)));
    assert!(is_reset(twice(), 303, 35));
    assert!(!is_reset(twice(), 303, 50), "acknowledged without a response");
    assert!(!is_reset(twice(), 310, 5), "the response arrived");
    assert!(!is_reset(harness(1), 1_003, 35), "the first request is acknowledged immediately");
}

/// A client whose request was acknowledged has nothing to retransmit, so it never times out.
#[test]
fn any_lost_ack_times_out_client() {
    type FaultAction = fn(&mut World, HostId, HostId);
    let faults: [(&str, bool, FaultAction); 6] = [
        ("cut", true, |world, client_host, server_host| {
            _ = world.partition(&[client_host], &[server_host], true)
        }),
        ("way back", true, |world, client_host, server_host| {
            _ = world.partition(&[server_host], &[client_host], false)
        }),
        ("way there", false, |world, client_host, server_host| {
            _ = world.partition(&[client_host], &[server_host], false)
        }),
        ("freeze", true, |world, _, server_host| world.freeze(server_host)),
        ("silence", true, |world, _, server_host| world.set_isolated(server_host, true)),
        ("new address", true, |world, _, server_host| world.move_address(server_host)),
    ];
    for (name, blocks_ack, inject) in faults {
        let times_out = [35, 50].map(|later_ms| {
            let mut harness =
                harness_with_latency(1, |server| Box::new(TwoRequestClient(server, None)));
            let ([client_host, server_host], [_, server]) = (harness.hosts, harness.processes);
            harness.until(302).stop(server);
            inject(harness.until(303 + later_ms), client_host, server_host);
            harness.until(400_000);
            !filter_by(TIMED_OUT, &harness.history()).is_empty()
        });
        assert_eq!(times_out, [blocks_ack, false], "{name}");
    }
}

#[test]
fn unacknowledged_request_is_reset_after_vip_move() {
    let is_reset = [335, 350].map(|taken_ms| {
        let mut world = World::new(7, LinkClasses::default());
        let site = world.add_site("dc1");
        let rack = world.add_rack("a", site);
        let [address, one, two, caller] = ["vip", "one", "two", "caller"].map(|name| {
            let host = world.add_host(name, rack, HostOptions::default());
            world.reserve(name, host, ProcessOptions::default())
        });
        world.install(one, Box::new(Holder(address, 0)));
        world.install(two, Box::new(Holder(address, taken_ms)));
        world.install(caller, Box::new(TwoRequestClient(address, None)));
        let processes = [caller, one];
        let mut harness =
            Harness { hosts: processes.map(|process| world.host_of(process)), world, processes };
        harness.until(299).stop(one);
        !filter_by(RESET, &harness.history()).is_empty()
    });
    assert_eq!(is_reset, [true, false]);
}

/// Matches `testbed/findings/silent_neighbour.py`: the retransmission after 107 s is at 134 or
/// 160 s, not 214 s.
#[test]
fn unreachable_neighbour_stops_rto_doubling() {
    let again_s = |silent_ms: u64| {
        let mut link = LinkClasses::default().rack;
        link.unreachable_after = Some(SimDuration::from_secs(3));
        let mut harness =
            harness_with_link(link, |server| Box::new(PeriodicClient(Caller(server, 0), None)));
        let [_, host] = harness.hosts;
        harness.until(silent_ms).set_isolated(host, true);
        harness.until(silent_ms + 115_000).set_isolated(host, false);
        let served = filter_by(SERVED, &harness.history());
        let (_, at) =
            served.iter().find(|(_, at)| 100_000 < *at).expect("the peer is reachable again");
        (at + 1_000 - silent_ms) / 1_000
    };
    let (soon, late): (Vec<_>, Vec<_>) =
        (2_025..12_000).step_by(500).map(again_s).partition(|at| (132..=134).contains(at));
    assert!(!soon.is_empty() && !late.is_empty(), "{soon:?} {late:?}");
    assert!(late.iter().all(|at| (159..=161).contains(at)), "{late:?}");
}

/// Matches `testbed/findings/closed_socket.py`. The second request is sent during the partition.
#[test]
fn orphan_socket_stops_retransmitting_after_54_s() {
    let served = |is_killed: bool, healed_ms| {
        let mut harness =
            harness_with_latency(1, |server| Box::new(TwoRequestClient(server, None)));
        let ([one, other], [caller, _]) = (harness.hosts, harness.processes);
        let partition = harness.until(100).partition(&[one], &[other], true);
        if is_killed {
            harness.until(1_000).kill(caller);
        }
        harness.until(healed_ms).heal(partition);
        harness.served()
    };
    assert_eq!(served(true, 45_000), [1, 2]);
    assert_eq!(served(true, 60_000), [1]);
    assert_eq!(served(false, 60_000), [1, 2]);
}

#[test]
fn orphan_socket_aborts_on_data() {
    let mut harness = harness_with_latency(1, |server| Box::new(TwoRequestClient(server, None)));
    let ([one, other], [caller, server]) = (harness.hosts, harness.processes);
    harness.until(2).stop(server);
    let partition = harness.until(100).partition(&[one], &[other], true);
    harness.until(1_000).kill(caller);
    harness.until(30_000).heal(partition);
    harness.until(32_000).resume(server);
    assert_eq!(harness.served(), [1]);
}

#[test]
fn power_loss_drops_orphan_socket() {
    let mut harness = harness_with_latency(1, |server| Box::new(TwoRequestClient(server, None)));
    let ([one, other], [caller, _]) = (harness.hosts, harness.processes);
    let partition = harness.until(100).partition(&[one], &[other], true);
    harness.until(1_000).kill(caller);
    harness.until(2_000).power_off(one);
    harness.until(3_000).power_on(one, SimDuration::from_secs(1), false);
    harness.until(20_000).heal(partition);
    assert_eq!(harness.served(), [1]);
}

#[test]
fn retries_syn_after_lost_refusal() {
    let mut harness = harness(1);
    let ([one, other], [_, server]) = (harness.hosts, harness.processes);
    harness.until(500).kill(server);
    harness.world.advance(SimTime::START + SimDuration::from_micros(1_001_500));
    let partition = harness.world.partition(&[one], &[other], true);
    harness.until(1_500).heal(partition);
    harness.world.start(server);
    assert_eq!(harness.served(), [1]);
}

#[test]
fn delay_applies_in_both_directions() {
    let (by, jitter) = (SimDuration::from_millis(50), SimDuration::from_millis(10));
    let history = harness(1).impaired(Impairment::Delay { by, jitter }).history();
    let answered = filter_by(ANSWERED, &history)[0].1;
    assert!((204..=244).contains(&answered), "{answered}");
}

#[test]
fn bandwidth_limit_is_shared() {
    let narrow = || harness(100).impaired(Impairment::Narrow { bytes_s: 10_000 });
    let history = narrow().history();
    let last = |outcome| filter_by(outcome, &history)[99].1;
    assert!((10_000..10_010).contains(&last(SERVED)), "{}", last(SERVED));
    assert!(
        (10_100..10_110).contains(&last(ANSWERED)),
        "the return path is not blocked: {history:?}"
    );
    let twice = narrow().impaired(Impairment::Duplication { ppm: 1_000_000 }).history();
    let last = filter_by(SERVED, &twice)[99].1;
    assert!((20_000..20_010).contains(&last), "{last}");
}

#[test]
fn delayed_message_blocks_later_ones() {
    let late = MessageFault::Late(SimDuration::from_secs(30));
    let history = harness(3).intercepted(false, Some(2), late).history();
    assert_eq!(filter_by(SERVED, &history), [(1, 3), (2, 30_002), (3, 30_002)]);
}

#[test]
fn dropped_response_resets_after_execution() {
    let numbers = |outcome, history: &[_]| -> Vec<u64> {
        filter_by(outcome, history).iter().map(|t| t.0).collect()
    };
    let lost = |answer| harness(3).intercepted(answer, Some(2), MessageFault::Reset).history();
    let reply = lost(true);
    assert_eq!((numbers(SERVED, &reply), numbers(ANSWERED, &reply)), (vec![1, 2, 3], vec![1]));
    assert_eq!(filter_by(RESET, &reply).len(), 1);
    let request = lost(false);
    assert_eq!((numbers(SERVED, &request), numbers(ANSWERED, &request)), (vec![1], vec![]));
    assert_eq!(filter_by(RESET, &request).len(), 1);
}

#[test]
fn interception_reports_first_match_only() {
    let late = MessageFault::Late(SimDuration::from_millis(5));
    let mut harness = harness(3).intercepted(true, None, late);
    harness.world.advance(SimTime::START + SimDuration::from_secs(5));
    let hits: Vec<ProcessId> = harness.world.take_hits().iter().map(|hit| hit.process).collect();
    assert_eq!(hits, [harness.processes[1]]);
}

#[test]
fn clock_is_continuous_across_drift_change() {
    let mut clock = crate::engine::clock::Clock::default();
    let at = |s| SimTime::START + SimDuration::from_secs(s);
    clock.set_drift(at(100), 100_000);
    let ms = |now| clock.read(now, true).monotonic.as_nanos() / 1_000_000;
    assert_eq!([100, 110].map(|s| ms(at(s))), [100_000, 111_000]);
    clock.set_drift(at(110), -100_000);
    let ms = |now| clock.read(now, true).monotonic.as_nanos() / 1_000_000;
    assert_eq!([110, 120].map(|s| ms(at(s))), [111_000, 120_000]);
    // A timer must not fire early by the host's own clock.
    let now = SimTime::from_nanos(123_456_789_012);
    let delay = SimDuration::from_nanos(1_000_000_007);
    let before = clock.read(now, true).monotonic.as_nanos();
    let after = clock.read(now + clock.to_sim(delay), true).monotonic.as_nanos();
    assert!((0..=1).contains(&(after - before - delay.as_nanos())));
}
