//! Volume: what survives a process, and what a power loss takes.
//!
//! Here: files of typed records with a synced mark; devices that many volumes may share.
//! Never here: what a record means; when an operation is due (that is `disk`).
//! Modelled on: turmoil-fs's pending and durable writes; POSIX fsync and rename.

use std::any::Any;

use super::dice::{Words, below};
pub use super::directory::FileName;
use super::directory::{Directory, Habit, Place};
use super::log::Log;
use super::time::{SimDuration, SimTime};
use crate::mutation;

/// How long a change stays in memory alone if nobody syncs it: Linux writes back what has been
/// dirty for 30 s (`dirty_expire_centisecs`), and looks every 5 s (`dirty_writeback_centisecs`).
const WRITE_BACK: SimDuration = SimDuration::from_secs(35);

/// What a file holds.
pub trait Record: Clone + Send + Sync + 'static {
    /// Its size on the disk.
    fn bytes(&self) -> u32;
}

pub(super) trait AnyFile: Any + Send {
    fn clone_box(&self) -> Box<dyn AnyFile>;
    fn len(&self) -> usize;
    fn truncate(&mut self, keep: usize);
}

impl<R: Record> AnyFile for Log<R> {
    fn clone_box(&self) -> Box<dyn AnyFile> {
        Box::new(self.clone())
    }
    fn len(&self) -> usize {
        Log::len(self)
    }
    fn truncate(&mut self, keep: usize) {
        Log::truncate(self, keep);
    }
}

/// A one-record file's content.
pub(super) fn single<R: Record>(record: R) -> Box<dyn AnyFile> {
    let mut log = Log::new();
    log.push(record);
    Box::new(log)
}

#[derive(Clone)]
struct File {
    /// Which file it is, whatever it is called by now.
    inode: u64,
    data: Box<dyn AnyFile>,
    /// Records that a power loss leaves.
    synced: usize,
    /// What the platter holds instead, after an unsynced change that was no append.
    platter: Option<Box<dyn AnyFile>>,
    /// The file has only been cut since: the file system's journal knows that, and goes to the
    /// platter with whatever is synced next.
    cut: bool,
    /// Counts changes that were no appends: an older sync does not cover them.
    version: u64,
    bytes_unsynced: u64,
    /// The first change that may be in memory alone.
    dirty_since: Option<SimTime>,
    /// A write found no room: the next sync that is asked for reports it.
    short: bool,
    /// Nobody has been told yet: whoever writes on has given up upstream, so nothing more arrives.
    untold: bool,
    /// Behind its last record lies something that cannot be read.
    damaged: bool,
}

impl Clone for Box<dyn AnyFile> {
    fn clone(&self) -> Box<dyn AnyFile> {
        self.clone_box()
    }
}

/// What a sync that was asked for now will cover; by default nothing, since inodes begin at 1.
#[derive(Clone, Copy, Default)]
pub(super) struct Coverage {
    place: Place,
    inode: u64,
    pub(super) records: usize,
    pub(super) version: u64,
    pub(super) bytes: u64,
    short: bool,
}

impl File {
    /// Nothing of it is synced.
    fn new(inode: u64, data: Box<dyn AnyFile>) -> File {
        File {
            inode,
            data,
            synced: 0,
            platter: None,
            cut: false,
            version: 0,
            bytes_unsynced: 0,
            dirty_since: None,
            short: false,
            untold: false,
            damaged: false,
        }
    }

    /// What was there when the sync was asked for is on the platter.
    #[inline]
    fn synced(&mut self, covered: Coverage) {
        self.bytes_unsynced = self.bytes_unsynced.saturating_sub(covered.bytes);
        if mutation!("engine/sync-not-durable", self.version == covered.version, false) {
            let records = self.data.len();
            self.synced = self.synced.max(covered.records.min(records));
            self.platter = None;
            if self.synced == records {
                self.dirty_since = None;
            }
        }
    }

    /// Before a change, and before a power loss: what the kernel has written back by now is on the
    /// platter.
    #[inline]
    fn write_back(&mut self, reached: SimTime) {
        if self.dirty_since.is_some_and(|since| since + WRITE_BACK <= reached) {
            (self.synced, self.platter, self.cut) = (self.data.len(), None, false);
            (self.bytes_unsynced, self.dirty_since) = (0, None);
        }
    }

    #[inline]
    fn changes(&mut self, clock: Clock) {
        self.write_back(clock.reached);
        self.dirty_since.get_or_insert(clock.now);
    }
}

