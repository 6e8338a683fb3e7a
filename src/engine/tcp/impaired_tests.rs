//! Impaired tests: paths and single messages that suffer, as two processes see them.
//!
//! Here: a caller and a server that tell what they hear.
//! Never here: which faults there are.
//! Modelled on: -

use crate::engine::Ctx;
use crate::engine::id::{HostId, ProcessId};
use crate::engine::impair::Impairment;
use crate::engine::intercept::{Interception, Mishap};
use crate::engine::net::{Between, LinkClasses, LinkOptions};
use crate::engine::note::Note;
use crate::engine::process::{Conn, ConnEvent, Input, Interface, Port, Process, Tag, Turn};
use crate::engine::time::{SimDuration, SimTime};
use crate::engine::world::{HostOptions, ProcessOptions, World};

#[derive(Clone, Copy)]
enum Word {
    Ask(u32),
    Answer(u32),
}

struct Talk;

impl Interface for Talk {
    const NAME: &'static str = "Talk";
    const PINGPONG: bool = true;
    type Message = Word;
    fn kind(word: &Word) -> &'static str {
        match word {
            Word::Ask(_) => "ask",
            Word::Answer(_) => "answer",
        }
    }
    fn bytes(_: &Word) -> u32 {
        1_000
    }
    fn turn(word: &Word) -> Option<Turn> {
        Some(match word {
            Word::Ask(number) => Turn::Asks(*number),
            Word::Answer(number) => Turn::Answers(*number),
        })
    }
}

const PORT: Port = Port(1);
const SERVED: u64 = 1;
const ANSWERED: u64 = 2;
const RESET: u64 = 3;
const CONNECTED: u64 = 4;
const GIVEN_UP: u64 = 5;
const CLOSED: u64 = 6;

fn tell(ctx: &mut Ctx<'_>, what: u64, number: u32) {
    ctx.note(Note { kind: 99, fields: [what, number.into(), 0, 0, 0] });
}

#[derive(Clone)]
struct Server;

impl Process for Server {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        if input == Input::Started {
            ctx.listen::<Talk>(PORT);
        } else if let Input::Connection(conn, ConnEvent::Message(slot)) = input
            && let Word::Ask(number) = ctx.take::<Talk>(slot)
        {
            tell(ctx, SERVED, number);
            ctx.send::<Talk>(conn, Word::Answer(number));
        }
    }
}

/// Asks so many times at once, a second after its start.
#[derive(Clone)]
struct Caller(ProcessId, u32);

impl Process for Caller {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        if input == Input::Started {
            ctx.arm(SimDuration::from_secs(1), Tag::new(0));
        } else if let Input::Timer(_) = input {
            ctx.connect::<Talk>(self.0, PORT);
        } else if let Input::Connection(conn, event) = input {
            if event == ConnEvent::Connected {
                tell(ctx, CONNECTED, 0);
                (1..=self.1).for_each(|number| ctx.send::<Talk>(conn, Word::Ask(number)));
            } else if event == ConnEvent::Reset {
                tell(ctx, RESET, 0);
            } else if event == ConnEvent::TimedOut {
                tell(ctx, GIVEN_UP, 0);
            } else if let ConnEvent::Message(slot) = event
                && let Word::Answer(number) = ctx.take::<Talk>(slot)
            {
                tell(ctx, ANSWERED, number);
            }
        }
    }
}

/// Asks twice, 300 ms apart.
#[derive(Clone)]
struct Slow(ProcessId, Option<Conn>);

impl Process for Slow {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        if input == Input::Started {
            self.1 = Some(ctx.connect::<Talk>(self.0, PORT));
        } else if let Input::Connection(conn, ConnEvent::Connected) = input {
            ctx.send::<Talk>(conn, Word::Ask(1));
            ctx.arm(SimDuration::from_millis(300), Tag::new(0));
        } else if let (Input::Timer(_), Some(conn)) = (input, self.1) {
            ctx.send::<Talk>(conn, Word::Ask(2));
        } else if let Input::Connection(_, ConnEvent::Reset) = input {
            tell(ctx, RESET, 0);
        } else if let Input::Connection(_, ConnEvent::TimedOut) = input {
            tell(ctx, GIVEN_UP, 0);
        }
    }
}

