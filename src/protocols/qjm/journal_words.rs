//! Journal words: what a journal is told, what it asks for, what it is made with.
//!
//! Here: inputs and effects as data; the rules that a planted bug replaces.
//! Never here: state, decisions (`journal`).
//! Modelled on: Hadoop `qjournal/server/Journal.java`, `JNStorage.java` (3.4.1).

use std::sync::Arc;

use super::segments::LogFile;
use super::{Call, Epoch, Refusal, Reply, SegmentState, TxId};
use crate::engine::id::ProcessId;

/// What a request's epoch does to the promise.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fence {
    /// It is too old.
    Refuse,
    /// It is the one promised to.
    Keep,
    /// It is newer: promise it, which fences older writers.
    Adopt,
}

/// The segment that edits go to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Open {
    /// First edit.
    pub start: TxId,
    /// Place of the next edit.
    pub next: TxId,
}

/// Where a batch wants to lie.
#[derive(Clone, Copy, Debug)]
pub struct Place {
    /// The segment that its writer believes open.
    pub segment: TxId,
    /// Its first edit.
    pub first: TxId,
}

/// The decisions that a planted bug replaces.
#[derive(Clone, Copy, Debug)]
pub struct JournalRules {
    /// How the epoch of a request meets the promise (request, promise).
    pub fence: fn(Epoch, Epoch) -> Fence,
    /// Whether a batch must be on disk before its answer (its last edit, the committed edit).
    pub needs_sync: fn(TxId, Option<TxId>) -> bool,
    /// Whether a batch may follow what is open.
    pub follows: fn(Open, Place) -> Result<(), Refusal>,
    /// Whether starting a segment drops the recovery decision about it.
    pub start_forgets_decision: bool,
    /// Whether a journal without storage refuses to vote: it cannot know what it had promised.
    pub empty_abstains: bool,
    /// Whether a recovery that is accepted gives up the segment that is open.
    pub accept_closes_segment: bool,
    /// Whether a file in progress without an edit is as good as none.
    pub empty_is_none: bool,
    /// Whether format also drops what the process remembers of the old files.
    pub format_forgets: bool,
    /// Whether `paxos/` is made when a decision is to be kept in it, and not only by format.
    pub makes_paxos_directory: bool,
    /// Whether a journal says so that is asked for edits which it should have and has not.
    pub admits_lag: bool,
    /// Whether readers get a batch from memory only once it is on disk.
    pub serves_durable_only: bool,
    /// Whether a purge leaves edits alone that a journal had open in an earlier life.
    pub purge_spares_edits: bool,
    /// Whether the half of a segment counts no more once the whole of it is there.
    pub whole_counts_alone: bool,
    /// Whether a start syncs the edits that it finds: a kill may have left them in memory alone.
    pub syncs_at_start: bool,
    /// Whether a copy that may be unsynced is synced before a recovery counts on it.
    pub accept_syncs: bool,
    /// Whether what a segment has unsynced is synced before its name says that it is whole.
    pub finalize_syncs: bool,
    /// Whether a file that was left open counts no further than to where a later one begins.
    pub later_file_supersedes: bool,
    /// Whether readers are sent to the files while the cache reaches beyond a log that has ended.
    pub cache_ends_with_log: bool,
}

impl JournalRules {
    /// As upstream.
    pub const HONEST: JournalRules = JournalRules {
        fence: |asked, promised| match asked.cmp(&promised) {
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

    /// Without what 3.4.1 is known to do wrong (docs/upstream-bugs/README.md).
    pub const fn mended(self) -> JournalRules {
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

/// The segment is the open one.
///
/// # Errors
/// It is another.
pub fn in_segment(open: Open, batch: Place) -> Result<(), Refusal> {
    if open.start == batch.segment {
        Ok(())
    } else {
        Err(Refusal::WrongSegment { open: open.start })
    }
}

/// Neither gap nor overlap.
///
/// # Errors
/// One of the two.
pub fn in_order(open: Open, batch: Place) -> Result<(), Refusal> {
    if open.next == batch.first { Ok(()) } else { Err(Refusal::OutOfOrder { expected: open.next }) }
}

/// How a journal behaves.
#[derive(Clone, Copy, Debug)]
pub struct JournalSettings {
    /// See there.
    pub rules: JournalRules,
    /// Bytes of the edits cache; `None` without in-progress tailing.
    pub cache_bytes: Option<u64>,
}

/// `PersistedRecoveryPaxosData`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Accepted {
    /// The recovering writer.
    pub epoch: Epoch,
    /// What the segment shall be.
    pub segment: SegmentState,
}

/// What a restarted JournalNode finds on its volume.
#[derive(Clone, Debug, Default)]
pub struct Stored {
    /// `VERSION`; `None`: not formatted.
    pub namespace: Option<u64>,
    /// `VERSION` was copied here: no format has made `paxos/` beside it.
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

/// What the process around it tells a journal; one call at a time, from call to answer.
#[derive(Clone, Debug)]
pub enum Input<E> {
    /// A request, after its caller got the monitor.
    Called(Call<E>),
    /// The disk did, or did not, do what the last step asked for at its end.
    Stored {
        /// Whether it did.
        ok: bool,
    },
    /// The download asked for ended; on success it lies synced beside the log.
    Downloaded {
        /// How many edits came; `None`: it failed and left nothing.
        edits: Option<u64>,
    },
}

/// What the process around it is asked to do, in this order. A step ends with an answer, with
/// one effect that waits (marked "waits"), or with the process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Ask<E> {
    /// Overwrite `committed-txid`, without a sync.
    Committed(TxId),
    /// Decode a file to find its last edit: time, nothing else.
    Scan {
        /// How many edits it holds.
        edits: u64,
    },
    /// Write a batch to the file in progress.
    Append {
        /// Whose it is.
        writer: Epoch,
        /// The open segment.
        segment: TxId,
        /// Place of the first edit.
        first: TxId,
        /// The edits.
        edits: Arc<[E]>,
    },
    /// Rename a file in progress out of the way, so that nobody reads it: an empty or a stale one.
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
        /// Whose recovery.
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
        /// Whose recovery.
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
    /// Waits: fetch a segment from another journal, beside the log, and sync it.
    Download {
        /// From whom.
        from: ProcessId,
        /// What.
        segment: SegmentState,
        /// Whose recovery.
        epoch: Epoch,
    },
    /// Waits: replace `paxos/…`.
    Accept(Accepted),
    /// Waits: clear the storage and write `VERSION`.
    Format {
        /// The namespace id.
        namespace: u64,
    },
    /// The call is over.
    Answer(Reply<E>),
    /// A segment could not be created: the whole process ends (`JournalNode.ErrorReporter`).
    Exit,
}
