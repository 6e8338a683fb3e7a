//! Reads the WAL files of one queue in batches: `ReplicationSourceWALReader` and `WALEntryStream`.
//!
//! Nothing wakes the reader when an edit is written. Each poll that finds nothing makes the next
//! pause longer, so the first write after a quiet period waits longest.

use std::sync::Arc;

use hadr_core::engine::{Ctx, Tag};
use hadr_core::mutation;
use hadr_hdfs::api::client_namenode::{FILE_NOT_FOUND, FilePath};
use hadr_hdfs::api::{StreamOutcome, StreamRecord};
use hadr_status::delivery::record_blocked;

use super::peers::Peer;
use super::queues::Queue;
use super::source::Backoff;
use crate::daemon::Services;
use crate::storage::{Edit, FIRST_READER, LEASE_RECOVERY_TIMEOUT, Mutation, paths};
use crate::{events, keys, tags};

#[derive(Clone)]
pub(super) struct Batch {
    pub(super) wal: u64,
    /// The position after the batch, or `END_OF_FILE`.
    pub(super) end: usize,
    pub(super) edits: Arc<[Edit]>,
}

pub(super) const END_OF_FILE: usize = usize::MAX;

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    /// Waiting for a timer, or for the stored position of a recovered queue.
    Waiting,
    Ready,
    /// A file that was still open when the read began may have grown since.
    Reading {
        wal: u64,
        was_closed: bool,
    },
    RecoveringLease,
}

/// Why a file cannot be read, in the order of the words of `READER_STUCK`.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Obstacle {
    NoHeader,
    MissingBlock,
    MissingFile,
    Error,
}

#[derive(Clone)]
pub(super) struct Reader {
    source: u64,
    queue: Queue,
    state: State,
    /// The newest file that has been read to its end.
    pub(super) finished: u64,
    position: usize,
    is_archived: bool,
    backoff: Backoff,
    /// The last one that the timeline has shown, until a read succeeds.
    obstacle: Option<Obstacle>,
}

impl Reader {
    pub(super) fn new(source: u64, queue: Queue, backoff: Backoff) -> Reader {
        let is_archived = queue.is_recovered();
        let state = if is_archived { State::Waiting } else { State::Ready };
        Reader {
            source,
            queue,
            state,
            finished: 0,
            position: 0,
            is_archived,
            backoff,
            obstacle: None,
        }
    }

    pub(super) const fn start_at(&mut self, position: usize) {
        (self.state, self.position) = (State::Ready, position);
    }

    pub(super) const fn on_timer(&mut self) {
        self.state = State::Ready;
    }

    fn sleep(&mut self, ctx: &mut Ctx<'_>) {
        self.state = State::Waiting;
        self.backoff.grow();
        ctx.arm(self.backoff.pause(), Tag::with(tags::READER_SLEEP, self.source));
    }

    fn report(&mut self, obstacle: Obstacle, ctx: &mut Ctx<'_>) {
        let values = [self.queue.origin.process().0.into(), obstacle as u64];
        if self.obstacle.replace(obstacle) != Some(obstacle) {
            events::record(events::READER_STUCK, &values, ctx);
        }
        record_blocked(self.queue.peer, events::READER_STUCK, values, ctx);
    }

    fn path(&self, wal: u64, io: &Services) -> FilePath {
        match self.is_archived {
            true => paths::archived(io.cluster.id, self.queue.origin, wal),
            false => FilePath { directory: paths::wals(self.queue.origin), name: wal },
        }
    }

    /// The acknowledged length of a file that is being written. Later records may yet fail.
    fn open_length(&self, wal: u64, io: &Services) -> Option<usize> {
        io.storage.wal_length(wal).filter(|_| !self.queue.is_recovered())
    }

    pub(super) fn poll(&mut self, wal: u64, io: &mut Services, ctx: &mut Ctx<'_>) {
        if self.state != State::Ready {
            return;
        }
        let length = self.open_length(wal, io);
        // The read would return nothing, so sparse mode keeps only the pause.
        if ctx.is_sparse() && length == Some(self.position) {
            return self.sleep(ctx);
        }
        self.state = State::Reading { wal, was_closed: length.is_none() };
        let path = self.path(wal, io);
        io.storage.hdfs.read_from(FIRST_READER + self.source, path, self.position, ctx);
    }