/// A server that takes this address so many milliseconds after its start.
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

/// Asks each 50 ms, whatever it hears.
#[derive(Clone)]
struct Steady(Caller, Option<Conn>);

impl Process for Steady {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match (input, &mut self.1) {
            (Input::Connection(conn, ConnEvent::Connected), kept) => *kept = Some(conn),
            (Input::Timer(_), Some(conn)) => ctx.send::<Talk>(*conn, Word::Ask(0)),
            _ => return self.0.step(input, ctx),
        }
        ctx.arm(SimDuration::from_millis(50), Tag::new(0));
    }
}

/// Asks twice, and hangs up at the first answer.
#[derive(Clone)]
struct Hasty(Caller);

impl Process for Hasty {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        self.0.step(input, ctx);
        if let Input::Connection(conn, ConnEvent::Message(_)) = input {
            ctx.close(conn);
        } else if let Input::Connection(_, ConnEvent::Closed) = input {
            tell(ctx, CLOSED, 0);
        }
    }
}

struct Stage {
    world: World,
    hosts: [HostId; 2],
    processes: [ProcessId; 2],
}

/// A caller on the first host, a server on the second; each way takes a millisecond.
fn stage(asks: u32) -> Stage {
    stage_of(1, |server| Box::new(Caller(server, asks)))
}

fn stage_of(latency_ms: u64, caller: impl Fn(ProcessId) -> Box<dyn Process>) -> Stage {
    let latency = SimDuration::from_millis(latency_ms);
    stage_over(LinkOptions::of(crate::engine::Latency::Fixed(latency)), caller)
}

fn stage_over(rack: LinkOptions, caller: impl Fn(ProcessId) -> Box<dyn Process>) -> Stage {
    let mut world = World::new(7, LinkClasses { rack, ..LinkClasses::default() });
    let site = world.add_site("dc1");
    let rack = world.add_rack("a", site);
    let hosts = ["h1", "h2"].map(|name| world.add_host(name, rack, HostOptions::default()));
    let options = ProcessOptions::default();
    let server = world.add_process("server", hosts[1], options, Box::new(Server));
    let caller = world.add_process("caller", hosts[0], options, caller(server));
    Stage { world, hosts, processes: [caller, server] }
}

impl Stage {
    fn impaired(mut self, by: Impairment) -> Stage {
        let [one, other] = self.hosts;
        self.world.impair(Between::new(&[one], &[other], true), by, None);
        self
    }

    fn intercepted(mut self, answer: bool, nth: Option<u32>, mishap: Mishap) -> Stage {
        let [caller, server] = self.processes;
        let between = Between::new(&[caller], &[server], true);
        let message = "Talk.ask".to_string();
        self.world.intercept(Interception { message, answer, between, nth, more: 0, mishap });
        self
    }

    /// What was told within ten minutes: what, its number, and when, in milliseconds after the
    /// caller began to connect.
    fn told(mut self) -> Vec<(u64, u64, u64)> {
        self.world.advance(self.world.now() + SimDuration::from_secs(600));
        let told = self.world.drain_notes();
        told.map(|told| {
            let [what, number, ..] = told.note.fields;
            (what, number, (told.at.as_nanos() / 1_000_000).saturating_sub(1_000))
        })
        .collect()
    }
}

fn of(what: u64, told: &[(u64, u64, u64)]) -> Vec<(u64, u64)> {
    told.iter().filter(|told| told.0 == what).map(|(_, number, at)| (*number, *at)).collect()
}

