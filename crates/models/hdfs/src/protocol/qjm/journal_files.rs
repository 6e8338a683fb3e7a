//! A journal's read and maintenance operations: manifests, cached edits, synced segments, purge and
//! format.
//!
//! Follows Hadoop 3.4.1 `qjournal/server/Journal.java`; see docs/systems/hdfs-journal.md.

use hadr_core::collections::OrdSet;
use hadr_core::mutation;
use hadr_core::protocol::Sink;

use super::journal::{Continuation, Effect, Journal, answer, refuse};
use super::segments::LogFile;
use super::{Answer, Epoch, Manifest, Refusal, TxId};

impl<E: Clone> Journal<E> {
    /// `purgeLogsOlderThan`. In-progress files left by a restart or a disconnected writer count as
    /// stale and are moved aside, even if they hold acknowledged edits.
    #[cold]
    pub(super) fn on_purge(&mut self, min: TxId, out: &mut impl Sink<Effect<E>>) {
        let files: Vec<LogFile> = self.segments.iter().collect();
        for file in files {
            let is_old = match file.in_progress || mutation!("actions/purge-by-first-txid") {
                true => file.start < min,
                false => file.last().is_none_or(|last| last < min),
            };
            if is_old {
                if file.in_progress {
                    self.segments.drop_in_progress(file.start);
                } else {
                    self.segments.drop_finalized(file.start);
                }
                out.ask(Effect::Purge(file));
            } else if mutation!(
                "journalnode/keep-stale-segment",
                file.in_progress && self.current != Some(file.start),
                false
            ) && !(self.settings.rules.purge_spares_edits && 0 < file.edits)
            {
                self.move_aside(file.start, out);
            }
        }
        let downloads: OrdSet<(TxId, Epoch)> = self.downloads.keys().copied().collect();
        for (start, epoch) in downloads.into_iter().filter(|(start, _)| *start < min) {
            self.downloads.remove(&(start, epoch));
            out.ask(Effect::PurgeDownload { start, epoch });
        }
        let decisions: Vec<TxId> = self.accepted.range(..min).map(|(start, _)| *start).collect();
        for start in decisions {
            self.forget_accepted(start, out);
        }
        answer(Answer::Done, out);
    }

    /// `format`. Fails if the journal holds another namespace.
    #[cold]
    pub(super) fn on_format(&mut self, namespace: u64, out: &mut impl Sink<Effect<E>>) {
        if self.namespace.is_some_and(|existing| existing != namespace) {
            return refuse(Refusal::AlreadyFormatted, out);
        }
        self.waiting = Some(Continuation::Formatting { namespace });
        out.ask(Effect::Format { namespace });
    }

    /// `getEditLogManifest`: each file in progress is scanned for its end.
    #[cold]
    pub(super) fn manifest(
        &self,
        since: TxId,
        in_progress_ok: bool,
        out: &mut impl Sink<Effect<E>>,
    ) -> Result<Manifest, Refusal> {
        for file in self.segments.iter().filter(|file| in_progress_ok && file.in_progress) {
            out.ask(Effect::Scan { edits: file.edits });
        }
        let supersedes = in_progress_ok && self.settings.rules.later_file_supersedes;
        // An abandoned file would overlap its successors and fail the call (HDFS-16645). With one
        // other JournalNode down, no reader could then get past it.
        let effective = supersedes.then(|| self.segments.effective_from(since).without_abandoned());
        let files = effective.as_ref().unwrap_or(&self.segments);
        let segments = files.manifest(since, in_progress_ok, self.highest)?;
        Ok(Manifest { segments, committed: self.committed })
    }

    /// `getJournaledEdits`.
    pub(super) fn journaled_edits(&self, since: TxId, max: u64) -> Result<Vec<E>, Refusal> {
        let Some(cache) = &self.cache else { return Err(Refusal::CacheDisabled) };
        let next = self.highest.plus(1);
        if since == next || (next < since && !self.settings.rules.admits_lag) {
            return Ok(Vec::new());
        }
        if next < since {
            return Err(Refusal::NewerTxnId { highest: self.highest });
        }
        if self.settings.rules.cache_ends_with_log && self.segments.ended_before(self.highest) {
            return Err(Refusal::CacheMiss); // it holds edits that a recovery has dropped
        }
        cache.retrieve(since, max)
    }

    /// `moveTmpSegmentToCurrent`: adds the syncer's download if all its edits are known to be
    /// committed. Returns whether it was added.
    pub fn take_synced(&mut self, start: TxId, end: TxId) -> bool {
        let taken = self.committed.is_some_and(|committed| end <= committed);
        if taken {
            let edits = start.through(end);
            self.segments.put(LogFile { start, edits, in_progress: false });
            if self.settings.rules.whole_counts_alone {
                self.open = self.open.filter(|open| open.start != start);
                self.segments.drop_superseded_in_progress();
            }
        }
        taken
    }
}
