//! Rules of the disk: what is written before what, and what memory may say beyond it.
//!
//! Here: what a step-down keeps, how a log ends and is cut, which snapshots count, which epoch a
//! start finds.
//! Never here: files, their layout.
//! Modelled on: 3.8.4 and 3.9.4 `ZooKeeperServer#shutdown`, `ZKDatabase#truncateLog`,
//! `FileTxnSnapLog#restore`, `QuorumPeer#loadDataBase`, `#setCurrentEpoch`.

use crate::mutation;
use crate::protocols::zab::types::{Epoch, Zxid};

/// `QuorumPeer.SyncMode`: what a learner is in the middle of.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SyncMode {
    /// Nothing, or it is over.
    None,
    /// Transactions on top of its own.
    Diff,
    /// Its log was cut.
    Trunc,
    /// It received a state.
    Snap,
}

/// How a learner's or leader's service ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    /// It served.
    Served,
    /// Between NEWLEADER and UPTODATE: its log may be ahead of its tree.
    Unserved,
    /// In a sync: its tree may be ahead of its disk.
    Syncing(SyncMode),
    /// Before any of that.
    Early,
}

/// What a step-down does with the tree.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Keep {
    /// `fastForwardDataBase`: replays what the log has and the tree has not.
    FastForward,
    /// Nothing.
    AsIs,
    /// Loads it again from the disk.
    Clear,
}

/// What becomes of a learner's log thread, and of what it had queued, with its role.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LogEnd {
    /// It is joined: everything is written first.
    Joined,
    /// It dies when it acknowledges the batch under way on the closed socket.
    Dies,
    /// Nobody stops it: it writes the rest when it gets to it.
    LivesOn,
}

/// What becomes of snapshots that are newer than what TRUNC keeps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Newer {
    /// They are removed.
    Removed,
    /// They are passed over now and found by the next start.
    PassedOver,
    /// The newest is loaded, as ever.
    Loaded,
}

/// How far a transaction is applied, as a thread that copies the tree may find it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Progress {
    /// The tree has nothing of it.
    Begun,
    /// The tree has the first of its parts.
    FirstPart,
    /// The tree has all of it.
    Whole,
}

/// What disk and memory go by.
#[derive(Clone, Copy, Debug)]
pub struct DiskRules {
    /// What a step-down does with the tree.
    pub keep: fn(Ending) -> Keep,
    /// Whether a tree at the first is loaded again from a disk at the second.
    pub ahead: fn(Zxid, Zxid) -> bool,
    /// How a learner's log thread ends.
    pub log_end: LogEnd,
    /// What TRUNC does with newer snapshots.
    pub newer: Newer,
    /// Whether appends after TRUNC go to the end of the log as it is then.
    pub reopens: bool,
    /// Whether a learner that cannot cut its log goes no further.
    pub minds_failed_cut: bool,
    /// Whether what a sync brought is durable as a snapshot before anything is said about it.
    pub snapshot_synced: fn(SyncMode) -> bool,
    /// Whether a received state ends the log file: nobody is sent what lies across the gap.
    pub snap_begins_log: bool,
    /// Whether what the disk has beyond a received state goes, once that state is durable.
    pub snap_cuts: bool,
    /// From when on a transaction is `lastProcessedZxid`, after which a snapshot is named.
    pub processed_at: Progress,
    /// The current epoch that a start finds: the file's, its temporary one's, the last zxid's.
    pub epoch_found: fn(Epoch, Option<Epoch>, Epoch) -> Epoch,
    /// Whether a start syncs the log that it reads: a kill may have left its end in memory alone.
    /// It waits until that succeeds. And the first snapshot, without which no log is believed.
    pub log_synced_at_start: bool,
    /// Whether `currentEpoch` waits for a log whose fsync has failed: that epoch outvotes servers
    /// with longer logs, so the history that it stands for must be on the disk first.
    pub log_synced_before_epoch: bool,
    /// Whether a log is cut from its last file backwards. `FileTxnLog#truncate` goes forwards, and
    /// a crash on the way leaves a hole.
    pub cuts_from_end: bool,
    /// Whether an epoch is remembered only once its file is written.
    pub epoch_after_file: bool,
    /// Whether a log without the snapshot that it follows is taken for the whole history.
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
        newer: Newer::Loaded,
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

    /// As in 3.9.4 (log threads are joined) and, where that release lets memory, log and snapshots
    /// fall apart, with the change that mends it: ZOOKEEPER-4837, 4882, 5094; the epoch that a
    /// crash kept from its file is that of the last transaction, as 3.4.6 had it.
    pub const MENDED: DiskRules = DiskRules {
        keep: keep_level,
        ahead: |memory, disk| disk < memory,
        log_end: LogEnd::Joined,
        newer: Newer::Removed,
        snapshot_synced: |_| true,
        snap_begins_log: true,
        snap_cuts: true,
        epoch_found: |file, _, of_zxid| file.max(of_zxid),
        log_synced_at_start: true,
        log_synced_before_epoch: true,
        cuts_from_end: true,
        ..DiskRules::V3_8_4
    };
}

/// `Leader#shutdown`, `Learner#shutdown` and `syncWithLeader`'s last lines.
pub const fn keep(ending: Ending) -> Keep {
    match ending {
        Ending::Served => Keep::FastForward,
        Ending::Syncing(SyncMode::Snap) => Keep::Clear,
        Ending::Unserved | Ending::Syncing(_) | Ending::Early => Keep::AsIs,
    }
}

/// No tree stays behind its log, or ahead of its disk.
pub const fn keep_level(ending: Ending) -> Keep {
    match ending {
        Ending::Served | Ending::Unserved | Ending::Early => Keep::FastForward,
        Ending::Syncing(_) => Keep::Clear,
    }
}

/// `loadDataBase`: a temporary file counts where the epoch is older than the last transaction's.
fn temporary_epoch(file: Epoch, temporary: Option<Epoch>, of_zxid: Epoch) -> Epoch {
    if mutation!("zab/ignore-epoch-tmp", file < of_zxid, false) {
        temporary.unwrap_or(file)
    } else {
        file
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_start_finds_the_epoch_whose_file_was_under_way() {
        let found = |rules: DiskRules, temporary| {
            (rules.epoch_found)(Epoch(1), temporary, Epoch(2)) // the log is ahead
        };
        assert_eq!(found(DiskRules::V3_8_4, Some(Epoch(2))), Epoch(2));
        assert_eq!(found(DiskRules::V3_8_4, None), Epoch(1)); // and refuses to start
        assert_eq!(found(DiskRules::MENDED, None), Epoch(2));
    }
}
