//! Rules for durability and recovery: step-down, log truncation, snapshots and epoch files.
//!
//! Follows ZooKeeper 3.8.4 and 3.9.4 `ZooKeeperServer#shutdown`, `ZKDatabase#truncateLog`,
//! `FileTxnSnapLog#restore`, `QuorumPeer#loadDataBase` and `#setCurrentEpoch`.

use hadr_core::mutation;

use crate::protocol::zab::types::{Epoch, Zxid};

/// `QuorumPeer.SyncMode`: the kind of synchronisation in progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SyncMode {
    /// Not synchronising.
    None,
    /// Receiving the missing transactions.
    Diff,
    /// The log was truncated.
    Trunc,
    /// A snapshot was received.
    Snap,
}

/// How far a leader or learner had progressed when its role ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ShutdownPhase {
    /// Serving clients.
    Served,
    /// Between NEWLEADER and UPTODATE: its log may be ahead of its tree.
    Unserved,
    /// In a sync: its tree may be ahead of its disk.
    Syncing(SyncMode),
    /// Before synchronisation.
    Early,
}

/// What a step-down does with the tree.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TreeRecovery {
    /// `fastForwardDataBase`: replays logged transactions that the tree lacks.
    FastForward,
    /// Leaves the tree unchanged.
    AsIs,
    /// Loads it again from the disk.
    Clear,
}

/// What happens to a learner's log thread and its queue when the role ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LogEnd {
    /// It is joined: everything is written first.
    Joined,
    /// It dies when it acknowledges its current batch on the closed socket.
    Dies,
    /// It is not stopped, and writes the rest of its queue later.
    LivesOn,
}

/// What happens to snapshots newer than the TRUNC zxid.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NewerSnapshots {
    /// They are removed.
    Removed,
    /// They are skipped now but loaded at the next restart.
    PassedOver,
    /// The newest is loaded regardless.
    Loaded,
}

/// How much of a transaction a concurrent snapshot thread can see.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Progress {
    /// Nothing is applied yet.
    Begun,
    /// Only the first part is applied.
    FirstPart,
    /// The whole transaction is applied.
    Whole,
}

/// Rules that keep memory, log and snapshots consistent.
#[derive(Clone, Copy, Debug)]
pub struct DiskRules {
    /// What a step-down does with the tree.
    pub keep: fn(ShutdownPhase) -> TreeRecovery,
    /// Given the last zxids in memory and on disk, whether the tree must be reloaded.
    pub ahead: fn(Zxid, Zxid) -> bool,
    /// How a learner's log thread ends.
    pub log_end: LogEnd,
    /// What TRUNC does with newer snapshots.
    pub newer: NewerSnapshots,
    /// Whether the log writer is reopened after TRUNC, so that appends leave no hole.
    pub reopens: bool,
    /// Whether a learner exits if it cannot truncate its log.
    pub minds_failed_cut: bool,
    /// Whether the synchronisation snapshot is made durable before it is acknowledged.
    pub snapshot_synced: fn(SyncMode) -> bool,
    /// Whether SNAP starts a new log file, so that no later DIFF spans the gap.
    pub snap_begins_log: bool,
    /// Whether data newer than a received snapshot is removed once that snapshot is durable.
    pub snap_cuts: bool,
    /// When a transaction becomes `lastProcessedZxid`, which names the snapshot.
    pub processed_at: Progress,
    /// Chooses the current epoch at startup from `currentEpoch`, `currentEpoch.tmp` and the last
    /// zxid's epoch.
    pub epoch_found: fn(Epoch, Option<Epoch>, Epoch) -> Epoch,
    /// Whether startup waits for a successful fsync of the log, whose tail may only be in the page
    /// cache after a kill. Also covers the first snapshot, without which the log is not trusted.
    pub log_synced_at_start: bool,
    /// Whether writing `currentEpoch` waits for a log whose fsync has failed. The new epoch
    /// outvotes servers with longer logs, so its history must be durable first.
    pub log_synced_before_epoch: bool,
    /// Whether the log is truncated from its last file backwards. `FileTxnLog#truncate` works
    /// forwards, so a crash midway leaves a hole.
    pub cuts_from_end: bool,
    /// Whether the in-memory epoch is updated only after its file is written.
    pub epoch_after_file: bool,
    /// Whether a log without a preceding snapshot is accepted as the complete history.
    pub trusts_log_alone: bool,
    /// Whether a server that has lost its files may vote although `db.autocreate` is off.
    pub amnesiac_votes: bool,
}

