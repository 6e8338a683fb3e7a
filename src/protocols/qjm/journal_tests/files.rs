//! Journal tests of log files: which are listed, purged, moved aside, and in each other's way.
//!
//! Here: several files of one journal.
//! Never here: guards of a writer's requests (`journal_tests`).
//! Modelled on: Hadoop `TestFileJournalManager.java`, `TestNNStorageRetentionManager.java`.

use super::*;

#[test]
fn manifest_row() {
    let mut stage = Stage::writing(1, 3);
    stage.finalize(1, 1, 3).unwrap();
    stage.start(1, 4).unwrap();
    stage.journal(1, 4, 4, 2).unwrap();
    let finalized = SegmentState { in_progress: false, ..in_progress(1, 3) };
    assert_eq!(stage.manifest(1, false).segments, [finalized]);
    assert_eq!(stage.manifest(1, true).segments, [finalized, in_progress(4, 5)]);
    assert_eq!(stage.manifest(5, true).segments, [in_progress(4, 5)]);
}

#[test]
fn purge_row() {
    let mut stage = Stage::found(Stored {
        namespace: Some(NAMESPACE),
        promised: Epoch(1),
        segments: vec![file(1, 3, false), file(4, 3, true), file(7, 3, false), file(10, 3, false)],
        accepted: vec![(TxId(4), Accepted { epoch: Epoch(1), segment: in_progress(4, 6) })],
        downloads: vec![(TxId(4), Epoch(1), 3)],
        ..Stored::default()
    });
    stage.asked();
    let info = stage.info(1);
    assert_eq!(stage.call(Call::PurgeLogsOlderThan { info, min: TxId(9) }), YES);
    assert_eq!(stage.asked(), ["purge 1", "purge 4", "purge 4@1", "forget 4"]); // 7-9 holds 9
    assert_eq!(stage.manifest(1, true).segments.len(), 2);
}

/// `isStaleInProgressLog`: what a restart left open is moved aside, though it holds what was
/// acknowledged; so is the file of a writer that lost this journal, once the next one is begun.
#[test]
fn a_purge_moves_aside_what_this_process_did_not_begin_last() {
    let mut stage = Stage::found(Stored {
        namespace: Some(NAMESPACE),
        promised: Epoch(1),
        writer: Epoch(1),
        segments: vec![file(1, 3, false), file(4, 3, true)],
        ..Stored::default()
    });
    stage.start(1, 9).unwrap();
    stage.journal(1, 9, 9, 2).unwrap();
    stage.start(1, 14).unwrap();
    stage.journal(1, 14, 14, 1).unwrap();
    stage.asked();
    let purge = |stage: &mut Stage| {
        let info = stage.info(1);
        stage.call(Call::PurgeLogsOlderThan { info, min: TxId(1) }).unwrap();
        stage.asked()
    };
    assert_eq!(purge(&mut stage), ["aside 4", "aside 9"]);
    assert_eq!(purge(&mut stage), [""; 0]);
    stage.new_epoch(2).unwrap(); // closes 14, which stays the current file
    stage.asked();
    let info = RequestInfo { epoch: Epoch(2), serial: 0, committed: None };
    assert_eq!(stage.call(Call::PurgeLogsOlderThan { info, min: TxId(1) }), YES);
    assert_eq!(stage.asked(), [""; 0]);
}

#[test]
fn a_mended_purge_leaves_the_edits_of_an_earlier_life_where_they_are() {
    let segments = vec![file(1, 3, false), file(4, 3, true)];
    let stored = Stored { namespace: Some(NAMESPACE), segments, ..Stored::default() };
    let mut stage = Stage::found(stored);
    stage.journal.settings.rules = JournalRules::HONEST.mended();
    let info = stage.info(1);
    assert_eq!(stage.call(Call::PurgeLogsOlderThan { info, min: TxId(1) }), YES);
    assert_eq!(stage.manifest(4, true).segments, [in_progress(4, 6)]);
}

