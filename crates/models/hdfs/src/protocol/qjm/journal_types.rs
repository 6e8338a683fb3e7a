//! A journal's inputs, effects, settings and switchable rules.
//!
//! Follows Hadoop 3.4.1 `qjournal/server/Journal.java` and `JNStorage.java`.

use std::sync::Arc;

use hadr_core::engine::id::ProcessId;

use super::segments::LogFile;
use super::{Call, Epoch, Refusal, Reply, SegmentState, TxId};

/// The result of comparing a request's epoch with the promised epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fence {
    /// The epoch is stale.
    Refuse,
    /// The epoch equals the promise.
    Keep,
    /// It is newer: promise it, which fences older writers.
    Adopt,
}

/// The segment that is open for writing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Open {
    /// First edit.
    pub start: TxId,
    /// The txid of the next edit.
    pub next: TxId,
}

/// The position in the log at which a batch is to be written.
#[derive(Clone, Copy, Debug)]
pub struct BatchPosition {
    /// The segment that the writer expects to be open.
    pub segment: TxId,
    /// Its first edit.
    pub first: TxId,
}

/// The journal decisions that an injected bug can replace.
#[derive(Clone, Copy, Debug)]
pub struct JournalRules {
    /// Compares a request's epoch (first argument) with the promised epoch.
    pub fence: fn(Epoch, Epoch) -> Fence,
    /// Whether a batch must be synced before the response, given its last txid and the committed
    /// txid.
    pub needs_sync: fn(TxId, Option<TxId>) -> bool,
    /// Checks that a batch continues the open segment.
    pub follows: fn(Open, BatchPosition) -> Result<(), Refusal>,
    /// Whether starting a segment drops the recovery decision about it.
    pub start_forgets_decision: bool,
    /// Whether an unformatted journal rejects requests. It cannot know what it had promised.
    pub empty_abstains: bool,
    /// Whether acceptRecovery closes the open segment.
    pub accept_closes_segment: bool,
    /// Whether an empty in-progress file is treated as absent rather than corrupt.
    pub empty_is_none: bool,
    /// Whether format also resets the in-memory epochs and committed txid.
    pub format_forgets: bool,
    /// Whether `paxos/` is created on demand, rather than only by format.
    pub makes_paxos_directory: bool,
    /// Whether a lagging journal returns an error, rather than no edits, for txids that it lacks.
    pub admits_lag: bool,
    /// Whether readers get a batch from memory only once it is on disk.
    pub serves_durable_only: bool,
    /// Whether a purge keeps stale in-progress files that contain edits.
    pub purge_spares_edits: bool,
    /// Whether a finalised segment replaces an in-progress file with the same start.
    pub whole_counts_alone: bool,
    /// Whether startup syncs existing edits, which may only be in the page cache after a kill.
    pub syncs_at_start: bool,
    /// Whether acceptRecovery syncs a local segment that may not be durable.
    pub accept_syncs: bool,
    /// Whether unsynced edits are synced before their segment is finalised.
    pub finalize_syncs: bool,
    /// Whether an in-progress file is left out of manifests once a later segment exists.
    pub later_file_supersedes: bool,
    /// Whether the cache reports a miss while it holds edits beyond the log's finalised end.
    pub cache_ends_with_log: bool,
}

impl JournalRules {
    /// As upstream.
    pub const CORRECT: JournalRules = JournalRules {
        fence: |requested, promised| match requested.cmp(&promised) {
            std::cmp::Ordering::Less => Fence::Refuse,
            std::cmp::Ordering::Equal => Fence::Keep,
            std::cmp::Ordering::Greater => Fence::Adopt,
        },
        needs_sync: |last, committed| committed.is_none_or(|committed| committed < last),
        follows: |open, batch| in_segment(open, batch).and(in_order(open, batch)),
        start_forgets_decision: true,
        empty_abstains: true,
        accept_closes_segment: true,
        empty_is_none: true,
        format_forgets: true,
        makes_paxos_directory: true,
        admits_lag: true,
        serves_durable_only: false,   // HDFS-17710
        purge_spares_edits: false,    // `FileJournalManager#isStaleInProgressLog`
        whole_counts_alone: false,    // `FileJournalManager#getLogFile`
        syncs_at_start: false,        // `Journal#acceptRecovery`: "already have up-to-date logs"
        accept_syncs: false,          // likewise
        finalize_syncs: false,        // `EditLogFileOutputStream#close`
        later_file_supersedes: false, // `FileJournalManager#getRemoteEditLogs`
        cache_ends_with_log: false,   // `Journal#getJournaledEdits`
    };

    /// These rules with the known bugs of 3.4.1 fixed (docs/upstream-bugs/README.md).
    pub const fn patched(self) -> JournalRules {
        JournalRules {
            serves_durable_only: true,
            purge_spares_edits: true,
            whole_counts_alone: true,
            syncs_at_start: true,
            accept_syncs: true,
            finalize_syncs: true,
            later_file_supersedes: true,
            cache_ends_with_log: true,
            ..self
        }
    }
}

