//! Snapshots: the tree as it was, and what has changed from one to another.
//!
//! Here: snapshots of the whole tree, their difference file by file, which deleted files they hold.
//! Never here: who copies what has changed, or takes a file back.
//! Modelled on: Hadoop `SnapshotManager`, `SnapshotDiffInfo`, `INodeFile.cleanSubtree`,
//! `OP_CREATE_SNAPSHOT` (3.4.1).
//! Left out: snapshots of one directory, open files (of which upstream takes the length of that
//! moment).

use super::namespace::{Change, Inode, InodeId, Kind, Name, Namespace, ROOT, Refusal, STUMP, find};
use super::shared_map::SharedMap;
use crate::collections::OrdMap;
use crate::mutation;

type Tree = SharedMap<(InodeId, Name), Inode>;

/// The tree as it was.
#[derive(Clone, Debug)]
struct Snapshot {
    tree: Tree,
    /// `Snapshot.id`: counted up.
    id: u64,
    /// The newest inode of then. Whatever is older and was not deleted until then is in it.
    inode_last: InodeId,
}

/// All snapshots of a tree, and the files that nothing but a snapshot has.
#[derive(Clone, Debug, Default)]
pub(super) struct Snapshots {
    by_name: OrdMap<u64, Snapshot>,
    id_last: u64,
    /// Deleted files whose blocks stay, and the newest snapshot of when they were deleted.
    deleted: OrdMap<InodeId, u64>,
}

impl Snapshots {
    fn tree(&self, name: u64) -> Option<&Tree> {
        self.by_name.get(&name).map(|snapshot| &snapshot.tree)
    }

    fn holds(&self, file: InodeId, id_last: u64) -> bool {
        let mut all = self.by_name.values();
        all.any(|snapshot| file <= snapshot.inode_last && snapshot.id <= id_last)
    }

    /// False: there is one of that name.
    pub(super) fn take(&mut self, name: u64, tree: &Tree, inode_last: InodeId) -> bool {
        self.id_last += 1;
        let snapshot = Snapshot { tree: tree.clone(), id: self.id_last, inode_last };
        self.by_name.insert(name, snapshot).is_none()
    }

    /// A file is deleted. True: a snapshot has it, so that its blocks stay.
    pub(super) fn keep(&mut self, file: InodeId) -> bool {
        let is_held =
            mutation!("sites/snapshot-loses-blocks", self.holds(file, self.id_last), false);
        if is_held {
            self.deleted.insert(file, self.id_last);
        }
        is_held
    }

    /// Deleted files that only this snapshot had; none: there is no such snapshot.
    pub(super) fn remove(&mut self, name: u64) -> Option<Vec<InodeId>> {
        self.by_name.remove(&name)?;
        let deleted = std::mem::take(&mut self.deleted);
        let (held, gone) = deleted.into_iter().partition(|(file, id)| self.holds(*file, *id));
        self.deleted = held;
        Some(gone.into_keys().collect())
    }
}

/// A path of two levels, and what lies there now; none: nothing any more.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Changed {
    /// Directory and name.
    pub path: [Name; 2],
    /// A directory, or a file that is complete.
    pub now: Option<Inode>,
}

impl Namespace {
    /// `createSnapshot`.
    ///
    /// # Errors
    /// There is one of that name.
    pub fn create_snapshot(
        &mut self,
        name: u64,
        mut log: impl FnMut(Change),
    ) -> Result<(), Refusal> {
        if self.snapshots.by_name.contains_key(&name) {
            return Err(Refusal::AlreadyExists);
        }
        self.apply(Change::CreateSnapshot(name));
        log(Change::CreateSnapshot(name));
        Ok(())
    }

    /// `deleteSnapshot`.
    ///
    /// # Errors
    /// There is none of that name.
    pub fn delete_snapshot(
        &mut self,
        name: u64,
        mut log: impl FnMut(Change),
    ) -> Result<(), Refusal> {
        if !self.apply(Change::DeleteSnapshot(name)) {
            return Err(Refusal::NotFound);
        }
        log(Change::DeleteSnapshot(name));
        Ok(())
    }

    /// `getSnapshotListing`: their names, the oldest first.
    pub fn snapshots(&self) -> Vec<u64> {
        let mut all: Vec<(u64, u64)> =
            self.snapshots.by_name.iter().map(|(name, snapshot)| (snapshot.id, *name)).collect();
        all.sort_unstable();
        all.into_iter().map(|(_, name)| name).collect()
    }

    /// `.snapshot/NAME/path`: what lay there, if it was complete.
    pub fn lookup_in(&self, snapshot: u64, path: &[Name]) -> Option<Inode> {
        let found = find(self.snapshots.tree(snapshot)?, path);
        found.filter(|inode| inode.kind != Kind::File { complete: false })
    }

