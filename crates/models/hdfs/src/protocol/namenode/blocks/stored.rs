//! The block metadata derived from the edit log: owning file, generation stamp and completeness.
//!
//! Follows Hadoop 3.4.1 `BlockInfo`, `BlockIdManager` and `BlocksMap`, without storage locations.
//! Block lengths are not modelled: a replica is either whole or absent.

use hadr_core::mutation;

use super::super::file_blocks::Allocated;
use super::super::namespace::InodeId;
use super::super::shared_map::SharedMap;

/// `Block.blockId`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct BlockId(pub u64);

/// `SequentialBlockIdGenerator.LAST_RESERVED_BLOCK_ID`.
const LAST_RESERVED_BLOCK_ID: u64 = 1 << 30;
/// `GenerationStamp.LAST_RESERVED_STAMP`, used for blocks that exist before a run.
pub const LAST_RESERVED_STAMP: u64 = 1_000;
/// `dfs.replication` of blocks that exist before a run.
const BASE_REPLICATION: u8 = 3;
/// The maximum number of groups that represent the pre-existing blocks.
const BASE_GROUPS_MAX: u64 = 2_000;

/// The metadata of a block, or of a group of blocks on the same DataNodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StoredBlock {
    /// The owning file. Pre-existing blocks use the root inode.
    pub file: InodeId,
    /// `generationStamp`. Replicas with an older stamp are out of date.
    pub generation: u64,
    /// The file's replication factor.
    pub replication: u8,
    /// `BlockUCState.COMPLETE`: its writer is done with it.
    pub complete: bool,
    /// How many real blocks this entry represents.
    pub blocks: u32,
}

/// All blocks of a namespace.
#[derive(Clone, Debug)]
pub struct StoredBlocks {
    blocks: SharedMap<BlockId, StoredBlock>,
    by_file: SharedMap<(InodeId, BlockId), ()>,
    last: BlockId,
    generation_last: u64,
    /// The number of complete blocks.
    total: u64,
    /// Removed blocks, kept until `take_dropped` is called.
    dropped: Vec<Allocated>,
}

/// Splits the pre-existing blocks into groups that share their DataNodes. Yields each group's id
/// and size.
pub fn base_groups(blocks: u64) -> impl Iterator<Item = (BlockId, u32)> {
    let groups = blocks.min(BASE_GROUPS_MAX);
    (0..groups).map(move |group| {
        let size = blocks / groups + u64::from(group < blocks % groups);
        let id = BlockId(LAST_RESERVED_BLOCK_ID + 1 + group);
        (id, u32::try_from(size).unwrap_or(u32::MAX))
    })
}

impl StoredBlocks {
    /// Creates the map of a new namespace with `blocks` pre-existing blocks, which no operation
    /// refers to.
    pub fn with_base(blocks: u64, root: InodeId) -> StoredBlocks {
        let mut stored = StoredBlocks {
            blocks: SharedMap::default(),
            by_file: SharedMap::default(),
            last: BlockId(LAST_RESERVED_BLOCK_ID),
            generation_last: LAST_RESERVED_STAMP,
            total: 0,
            dropped: Vec::new(),
        };
        for (id, blocks) in base_groups(blocks) {
            let generation = LAST_RESERVED_STAMP;
            let (replication, complete) = (BASE_REPLICATION, true);
            let block = StoredBlock { file: root, generation, replication, complete, blocks };
            stored.blocks.insert(id, block);
            stored.last = id;
            stored.total += u64::from(blocks);
        }
        stored
    }

    pub fn get(&self, id: BlockId) -> Option<&StoredBlock> {
        self.blocks.get_block(id)
    }

    /// All blocks, ordered by id.
    pub fn all(&self) -> impl Iterator<Item = (BlockId, &StoredBlock)> {
        self.blocks.range_from(BlockId(0))
    }

    /// The blocks of a file, in order.
    pub fn of(&self, file: InodeId) -> impl Iterator<Item = BlockId> {
        let from = self.by_file.range_from((file, BlockId(0)));
        from.take_while(move |((of, _), ())| *of == file).map(|((_, id), ())| id)
    }

    /// The last block of a file; block 0 if it has none.
    pub fn last_of(&self, file: InodeId) -> Allocated {
        let stamped = |block| Some(Allocated { block, generation: self.get(block)?.generation });
        self.of(file).last().and_then(stamped).unwrap_or_default()
    }

    /// The number of complete blocks, which is safe mode's total.
    pub const fn total(&self) -> u64 {
        self.total
    }

    /// The id and generation stamp of the next block.
    pub const fn next(&self) -> (BlockId, u64) {
        (BlockId(self.last.0 + 1), self.generation_last + 1)
    }

    /// The highest generation stamp in the applied edits.
    pub const fn generation_last(&self) -> u64 {
        self.generation_last
    }

    /// Takes the blocks removed since the last call.
    pub fn take_dropped(&mut self) -> Vec<Allocated> {
        std::mem::take(&mut self.dropped)
    }

    pub(in super::super) fn stamp(&mut self, generation: u64) {
        self.generation_last = self.generation_last.max(generation);
    }

