//! Rest: rounds that are not carried out while nothing disturbs them leave no trace in the history.
//!
//! Here: every case with and without rest; blows at random phases; drawn plans; what rest saves.
//! Never here: what the engine does for it (`engine::rest`), what runs should do (`cases`).
//! Modelled on: DESIGN 3.3, "Beats".

use std::sync::atomic::{AtomicUsize, Ordering};

use hadr::campaign::pool::Pool;
use hadr::engine::time::{SimDuration, SimTime};
use hadr::faults::draw::{Drawer, looked_after};
use hadr::runner::record::Record;
use hadr::runner::{Session, Watch};
use hadr::scenario::Vocabulary;

use crate::cases::{EVENTS_OF_A_CASE, first_run, scenarios};
use crate::runs::Case;

/// All but the numbers of events: those that did not happen have none.
fn told(record: Record) -> impl PartialEq {
    let Record { history_digest, services, failovers, exits, census, ended_at, .. } = record;
    let phases: Vec<_> = services.into_iter().map(|one| (one.name, one.phases)).collect();
    (history_digest, phases, failovers, exits, census, ended_at)
}

fn open(case: &Case, seed: u64) -> Session {
    case.open(seed, Watch { census: true, ..Watch::default() })
}

/// What a run tells that may rest, and one that carries everything out, must be the same; if not,
/// who differs.
fn compare(case: &Case, name: &str, resting: Record) -> Option<String> {
    let seed = resting.seed;
    let mut tireless = open(case, seed);
    tireless.never_rest();
    (told(resting) != told(tireless.finish())).then(|| format!("{name}, seed {seed}"))
}

fn none_differs(count: usize, compare: impl Fn(usize) -> Option<String> + Sync) {
    let pool = Pool::of(None);
    let differ: Vec<String> =
        pool.run(count, compare).expect("no run panics").into_iter().flatten().collect();
    assert!(differ.is_empty(), "{differ:#?}");
}

/// The cases whose runs are long, or the others.
fn no_case_differs(long: bool) {
    let paths = scenarios("cases");
    none_differs(paths.len(), |index| {
        let name = paths[index].to_string_lossy();
        let case = Case::load(&name, &[]).expect("a committed scenario");
        let resting = first_run(&paths[index], &case);
        ((EVENTS_OF_A_CASE < resting.events) == long).then(|| compare(&case, &name, resting))?
    });
}

#[test]
fn every_short_case_tells_the_same_history_whether_the_world_rests_or_not() {
    no_case_differs(false);
}

#[test]
#[ignore = "long: `.ci/long` runs it"]
fn the_long_cases_tell_the_same_history_too() {
    no_case_differs(true);
}

/// Blows to a cluster that has rested for ten minutes: each seed strikes at another phase of every
/// heartbeat, ping and check.
const BLOWS: &[&str] = &[
    r#"kind = "kill", target = "active-namenode", until = "never""#,
    r#"kind = "kill", target = "active-zkfc", until = "never""#,
    r#"kind = "kill", target = "zk-leader", until = "never""#,
    r#"kind = "power-loss", target = "zk-follower", until = "never""#,
    r#"kind = "stop", target = "zk-leader", for = "9s""#,
    r#"kind = "stop", target = "active-zkfc", for = "8s""#,
    // Longer than its connection to the NameNode may be idle.
    r#"kind = "stop", target = "active-zkfc", for = "12s" },
       { kind = "kill", target = "active-namenode", at = "604s", until = "never""#,
    r#"kind = "freeze", target = "zk-leader", for = "30s""#,
    r#"kind = "cut", target = "zk-leader", for = "20s""#,
    r#"kind = "silence", target = "active-namenode", for = "30s""#,
    r#"kind = "admin", target = "active-namenode", command = "haadmin-failover""#,
];

#[test]
#[ignore = "long: `.ci/long` runs it"]
fn a_blow_at_any_phase_finds_the_cluster_as_if_it_had_not_rested() {
    no_blow_differs(2);
}

#[test]
#[ignore = "long: `.ci/long` runs it"]
fn so_it_does_at_more_phases() {
    no_blow_differs(8);
}

fn no_blow_differs(seeds: usize) {
    let load = |blow: &&str| {
        Case::load("at-rest", &[&format!(r#"fault=[{{ at = "10m", {blow} }}]"#)]).expect(blow)
    };
    let cases: Vec<Case> = BLOWS.iter().map(load).collect();
    none_differs(cases.len() * seeds, |index| {
        let blow = index / seeds;
        compare(&cases[blow], BLOWS[blow], open(&cases[blow], index as u64).finish())
    });
}

/// A search keeps no causes, so that more rests in its runs than in the replay of what it finds.
#[test]
fn drawn_plans_do_the_same_whether_the_world_rests_or_not() {
    let seldom = ["workload.0.rate=1/30s"];
    let case = Case::load("../fuzz/zookeeper-quiet", &seldom).expect("a committed scenario");
    let rested = AtomicUsize::new(0);
    let palette = case.scenario.palette(&Vocabulary::of(&case.registry));
    none_differs(400, |nth| {
        let warm = Session::warm(case.scenario.clone(), case.registry.clone(), nth as u64);
        let warm = warm.expect("it can be built");
        let plan = Drawer::new(&palette, 0, nth as u64).plan(&[], SimDuration::ZERO);
        let [resting, tireless] = [true, false].map(|rests| {
            let mut run = warm.clone();
            if !rests {
                run.never_rest();
            }
            run.add_faults(&[looked_after()]);
            run.add_faults(&plan);
            run.judge()
        });
        rested.fetch_add(usize::from(resting.events < tireless.events), Ordering::Relaxed);
        let differs = resting.history_digest != tireless.history_digest;
        (differs && !tireless.given_up).then(|| format!("plan {nth}"))
    });
    assert!(100 < rested.into_inner());
}

#[test]
fn an_hour_at_rest_costs_a_fraction_of_its_events() {
    let case = Case::load("at-rest", &[]).expect("a committed scenario");
    let events = |rests: bool| {
        let mut session = case.open(0, Watch::default());
        if !rests {
            session.never_rest();
        }
        session.advance(SimTime::START + SimDuration::from_secs(3_600));
        session.events()
    };
    let (resting, tireless) = (events(true), events(false));
    assert!(resting * 10 < tireless, "{resting} events instead of {tireless}");
}
