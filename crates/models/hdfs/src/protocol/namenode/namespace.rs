//! The NameNode's in-memory directory tree. Each mutation produces replayable [`Change`] records.
//!
//! Upstream: Hadoop `FSDirectory`, `FSDirMkdirOp`, `FSDirWriteFileOp`, `FSDirDeleteOp`,
//! `FSDirRenameOp`, `FSEditLogLoader.applyEditLogOpInternal` (3.4.1).

use hadr_core::engine::time::Wall;

use super::blocks::stored::{BlockId, StoredBlocks};
use super::edit::Mixer;
use super::file_blocks::Allocated;
use super::known_lengths::{KnownLength, KnownLengths};
use super::shared_map::SharedMap;
use super::snapshots::Snapshots;

/// `INodeId`: sequential and never reused.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct InodeId(pub u64);

/// `INodeId.ROOT_INODE_ID`.
pub const ROOT: InodeId = InodeId(16_385);

/// One component of a path, hashed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Name(pub u64);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Directory,
    File {
        /// Whether the writer has closed it.
        complete: bool,
    },
}

/// What the NameNode knows of a file's data. A directory has the content of the write that
/// created it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Content {
    /// The hash of all that the writer intends to write, which the audit checks.
    Hash(u64),
    /// Records that only the DataNodes know.
    Streamed,
    /// Lease recovery closed the file, so it does not hold what the writer intended.
    Truncated,
}

impl Content {
    /// Its part of the hashes that compare edits and trees.
    pub(super) const fn digest(self) -> u64 {
        match self {
            Content::Hash(hash) => hash,
            Content::Streamed => u64::MAX - 1,
            Content::Truncated => u64::MAX,
        }
    }
}

/// The validity of a delegation token, in calendar time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DelegationToken {
    pub expiry: Wall,
    /// No renewal extends the token beyond this time.
    pub max_date: Wall,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Inode {
    pub id: InodeId,
    pub kind: Kind,
    pub content: Content,
}

impl Inode {
    /// Whether an open file belongs to a streaming writer.
    pub(crate) const fn is_streamed(&self) -> bool {
        matches!(self.content, Content::Streamed)
    }
}

/// A namespace mutation, as recorded in the edit log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    /// `OP_MKDIR`.
    Mkdir { parent: InodeId, name: Name, inode: InodeId, content: Content },
    /// `OP_ADD`: creates a file under construction.
    Add { parent: InodeId, name: Name, inode: InodeId, content: Content },
    /// `OP_APPEND`: reopens a closed file for a streaming writer.
    Append { parent: InodeId, name: Name, inode: InodeId },
    /// `OP_CLOSE`.
    Close {
        parent: InodeId,
        name: Name,
        /// The final block, if lease recovery closes the file. Block 0 means that the file is
        /// empty.
        last: Option<Allocated>,
    },
    /// `OP_DELETE`, including all descendants.
    Delete { parent: InodeId, name: Name },
    /// `OP_RENAME`.
    Rename { from: (InodeId, Name), to: (InodeId, Name) },
    /// `OP_ADD_BLOCK`, combined with `OP_ALLOCATE_BLOCK_ID` and `OP_SET_GENSTAMP_V2`.
    AddBlock { file: InodeId, block: BlockId, generation: u64, replication: u8 },
    /// `OP_UPDATE_BLOCKS`: sets a new generation stamp.
    UpdateBlock { file: InodeId, block: BlockId, generation: u64 },
    /// `OP_UPDATE_BLOCKS`: removes the file's last block.
    AbandonBlock { file: InodeId, block: BlockId },
    /// `OP_SET_REPLICATION`.
    SetReplication { file: InodeId, replication: u8 },
    /// `OP_REASSIGN_LEASE`: the NameNode takes over the lease.
    ReassignLease { file: InodeId },
    /// `OP_SET_GENSTAMP_V2`.
    SetGenerationStamp(u64),
    /// `OP_CREATE_SNAPSHOT` of the whole tree, with the snapshot name.
    CreateSnapshot(u64),
    /// `OP_DELETE_SNAPSHOT`.
    DeleteSnapshot(u64),
    /// `OP_GET_DELEGATION_TOKEN`.
    GetDelegationToken { token: u32, expiry: Wall, max_date: Wall },
    /// `OP_RENEW_DELEGATION_TOKEN`.
    RenewDelegationToken { token: u32, expiry: Wall },
}

