//! A journal's side of segment recovery: newEpoch, prepareRecovery and acceptRecovery.
//!
//! Follows Hadoop 3.4.1 `qjournal/server/Journal.java`; see docs/systems/hdfs-journal.md.

use hadr_core::engine::id::ProcessId;
use hadr_core::protocol::Sink;

use super::journal::{Accepted, Continuation, Effect, Journal, answer, refuse};
use super::segments::LogFile;
use super::{Answer, Epoch, Prepared, Refusal, SegmentState, TxId};
use crate::invariants;

impl<E: Clone> Journal<E> {
    /// `newEpoch`.
    pub(super) fn on_new_epoch(
        &mut self,
        namespace: u64,
        epoch: Epoch,
        out: &mut impl Sink<Effect<E>>,
    ) {
        if !self.settings.rules.empty_abstains {
            self.namespace.get_or_insert(namespace);
        }
        if self.namespace != Some(namespace) {
            return refuse(Refusal::WrongNamespace, out);
        }
        if epoch <= self.promised {
            hadr_core::log_reason!(
                "refused: epoch {} is not above the promised epoch {}",
                epoch.0,
                self.promised.0
            );
            return refuse(Refusal::EpochNotNewer { promised: self.promised }, out);
        }
        self.waiting = Some(Continuation::NewEpoch { epoch });
        out.ask(Effect::Promise(epoch));
    }

    /// Once the promise is durable, closes the old writer's segment and responds with the latest
    /// segment.
    pub(super) fn after_new_epoch(&mut self, out: &mut impl Sink<Effect<E>>) {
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
        out: &mut impl Sink<Effect<E>>,
    ) -> Result<Option<LogFile>, Refusal> {
        while let Some(latest) = self.segments.latest() {
            out.ask(Effect::Scan { edits: latest.edits });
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

    pub(super) fn move_aside(&mut self, start: TxId, out: &mut impl Sink<Effect<E>>) {
        self.segments.drop_in_progress(start);
        out.ask(Effect::MoveAside(start));
    }

    /// `getSegmentInfo`.
    fn segment_info(
        &mut self,
        start: TxId,
        out: &mut impl Sink<Effect<E>>,
    ) -> Result<Option<SegmentState>, Refusal> {
        let Some(file) = self.segments.at(start)? else { return Ok(None) };
        if file.in_progress {
            out.ask(Effect::Scan { edits: file.edits });
            if file.edits == 0 {
                self.move_aside(start, out);
            }
        }
        Ok(file.state())
    }

    /// `prepareRecovery`.
    pub(super) fn on_prepare(&mut self, segment: TxId, out: &mut impl Sink<Effect<E>>) {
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

    /// Finishes an acceptRecovery that crashed between persisting the decision and renaming the
    /// download.
    fn complete_half_done_accept(
        &mut self,
        start: TxId,
        accepted: Option<Accepted>,
        out: &mut impl Sink<Effect<E>>,
    ) {
        let Some(Accepted { epoch, .. }) = accepted else { return };
        // The syncer may have fetched the finalised segment meanwhile. Upstream still puts the
        // in-progress file beside it.
        if self.settings.rules.whole_counts_alone && self.segments.finalized_at(start).is_some() {
            return;
        }
        if let Some(edits) = self.downloads.remove(&(start, epoch)) {
            self.segments.put(LogFile { start, edits, in_progress: true });
            out.ask(Effect::TakeDownload { start, epoch });
        }
    }

    /// `acceptRecovery`.
    pub(super) fn on_accept(
        &mut self,
        accepted: Accepted,
        from: ProcessId,
        out: &mut impl Sink<Effect<E>>,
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
                    true => self.accept_local_segment(accepted, out),
                    false => self.persist_paxos_data(accepted, None, out),
                };
            }
            Some(current) => {
                if let Err(refusal) = self.check_replacement(&current, &segment) {
                    return refuse(refusal, out);
                }
                if current.contains(self.highest) {
                    self.highest = segment.end;
                }
            }
            None => self.highest = self.highest.max(segment.end),
        }
        self.waiting = Some(Continuation::Downloading { accepted });
        out.ask(Effect::Download { from, segment, epoch });
    }

    /// Accepts the local segment without a download. Upstream does not check whether its last sync
    /// failed.
    fn accept_local_segment(&mut self, accepted: Accepted, out: &mut impl Sink<Effect<E>>) {
        let (rules, SegmentState { start, end, .. }) = (&self.settings.rules, accepted.segment);
        let needs_sync = self.unsynced.contains(&start) && (rules.needs_sync)(end, self.committed);
        if rules.accept_syncs && needs_sync {
            self.waiting = Some(Continuation::SyncingAgain(accepted));
            return out.ask(Effect::Sync(start));
        }
        self.persist_paxos_data(accepted, None, out);
    }

    fn check_replacement(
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

    /// Continues acceptRecovery after the download has succeeded or failed.
    pub(super) fn on_downloaded(
        &mut self,
        accepted: Accepted,
        edits: Option<u64>,
        out: &mut impl Sink<Effect<E>>,
    ) {
        let Some(edits) = edits else { return refuse(Refusal::DownloadFailed, out) };
        self.downloads.insert((accepted.segment.start, accepted.epoch), edits);
        self.persist_paxos_data(accepted, Some(edits), out);
    }

    /// `persistPaxosData`.
    pub(super) fn persist_paxos_data(
        &mut self,
        accepted: Accepted,
        downloaded: Option<u64>,
        out: &mut impl Sink<Effect<E>>,
    ) {
        let has_directory = !self.is_copied || self.settings.rules.makes_paxos_directory;
        if !has_directory {
            return refuse(Refusal::DiskFailed, out);
        }
        self.waiting = Some(Continuation::Accepting { accepted, downloaded });
        out.ask(Effect::Accept(accepted));
    }

    /// Installs the download once the decision is durable, which is the commit point of
    /// acceptRecovery.
    pub(super) fn after_accept(
        &mut self,
        accepted: Accepted,
        downloaded: Option<u64>,
        out: &mut impl Sink<Effect<E>>,
    ) {
        let Accepted { epoch, segment } = accepted;
        let start = segment.start;
        self.accepted.insert(start, accepted);
        if let Some(edits) = downloaded {
            let is_open = self.open.is_some_and(|open| open.start == start);
            out.invariant(invariants::QJM_REPLACES_NO_OPEN_FILE, !is_open);
            self.downloads.remove(&(start, epoch));
            self.segments.put(LogFile { start, edits, in_progress: true });
            out.ask(Effect::TakeDownload { start, epoch });
        }
        answer(Answer::Done, out);
    }
}
