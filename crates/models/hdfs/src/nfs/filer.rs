//! An NFSv4 server for one shared edits directory. Writes are stable, and any client may write.
//!
//! Duplicate requests are detected by XID, as in a session's slot table.

use std::collections::VecDeque;
use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, DiskOutcome, Input, Port, Process, Tag};
use hadr_core::engine::storage::volume::{FileName, Record};
use hadr_core::history::{ContentHash, HistoryEvent, Position, ResourceName, Term};

use crate::api::nfs::{FileHandle, NFS_PORT, Nfs, NfsMessage, NfsOp, NfsResult, NfsSegment};
use crate::protocol::namenode::edit::Edit;

/// Tag kind for disk operations.
const DISK: u32 = 1;

/// Exceeds the number of calls that a mount has in flight.
const DUPLICATES_KEPT: usize = 16;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Entry {
    handle: FileHandle,
    first: u64,
    /// The last txid, if the segment is finalized.
    last: Option<u64>,
}

/// The persistent directory contents.
#[derive(Clone, Debug, Default)]
struct Directory {
    entries: Vec<Entry>,
    handle_last: u64,
}

impl Record for Directory {
    fn bytes(&self) -> u32 {
        4_096
    }
}

/// Edits as they were written together.
#[derive(Clone, Debug)]
struct EditBatch(Arc<[Edit]>);

impl Record for EditBatch {
    fn bytes(&self) -> u32 {
        self.0.iter().fold(0, |sum, edit| edit.bytes().saturating_add(sum))
    }
}

const DIRECTORY: FileName = FileName("directory", 0);

const fn content(handle: FileHandle) -> FileName {
    FileName("file", handle.0)
}

/// A call that waits for the disk.
#[derive(Clone, Debug)]
struct Pending {
    conn: Conn,
    xid: u64,
    result: NfsResult,
    /// Edits that become durable on completion.
    durable: Option<Arc<[Edit]>>,
}

#[derive(Clone)]
pub struct Filer {
    resource: ResourceName,
    directory: Directory,
    connections: OrdMap<Conn, ProcessId>,
    pending: OrdMap<u64, Pending>,
    pending_last: u64,
    /// The duplicate request cache: each client's latest results, by XID.
    reply_cache: OrdMap<ProcessId, VecDeque<(u64, NfsResult)>>,
}

impl Filer {
    /// A filer for the log of a nameservice.
    pub fn new(resource: ResourceName) -> Filer {
        Filer {
            resource,
            directory: Directory::default(),
            connections: OrdMap::new(),
            pending: OrdMap::new(),
            pending_last: 0,
            reply_cache: OrdMap::new(),
        }
    }

    fn on_call(&mut self, conn: Conn, xid: u64, op: NfsOp, ctx: &mut Ctx<'_>) {
        let from = self.connections.get(&conn).copied();
        let seen = from.and_then(|from| self.reply_cache.get(&from));
        if let Some((_, result)) = seen.and_then(|seen| seen.iter().find(|seen| seen.0 == xid)) {
            let result = result.clone();
            return ctx.send::<Nfs>(conn, NfsMessage::Reply { xid, result });
        }
        match op {
            NfsOp::Create { first } => {
                self.directory.handle_last += 1;
                let handle = FileHandle(self.directory.handle_last);
                self.directory.entries.retain(|entry| (entry.first, entry.last) != (first, None));
                self.directory.entries.push(Entry { handle, first, last: None });
                self.store_directory(conn, xid, NfsResult::Created(handle), ctx);
            }
            NfsOp::Write { handle, edits } => self.write(conn, xid, (handle, edits), ctx),
            NfsOp::Finalize { first, last } => {
                let mut entries = self.directory.entries.iter_mut();
                let result = match entries.find(|e| (e.first, e.last) == (first, None)) {
                    Some(entry) => {
                        entry.last = Some(last);
                        NfsResult::Done
                    }
                    None => NfsResult::NoEntry,
                };
                self.store_directory(conn, xid, result, ctx);
            }
            NfsOp::Purge { min } => {
                self.directory.entries.retain(|entry| entry.last.is_none() || min <= entry.first);
                self.store_directory(conn, xid, NfsResult::Done, ctx);
            }
            NfsOp::RemoveEmpty { first } => {
                self.directory.entries.retain(|entry| (entry.first, entry.last) != (first, None));
                self.store_directory(conn, xid, NfsResult::Done, ctx);
            }
            NfsOp::List => {
                let listing = self.list(ctx);
                self.reply(conn, xid, NfsResult::Listing(listing), ctx);
            }
            NfsOp::Read { first } => {
                let result = match self.directory.entries.iter().find(|e| e.first == first) {
                    Some(entry) => NfsResult::Content(read(entry.handle, ctx)),
                    None => NfsResult::NoEntry,
                };
                self.reply(conn, xid, result, ctx);
            }
            NfsOp::Stat => {
                let result = if ctx.has_room() { NfsResult::Done } else { NfsResult::Failed };
                self.reply(conn, xid, result, ctx);
            }
        }
    }

