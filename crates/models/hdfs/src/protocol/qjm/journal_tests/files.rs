//! Tests of how a journal lists, purges and syncs its log files, including overlapping ones.
//!
//! Based on Hadoop's `TestFileJournalManager.java` and `TestNNStorageRetentionManager.java`.

use super::*;

#[test]
fn manifest_lists_requested_segments() {
    let mut harness = Harness::writing(1, 3);
    harness.finalize(1, 1, 3).unwrap();
    harness.start(1, 4).unwrap();
    harness.journal(1, 4, 4, 2).unwrap();
    let finalized = SegmentState { in_progress: false, ..in_progress(1, 3) };
    assert_eq!(harness.manifest(1, false).segments, [finalized]);
    assert_eq!(harness.manifest(1, true).segments, [finalized, in_progress(4, 5)]);
    assert_eq!(harness.manifest(5, true).segments, [in_progress(4, 5)]);
}

#[test]
fn purge_removes_old_files_and_decisions() {
    let mut harness = Harness::from_stored(Stored {
        namespace: Some(NAMESPACE),
        promised: Epoch(1),
        segments: vec![file(1, 3, false), file(4, 3, true), file(7, 3, false), file(10, 3, false)],
        accepted: vec![(TxId(4), Accepted { epoch: Epoch(1), segment: in_progress(4, 6) })],
        downloads: vec![(TxId(4), Epoch(1), 3)],
        ..Stored::default()
    });
    harness.effects();
    let info = harness.info(1);
    assert_eq!(harness.call(Call::PurgeLogsOlderThan { info, min: TxId(9) }), DONE);
    assert_eq!(harness.effects(), ["purge 1", "purge 4", "purge 4@1", "forget 4"]); // 7-9 holds 9
    assert_eq!(harness.manifest(1, true).segments.len(), 2);
}

/// `isStaleInProgressLog`: a file left open by a restart is moved aside even if it holds
/// acknowledged edits. So is one abandoned by a writer, once the next segment has started.
#[test]
fn purge_moves_stale_in_progress_files_aside() {
    let mut harness = Harness::from_stored(Stored {
        namespace: Some(NAMESPACE),
        promised: Epoch(1),
        writer: Epoch(1),
        segments: vec![file(1, 3, false), file(4, 3, true)],
        ..Stored::default()
    });
    harness.start(1, 9).unwrap();
    harness.journal(1, 9, 9, 2).unwrap();
    harness.start(1, 14).unwrap();
    harness.journal(1, 14, 14, 1).unwrap();
    harness.effects();
    let purge = |harness: &mut Harness| {
        let info = harness.info(1);
        harness.call(Call::PurgeLogsOlderThan { info, min: TxId(1) }).unwrap();
        harness.effects()
    };
    assert_eq!(purge(&mut harness), ["aside 4", "aside 9"]);
    assert_eq!(purge(&mut harness), [""; 0]);
    harness.new_epoch(2).unwrap(); // closes 14, which stays the current file
    harness.effects();
    let info = RequestInfo { epoch: Epoch(2), serial: 0, committed: None };
    assert_eq!(harness.call(Call::PurgeLogsOlderThan { info, min: TxId(1) }), DONE);
    assert_eq!(harness.effects(), [""; 0]);
}

#[test]
fn patched_purge_keeps_edits_from_before_restart() {
    let segments = vec![file(1, 3, false), file(4, 3, true)];
    let stored = Stored { namespace: Some(NAMESPACE), segments, ..Stored::default() };
    let mut harness = Harness::from_stored(stored);
    harness.journal.settings.rules = JournalRules::CORRECT.patched();
    let info = harness.info(1);
    assert_eq!(harness.call(Call::PurgeLogsOlderThan { info, min: TxId(1) }), DONE);
    assert_eq!(harness.manifest(4, true).segments, [in_progress(4, 6)]);
}

/// HDFS-16645: a file that a restart left open lies beside the next one, until a purge.
#[test]
fn overlapping_segments_are_not_listed() {
    let mut harness = Harness::from_stored(Stored {
        namespace: Some(NAMESPACE),
        promised: Epoch(1),
        writer: Epoch(1),
        segments: vec![file(1, 3, false), file(4, 2, true)],
        ..Stored::default()
    });
    harness.start(1, 9).unwrap();
    harness.journal(1, 9, 9, 2).unwrap();
    harness.effects();
    let (since, in_progress_ok) = (TxId(1), true);
    let listed = harness.call(Call::EditLogManifest { since, in_progress_ok });
    assert_eq!(listed, Err(Refusal::SegmentsOverlap));
    assert_eq!(harness.effects(), ["scan 2", "scan 2"]);
    assert_eq!(harness.manifest(1, false).segments.len(), 1);
    assert_eq!(harness.manifest(7, true).segments, [in_progress(9, 10)]);
    let info = harness.info(1);
    harness.call(Call::PurgeLogsOlderThan { info, min: TxId(1) }).unwrap();
    assert_eq!(harness.manifest(1, true).segments.len(), 2);
}

