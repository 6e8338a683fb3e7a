//! Tests of each call on a single journal, based on Hadoop's `TestJournal.java`.
//!
//! Disk writes succeed unless a test fails them explicitly.
#![expect(clippy::wildcard_enum_match_arm, reason = "tests match only relevant variants")]

use std::sync::Arc;

use hadr_core::engine::id::ProcessId;
use hadr_core::protocol::Outbox;

use super::journal::{
    Accepted, Effect, Input, Journal, JournalRules, JournalSettings, Open, Stored,
};
use super::segments::LogFile;
use super::{
    Answer, Call, Epoch, Manifest, Prepared, Refusal, Reply, RequestInfo, SegmentState, TxId,
};

mod files;

const NAMESPACE: u64 = 77;
const SETTINGS: JournalSettings =
    JournalSettings { rules: JournalRules::CORRECT, cache_bytes: Some(1_000) };

struct Harness {
    journal: Journal<u64>,
    serial: u64,
    effects: Vec<String>,
    download: Option<u64>,
}

fn label(effect: &Effect<u64>) -> Option<String> {
    Some(match effect {
        Effect::Committed(txid) => format!("committed {}", txid.0),
        Effect::Scan { edits } => format!("scan {edits}"),
        Effect::Append { first, edits, .. } => format!("append {}+{}", first.0, edits.len()),
        Effect::MoveAside(start) => format!("aside {}", start.0),
        Effect::Finalize { start, end } => format!("finalize {}-{}", start.0, end.0),
        Effect::TakeDownload { start, epoch } => format!("take {}@{}", start.0, epoch.0),
        Effect::ForgetAccepted(start) => format!("forget {}", start.0),
        Effect::Purge(file) => format!("purge {}", file.start.0),
        Effect::PurgeDownload { start, epoch } => format!("purge {}@{}", start.0, epoch.0),
        Effect::Promise(epoch) => format!("promise {}", epoch.0),
        Effect::Writer(epoch) => format!("writer {}", epoch.0),
        Effect::Create(start) => format!("create {}", start.0),
        Effect::Sync(start) => format!("sync {}", start.0),
        Effect::Download { segment, .. } => {
            format!("download {}-{}", segment.start.0, segment.end.0)
        }
        Effect::Accept(accepted) => {
            format!("accept {}-{}", accepted.segment.start.0, accepted.segment.end.0)
        }
        Effect::Format { .. } => "format".to_string(),
        Effect::Exit => "exit".to_string(),
        Effect::Answer(_) => return None,
    })
}

impl Harness {
    fn from_stored(stored: Stored) -> Harness {
        let mut out = Outbox::default();
        let journal = Journal::recovered(SETTINGS, stored, &mut out);
        let effects = out.effects.iter().filter_map(label).collect();
        Harness { journal, serial: 0, effects, download: None }
    }

    fn formatted() -> Harness {
        Harness::from_stored(Stored { namespace: Some(NAMESPACE), ..Stored::default() })
    }

    /// A journal in which the writer of `epoch` has started a segment at txid 1 and written `edits`
    /// edits.
    fn writing(epoch: u64, edits: u64) -> Harness {
        let mut harness = Harness::formatted();
        harness.new_epoch(epoch).unwrap();
        harness.start(epoch, 1).unwrap();
        for txid in 1..=edits {
            harness.journal(epoch, 1, txid, 1).unwrap();
        }
        harness.effects.clear();
        harness
    }

    fn call(&mut self, call: Call<u64>) -> Reply<u64> {
        let mut input = Input::Called(call);
        loop {
            let mut out = Outbox::default();
            self.journal.step(input, &mut out);
            assert_eq!(out.broken, [""; 0]);
            self.effects.extend(out.effects.iter().filter_map(label));
            input = match out.effects.pop().expect("a step has an effect") {
                Effect::Answer(reply) => return reply,
                Effect::Download { .. } => Input::Downloaded { edits: self.download },
                Effect::Promise(_)
                | Effect::Writer(_)
                | Effect::Create(_)
                | Effect::Sync(_)
                | Effect::Accept(_)
                | Effect::Format { .. } => Input::Stored { ok: true },
                other => panic!("a step ends with a response or a wait, not {other:?}"),
            };
        }
    }

    /// Takes the effects emitted since the previous call.
    fn effects(&mut self) -> Vec<String> {
        std::mem::take(&mut self.effects)
    }

