//! Scenario tests of promotion, demotion, tailing and journal failure, over NFS and QJM. They use
//! no ZKFCs or client retries.

use hadr_core::engine::config::Config;
use hadr_core::engine::time::SimDuration;
use hadr_core::history::Role;

use super::test_harness::{Command, Harness, at, config};
use crate::keys;
use crate::keys::{HADOOP_3_4, HADOOP_3_4_PATCHED};

const OK: Option<u64> = Some(0);
const STANDBY: Option<u64> = Some(2);
const NO_RESPONSE: Option<u64> = Some(5);

#[test]
fn active_serves_and_standby_tails_finalized_segments() {
    let mut harness = Harness::with_filer(&config());
    let early = harness.command(500, 0, Command::Status); // the JVM is not up yet
    let refused = harness.command(4_000, 0, Command::Mkdir(1));
    let active = harness.command(5_000, 0, Command::ToActive);
    let again = harness.command(6_000, 0, Command::ToActive);
    let written = harness.command(7_000, 0, Command::Mkdir(1));
    let read = harness.command(8_000, 0, Command::Stat(1));
    let health = harness.command(9_000, 1, Command::Health);
    harness.ready();
    harness.advance(300);
    let trace = harness.trace();
    assert_eq!(harness.outcome(early), NO_RESPONSE, "{trace}");
    assert_eq!(harness.outcome(refused), STANDBY, "{trace}");
    assert_eq!(harness.outcome(active), OK, "{trace}");
    assert_eq!(harness.outcome(again), OK, "{trace}");
    assert_eq!(harness.outcome(written), OK, "{trace}");
    assert_eq!(harness.outcome(read), OK, "{trace}");
    assert_eq!(harness.outcome(health), OK, "{trace}");
    // With an almost empty namespace, promotion takes the configured costs plus a few disk syncs.
    let [promoted] = harness.timestamps("is active in")[..] else { panic!("{trace}") };
    assert!((5_030..5_060).contains(&promoted), "{trace}");
    // The standby triggers a roll on every second poll and then reads the finalized segment. The
    // first has edits 1 to 4 (start, two directories, end), and the second has two more.
    let rounds: Vec<u64> =
        harness.timestamps("nn2 applied").iter().map(|millis| millis / 1_000).collect();
    assert_eq!(rounds, [122, 122, 122, 122, 242, 242], "{trace}");
}

#[test]
fn graceful_nfs_failover_preserves_writes() {
    let mut harness = Harness::with_filer(&config());
    harness.command(5_000, 0, Command::ToActive);
    harness.command(6_000, 0, Command::Mkdir(1));
    let down = harness.command(7_000, 0, Command::ToStandby);
    let up = harness.command(8_000, 1, Command::ToActive);
    let seen = harness.command(9_000, 1, Command::Stat(1));
    let late = harness.command(9_000, 0, Command::Mkdir(2));
    let status = harness.command(9_500, 0, Command::Status);
    harness.ready();
    harness.advance(20);
    let trace = harness.trace();
    assert_eq!((harness.outcome(down), harness.outcome(up)), (OK, OK), "{trace}");
    assert_eq!((harness.outcome(seen), harness.outcome(late)), (OK, STANDBY), "{trace}");
    assert_eq!(harness.outcome(status), Some(11), "{trace}");
    assert_eq!(harness.claims(Role::Standby), 3, "{trace}");
}

#[test]
fn demoted_standby_triggers_periodic_rolls() {
    let mut harness = Harness::with_filer(&config());
    harness.command(5_000, 0, Command::ToActive);
    harness.command(6_000, 0, Command::ToStandby); // leaves a finalized segment
    harness.command(7_000, 1, Command::ToActive);
    for n in 0..60 {
        harness.command(10_000 + n * 10_000, 1, Command::Mkdir(n));
    }
    harness.ready();
    harness.advance(600);
    let trace = harness.trace();
    let applied = harness.timestamps("nn1 applied");
    let mut rounds: Vec<u64> = applied.iter().map(|millis| millis / 1_000).collect();
    rounds.dedup();
    // The tailer started at 6 s and polls every 60 s. It reads nothing until the first roll.
    assert_eq!(rounds, [126, 246, 366, 486], "{trace}");
}

