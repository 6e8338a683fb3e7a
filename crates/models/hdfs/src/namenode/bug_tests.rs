//! Reproduces known NameNode bugs from their JIRA reports. Each test runs without and with the bug.

use hadr_core::engine::config::Config;
use hadr_core::engine::time::SimDuration;

use super::test_harness::{Command, Harness, at, config};
use crate::protocol::namenode::bugs::BUGS;

const OK: Option<u64> = Some(0);
const ABSENT: Option<u64> = Some(1);
const STANDBY: Option<u64> = Some(2);
const NO_ANSWER: Option<u64> = Some(5);

/// Runs a scenario first without and then with the bug.
fn without_and_with_bug<T>(bug: &'static str, scenario: impl Fn(&'static str) -> T) -> [T; 2] {
    assert!(BUGS.iter().any(|known| known.name == bug), "unknown bug {bug}");
    [scenario(""), scenario(bug)]
}

/// HDFS-2634: the active dies with edits that its standby has not read.
#[test]
fn promotion_catches_up_on_dead_actives_edits() {
    let found = without_and_with_bug("HDFS-2634", |bug| {
        let mut harness = Harness::with_filer_and_bug(bug, &config());
        harness.command(5_000, 0, Command::ToActive);
        harness.command(6_000, 0, Command::Mkdir(1));
        harness.command(8_000, 1, Command::ToActive);
        let seen = harness.command(9_000, 1, Command::Stat(1));
        harness.ready();
        harness.advance(7);
        harness.world.kill(harness.namenodes[0]);
        harness.advance(20);
        harness.outcome(seen)
    });
    assert_eq!(found, [OK, ABSENT]);
}

/// HDFS-2693: writes arrive while the active steps down.
#[test]
fn rejects_write_queued_behind_demotion() {
    let broken = without_and_with_bug("HDFS-2693", |bug| {
        let mut harness = Harness::with_quorum_and_bug(bug, &config());
        harness.command(5_000, 0, Command::ToActive);
        harness.command(6_000, 0, Command::Mkdir(1));
        harness.command(7_000, 0, Command::ToStandby);
        let calls: Vec<u64> =
            (0..40).map(|n| harness.command(7_000 + n / 4, 0, Command::Mkdir(2 + n))).collect();
        harness.ready();
        harness.advance(20);
        assert_eq!(harness.outcome(*calls.last().unwrap()), STANDBY, "{}", harness.trace());
        !harness.world.take_violations().is_empty()
    });
    assert_eq!(broken, [false, true]);
}

/// HDFS-2874: the active dies with an edit that no shared journal took, and returns.
#[test]
fn namenode_can_become_active_after_crash_in_flush() {
    let survives = without_and_with_bug("HDFS-2874", |bug| {
        let mut harness = Harness::with_filer_and_bug(bug, &config());
        harness.command(5_000, 0, Command::ToActive);
        harness.command(6_000, 0, Command::Mkdir(1));
        harness.command(8_000, 0, Command::Mkdir(2));
        harness.command(20_000, 0, Command::ToActive);
        harness.ready();
        harness.advance(7);
        let (writer, filer) = (harness.namenodes[0], harness.journals[0]);
        let filers_host = harness.world.host_of(filer);
        harness.world.set_isolated(filers_host, true);
        harness.advance(9);
        let host = harness.world.host_of(writer);
        harness.world.power_off(host);
        harness.advance(10);
        harness.world.set_isolated(filers_host, false);
        harness.world.power_on(host, SimDuration::from_secs(1), true);
        harness.advance(40);
        harness.world.is_alive(writer)
    });
    assert_eq!(survives, [true, false]);
}

/// HDFS-3891: two JournalNodes are down when the standby tails the log.
#[test]
fn standby_survives_journal_quorum_loss() {
    let survives = without_and_with_bug("HDFS-3891", |bug| {
        let mut harness = Harness::with_quorum_and_bug(bug, &config());
        harness.ready();
        harness.advance(30);
        for journal in [0, 1].map(|at| harness.journals[at]) {
            assert!(harness.world.kill(journal));
        }
        harness.advance(200);
        harness.world.is_alive(harness.namenodes[1])
    });
    assert_eq!(survives, [true, false]);
}

/// An image of 150 kB takes half a minute.
fn slow_images(rate_key: &'static str) -> Config {
    let every_100_s = config().with("dfs.namenode.checkpoint.period", "100");
    every_100_s.with("dfs.ha.log-roll.period", "30").with(rate_key, "5000")
}

/// The second NameNode writes, the first saves and sends an image every 100 s or so.
fn checkpointing(bug: &str, rate_key: &'static str) -> Harness {
    let mut harness = Harness::with_quorum_and_bug(bug, &slow_images(rate_key));
    harness.command(5_000, 1, Command::ToActive);
    for n in 0..40 {
        harness.command(10_000 + n * 5_000, 1, Command::Mkdir(n));
    }
    harness
}

