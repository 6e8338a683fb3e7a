//! Performs the protocol's disk writes in order, and records in the history what becomes durable.
//!
//! Follows ZooKeeper 3.8.4 `FileTxnLog#append`, `#commit` and `FileTxnSnapLog#save`.

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{DiskOutcome, Tag};
use hadr_core::engine::storage::volume::{FileName, Record};
use hadr_core::history::{ContentHash, HistoryEvent, Position, Term};
use hadr_core::mutation;

use super::files::{self, EpochRecord, Files, LogRecord, NoHeader, SnapshotRecord, ViewsRecord};
use super::{ZooKeeperServer, kind};
use crate::protocol::state_machine::{DataTree, SessionTxn};
use crate::protocol::zab;
use crate::protocol::zab::{Epoch, Logged, Peer, Ticket, Views, Zxid};

/// An entry written and perhaps not yet durable.
#[derive(Clone, Copy)]
struct Stored {
    term: Term,
    position: Position,
    content: ContentHash,
}

#[derive(Clone)]
struct Write {
    ticket: Option<Ticket>,
    stored: Vec<Stored>,
    /// The log file that it makes durable.
    log: Option<FileName>,
    /// The `currentEpoch` to write after this sync. `ticket` belongs to that write.
    epoch: Option<Epoch>,
}

/// Open files and writes in flight. Volatile.
#[derive(Clone, Default)]
pub(super) struct DiskState {
    /// The open log file. If `None`, the next append starts one.
    log: Option<FileName>,
    /// The file last appended to.
    log_last: Option<FileName>,
    /// `streamsToFlush`: log files whose last fsync failed. The next sync retries them all.
    unflushed: Vec<FileName>,
    /// The epoch that the server most recently took part in.
    term: Term,
    unsynced: Vec<Stored>,
    writes: OrdMap<u64, Write>,
    writes_begun: u64,
}

impl DiskState {
    /// Remembers the term, so that entries still queued when a role ends are recorded under the
    /// term that proposed them. It may decrease, because many epochs can be proposed while full
    /// disks accept none.
    pub(super) fn set_term(&mut self, term: Term) {
        if term != Term(0) {
            self.term = term;
        }
    }

    /// Whether the last sync of some log has failed.
    pub(super) const fn has_unflushed(&self) -> bool {
        !self.unflushed.is_empty()
    }

    fn begin(&mut self, ticket: Option<Ticket>, stored: Vec<Stored>) -> Tag {
        self.writes_begun += 1;
        self.writes.insert(self.writes_begun, Write { ticket, stored, log: None, epoch: None });
        Tag::with(kind::DISK, self.writes_begun)
    }

    fn begin_sync(
        &mut self,
        log: FileName,
        (ticket, stored): (Option<Ticket>, Vec<Stored>),
    ) -> Tag {
        let tag = self.begin(ticket, stored);
        self.writes.entry(self.writes_begun).and_modify(|write| write.log = Some(log));
        tag
    }
}

impl ZooKeeperServer {
    /// Initialises an empty volume with the epoch files, and with `snapshot.0` if an empty database
    /// is allowed (`db.autocreate`).
    pub(super) fn create_initial_files(&mut self, peer: &Peer<DataTree>, ctx: &mut Ctx<'_>) {
        let (accepted, current) = peer.epochs();
        let tag = self.disk.begin(None, Vec::new());
        ctx.replace(files::CURRENT_EPOCH, EpochRecord(current), tag);
        let tag = self.disk.begin(None, Vec::new());
        ctx.replace(files::ACCEPTED_EPOCH, EpochRecord(accepted), tag);
        if !peer.has_lost_data() {
            let (file, empty) = (files::snapshot(Zxid::ZERO), peer.database().tree().clone());
            let empty =
                SnapshotRecord(empty, if ctx.starts() == 1 { self.large_tree.bytes } else { 0 });
            if self.options.rules.disk.log_synced_at_start {
                let tag = self.disk.begin(None, Vec::new());
                ctx.replace(file, empty, tag);
            } else {
                ctx.overwrite(file, empty);
            }
        }
    }

    /// Syncs the existing logs before the volume is read. The read waits for this, whereas an
    /// append to a new file would not.
    pub(super) fn sync_old_log(&mut self, ctx: &mut Ctx<'_>) {
        // Sync every file, since it is unknown which syncs failed before the restart.
        for log in mutation!(
            "zab/sync-last-file-only",
            ctx.files("log"),
            Vec::from_iter(ctx.files("log").pop())
        ) {
            let tag = self.disk.begin_sync(log, (None, Vec::new()));
            ctx.sync(log, tag);
        }
    }

    pub(super) fn write_epoch(
        &mut self,
        (file, epoch): (FileName, Epoch),
        ticket: Ticket,
        ctx: &mut Ctx<'_>,
    ) {
        let tag = self.disk.begin(Some(ticket), Vec::new());
        ctx.replace(file, EpochRecord(epoch), tag);
    }

    pub(super) fn write_current_epoch(&mut self, epoch: Epoch, ticket: Ticket, ctx: &mut Ctx<'_>) {
        if self.options.rules.disk.log_synced_before_epoch
            && let Some(&log) = self.disk.unflushed.first()
        {
            let tag = self.disk.begin_sync(log, (Some(ticket), Vec::new()));
            self.disk.writes.entry(tag.arg).and_modify(|write| write.epoch = Some(epoch));
            return ctx.sync(log, tag);
        }
        ctx.overwrite(files::CURRENT_EPOCH_TMP, EpochRecord(epoch));
        self.write_epoch((files::CURRENT_EPOCH, epoch), ticket, ctx);
    }

