//! Whole-tree snapshots, snapshot diffs and retention of deleted files.
//!
//! Upstream: Hadoop `SnapshotManager`, `SnapshotDiffInfo`, `INodeFile.cleanSubtree`,
//! `OP_CREATE_SNAPSHOT` (3.4.1). Not modelled: per-directory snapshots, and open files other than
//! streamed ones.

use hadr_core::collections::OrdMap;
use hadr_core::mutation;

use super::known_lengths::{KnownLength, KnownLengths};
use super::namespace::{
    Change, Content, Inode, InodeId, Kind, Name, Namespace, ROOT, Refusal, find,
};
use super::shared_map::SharedMap;

type Tree = SharedMap<(InodeId, Name), Inode>;

#[derive(Clone, Debug)]
struct Snapshot {
    tree: Tree,
    /// `Snapshot.id`: sequential.
    id: u64,
    /// The highest inode id at creation. The snapshot contains every inode up to it that was not
    /// yet deleted.
    last_inode_id: InodeId,
    /// The lengths of streamed files when the snapshot was taken.
    captured: KnownLengths,
    /// Their lengths at the first append since then (`INodeFile.recordModification`).
    before_append: KnownLengths,
}

/// `dfs.namenode.snapshot.capture.openfiles` (HDFS-11402).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OpenFiles {
    /// A snapshot keeps the length that an open file had.
    Captured,
    /// An open file grows in the snapshot too, so no diff ever reports that growth.
    Growing,
}

/// All snapshots, and the deleted files that they retain.
#[derive(Clone, Debug, Default)]
pub(super) struct Snapshots {
    by_name: OrdMap<u64, Snapshot>,
    last_snapshot_id: u64,
    /// Maps each retained file to the latest snapshot id at its deletion.
    deleted: OrdMap<InodeId, u64>,
}

impl Snapshots {
    fn tree(&self, name: u64) -> Option<&Tree> {
        self.by_name.get(&name).map(|snapshot| &snapshot.tree)
    }

    fn holds(&self, file: InodeId, last_snapshot_id: u64) -> bool {
        let mut all = self.by_name.values();
        all.any(|snapshot| file <= snapshot.last_inode_id && snapshot.id <= last_snapshot_id)
    }

    /// Returns false if the name was already in use.
    pub(super) fn take(
        &mut self,
        name: u64,
        tree: &Tree,
        lengths: &KnownLengths,
        last_inode_id: InodeId,
    ) -> bool {
        self.last_snapshot_id += 1;
        let snapshot = Snapshot {
            tree: tree.clone(),
            id: self.last_snapshot_id,
            last_inode_id,
            captured: lengths.clone(),
            before_append: KnownLengths::default(),
        };
        self.by_name.insert(name, snapshot).is_none()
    }

    pub(super) fn on_append(&mut self, file: InodeId, lengths: &KnownLengths) {
        let Some(length) = lengths.of(file) else { return };
        for snapshot in self.by_name.values_mut() {
            if snapshot.before_append.of(file).is_none() {
                snapshot.before_append.set(file, length);
            }
        }
    }

    /// Handles a file deletion. Returns true if a snapshot still needs the file's blocks.
    pub(super) fn retain_if_referenced(&mut self, file: InodeId) -> bool {
        let is_held = mutation!(
            "sites/snapshot-loses-blocks",
            self.holds(file, self.last_snapshot_id),
            false
        );
        if is_held {
            self.deleted.insert(file, self.last_snapshot_id);
        }
        is_held
    }

    /// Removes a snapshot and returns the deleted files that only it retained, or `None` if it does
    /// not exist.
    pub(super) fn remove(&mut self, name: u64) -> Option<Vec<InodeId>> {
        self.by_name.remove(&name)?;
        let deleted = std::mem::take(&mut self.deleted);
        let (held, released) = deleted.into_iter().partition(|(file, id)| self.holds(*file, *id));
        self.deleted = held;
        Some(released.into_keys().collect())
    }
}

/// An entry of a snapshot diff.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Changed {
    /// Directory and name.
    pub path: [Name; 2],
    /// The directory or complete file now at the path, or `None` if deleted.
    pub now: Option<Inode>,
}

