//! Tests probabilistic behaviour derived from Impala's source, such as how often a standby
//! statestored takes over.

use std::collections::BTreeSet;

use hadr_core::engine::time::SimDuration;
use hadr_core::history::{EventName, HistoryEvent};
use hadr_runner::record::Record;
use hadr_runner::{Watch, Watched};

use crate::phases::run;
use crate::test_support::Case;
use crate::theory::{seconds, z};

const RUNS: u64 = 80;

/// The number of runs in which the standby takes over.
fn takes_over(case: &str) -> usize {
    let took = |record: &Record| {
        record.moments.iter().any(|moment| moment.name == "statestore/takes-over")
    };
    (0..RUNS).map(|seed| run(&format!("impala/{case}"), &[], seed)).filter(took).count()
}

/// A daemon can report the loss of the active statestored for U(0, 5 s) and is polled once a
/// second, so it succeeds in 90 % of runs: 72 ± 2.7 of 80.
#[test]
fn single_daemon_sometimes_misses_takeover_window() {
    let took = takes_over("statestored-kill-one-daemon");
    assert!((61..=79).contains(&took), "{took} of {RUNS}");
}

/// The first pass takes over if a majority of the n subscribers report the loss: P(Bin(n, 0.9) > n
/// / 2). That exceeds 99 % for n = 5 and n >= 7. Six subscribers need four, which gives 98.4 %.
#[test]
#[ignore = "run by .ci/long theory"]
fn statestore_takeover_rate_is_binomial() {
    const RUNS: u32 = 1_000;
    for (daemons, share) in [(2, 0.81), (5, 0.991_44), (6, 0.984_15), (9, 0.999_11_f64)] {
        let daemons = format!("topology.roles.impalad={daemons}");
        let sets = [&daemons, "workload=[]", "run.jitter=5s", "run.horizon=40s"];
        let case = Case::load("impala/statestored-kill-one-daemon", &sets).expect("a case");
        let in_time = |record: Record| {
            let onset = record.faults[0].at.expect("it struck");
            let mut taken =
                record.moments.iter().filter(|event| event.name == "statestore/takes-over");
            // The 30 s count from the last heartbeat, up to a second before the death.
            f64::from(taken.any(|event| (29.0..33.0).contains(&seconds(event.at.since(onset)))))
        };
        let found: Vec<f64> = (0..RUNS).map(|seed| in_time(case.run(seed.into()))).collect();
        let z = z(&found, share, (share * (1.0 - share)).sqrt());
        println!("{daemons}: {} of {RUNS}", found.iter().sum::<f64>());
        assert!(z.abs() < 5.0, "{daemons}: {z}");
    }
}

/// Regression tests from fuzzing: a call on a connection to an old address, and a term that
/// decreased.
#[test]
fn impala_tolerates_address_change_and_clock_jump() {
    for faults in [
        "fault=[{kind='new-address',target='impalad2',at='0s',for='1ms'}]",
        "fault=[{kind='clock-jump',target='statestored1',at='0s',by='-5m'},
                {kind='kill',target='statestored1',at='1s',for='1s'}]",
    ] {
        assert_eq!(run("../fuzz/impala", &[faults], 0).violations, [], "{faults}");
    }
}

#[test]
fn catalogd_is_stale_only_after_missed_demotion() {
    let violated = |sets: &[&str]| {
        let record = run("impala/catalogd-deposed-unawares", sets, 0);
        BTreeSet::from_iter(record.violations.iter().map(|found| found.property))
    };
    assert_eq!(violated(&[]), BTreeSet::from(["session/monotone"]));
    assert_eq!(violated(&["fault.0.for=50s"]), BTreeSet::new());
}

/// Each Hive client thread alters its own table, independently of what other threads have seen.
#[test]
fn concurrent_hive_threads_are_separate_sessions() {
    let sets = ["workload.1.threads=8", "workload.1.pace=\"50ms\"", "run.horizon=1m"];
    let record = run("impala/hive-changes-tables", &sets, 0);
    assert_eq!(record.violations, []);
}

/// The pool admits one query and is busy 75 % of the time. A daemon that sees it as full when the
/// statestored dies admits nothing until it re-registers, 29 to 35 s later. If no daemon sees it as
/// full, there is no outage.
#[test]
fn full_pool_stays_full_until_reregistration() {
    let outage = |seed| {
        let record = run("impala/admission-without-statestored", &[], seed);
        record.services[0].measure.rto.span()
    };
    let outages: Vec<_> = (0..20).map(outage).filter(|outage| !outage.is_zero()).collect();
    assert!((6..20).contains(&outages.len()), "{outages:?}");
    let [least, most] = [29, 49].map(SimDuration::from_secs);
    assert!(outages.iter().all(|outage| (least..most).contains(outage)), "{outages:?}");
}

/// After a partition, two statestoreds are briefly active. A daemon that re-registers with the one
/// that steps down stays subscribed to it and misses later daemon failures, so its queries wait for
/// RPC timeouts.
#[test]
fn daemons_stay_subscribed_to_standby_after_partition() {
    let faults = r#"fault=[{ kind = "cut", target = "site:east", from = "site:west", at = "0s",
                             for = "50s" },
                           { kind = "power-loss", target = "impalad1", at = "4m", for = "1h" }]"#;
    let sets = ["run.horizon=11m", faults];
    let case = Case::load("impala/two-active-statestores", &sets).expect("a committed scenario");
    let blacklists = EventName::named("impala/blacklists");
    let misses_failure = |seed: &u64| {
        let watch = Watch { history: true, ..Watch::default() };
        let Watched { record, history, .. } = case.open(*seed, watch).finish_watched();
        let death = record.faults[1].at.expect("it struck");
        let late = death + SimDuration::from_secs(290);
        history.iter().filter(|entry| late < entry.at).any(|entry| {
            matches!(HistoryEvent::read(&entry.note),
                Some(HistoryEvent::Noted { name, .. }) if name == blacklists)
        })
    };
    assert!((0..4).any(|seed| misses_failure(&seed)));
}