    pub(super) fn write_views(&mut self, views: Views, ticket: Ticket, ctx: &mut Ctx<'_>) {
        let tag = self.disk.begin(Some(ticket), Vec::new());
        ctx.replace(files::DYNAMIC, ViewsRecord(views), tag);
    }

    /// Writes a snapshot: durably if there is a ticket, otherwise in place without fsync.
    pub(super) fn write_snapshot(
        &mut self,
        (zxid, state): (Zxid, DataTree),
        ticket: Option<Ticket>,
        ctx: &mut Ctx<'_>,
    ) {
        let file = files::snapshot(zxid);
        let record = SnapshotRecord(state, self.large_tree.bytes);
        if ctx.free_space().is_some()
            && ctx.lacks_space(record.space().saturating_sub(ctx.space_of(file)))
        {
            // `takeSnapshot` leaves the incomplete file behind.
            ctx.overwrite(file, record);
            return ctx.exit("could not write a snapshot: No space left on device");
        }
        if ticket.is_some() {
            if self.large_tree.has_grown(ctx) {
                let duration = self.large_tree.begin_snapshot(0, ctx);
                ctx.wait(duration);
            }
            let tag = self.disk.begin(ticket, Vec::new());
            ctx.replace(file, record, tag);
        } else {
            ctx.overwrite(file, record);
        }
    }

    pub(super) fn append(&mut self, logged: Logged<Arc<SessionTxn>>, ctx: &mut Ctx<'_>) {
        if self.disk.log.is_none() && ctx.lacks_space(1) {
            ctx.append(NoHeader::file(files::log(logged.zxid)), NoHeader);
        }
        let file = *self.disk.log.get_or_insert_with(|| files::log(logged.zxid));
        self.disk.log_last = Some(file);
        self.disk.set_term(self.term());
        self.disk.unsynced.push(Stored {
            term: self.disk.term,
            position: Position(logged.zxid.0),
            content: ContentHash(logged.txn.content()),
        });
        if !self.options.force_sync {
            self.checks.on_logged(self.options.zab.me, logged.zxid);
        }
        ctx.append(file, LogRecord(logged));
    }

    pub(super) fn sync_log(&mut self, ticket: Ticket, ctx: &mut Ctx<'_>) {
        let file = self.disk.log_last.filter(|_| self.options.force_sync);
        let stored = std::mem::take(&mut self.disk.unsynced);
        match file {
            Some(file) => {
                for other in self.disk.unflushed.clone().into_iter().filter(|name| *name != file) {
                    let tag = self.disk.begin_sync(other, (None, Vec::new()));
                    ctx.sync(other, tag);
                }
                let tag = self.disk.begin_sync(file, (Some(ticket), stored));
                ctx.sync(file, tag);
            }
            None => self.follow_ups.push_back(zab::Input::Written(ticket, true)),
        }
    }

    /// The next append begins a new file.
    pub(super) fn roll_log(&mut self, ctx: &Ctx<'_>) {
        self.disk.log = None;
        let roll_after = self.roll_after(ctx);
        if let Some(peer) = &mut self.peer {
            peer.set_roll_after(roll_after);
        }
    }

    pub(super) fn truncate_log(&mut self, keep: Zxid, ctx: &mut Ctx<'_>) {
        let files = Files { ctx, snapshot_size_factor: self.options.snapshot_size_factor };
        let mut truncations = files.truncations(keep);
        if self.options.rules.disk.cuts_from_end {
            truncations.reverse();
        }
        for (file, records) in truncations {
            if records == 0 {
                ctx.remove(file);
            } else {
                ctx.truncate(file, records);
            }
        }
        (self.disk.log, self.disk.log_last) = (None, None);
        // Upstream closes its streams, and forgets them.
        if !self.options.rules.disk.log_synced_before_epoch {
            self.disk.unflushed.clear();
        }
        let (resource, position) = (self.options.log, Position(keep.0));
        ctx.record(HistoryEvent::Truncated { resource, position });
    }

    pub(super) fn remove_snapshots(&self, newest: Zxid, ctx: &mut Ctx<'_>) {
        for file in ctx.files("snapshot") {
            if newest.0 < file.1 {
                ctx.remove(file);
            }
        }
    }

    pub(super) fn on_write_done(&mut self, write: u64, outcome: DiskOutcome, ctx: &mut Ctx<'_>) {
        let Some(write) = self.disk.writes.remove(&write) else { return };
        let mut done = outcome == DiskOutcome::Done;
        if let Some(log) = write.log {
            self.disk.unflushed.retain(|name| *name != log);
            self.disk.unflushed.extend(mutation!(
                "zab/forget-failed-sync",
                (!done).then_some(log),
                None
            ));
            if let (true, Some(epoch), Some(ticket)) = (done, write.epoch, write.ticket) {
                return self.write_current_epoch(epoch, ticket, ctx);
            }
            done &= self.disk.unflushed.is_empty();
        }
        if done {
            let resource = self.options.log;
            for Stored { term, position, content } in write.stored {
                self.checks.on_logged(self.options.zab.me, Zxid(position.0));
                ctx.record(HistoryEvent::Durable { resource, term, position, content });
            }
        }
        if let Some(ticket) = write.ticket {
            self.run(zab::Input::Written(ticket, done), ctx);
        }
    }
}