impl Namespace {
    /// `createSnapshot`.
    ///
    /// # Errors
    /// The name is already in use.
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
    /// The snapshot does not exist.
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

    /// `getSnapshotListing`: snapshot names, oldest first.
    pub fn snapshots(&self) -> Vec<u64> {
        let mut all: Vec<(u64, u64)> =
            self.snapshots.by_name.iter().map(|(name, snapshot)| (snapshot.id, *name)).collect();
        all.sort_unstable();
        all.into_iter().map(|(_, name)| name).collect()
    }

    /// Resolves `.snapshot/NAME/path`, ignoring open files unless they are streamed.
    pub fn lookup_in(&self, snapshot: u64, path: &[Name]) -> Option<Inode> {
        let found = find(self.snapshots.tree(snapshot)?, path);
        found.filter(|inode| inode.kind != Kind::File { complete: false } || inode.is_streamed())
    }

    /// The length of a streamed file in a snapshot or, by default, in the current tree. `None` for
    /// any other file.
    pub(crate) fn length_in(
        &self,
        snapshot: Option<u64>,
        file: InodeId,
        open_files: OpenFiles,
    ) -> Option<KnownLength> {
        let frozen = snapshot.and_then(|name| self.snapshots.by_name.get(&name)).and_then(|it| {
            match mutation!("sites/snapshot-misses-growth", open_files, OpenFiles::Growing) {
                OpenFiles::Captured => it.captured.of(file),
                OpenFiles::Growing => it.before_append.of(file),
            }
        });
        frozen.or_else(|| self.lengths.of(file))
    }