    /// Appends a block to its file and completes the earlier ones.
    pub(in super::super) fn add(&mut self, id: BlockId, block: StoredBlock) {
        self.complete(block.file);
        self.by_file.insert((block.file, id), ());
        self.blocks.insert(id, block);
        self.last = self.last.max(id);
        self.stamp(block.generation);
    }

    /// Updates the generation stamp after a pipeline failure. Returns false if the block is
    /// unknown.
    pub(in super::super) fn restamp(&mut self, id: BlockId, generation: u64) -> bool {
        self.stamp(generation);
        match self.blocks.get_mut(id) {
            Some(block) => {
                block.generation = generation;
                true
            }
            None => false,
        }
    }

    /// Sets the replication factor of all of a file's blocks.
    pub(in super::super) fn set_replication(&mut self, file: InodeId, replication: u8) {
        let all: Vec<BlockId> = self.of(file).collect();
        for id in all {
            self.blocks.get_mut(id).expect("files and blocks agree").replication = replication;
        }
    }

    /// Removes a block. Returns false if it is unknown.
    pub(in super::super) fn abandon(&mut self, id: BlockId) -> bool {
        let Some(block) = self.blocks.remove(id) else { return false };
        self.total -= if block.complete { u64::from(block.blocks) } else { 0 };
        self.by_file.remove((block.file, id));
        self.dropped.push(Allocated { block: id, generation: block.generation });
        true
    }

    /// `FSEditLogLoader.updateBlocks`: makes `last` the file's last block, by dropping one block or
    /// updating a generation stamp. Returns false if neither is enough.
    pub(in super::super) fn update_blocks(&mut self, file: InodeId, last: Allocated) -> bool {
        let known = self.last_of(file);
        if known.block == last.block {
            return known == last || self.restamp(last.block, last.generation);
        }
        self.abandon(known.block)
            && mutation!("datanodes/ignore-last-block", self.last_of(file) == last, true)
    }

    /// Marks all of a file's blocks as complete.
    pub(in super::super) fn complete(&mut self, file: InodeId) {
        let open: Vec<BlockId> = self.of(file).collect();
        for id in open {
            let block = self.blocks.get_mut(id).expect("files and blocks agree");
            self.total += if block.complete { 0 } else { u64::from(block.blocks) };
            block.complete = true;
        }
    }

    /// Puts a file's last block under construction again.
    pub(in super::super) fn reopen(&mut self, file: InodeId) {
        let last = self.last_of(file).block;
        if let Some(block) = self.blocks.get_mut(last).filter(|block| block.complete) {
            block.complete = false;
            self.total -= u64::from(block.blocks);
        }
    }

    /// Removes the blocks of a deleted file.
    pub(in super::super) fn remove_file(&mut self, file: InodeId) {
        let gone: Vec<BlockId> = self.of(file).collect();
        for id in gone {
            self.abandon(id);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROOT: InodeId = InodeId(1);
    const FILE: InodeId = InodeId(7);

    #[test]
    fn block_groups_preserve_total() {
        for blocks in [0, 1, 1_999, 2_001, 100_000_000] {
            let groups: Vec<_> = base_groups(blocks).collect();
            assert_eq!(groups.iter().map(|(_, of)| u64::from(*of)).sum::<u64>(), blocks);
            assert!(groups.len() <= 2_000);
            assert_eq!(StoredBlocks::with_base(blocks, ROOT).total(), blocks);
        }
    }

    #[test]
    fn last_block_completes_on_close() {
        let mut stored = StoredBlocks::with_base(10, ROOT);
        let add = |stored: &mut StoredBlocks| {
            let (id, generation) = stored.next();
            let (replication, complete, blocks) = (3, false, 1);
            let block = StoredBlock { file: FILE, generation, replication, complete, blocks };
            stored.add(id, block);
            Allocated { block: id, generation }
        };
        let (first, second) = (add(&mut stored), add(&mut stored));
        assert_eq!(stored.of(FILE).collect::<Vec<_>>(), [first.block, second.block]);
        assert_eq!(stored.total(), 11);
        stored.complete(FILE);
        assert_eq!(stored.total(), 12);
        stored.remove_file(FILE);
        assert_eq!((stored.total(), stored.take_dropped()), (10, vec![first, second]));
        assert!(second.block < stored.next().0, "ids are not reused");
    }

    #[test]
    fn update_blocks_either_drops_or_restamps() {
        let mut stored = StoredBlocks::with_base(0, ROOT);
        let [first, second] = [(); 2].map(|()| {
            let (id, generation) = stored.next();
            let (replication, complete, blocks) = (3, false, 1);
            stored.add(id, StoredBlock { file: FILE, generation, replication, complete, blocks });
            stored.last_of(FILE)
        });
        let newer = |block| Allocated { generation: 2_000, ..block };
        for last in [second, newer(second), first] {
            let mut replica = stored.clone();
            assert!(replica.update_blocks(FILE, last) && replica.last_of(FILE) == last);
        }
        for last in [newer(first), Allocated::default()] {
            assert!(!stored.clone().update_blocks(FILE, last));
        }
    }
}
