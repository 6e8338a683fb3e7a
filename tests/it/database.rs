//! Database: replicated databases against closed forms.
//!
//! Each mean of independent runs lies within five of its own deviations of the one that theory
//! gives.
//!
//! Here: detection by a group, the window of losses, the lag of a replica, the age of an archive.
//! Never here: the decisions themselves (`protocols::rdbms`).
//! Modelled on: residual times of renewal processes; M/M/1; M/D/1 (Pollaczek and Khinchine).

use hadr::runner::record::Record;

use crate::runs::Case;
use crate::theory::{seconds, z};

/// From the first fault to the next failover.
fn taken_over(record: &Record) -> f64 {
    let onset = record.faults[0].at.expect("it struck");
    let next = record.failovers.iter().find(|failover| onset < failover.at);
    seconds(next.expect("somebody takes over").at.since(onset))
}

fn lost(record: &Record) -> f64 {
    let mut losses = record.services.iter().filter_map(|service| service.measure.loss.as_ref());
    losses.next().expect("writes were acknowledged").lost_ops as f64
}

/// A busy primary was heard just before it died. The detector looks once a second, so it is
/// suspected after U(5, 6) s; 15 s later it is to go, and with the next look, a second on, it does.
#[test]
#[ignore = "long: `.ci/long` runs it"]
fn a_group_elects_a_primary_twentyone_and_a_half_seconds_after_the_last() {
    let case = Case::load("database/group-primary-killed", &["run.horizon=90s"]).expect("a case");
    let found: Vec<f64> = (0..40).map(|seed| taken_over(&case.run(seed))).collect();
    let z = z(&found, 21.5, (1.0_f64 / 12.0).sqrt());
    assert!(z.abs() < 5.0, "{z}: {found:?}");
}

/// A replica is cut off for T, then the primary dies. Without waiting, the writes of T are lost.
/// Semi-synchronous commits wait for 10 s, and then for nobody: those of T - 10 s are.
#[test]
fn what_is_lost_was_acknowledged_while_nobody_waited() {
    let rate = 3.0 / 0.2; // three clients, each five times a second
    for (cut, semi_sync, window) in [(8, "OFF", 8.0), (8, "ON", 0.0), (14, "ON", 4.0)] {
        let sets = [
            format!("fault.0.for={cut}s"),
            format!("fault.1.at={cut}s"),
            format!("fault.2.at={cut}100ms"),
            format!("config.mysql.rpl_semi_sync_master_enabled={semi_sync}"),
            "config.hive.profile=hive-4.0-mended".to_string(), // a stuck session audits nothing
        ];
        let sets: Vec<&str> = sets.iter().map(String::as_str).collect();
        let case = Case::load("metastore/asynchronous-failover", &sets).expect("a case");
        let found: Vec<f64> = (0..10).map(|seed| lost(&case.run(seed))).collect();
        let mean = found.iter().sum::<f64>() / 10.0;
        // Each client may have one more or less.
        assert!((mean - rate * window).abs() <= 3.0, "{cut} s, {semi_sync}: {found:?}");
    }
}

/// How long promotions wait for a replica that is sent four transactions a second, at random.
fn lags(sets: &[&str], runs: u64) -> Vec<f64> {
    let sets = [sets, &["run.stability=5s"]].concat();
    let case = Case::load("metastore/busy-replica-promoted", &sets).expect("a case");
    let after = |seed| {
        let record = case.run(seed);
        let asked = record.faults[1].at.expect("it is promoted");
        let next = record.failovers.iter().find(|failover| asked <= failover.at);
        seconds(next.expect("it takes over").at.since(asked))
    };
    (0..runs).map(after).collect()
}

/// M/M/1: the replica is idle in 1 - rho of the time, and else behind by Exp(mu - lambda). With
/// equal work it would be half as much.
#[test]
#[ignore = "long: `.ci/long` runs it"]
fn where_transactions_differ_a_lag_is_exponential() {
    let sets = [
        "config.mysql.hadr.mysqld.apply-work=150ms",
        "config.mysql.hadr.mysqld.apply-work-varies=true",
    ];
    let found = lags(&sets, 800);
    let (lambda, mu) = (4.0, 1.0 / 0.153_f64); // and a sync
    let (rho, behind) = (lambda / mu, 1.0 / (mu - lambda));
    let of_mean = z(&found, rho * behind, (rho * (2.0 - rho)).sqrt() * behind);
    assert!(of_mean.abs() < 5.0, "{of_mean}");
    for limit in [0.1, 0.5, 1.0] {
        let share = rho * hadr::engine::floats::exp(-limit / behind);
        let beyond: Vec<f64> = found.iter().map(|lag| f64::from(limit < *lag)).collect();
        let z = z(&beyond, share, (share * (1.0 - share)).sqrt());
        println!("z of the mean {of_mean:.1}, beyond {limit} s {z:.1}");
        assert!(z.abs() < 5.0, "beyond {limit} s: {z}");
    }
}

/// A replica applies one transaction after another, each in D. Who promotes it at any moment waits
/// for what it has not applied: the work that an arrival of M/D/1 finds, on average rho D / 2(1 -
/// rho), with E[W^2] = 2 E[W]^2 + lambda D^3 / 3(1 - rho).
#[test]
fn a_promotion_waits_for_what_the_replica_has_not_applied() {
    let found = lags(&[], 200);
    let (lambda, work) = (4.0, 0.103_f64); // and a sync
    let rho = lambda * work;
    let mean = rho * work / (2.0 * (1.0 - rho));
    let square = 2.0 * mean * mean + lambda * work * work * work / (3.0 * (1.0 - rho));
    let z = z(&found, mean, (square - mean * mean).sqrt());
    assert!(z.abs() < 5.0, "{z}: {found:?}");
}

/// All disks are lost at any moment. Who archives the log each T loses what was acknowledged since:
/// U(0, T), T / 2 on average. Who streams it loses nothing, or what was on the wire.
#[test]
fn without_disks_what_was_not_archived_is_lost() {
    let short =
        ["config.database-backup.hadr.database.size=100m", "fault.1.at=70s", "workload.0.pace=10s"];
    let load = |sets: &[&str]| {
        let case = Case::load("database/disks-lost-restored-from-backup", sets).expect("a case");
        move |seed| lost(&case.run(seed))
    };
    let found: Vec<f64> = (0..300).map(load(&short)).collect();
    // Thirty tables in a cycle; where the first one falls adds U(0, 1).
    let z = z(&found, 15.0, ((30.0 * 30.0 + 1.0) / 12.0_f64).sqrt());
    assert!(z.abs() < 5.0, "{z}: {found:?}");
    assert!(found.iter().all(|lost| *lost <= 31.0), "{found:?}");
    let streamed = [&short[..], &["config.database-backup.stop-never=true"]].concat();
    let streamed: Vec<f64> = (0..20).map(load(&streamed)).collect();
    assert!(streamed.iter().sum::<f64>() <= 1.0, "{streamed:?}");
}