#[test]
fn what_came_during_a_pause_is_not_told_of_a_socket_that_is_closed_since() {
    let mut stage = stage_of(1, |server| Box::new(Hasty(Caller(server, 2))));
    let [caller, server] = stage.processes;
    let at = |us| SimTime::START + SimDuration::from_micros(us);
    stage.world.advance(at(1_002_500));
    stage.world.stop(caller);
    stage.world.advance(at(2_000_000));
    stage.world.kill(server);
    stage.world.advance(at(3_000_000));
    stage.world.resume(caller);
    let told = stage.told();
    assert_eq!(of(SERVED, &told).len(), 2);
    assert_eq!((of(ANSWERED, &told), of(CLOSED, &told)), (vec![(1, 2_000)], vec![]));
}

/// Linux, ip-sysctl: 127 s with six retries, 131 s since four more come a second apart.
#[test]
fn a_connect_that_nobody_answers_is_given_up_after_the_last_wait() {
    let given_up = |linear| {
        let mut stage = stage(1);
        stage.world.repeat_syns_linearly(linear);
        stage.world.silence(stage.hosts[1], true);
        of(GIVEN_UP, &stage.told())
    };
    assert_eq!([given_up(0), given_up(4)], [[(0, 127_000)], [(0, 131_000)]]);
}

/// The first arrives in a short cut and is sent again while the second is still under way.
#[test]
fn what_was_cut_off_arrives_before_what_was_said_later() {
    let mut stage = stage_of(500, |server| Box::new(Slow(server, None)));
    let at = |ms| SimTime::START + SimDuration::from_millis(ms);
    stage.world.advance(at(1_490));
    let [one, other] = stage.hosts;
    let cut = stage.world.cut(&[one], &[other], true);
    stage.world.advance(at(1_510));
    stage.world.heal(cut);
    let served: Vec<u64> = of(SERVED, &stage.told()).iter().map(|(number, _)| *number).collect();
    assert_eq!(served, [1, 2]);
}

#[test]
fn a_lossy_path_is_late_and_loses_nothing() {
    let calm = stage(200).told();
    assert_eq!(of(ANSWERED, &calm).last(), Some(&(200, 4)));
    let lossy = stage(200).impaired(Impairment::Loss { ppm: 500_000 }).told();
    let answers = of(ANSWERED, &lossy);
    let numbers: Vec<u64> = answers.iter().map(|(number, _)| *number).collect();
    assert_eq!(numbers, (1..=200).collect::<Vec<_>>(), "in order, each once");
    // Of 200 packets about one is lost seven times in a row: 0.2 s x (2^7 - 1).
    let last = answers[199].1;
    assert!((5_000..300_000).contains(&last), "{last}");
    let connected = of(CONNECTED, &lossy)[0].1;
    assert!([0, 1, 3, 7, 15].contains(&(connected / 1_000)), "as SYNs are: {connected}");
}

/// Sent again after 0.2, 0.4, 0.8, 1.7, 3.3 and 6.7 s.
#[test]
fn what_is_sent_again_after_a_loss_has_ended_arrives() {
    let at = |ms| SimTime::START + SimDuration::from_millis(ms);
    let mut stage = stage_of(1, |server| Box::new(Slow(server, None)));
    stage.world.advance(at(100));
    let [one, other] = stage.hosts;
    let between = Between::new(&[one], &[other], true);
    stage.world.impair(between, Impairment::Loss { ppm: 999_999 }, Some(at(5_000)));
    stage.world.advance(at(6_000));
    assert_eq!(stage.world.drain_notes().count(), 1);
    stage.world.advance(at(7_300));
    assert_eq!(stage.world.drain_notes().count(), 1);
}