    fn info(&mut self, epoch: u64) -> RequestInfo {
        self.serial += 1;
        RequestInfo { epoch: Epoch(epoch), serial: self.serial, committed: None }
    }

    fn new_epoch(&mut self, epoch: u64) -> Reply<u64> {
        self.call(Call::NewEpoch { namespace: NAMESPACE, epoch: Epoch(epoch) })
    }

    fn start(&mut self, epoch: u64, txid: u64) -> Reply<u64> {
        let info = self.info(epoch);
        self.call(Call::StartLogSegment { info, txid: TxId(txid) })
    }

    fn journal(&mut self, epoch: u64, segment: u64, first: u64, count: u64) -> Reply<u64> {
        let info = self.info(epoch);
        self.journal_as(info, segment, first, count)
    }

    fn journal_as(
        &mut self,
        info: RequestInfo,
        segment: u64,
        first: u64,
        count: u64,
    ) -> Reply<u64> {
        let edits: Arc<[u64]> = (first..first + count).collect();
        let (segment, first) = (TxId(segment), TxId(first));
        self.call(Call::Journal { info, segment, first, edits, bytes: 10 * count })
    }

    fn heartbeat(&mut self, info: RequestInfo) -> Reply<u64> {
        self.call(Call::Heartbeat { info })
    }

    fn finalize(&mut self, epoch: u64, start: u64, end: u64) -> Reply<u64> {
        let info = self.info(epoch);
        self.call(Call::FinalizeLogSegment { info, start: TxId(start), end: TxId(end) })
    }

    fn prepare(&mut self, epoch: u64, segment: u64) -> Prepared {
        let info = self.info(epoch);
        match self.call(Call::PrepareRecovery { info, segment: TxId(segment) }) {
            Ok(Answer::Prepared(prepared)) => *prepared,
            other => panic!("{other:?}"),
        }
    }

    fn accept(&mut self, epoch: u64, start: u64, end: u64) -> Reply<u64> {
        let info = self.info(epoch);
        let segment = in_progress(start, end);
        self.call(Call::AcceptRecovery { info, segment, from: ProcessId(9) })
    }

    fn manifest(&mut self, since: u64, in_progress_ok: bool) -> Manifest {
        match self.call(Call::EditLogManifest { since: TxId(since), in_progress_ok }) {
            Ok(Answer::Manifest(manifest)) => *manifest,
            other => panic!("{other:?}"),
        }
    }
}

fn in_progress(start: u64, end: u64) -> SegmentState {
    SegmentState { start: TxId(start), end: TxId(end), in_progress: true }
}

fn file(start: u64, edits: u64, in_progress: bool) -> LogFile {
    LogFile { start: TxId(start), edits, in_progress }
}

const DONE: Reply<u64> = Ok(Answer::Done);

#[test]
fn checks_request_epoch_serial_and_commit() {
    let mut harness = Harness::formatted();
    harness.new_epoch(5).unwrap();
    let info = |epoch, serial, committed: Option<u64>| RequestInfo {
        epoch: Epoch(epoch),
        serial,
        committed: committed.map(TxId),
    };
    harness.effects();
    let promised = Epoch(5);
    assert_eq!(
        harness.heartbeat(info(4, 9, Some(9))),
        Err(Refusal::EpochBelowPromise { promised })
    );
    assert_eq!(harness.effects(), [""; 0]); // no state changed
    assert_eq!(harness.heartbeat(info(5, 0, None)), DONE);
    assert_eq!(harness.heartbeat(info(5, 0, None)), Err(Refusal::SerialNotNewer { last: 0 }));
    assert_eq!(harness.heartbeat(info(5, 3, Some(10))), DONE);
    assert_eq!(harness.effects(), ["committed 10"]);
    let stored = TxId(10);
    assert_eq!(harness.heartbeat(info(5, 4, Some(9))), Err(Refusal::CommittedMovedBack { stored }));
    assert_eq!(harness.heartbeat(info(5, 4, None)), Err(Refusal::SerialNotNewer { last: 4 }));
    // A newer epoch is adopted, and serial numbers restart.
    assert_eq!(harness.heartbeat(info(7, 0, None)), DONE);
    assert_eq!(harness.effects(), ["promise 7"]);
    assert_eq!(harness.journal.promised(), Epoch(7));
}