fn next(inode_last: &mut u64) -> u64 {
    *inode_last += 1;
    *inode_last
}

/// What a volume is told before it changes.
#[derive(Clone, Copy, Default)]
pub(super) struct Clock {
    pub(super) now: SimTime,
    /// The moment up to which the device has taken what the kernel writes back.
    pub(super) reached: SimTime,
}

/// The files of one process.
#[derive(Clone, Default)]
pub(super) struct Volume {
    pub(super) clock: Clock,
    files: Directory<File>,
    inode_last: u64,
    /// Which file was appended to last.
    appended: u64,
    /// Some file may have been cut since the last sync.
    any_cut: bool,
    pub(super) full: bool,
}

impl Volume {
    pub(super) fn records<R: Record>(&self, name: FileName) -> Option<&Log<R>> {
        let file = self.files.get(&name)?;
        Some((&*file.data as &dyn Any).downcast_ref().unwrap_or_else(|| wrong_type(name)))
    }

    pub(super) fn names(&self, kind: &'static str) -> Vec<FileName> {
        self.files.names().filter(|name| name.0 == kind).collect()
    }

    #[inline(never)]
    pub(super) fn append<R: Record>(&mut self, name: &FileName, record: R) {
        let place = self.files.place_of(name, Habit::Appends);
        let place = place.unwrap_or_else(|| self.create::<R>(*name));
        let file = self.files.at(place).expect("a name has a file");
        self.appended = file.inode;
        if self.full || file.untold {
            (file.short, file.untold) = (true, true);
            return;
        }
        file.changes(self.clock);
        file.bytes_unsynced += u64::from(record.bytes());
        let log = (&mut *file.data as &mut dyn Any).downcast_mut::<Log<R>>();
        log.unwrap_or_else(|| wrong_type(*name)).push(record);
    }

    #[cold]
    fn create<R: Record>(&mut self, name: FileName) -> Place {
        self.files.insert(name, File::new(next(&mut self.inode_last), Box::new(Log::<R>::new())))
    }

    /// In place, unsynced: a power loss may bring the old content back.
    pub(super) fn overwrite(&mut self, name: FileName, data: Box<dyn AnyFile>, bytes: u64) {
        let full = self.full;
        match self.files.get_mut(&name) {
            Some(file) if full => file.short = true,
            Some(file) => {
                file.changes(self.clock);
                let old = std::mem::replace(&mut file.data, data);
                file.platter.get_or_insert(old);
                file.cut = false;
                file.version += 1;
                file.bytes_unsynced += bytes;
            }
            None => {
                let mut file = File::new(next(&mut self.inode_last), data);
                file.changes(self.clock);
                self.files.insert(name, File { bytes_unsynced: bytes, short: full, ..file });
            }
        }
    }

    /// The same of a one-record file; nothing is made anew if the platter's content is kept.
    #[inline(never)]
    pub(super) fn overwrite_record<R: Record>(&mut self, name: &FileName, record: R) {
        let bytes = u64::from(record.bytes());
        if let Some(place) = self.files.place_of(name, Habit::Overwrites)
            && let Some(file) = self.files.at(place)
            && file.platter.is_some()
            && !self.full
            && let Some(log) = (&mut *file.data as &mut dyn Any).downcast_mut::<Log<R>>()
            && let Some(only) = log.only_mut()
            && file.dirty_since.is_some_and(|since| self.clock.reached < since + WRITE_BACK)
        {
            *only = record;
            file.version += 1;
            file.bytes_unsynced += bytes;
            return;
        }
        self.overwrite(*name, single(record), bytes);
    }

    /// A file that was written aside takes the name. `false`: there was no room for it.
    #[cold]
    pub(super) fn end_replace(
        &mut self,
        name: FileName,
        (data, bytes): (Box<dyn AnyFile>, u64),
        lies: bool,
    ) -> bool {
        match (self.full, lies) {
            (true, _) => {}
            (false, true) => self.overwrite(name, data, bytes),
            (false, false) => self.install(name, data),
        }
        !self.full
    }

    /// As written, synced and renamed.
    pub(super) fn install(&mut self, name: FileName, data: Box<dyn AnyFile>) {
        let synced = data.len();
        let file = File::new(next(&mut self.inode_last), data);
        self.files.insert(name, File { synced, ..file });
        self.commit_journal();
    }

    #[inline]
    fn commit_journal(&mut self) {
        if std::mem::take(&mut self.any_cut) {
            std::hint::cold_path();
            self.files.for_each(|file| _ = file.platter.take_if(|_| std::mem::take(&mut file.cut)));
        }
    }