impl DiskRules {
    /// As in 3.8.4.
    pub const V3_8_4: DiskRules = DiskRules {
        keep,
        ahead: |_, _| false,
        log_end: LogEnd::Dies,
        newer: NewerSnapshots::Loaded,
        reopens: true,
        minds_failed_cut: true,
        snapshot_synced: |mode| matches!(mode, SyncMode::Snap),
        snap_begins_log: false,
        snap_cuts: false,
        processed_at: Progress::Whole,
        epoch_found: temporary_epoch,
        log_synced_at_start: false,
        log_synced_before_epoch: false,
        cuts_from_end: false,
        epoch_after_file: true,
        trusts_log_alone: false,
        amnesiac_votes: false,
    };

    /// 3.9.4 (log threads are joined), plus fixes for ZOOKEEPER-4837, 4882 and 5094, where memory,
    /// log and snapshots diverge. If a crash prevented the epoch write, the last transaction's
    /// epoch is used, as in 3.4.6.
    pub const PATCHED: DiskRules = DiskRules {
        keep: keep_consistent,
        ahead: |memory, disk| disk < memory,
        log_end: LogEnd::Joined,
        newer: NewerSnapshots::Removed,
        snapshot_synced: |_| true,
        snap_begins_log: true,
        snap_cuts: true,
        epoch_found: |file, _, zxid_epoch| file.max(zxid_epoch),
        log_synced_at_start: true,
        log_synced_before_epoch: true,
        cuts_from_end: true,
        ..DiskRules::V3_8_4
    };
}

/// `Leader#shutdown`, `Learner#shutdown` and `syncWithLeader`'s last lines.
pub const fn keep(ending: ShutdownPhase) -> TreeRecovery {
    match ending {
        ShutdownPhase::Served => TreeRecovery::FastForward,
        ShutdownPhase::Syncing(SyncMode::Snap) => TreeRecovery::Clear,
        ShutdownPhase::Unserved | ShutdownPhase::Syncing(_) | ShutdownPhase::Early => {
            TreeRecovery::AsIs
        }
    }
}

/// Ensures that the tree is neither behind the log nor ahead of the disk.
pub const fn keep_consistent(ending: ShutdownPhase) -> TreeRecovery {
    match ending {
        ShutdownPhase::Served | ShutdownPhase::Unserved | ShutdownPhase::Early => {
            TreeRecovery::FastForward
        }
        ShutdownPhase::Syncing(_) => TreeRecovery::Clear,
    }
}

/// `loadDataBase`: uses `currentEpoch.tmp` if `currentEpoch` is older than the last transaction's
/// epoch.
fn temporary_epoch(file: Epoch, temporary: Option<Epoch>, zxid_epoch: Epoch) -> Epoch {
    if mutation!("zab/ignore-epoch-tmp", file < zxid_epoch, false) {
        temporary.unwrap_or(file)
    } else {
        file
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recovers_epoch_after_interrupted_write() {
        let found = |rules: DiskRules, temporary| {
            (rules.epoch_found)(Epoch(1), temporary, Epoch(2)) // the log is ahead
        };
        assert_eq!(found(DiskRules::V3_8_4, Some(Epoch(2))), Epoch(2));
        // the server then refuses to start
        assert_eq!(found(DiskRules::V3_8_4, None), Epoch(1));
        assert_eq!(found(DiskRules::PATCHED, None), Epoch(2));
    }
}