/// An error from a namespace operation. The namespace is unchanged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// `FileNotFoundException`.
    NotFound,
    /// `FileAlreadyExistsException`.
    AlreadyExists,
    /// `ParentNotDirectoryException`.
    ParentNotDirectory,
    /// `PathIsNotEmptyDirectoryException`.
    NotEmpty,
    /// `FileNotFoundException: ... is not under construction`.
    NotUnderConstruction,
    /// `IOException: rename destination ... is a descendant of source`.
    IntoItself,
}

#[derive(Clone, Debug)]
pub struct Namespace {
    /// Number of pre-existing inodes. No operation refers to them: they only add to image size and
    /// quota computation time.
    base_inodes: u64,
    pub(super) children: SharedMap<(InodeId, Name), Inode>,
    last_inode_id: InodeId,
    /// XOR of the hashes of all entries in `children` and `tokens`.
    digest: u64,
    pub(super) blocks: StoredBlocks,
    pub(super) lengths: KnownLengths,
    pub(super) snapshots: Snapshots,
    tokens: SharedMap<u32, DelegationToken>,
}

impl Namespace {
    /// A newly formatted tree with `base_inodes` pre-existing inodes.
    pub fn formatted(base_inodes: u64) -> Namespace {
        Namespace {
            base_inodes,
            children: SharedMap::default(),
            last_inode_id: ROOT,
            digest: 0,
            blocks: StoredBlocks::with_base(0, ROOT),
            lengths: KnownLengths::default(),
            snapshots: Snapshots::default(),
            tokens: SharedMap::default(),
        }
    }

    /// A hash of the tree, for comparing NameNodes.
    pub const fn digest(&self) -> u64 {
        self.digest ^ self.last_inode_id.0
    }

    /// Total inode count, including pre-existing inodes.
    pub const fn inodes(&self) -> u64 {
        self.base_inodes + 1 + self.children.len() as u64
    }

    /// `getFileInfo`.
    pub fn lookup(&self, path: &[Name]) -> Option<Inode> {
        find(&self.children, path)
    }

    pub fn delegation_token(&self, token: u32) -> Option<DelegationToken> {
        self.tokens.get(token).copied()
    }

    /// How many children a directory has.
    pub fn children(&self, directory: InodeId) -> usize {
        self.children_of(directory).count()
    }

    /// `getListing`: returns up to `limit` children following `after` in name order, and whether
    /// more remain.
    pub fn list(
        &self,
        directory: InodeId,
        after: Option<Name>,
        limit: usize,
    ) -> (Vec<(Name, Inode)>, bool) {
        let from = after.map_or(Some(Name(0)), |name| name.0.checked_add(1).map(Name));
        let Some(from) = from else { return (Vec::new(), false) };
        let below =
            self.children.range_from((directory, from)).take_while(|(key, _)| key.0 == directory);
        let mut entries: Vec<_> =
            below.take(limit + 1).map(|(key, inode)| (key.1, *inode)).collect();
        let more = limit < entries.len();
        entries.truncate(limit);
        (entries, more)
    }

    fn children_of(&self, directory: InodeId) -> impl Iterator<Item = ((InodeId, Name), Inode)> {
        let all = self.children.range_from((directory, Name(0)));
        all.take_while(move |(key, _)| key.0 == directory).map(|(key, inode)| (key, *inode))
    }