/// As `docs/findings/one_way_cut.py` finds it: five arrive in 0.2 s; after a cut of 8 s the next
/// comes 13.2 s behind the first; TCP gives up after a quarter of an hour.
#[test]
fn who_is_not_acknowledged_falls_silent_and_at_last_gives_up() {
    let cut_for = |span_s: u64| {
        let mut stage = stage_of(1, |server| Box::new(Steady(Caller(server, 0), None)));
        let [caller, server] = stage.hosts;
        stage.world.advance(SimTime::START + SimDuration::from_secs(3));
        let cut = stage.world.cut(&[server], &[caller], false);
        stage.world.advance(stage.world.now() + SimDuration::from_secs(span_s));
        stage.world.heal(cut);
        let told = stage.told();
        let served = of(SERVED, &told).into_iter().filter_map(|(_, at)| at.checked_sub(2_003));
        (served.take(6).collect::<Vec<_>>(), of(GIVEN_UP, &told))
    };
    let (served, given_up) = cut_for(8);
    let (through, later) = served.split_at(served.partition_point(|at| *at < 8_000));
    assert!((4..=5).contains(&through.len()) && through.iter().all(|at| *at <= 200), "{served:?}");
    assert!((13_200..13_800).contains(&later[0]) && given_up.is_empty(), "{served:?}");
    assert!(matches!(cut_for(1_000).1[..], [(0, 940_000..944_000)]));
}

impl Stage {
    fn until(&mut self, ms: u64) -> &mut World {
        self.world.advance(SimTime::START + SimDuration::from_millis(ms));
        &mut self.world
    }

    fn served(self) -> Vec<u64> {
        of(SERVED, &self.told()).iter().map(|(number, _)| *number).collect()
    }
}

/// As `docs/findings/retransmission.py` finds it. The server stops just before a question arrives;
/// later its host loses power, and boots.
#[test]
fn who_has_asked_within_40_ms_of_a_power_loss_asks_again_and_is_reset() {
    let is_reset = |mut stage: Stage, arrives_ms: u64, later_ms: u64| {
        let ([_, host], [_, server]) = (stage.hosts, stage.processes);
        stage.until(arrives_ms - 1).stop(server);
        stage.until(arrives_ms + later_ms).power_off(host);
        stage.until(2_000).power_on(host, SimDuration::from_secs(1), false);
        !of(RESET, &stage.told()).is_empty()
    };
    let twice = || stage_of(1, |server| Box::new(Slow(server, None)));
    assert!(is_reset(twice(), 303, 35));
    assert!(!is_reset(twice(), 303, 50), "it was acknowledged without an answer");
    assert!(!is_reset(twice(), 310, 5), "it was answered");
    assert!(!is_reset(stage(1), 1_003, 35), "a first question is acknowledged at once");
}

/// Who was acknowledged has nothing to send, and waits for ever.
#[test]
fn whatever_keeps_an_acknowledgement_away_lets_the_asker_give_up() {
    type Blow = fn(&mut World, HostId, HostId);
    let blows: [(&str, bool, Blow); 6] = [
        ("cut", true, |world, asks, serves| _ = world.cut(&[asks], &[serves], true)),
        ("way back", true, |world, asks, serves| _ = world.cut(&[serves], &[asks], false)),
        ("way there", false, |world, asks, serves| _ = world.cut(&[asks], &[serves], false)),
        ("freeze", true, |world, _, serves| world.freeze(serves)),
        ("silence", true, |world, _, serves| world.silence(serves, true)),
        ("new address", true, |world, _, serves| world.move_address(serves)),
    ];
    for (name, keeps_it_away, blow) in blows {
        let gives_up = [35, 50].map(|later_ms| {
            let mut stage = stage_of(1, |server| Box::new(Slow(server, None)));
            let ([asks, serves], [_, server]) = (stage.hosts, stage.processes);
            stage.until(302).stop(server);
            blow(stage.until(303 + later_ms), asks, serves);
            stage.until(400_000);
            !of(GIVEN_UP, &stage.told()).is_empty()
        });
        assert_eq!(gives_up, [keeps_it_away, false], "{name}");
    }
}