#[test]
fn unfenced_nfs_writers_acknowledge_same_txid() {
    let mut harness = Harness::with_filer(&config());
    harness.command(5_000, 0, Command::ToActive);
    harness.command(6_000, 0, Command::Mkdir(1));
    let second = harness.command(7_000, 1, Command::ToActive); // nn1 is still active
    harness.command(8_000, 0, Command::Mkdir(2));
    harness.command(8_100, 0, Command::Mkdir(3));
    harness.command(8_200, 1, Command::Mkdir(4));
    harness.command(8_300, 1, Command::Mkdir(5));
    harness.ready();
    harness.advance(20);
    let trace = harness.trace();
    assert_eq!(harness.outcome(second), OK, "{trace}");
    // Txid 1 starts the segment and 2-3 create the first path. Both NameNodes write 4 and 5.
    assert_eq!(harness.timestamps("acknowledged 5 in 0").len(), 2, "{trace}");
    assert!(!harness.timestamps("nn1 acknowledged 5 in 0").is_empty(), "{trace}");
    assert!(!harness.timestamps("nn2 acknowledged 5 in 0").is_empty(), "{trace}");
}

#[test]
fn isolated_filer_blocks_writes_and_health_checks() {
    let mut harness = Harness::with_filer(&config());
    harness.command(5_000, 0, Command::ToActive);
    let hangs = harness.command(11_000, 0, Command::Mkdir(1));
    let health = harness.command(12_000, 0, Command::Health);
    harness.ready();
    harness.advance(10);
    let filer = harness.world.host_of(harness.journals[0]);
    harness.world.set_isolated(filer, true);
    harness.advance(60);
    assert_eq!(
        (harness.outcome(hangs), harness.outcome(health)),
        (None, None),
        "{}",
        harness.trace()
    );
    harness.world.set_isolated(filer, false);
    harness.advance(130);
    assert_eq!((harness.outcome(hangs), harness.outcome(health)), (OK, OK), "{}", harness.trace());
    assert!(harness.namenodes.iter().all(|namenode| harness.world.is_alive(*namenode)));
}

#[test]
fn killed_active_restarts_as_caught_up_standby() {
    let mut harness = Harness::with_filer(&config());
    harness.command(5_000, 0, Command::ToActive);
    harness.command(6_000, 0, Command::Mkdir(1));
    harness.command(8_000, 1, Command::ToActive);
    let seen = harness.command(9_000, 1, Command::Stat(1));
    let status = harness.command(20_000, 0, Command::Status);
    harness.ready();
    harness.advance(7);
    harness.world.kill(harness.namenodes[0]);
    harness.advance(10);
    let first = harness.namenodes[0];
    harness.world.start(first);
    harness.advance(30);
    let trace = harness.trace();
    assert_eq!((harness.outcome(seen), harness.outcome(status)), (OK, Some(11)), "{trace}");
    assert_eq!(harness.timestamps("nn1 applied").len(), 3, "{trace}");
}

#[test]
fn full_edit_queue_applies_backpressure() {
    let config: Config = config().with("dfs.namenode.edits.asynclogging.pending.queue.size", "4");
    let mut harness = Harness::with_filer(&config);
    harness.command(5_000, 0, Command::ToActive);
    let calls: Vec<u64> = (0..200).map(|n| harness.command(6_000, 0, Command::Mkdir(n))).collect();
    harness.ready();
    harness.advance(20);
    assert!(calls.iter().all(|call| harness.outcome(*call) == OK), "{}", harness.trace());
    assert_eq!(harness.timestamps("acknowledged").len(), 200);
}