/// HDFS-16645: a file that a restart left open lies beside the next one, until a purge.
#[test]
fn overlapping_segments_are_not_listed() {
    let mut stage = Stage::found(Stored {
        namespace: Some(NAMESPACE),
        promised: Epoch(1),
        writer: Epoch(1),
        segments: vec![file(1, 3, false), file(4, 2, true)],
        ..Stored::default()
    });
    stage.start(1, 9).unwrap();
    stage.journal(1, 9, 9, 2).unwrap();
    stage.asked();
    let (since, in_progress_ok) = (TxId(1), true);
    let listed = stage.call(Call::EditLogManifest { since, in_progress_ok });
    assert_eq!(listed, Err(Refusal::SegmentsOverlap));
    assert_eq!(stage.asked(), ["scan 2", "scan 2"]);
    assert_eq!(stage.manifest(1, false).segments.len(), 1);
    assert_eq!(stage.manifest(7, true).segments, [in_progress(9, 10)]);
    let info = stage.info(1);
    stage.call(Call::PurgeLogsOlderThan { info, min: TxId(1) }).unwrap();
    assert_eq!(stage.manifest(1, true).segments.len(), 2);
}

/// As docs/findings/LeftOverEdits.java saw of real JournalNodes.
#[test]
fn edits_that_a_recovery_dropped_are_listed_until_a_restart_unless_that_is_mended() {
    let listed_by = |rules: JournalRules| {
        let mut stage = Stage::writing(1, 6); // a writer of epoch 2 has gone on at 4, elsewhere
        stage.journal.settings.rules = rules;
        stage.download = Some(1);
        stage.new_epoch(3).unwrap();
        stage.accept(3, 4, 4).unwrap();
        stage.finalize(3, 4, 4).unwrap();
        (stage.manifest(5, true).segments, stage.journal.segments().iter().collect())
    };
    assert_eq!(listed_by(JournalRules::HONEST.mended()).0, []);
    let (listed, segments) = listed_by(JournalRules::HONEST);
    assert_eq!(listed, [in_progress(1, 6)]);
    let stored = Stored { namespace: Some(NAMESPACE), segments, ..Stored::default() };
    assert_eq!(Stage::found(stored).manifest(5, true).segments, []);
}

/// As docs/findings/LeftOverEdits.java saw of real JournalNodes with a cache.
#[test]
fn edits_that_a_recovery_dropped_are_served_from_memory_unless_that_is_mended() {
    let recovered: fn(&mut Stage) = |stage| {
        stage.download = Some(1);
        stage.new_epoch(3).unwrap();
        stage.accept(3, 4, 4).unwrap();
        stage.finalize(3, 4, 4).unwrap();
    };
    let synced: fn(&mut Stage) = |stage| {
        let info = RequestInfo { committed: Some(TxId(4)), ..stage.info(1) };
        stage.heartbeat(info).unwrap();
        assert!(stage.journal.take_synced(TxId(1), TxId(4)));
    };
    let served = |rules: JournalRules, ends_log: fn(&mut Stage)| {
        let mut stage = Stage::writing(1, 6);
        stage.journal.settings.rules = rules;
        ends_log(&mut stage);
        stage.call(Call::JournaledEdits { since: TxId(5), max: 9 })
    };
    let (mended, last_two) = (JournalRules::HONEST.mended(), Answer::Edits { edits: vec![5, 6] });
    for drops_them in [recovered, synced] {
        assert_eq!(served(JournalRules::HONEST, drops_them), Ok(last_two.clone()));
        assert_eq!(served(mended, drops_them), Err(Refusal::CacheMiss));
    }
    assert_eq!(served(mended, |stage| assert_eq!(stage.finalize(1, 1, 6), YES)), Ok(last_two));
}

/// docs/upstream-bugs/README.md: the syncer fetches a segment of which half is there.
#[test]
fn two_files_at_one_start_stop_every_look_up_until_the_purge() {
    let mut stage = Stage::writing(1, 2);
    let info = RequestInfo { epoch: Epoch(1), serial: 99, committed: Some(TxId(3)) };
    stage.heartbeat(info).unwrap();
    assert!(!stage.journal.take_synced(TxId(4), TxId(4))); // beyond what is known committed
    assert!(stage.journal.take_synced(TxId(1), TxId(3))); // the syncer fetched 1-3
    stage.serial = 100;
    assert_eq!(stage.finalize(1, 1, 2), Err(Refusal::MoreThanOneSegment));
    assert_eq!(stage.accept(2, 1, 3), Err(Refusal::MoreThanOneSegment));
}

