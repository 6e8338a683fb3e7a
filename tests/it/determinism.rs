//! The same scenario, seed and lineage must give the same run, regardless of instrumentation and
//! thread count.

use std::num::NonZeroUsize;
use std::sync::Arc;

use hadr_campaign::pool::Pool;
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_runner::record::Record;
use hadr_runner::warm::WarmUps;
use hadr_runner::{Session, Watch};

use crate::cases::scenarios;
use crate::test_support::Case;

fn case(name: &str) -> Case {
    Case::load(name, &[]).expect("a committed scenario")
}

const fn at(seconds: u64) -> SimTime {
    SimTime::from_nanos(seconds * 1_000_000_000)
}

/// The kernel event digest and the history digest.
fn digests(session: &Session) -> (u64, u64) {
    (session.digest(), session.history_digest())
}

#[test]
fn seed_determines_run() {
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

/// The same digests apply to debug and release builds. Record an intended change with
/// `UPDATE_EXPECT=1 cargo test --release recorded_digests_are_unchanged`.
#[test]
fn recorded_digests_are_unchanged() {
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

/// Counting messages disables the message fast path, and advancing by event count delivers each
/// history event immediately.
fn assert_fast_paths_are_transparent(name: &str) {
    let case = case(name);
    let mut quick = case.open(2, Watch::default());
    quick.advance_to_end();
    let mut plain = case.open(2, Watch { census: true, ..Watch::default() });
    plain.advance_to_event(quick.events() * 9 / 10);
    let (quick, plain) = (quick.finish(), plain.finish());
    assert!(Record { census: plain.census.clone(), ..quick } == plain, "{name}");
}

#[test]
fn fast_paths_preserve_results() {
    ["nn-process-kill", "metastore/compactor-dies"]
        .into_iter()
        .for_each(assert_fast_paths_are_transparent);
}

#[test]
#[ignore = "run by .ci/long shortcuts"]
fn fast_paths_preserve_all_cases() {
    scenarios("cases")
        .iter()
        .for_each(|path| assert_fast_paths_are_transparent(&path.to_string_lossy()));
}

/// Tracing disables fast-forwarding, so a traced run is compared with one that also has it
/// disabled.
#[test]
fn instrumentation_preserves_results() {
    let case = case("nn-process-kill");
    let fast_forwarded = case.run(1);
    let mut stepped = case.open(1, Watch::default());
    stepped.disable_fast_forward();
    let stepped = stepped.finish();
    assert_eq!(stepped.history_digest, fast_forwarded.history_digest);
    for bits in 1..16 {
        let [story, census, history, trace] = [1, 2, 4, 8].map(|bit| bits & bit != 0);
        let watch = Watch { story, census, history, trace, audit: trace && history };
        let observed = case.open(1, watch).finish_watched();
        let found = (
            !observed.record.census.is_empty(),
            !observed.history.is_empty(),
            observed.trace.is_some(),
        );
        assert_eq!(found, (census, history, trace));
        let observed = Record { timeline: Vec::new(), census: Vec::new(), ..observed.record };
        let reference = if trace { &stepped } else { &fast_forwarded };
        let plain = Record { timeline: Vec::new(), census: Vec::new(), ..reference.clone() };
        assert_eq!(observed, plain, "{watch:?}");
    }
}

#[test]
fn step_size_does_not_affect_run() {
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
fn thread_count_does_not_affect_runs() {
    let case = case("nn-process-kill");
    let campaign = |jobs: usize| {
        let pool = Pool::of(NonZeroUsize::new(jobs));
        pool.run(8, |seed| case.run(seed as u64)).expect("no run panics")
    };
    assert_eq!(campaign(4), campaign(1));
}

#[test]
fn forks_share_prefix_then_diverge() {
    let case = case("nn-process-kill");
    let mut parent = case.open(0, Watch::default());
    parent.advance(at(65));
    let (mut left, mut right) = (parent.fork(1), parent.fork(2));
    let again = parent.fork(1);
    assert_eq!(digests(&left).1, digests(&parent).1, "the past is one");
    for session in [&mut parent, &mut left, &mut right] {
        session.advance(at(75));
    }
    let all = [digests(&parent), digests(&left), digests(&right)];
    assert!(all[0] != all[1] && all[0] != all[2] && all[1] != all[2], "{all:?}");
    let record = left.finish();
    assert_eq!(again.finish(), record, "the same branch is the same run");
    assert_eq!(record.lineage.len(), 1);

    // Replay from the start using the record's lineage.
    let lineage = record.lineage.join("/").parse().expect("what is printed can be read");
    let replay = |watch| {
        let options = (watch, &lineage);
        Session::open_lineage(case.scenario.clone(), case.registry.clone(), 0, options)
            .expect("it ran")
    };
    assert_eq!(replay(Watch::default()).finish(), record);
    let traced = replay(Watch { trace: true, ..Watch::default() }).finish();
    assert_eq!(traced.history_digest, record.history_digest);
}

#[test]
fn nested_fork_replays() {
    let case = case("jn-and-nn-kill");
    let mut session = case.open(5, Watch::default());
    for (until, branch) in [(50, 7), (80, 1)] {
        session.advance(at(until));
        session = session.fork(branch);
    }
    let record = session.finish();
    let lineage = record.lineage.join("/").parse().expect("what is printed can be read");
    let options = (Watch::default(), &lineage);
    let replayed = Session::open_lineage(case.scenario.clone(), case.registry.clone(), 5, options)
        .expect("it ran");
    assert_eq!(replayed.finish(), record);
}

/// State that grows during a run is shared between clones. The rest is copied: three ZooKeeper
/// servers, three JournalNodes, two NameNodes with ZKFCs, and six clients.
#[test]
fn world_clone_size_is_bounded() {
    let fault_free =
        Case::load("nn-process-kill", &["fault.0.at=9m", "run.jitter=0s"]).expect("a case");
    let mut session = fault_free.open(0, Watch::default());
    for minute in [1, 2, 4, 8] {
        session.advance(at(60 * minute));
        let world = session.world();
        let cost = allocation_counter::measure(|| drop(std::hint::black_box(world.clone())));
        let context = format!("minute {minute}: {cost:?}");
        assert!(cost.bytes_total < 256 << 10 && cost.count_total < 500, "{context}");
    }
}

/// A comparison runs the warm-up of a design once for all disasters.
#[test]
fn shared_warm_up_preserves_results() {
    let disasters = ["nn-process-kill", "nn-host-power-loss", "jn-minority-stop"];
    let cases = disasters.map(case);
    let scenarios: Vec<_> = cases
        .iter()
        .map(|of| {
            let first = &cases[0].scenario;
            let faults = of.scenario.faults.clone();
            Some(Arc::new(hadr_scenario::Scenario { faults, ..(**first).clone() }))
        })
        .collect();
    let registry = Arc::new(hadr_integrations::registry());
    let warm_ups = WarmUps::new(&scenarios, registry.clone(), Watch::default());
    for (at, scenario) in scenarios.iter().flatten().enumerate() {
        let whole = Session::open(scenario.clone(), registry.clone(), 5, Watch::default());
        let whole = whole.expect("it can be built").finish();
        assert_eq!(warm_ups.run(at, 5), whole, "{}", disasters[at]);
    }
}