    /// `getSnapshotDiffReport`, ordered by parent inode. It omits files not closed by their
    /// writer, unless they are streamed.
    ///
    /// `from` defaults to the empty tree and `to` to the current tree. Returns `None` if either
    /// snapshot is missing. A streamed file is listed as closed, whatever its state.
    pub(crate) fn diff(
        &self,
        from: Option<u64>,
        to: Option<u64>,
        open_files: OpenFiles,
    ) -> Option<Vec<Changed>> {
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
        for (key, mut inode) in below(new) {
            let is_changed = if let Some(length) = self.length_in(to, inode.id, open_files) {
                (inode.kind, inode.content) = (Kind::File { complete: true }, Content::Streamed);
                old.get(key).is_none_or(|earlier| earlier.id != inode.id)
                    || self.length_in(from, inode.id, open_files) != Some(length)
            } else {
                inode.kind != Kind::File { complete: false }
                    && inode.content != Content::Truncated
                    && old.get(key) != Some(&inode)
            };
            if mutation!("sites/diff-ignores-new-files", is_changed, false) {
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
    fn diff_omits_lease_recovered_file() {
        let mut tree = Namespace::formatted(0);
        let path = [Name(1), Name(2)];
        tree.create(&path, Content::Hash(7), false, |_| ()).unwrap();
        let parent = tree.lookup(&path[..1]).unwrap().id;
        assert!(tree.apply(Change::Close {
            parent,
            name: path[1],
            last: Some(Default::default())
        }));
        assert_eq!(tree.lookup(&path).unwrap().content, Content::Truncated);
        assert_eq!(tree.diff(None, None, OpenFiles::Growing), Some(vec![]));
    }

    /// The same sequence on Hadoop 3.4.1 gave the same diffs.
    #[test]
    fn diff_reports_the_close_of_a_stream_only_if_open_files_are_captured() {
        let (mut tree, path) = (Namespace::formatted(0), [Name(1), Name(2)]);
        tree.create(&path, Content::Streamed, false, |_| ()).unwrap();
        let block = tree.add_block(&path, None, 3, |_| ()).unwrap();
        tree.update_block(&path, block, |_| ()).unwrap(); // the first flush
        tree.create_snapshot(1, |_| ()).unwrap();
        tree.create_snapshot(2, |_| ()).unwrap();
        tree.complete(&path, |_| ()).unwrap();
        tree.create_snapshot(3, |_| ()).unwrap();
        tree.create_snapshot(4, |_| ()).unwrap();

        let listed = |open_files| {
            [(None, 1), (Some(1), 2), (Some(2), 3), (Some(3), 4)]
                .map(|(from, to)| tree.diff(from, Some(to), open_files).unwrap().len())
        };
        assert_eq!(listed(OpenFiles::Captured), [1, 0, 1, 0]);
        assert_eq!(listed(OpenFiles::Growing), [1, 0, 0, 0]);
    }

    #[test]
    fn diff_lists_added_and_deleted_files() {
        let mut tree = Namespace::formatted(0);
        let path = |directory, name| [Name(directory), Name(name)];
        let make = |tree: &mut Namespace, at: [Name; 2], content| {
            tree.create(&at, Content::Hash(content), true, |_| ()).unwrap();
            tree.complete(&at, |_| ()).unwrap();
        };
        make(&mut tree, path(1, 1), 11);
        make(&mut tree, path(1, 2), 12);
        tree.create_snapshot(1, |_| ()).unwrap();
        make(&mut tree, path(1, 2), 22);
        make(&mut tree, path(2, 3), 13);
        // still open, so it appears in the next diff
        tree.create(&path(2, 4), Content::Hash(14), false, |_| ()).unwrap();
        tree.delete(&path(1, 1), false, |_| ()).unwrap();
        tree.create_snapshot(2, |_| ()).unwrap();
        tree.complete(&path(2, 4), |_| ()).unwrap();
        tree.create_snapshot(3, |_| ()).unwrap();

        let diff = |from, to| -> Option<Vec<([u64; 2], Option<u64>)>> {
            let all = tree.diff(from, to, OpenFiles::Growing)?.into_iter();
            let diff = |changed: Changed| {
                (changed.path.map(|name| name.0), changed.now.map(|inode| inode.content.digest()))
            };
            Some(all.map(diff).collect())
        };
        assert_eq!(diff(None, Some(1)), Some(vec![([1, 1], Some(11)), ([1, 2], Some(12))]));
        let second = vec![([1, 2], Some(22)), ([2, 3], Some(13)), ([1, 1], None)];
        assert_eq!(diff(Some(1), Some(2)), Some(second));
        assert_eq!(diff(Some(2), Some(3)), Some(vec![([2, 4], Some(14))]));
        assert_eq!(diff(Some(2), None), diff(Some(2), Some(3)));
        assert_eq!(diff(Some(3), None), Some(Vec::new()));
        assert_eq!(diff(Some(1), Some(9)), None);
    }

    #[test]
    fn snapshot_retains_blocks_of_deleted_file() {
        let mut tree = Namespace::formatted(0);
        let write = |tree: &mut Namespace, name| {
            let path = [Name(1), Name(name)];
            tree.create(&path, Content::Hash(name), false, |_| ()).unwrap();
            let block = tree.add_block(&path, None, 3, |_| ()).unwrap();
            tree.complete(&path, |_| ()).unwrap();
            (path, block)
        };
        let (old, block) = write(&mut tree, 1);
        tree.create_snapshot(7, |_| ()).unwrap();
        tree.create_snapshot(3, |_| ()).unwrap();
        let (new, unheld) = write(&mut tree, 2);
        assert_eq!(tree.delete(&new, false, |_| ()), Ok(true));
        assert_eq!(tree.take_dropped(), [unheld], "not in any snapshot");
        assert_eq!(tree.delete(&old, false, |_| ()), Ok(true));
        tree.create_snapshot(9, |_| ()).unwrap(); // contains neither file
        assert_eq!((tree.take_dropped(), tree.lookup(&old)), (vec![], None));
        assert_eq!(tree.snapshots(), [7, 3, 9]);
        let held = [7, 3, 9].map(|snapshot| tree.lookup_in(snapshot, &old));
        assert_eq!(held.map(|inode| inode.is_some()), [true, true, false]);
        assert_eq!(tree.blocks().of(held[0].unwrap().id).collect::<Vec<_>>(), [block.block]);

        tree.delete_snapshot(7, |_| ()).unwrap();
        assert_eq!(tree.take_dropped(), [], "still in another snapshot");
        tree.delete_snapshot(3, |_| ()).unwrap();
        assert_eq!(tree.take_dropped(), [block]);
    }
}
