//! Checks replicated databases against closed forms: renewal residual times, M/M/1 and M/D/1
//! (Pollaczek-Khinchine).
//!
//! Each sample mean must lie within five standard errors of the theoretical value.

use hadr_runner::record::Record;

use crate::test_support::Case;
use crate::theory::{seconds, z};

/// Seconds from the first fault to the next failover.
fn failover_time_s(record: &Record) -> f64 {
    let onset = record.faults[0].at.expect("it struck");
    let next = record.failovers.iter().find(|failover| onset < failover.at);
    seconds(next.expect("somebody takes over").at.since(onset))
}

fn lost(record: &Record) -> f64 {
    let mut losses = record.services.iter().filter_map(|service| service.measure.loss.as_ref());
    losses.next().expect("writes were acknowledged").lost_ops as f64
}

/// A busy primary sends a message just before it dies. The detector polls once a second, so it
/// suspects the primary after U(5, 6) s. Expulsion is due 15 s later and happens at the next poll,
/// after one more second.
#[test]
#[ignore = "run by .ci/long theory"]
fn group_election_time_matches_theory() {
    let case = Case::load("database/group-primary-killed", &["run.horizon=90s"]).expect("a case");
    let found: Vec<f64> = (0..40).map(|seed| failover_time_s(&case.run(seed))).collect();
    let z = z(&found, 21.5, (1.0_f64 / 12.0).sqrt());
    assert!(z.abs() < 5.0, "{z}: {found:?}");
}

/// A replica is partitioned for T, then the primary dies. Asynchronous replication loses T of
/// writes. Semi-synchronous commits block for 10 s before falling back to asynchronous, so they
/// lose T - 10 s.
#[test]
fn data_loss_matches_asynchronous_window() {
    let rate = 3.0 / 0.2; // three clients, each five times a second
    for (cut, semi_sync, window) in [(8, "OFF", 8.0), (8, "ON", 0.0), (14, "ON", 4.0)] {
        let sets = [
            format!("fault.0.for={cut}s"),
            format!("fault.1.at={cut}s"),
            format!("fault.2.at={cut}100ms"),
            format!("config.mysql.rpl_semi_sync_master_enabled={semi_sync}"),
            // A stuck session could not run the audit.
            "config.hive.profile=hive-4.0-patched".to_string(),
        ];
        let sets: Vec<&str> = sets.iter().map(String::as_str).collect();
        let case = Case::load("metastore/asynchronous-failover", &sets).expect("a case");
        let found: Vec<f64> = (0..10).map(|seed| lost(&case.run(seed))).collect();
        let mean = found.iter().sum::<f64>() / 10.0;
        // Each client may be off by one write.
        assert!((mean - rate * window).abs() <= 3.0, "{cut} s, {semi_sync}: {found:?}");
    }
}

/// Promotion delays in seconds for a replica that receives four transactions per second at random
/// times.
fn lags(sets: &[&str], runs: u64) -> Vec<f64> {
    let sets = [sets, &["run.stability=5s"]].concat();
    let case = Case::load("metastore/busy-replica-promoted", &sets).expect("a case");
    let after = |seed| {
        let record = case.run(seed);
        let requested = record.faults[1].at.expect("it is promoted");
        let next = record.failovers.iter().find(|failover| requested <= failover.at);
        seconds(next.expect("it takes over").at.since(requested))
    };
    (0..runs).map(after).collect()
}

/// M/M/1: the replica is idle with probability 1 - rho, and otherwise lags by Exp(mu - lambda). A
/// constant service time would halve the mean.
#[test]
#[ignore = "run by .ci/long theory"]
fn variable_apply_time_gives_mm1_lag() {
    let sets = [
        "config.mysql.hadr.mysqld.apply-work=150ms",
        "config.mysql.hadr.mysqld.apply-work-varies=true",
    ];
    let found = lags(&sets, 800);
    let (lambda, mu) = (4.0, 1.0 / 0.153_f64); // Includes an fsync.
    let (rho, behind) = (lambda / mu, 1.0 / (mu - lambda));
    let of_mean = z(&found, rho * behind, (rho * (2.0 - rho)).sqrt() * behind);
    assert!(of_mean.abs() < 5.0, "{of_mean}");
    for limit in [0.1, 0.5, 1.0] {
        let share = rho * hadr_core::engine::random::floats::exp(-limit / behind);
        let beyond: Vec<f64> = found.iter().map(|lag| f64::from(limit < *lag)).collect();
        let z = z(&beyond, share, (share * (1.0 - share)).sqrt());
        println!("z of the mean {of_mean:.1}, beyond {limit} s {z:.1}");
        assert!(z.abs() < 5.0, "beyond {limit} s: {z}");
    }
}

/// A replica applies transactions serially, each in time D. A promotion waits for the backlog,
/// which is the M/D/1 waiting time: `E[W] = rho D / 2(1 - rho)` and `E[W^2] = 2 E[W]^2 + lambda D^3
/// / 3(1 - rho)`.
#[test]
fn promotion_delay_matches_md1_backlog() {
    let found = lags(&[], 200);
    let (lambda, work) = (4.0, 0.103_f64); // Includes an fsync.
    let rho = lambda * work;
    let mean = rho * work / (2.0 * (1.0 - rho));
    let square = 2.0 * mean * mean + lambda * work * work * work / (3.0 * (1.0 - rho));
    let z = z(&found, mean, (square - mean * mean).sqrt());
    assert!(z.abs() < 5.0, "{z}: {found:?}");
}

/// All disks are lost at a random time. Archiving the log every T loses U(0, T) of writes, or T / 2
/// on average. Streaming loses at most what was in flight.
#[test]
fn disk_loss_loses_unarchived_writes() {
    let short =
        ["config.database-backup.hadr.database.size=100m", "fault.1.at=70s", "workload.0.pace=10s"];
    let load = |sets: &[&str]| {
        let case = Case::load("database/disks-lost-restored-from-backup", sets).expect("a case");
        move |seed| lost(&case.run(seed))
    };
    let found: Vec<f64> = (0..300).map(load(&short)).collect();
    // Thirty tables are created per cycle, and the phase of the first adds U(0, 1).
    let z = z(&found, 15.0, ((30.0 * 30.0 + 1.0) / 12.0_f64).sqrt());
    assert!(z.abs() < 5.0, "{z}: {found:?}");
    assert!(found.iter().all(|lost| *lost <= 31.0), "{found:?}");
    let streamed = [&short[..], &["config.database-backup.stop-never=true"]].concat();
    let streamed: Vec<f64> = (0..20).map(load(&streamed)).collect();
    assert!(streamed.iter().sum::<f64>() <= 1.0, "{streamed:?}");
}