    /// `mkdirs`: creates the missing components of `path`. Succeeds if all exist.
    ///
    /// # Errors
    /// A component is a file.
    pub fn mkdirs(
        &mut self,
        path: &[Name],
        content: Content,
        mut log: impl FnMut(Change),
    ) -> Result<InodeId, Refusal> {
        let (mut parent, missing) = self.resolve_existing_prefix(path)?;
        for name in missing {
            let inode = self.next_inode_id();
            let change = Change::Mkdir { parent, name: *name, inode, content };
            self.apply(change);
            log(change);
            parent = inode;
        }
        Ok(parent)
    }

    /// Returns the deepest existing directory in `path` and the remaining components.
    fn resolve_existing_prefix<'a>(
        &self,
        path: &'a [Name],
    ) -> Result<(InodeId, &'a [Name]), Refusal> {
        let mut parent = ROOT;
        for (depth, name) in path.iter().enumerate() {
            let Some(inode) = self.children.get((parent, *name)) else {
                return Ok((parent, &path[depth..]));
            };
            match inode.kind {
                Kind::Directory => parent = inode.id,
                Kind::File { .. } if depth + 1 == path.len() => {
                    return Err(Refusal::AlreadyExists);
                }
                Kind::File { .. } => return Err(Refusal::ParentNotDirectory),
            }
        }
        Ok((parent, &[]))
    }

    /// `create`: creates an open file and any missing parents.
    ///
    /// # Errors
    /// The path is a directory, the file exists and `overwrite` is false, or a parent is a file.
    pub fn create(
        &mut self,
        path: &[Name],
        content: Content,
        overwrite: bool,
        mut log: impl FnMut(Change),
    ) -> Result<InodeId, Refusal> {
        let (name, directory) = path.split_last().ok_or(Refusal::AlreadyExists)?;
        let replaces = match self.lookup(path).map(|inode| inode.kind) {
            None => false,
            Some(Kind::File { .. }) if overwrite => true,
            Some(Kind::File { .. } | Kind::Directory) => return Err(Refusal::AlreadyExists),
        };
        // As in mkdirs, a file among the parents is refused before anything changes.
        let parents = self.mkdirs(directory, content, &mut log);
        let parent = parents.map_err(|_| Refusal::ParentNotDirectory)?;

        if replaces {
            let change = Change::Delete { parent, name: *name };
            self.apply(change);
            log(change);
        }
        let inode = self.next_inode_id();
        let change = Change::Add { parent, name: *name, inode, content };
        self.apply(change);
        log(change);
        Ok(inode)
    }

    /// `complete`: closes a file.
    ///
    /// # Errors
    /// The file does not exist or is not under construction.
    pub fn complete(&mut self, path: &[Name], mut log: impl FnMut(Change)) -> Result<(), Refusal> {
        let (parent, name) = self.parent_of(path)?;
        let inode = self.children.get((parent, name)).ok_or(Refusal::NotFound)?;
        if inode.kind != (Kind::File { complete: false }) {
            return Err(Refusal::NotUnderConstruction);
        }

        let change = Change::Close { parent, name, last: None };
        self.apply(change);
        log(change);
        Ok(())
    }

    /// `delete`. Returns whether the path existed.
    ///
    /// # Errors
    /// The directory is not empty and `recursive` is false.
    pub fn delete(
        &mut self,
        path: &[Name],
        recursive: bool,
        mut log: impl FnMut(Change),
    ) -> Result<bool, Refusal> {
        let Ok((parent, name)) = self.parent_of(path) else { return Ok(false) };
        let Some(inode) = self.children.get((parent, name)) else { return Ok(false) };
        if !recursive && 0 < self.children(inode.id) {
            return Err(Refusal::NotEmpty);
        }

        let change = Change::Delete { parent, name };
        self.apply(change);
        log(change);
        Ok(true)
    }

    /// `rename`, without overwriting.
    ///
    /// # Errors
    /// The source or the destination's parent is missing, or the destination exists or is inside
    /// the source.
    pub fn rename(
        &mut self,
        from: &[Name],
        to: &[Name],
        mut log: impl FnMut(Change),
    ) -> Result<(), Refusal> {
        let source = self.parent_of(from)?;
        self.children.get(source).ok_or(Refusal::NotFound)?;
        if to.starts_with(from) {
            return Err(Refusal::IntoItself);
        }
        let target = self.parent_of(to)?;
        if self.children.get(target).is_some() {
            return Err(Refusal::AlreadyExists);
        }

        let change = Change::Rename { from: source, to: target };
        self.apply(change);
        log(change);
        Ok(())
    }

    fn parent_of(&self, path: &[Name]) -> Result<(InodeId, Name), Refusal> {
        let (name, directory) = path.split_last().ok_or(Refusal::NotFound)?;
        let parent = self.lookup(directory).ok_or(Refusal::NotFound)?;
        match parent.kind {
            Kind::Directory => Ok((parent.id, *name)),
            Kind::File { .. } => Err(Refusal::ParentNotDirectory),
        }
    }

    const fn next_inode_id(&self) -> InodeId {
        InodeId(self.last_inode_id.0 + 1)
    }

    /// Applies an edit. Returns false if it is inconsistent with this tree, in which case replay
    /// must stop.
    pub fn apply(&mut self, change: Change) -> bool {
        match change {
            Change::Mkdir { parent, name, inode, content } => {
                self.add((parent, name), Inode { id: inode, kind: Kind::Directory, content })
            }
            Change::Append { parent, name, inode: id } => {
                self.snapshots.on_append(id, &self.lengths);
                self.blocks.reopen(id);
                let open =
                    Inode { id, kind: Kind::File { complete: false }, content: Content::Streamed };
                self.put((parent, name), open).is_some_and(|closed| closed.id == id)
            }
            Change::Add { parent, name, inode, content } => {
                if content == Content::Streamed {
                    self.lengths.set(inode, KnownLength::default());
                }
                let kind = Kind::File { complete: false };
                self.add((parent, name), Inode { id: inode, kind, content })
            }
            Change::Close { parent, name, last } => match self.child(parent, name) {
                Some(inode)
                    if last.is_none_or(|last| self.blocks.update_blocks(inode.id, last)) =>
                {
                    self.blocks.complete(inode.id);
                    self.lengths.on_block_ended(inode.id, &self.blocks);
                    let kind = Kind::File { complete: true };
                    let content = if last.is_some() { Content::Truncated } else { inode.content };
                    self.put((parent, name), Inode { kind, content, ..inode }).is_some()
                }
                Some(_) | None => false,
            },
            Change::Delete { parent, name } => match self.take((parent, name)) {
                Some(inode) => {
                    self.release_blocks(inode);
                    self.remove_descendants(inode.id);
                    true
                }
                None => false,
            },
            Change::Rename { from, to } => match self.take(from) {
                Some(inode) => self.put(to, inode).is_none(),
                None => false,
            },
            Change::AddBlock { .. }
            | Change::UpdateBlock { .. }
            | Change::AbandonBlock { .. }
            | Change::SetReplication { .. }
            | Change::SetGenerationStamp(_) => self.apply_to_blocks(change),
            Change::ReassignLease { .. } => true, // leases are tracked separately
            Change::CreateSnapshot(name) => {
                self.snapshots.take(name, &self.children, &self.lengths, self.last_inode_id)
            }
            Change::DeleteSnapshot(name) => match self.snapshots.remove(name) {
                Some(released) => {
                    released.into_iter().for_each(|file| self.remove_file(file));
                    true
                }
                None => false,
            },
            Change::GetDelegationToken { token, expiry, max_date } => {
                self.put_token(token, DelegationToken { expiry, max_date }).is_none()
            }
            Change::RenewDelegationToken { token, expiry } => {
                let Some(issued) = self.delegation_token(token) else { return false };
                self.put_token(token, DelegationToken { expiry, ..issued });
                true
            }
        }
    }

    fn put_token(&mut self, token: u32, validity: DelegationToken) -> Option<DelegationToken> {
        let hash = |DelegationToken { expiry, max_date }| {
            let mut hasher = Mixer(token.into());
            hasher.add(expiry.as_nanos());
            hasher.add(max_date.as_nanos());
            hasher.0
        };
        let replaced = self.tokens.insert(token, validity);
        self.digest ^= hash(validity) ^ replaced.map_or(0, hash);
        replaced
    }

    fn add(&mut self, key: (InodeId, Name), inode: Inode) -> bool {
        self.last_inode_id = self.last_inode_id.max(inode.id);
        self.put(key, inode).is_none()
    }

    fn put(&mut self, key: (InodeId, Name), inode: Inode) -> Option<Inode> {
        let replaced = self.children.insert(key, inode);
        self.digest ^= hash(key, inode) ^ replaced.map_or(0, |inode| hash(key, inode));
        replaced
    }

    fn take(&mut self, key: (InodeId, Name)) -> Option<Inode> {
        let taken = self.children.remove(key);
        self.digest ^= taken.map_or(0, |inode| hash(key, inode));
        taken
    }

    /// Releases a deleted file's blocks unless a snapshot references it.
    fn release_blocks(&mut self, inode: Inode) {
        if inode.kind != Kind::Directory && !self.snapshots.retain_if_referenced(inode.id) {
            self.remove_file(inode.id);
        }
    }

    fn remove_file(&mut self, file: InodeId) {
        self.blocks.remove_file(file);
        self.lengths.remove(file);
    }

    fn remove_descendants(&mut self, top: InodeId) {
        let mut open = vec![top];
        while let Some(directory) = open.pop() {
            let below: Vec<_> = self.children_of(directory).collect();
            for (key, inode) in below {
                self.take(key);
                self.release_blocks(inode);
                open.push(inode.id);
            }
        }
    }
}