#[test]
fn rejected_batch_still_advances_serial_and_commit() {
    let mut harness = Harness::writing(1, 2);
    let info = RequestInfo { epoch: Epoch(1), serial: 50, committed: Some(TxId(2)) };
    assert_eq!(harness.journal_as(info, 1, 9, 1), Err(Refusal::OutOfOrder { expected: TxId(3) }));
    assert_eq!(harness.effects(), ["committed 2"]);
    assert_eq!(harness.heartbeat(info), Err(Refusal::SerialNotNewer { last: 50 }));
}

#[test]
fn unformatted_journal_rejects_most_calls() {
    let mut harness = Harness::from_stored(Stored::default());
    let info = harness.info(1);
    let [txid, segment, start, min, since, end] = [TxId(1); 6];
    let from = ProcessId(9);
    let refused = [
        Call::JournalState,
        Call::NewEpoch { namespace: NAMESPACE, epoch: Epoch(1) },
        Call::StartLogSegment { info, txid },
        Call::Journal { info, segment, first: txid, edits: Arc::from([]), bytes: 0 },
        Call::FinalizeLogSegment { info, start, end },
        Call::PrepareRecovery { info, segment },
        Call::AcceptRecovery { info, segment: in_progress(1, 1), from },
        Call::PurgeLogsOlderThan { info, min },
        Call::EditLogManifest { since, in_progress_ok: true },
    ];
    for call in refused {
        assert_eq!(harness.call(call), Err(Refusal::NotFormatted));
    }
    assert_eq!(harness.heartbeat(info), DONE);
    assert_eq!(
        harness.call(Call::JournaledEdits { since, max: 1 }),
        Ok(Answer::Edits { edits: vec![] })
    );
    assert_eq!(harness.call(Call::IsFormatted), Ok(Answer::Formatted(false)));
    assert_eq!(harness.call(Call::Format { namespace: NAMESPACE }), DONE);
    assert_eq!(harness.call(Call::JournalState), Ok(Answer::State { promised: Epoch::NONE }));
    assert_eq!(harness.call(Call::Format { namespace: 78 }), Err(Refusal::AlreadyFormatted));
    let foreign = Call::NewEpoch { namespace: 78, epoch: Epoch(1) };
    assert_eq!(harness.call(foreign), Err(Refusal::WrongNamespace));
}

#[test]
fn format_forgets_promises_in_memory_too() {
    let mut harness = Harness::writing(5, 1);
    assert_eq!(harness.call(Call::Format { namespace: NAMESPACE }), DONE); // HDFS-3884
    assert_eq!(harness.call(Call::JournalState), Ok(Answer::State { promised: Epoch::NONE }));
    assert_eq!(harness.new_epoch(1), Ok(Answer::Epoch { last_segment: None }));
}

#[test]
fn new_epoch_persists_promise_before_scan() {
    let mut harness = Harness::writing(1, 2);
    harness.finalize(1, 1, 2).unwrap();
    harness.start(1, 3).unwrap(); // opened, never written
    harness.effects();
    let promised = Epoch(1);
    assert_eq!(harness.new_epoch(1), Err(Refusal::EpochNotNewer { promised }));
    assert_eq!(harness.new_epoch(2), Ok(Answer::Epoch { last_segment: Some(TxId(1)) }));
    assert_eq!(harness.effects(), ["promise 2", "scan 0", "aside 3", "scan 2"]);
    assert_eq!(harness.journal.open(), None); // closed, not finalized
    let promised = Epoch(2);
    assert_eq!(harness.journal(1, 3, 3, 1), Err(Refusal::EpochBelowPromise { promised }));
}

#[test]
fn failed_promise_write_does_not_fence() {
    let mut harness = Harness::writing(1, 1);
    let mut out = Outbox::default();
    let call = Call::NewEpoch { namespace: NAMESPACE, epoch: Epoch(2) };
    harness.journal.step(Input::Called(call), &mut out);
    harness.journal.step(Input::Stored { ok: false }, &mut out);
    assert_eq!(out.effects, [Effect::Promise(Epoch(2)), Effect::Answer(Err(Refusal::DiskFailed))]);
    assert_eq!(harness.journal(1, 1, 2, 1), DONE); // the old writer is not fenced
}