#[test]
fn who_has_just_asked_a_living_holder_is_reset_by_the_next_one() {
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
        world.install(caller, Box::new(Slow(address, None)));
        let processes = [caller, one];
        let mut stage = Stage { hosts: processes.map(|one| world.host_of(one)), world, processes };
        stage.until(299).stop(one);
        !of(RESET, &stage.told()).is_empty()
    });
    assert_eq!(is_reset, [true, false]);
}

/// As `docs/findings/silent_neighbour.py` finds it: behind 107 s come 134 or 160 s, not 214.
#[test]
fn a_neighbour_that_answers_nobody_is_asked_again_each_27_or_53_s() {
    let again_s = |silent_ms: u64| {
        let mut link = LinkClasses::default().rack;
        link.unreachable_after = Some(SimDuration::from_secs(3));
        let mut stage = stage_over(link, |server| Box::new(Steady(Caller(server, 0), None)));
        let [_, host] = stage.hosts;
        stage.until(silent_ms).silence(host, true);
        stage.until(silent_ms + 115_000).silence(host, false);
        let served = of(SERVED, &stage.told());
        let (_, at) = served.iter().find(|(_, at)| 100_000 < *at).expect("it is back");
        (at + 1_000 - silent_ms) / 1_000
    };
    let (soon, late): (Vec<_>, Vec<_>) =
        (2_025..12_000).step_by(500).map(again_s).partition(|at| (132..=134).contains(at));
    assert!(!soon.is_empty() && !late.is_empty(), "{soon:?} {late:?}");
    assert!(late.iter().all(|at| (159..=161).contains(at)), "{late:?}");
}

/// As `docs/findings/closed_socket.py` finds it. The second question is asked into the cut.
#[test]
fn a_closed_socket_sends_for_the_last_time_after_54_s() {
    let served = |is_killed: bool, healed_ms| {
        let mut stage = stage_of(1, |server| Box::new(Slow(server, None)));
        let ([one, other], [caller, _]) = (stage.hosts, stage.processes);
        let cut = stage.until(100).cut(&[one], &[other], true);
        if is_killed {
            stage.until(1_000).kill(caller);
        }
        stage.until(healed_ms).heal(cut);
        stage.served()
    };
    assert_eq!(served(true, 45_000), [1, 2]);
    assert_eq!(served(true, 60_000), [1]);
    assert_eq!(served(false, 60_000), [1, 2]);
}

#[test]
fn a_closed_socket_that_is_spoken_to_forgets_what_it_had_to_send() {
    let mut stage = stage_of(1, |server| Box::new(Slow(server, None)));
    let ([one, other], [caller, server]) = (stage.hosts, stage.processes);
    stage.until(2).stop(server);
    let cut = stage.until(100).cut(&[one], &[other], true);
    stage.until(1_000).kill(caller);
    stage.until(30_000).heal(cut);
    stage.until(32_000).resume(server);
    assert_eq!(stage.served(), [1]);
}

#[test]
fn a_closed_socket_does_not_outlive_its_kernel() {
    let mut stage = stage_of(1, |server| Box::new(Slow(server, None)));
    let ([one, other], [caller, _]) = (stage.hosts, stage.processes);
    let cut = stage.until(100).cut(&[one], &[other], true);
    stage.until(1_000).kill(caller);
    stage.until(2_000).power_off(one);
    stage.until(3_000).power_on(one, SimDuration::from_secs(1), false);
    stage.until(20_000).heal(cut);
    assert_eq!(stage.served(), [1]);
}

#[test]
fn who_misses_a_refusal_asks_again() {
    let mut stage = stage(1);
    let ([one, other], [_, server]) = (stage.hosts, stage.processes);
    stage.until(500).kill(server);
    stage.world.advance(SimTime::START + SimDuration::from_micros(1_001_500));
    let cut = stage.world.cut(&[one], &[other], true);
    stage.until(1_500).heal(cut);
    stage.world.start(server);
    assert_eq!(stage.served(), [1]);
}

