//! A write-ahead log with group commit, and the messages that wait for it.

use std::collections::VecDeque;

use hadr_core::engine::{Ctx, DiskOutcome, FileName, Record, Tag};

/// The `Tag::kind` of the log's syncs.
pub(crate) const SYNC: u32 = 0;
/// Further messages are dropped while the disk is stalled.
const HELD_MAX: usize = 65_536;

/// Counts writes: `durable <= written` and `required <= written`.
#[derive(Clone)]
pub(crate) struct Wal<M> {
    file: FileName,
    written: u64,
    required: u64,
    durable: u64,
    is_syncing: bool,
    /// The write that began the current file, until the older files have been removed.
    rewritten_at: Option<u64>,
    held: VecDeque<(u64, M)>,
}

impl<M> Wal<M> {
    pub(crate) const fn new(kind: &'static str) -> Wal<M> {
        Wal {
            file: FileName(kind, 0),
            written: 0,
            required: 0,
            durable: 0,
            is_syncing: false,
            rewritten_at: None,
            held: VecDeque::new(),
        }
    }

    /// The records of all files, oldest first. A crash during a rewrite leaves several files.
    pub(crate) fn load<R: Record>(&mut self, ctx: &Ctx<'_>) -> Vec<R> {
        let files = ctx.files(self.file.0);
        self.file = files.last().copied().unwrap_or(self.file);
        let logs = files.into_iter().filter_map(|file| ctx.records::<R>(file));
        logs.flat_map(|log| log.iter().cloned()).collect()
    }

    pub(crate) fn append<R: Record>(&mut self, record: R, ctx: &mut Ctx<'_>) {
        self.written += 1;
        ctx.append(self.file, record);
    }

    /// Starts a file that replaces the older ones once it is durable.
    pub(crate) fn rewrite<R: Record>(&mut self, records: &[R], ctx: &mut Ctx<'_>) {
        self.file.1 += 1;
        self.written += 1;
        self.rewritten_at = Some(self.written);
        ctx.append_all(self.file, records);
    }

    /// Makes later messages wait until everything written so far is durable.
    pub(crate) const fn barrier(&mut self) {
        self.required = self.written;
    }

    pub(crate) fn hold(&mut self, message: M) {
        if self.held.len() < HELD_MAX {
            self.held.push_back((self.required, message));
        }
    }

    /// The next message that may be sent. Starts the sync that the others wait for.
    pub(crate) fn release(&mut self, ctx: &mut Ctx<'_>) -> Option<M> {
        if self.durable < self.required || self.rewritten_at.is_some() {
            self.sync(ctx);
        }
        self.held.front().filter(|(required, _)| *required <= self.durable)?;
        self.held.pop_front().map(|(_, message)| message)
    }

    pub(crate) fn sync(&mut self, ctx: &mut Ctx<'_>) {
        if self.durable < self.written && !std::mem::replace(&mut self.is_syncing, true) {
            ctx.sync(self.file, Tag::with(SYNC, self.written));
        }
    }

    pub(crate) fn on_synced(&mut self, tag: Tag, outcome: DiskOutcome, ctx: &mut Ctx<'_>) {
        if outcome == DiskOutcome::Failed {
            return ctx.exit("could not write to its disk");
        }
        (self.durable, self.is_syncing) = (tag.arg, false);
        if self.rewritten_at.take_if(|write| *write <= tag.arg).is_some() {
            let files = ctx.files(self.file.0).into_iter();
            files.filter(|file| file.1 < self.file.1).for_each(|file| ctx.remove(file));
        }
    }
}