pub(super) fn find(tree: &SharedMap<(InodeId, Name), Inode>, path: &[Name]) -> Option<Inode> {
    let root = Inode { id: ROOT, kind: Kind::Directory, content: Content::Hash(0) };
    path.iter().try_fold(root, |at, name| tree.get((at.id, *name)).copied())
}

fn hash((parent, name): (InodeId, Name), inode: Inode) -> u64 {
    let kind = match inode.kind {
        Kind::Directory => 0,
        Kind::File { complete } => 1 + u64::from(complete),
    };
    let mut hasher = Mixer(kind);
    [parent.0, name.0, inode.id.0, inode.content.digest()]
        .into_iter()
        .for_each(|word| hasher.add(word));
    hasher.0
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn path(names: &[u64]) -> Vec<Name> {
        names.iter().copied().map(Name).collect()
    }

    #[test]
    fn mkdirs_logs_one_edit_per_missing_component() {
        let (mut tree, mut edits) = (Namespace::formatted(0), 0);
        tree.mkdirs(&path(&[1, 2, 3]), Content::Hash(9), |_| edits += 1).unwrap();
        assert_eq!(edits, 3);
        tree.mkdirs(&path(&[1, 2, 3]), Content::Hash(9), |_| edits += 1).unwrap();
        assert_eq!(edits, 3);
        tree.create(&path(&[1, 4]), Content::Hash(8), false, |_| edits += 1).unwrap();
        assert_eq!(
            tree.mkdirs(&path(&[1, 4]), Content::Hash(9), |_| ()),
            Err(Refusal::AlreadyExists)
        );
        assert_eq!(
            tree.mkdirs(&path(&[1, 4, 5]), Content::Hash(9), |_| ()),
            Err(Refusal::ParentNotDirectory)
        );
    }

    #[test]
    fn creates_completes_and_recursively_deletes_file() {
        let mut tree = Namespace::formatted(100);
        tree.create(&path(&[1, 2]), Content::Hash(8), false, |_| ()).unwrap();
        assert_eq!(
            tree.create(&path(&[1, 2]), Content::Hash(8), false, |_| ()),
            Err(Refusal::AlreadyExists)
        );
        assert!(tree.complete(&path(&[1, 2]), |_| ()).is_ok());
        let again = tree.complete(&path(&[1, 2]), |_| ());
        assert_eq!(again, Err(Refusal::NotUnderConstruction));
        assert_eq!(tree.delete(&path(&[1]), false, |_| ()), Err(Refusal::NotEmpty));
        assert_eq!(tree.delete(&path(&[1]), true, |_| ()), Ok(true));
        assert_eq!((tree.lookup(&path(&[1, 2])), tree.inodes()), (None, 101));
    }

    #[test]
    fn listing_resumes_after_last_name() {
        let mut tree = Namespace::formatted(0);
        for name in [5, 1, 9, u64::MAX] {
            tree.mkdirs(&path(&[7, name]), Content::Hash(name), |_| ()).unwrap();
        }
        let at = tree.lookup(&path(&[7])).unwrap().id;
        let names = |(entries, more): (Vec<(Name, Inode)>, bool)| -> (Vec<u64>, bool) {
            (entries.into_iter().map(|(name, _)| name.0).collect(), more)
        };
        assert_eq!(names(tree.list(at, None, 2)), (vec![1, 5], true));
        assert_eq!(names(tree.list(at, Some(Name(5)), 2)), (vec![9, u64::MAX], false));
        assert_eq!(names(tree.list(at, Some(Name(u64::MAX)), 2)), (vec![], false));
    }

    #[test]
    fn rename_preserves_descendants() {
        let mut tree = Namespace::formatted(0);
        tree.mkdirs(&path(&[1, 2]), Content::Hash(7), |_| ()).unwrap();
        assert_eq!(tree.rename(&path(&[1]), &path(&[1, 3]), |_| ()), Err(Refusal::IntoItself));
        tree.rename(&path(&[1]), &path(&[5]), |_| ()).unwrap();
        assert_eq!(tree.lookup(&path(&[5, 2])).unwrap().content, Content::Hash(7));
        assert_eq!(tree.lookup(&path(&[1])), None);
    }

    proptest! {
        /// Tailing relies on this property.
        #[test]
        fn replay_gives_the_same_tree(
            steps in prop::collection::vec((0..5_u8, 0..4_u64, 0..4_u64, 0..4_u64), 1..120),
        ) {
            let (mut active, mut standby) = (Namespace::formatted(0), Namespace::formatted(0));
            let mut edits = Vec::new();
            for (content, (step, a, b, c)) in steps.into_iter().enumerate() {
                let (one, two) = (path(&[a, b, c]), path(&[b, c]));
                let content = Content::Hash(content as u64);
                match step {
                    0 => drop(active.mkdirs(&one, content, |edit| edits.push(edit))),
                    1 => drop(active.create(&two, content, c == 0, |edit| edits.push(edit))),
                    2 => drop(active.complete(&two, |edit| edits.push(edit))),
                    3 => drop(active.delete(&path(&[a]), b == 0, |edit| edits.push(edit))),
                    _ => drop(active.rename(&two, &one, |edit| edits.push(edit))),
                }
            }
            for edit in edits {
                prop_assert!(standby.apply(edit));
            }
            prop_assert_eq!(active.digest(), standby.digest());
            let tree = |of: &Namespace| -> Vec<_> {
                of.children.range_from((InodeId(0), Name(0))).map(|(k, v)| (k, *v)).collect()
            };
            prop_assert_eq!(tree(&active), tree(&standby));
        }
    }
}