#[test]
fn group_commit_batches_client_calls() {
    let mut harness = Harness::with_filer(&config());
    harness.command(5_000, 0, Command::ToActive);
    let calls: Vec<u64> = (0..100).map(|n| harness.command(6_000, 0, Command::Mkdir(n))).collect();
    harness.ready();
    harness.world.count_messages();
    harness.advance(20);
    assert!(calls.iter().all(|call| harness.outcome(*call) == OK), "{}", harness.trace());
    let counts = harness.world.message_counts();
    let writes = counts.iter().filter(|row| row.kind == "WRITE+COMMIT").map(|row| row.count);
    let writes: u64 = writes.sum();
    assert!(writes < 30, "{writes} flushes for 100 calls");
}

#[test]
fn standby_uploads_checkpoint_to_active() {
    let config =
        config().with("dfs.namenode.checkpoint.period", "200").with("dfs.ha.log-roll.period", "30");
    let mut harness = Harness::with_filer(&config);
    harness.command(5_000, 0, Command::ToActive);
    harness.command(6_000, 0, Command::ToStandby);
    harness.command(7_000, 1, Command::ToActive);
    for n in 0..20 {
        harness.command(10_000 + n * 10_000, 1, Command::Mkdir(n));
    }
    harness.ready();
    harness.advance(400);
    assert_eq!(harness.timestamps("nn1 shipped an image").len(), 1, "{}", harness.trace());
    assert_eq!(harness.world.now(), at(400));
}

#[test]
fn qjm_promotion_has_expected_duration_and_epoch() {
    let mut harness = Harness::with_quorum(&config());
    let active = harness.command(5_000, 0, Command::ToActive);
    let written = harness.command(7_000, 0, Command::Mkdir(1));
    harness.ready();
    harness.advance(20);
    let trace = harness.trace();
    assert_eq!((harness.outcome(active), harness.outcome(written)), (OK, OK), "{trace}");
    assert_eq!(harness.timestamps("nn1 acknowledged 3 in 1").len(), 1, "{trace}");
    // 169 ms is the fastest of 48 real runs on a loaded machine.
    let [promoted] = harness.timestamps("nn1 is active in 1")[..] else { panic!("{trace}") };
    assert!((5_030..5_169).contains(&promoted), "{trace}");
}

#[test]
fn promotion_recovers_open_segment() {
    let mut harness = Harness::with_quorum(&config());
    harness.command(5_000, 0, Command::ToActive);
    harness.command(6_000, 0, Command::Mkdir(1));
    let up = harness.command(8_000, 1, Command::ToActive);
    let seen = harness.command(9_000, 1, Command::Stat(1));
    harness.ready();
    harness.advance(7);
    harness.world.kill(harness.namenodes[0]);
    harness.advance(20);
    let trace = harness.trace();
    assert_eq!((harness.outcome(up), harness.outcome(seen)), (OK, OK), "{trace}");
    assert_eq!(harness.timestamps("nn2 is active in 2").len(), 1, "{trace}");
}

#[test]
fn deposed_active_serves_stale_reads_until_next_write() {
    let mut harness = Harness::with_quorum(&config());
    harness.command(5_000, 0, Command::ToActive);
    harness.command(6_000, 0, Command::Mkdir(1));
    let up = harness.command(8_000, 1, Command::ToActive); // nn1 is still active
    let newer = harness.command(9_000, 1, Command::Mkdir(2));
    let stale = harness.command(10_000, 0, Command::Stat(1));
    let absent = harness.command(10_100, 0, Command::Stat(2));
    let refused = harness.command(11_000, 0, Command::Mkdir(3));
    harness.ready();
    harness.advance(30);
    let trace = harness.trace();
    assert_eq!((harness.outcome(up), harness.outcome(newer)), (OK, OK), "{trace}");
    assert_eq!((harness.outcome(stale), harness.outcome(absent)), (OK, Some(1)), "{trace}");
    assert_eq!(harness.outcome(refused), NO_RESPONSE, "{trace}");
    assert!(!harness.world.is_alive(harness.namenodes[0]), "{trace}");
    // The JVM ends 360 ms after `terminate`: then the client's connection is closed.
    let [ended] = harness.timestamps(&format!("got 5 for {refused}"))[..] else {
        panic!("{trace}")
    };
    assert!((11_360..11_375).contains(&ended), "{trace}");
}

