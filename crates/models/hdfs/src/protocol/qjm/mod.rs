//! Quorum Journal Manager (QJM): an HDFS nameservice's shared edit log, stored on a quorum of
//! journals.
//!
//! This module defines the protocol's types. `journal` is the server, and `writer` and `select` are
//! its clients.
//!
//! Follows Hadoop 3.4.1 and 3.3.6 `qjournal`. See docs/systems/hdfs-journal.md for fidelity notes.

use std::sync::Arc;

use hadr_core::engine::id::ProcessId;

pub mod bugs;
pub mod cache;
pub mod channel;
pub mod journal;
mod journal_files;
mod journal_recovery;
mod journal_types;
pub mod quorum_call;
pub mod recovery;
pub mod segments;
pub mod select;
pub mod writer;

#[cfg(test)]
mod bug_tests;
#[cfg(test)]
mod exhaustive;
#[cfg(test)]
mod journal_tests;

/// A writer's generation number. A higher epoch fences all lower ones.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Epoch(pub u64);

impl Epoch {
    /// Nothing promised, nothing written yet.
    pub const NONE: Epoch = Epoch(0);

    #[must_use]
    pub fn next(self) -> Epoch {
        Epoch(self.0.checked_add(1).expect("epochs exhausted"))
    }
}

/// An edit's transaction id. A new log starts at 1.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct TxId(pub u64);

impl TxId {
    /// The txid `count` edits later.
    #[must_use]
    pub fn plus(self, count: u64) -> TxId {
        TxId(self.0.checked_add(count).expect("transaction ids exhausted"))
    }

    /// The last of `count` edits that begin here; `None` if there are none.
    #[inline]
    pub fn last_of(self, count: u64) -> Option<TxId> {
        count.checked_sub(1).map(|before| self.plus(before))
    }

    /// The number of edits from this txid to `end`, inclusive.
    pub fn through(self, end: TxId) -> u64 {
        (end.0 + 1).saturating_sub(self.0)
    }
}

/// The index of a journal in a writer's or reader's set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct LoggerId(pub u32);

impl LoggerId {
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

/// `SegmentStateProto`: a non-empty range of edits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SegmentState {
    /// First edit.
    pub start: TxId,
    /// Last edit.
    pub end: TxId,
    /// Whether the segment is not yet finalised.
    pub in_progress: bool,
}

impl SegmentState {
    /// Whether `txid` lies in it.
    pub fn contains(&self, txid: TxId) -> bool {
        self.start <= txid && txid <= self.end
    }

    /// How many edits it holds.
    pub fn edits(&self) -> u64 {
        self.start.through(self.end)
    }
}

/// `RequestInfo`: goes with every call of the write side except newEpoch and getJournalState.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RequestInfo {
    /// The writer's epoch.
    pub epoch: Epoch,
    /// `ipcSerialNumber`: counts the requests of one channel, from 0.
    pub serial: u64,
    /// The last edit that the writer knows a quorum has.
    pub committed: Option<TxId>,
}

/// A request to a journal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Call<E> {
    /// `getJournalState`.
    JournalState,
    /// `newEpoch`.
    NewEpoch {
        /// The caller's namespace id; must be the one the journal was formatted with.
        namespace: u64,
        /// The proposed epoch.
        epoch: Epoch,
    },
    /// `startLogSegment`.
    StartLogSegment {
        info: RequestInfo,
        /// First edit of the new segment.
        txid: TxId,
    },
    /// `journal`.
    Journal {
        info: RequestInfo,
        /// The segment that the writer expects to be open.
        segment: TxId,
        /// The txid of the first edit.
        first: TxId,
        /// The edits, in order.
        edits: Arc<[E]>,
        /// Their serialized size in bytes.
        bytes: u64,
    },
    /// `heartbeat`.
    Heartbeat { info: RequestInfo },
    /// `finalizeLogSegment`.
    FinalizeLogSegment {
        info: RequestInfo,
        /// First edit.
        start: TxId,
        /// Last edit.
        end: TxId,
    },
    /// `prepareRecovery`.
    PrepareRecovery {
        info: RequestInfo,
        /// First edit of the segment in question.
        segment: TxId,
    },
    /// `acceptRecovery`.
    AcceptRecovery {
        info: RequestInfo,
        /// The segment state that recovery chose.
        segment: SegmentState,
        /// The journal to fetch it from (upstream: a URL).
        from: ProcessId,
    },
    /// `purgeLogsOlderThan`.
    PurgeLogsOlderThan {
        info: RequestInfo,
        /// Edits from here on are kept.
        min: TxId,
    },
    /// `isFormatted`.
    IsFormatted,
    /// `format`.
    Format {
        /// The namespace id to store.
        namespace: u64,
    },
    /// `getEditLogManifest`.
    EditLogManifest {
        /// Segments that hold this edit or later ones.
        since: TxId,
        /// Whether to include in-progress segments.
        in_progress_ok: bool,
    },
    /// `getJournaledEdits`.
    JournaledEdits {
        /// First edit wanted.
        since: TxId,
        /// The maximum number of edits.
        max: u64,
    },
}

