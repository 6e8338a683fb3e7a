//! Journal recovery: the calls by which a new writer takes a journal over.
//!
//! Here: newEpoch, prepareRecovery and acceptRecovery, with its one point of commitment.
//! Never here: which copy wins (the writer decides), the transfer itself.
//! Modelled on: Hadoop `qjournal/server/Journal.java` (3.4.1) — docs/systems/hdfs-journal.md.

use super::journal::{Accepted, Ask, Journal, Waiting, answer, refuse};
use super::segments::LogFile;
use super::{Answer, Epoch, Prepared, Refusal, SegmentState, TxId};
use crate::engine::id::ProcessId;
use crate::protocols::Sink;

impl<E: Clone> Journal<E> {
    /// `newEpoch`.
    pub(super) fn on_new_epoch(
        &mut self,
        namespace: u64,
        epoch: Epoch,
        out: &mut impl Sink<Ask<E>>,
    ) {
        if !self.settings.rules.empty_abstains {
            self.namespace.get_or_insert(namespace);
        }
        if self.namespace != Some(namespace) {
            return refuse(Refusal::WrongNamespace, out);
        }
        if epoch <= self.promised {
            return refuse(Refusal::EpochNotNewer { promised: self.promised }, out);
        }
        self.waiting = Some(Waiting::NewEpoch { epoch });
        out.ask(Ask::Promise(epoch));
    }

    /// The promise is on disk: close what the old writer had open and say where it wrote last.
    pub(super) fn after_new_epoch(&mut self, out: &mut impl Sink<Ask<E>>) {
        self.open = None;
        match self.scan_for_latest(out) {
            Ok(latest) => {
                answer(Answer::Epoch { last_segment: latest.map(|file| file.start) }, out);
            }
            Err(refusal) => refuse(refusal, out),
        }
    }

    /// `scanStorageForLatestEdits`: the last file that holds an edit; empty ones are moved aside.
    pub(super) fn scan_for_latest(
        &mut self,
        out: &mut impl Sink<Ask<E>>,
    ) -> Result<Option<LogFile>, Refusal> {
        while let Some(latest) = self.segments.latest() {
            out.ask(Ask::Scan { edits: latest.edits });
            if 0 < latest.edits || !latest.in_progress {
                return Ok(Some(latest));
            }
            if !self.settings.rules.empty_is_none {
                return Err(Refusal::HeaderCorrupt);
            }
            self.move_aside(latest.start, out);
        }
        Ok(None)
    }

    pub(super) fn move_aside(&mut self, start: TxId, out: &mut impl Sink<Ask<E>>) {
        self.segments.drop_in_progress(start);
        out.ask(Ask::MoveAside(start));
    }

    /// `getSegmentInfo`.
    fn segment_info(
        &mut self,
        start: TxId,
        out: &mut impl Sink<Ask<E>>,
    ) -> Result<Option<SegmentState>, Refusal> {
        let Some(file) = self.segments.at(start)? else { return Ok(None) };
        if file.in_progress {
            out.ask(Ask::Scan { edits: file.edits });
            if file.edits == 0 {
                self.move_aside(start, out);
            }
        }
        Ok(file.state())
    }

    /// `prepareRecovery`.
    pub(super) fn on_prepare(&mut self, segment: TxId, out: &mut impl Sink<Ask<E>>) {
        self.open = None;
        let accepted = self.accepted.get(&segment).copied();
        self.complete_half_done_accept(segment, accepted, out);

        let on_disk = match self.segment_info(segment, out) {
            Ok(on_disk) => on_disk,
            Err(refusal) => return refuse(refusal, out),
        };
        let finalized = on_disk.is_some_and(|state| !state.in_progress);
        let accepted = accepted.filter(|_| !finalized);
        let prepared = Prepared {
            segment: accepted.map_or(on_disk, |accepted| Some(accepted.segment)),
            accepted_in: accepted.map(|accepted| accepted.epoch),
            last_writer: self.writer,
            committed: self.committed,
        };
        answer(Answer::Prepared(Box::new(prepared)), out);
    }

    /// The node died between decision and rename: the decision stands, so rename now.
    fn complete_half_done_accept(
        &mut self,
        start: TxId,
        accepted: Option<Accepted>,
        out: &mut impl Sink<Ask<E>>,
    ) {
        let Some(Accepted { epoch, .. }) = accepted else { return };
        // The syncer may have fetched the whole meanwhile; upstream puts the half beside it.
        if self.settings.rules.whole_counts_alone && self.segments.finalized_at(start).is_some() {
            return;
        }
        if let Some(edits) = self.downloads.remove(&(start, epoch)) {
            self.segments.put(LogFile { start, edits, in_progress: true });
            out.ask(Ask::TakeDownload { start, epoch });
        }
    }