    pub(super) fn truncate(&mut self, name: FileName, keep: usize) {
        let Some(file) = self.files.get_mut(&name) else { return };
        file.damaged = false;
        if file.data.len() <= keep {
            return;
        }
        file.changes(self.clock);
        file.version += 1; // a sync under way covers what was cut off
        if keep < file.synced {
            let old = file.data.clone_box();
            file.cut |= file.platter.is_none();
            self.any_cut = true;
            file.platter.get_or_insert(old);
        }
        file.data.truncate(keep);
        file.synced = file.synced.min(keep);
    }

    pub(super) fn rename(&mut self, from: FileName, to: FileName) {
        self.files.rename(&from, to);
    }

    pub(super) fn remove(&mut self, name: FileName) {
        self.files.remove(&name);
    }

    /// The last records of the log that was written last can no longer be read. `false`: there is
    /// none.
    pub(super) fn corrupt(&mut self, records: usize) -> bool {
        let appended = self.appended;
        let last = |file: &File| file.inode == appended && 0 < file.data.len();
        let Some(file) = self.files.find(last) else { return false };
        file.data.truncate(file.data.len().saturating_sub(records));
        file.synced = file.synced.min(file.data.len());
        file.version += 1; // a sync under way covers what is gone
        (file.platter, file.damaged) = (None, true);
        true
    }

    pub(super) fn is_damaged(&self, name: FileName) -> bool {
        self.files.get(&name).is_some_and(|file| file.damaged)
    }

    pub(super) fn wipe(&mut self, kind: Option<&str>) {
        let goes = |name: &FileName| kind.is_none_or(|kind| name.0 == kind);
        let gone = Vec::from_iter(self.files.names().filter(goes));
        gone.iter().for_each(|name| self.files.remove(name));
    }

    /// Upstream's writer hears of a write without room from that write: of one that came after this
    /// sync was asked for, a later sync tells.
    #[inline]
    pub(super) fn coverage(&mut self, name: &FileName) -> Coverage {
        let Some(place) = self.files.place_of(name, Habit::Appends) else {
            return Coverage::default();
        };
        let file = self.files.at(place).expect("a name has a file");
        Coverage {
            place,
            inode: file.inode,
            records: file.data.len(),
            version: file.version,
            bytes: file.bytes_unsynced,
            short: std::mem::take(&mut file.short),
        }
    }

    /// A sync ends. `false`: the volume is full, or a write to the file had found no room.
    #[inline]
    pub(super) fn end_sync(&mut self, covered: Coverage, lies: bool) -> bool {
        let full = self.full;
        let file = self.files.at(covered.place).filter(|file| file.inode == covered.inode);
        let Some(file) = file else { return !full };
        let failed = covered.short || full;
        file.untold &= !covered.short;
        if !(failed || lies) {
            file.synced(covered);
            self.commit_journal();
        }
        !failed
    }

    /// Whoever had to be told of a failed write is gone.
    pub(super) fn forget_failures(&mut self) {
        self.files.for_each(|file| (file.short, file.untold) = (false, false));
    }

    /// Drops what lies behind the synced mark: the kernel may have written a part of it back.
    pub(super) fn lose_power(&mut self, mut draw: impl FnMut() -> Words) {
        self.files.for_each(|file| {
            file.write_back(self.clock.reached);
            let Words([first, second]) = draw();
            if let Some(platter) = file.platter.take_if(|_| first & 1 == 0) {
                file.data = platter;
                file.synced = file.data.len();
            }
            let behind = file.data.len() - file.synced.min(file.data.len());
            let kept = below(second, behind as u64 + 1);
            let kept = usize::try_from(kept).expect("a count of records");
            file.data.truncate(file.synced + kept);
            file.synced = file.data.len();
            (file.platter, file.bytes_unsynced, file.dirty_since) = (None, 0, None);
            file.version += 1;
        });
    }
}