#[test]
fn start_log_segment() {
    let mut harness = Harness::formatted();
    harness.new_epoch(1).unwrap();
    harness.effects();
    assert_eq!(harness.start(1, 1), DONE);
    assert_eq!(harness.effects(), ["writer 1", "create 1"]);
    assert_eq!(harness.journal.open(), Some(Open { start: TxId(1), next: TxId(1) }));
    // needs exactly one edit
    assert_eq!(harness.start(1, 1), Err(Refusal::SegmentHasEdits));
    // the segment was aborted
    assert_eq!(harness.journal(1, 1, 1, 1), Err(Refusal::NoSegmentOpen));
    assert_eq!(harness.new_epoch(2), Ok(Answer::Epoch { last_segment: None }));
    assert_eq!(harness.start(2, 1), DONE);
    harness.journal(2, 1, 1, 1).unwrap();
    harness.effects();
    assert_eq!(harness.start(2, 1), DONE); // one edit: the writer died right after the start
    assert_eq!(harness.effects(), ["scan 1", "create 1"]);
    harness.journal(2, 1, 1, 2).unwrap();
    assert_eq!(harness.start(2, 1), Err(Refusal::SegmentHasEdits));
    harness.finalize(2, 1, 2).unwrap();
    assert_eq!(harness.start(2, 1), Err(Refusal::SegmentFinalized));
    assert_eq!(harness.start(2, 3), DONE);
}

#[test]
fn start_drops_an_older_decision_about_the_segment() {
    let accepted = Accepted { epoch: Epoch(1), segment: in_progress(1, 1) };
    let mut harness = Harness::from_stored(Stored {
        namespace: Some(NAMESPACE),
        promised: Epoch(2),
        segments: vec![file(1, 1, true)],
        accepted: vec![(TxId(1), accepted)],
        ..Stored::default()
    });
    harness.effects();
    assert_eq!(harness.start(2, 1), DONE);
    assert_eq!(harness.effects(), ["scan 1", "writer 2", "forget 1", "create 1"]);
}

#[test]
fn checks_batches_in_upstream_order() {
    let mut harness = Harness::writing(1, 0);
    let info = harness.info(2); // promised, but it never started a segment
    let writer = Epoch(1);
    assert_eq!(harness.journal_as(info, 1, 1, 1), Err(Refusal::NotTheCurrentWriter { writer }));
    assert_eq!(harness.effects(), ["promise 2"]);

    let mut harness = Harness::writing(1, 0);
    assert_eq!(harness.journal(1, 1, 1, 2), DONE);
    assert_eq!(harness.effects(), ["append 1+2", "sync 1"]);
    assert_eq!(harness.journal(1, 9, 3, 0), DONE); // an empty batch skips the segment checks
    let expected = TxId(3);
    assert_eq!(harness.journal(1, 1, 4, 1), Err(Refusal::OutOfOrder { expected }));
    assert_eq!(harness.journal(1, 1, 2, 1), Err(Refusal::OutOfOrder { expected }));
    assert_eq!(harness.journal(1, 1, 3, 1), DONE); // the segment stayed open
    let open = TxId(1);
    assert_eq!(harness.journal(1, 4, 4, 1), Err(Refusal::WrongSegment { open }));
    assert_eq!(harness.journal(1, 1, 4, 1), Err(Refusal::NoSegmentOpen)); // now aborted
}

#[test]
fn lagging_journal_skips_fsync() {
    let mut harness = Harness::writing(1, 1);
    let info = RequestInfo { epoch: Epoch(1), serial: 10, committed: Some(TxId(3)) };
    assert_eq!(harness.journal_as(info, 1, 2, 2), DONE);
    assert_eq!(harness.effects(), ["committed 3", "append 2+2"]);
    let info = RequestInfo { serial: 11, ..info };
    assert_eq!(harness.journal_as(info, 1, 4, 1), DONE);
    assert_eq!(harness.effects(), ["committed 3", "append 4+1", "sync 1"]);
    assert_eq!(harness.journal.highest(), TxId(4));
}

#[test]
fn failed_sync_does_not_advance_highest_txid() {
    let mut harness = Harness::writing(1, 1);
    let mut out = Outbox::default();
    let info = harness.info(1);
    let edits: Arc<[u64]> = Arc::from([2]);
    let call = Call::Journal { info, segment: TxId(1), first: TxId(2), edits, bytes: 10 };
    harness.journal.step(Input::Called(call), &mut out);
    harness.journal.step(Input::Stored { ok: false }, &mut out);
    assert_eq!(out.effects.last(), Some(&Effect::Answer(Err(Refusal::DiskFailed))));
    assert_eq!(harness.journal.highest(), TxId(1));
    // The batch may still be in the file, where recovery can find it.
    harness.new_epoch(2).unwrap();
    assert_eq!(harness.prepare(2, 1).segment, Some(in_progress(1, 2)));
}