#[test]
fn a_delayed_path_takes_longer_each_way() {
    let (by, jitter) = (SimDuration::from_millis(50), SimDuration::from_millis(10));
    let told = stage(1).impaired(Impairment::Delay { by, jitter }).told();
    let answered = of(ANSWERED, &told)[0].1;
    assert!((204..=244).contains(&answered), "{answered}");
}

#[test]
fn a_narrow_link_is_shared_by_all_that_cross_it() {
    let narrow = || stage(100).impaired(Impairment::Narrow { bytes_s: 10_000 });
    let told = narrow().told();
    let last = |what| of(what, &told)[99].1;
    assert!((10_000..10_010).contains(&last(SERVED)), "{}", last(SERVED));
    assert!((10_100..10_110).contains(&last(ANSWERED)), "its way back is free: {told:?}");
    let twice = narrow().impaired(Impairment::Duplication { ppm: 1_000_000 }).told();
    let last = of(SERVED, &twice)[99].1;
    assert!((20_000..20_010).contains(&last), "{last}");
}

#[test]
fn a_late_message_keeps_what_is_said_behind_it_waiting() {
    let late = Mishap::Late(SimDuration::from_secs(30));
    let told = stage(3).intercepted(false, Some(2), late).told();
    assert_eq!(of(SERVED, &told), [(1, 3), (2, 30_002), (3, 30_002)]);
}

#[test]
fn a_lost_reply_is_a_reset_after_the_call_was_carried_out() {
    let numbers = |what, told: &[_]| -> Vec<u64> { of(what, told).iter().map(|t| t.0).collect() };
    let lost = |answer| stage(3).intercepted(answer, Some(2), Mishap::Reset).told();
    let reply = lost(true);
    assert_eq!((numbers(SERVED, &reply), numbers(ANSWERED, &reply)), (vec![1, 2, 3], vec![1]));
    assert_eq!(of(RESET, &reply).len(), 1);
    let request = lost(false);
    assert_eq!((numbers(SERVED, &request), numbers(ANSWERED, &request)), (vec![1], vec![]));
    assert_eq!(of(RESET, &request).len(), 1);
}

#[test]
fn who_lies_in_wait_tells_of_the_first_that_it_catches() {
    let late = Mishap::Late(SimDuration::from_millis(5));
    let mut stage = stage(3).intercepted(true, None, late);
    stage.world.advance(SimTime::START + SimDuration::from_secs(5));
    let hits: Vec<ProcessId> = stage.world.take_hits().iter().map(|hit| hit.process).collect();
    assert_eq!(hits, [stage.processes[1]]);
}

#[test]
fn clocks_that_drift_are_steady_when_the_drift_changes() {
    let mut clock = crate::engine::clock::Clock::default();
    let at = |s| SimTime::START + SimDuration::from_secs(s);
    clock.drift(at(100), 100_000);
    let ms = |now| clock.read(now, true).monotonic.as_nanos() / 1_000_000;
    assert_eq!([100, 110].map(|s| ms(at(s))), [100_000, 111_000]);
    clock.drift(at(110), -100_000);
    let ms = |now| clock.read(now, true).monotonic.as_nanos() / 1_000_000;
    assert_eq!([110, 120].map(|s| ms(at(s))), [111_000, 120_000]);
    // Whoever looks at its clock when a timer goes off finds that its time has come.
    let now = SimTime::from_nanos(123_456_789_012);
    let span = SimDuration::from_nanos(1_000_000_007);
    let before = clock.read(now, true).monotonic.as_nanos();
    let after = clock.read(now + clock.to_sim(span), true).monotonic.as_nanos();
    assert!((0..=1).contains(&(after - before - span.as_nanos())));
}