    fn list(&self, ctx: &Ctx<'_>) -> Vec<NfsSegment> {
        let mut listing: Vec<NfsSegment> = self
            .directory
            .entries
            .iter()
            .map(|entry| NfsSegment {
                first: entry.first,
                last: entry.last.or_else(|| last_of(entry.handle, ctx)),
                in_progress: entry.last.is_none(),
            })
            .collect();
        listing.sort_unstable_by_key(|segment| segment.first);
        listing
    }

    /// Idempotent, like a write at a fixed offset.
    fn write(
        &mut self,
        conn: Conn,
        xid: u64,
        (handle, edits): (FileHandle, Arc<[Edit]>),
        ctx: &mut Ctx<'_>,
    ) {
        let stored = last_of(handle, ctx);
        if edits.last().is_some_and(|edit| stored < Some(edit.txid)) {
            ctx.append(content(handle), EditBatch(Arc::clone(&edits)));
        }
        let durable = Some(edits);
        let tag = self.wait_for_disk(Pending { conn, xid, result: NfsResult::Done, durable });
        ctx.sync(content(handle), tag);
    }

    fn store_directory(&mut self, conn: Conn, xid: u64, result: NfsResult, ctx: &mut Ctx<'_>) {
        let tag = self.wait_for_disk(Pending { conn, xid, result, durable: None });
        ctx.replace(DIRECTORY, self.directory.clone(), tag);
    }

    fn wait_for_disk(&mut self, pending: Pending) -> Tag {
        self.pending_last += 1;
        self.pending.insert(self.pending_last, pending);
        Tag::with(DISK, self.pending_last)
    }

    fn on_disk(&mut self, number: u64, outcome: DiskOutcome, ctx: &mut Ctx<'_>) {
        let Some(pending) = self.pending.remove(&number) else { return };
        let result = match outcome {
            DiskOutcome::Done => pending.result,
            DiskOutcome::Failed => NfsResult::Failed,
        };
        if result == NfsResult::Done {
            let (resource, term) = (self.resource, Term::default());
            for edit in pending.durable.iter().flat_map(|edits| edits.iter()) {
                let (position, content) = (Position(edit.txid), ContentHash(edit.content()));
                ctx.record(HistoryEvent::Durable { resource, term, position, content });
            }
        }
        self.reply(pending.conn, pending.xid, result, ctx);
    }

    fn reply(&mut self, conn: Conn, xid: u64, result: NfsResult, ctx: &mut Ctx<'_>) {
        let Some(from) = self.connections.get(&conn).copied() else { return };
        let reply_cache = self.reply_cache.entry(from).or_default();
        reply_cache.push_back((xid, result.clone()));
        if DUPLICATES_KEPT < reply_cache.len() {
            reply_cache.pop_front();
        }
        ctx.send::<Nfs>(conn, NfsMessage::Reply { xid, result });
    }
}

fn read(handle: FileHandle, ctx: &Ctx<'_>) -> Arc<[Edit]> {
    let records = ctx.records::<EditBatch>(content(handle));
    records.into_iter().flat_map(|log| log.iter()).flat_map(|w| w.0.iter().copied()).collect()
}

fn last_of(handle: FileHandle, ctx: &Ctx<'_>) -> Option<u64> {
    Some(ctx.records::<EditBatch>(content(handle))?.last()?.0.last()?.txid)
}

impl Process for Filer {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                if let Some(stored) = ctx.records::<Directory>(DIRECTORY).and_then(|log| log.last())
                {
                    self.directory = stored.clone();
                }
                ctx.listen::<Nfs>(Port(NFS_PORT));
            }
            Input::Connection(conn, event) => match event {
                ConnEvent::Accepted { from, .. } => {
                    self.connections.insert(conn, from);
                }
                ConnEvent::Message(slot) => match ctx.take::<Nfs>(slot) {
                    NfsMessage::Call { xid, op } => self.on_call(conn, xid, op, ctx),
                    NfsMessage::Reply { .. } => {}
                },
                ConnEvent::Closed
                | ConnEvent::Reset
                | ConnEvent::TimedOut
                | ConnEvent::Unreachable => {
                    self.connections.remove(&conn);
                }
                ConnEvent::Connected | ConnEvent::Refused | ConnEvent::Drained => {}
            },
            Input::Disk(tag, outcome) => self.on_disk(tag.arg, outcome, ctx),
            Input::Admin(slot) => ctx.discard(slot),
            Input::Timer(_) | Input::Granted(_) | Input::Flow(..) => {}
        }
    }

    fn tag_name(&self, _tag: Tag) -> &'static str {
        "filer disk"
    }
}