fn wrong_type<T>(name: FileName) -> T {
    panic!("file {name:?} holds records of another type")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Clone, PartialEq, Debug)]
    struct Batch(u32);
    impl Record for Batch {
        fn bytes(&self) -> u32 {
            100
        }
    }

    const EDITS: FileName = FileName("edits", 1);

    fn contents(volume: &Volume) -> Vec<u32> {
        volume.records::<Batch>(EDITS).unwrap().iter().map(|batch| batch.0).collect()
    }

    #[test]
    fn power_loss_takes_what_a_kill_leaves() {
        let mut volume = Volume::default();
        volume.append(&EDITS, Batch(1));
        let covered = volume.coverage(&EDITS);
        volume.append(&EDITS, Batch(2));
        assert!(volume.end_sync(covered, false)); // the sync was asked for before batch 2
        assert_eq!(contents(&volume), [1, 2]); // after a kill
        volume.lose_power(|| Words([0, 0]));
        assert_eq!(contents(&volume), [1]);
    }

    #[test]
    fn what_nobody_syncs_is_written_back_after_half_a_minute() {
        let at = |s: u64| {
            let now = SimTime::from_nanos(s * 1_000_000_000);
            Clock { now, reached: now }
        };
        let mut volume = Volume { clock: at(10), ..Volume::default() };
        volume.append(&EDITS, Batch(1));
        volume.clock = at(50);
        volume.append(&EDITS, Batch(2));
        let mut stalled = volume.clone();
        volume.lose_power(|| Words([0, 0]));
        assert_eq!(contents(&volume), [1]);
        stalled.clock = Clock { now: at(99).now, reached: at(84).now };
        stalled.lose_power(|| Words([0, 0]));
        assert_eq!(contents(&stalled), [1]);
    }

    #[test]
    fn a_sync_follows_its_file_through_a_rename_and_spares_a_namesake() {
        let finalized = FileName("edits_finalized", 1);
        let mut volume = Volume::default();
        volume.append(&EDITS, Batch(1));
        let covered = volume.coverage(&EDITS);
        volume.rename(EDITS, finalized);
        volume.append(&EDITS, Batch(2)); // another file of the old name
        assert!(volume.end_sync(covered, false));
        volume.lose_power(|| Words([0, 0]));
        assert_eq!(volume.records::<Batch>(finalized).unwrap().len(), 1);
        assert_eq!(contents(&volume), [0_u32; 0]);
    }

    #[test]
    fn a_write_without_room_fails_the_sync_that_is_asked_for_after_it() {
        let mut volume = Volume { full: true, ..Volume::default() };
        let before = volume.coverage(&EDITS);
        volume.append(&EDITS, Batch(1));
        let after = volume.coverage(&EDITS);
        volume.full = false;
        assert!(volume.end_sync(before, false));
        volume.append(&EDITS, Batch(2)); // there is room, but no hole must open
        assert!(!volume.end_sync(after, false));
        assert_eq!(contents(&volume), [0_u32; 0]);
        let behind = volume.coverage(&EDITS);
        assert!(!volume.end_sync(behind, false));
        volume.append(&EDITS, Batch(3));
        let next = volume.coverage(&EDITS);
        assert!(volume.end_sync(next, false), "it is told once");
        assert_eq!(contents(&volume), [3]);
    }

    #[test]
    fn corruption_takes_the_end_of_the_log_that_was_written_last() {
        let mut volume = Volume::default();
        assert!(!volume.corrupt(1));
        (1..=3).for_each(|batch| volume.append(&EDITS, Batch(batch)));
        volume.install(FileName("epoch", 0), single(Batch(9)));
        assert!(volume.corrupt(2) && volume.is_damaged(EDITS));
        assert_eq!(contents(&volume), [1]);
        volume.truncate(EDITS, 1); // what lay behind is gone
        assert!(!volume.is_damaged(EDITS));
    }

    #[test]
    fn a_cut_is_durable_with_the_next_sync_of_any_file() {
        let mut volume = Volume::default();
        (1..=2).for_each(|batch| volume.append(&EDITS, Batch(batch)));
        let covered = volume.coverage(&EDITS);
        volume.end_sync(covered, false);
        volume.truncate(EDITS, 1);
        let mut early = volume.clone();
        early.lose_power(|| Words([0, 0]));
        assert_eq!(contents(&early), [1, 2]);
        volume.install(FileName("epoch", 0), single(Batch(9)));
        volume.lose_power(|| Words([0, 0]));
        assert_eq!(contents(&volume), [1]);
    }

    #[test]
    fn an_unsynced_overwrite_may_come_undone() {
        let mut volume = Volume::default();
        volume.install(EDITS, single(Batch(1)));
        volume.overwrite(EDITS, single(Batch(2)), 8);
        let mut kept = volume.clone();
        kept.lose_power(|| Words([1, u64::MAX]));
        assert_eq!(contents(&kept), [2]);
        volume.lose_power(|| Words([0, 0]));
        assert_eq!(contents(&volume), [1]);
    }
}
