//! Determinism: the same scenario, seed and lineage give the same run, whoever watches and on
//! however many threads.
//!
//! Here: digests and whole records compared; what a fork repeats and what it costs.
//! Never here: what runs should do.
//! Modelled on: madsim's check, openraft's two-run comparison; STYLE rule 24, DESIGN 3.5.

use std::num::NonZeroUsize;
use std::sync::Arc;

use hadr::campaign::pool::Pool;
use hadr::engine::time::{SimDuration, SimTime};
use hadr::runner::record::Record;
use hadr::runner::warm::WarmUps;
use hadr::runner::{Session, Watch};

use crate::cases::scenarios;
use crate::runs::Case;

fn case(name: &str) -> Case {
    Case::load(name, &[]).expect("a committed scenario")
}

const fn at(seconds: u64) -> SimTime {
    SimTime::from_nanos(seconds * 1_000_000_000)
}

/// Both digests: of the kernel's events and of the history.
fn digests(session: &Session) -> (u64, u64) {
    (session.digest(), session.history_digest())
}

#[test]
fn the_same_seed_is_the_same_run_and_another_is_another() {
    for name in ["nn-process-kill", "jn-rolling-restart", "zk-quorum-loss"] {
        let case = case(name);
        let run = case.run(3);
        assert_eq!(case.run(3), run, "{name}: whole records");
        let other = case.run(4);
        assert_ne!(
            (other.digest, other.history_digest),
            (run.digest, run.history_digest),
            "{name}"
        );
    }
}

/// Can be run in the debug profile too: the same file holds for both. A change of behaviour
/// that is meant is recorded with
/// `UPDATE_EXPECT=1 cargo test --release the_recorded_digests_hold_in_every_build`.
#[test]
fn the_recorded_digests_hold_in_every_build() {
    let mut lines = String::from("case seed history events\n");
    for (name, seeds) in [
        ("nn-process-kill", 0..2),
        ("nn-host-power-loss", 0..1),
        ("jn-rolling-restart", 0..1),
        ("nfs-no-fencing-partition", 0..1),
        ("zookeeper/leader-kill", 0..2),
    ] {
        let case = case(name);
        for seed in seeds {
            let run = case.run(seed);
            let (history, events) = (run.history_digest, run.digest);
            lines.push_str(&format!("{name} {seed} {history:016x} {events:016x}\n"));
        }
    }
    expect_test::expect_file!["golden/digests.txt"].assert_eq(&lines);
}

/// Under a census each message takes the general way; who counts events hears each note at once.
fn takes_short_cuts_unseen(name: &str) {
    let case = case(name);
    let mut quick = case.open(2, Watch::default());
    quick.advance_to_end();
    let mut plain = case.open(2, Watch { census: true, ..Watch::default() });
    plain.advance_to_event(quick.events() * 9 / 10);
    let (quick, plain) = (quick.finish(), plain.finish());
    assert!(Record { census: plain.census.clone(), ..quick } == plain, "{name}");
}

#[test]
fn short_cuts_of_messages_and_notes_move_nothing() {
    ["nn-process-kill", "metastore/compactor-dies"].into_iter().for_each(takes_short_cuts_unseen);
}

#[test]
#[ignore = "two runs of every case"]
fn short_cuts_move_nothing_in_any_case() {
    scenarios("cases").iter().for_each(|path| takes_short_cuts_unseen(&path.to_string_lossy()));
}

/// A traced run carries every round out, so it has the events of one that never rests.
#[test]
fn whoever_watches_moves_nothing() {
    let case = case("nn-process-kill");
    let at_ease = case.run(1);
    let mut awake = case.open(1, Watch::default());
    awake.never_rest();
    let awake = awake.finish();
    assert_eq!(awake.history_digest, at_ease.history_digest);
    for bits in 1..16 {
        let [story, census, history, trace] = [1, 2, 4, 8].map(|bit| bits & bit != 0);
        let watch = Watch { story, census, history, trace, audit: trace && history };
        let seen = case.open(1, watch).finish_watched();
        let found =
            (!seen.record.census.is_empty(), !seen.history.is_empty(), seen.trace.is_some());
        assert_eq!(found, (census, history, trace));
        let seen = Record { timeline: Vec::new(), census: Vec::new(), ..seen.record };
        let unseen = if trace { &awake } else { &at_ease };
        let plain = Record { timeline: Vec::new(), census: Vec::new(), ..unseen.clone() };
        assert_eq!(seen, plain, "{watch:?}");
    }
}

