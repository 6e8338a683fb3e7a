//! The index of one journal's log files and their lengths.
//!
//! Follows Hadoop 3.4.1 `FileJournalManager.java` and `qjournal/server/JNStorage.java`. Corrupt
//! headers are not modelled, and a file ends at its last complete edit.

use hadr_core::collections::OrdMap;
use hadr_core::mutation;

use super::{Refusal, SegmentState, TxId};

/// The edit counts of the files that start at one txid. Upstream can have both, when the syncer
/// downloads a segment beside a leftover file, and then fails to look the segment up.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Files {
    in_progress: Option<u64>,
    finalized: Option<u64>,
}

/// A log file; unlike a [`SegmentState`] it may be empty.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LogFile {
    /// First edit, as in its name.
    pub start: TxId,
    /// How many edits it holds.
    pub edits: u64,
    /// Whether the file is named `edits_inprogress_…`.
    pub in_progress: bool,
}

impl LogFile {
    /// Last edit, if there is any.
    pub fn last(&self) -> Option<TxId> {
        self.start.last_of(self.edits)
    }

    /// As a segment, unless it is empty.
    pub fn state(&self) -> Option<SegmentState> {
        let in_progress = self.in_progress;
        self.last().map(|end| SegmentState { start: self.start, end, in_progress })
    }
}

/// All log files of a journal, by first edit.
#[derive(Clone, Debug, Default)]
pub struct Segments {
    files: OrdMap<TxId, Files>,
}

impl Segments {
    /// Builds the index from the files on disk.
    pub fn found(files: impl IntoIterator<Item = LogFile>) -> Segments {
        let mut segments = Segments::default();
        for file in files {
            segments.put(file);
        }
        segments
    }

    /// Adds a file, replacing any with the same name.
    pub fn put(&mut self, file: LogFile) {
        let files = self.files.entry(file.start).or_default();
        let slot = if file.in_progress { &mut files.in_progress } else { &mut files.finalized };
        *slot = Some(file.edits);
    }

    /// Adds `count` edits to the in-progress file at `start`.
    #[inline]
    pub fn grow(&mut self, start: TxId, count: u64) {
        let files = self.files.entry(start).or_default();
        *files.in_progress.get_or_insert(0) += count;
    }

    /// Removes the in-progress file at `start`.
    pub fn drop_in_progress(&mut self, start: TxId) {
        self.change(start, |files| files.in_progress = None);
    }

    /// Removes the finalised file at `start`.
    pub fn drop_finalized(&mut self, start: TxId) {
        self.change(start, |files| files.finalized = None);
    }

    /// Removes in-progress files that have a finalised file with the same start.
    pub fn drop_superseded_in_progress(&mut self) {
        for files in self.files.values_mut().filter(|files| files.finalized.is_some()) {
            files.in_progress = None;
        }
    }

    fn change(&mut self, start: TxId, update: impl FnOnce(&mut Files)) {
        if let Some(files) = self.files.get_mut(&start) {
            update(files);
            if *files == Files::default() {
                self.files.remove(&start);
            }
        }
    }

    /// Finalises the in-progress file at `start`, ending at `end`.
    pub fn finalize(&mut self, start: TxId, end: TxId) {
        self.drop_in_progress(start);
        self.put(LogFile { start, edits: start.through(end), in_progress: false });
    }

    /// `getLogFile`.
    ///
    /// # Errors
    /// There are two at this start.
    pub fn at(&self, start: TxId) -> Result<Option<LogFile>, Refusal> {
        let files = self.files.get(&start).copied().unwrap_or_default();
        match (files.in_progress, files.finalized) {
            (Some(_), Some(_)) => Err(Refusal::MoreThanOneSegment),
            (Some(edits), None) => Ok(Some(LogFile { start, edits, in_progress: true })),
            (None, Some(edits)) => Ok(Some(LogFile { start, edits, in_progress: false })),
            (None, None) => Ok(None),
        }
    }

    /// `getLogFile` without files in progress.
    pub fn finalized_at(&self, start: TxId) -> Option<LogFile> {
        let edits = self.files.get(&start)?.finalized?;
        Some(LogFile { start, edits, in_progress: false })
    }

    /// Whether there is a finalized file from `start` to `end`.
    pub fn has_finalized(&self, start: TxId, end: TxId) -> bool {
        self.finalized_at(start).is_some_and(|file| file.edits == start.through(end))
    }

    /// The file that sorts last; at one start a finalized file sorts after one in progress.
    pub fn latest(&self) -> Option<LogFile> {
        self.iter().next_back()
    }