#[test]
fn patched_journal_lists_the_segments_after_an_abandoned_one() {
    let segments = vec![file(1, 3, true), file(6, 3, false)];
    let stored = Stored { namespace: Some(NAMESPACE), segments, ..Stored::default() };
    let mut harness = Harness::from_stored(stored);
    harness.journal.settings.rules = JournalRules::CORRECT.patched();
    harness.start(1, 9).unwrap();
    harness.journal(1, 9, 9, 2).unwrap();
    let finalized = SegmentState { in_progress: false, ..in_progress(6, 8) };
    for since in [1, 3, 6] {
        assert_eq!(harness.manifest(since, true).segments, [finalized, in_progress(9, 10)]);
    }
}

/// Observed on real JournalNodes with testbed/findings/LeftOverEdits.java.
#[test]
fn lists_dropped_edits_unless_patched() {
    let listed_by = |rules: JournalRules| {
        // epoch 2 continued at txid 4 on other journals
        let mut harness = Harness::writing(1, 6);
        harness.journal.settings.rules = rules;
        harness.download = Some(1);
        harness.new_epoch(3).unwrap();
        harness.accept(3, 4, 4).unwrap();
        harness.finalize(3, 4, 4).unwrap();
        (harness.manifest(5, true).segments, harness.journal.segments().iter().collect())
    };
    assert_eq!(listed_by(JournalRules::CORRECT.patched()).0, []);
    let (listed, segments) = listed_by(JournalRules::CORRECT);
    assert_eq!(listed, [in_progress(1, 6)]);
    let stored = Stored { namespace: Some(NAMESPACE), segments, ..Stored::default() };
    assert_eq!(Harness::from_stored(stored).manifest(5, true).segments, []);
}

/// Observed on real JournalNodes with an edits cache (testbed/findings/LeftOverEdits.java).
#[test]
fn cache_serves_dropped_edits_unless_patched() {
    let recovered: fn(&mut Harness) = |harness| {
        harness.download = Some(1);
        harness.new_epoch(3).unwrap();
        harness.accept(3, 4, 4).unwrap();
        harness.finalize(3, 4, 4).unwrap();
    };
    let synced: fn(&mut Harness) = |harness| {
        let info = RequestInfo { committed: Some(TxId(4)), ..harness.info(1) };
        harness.heartbeat(info).unwrap();
        assert!(harness.journal.take_synced(TxId(1), TxId(4)));
    };
    let served = |rules: JournalRules, ends_log: fn(&mut Harness)| {
        let mut harness = Harness::writing(1, 6);
        harness.journal.settings.rules = rules;
        ends_log(&mut harness);
        harness.call(Call::JournaledEdits { since: TxId(5), max: 9 })
    };
    let (patched, last_two) =
        (JournalRules::CORRECT.patched(), Answer::Edits { edits: vec![5, 6] });
    for drops_them in [recovered, synced] {
        assert_eq!(served(JournalRules::CORRECT, drops_them), Ok(last_two.clone()));
        assert_eq!(served(patched, drops_them), Err(Refusal::CacheMiss));
    }
    assert_eq!(
        served(patched, |harness| assert_eq!(harness.finalize(1, 1, 6), DONE)),
        Ok(last_two)
    );
}

/// The syncer fetches a segment that also exists locally as an in-progress file
/// (docs/upstream-bugs/README.md).
#[test]
fn duplicate_segment_start_blocks_recovery() {
    let mut harness = Harness::writing(1, 2);
    let info = RequestInfo { epoch: Epoch(1), serial: 99, committed: Some(TxId(3)) };
    harness.heartbeat(info).unwrap();
    assert!(!harness.journal.take_synced(TxId(4), TxId(4))); // beyond what is known committed
    assert!(harness.journal.take_synced(TxId(1), TxId(3))); // the syncer fetched 1-3
    harness.serial = 100;
    assert_eq!(harness.finalize(1, 1, 2), Err(Refusal::MoreThanOneSegment));
    assert_eq!(harness.accept(2, 1, 3), Err(Refusal::MoreThanOneSegment));
}