/// Checks that the batch belongs to the open segment.
///
/// # Errors
/// `WrongSegment` if it does not.
pub fn in_segment(open: Open, batch: BatchPosition) -> Result<(), Refusal> {
    if open.start == batch.segment {
        Ok(())
    } else {
        Err(Refusal::WrongSegment { open: open.start })
    }
}

/// Checks that the batch starts at the next txid.
///
/// # Errors
/// `OutOfOrder` on a gap or an overlap.
pub fn in_order(open: Open, batch: BatchPosition) -> Result<(), Refusal> {
    if open.next == batch.first { Ok(()) } else { Err(Refusal::OutOfOrder { expected: open.next }) }
}

/// The configuration of a journal.
#[derive(Clone, Copy, Debug)]
pub struct JournalSettings {
    pub rules: JournalRules,
    /// Bytes of the edits cache; `None` without in-progress tailing.
    pub cache_bytes: Option<u64>,
}

/// `PersistedRecoveryPaxosData`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Accepted {
    /// The recovering writer.
    pub epoch: Epoch,
    /// The segment state that recovery chose.
    pub segment: SegmentState,
}

/// What a restarted JournalNode finds on its volume.
#[derive(Clone, Debug, Default)]
pub struct Stored {
    /// `VERSION`; `None`: not formatted.
    pub namespace: Option<u64>,
    /// Whether `VERSION` was copied in without a format, so that `paxos/` is missing.
    pub is_copied: bool,
    /// `last-promised-epoch`.
    pub promised: Epoch,
    /// `last-writer-epoch`.
    pub writer: Epoch,
    /// `committed-txid`.
    pub committed: Option<TxId>,
    /// `edits_…` and `edits_inprogress_…`.
    pub segments: Vec<LogFile>,
    /// `paxos/…`, by first edit.
    pub accepted: Vec<(TxId, Accepted)>,
    /// `edits_inprogress_….epoch=…`: first edit, epoch, number of edits.
    pub downloads: Vec<(TxId, Epoch, u64)>,
}

/// An input to a journal. One call must be answered before the next is delivered.
#[derive(Clone, Debug)]
pub enum Input<E> {
    /// A request, after its caller got the monitor.
    Called(Call<E>),
    /// The blocking disk operation of the previous step has completed.
    Stored {
        /// Whether it succeeded.
        ok: bool,
    },
    /// The download has completed. On success, it is synced in a temporary file.
    Downloaded {
        /// The number of edits, or `None` if the download failed and left no file.
        edits: Option<u64>,
    },
}

/// An action for the JournalNode process, performed in order. A step ends with a response, one
/// effect marked "Waits", or `Exit`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect<E> {
    /// Overwrite `committed-txid`, without a sync.
    Committed(TxId),
    /// Scan a file for its last edit. This only costs time.
    Scan {
        /// How many edits it holds.
        edits: u64,
    },
    /// Write a batch to the file in progress.
    Append {
        /// The writer's epoch.
        writer: Epoch,
        /// The open segment.
        segment: TxId,
        /// The txid of the first edit.
        first: TxId,
        edits: Arc<[E]>,
    },
    /// Rename an empty or stale in-progress file so that it is no longer read.
    MoveAside(TxId),
    /// Rename the file in progress to its final name.
    Finalize {
        /// First edit.
        start: TxId,
        /// Last edit.
        end: TxId,
    },
    /// Rename a download over the file in progress.
    TakeDownload {
        /// First edit.
        start: TxId,
        /// The epoch of the recovery.
        epoch: Epoch,
    },
    /// Delete the recovery decision about a segment.
    ForgetAccepted(TxId),
    /// Delete a log file that is too old.
    Purge(LogFile),
    /// Delete a download that is too old.
    PurgeDownload {
        /// First edit.
        start: TxId,
        /// The epoch of the recovery.
        epoch: Epoch,
    },
    /// Waits: replace `last-promised-epoch`.
    Promise(Epoch),
    /// Waits: replace `last-writer-epoch`.
    Writer(Epoch),
    /// Waits: create the file in progress, empty, with its header on disk.
    Create(TxId),
    /// Waits: sync the file in progress.
    Sync(TxId),
    /// Waits: download a segment from another journal to a temporary file, and sync it.
    Download {
        from: ProcessId,
        segment: SegmentState,
        /// The epoch of the recovery.
        epoch: Epoch,
    },
    /// Waits: replace `paxos/…`.
    Accept(Accepted),
    /// Waits: clear the storage and write `VERSION`.
    Format { namespace: u64 },
    /// Send the response, ending the call.
    Answer(Reply<E>),
    /// A segment could not be created: the whole process ends (`JournalNode.ErrorReporter`).
    Exit,
}