    /// Whether the last file is finalized, and does not reach `txid`.
    pub fn ended_before(&self, txid: TxId) -> bool {
        self.latest().is_some_and(|file| !file.in_progress && file.last() < Some(txid))
    }

    /// All files in the order of their names.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = LogFile> {
        self.files.iter().flat_map(|(start, files)| {
            let file =
                |in_progress| move |edits: u64| LogFile { start: *start, edits, in_progress };
            [files.in_progress.map(file(true)), files.finalized.map(file(false))]
                .into_iter()
                .flatten()
        })
    }

    /// The files from the last one that starts at or before `since`. Earlier files are superseded.
    pub fn effective_from(&self, since: TxId) -> Segments {
        let first = self.files.range(..=since).next_back().map_or(since, |(start, _)| *start);
        let files = self.files.range(first..).map(|(start, files)| (*start, *files));
        Segments { files: files.collect() }
    }

    /// Omits in-progress files that precede a later segment. A writer starts a segment only after
    /// finalizing the earlier ones on a majority, so every quorum still lists their edits.
    pub(super) fn without_abandoned(mut self) -> Segments {
        let latest = self.latest().map(|file| file.start);
        let abandoned = self.iter().filter(|file| file.in_progress && Some(file.start) != latest);
        for file in Vec::from_iter(abandoned) {
            self.drop_in_progress(file.start);
        }
        self
    }

    /// `getRemoteEditLogs`. As in getEditLogManifest, the first in-progress file is listed last and
    /// ends at `highest`. In-progress files are not scanned beyond `highest` (`lastReadableTxId`),
    /// except for their first edit.
    ///
    /// # Errors
    /// Two segments overlap. Files that were left open remain beside newer ones until a purge.
    pub fn manifest(
        &self,
        since: TxId,
        in_progress_ok: bool,
        highest: TxId,
    ) -> Result<Vec<SegmentState>, Refusal> {
        let mut in_progress = None;
        let mut listed = Vec::new();
        for file in self.iter() {
            let end = file.last().unwrap_or(TxId(file.start.0.saturating_sub(1)));
            let end = if file.in_progress {
                mutation!(
                    "journalnode/manifest-ignores-highest",
                    end.min(highest.max(file.start)),
                    end
                )
            } else {
                end
            };
            let wanted = since <= file.start || since <= end;
            if !wanted || (file.in_progress && !in_progress_ok) {
                continue;
            }
            if file.in_progress && in_progress.is_none() {
                in_progress =
                    Some(SegmentState { start: file.start, end: highest, in_progress: true });
            } else {
                listed.push(SegmentState { start: file.start, end, in_progress: file.in_progress });
            }
        }
        listed.extend(in_progress);
        match mutation!(
            "journalnode/allow-overlapping-segments",
            listed.is_sorted_by(|before, next| before.end < next.start),
            true
        ) {
            true => Ok(listed),
            false => Err(Refusal::SegmentsOverlap),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn file(start: u64, edits: u64, in_progress: bool) -> LogFile {
        LogFile { start: TxId(start), edits, in_progress }
    }

    #[test]
    fn two_files_at_one_start_are_an_error_until_one_is_purged() {
        let mut segments = Segments::found([file(1, 3, true), file(1, 5, false)]);
        assert_eq!(segments.at(TxId(1)), Err(Refusal::MoreThanOneSegment));
        assert_eq!(segments.latest(), Some(file(1, 5, false)));
        segments.drop_in_progress(TxId(1));
        assert_eq!(segments.at(TxId(1)), Ok(Some(file(1, 5, false))));
        segments.drop_finalized(TxId(1));
        assert_eq!(segments.at(TxId(1)), Ok(None));
        assert_eq!(segments.latest(), None);
    }

    #[test]
    fn a_manifest_starts_with_the_segment_that_holds_the_edit() {
        let segments = Segments::found([file(1, 3, false), file(4, 3, false), file(7, 2, true)]);
        let end = |state: &SegmentState| (state.start.0, state.end.0);
        let ends = |since, ok| -> Vec<_> {
            segments.manifest(TxId(since), ok, TxId(9)).unwrap().iter().map(end).collect()
        };
        assert_eq!(ends(1, false), [(1, 3), (4, 6)]);
        assert_eq!(ends(5, false), [(4, 6)]);
        assert_eq!(ends(5, true), [(4, 6), (7, 9)]); // the highest written edit, not the file's
        assert_eq!(ends(9, true), []);
    }
}