    /// `acceptRecovery`.
    pub(super) fn on_accept(
        &mut self,
        accepted: Accepted,
        from: ProcessId,
        out: &mut impl Sink<Ask<E>>,
    ) {
        if self.settings.rules.accept_closes_segment {
            self.open = None;
        }
        let Accepted { epoch, segment } = accepted;
        if segment.start == TxId(0) || segment.end < segment.start {
            return refuse(Refusal::BadSegment, out);
        }
        if let Some(newer) = self.accepted.get(&segment.start).filter(|old| epoch < old.epoch) {
            return refuse(Refusal::AcceptedByNewer { epoch: newer.epoch }, out);
        }
        let on_disk = match self.segment_info(segment.start, out) {
            Ok(on_disk) => on_disk,
            Err(refusal) => return refuse(refusal, out),
        };

        match on_disk {
            Some(current) if current.end == segment.end => {
                // The length is compared, not the content.
                return match current.in_progress {
                    true => self.keep(accepted, out),
                    false => self.decide(accepted, None, out),
                };
            }
            Some(current) => {
                if let Err(refusal) = self.admit_replacement(&current, &segment) {
                    return refuse(refusal, out);
                }
                if current.contains(self.highest) {
                    self.highest = segment.end;
                }
            }
            None => self.highest = self.highest.max(segment.end),
        }
        self.waiting = Some(Waiting::Downloading { accepted });
        out.ask(Ask::Download { from, segment, epoch });
    }

    /// The copy that is here will do. Upstream does not ask whether its last sync has failed.
    fn keep(&mut self, accepted: Accepted, out: &mut impl Sink<Ask<E>>) {
        let (rules, SegmentState { start, end, .. }) = (&self.settings.rules, accepted.segment);
        let is_owed = self.unsynced.contains(&start) && (rules.needs_sync)(end, self.committed);
        if rules.accept_syncs && is_owed {
            self.waiting = Some(Waiting::SyncingAgain(accepted));
            return out.ask(Ask::Sync(start));
        }
        self.decide(accepted, None, out);
    }

    fn admit_replacement(
        &self,
        current: &SegmentState,
        wanted: &SegmentState,
    ) -> Result<(), Refusal> {
        let dropped = |txid: &TxId| current.contains(*txid) && !wanted.contains(*txid);
        if let Some(committed) = self.committed.filter(dropped) {
            return Err(Refusal::WouldDropCommitted { committed });
        }
        if !current.in_progress {
            return Err(Refusal::OverFinalized { end: current.end });
        }
        Ok(())
    }

    /// The copy lies beside the log, or did not come.
    pub(super) fn on_downloaded(
        &mut self,
        accepted: Accepted,
        edits: Option<u64>,
        out: &mut impl Sink<Ask<E>>,
    ) {
        let Some(edits) = edits else { return refuse(Refusal::DownloadFailed, out) };
        self.downloads.insert((accepted.segment.start, accepted.epoch), edits);
        self.decide(accepted, Some(edits), out);
    }

    /// `persistPaxosData`.
    pub(super) fn decide(
        &mut self,
        accepted: Accepted,
        downloaded: Option<u64>,
        out: &mut impl Sink<Ask<E>>,
    ) {
        let has_directory = !self.is_copied || self.settings.rules.makes_paxos_directory;
        if !has_directory {
            return refuse(Refusal::DiskFailed, out);
        }
        self.waiting = Some(Waiting::Accepting { accepted, downloaded });
        out.ask(Ask::Accept(accepted));
    }

    /// The decision is on disk: it is taken, whatever happens to this node.
    pub(super) fn after_accept(
        &mut self,
        accepted: Accepted,
        downloaded: Option<u64>,
        out: &mut impl Sink<Ask<E>>,
    ) {
        let Accepted { epoch, segment } = accepted;
        let start = segment.start;
        self.accepted.insert(start, accepted);
        if let Some(edits) = downloaded {
            let is_open = self.open.is_some_and(|open| open.start == start);
            out.invariant("model/qjm-replaces-no-open-file", !is_open);
            self.downloads.remove(&(start, epoch));
            self.segments.put(LogFile { start, edits, in_progress: true });
            out.ask(Ask::TakeDownload { start, epoch });
        }
        answer(Answer::Done, out);
    }
}
