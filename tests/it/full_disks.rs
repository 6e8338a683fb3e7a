//! A ZooKeeper server must recover from a failed fsync without a gap in its log.
//!
//! The schedules come from fuzzing and use the patched profile. See `FileTxnLog#commit`, Rebello et
//! al. (ATC'20) on fsync failures, and docs/upstream-bugs/README.md for the behaviour of releases.

use crate::test_support::Case;

/// Fills the disk between a log write and its fsync.
const FULL: &str = r#"kind = "disk-full", target = "zk1",
    on = { mark = "engine/disk-write", by = "zk1", after = "10us" }"#;
const UNTIL_ELECTION: &str = r#"until = { mark = "zk/election-started", by = "zk1" }"#;
const POWER_LOSS: &str = r#"{ kind = "power-loss", target = "zk1", for = "1ms",
    on = { mark = "zk/following", by = "zk1" } }"#;
/// Rolls the log on every second write.
const ROLLS: &str = "config.zookeeper.snapCount=2";

/// Kills `zk1` at a delay `after` its `nth` disk write.
fn kill(nth: u32, after: &str, down: &str) -> String {
    let write = format!("{{ mark='engine/disk-write', by='zk1', nth={nth}, after='{after}' }}");
    format!("{{ kind='kill', target='zk1', for='{down}', on={write} }}")
}

/// Asserts that no seed violates a property, and returns whether all faults were injected. The
/// workload uses multi operations, so a later write cannot mask a lost one.
fn survives(faults: &str, sets: &[&str], seeds: u64) -> bool {
    let multis = "workload=[{service='zk-write',clients=1,rate='1/s',mix={multi=1}}]";
    let faults = format!("fault=[{faults}]");
    let own = ["config.zookeeper.profile=zookeeper-3.9", "run.stability=10s", multis, &faults];
    let case = Case::load("zookeeper/epoch-before-log", &[&own, sets].concat());
    let case = case.expect("it is committed");
    (0..seeds).map(|seed| case.run(seed)).fold(true, |all_injected, record| {
        assert_eq!(record.violations, [], "seed {}", record.seed);
        all_injected && record.faults.iter().all(|fault| fault.at.is_some())
    })
}

/// An fsync fails and the next write rolls the log. The next fsync must cover both files
/// (`FileTxnLog#commit`), or one run in ten recovers with a gap.
#[test]
fn failed_fsync_is_retried_after_log_roll() {
    assert!(survives(&format!("{{ {FULL}, {UNTIL_ELECTION} }}, {POWER_LOSS}"), &[ROLLS], 100));
}

/// As above, but the server is killed before that fsync. Syncing only the last file at start-up
/// would leave a gap in 3 % of runs.
#[test]
fn start_up_syncs_all_log_files() {
    let killed = kill(3, "10us", "1ms");
    let faults = format!("{{ {FULL}, {UNTIL_ELECTION} }}, {killed}, {POWER_LOSS}");
    assert!(survives(&faults, &[ROLLS], 200));
}

/// Start-up fails to sync the log left by a kill. It continues once there is space, and is then
/// killed again. If space is freed only at its first election, it never continues.
#[test]
fn start_up_waits_for_log_sync() {
    let (first, second) = (kill(1, "20us", "3s"), kill(2, "10us", "1ms"));
    let continues = |end: &str| {
        survives(&format!("{{ {FULL}, {end} }}, {first}, {second}, {POWER_LOSS}"), &[], 10)
    };
    assert_eq!(["for = '6s'", UNTIL_ELECTION].map(continues), [true, false]);
}

#[test]
fn epoch_update_waits_for_failed_fsync() {
    let losses = |profile: &str| {
        let profile = format!("config.zookeeper.profile={profile}");
        let case = Case::load("zookeeper/epoch-before-log", &[&profile]).expect("it is committed");
        (0..20).filter(|seed| !case.run(*seed).violations.is_empty()).count()
    };
    assert!(4 <= losses("zookeeper-3.8"));
    assert_eq!(losses("zookeeper-3.9"), 0);
}