#[test]
fn in_however_small_steps_it_is_advanced_the_run_is_the_same() {
    let case = case("zk-leader-and-nn-kill");
    let mut whole = case.open(2, Watch::default());
    whole.advance(at(140));
    let mut steps = case.open(2, Watch::default());
    let mut until = SimTime::START;
    while until < at(140) {
        until = at(140).min(until + SimDuration::from_millis(337));
        steps.advance(until);
    }
    assert_eq!(digests(&steps), digests(&whole));
}

#[test]
fn threads_divide_the_runs_and_never_a_run() {
    let case = case("nn-process-kill");
    let campaign = |jobs: usize| {
        let pool = Pool::of(NonZeroUsize::new(jobs));
        pool.run(8, |seed| case.run(seed as u64)).expect("no run panics")
    };
    assert_eq!(campaign(4), campaign(1));
}

#[test]
fn a_fork_repeats_the_past_and_draws_a_future_of_its_own() {
    let case = case("nn-process-kill");
    let mut trunk = case.open(0, Watch::default());
    trunk.advance(at(65));
    let (mut left, mut right) = (trunk.fork(1), trunk.fork(2));
    let again = trunk.fork(1);
    assert_eq!(digests(&left).1, digests(&trunk).1, "the past is one");
    for session in [&mut trunk, &mut left, &mut right] {
        session.advance(at(75));
    }
    let all = [digests(&trunk), digests(&left), digests(&right)];
    assert!(all[0] != all[1] && all[0] != all[2] && all[1] != all[2], "{all:?}");
    let record = left.finish();
    assert_eq!(again.finish(), record, "the same branch is the same run");
    assert_eq!(record.lineage.len(), 1);

    // From the start, by the lineage that the record names.
    let lineage = record.lineage.join("/").parse().expect("what is printed can be read");
    let replay = |watch| {
        let how = (watch, &lineage);
        Session::open_lineage(case.scenario.clone(), case.registry.clone(), 0, how).expect("it ran")
    };
    assert_eq!(replay(Watch::default()).finish(), record);
    let traced = replay(Watch { trace: true, ..Watch::default() }).finish();
    assert_eq!(traced.history_digest, record.history_digest);
}

#[test]
fn a_fork_of_a_fork_replays_too() {
    let case = case("jn-and-nn-kill");
    let mut session = case.open(5, Watch::default());
    for (until, branch) in [(50, 7), (80, 1)] {
        session.advance(at(until));
        session = session.fork(branch);
    }
    let record = session.finish();
    let lineage = record.lineage.join("/").parse().expect("what is printed can be read");
    let how = (Watch::default(), &lineage);
    let replayed = Session::open_lineage(case.scenario.clone(), case.registry.clone(), 5, how)
        .expect("it ran");
    assert_eq!(replayed.finish(), record);
}

/// What grows with a run is shared between clones; the rest of a cluster of three ZooKeeper
/// servers, three JournalNodes, two NameNodes with controllers and six clients is copied.
#[test]
fn a_clone_of_the_world_is_small_however_long_it_ran() {
    let calm = Case::load("nn-process-kill", &["fault.0.at=9m", "run.jitter=0s"]).expect("a case");
    let mut session = calm.open(0, Watch::default());
    for minute in [1, 2, 4, 8] {
        session.advance(at(60 * minute));
        let world = session.world();
        let cost = allocation_counter::measure(|| drop(std::hint::black_box(world.clone())));
        let told = format!("minute {minute}: {cost:?}");
        assert!(cost.bytes_total < 256 << 10 && cost.count_total < 500, "{told}");
    }
}

/// A comparison runs the warm-up of a design once for all disasters.
#[test]
fn a_run_that_shares_its_warm_up_is_the_same_run() {
    let disasters = ["nn-process-kill", "nn-host-power-loss", "jn-minority-stop"];
    let cases = disasters.map(case);
    let scenarios: Vec<_> = cases
        .iter()
        .map(|of| {
            let first = &cases[0].scenario;
            let faults = of.scenario.faults.clone();
            Some(Arc::new(hadr::scenario::Scenario { faults, ..(**first).clone() }))
        })
        .collect();
    let registry = Arc::new(hadr::systems::Registry::builtin());
    let warm_ups = WarmUps::new(&scenarios, registry.clone(), Watch::default());
    for (at, scenario) in scenarios.iter().flatten().enumerate() {
        let whole = Session::open(scenario.clone(), registry.clone(), 5, Watch::default());
        let whole = whole.expect("it can be built").finish();
        assert_eq!(warm_ups.run(at, 5), whole, "{}", disasters[at]);
    }
}