    /// `getSnapshotDiffReport`, in order of paths' inodes; from nothing: all that there was; to
    /// nothing: up to now. Files that their writers have not closed are left out. None:
    /// one of the snapshots is missing.
    pub fn changed_between(&self, from: Option<u64>, to: Option<u64>) -> Option<Vec<Changed>> {
        let none = SharedMap::default();
        let old = from.map_or(Some(&none), |from| self.snapshots.tree(from))?;
        let new = to.map_or(Some(&self.children), |to| self.snapshots.tree(to))?;
        let names = |tree: &SharedMap<_, Inode>| -> OrdMap<InodeId, Name> {
            let top = tree.range_from((ROOT, Name(0))).take_while(|(key, _)| key.0 == ROOT);
            top.map(|((_, name), inode)| (inode.id, name)).collect()
        };
        let (old_names, new_names) = (names(old), names(new));
        let below = |tree: &Tree| -> Vec<((InodeId, Name), Inode)> {
            let all = tree.range_from((InodeId(0), Name(0)));
            all.map(|(key, inode)| (key, *inode))
                .filter(|((parent, _), _)| *parent != ROOT)
                .collect()
        };
        let mut changed = Vec::new();
        for (key, inode) in below(new) {
            let is_whole = inode.kind != Kind::File { complete: false } && inode.content != STUMP;
            if is_whole
                && mutation!("sites/diff-ignores-new-files", old.get(key) != Some(&inode), false)
            {
                let directory = new_names.get(&key.0).copied();
                let path = directory.map(|directory| [directory, key.1]);
                changed.extend(path.map(|path| Changed { path, now: Some(inode) }));
            }
        }
        for (key, _) in below(old).into_iter().filter(|(key, _)| new.get(*key).is_none()) {
            let directory = old_names.get(&key.0).copied();
            let path = directory.map(|directory| [directory, key.1]);
            changed.extend(path.map(|path| Changed { path, now: None }));
        }
        Some(changed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_that_a_recovery_has_closed_is_neither_whole_nor_copied() {
        let mut tree = Namespace::formatted(0);
        let path = [Name(1), Name(2)];
        tree.create(&path, 7, false, |_| ()).unwrap();
        let parent = tree.lookup(&path[..1]).unwrap().id;
        assert!(tree.apply(Change::Close {
            parent,
            name: path[1],
            last: Some(Default::default())
        }));
        assert_ne!(tree.lookup(&path).unwrap().content, 7);
        assert_eq!(tree.changed_between(None, None), Some(vec![]));
    }

    #[test]
    fn a_difference_tells_what_came_and_what_went() {
        let mut tree = Namespace::formatted(0);
        let path = |directory, name| [Name(directory), Name(name)];
        let make = |tree: &mut Namespace, at: [Name; 2], content| {
            tree.create(&at, content, true, |_| ()).unwrap();
            tree.complete(&at, |_| ()).unwrap();
        };
        make(&mut tree, path(1, 1), 11);
        make(&mut tree, path(1, 2), 12);
        tree.create_snapshot(1, |_| ()).unwrap();
        make(&mut tree, path(1, 2), 22);
        make(&mut tree, path(2, 3), 13);
        tree.create(&path(2, 4), 14, false, |_| ()).unwrap(); // open: the next one has it
        tree.delete(&path(1, 1), false, |_| ()).unwrap();
        tree.create_snapshot(2, |_| ()).unwrap();
        tree.complete(&path(2, 4), |_| ()).unwrap();
        tree.create_snapshot(3, |_| ()).unwrap();

        let told = |from, to| -> Option<Vec<([u64; 2], Option<u64>)>> {
            let all = tree.changed_between(from, to)?.into_iter();
            let told =
                |one: Changed| (one.path.map(|name| name.0), one.now.map(|inode| inode.content));
            Some(all.map(told).collect())
        };
        assert_eq!(told(None, Some(1)), Some(vec![([1, 1], Some(11)), ([1, 2], Some(12))]));
        let second = vec![([1, 2], Some(22)), ([2, 3], Some(13)), ([1, 1], None)];
        assert_eq!(told(Some(1), Some(2)), Some(second));
        assert_eq!(told(Some(2), Some(3)), Some(vec![([2, 4], Some(14))]));
        assert_eq!(told(Some(2), None), told(Some(2), Some(3)));
        assert_eq!(told(Some(3), None), Some(Vec::new()));
        assert_eq!(told(Some(1), Some(9)), None);
    }

    #[test]
    fn a_deleted_file_keeps_its_blocks_as_long_as_a_snapshot_has_it() {
        let mut tree = Namespace::formatted(0);
        let write = |tree: &mut Namespace, name| {
            let path = [Name(1), Name(name)];
            tree.create(&path, name, false, |_| ()).unwrap();
            let block = tree.add_block(&path, None, 3, |_| ()).unwrap();
            tree.complete(&path, |_| ()).unwrap();
            (path, block)
        };
        let (old, block) = write(&mut tree, 1);
        tree.create_snapshot(7, |_| ()).unwrap();
        tree.create_snapshot(3, |_| ()).unwrap();
        let (new, unheld) = write(&mut tree, 2);
        assert_eq!(tree.delete(&new, false, |_| ()), Ok(true));
        assert_eq!(tree.take_dropped(), [unheld], "no snapshot has it");
        assert_eq!(tree.delete(&old, false, |_| ()), Ok(true));
        tree.create_snapshot(9, |_| ()).unwrap(); // too late for both
        assert_eq!((tree.take_dropped(), tree.lookup(&old)), (vec![], None));
        assert_eq!(tree.snapshots(), [7, 3, 9]);
        let held = [7, 3, 9].map(|snapshot| tree.lookup_in(snapshot, &old));
        assert_eq!(held.map(|inode| inode.is_some()), [true, true, false]);
        assert_eq!(tree.blocks().of(held[0].unwrap().id).collect::<Vec<_>>(), [block.block]);

        tree.delete_snapshot(7, |_| ()).unwrap();
        assert_eq!(tree.take_dropped(), [], "another one has it");
        tree.delete_snapshot(3, |_| ()).unwrap();
        assert_eq!(tree.take_dropped(), [block]);
    }
}
