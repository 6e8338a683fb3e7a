//! Full disks: a ZooKeeper server whose sync has failed comes back without a hole in its log.
//!
//! Here: plans made of what searches have found, under the mended profile.
//! Never here: what releases do (docs/upstream-bugs/README.md).
//! Modelled on: ZooKeeper's `FileTxnLog#commit`; Rebello and others, ATC'20, on failed fsyncs.

use crate::runs::Case;

/// Between a write to the log and its sync.
const FULL: &str = r#"kind = "disk-full", target = "zk1",
    on = { mark = "engine/disk-write", by = "zk1", after = "10us" }"#;
const UNTIL_ELECTION: &str = r#"until = { mark = "zk/election-started", by = "zk1" }"#;
const POWER_LOSS: &str = r#"{ kind = "power-loss", target = "zk1", for = "1ms",
    on = { mark = "zk/following", by = "zk1" } }"#;
/// Every other write begins a file.
const ROLLS: &str = "config.zookeeper.snapCount=2";

/// So long after the n-th write of `zk1`.
fn kill(nth: u32, after: &str, down: &str) -> String {
    let write = format!("{{ mark='engine/disk-write', by='zk1', nth={nth}, after='{after}' }}");
    format!("{{ kind='kill', target='zk1', for='{down}', on={write} }}")
}

/// Under each seed nothing breaks; whether all faults struck in all runs. Multis are written, of
/// which no later one makes up for one that is lost.
fn survives(faults: &str, sets: &[&str], seeds: u64) -> bool {
    let multis = "workload=[{service='zk-write',clients=1,rate='1/s',mix={multi=1}}]";
    let faults = format!("fault=[{faults}]");
    let own = ["config.zookeeper.profile=zookeeper-3.9", "run.stability=10s", multis, &faults];
    let case = Case::load("zookeeper/epoch-before-log", &[&own, sets].concat());
    let case = case.expect("it is committed");
    (0..seeds).map(|seed| case.run(seed)).fold(true, |have_struck, record| {
        assert_eq!(record.violations, [], "seed {}", record.seed);
        have_struck && record.faults.iter().all(|fault| fault.at.is_some())
    })
}

/// An fsync fails, and the next write begins a file. Its fsync has to be for both
/// (`FileTxnLog#commit`): else one run in ten comes back with a hole.
#[test]
fn an_fsync_that_failed_is_made_up_for_before_the_power_goes() {
    assert!(survives(&format!("{{ {FULL}, {UNTIL_ELECTION} }}, {POWER_LOSS}"), &[ROLLS], 100));
}

/// The same, and the server is killed before that fsync. Were only the last file synced at its
/// start, three runs in a hundred would have a hole.
#[test]
fn a_start_syncs_every_log_file() {
    let killed = kill(3, "10us", "1ms");
    let faults = format!("{{ {FULL}, {UNTIL_ELECTION} }}, {killed}, {POWER_LOSS}");
    assert!(survives(&faults, &[ROLLS], 200));
}

/// A start fails to sync the log that a kill has left. It goes on once there is room, and is
/// killed too; if room comes only with its first election, it never does.
#[test]
fn a_start_waits_until_its_log_is_synced() {
    let (first, second) = (kill(1, "20us", "3s"), kill(2, "10us", "1ms"));
    let goes_on = |end: &str| {
        survives(&format!("{{ {FULL}, {end} }}, {first}, {second}, {POWER_LOSS}"), &[], 10)
    };
    assert_eq!(["for = '6s'", UNTIL_ELECTION].map(goes_on), [true, false]);
}

#[test]
fn an_epoch_waits_for_a_log_whose_fsync_has_failed() {
    let losses = |profile: &str| {
        let profile = format!("config.zookeeper.profile={profile}");
        let case = Case::load("zookeeper/epoch-before-log", &[&profile]).expect("it is committed");
        (0..20).filter(|seed| !case.run(*seed).violations.is_empty()).count()
    };
    assert!(4 <= losses("zookeeper-3.8"));
    assert_eq!(losses("zookeeper-3.9"), 0);
}