#[test]
fn in_the_mended_profile_the_whole_of_a_segment_counts_alone() {
    let mut stage = Stage::writing(1, 2);
    stage.journal.settings.rules = JournalRules::HONEST.mended();
    let info = RequestInfo { epoch: Epoch(1), serial: 99, committed: Some(TxId(3)) };
    stage.heartbeat(info).unwrap();
    assert!(stage.journal.take_synced(TxId(1), TxId(3)));
    let whole = SegmentState { in_progress: false, ..in_progress(1, 3) };
    assert_eq!(stage.manifest(1, true).segments, [whole]);
    stage.new_epoch(2).unwrap();
    assert_eq!(stage.prepare(2, 1).segment, Some(whole));
}

/// A copy that catches up is not synced, and upstream gives it its last name all the same.
#[test]
fn only_the_mended_journal_syncs_what_it_lagged_with_before_it_finalizes() {
    let asked_by = |rules: JournalRules| {
        let mut stage = Stage::writing(1, 1);
        stage.journal.settings.rules = rules;
        let info = RequestInfo { committed: Some(TxId(2)), ..stage.info(1) };
        let (segment, first, edits) = (TxId(1), TxId(2), Arc::from([2]));
        assert_eq!(stage.call(Call::Journal { info, segment, first, edits, bytes: 1 }), YES);
        stage.asked();
        stage.finalize(1, 1, 2).unwrap();
        stage.asked()
    };
    assert_eq!(asked_by(JournalRules::HONEST), ["finalize 1-2"]);
    assert_eq!(asked_by(JournalRules::HONEST.mended()), ["sync 1", "finalize 1-2"]);
}

/// Edit 1 is on the disk, edit 2 in the file alone.
fn behind_a_failed_sync(rules: JournalRules) -> Stage {
    let (mut stage, mut out) = (Stage::writing(1, 1), Outbox::default());
    stage.journal.settings.rules = rules;
    let (info, segment, first, edits) = (stage.info(1), TxId(1), TxId(2), Arc::from([2]));
    let batch = Call::Journal { info, segment, first, edits, bytes: 1 };
    stage.journal.step(Input::Called(batch), &mut out);
    stage.journal.step(Input::Stored { ok: false }, &mut out);
    stage
}

/// The batch is in the file all the same, so a recovery sees no need to fetch it.
#[test]
fn only_the_mended_journal_makes_up_for_a_failed_sync_before_it_is_counted_on() {
    let asked_by = |rules: JournalRules, call: fn(&mut Stage) -> Reply<u64>| {
        let mut stage = behind_a_failed_sync(rules);
        stage.new_epoch(2).unwrap();
        stage.asked();
        assert_eq!(call(&mut stage), YES);
        stage.asked().join(", ")
    };
    let (stock, mended) = (JournalRules::HONEST, JournalRules::HONEST.mended());
    assert_eq!(asked_by(stock, |stage| stage.accept(2, 1, 2)), "scan 2, accept 1-2");
    assert_eq!(asked_by(mended, |stage| stage.accept(2, 1, 2)), "scan 2, sync 1, accept 1-2");
    assert_eq!(asked_by(mended, |stage| stage.finalize(2, 1, 2)), "sync 1, scan 2, finalize 1-2");
}

/// A kill leaves edits in the kernel's memory, and the sync of the next start may fail too.
#[test]
fn the_mended_journal_counts_on_no_file_that_it_found_until_that_is_synced() {
    let asked_after = |synced: &[u64]| {
        let segments = vec![file(1, 2, true), file(3, 1, true)];
        let found = Stored { namespace: Some(NAMESPACE), segments, ..Stored::default() };
        let mut stage = Stage::found(found);
        stage.journal.settings.rules = JournalRules::HONEST.mended();
        synced.iter().for_each(|start| stage.journal.found_is_synced(TxId(*start)));
        stage.new_epoch(2).unwrap();
        assert_eq!([stage.finalize(2, 1, 2), stage.accept(2, 3, 3)], [YES, YES]);
        Vec::from_iter(stage.asked().into_iter().filter(|ask| ask.starts_with("sync")))
    };
    assert_eq!(asked_after(&[]), ["sync 1", "sync 3"]);
    assert_eq!(asked_after(&[3]), ["sync 1"]);
}

#[test]
fn a_later_segment_does_not_make_the_mended_journal_forget_an_unsynced_one() {
    let mut stage = behind_a_failed_sync(JournalRules::HONEST.mended());
    assert_eq!([stage.start(1, 3), stage.journal(1, 3, 3, 1)], [YES, YES]);
    stage.asked();
    assert_eq!(stage.finalize(1, 1, 2), YES);
    assert_eq!(stage.asked(), ["sync 1", "scan 2", "finalize 1-2"]);
}