#[test]
fn finalize_checks_segment_end() {
    let mut harness = Harness::writing(1, 3);
    assert_eq!(harness.finalize(1, 1, 3), DONE);
    assert_eq!(harness.effects(), ["finalize 1-3"]); // the open segment needs no scan
    assert_eq!(harness.finalize(1, 1, 3), DONE); // idempotent
    assert_eq!(harness.finalize(1, 1, 4), Err(Refusal::FinalizedOtherwise { end: TxId(3) }));
    assert_eq!(harness.finalize(1, 4, 4), Err(Refusal::NoSuchSegment));

    let mut open = Harness::writing(1, 2);
    let written = Some(TxId(2));
    assert_eq!(open.finalize(1, 1, 3), Err(Refusal::WrongEnd { written }));
    assert_eq!(open.effects(), [""; 0]); // no scan
    assert_eq!(open.journal.open(), None); // closed now
    assert_eq!(open.finalize(1, 1, 2), DONE);
    assert_eq!(open.effects(), ["scan 2", "finalize 1-2"]);

    let mut left = Harness::writing(1, 2);
    left.new_epoch(2).unwrap();
    assert_eq!(left.finalize(2, 1, 3), Err(Refusal::WrongEnd { written }));
    assert_eq!(left.finalize(2, 1, 2), DONE);
}

#[test]
fn finalize_drops_the_decision() {
    let mut harness = Harness::writing(1, 2);
    harness.new_epoch(2).unwrap();
    harness.prepare(2, 1);
    harness.accept(2, 1, 2).unwrap();
    harness.effects();
    assert_eq!(harness.finalize(2, 1, 2), DONE);
    assert_eq!(harness.effects(), ["scan 2", "finalize 1-2", "forget 1"]);
    let prepared = harness.prepare(2, 1);
    assert_eq!(prepared.accepted_in, None);
    assert_eq!(prepared.segment, Some(SegmentState { in_progress: false, ..in_progress(1, 2) }));
}

#[test]
fn prepare_reports_segment_and_accepted_epoch() {
    let mut harness = Harness::writing(1, 2);
    let info = RequestInfo { epoch: Epoch(1), serial: 99, committed: Some(TxId(1)) };
    harness.heartbeat(info).unwrap();
    harness.new_epoch(2).unwrap();
    harness.effects();
    let expected = Prepared {
        segment: Some(in_progress(1, 2)),
        accepted_in: None,
        last_writer: Epoch(1),
        committed: Some(TxId(1)),
    };
    assert_eq!(harness.prepare(2, 1), expected);
    assert_eq!(harness.effects(), ["scan 2"]);
    assert_eq!(harness.prepare(2, 7).segment, None);
    harness.accept(2, 1, 2).unwrap();
    let accepted_in = Some(Epoch(2));
    assert_eq!(harness.prepare(3, 1), Prepared { accepted_in, ..expected });
}

#[test]
fn prepare_moves_an_empty_file_aside() {
    let mut harness = Harness::writing(1, 0);
    let prepared = harness.prepare(2, 1); // missed newEpoch
    assert_eq!((prepared.segment, prepared.last_writer), (None, Epoch(1)));
    assert_eq!(harness.effects(), ["promise 2", "scan 0", "aside 1"]);
    assert_eq!(harness.journal(2, 1, 1, 1), Err(Refusal::NotTheCurrentWriter { writer: Epoch(1) }));
}

#[test]
fn prepare_rolls_a_half_done_accept_forward() {
    let mut harness = Harness::from_stored(Stored {
        namespace: Some(NAMESPACE),
        promised: Epoch(3),
        writer: Epoch(1),
        segments: vec![file(1, 2, true)],
        accepted: vec![(TxId(1), Accepted { epoch: Epoch(3), segment: in_progress(1, 5) })],
        downloads: vec![(TxId(1), Epoch(2), 4), (TxId(1), Epoch(3), 5)],
        ..Stored::default()
    });
    harness.effects();
    let prepared = harness.prepare(4, 1);
    assert_eq!(harness.effects(), ["promise 4", "take 1@3", "scan 5"]);
    assert_eq!((prepared.segment, prepared.accepted_in), (Some(in_progress(1, 5)), Some(Epoch(3))));
}