/// A journal's successful response. Rare variants are boxed because every write copies three
/// responses several times.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer<E> {
    /// Response to `JournalState`.
    State {
        /// `lastPromisedEpoch`.
        promised: Epoch,
    },
    /// Response to `NewEpoch`.
    Epoch {
        /// The first txid of the journal's latest non-empty segment.
        last_segment: Option<TxId>,
    },
    /// Response to `PrepareRecovery`.
    Prepared(Box<Prepared>),
    /// Response to `IsFormatted`.
    Formatted(bool),
    /// Response to `EditLogManifest`.
    Manifest(Box<Manifest>),
    /// Response to `JournaledEdits`.
    Edits {
        /// The edits from the requested txid on, possibly none.
        edits: Vec<E>,
    },
    /// Response to all other calls.
    Done,
}

/// `PrepareRecoveryResponseProto`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Prepared {
    /// The previously accepted segment state, or else the one on disk.
    pub segment: Option<SegmentState>,
    /// The epoch of the recovery that it accepted, if the segment was not finalized since.
    pub accepted_in: Option<Epoch>,
    /// `lastWriterEpoch`.
    pub last_writer: Epoch,
    /// `committedTxId`.
    pub committed: Option<TxId>,
}

/// `RemoteEditLogManifest`, ordered by start.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Manifest {
    /// The readable segments. One in progress ends at the journal's highest written txid.
    pub segments: Vec<SegmentState>,
    /// `committedTxId`.
    pub committed: Option<TxId>,
}

/// Why a journal rejected a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// `JournalNotFormattedException`.
    NotFormatted,
    /// format on a journal that holds another namespace.
    AlreadyFormatted,
    /// The caller's namespace id differs from the stored one.
    WrongNamespace,
    /// The request's epoch is lower than the promised epoch.
    EpochBelowPromise { promised: Epoch },
    /// newEpoch with an epoch that is not above the promise.
    EpochNotNewer { promised: Epoch },
    /// `JournalOutOfSyncException`: the serial is not above the last seen.
    SerialNotNewer { last: u64 },
    /// The request would move the committed edit backward.
    CommittedMovedBack { stored: TxId },
    /// The last segment was started by another writer.
    NotTheCurrentWriter {
        /// That writer's epoch.
        writer: Epoch,
    },
    /// `JournalOutOfSyncException`: no segment is open.
    NoSegmentOpen,
    /// `JournalOutOfSyncException`: another segment was open, and has been aborted.
    WrongSegment { open: TxId },
    /// `JournalOutOfSyncException`: a gap or an overlap.
    OutOfOrder {
        /// The next txid.
        expected: TxId,
    },
    /// startLogSegment at the start of a finalised segment.
    SegmentFinalized,
    /// startLogSegment over a segment in progress with other than one edit.
    SegmentHasEdits,
    /// `JournalOutOfSyncException`: the end to finalise differs from the last txid written.
    WrongEnd {
        /// The last txid written, if any.
        written: Option<TxId>,
    },
    /// `JournalOutOfSyncException`: finalize of a segment that is not here.
    NoSuchSegment,
    /// The segment is already finalised with a different end.
    FinalizedOtherwise { end: TxId },
    /// A finalised and an in-progress segment have the same start.
    MoreThanOneSegment,
    /// `LogHeaderCorruptException`: a file in progress without a readable edit.
    HeaderCorrupt,
    /// `RemoteEditLogManifest.checkState`: the segments to list overlap.
    SegmentsOverlap,
    /// acceptRecovery of an empty or inverted segment.
    BadSegment,
    /// acceptRecovery after a recovery by a newer writer.
    AcceptedByNewer {
        /// The newer writer's epoch.
        epoch: Epoch,
    },
    /// `AssertionError`: acceptRecovery would drop a committed edit.
    WouldDropCommitted { committed: TxId },
    /// `AssertionError`: acceptRecovery would change the end of a finalised segment.
    OverFinalized { end: TxId },
    /// The segment could not be fetched from its source.
    DownloadFailed,
    /// A disk write failed.
    DiskFailed,
    /// getJournaledEdits without in-progress tailing.
    CacheDisabled,
    /// `CacheMissException`: older than the cache.
    CacheMiss,
    /// `NewerTxnIdException` (3.4.1): this journal lags behind the requested txid.
    NewerTxnId {
        /// The journal's highest txid, or 0 if it is empty.
        highest: TxId,
    },
}

/// The result of a call to a journal.
pub type Reply<E> = Result<Answer<E>, Refusal>;

impl<E> Call<E> {
    /// The call's `RequestInfo`, if it carries one.
    pub const fn info(&self) -> Option<&RequestInfo> {
        match self {
            Call::StartLogSegment { info, .. }
            | Call::Journal { info, .. }
            | Call::Heartbeat { info }
            | Call::FinalizeLogSegment { info, .. }
            | Call::PrepareRecovery { info, .. }
            | Call::AcceptRecovery { info, .. }
            | Call::PurgeLogsOlderThan { info, .. } => Some(info),
            Call::JournalState
            | Call::NewEpoch { .. }
            | Call::IsFormatted
            | Call::Format { .. }
            | Call::EditLogManifest { .. }
            | Call::JournaledEdits { .. } => None,
        }
    }
}