#[test]
fn idle_deposed_active_exits_on_demotion() {
    let mut harness = Harness::with_quorum(&config());
    harness.command(5_000, 0, Command::ToActive);
    harness.command(8_000, 1, Command::ToActive);
    let idle = harness.command(100_000, 0, Command::Status);
    let demoted = harness.command(101_000, 0, Command::ToStandby);
    harness.ready();
    harness.advance(110);
    let trace = harness.trace();
    assert_eq!(
        (harness.outcome(idle), harness.outcome(demoted)),
        (Some(10), NO_RESPONSE),
        "{trace}"
    );
    assert!(!harness.world.is_alive(harness.namenodes[0]), "{trace}");
}

#[test]
fn active_exits_after_qjm_write_timeout() {
    let mut harness = Harness::with_quorum(&config());
    harness.command(5_000, 0, Command::ToActive);
    let hangs = harness.command(15_000, 0, Command::Mkdir(1));
    harness.ready();
    harness.advance(10);
    for journal in harness.journals.clone() {
        let host = harness.world.host_of(journal);
        harness.world.set_isolated(host, true);
    }
    harness.advance(34);
    assert!(harness.world.is_alive(harness.namenodes[0]), "no edit, no exit: the edit came at 15");
    harness.advance(40);
    let trace = harness.trace();
    assert_eq!(harness.outcome(hangs), NO_RESPONSE, "{trace}");
    let [ended] = harness.timestamps(&format!("got 5 for {hangs}"))[..] else { panic!("{trace}") };
    assert!((35_360..35_380).contains(&ended), "{trace}");
}

#[test]
fn promotion_without_journal_quorum_exits() {
    let mut harness = Harness::with_quorum(&config());
    let up = harness.command(30_000, 0, Command::ToActive);
    harness.ready();
    harness.advance(4);
    harness.world.kill(harness.journals[0]);
    harness.world.kill(harness.journals[1]);
    harness.advance(60);
    let trace = harness.trace();
    assert_eq!(harness.outcome(up), NO_RESPONSE, "{trace}");
    // The tailer's connections closed at 12 s. New ones are refused and fail after 10 retries of 1
    // s.
    let [ended] = harness.timestamps(&format!("got 5 for {up}"))[..] else { panic!("{trace}") };
    assert!((40_360..40_450).contains(&ended), "{trace}");
}

#[test]
fn non_ha_namenode_restarts_from_local_storage() {
    let mut harness = Harness::with_secondary(&config());
    let written = harness.command(5_000, 0, Command::Mkdir(1));
    let seen = harness.command(30_000, 0, Command::Stat(1));
    harness.ready();
    harness.advance(10);
    let namenode = harness.namenodes[0];
    let host = harness.world.host_of(namenode);
    harness.world.power_off(host);
    harness.advance(11);
    harness.world.power_on(host, SimDuration::from_secs(5), true);
    harness.advance(40);
    let trace = harness.trace();
    assert_eq!((harness.outcome(written), harness.outcome(seen)), (OK, OK), "{trace}");
}

