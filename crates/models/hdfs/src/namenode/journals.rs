//! Performs the I/O for `protocol::namenode::journal_set` on the shared and local journals.
//!
//! Upstream: Hadoop `JournalSet` (3.4.1).

use std::sync::Arc;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Tag;

use super::local_journal::{self, EditsRecord};
use super::options::Options;
use super::shared_journal::{FlushBatch, SharedJournal};
use super::tags;
use crate::protocol::namenode::journal_set::{JournalSet, Next, Operation};

#[derive(Clone, Debug)]
pub(super) enum JournalOp {
    Recover,
    Start { txid: u64 },
    Flush(FlushBatch),
    Finalize { first: u64, last: u64 },
}

impl JournalOp {
    pub(super) fn run_on(self, shared: &mut impl SharedJournal, ctx: &mut Ctx<'_>) {
        match self {
            JournalOp::Recover => shared.recover(ctx),
            JournalOp::Start { txid } => shared.start_segment(txid, ctx),
            JournalOp::Flush(batch) => shared.flush(batch, ctx),
            JournalOp::Finalize { first, last } => shared.finalize(first, last, ctx),
        }
    }

    const fn operation(&self) -> Operation {
        match self {
            JournalOp::Recover => Operation::Recover,
            JournalOp::Start { .. } => Operation::StartSegment,
            JournalOp::Flush(_) => Operation::Flush,
            JournalOp::Finalize { .. } => Operation::Finalize,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum JournalOutcome {
    /// Succeeded on enough journals.
    Done(Operation),
    /// Failed fatally.
    Exit(&'static str),
}

/// A NameNode's journals and the operation in progress.
#[derive(Clone)]
pub(super) struct Journals<S> {
    set: JournalSet,
    pub(super) shared: Option<S>,
    /// The shared journal's position in the write order.
    shared_index: usize,
    local_dirs: usize,
    op: Option<JournalOp>,
}

impl<S: SharedJournal> Journals<S> {
    /// `local`: whether each local directory is required.
    pub(super) fn new(shared: Option<S>, local: &[bool], options: &Options) -> Journals<S> {
        let shared_index = if options.rules.shared_first { 0 } else { local.len() };
        let mut required = local.to_vec();
        if shared.is_some() {
            required.insert(shared_index, true);
        }
        let set = JournalSet::new(&required, options.edits_dir_minimum);
        Journals { set, shared, shared_index, local_dirs: local.len(), op: None }
    }

    pub(super) const fn local_dirs(&self) -> usize {
        self.local_dirs
    }

    /// Starts an operation. Returns its result if it completes immediately.
    pub(super) fn begin(&mut self, op: JournalOp, ctx: &mut Ctx<'_>) -> Option<JournalOutcome> {
        assert!(self.op.is_none(), "one operation at a time");
        let next = self.set.begin(op.operation());
        self.op = Some(op);
        self.advance(next, ctx)
    }

    /// Handles the current journal's result.
    pub(super) fn on_result(&mut self, ok: bool, ctx: &mut Ctx<'_>) -> Option<JournalOutcome> {
        let next = self.set.on_result(ok);
        self.advance(next, ctx)
    }

    fn advance(&mut self, mut next: Next, ctx: &mut Ctx<'_>) -> Option<JournalOutcome> {
        loop {
            match next {
                Next::Exit(reason) => return Some(JournalOutcome::Exit(reason)),
                Next::Done => {
                    let op = self.op.take().expect("an operation runs");
                    return Some(JournalOutcome::Done(op.operation()));
                }
                Next::Ask(journal) if self.dispatch(journal, ctx) => {
                    next = self.set.on_result(true);
                }
                Next::Ask(_) => return None,
            }
        }
    }

    /// Runs the operation on one journal and returns true if it completed immediately. Local
    /// renames take negligible time.
    fn dispatch(&mut self, journal: usize, ctx: &mut Ctx<'_>) -> bool {
        let op = self.op.as_ref().expect("an operation runs");
        let directory = match (&mut self.shared, journal) {
            (Some(shared), at) if at == self.shared_index => {
                op.clone().run_on(shared, ctx);
                return false;
            }
            (Some(_), local) => local - usize::from(self.shared_index < local),
            (None, local) => local,
        };
        match op {
            JournalOp::Recover => local_journal::recover(directory, ctx),
            JournalOp::Start { .. } => {}
            JournalOp::Flush(batch) => {
                let file = local_journal::in_progress(directory, batch.segment);
                let bytes = u32::try_from(batch.bytes).unwrap_or(u32::MAX);
                ctx.append(file, EditsRecord { edits: Arc::clone(&batch.edits), bytes });
                ctx.sync(file, Tag::new(tags::LOCAL_SYNC));
                return false;
            }
            JournalOp::Finalize { first, .. } => local_journal::finalize(directory, *first, ctx),
        }
        true
    }
}