#[test]
fn accept_downloads_only_if_length_differs() {
    let mut harness = Harness::writing(1, 2);
    assert_eq!(harness.accept(2, 1, 0), Err(Refusal::BadSegment));
    assert_eq!(harness.accept(2, 0, 1), Err(Refusal::BadSegment));
    harness.effects();
    assert_eq!(harness.accept(2, 1, 2), DONE); // same length: not even the content is compared
    assert_eq!(harness.effects(), ["scan 2", "accept 1-2"]);

    harness.download = Some(4);
    assert_eq!(harness.accept(2, 1, 4), DONE); // longer
    assert_eq!(harness.effects(), ["scan 2", "download 1-4", "accept 1-4", "take 1@2"]);
    assert_eq!(harness.journal.highest(), TxId(4));
    harness.download = Some(1);
    assert_eq!(harness.accept(3, 1, 1), DONE); // shorter
    assert_eq!(harness.journal.highest(), TxId(1));
    assert_eq!(harness.finalize(3, 1, 1), DONE);
    assert_eq!(harness.accept(3, 1, 2), Err(Refusal::OverFinalized { end: TxId(1) }));
    assert_eq!(harness.accept(3, 1, 1), DONE); // idempotent
}

#[test]
fn accept_never_drops_a_committed_edit_nor_a_newer_decision() {
    let mut harness = Harness::writing(1, 3);
    let info = RequestInfo { epoch: Epoch(1), serial: 99, committed: Some(TxId(3)) };
    harness.heartbeat(info).unwrap();
    harness.new_epoch(2).unwrap();
    let committed = TxId(3);
    assert_eq!(harness.accept(2, 1, 2), Err(Refusal::WouldDropCommitted { committed }));

    let mut decided = Harness::from_stored(Stored {
        namespace: Some(NAMESPACE),
        promised: Epoch(1),
        accepted: vec![(TxId(1), Accepted { epoch: Epoch(5), segment: in_progress(1, 1) })],
        ..Stored::default()
    });
    assert_eq!(decided.accept(2, 1, 2), Err(Refusal::AcceptedByNewer { epoch: Epoch(5) }));
}

#[test]
fn failed_download_only_closes_open_segment() {
    let mut harness = Harness::writing(1, 2); // missed newEpoch and prepare (HDFS-3914)
    harness.download = None;
    assert_eq!(harness.accept(2, 1, 3), Err(Refusal::DownloadFailed));
    assert_eq!(harness.effects(), ["promise 2", "scan 2", "download 1-3"]);
    assert_eq!(harness.journal.open(), None);
    assert_eq!(harness.prepare(2, 1).segment, Some(in_progress(1, 2)));
    assert_eq!(harness.prepare(2, 1).accepted_in, None);
}

#[test]
fn journaled_edits_reports_lag_by_release() {
    let mut harness = Harness::writing(1, 3);
    let fetch = |harness: &mut Harness, since| {
        harness.call(Call::JournaledEdits { since: TxId(since), max: 2 })
    };
    let edits = |edits: &[u64]| Ok(Answer::Edits { edits: edits.to_vec() });
    assert_eq!(fetch(&mut harness, 1), edits(&[1, 2]));
    assert_eq!(fetch(&mut harness, 4), edits(&[]));
    let highest = TxId(3);
    assert_eq!(fetch(&mut harness, 5), Err(Refusal::NewerTxnId { highest })); // 3.4.1
    harness.journal.settings.rules.admits_lag = false;
    assert_eq!(fetch(&mut harness, 5), edits(&[])); // 3.3.6: HDFS-16659
    harness.journal.cache = None;
    assert_eq!(fetch(&mut harness, 1), Err(Refusal::CacheDisabled));
}

#[test]
fn journal_restart_recovers_without_open_segment() {
    let mut harness = Harness::from_stored(Stored {
        namespace: Some(NAMESPACE),
        promised: Epoch(3),
        writer: Epoch(2),
        committed: Some(TxId(4)),
        segments: vec![file(1, 3, false), file(4, 2, true), file(6, 0, true)],
        ..Stored::default()
    });
    assert_eq!(harness.effects(), ["scan 0", "aside 6", "scan 2"]);
    assert_eq!(harness.journal.highest(), TxId(5));
    // The writer of epoch 3 continues. Its serial number is forgotten and its segment is closed.
    let info = RequestInfo { epoch: Epoch(3), serial: 0, committed: None };
    assert_eq!(harness.heartbeat(info), DONE);
    assert_eq!(harness.journal(2, 4, 6, 1), Err(Refusal::EpochBelowPromise { promised: Epoch(3) }));
    assert_eq!(harness.start(3, 6), DONE);
}