#[test]
fn disk_loss_loses_edits_since_checkpoint() {
    let config = config().with("dfs.namenode.checkpoint.period", "300");
    let mut harness = Harness::with_secondary(&config);
    for n in 0..79 {
        harness.command(10_000 + n * 10_000, 0, Command::Mkdir(n));
    }
    let lookups: Vec<u64> =
        (0..79).map(|n| harness.command(900_000 + n, 0, Command::Stat(n))).collect();
    harness.ready();
    harness.advance(800);
    let namenode = harness.namenodes[0];
    harness.world.kill(namenode);
    harness.world.wipe_disk(namenode, None);
    harness.advance(810);
    harness.world.start(namenode);
    harness.advance(910);
    let trace = harness.trace();
    // The Secondary polls every minute, and checkpoints on its first poll and then every 300 s.
    let checkpoints = harness.timestamps("nn2 shipped an image");
    let seconds: Vec<u64> = checkpoints.iter().map(|millis| millis / 1_000).collect();
    assert_eq!(seconds, [62, 362, 662], "{trace}");
    assert_eq!(harness.timestamps("nn1 serves from an image of").len(), 1, "{trace}");
    let found = lookups.iter().filter(|lookup| harness.outcome(**lookup) == OK).count();
    assert_eq!(found, 66, "written until 660 s\n{trace}");
}

#[test]
fn full_disk_fails_health_check_and_enters_safe_mode() {
    let mut harness = Harness::with_quorum(&config());
    harness.command(5_000, 0, Command::ToActive);
    let healthy = harness.command(9_000, 0, Command::Health);
    let unhealthy = harness.command(20_000, 0, Command::Health);
    let standby = harness.command(20_000, 1, Command::Health);
    let refused = harness.command(21_000, 0, Command::Mkdir(1));
    let read = harness.command(22_000, 0, Command::Stat(1));
    let recovered = harness.command(40_000, 0, Command::Health);
    let written = harness.command(41_000, 0, Command::Mkdir(1));
    harness.ready();
    harness.advance(10);
    let namenode = harness.namenodes[0];
    harness.world.fill_disk(namenode, true);
    harness.advance(30);
    harness.world.fill_disk(namenode, false);
    harness.advance(50);
    let trace = harness.trace();
    assert_eq!((harness.outcome(healthy), harness.outcome(standby)), (OK, OK), "{trace}");
    assert_eq!(
        (harness.outcome(unhealthy), harness.outcome(refused)),
        (Some(4), Some(4)),
        "{trace}"
    );
    assert_eq!(harness.outcome(read), Some(1), "reads are served in safe mode\n{trace}");
    // 3.4.1 leaves this safe mode by itself.
    assert_eq!((harness.outcome(recovered), harness.outcome(written)), (OK, OK), "{trace}");
}

/// Low-resource safe mode persists after a demotion. The next promotion rechecks the disk
/// immediately.
#[test]
fn low_resource_safe_mode_persists_until_next_promotion() {
    let mut harness = Harness::with_quorum(&config());
    harness.command(5_000, 0, Command::ToActive);
    harness.command(12_000, 0, Command::ToStandby);
    let low = harness.command(13_000, 0, Command::Status);
    let other = harness.command(13_000, 1, Command::Status);
    harness.command(14_000, 0, Command::ToActive);
    let written = harness.command(15_000, 0, Command::Mkdir(1));
    harness.ready();
    let namenode = harness.namenodes[0];
    harness.advance(10);
    harness.world.fill_disk(namenode, true);
    harness.advance(11);
    harness.world.fill_disk(namenode, false);
    harness.advance(20);
    let trace = harness.trace();
    assert_eq!((harness.outcome(low), harness.outcome(other)), (Some(13), Some(11)), "{trace}");
    assert_eq!(harness.outcome(written), OK, "{trace}");
}

/// `getServiceStatus` reports a standby in safe mode as not ready, even if its promotion is
/// allowed.
#[test]
fn safe_mode_standby_is_unready_but_promotable() {
    let mut harness =
        Harness::with_quorum(&config().with("dfs.namenode.safemode.min.datanodes", "1"));
    let status = harness.command(5_000, 0, Command::Status);
    let promoted = harness.command(6_000, 0, Command::ToActive);
    harness.ready();
    harness.advance(10);
    assert_eq!((harness.outcome(status), harness.outcome(promoted)), (Some(13), OK));
}