    pub(super) fn on_outcome(
        &mut self,
        outcome: &StreamOutcome,
        peer: Peer,
        io: &mut Services,
        ctx: &mut Ctx<'_>,
    ) -> Option<Batch> {
        let State::Reading { wal, was_closed } = self.state else {
            self.sleep(ctx);
            return None;
        };
        if let StreamOutcome::Read { records, missing_blocks: 0 } = outcome {
            // `WALHeaderEOFException`: a power loss has undone even the header.
            if was_closed && self.position == 0 && records.is_empty() {
                if !io.cluster.config.get(keys::EOF_AUTO_RECOVERY) {
                    self.report(Obstacle::NoHeader, ctx);
                    self.sleep(ctx);
                    return None;
                }
                let origin = self.queue.origin.process();
                events::record(events::EMPTY_WAL_SKIPPED, &[origin.0.into()], ctx);
            }
            // HBase does not notice this loss. The edits stay in the memstore, but never leave.
            let own_length = io.storage.acknowledged_records(wal);
            if was_closed
                && !self.queue.is_recovered()
                && self.position + records.len() < own_length
            {
                events::record(events::WAL_TRUNCATED, &[], ctx);
                record_blocked(self.queue.peer, events::WAL_TRUNCATED, [0; 2], ctx);
            }
            (self.state, self.obstacle) = (State::Ready, None);
            let batch = self.next_batch((wal, was_closed), records, peer, io);
            if batch.is_none() {
                self.sleep(ctx);
            }
            return batch;
        }

        // Any other file is never skipped, since its edits would be lost without a trace.
        let is_missing = *outcome == StreamOutcome::Failed(FILE_NOT_FOUND);
        if is_missing && !self.is_archived {
            (self.state, self.is_archived) = (State::Ready, true);
            return None;
        }
        let obstacle = match (matches!(outcome, StreamOutcome::Read { .. }), is_missing) {
            (true, _) => Obstacle::MissingBlock,
            (false, true) => Obstacle::MissingFile,
            (false, false) => Obstacle::Error,
        };
        self.report(obstacle, ctx);
        if was_closed && obstacle == Obstacle::MissingBlock {
            // The replicas of a file that was not closed properly may await recovery (HBASE-15019).
            self.state = State::RecoveringLease;
            let (key, path) = (FIRST_READER + self.source, self.path(wal, io));
            io.storage.hdfs.recover_lease(key, path, LEASE_RECOVERY_TIMEOUT, ctx);
        } else {
            self.is_archived = self.queue.is_recovered();
            self.sleep(ctx);
        }
        None
    }

    /// Returns `None` at the end of an open file.
    fn next_batch(
        &mut self,
        (wal, was_closed): (u64, bool),
        records: &[StreamRecord],
        peer: Peer,
        io: &Services,
    ) -> Option<Batch> {
        let limit = self.open_length(wal, io).unwrap_or(usize::MAX).saturating_sub(self.position);
        let capacity = io.cluster.config.get(keys::BATCH_CAPACITY);
        let (mut edits, mut consumed) = (Vec::new(), records.len().min(limit));
        for (mut edit, end) in Edit::decode(&records[..consumed]) {
            self.backoff.reset();
            // `ClusterMarkingEntryFilter`: an edit would otherwise circle between the clusters.
            let is_known = edit.stamp.clusters & peer.target_bit != 0;
            if edit.mutation == Mutation::Marker || mutation!("hbase/ship-back", is_known, false) {
                continue;
            }
            if mutation!("hbase/reader-drops-edits") && edit.sequence % 8 == 0 {
                continue;
            }
            edit.stamp.clusters |= peer.source_bit;
            edits.push(edit);
            if capacity <= edits.len() as u64 {
                consumed = end;
                break;
            }
        }

        self.position += consumed;
        if was_closed && consumed == records.len() {
            (self.finished, self.position) = (wal, 0);
            self.is_archived = self.queue.is_recovered();
            return Some(Batch { wal, end: END_OF_FILE, edits: edits.into() });
        }
        (0 < consumed).then(|| Batch { wal, end: self.position, edits: edits.into() })
    }
}