/// HDFS-4591: a client calls the standby first, every second.
#[test]
fn standby_rejects_clients_promptly_during_checkpoint() {
    let longest = without_and_with_bug("HDFS-4591", |bug| {
        let mut harness = checkpointing(bug, "hadr.namenode.image-write-rate");
        let calls =
            (100..200).map(|secs| (secs, harness.command(secs * 1_000, 0, Command::Mkdir(99))));
        let calls: Vec<(u64, u64)> = calls.collect();
        harness.ready();
        harness.advance(300);
        let waits = calls.into_iter().map(|(secs, call)| {
            assert_eq!(harness.outcome(call), STANDBY);
            harness.timestamps(&format!("got 2 for {call}"))[0] - secs * 1_000
        });
        waits.max().unwrap()
    });
    assert!(longest[0] < 100, "{longest:?}");
    assert!(20_000 < longest[1], "{longest:?}");
}

/// HDFS-4816: the standby is promoted during an image upload.
#[test]
fn promotion_interrupts_image_upload() {
    let promoted = without_and_with_bug("HDFS-4816", |bug| {
        let mut harness = checkpointing(bug, "dfs.image.transfer.bandwidthPerSec");
        harness.command(130_000, 0, Command::ToActive);
        harness.ready();
        harness.advance(300);
        harness.timestamps("nn1 is active in")[0]
    });
    assert!(promoted[0] < 131_000, "{promoted:?}");
    assert!(135_000 < promoted[1], "{promoted:?}");
}

/// HDFS-6089: the active is suspended, and its standby has asked it to roll its log.
#[test]
fn promotion_interrupts_roll_on_paused_active() {
    let promoted = without_and_with_bug("HDFS-6089", |bug| {
        let mut harness = Harness::with_quorum_and_bug(bug, &config());
        harness.command(5_000, 0, Command::ToActive);
        let up = harness.command(130_000, 1, Command::ToActive);
        harness.ready();
        harness.advance(100);
        harness.world.stop(harness.namenodes[0]);
        harness.advance(1_000);
        harness.outcome(up)
    });
    assert_eq!(promoted, [OK, NO_ANSWER]);
}

/// HDFS-16322: a client retries a completed delete after the path has been recreated.
#[test]
fn retried_delete_spares_recreated_path() {
    let found = without_and_with_bug("HDFS-16322", |bug| {
        let mut harness = Harness::with_quorum_and_bug(bug, &config());
        harness.command(5_000, 0, Command::ToActive);
        harness.command(6_000, 0, Command::Mkdir(1));
        let deleted = harness.command(7_000, 0, Command::Delete(1));
        harness.command(8_000, 0, Command::Mkdir(1));
        harness.command(9_000, 0, Command::Retry(deleted));
        let seen = harness.command(10_000, 0, Command::Stat(1));
        harness.ready();
        harness.advance(20);
        harness.outcome(seen)
    });
    assert_eq!(found, [OK, ABSENT]);
}

/// An edit misses the `missed` JournalNodes and its writer loses power. A promotion recovers the
/// log without the first JournalNode, which then returns just as the third is isolated.
///
/// For several timings of that swap, returns whether the old writer (restarted to read the whole
/// log) and the new writer survive.
fn run_partial_write_failover(bug: &'static str, missed: &[usize]) -> Vec<[bool; 2]> {
    let config = config().with("dfs.ha.tail-edits.in-progress", "true");
    let survives = |ms: u64| {
        let mut harness = Harness::with_quorum_and_bug(bug, &config);
        harness.command(5_000, 0, Command::ToActive);
        harness.command(6_000, 0, Command::Mkdir(1));
        harness.command(8_000, 0, Command::Mkdir(2));
        harness.command(10_000, 1, Command::ToActive);
        harness.command(60_000, 1, Command::Mkdir(3));
        harness.command(61_000, 1, Command::ToStandby);
        harness.ready();
        let writer = harness.world.host_of(harness.namenodes[0]);
        let [first, second, third] =
            [0, 1, 2].map(|at| harness.world.host_of(harness.journals[at]));
        harness.advance(7);
        for at in missed {
            harness.world.set_isolated([first, second, third][*at], true);
        }
        harness.advance(9);
        harness.world.power_off(writer);
        for host in [second, third] {
            harness.world.set_isolated(host, false);
        }
        harness.world.set_isolated(first, true);
        harness.world.advance(at(10) + SimDuration::from_millis(ms));
        harness.world.set_isolated(first, false);
        harness.world.set_isolated(third, true);
        harness.advance(50);
        harness.world.set_isolated(third, false);
        harness.advance(70);
        harness.world.power_on(writer, SimDuration::from_secs(1), true); // and reads the whole log
        harness.advance(100);
        harness.namenodes.map(|namenode| harness.world.is_alive(namenode))
    };
    (20..28).map(survives).collect() // when the log has just been recovered
}

/// HDFS-16689: a journal that lags answers first, and another is slow.
#[test]
fn promotion_reads_all_recovered_edits() {
    let [correct, buggy] =
        without_and_with_bug("HDFS-16689", |bug| run_partial_write_failover(bug, &[0]));
    assert!(correct.iter().all(|survives| *survives == [true; 2]));
    assert!(buggy.iter().any(|[_, promoted]| !promoted));
}

/// The first fix for HDFS-16689 applies an edit that only one JournalNode has. The log then
/// continues after a gap, which is fatal to its next reader.
#[test]
fn promotion_ignores_unrecovered_edits() {
    let [correct, buggy] =
        without_and_with_bug("HDFS-16689-reverted", |bug| run_partial_write_failover(bug, &[1, 2]));
    assert!(!correct.contains(&[false, true]));
    assert!(buggy.contains(&[false, true]));
}
