//! An in-memory volume for ZAB tests. Written data survives a kill, but only synced data survives a
//! power loss.

use super::super::interface::{Logged, Machine, Volume};
use super::super::types::{Epoch, Zxid};
use super::super::verifier::{Views, Voters};

/// Marks a transaction as a configuration.
pub(crate) const RECONFIG: u64 = 1 << 63;

/// A state machine that records the transactions applied to it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct RecordingMachine {
    pub(crate) applied: Vec<(Zxid, u64)>,
}

impl Machine for RecordingMachine {
    type Txn = u64;
    type Outcome = ();
    fn apply(&mut self, zxid: Zxid, txn: &u64) {
        if self.applied.last().is_none_or(|(last, _)| *last < zxid) {
            self.applied.push((zxid, *txn));
        }
    }
    /// If the highest bit is set, the remaining bits are the voter set.
    fn reconfig(txn: &u64) -> Option<Voters> {
        txn.checked_sub(RECONFIG).map(Voters)
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Disk {
    pub(crate) log: Vec<Logged<u64>>,
    pub(crate) synced: usize,
    /// Zxid, state, whether it is durable.
    pub(crate) snapshots: Vec<(Zxid, RecordingMachine, bool)>,
    pub(crate) accepted_epoch: Option<Epoch>,
    pub(crate) current_epoch: Option<Epoch>,
    pub(crate) current_epoch_tmp: Option<Epoch>,
    pub(crate) views: Option<Views>,
    /// Where the last file of the log begins.
    pub(crate) last_file_start: usize,
    pub(crate) full: bool,
    /// An append has failed for lack of space since the last sync.
    pub(crate) append_failed: bool,
    /// The data directory was erased.
    pub(crate) wiped: bool,
}

impl Disk {
    pub(crate) fn lose_power(&mut self) {
        self.log.truncate(self.synced);
        self.current_epoch_tmp = None;
        self.snapshots.retain(|(_, _, durable)| *durable);
    }

    pub(crate) fn truncate(&mut self, keep: Zxid) {
        let cut = self.log.iter().position(|logged| keep < logged.zxid);
        self.log.truncate(cut.unwrap_or(self.log.len()));
        self.synced = self.synced.min(self.log.len());
        self.roll();
    }

    pub(crate) const fn roll(&mut self) {
        self.last_file_start = self.log.len();
    }
}

impl Volume<RecordingMachine> for Disk {
    fn snapshot(&self, newest: Option<Zxid>) -> Option<(Zxid, RecordingMachine)> {
        let within = |zxid: Zxid| newest.is_none_or(|newest| zxid <= newest);
        let candidates = self.snapshots.iter().filter(|(zxid, ..)| within(*zxid));
        let found = candidates.max_by_key(|(zxid, ..)| *zxid);
        let found = found.map(|(zxid, state, _)| (*zxid, state.clone()));
        // `snapshot.0` of a new server.
        found.or_else(|| (!self.wiped).then(|| (Zxid::ZERO, RecordingMachine::default())))
    }
    fn last_logged(&self) -> Zxid {
        let snapshots = self.snapshots.iter().map(|(zxid, ..)| *zxid);
        let logged = self.log.last().map(|logged| logged.zxid);
        snapshots.chain(logged).max().unwrap_or(Zxid::ZERO)
    }
    fn log_after(&self, zxid: Zxid) -> Vec<Logged<u64>> {
        self.log.iter().filter(|logged| zxid < logged.zxid).cloned().collect()
    }
    fn log_for_sync(&self, zxid: Zxid, one_file: bool) -> Option<Vec<Logged<u64>>> {
        let log = if one_file { &self.log[self.last_file_start..] } else { &self.log[..] };
        log.first().is_some_and(|logged| logged.zxid <= zxid).then(|| log.to_vec())
    }
    fn has_log(&self) -> bool {
        !self.log.is_empty()
    }
    fn has_room(&self) -> bool {
        !self.full
    }
    fn is_meant_to_be_empty(&self) -> bool {
        !self.wiped
    }
    fn accepted_epoch(&self) -> Option<Epoch> {
        self.accepted_epoch
    }
    fn current_epoch(&self) -> Option<Epoch> {
        self.current_epoch
    }
    fn current_epoch_tmp(&self) -> Option<Epoch> {
        self.current_epoch_tmp
    }
    fn views(&self) -> Option<Views> {
        self.views
    }
}