#[test]
fn patched_journal_prefers_finalized_segment() {
    let mut harness = Harness::writing(1, 2);
    harness.journal.settings.rules = JournalRules::CORRECT.patched();
    let info = RequestInfo { epoch: Epoch(1), serial: 99, committed: Some(TxId(3)) };
    harness.heartbeat(info).unwrap();
    assert!(harness.journal.take_synced(TxId(1), TxId(3)));
    let finalized = SegmentState { in_progress: false, ..in_progress(1, 3) };
    assert_eq!(harness.manifest(1, true).segments, [finalized]);
    harness.new_epoch(2).unwrap();
    assert_eq!(harness.prepare(2, 1).segment, Some(finalized));
}

/// A lagging journal skips the fsync, and upstream finalises the segment without one.
#[test]
fn patched_journal_syncs_before_finalize() {
    let effects_with = |rules: JournalRules| {
        let mut harness = Harness::writing(1, 1);
        harness.journal.settings.rules = rules;
        let info = RequestInfo { committed: Some(TxId(2)), ..harness.info(1) };
        let (segment, first, edits) = (TxId(1), TxId(2), Arc::from([2]));
        assert_eq!(harness.call(Call::Journal { info, segment, first, edits, bytes: 1 }), DONE);
        harness.effects();
        harness.finalize(1, 1, 2).unwrap();
        harness.effects()
    };
    assert_eq!(effects_with(JournalRules::CORRECT), ["finalize 1-2"]);
    assert_eq!(effects_with(JournalRules::CORRECT.patched()), ["sync 1", "finalize 1-2"]);
}

/// A journal in which edit 1 is durable, and edit 2 is written but its sync failed.
fn after_failed_sync(rules: JournalRules) -> Harness {
    let (mut harness, mut out) = (Harness::writing(1, 1), Outbox::default());
    harness.journal.settings.rules = rules;
    let (info, segment, first, edits) = (harness.info(1), TxId(1), TxId(2), Arc::from([2]));
    let batch = Call::Journal { info, segment, first, edits, bytes: 1 };
    harness.journal.step(Input::Called(batch), &mut out);
    harness.journal.step(Input::Stored { ok: false }, &mut out);
    harness
}

/// The batch is still in the file, so recovery does not download it.
#[test]
fn patched_journal_retries_failed_sync() {
    let effects_with = |rules: JournalRules, call: fn(&mut Harness) -> Reply<u64>| {
        let mut harness = after_failed_sync(rules);
        harness.new_epoch(2).unwrap();
        harness.effects();
        assert_eq!(call(&mut harness), DONE);
        harness.effects().join(", ")
    };
    let (upstream, patched) = (JournalRules::CORRECT, JournalRules::CORRECT.patched());
    assert_eq!(effects_with(upstream, |harness| harness.accept(2, 1, 2)), "scan 2, accept 1-2");
    assert_eq!(
        effects_with(patched, |harness| harness.accept(2, 1, 2)),
        "scan 2, sync 1, accept 1-2"
    );
    assert_eq!(
        effects_with(patched, |harness| harness.finalize(2, 1, 2)),
        "sync 1, scan 2, finalize 1-2"
    );
}

/// After a kill, edits may only be in the page cache, and the sync at startup can fail too.
#[test]
fn patched_journal_syncs_files_found_at_startup() {
    let syncs_after = |synced: &[u64]| {
        let segments = vec![file(1, 2, true), file(3, 1, true)];
        let found = Stored { namespace: Some(NAMESPACE), segments, ..Stored::default() };
        let mut harness = Harness::from_stored(found);
        harness.journal.settings.rules = JournalRules::CORRECT.patched();
        synced.iter().for_each(|start| harness.journal.mark_synced(TxId(*start)));
        harness.new_epoch(2).unwrap();
        assert_eq!([harness.finalize(2, 1, 2), harness.accept(2, 3, 3)], [DONE, DONE]);
        Vec::from_iter(harness.effects().into_iter().filter(|effect| effect.starts_with("sync")))
    };
    assert_eq!(syncs_after(&[]), ["sync 1", "sync 3"]);
    assert_eq!(syncs_after(&[3]), ["sync 1"]);
}

#[test]
fn patched_journal_tracks_older_unsynced_segment() {
    let mut harness = after_failed_sync(JournalRules::CORRECT.patched());
    assert_eq!([harness.start(1, 3), harness.journal(1, 3, 3, 1)], [DONE, DONE]);
    harness.effects();
    assert_eq!(harness.finalize(1, 1, 2), DONE);
    assert_eq!(harness.effects(), ["sync 1", "scan 2", "finalize 1-2"]);
}
