//! The in-memory data tree, its last zxid, and the committed log from which DIFF is served.
//!
//! Follows ZooKeeper 3.8.4 `ZKDatabase`, `FileTxnSnapLog#restore` and `#fastForwardFromEdits`.

use std::collections::VecDeque;

use super::interface::{Logged, Machine, Volume};
use super::types::Zxid;

/// `ZKDatabase`. Volatile.
#[derive(Clone, Debug)]
pub struct Database<M: Machine> {
    tree: M,
    last_processed: Zxid,
    committed_log: VecDeque<Logged<M::Txn>>,
    committed_log_max: usize,
    loaded: bool,
}

impl<M: Machine> Database<M> {
    /// Creates an unloaded database. The committed log holds up to `commit_log_count + 1` entries.
    pub fn new(commit_log_count: usize) -> Database<M> {
        Database {
            tree: M::default(),
            last_processed: Zxid::ZERO,
            committed_log: VecDeque::new(),
            committed_log_max: commit_log_count,
            loaded: false,
        }
    }

    /// The replicated state machine.
    pub const fn tree(&self) -> &M {
        &self.tree
    }

    /// Mutable access, for changes that a leader makes without a transaction.
    pub const fn tree_mut(&mut self) -> &mut M {
        &mut self.tree
    }

    /// `lastProcessedZxid`.
    pub const fn last_processed(&self) -> Zxid {
        self.last_processed
    }

    /// The recent transactions, oldest first.
    pub const fn committed_log(&self) -> &VecDeque<Logged<M::Txn>> {
        &self.committed_log
    }

    /// Drops everything; the next [`Database::load`] reads the disk.
    pub fn clear(&mut self) {
        *self = Database::new(self.committed_log_max);
    }

    /// Loads the snapshot and replays the log after it, unless already loaded.
    pub fn load(&mut self, volume: &dyn Volume<M>) {
        if !self.loaded {
            self.restore(volume, None, None);
        }
    }

    /// `truncateLog`: reloads from snapshots up to `newest` and the log up to `keep`. The caller
    /// truncates the file in the same step.
    pub fn truncate_log(&mut self, volume: &dyn Volume<M>, keep: Zxid, newest: Option<Zxid>) {
        self.clear();
        self.restore(volume, newest, Some(keep));
    }

    fn restore(&mut self, volume: &dyn Volume<M>, newest: Option<Zxid>, keep: Option<Zxid>) {
        self.loaded = true;
        if let Some((zxid, state)) = volume.snapshot(newest) {
            (self.tree, self.last_processed) = (state, zxid);
        }
        self.replay(volume, keep);
    }

    /// `fastForwardDataBase`: applies the rest of the local log, including uncommitted
    /// transactions.
    pub fn fast_forward(&mut self, volume: &dyn Volume<M>) {
        self.replay(volume, None);
    }

    fn replay(&mut self, volume: &dyn Volume<M>, limit: Option<Zxid>) {
        for logged in volume.log_after(self.last_processed) {
            // Skip duplicate log entries (ZOOKEEPER-4712); transactions are idempotent.
            let known = logged.zxid <= self.last_processed;
            if !known && limit.is_none_or(|limit| logged.zxid <= limit) {
                self.commit(&logged);
            }
        }
    }

    /// Installs a received snapshot.
    pub fn replace(&mut self, state: M, zxid: Zxid) {
        self.clear();
        (self.tree, self.last_processed, self.loaded) = (state, zxid, true);
    }

    /// `setlastProcessedZxid`.
    pub const fn set_last_processed(&mut self, zxid: Zxid) {
        self.last_processed = zxid;
    }

    /// `processTxn` during a sync: applied, but not entered into the committed log.
    pub fn process(&mut self, logged: &Logged<M::Txn>) -> M::Outcome {
        self.last_processed = self.last_processed.max(logged.zxid);
        self.tree.apply(logged.zxid, &logged.txn)
    }

    /// Applies a transaction and appends it to the committed log.
    pub fn commit(&mut self, logged: &Logged<M::Txn>) -> M::Outcome {
        if self.committed_log_max < self.committed_log.len() {
            self.committed_log.pop_front();
        }
        self.committed_log.push_back(logged.clone());
        self.process(logged)
    }
}