/// `openForWrite` also checks local directories, so the previous writer detects a wiped shared log.
#[test]
fn promotion_fails_if_local_edits_exceed_shared_log() {
    let mut harness = Harness::with_filer(&config());
    harness.command(5_000, 0, Command::ToActive);
    harness.command(6_000, 0, Command::Mkdir(1));
    harness.command(20_000, 0, Command::ToActive);
    harness.ready();
    harness.advance(7);
    let (writer, filer) = (harness.namenodes[0], harness.journals[0]);
    harness.world.kill(writer);
    harness.world.kill(filer);
    harness.world.wipe_disk(filer, None);
    harness.advance(8);
    harness.world.start(filer);
    harness.world.start(writer);
    harness.advance(30);
    assert_eq!(harness.claims(Role::Active), 1, "{}", harness.trace());
    assert!(!harness.world.is_alive(writer));
}

/// After a failed upload the checkpoint is still due, and is repeated a minute later.
#[test]
fn retries_checkpoint_after_failed_upload() {
    let config = config()
        .with("dfs.namenode.checkpoint.period", "200")
        .with("dfs.ha.tail-edits.in-progress", "true");
    let mut harness = Harness::with_quorum(&config);
    harness.command(5_000, 1, Command::ToActive);
    for n in 0..40 {
        harness.command(10_000 + n * 10_000, 1, Command::Mkdir(n));
    }
    harness.ready();
    harness.advance(100);
    let [standby, active] = harness.namenodes.map(|namenode| harness.world.host_of(namenode));
    let partition = harness.world.partition(&[standby], &[active], true);
    harness.advance(320);
    harness.world.heal(partition);
    harness.advance(500);
    let shipped = harness.timestamps("nn1 shipped an image");
    assert!((350_000..400_000).contains(&shipped[0]), "{shipped:?}");
}

/// A standby is promoted while two JournalNodes are down for 5 s. With new connections it retries
/// until they return. If it has ever triggered a roll, it reuses dead connections, fails on both
/// immediately and exits.
#[test]
fn brief_journal_outage_fails_promotion_only_after_first_roll() {
    let survives = |secs: u64| {
        let mut harness = Harness::with_quorum(&config());
        harness.command(5_000, 0, Command::ToActive);
        harness.command(secs * 1_000 + 1_000, 1, Command::ToActive);
        harness.ready();
        harness.advance(secs);
        let down = [harness.journals[0], harness.journals[1]];
        down.iter().for_each(|journal| assert!(harness.world.kill(*journal)));
        harness.advance(secs + 5);
        down.iter().for_each(|journal| harness.world.start(*journal));
        harness.advance(secs + 20);
        harness.world.is_alive(harness.namenodes[1])
    };
    assert!(survives(65), "tailed at 62 s");
    assert!(!survives(125), "tailed at 122 s and requested a roll");
}

/// `MultipleNameNodeProxy` moves to the next peer after any exception, for three rounds.
#[test]
fn rejected_roll_is_attempted_three_times() {
    let mut harness = Harness::with_quorum(&config());
    harness.command(5_000, 0, Command::ToActive);
    harness.ready();
    harness.advance(10);
    harness.world.fill_disk(harness.namenodes[0], true); // safe mode: "Log not rolled"
    harness.world.count_messages();
    harness.advance(170); // polls at about 4, 64 and 124 s; the third triggers a roll
    let counts = harness.world.message_counts();
    let rolls = counts.iter().filter(|row| row.kind == "rollEditLog").map(|row| row.count);
    assert_eq!(rolls.sum::<u64>(), 3, "{}", harness.trace());
}

#[test]
fn active_autorolls_long_segment() {
    let config = config()
        .with("dfs.namenode.checkpoint.txns", "40") // half of it: 20 transactions
        .with("dfs.namenode.edit.log.autoroll.check.interval.ms", "10000")
        .with("dfs.ha.log-roll.period", "100000");
    let mut harness = Harness::with_filer(&config);
    harness.command(5_000, 0, Command::ToActive);
    for n in 0..30 {
        harness.command(6_000 + n * 1_000, 0, Command::Mkdir(n));
    }
    harness.ready();
    harness.world.count_messages();
    harness.advance(60);
    let counts = harness.world.message_counts();
    let renames: u64 = counts.iter().filter(|row| row.kind == "RENAME").map(|row| row.count).sum();
    // Checks at 15, 25, 35 and 45 s find 12, 22, 10 and 12 transactions.
    assert_eq!(renames, 1, "{}", harness.trace());
}

