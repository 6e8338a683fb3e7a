//! Impala: what its source says of a pair of statestoreds, as shares of runs.
//!
//! Here: how often the daemons can tell the standby in time; how often a dead statestored holds up
//! queries.
//! Never here: spans that hold in every run (`scenarios/cases/impala`).
//! Modelled on: reference/impala-hms.md 1.8, G4 and G5.

use std::collections::BTreeSet;

use hadr::engine::time::SimDuration;
use hadr::history::{Fact, NoteName};
use hadr::runner::record::Record;
use hadr::runner::{Watch, Watched};

use crate::phases::run;
use crate::runs::Case;
use crate::theory::{seconds, z};

const RUNS: u64 = 80;

/// In how many runs the standby takes over.
fn takes_over(case: &str) -> usize {
    let took = |record: &Record| {
        record.moments.iter().any(|moment| moment.name == "statestore/takes-over")
    };
    (0..RUNS).map(|seed| run(&format!("impala/{case}"), &[], seed)).filter(took).count()
}

/// One daemon can say for U(0, 5 s) that it misses the active statestored, and is asked once a
/// second: it does in nine runs of ten. 80 runs give 72 +- 2.7.
#[test]
fn a_single_daemon_often_cannot_tell_the_standby_in_time() {
    let took = takes_over("statestored-kill-one-daemon");
    assert!((61..=79).contains(&took), "{took} of {RUNS}");
}

/// G4. The first pass takes over if most of n subscribers could tell: P(Bin(n, 0.9) > n / 2). That
/// is over 99 % for five and from seven on; six need four, and have 98.4 %.
#[test]
#[ignore = "long: `.ci/long` runs it"]
fn with_more_daemons_a_standby_takes_over_in_time_as_often_as_the_binomial_says() {
    const RUNS: u32 = 1_000;
    for (daemons, share) in [(2, 0.81), (5, 0.991_44), (6, 0.984_15), (9, 0.999_11_f64)] {
        let daemons = format!("topology.roles.impalad={daemons}");
        let sets = [&daemons, "workload=[]", "run.jitter=5s", "run.horizon=40s"];
        let case = Case::load("impala/statestored-kill-one-daemon", &sets).expect("a case");
        let in_time = |record: Record| {
            let onset = record.faults[0].at.expect("it struck");
            let mut taken = record.moments.iter().filter(|one| one.name == "statestore/takes-over");
            // The 30 s count from the last heartbeat, up to a second before the death.
            f64::from(taken.any(|one| (29.0..33.0).contains(&seconds(one.at.since(onset)))))
        };
        let found: Vec<f64> = (0..RUNS).map(|seed| in_time(case.run(seed.into()))).collect();
        let z = z(&found, share, (share * (1.0 - share)).sqrt());
        println!("{daemons}: {} of {RUNS}", found.iter().sum::<f64>());
        assert!(z.abs() < 5.0, "{daemons}: {z}");
    }
}

/// Searches found both: a call over the connection to an old address, a term that ran backwards.
#[test]
fn a_new_address_and_a_clock_that_is_set_back_break_nothing() {
    for faults in [
        "fault=[{kind='new-address',target='impalad2',at='0s',for='1ms'}]",
        "fault=[{kind='clock-jump',target='statestored1',at='0s',by='-5m'},
                {kind='kill',target='statestored1',at='1s',for='1s'}]",
    ] {
        assert_eq!(run("../fuzz/impala", &[faults], 0).violations, [], "{faults}");
    }
}

#[test]
fn a_catalogd_shows_old_definitions_only_if_it_never_heard_that_it_was_deposed() {
    let broken = |sets: &[&str]| {
        let record = run("impala/catalogd-deposed-unawares", sets, 0);
        BTreeSet::from_iter(record.violations.iter().map(|found| found.property))
    };
    assert_eq!(broken(&[]), BTreeSet::from(["session/monotone"]));
    assert_eq!(broken(&["fault.0.for=50s"]), BTreeSet::new());
}

/// Each thread of a Hive client changes a table of its own, whatever the others have heard.
#[test]
fn threads_that_change_tables_at_once_are_sessions_of_their_own() {
    let sets = ["workload.1.threads=8", "workload.1.pace=\"50ms\"", "run.horizon=1m"];
    let record = run("impala/hive-changes-tables", &sets, 0);
    assert_eq!(record.violations, []);
}

/// A pool for one query, which runs in three quarters of the time. Whoever has been told of it when
/// the statestored dies lets nobody in until he registers anew, 29 to 35 s later; then the queues
/// move. If nobody has been told of any, all go on.
#[test]
fn a_pool_that_was_full_when_the_statestored_died_stays_full_for_half_a_minute() {
    let outage = |seed| {
        let record = run("impala/admission-without-statestored", &[], seed);
        record.services[0].measure.rto.span()
    };
    let outages: Vec<_> = (0..20).map(outage).filter(|outage| !outage.is_zero()).collect();
    assert!((6..20).contains(&outages.len()), "{outages:?}");
    let [least, most] = [29, 49].map(SimDuration::from_secs);
    assert!(outages.iter().all(|outage| (least..most).contains(outage)), "{outages:?}");
}

/// After a cut two statestoreds are active for a while. A daemon that registers anew with the one
/// that then gives way goes on listening to it, and does not hear that another daemon is gone: its
/// queries wait for that one until their calls time out.
#[test]
fn daemons_go_on_listening_to_a_standby_after_a_cut() {
    let faults = r#"fault=[{ kind = "cut", target = "site:east", from = "site:west", at = "0s",
                             for = "50s" },
                           { kind = "power-loss", target = "impalad1", at = "4m", for = "1h" }]"#;
    let sets = ["run.horizon=11m", faults];
    let case = Case::load("impala/two-active-statestores", &sets).expect("a committed scenario");
    let blacklists = NoteName::named("impala/blacklists");
    let is_deaf = |seed: &u64| {
        let watch = Watch { history: true, ..Watch::default() };
        let Watched { record, history, .. } = case.open(*seed, watch).finish_watched();
        let death = record.faults[1].at.expect("it struck");
        let late = death + SimDuration::from_secs(290);
        history.iter().filter(|entry| late < entry.at).any(|entry| {
            matches!(Fact::read(&entry.note), Some(Fact::Noted { name, .. }) if name == blacklists)
        })
    };
    assert!((0..4).any(|seed| is_deaf(&seed)));
}