#[test]
fn in_progress_tailing_lags_by_one_period() {
    for profile in [keys::HADOOP_3_3, keys::HADOOP_3_4] {
        let config = Config::defaults(profile)
            .with("dfs.ha.automatic-failover.enabled", "true")
            .with("dfs.ha.tail-edits.in-progress", "true")
            .with("dfs.ha.tail-edits.period", "1");
        let mut harness = Harness::with_quorum(&config);
        harness.command(5_000, 0, Command::ToActive);
        harness.command(20_500, 0, Command::Mkdir(1));
        harness.command(40_500, 0, Command::Mkdir(2));
        harness.ready();
        harness.advance(60);
        let trace = harness.trace();
        let applied = harness.timestamps("nn2 applied 3");
        // The committed txid is only announced with the next batch, but RPC tailing reads the
        // JournalNodes' caches immediately.
        assert_eq!(applied.len(), 1, "{trace}");
        assert!((20_500..22_000).contains(&applied[0]), "{trace}");
    }
}

#[test]
fn synchronous_logging_blocks_handlers() {
    let config = config()
        .with("dfs.namenode.edits.asynclogging", "false")
        .with("dfs.namenode.handler.count", "2");
    let mut harness = Harness::with_quorum(&config);
    harness.command(5_000, 0, Command::ToActive);
    let calls: Vec<u64> = (0..20).map(|n| harness.command(6_000, 0, Command::Mkdir(n))).collect();
    harness.ready();
    harness.world.count_messages();
    harness.advance(20);
    assert!(calls.iter().all(|call| harness.outcome(*call) == OK), "{}", harness.trace());
    let counts = harness.world.message_counts();
    let batches: u64 = counts.iter().filter(|row| row.kind == "journal").map(|row| row.count).sum();
    // Three journals, one batch for the segment's start; no batch holds more than two calls.
    assert!(3 * (1 + 10) <= batches, "{batches}");
}

#[test]
fn namenode_scenario_is_deterministic() {
    let digests = [(); 2].map(|()| {
        let mut harness = Harness::with_quorum(&config());
        harness.command(5_000, 0, Command::ToActive);
        for n in 0..50 {
            harness.command(6_000 + n * 37, 0, Command::Mkdir(n));
        }
        harness.command(7_000, 1, Command::ToActive);
        harness.ready();
        harness.advance(200);
        (harness.world.digest(), harness.world.history_digest())
    });
    assert_eq!(digests[0], digests[1]);
}

/// A client retries a delete on a new connection while the JournalNodes are paused. See
/// docs/upstream-bugs/README.md.
#[test]
fn retry_waits_for_durability_only_when_patched() {
    let outcomes = |profile| {
        let config = Config::defaults(profile).with("dfs.ha.automatic-failover.enabled", "true");
        let mut harness = Harness::with_quorum(&config);
        harness.command(5_000, 0, Command::ToActive);
        harness.command(6_000, 0, Command::Mkdir(1));
        let deleted = harness.command(8_000, 0, Command::Delete(1));
        let again = harness.command(9_000, 0, Command::Retry(deleted));
        harness.ready();
        harness.advance(7);
        for journal in harness.journals.clone() {
            harness.world.stop(journal);
        }
        harness.advance(12);
        [deleted, again].map(|line| harness.outcome(line))
    };
    assert_eq!(outcomes(HADOOP_3_4), [None, Some(0)]);
    assert_eq!(outcomes(HADOOP_3_4_PATCHED), [None, None]);
}
