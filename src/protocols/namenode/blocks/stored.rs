//! Stored blocks: what the edits say of blocks, the same on every NameNode.
//!
//! Here: which file a block belongs to, its generation stamp, whether its writer is done.
//! Never here: where its copies are (`manager`).
//! Modelled on: Hadoop `BlockInfo`, `BlockIdManager`, `BlocksMap` without its storages (3.4.1).
//! Left out: lengths: a copy is there whole or not at all.

use super::super::file_blocks::Allocated;
use super::super::namespace::InodeId;
use super::super::shared_map::SharedMap;
use crate::mutation;

/// `Block.blockId`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct BlockId(pub u64);

/// `SequentialBlockIdGenerator.LAST_RESERVED_BLOCK_ID`.
const LAST_RESERVED_BLOCK_ID: u64 = 1 << 30;
/// `GenerationStamp.LAST_RESERVED_STAMP`: that of blocks that are there before a run.
pub const LAST_RESERVED_STAMP: u64 = 1_000;
/// `dfs.replication` of blocks that are there before a run.
const BASE_REPLICATION: u8 = 3;
/// Blocks that nobody names are kept in so many groups at most.
const BASE_GROUPS_MAX: u64 = 2_000;

/// What a NameNode knows of a block; or of many that lie on the same DataNodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StoredBlock {
    /// Its file; the root: none that anybody names.
    pub file: InodeId,
    /// `generationStamp`: copies with an older one lack what was written since.
    pub generation: u64,
    /// How many copies its file asks for.
    pub replication: u8,
    /// `BlockUCState.COMPLETE`: its writer is done with it.
    pub complete: bool,
    /// How many blocks it stands for.
    pub blocks: u32,
}

/// All blocks of a namespace.
#[derive(Clone, Debug)]
pub struct StoredBlocks {
    blocks: SharedMap<BlockId, StoredBlock>,
    of_files: SharedMap<(InodeId, BlockId), ()>,
    last: BlockId,
    generation_last: u64,
    /// Complete ones.
    total: u64,
    /// Blocks whose file is gone, until somebody has taken them.
    dropped: Vec<Allocated>,
}

/// Blocks that are there before a run, in groups that lie on the same DataNodes: their number, and
/// how many each is.
pub fn base_groups(blocks: u64) -> impl Iterator<Item = (BlockId, u32)> {
    let groups = blocks.min(BASE_GROUPS_MAX);
    (0..groups).map(move |group| {
        let of_group = blocks / groups + u64::from(group < blocks % groups);
        let id = BlockId(LAST_RESERVED_BLOCK_ID + 1 + group);
        (id, u32::try_from(of_group).unwrap_or(u32::MAX))
    })
}

impl StoredBlocks {
    /// Those of a freshly formatted namespace, beside so many that no operation names.
    pub fn with_base(blocks: u64, root: InodeId) -> StoredBlocks {
        let mut stored = StoredBlocks {
            blocks: SharedMap::default(),
            of_files: SharedMap::default(),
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

    /// A block by its number.
    pub fn get(&self, id: BlockId) -> Option<&StoredBlock> {
        self.blocks.get(id)
    }

    /// Every block, in the order of their numbers.
    pub fn all(&self) -> impl Iterator<Item = (BlockId, &StoredBlock)> {
        self.blocks.range_from(BlockId(0))
    }

    /// The blocks of a file, in order.
    pub fn of(&self, file: InodeId) -> impl Iterator<Item = BlockId> {
        let from = self.of_files.range_from((file, BlockId(0)));
        from.take_while(move |((of, _), ())| *of == file).map(|((_, id), ())| id)
    }

    /// The last block of a file; block 0 if it has none.
    pub fn last_of(&self, file: InodeId) -> Allocated {
        let stamped = |block| Some(Allocated { block, generation: self.get(block)?.generation });
        self.of(file).last().and_then(stamped).unwrap_or_default()
    }

    /// How many blocks are complete: what safe mode waits for.
    pub const fn total(&self) -> u64 {
        self.total
    }

    /// The number and generation stamp that the next block gets.
    pub const fn next(&self) -> (BlockId, u64) {
        (BlockId(self.last.0 + 1), self.generation_last + 1)
    }

    /// The newest generation stamp that the edits know.
    pub const fn generation_last(&self) -> u64 {
        self.generation_last
    }

    /// Blocks whose file is gone since the last call.
    pub fn take_dropped(&mut self) -> Vec<Allocated> {
        std::mem::take(&mut self.dropped)
    }

    pub(in super::super) fn stamp(&mut self, generation: u64) {
        self.generation_last = self.generation_last.max(generation);
    }

    /// A file gets one more block; its writer is done with those before.
    pub(in super::super) fn add(&mut self, id: BlockId, block: StoredBlock) {
        self.complete(block.file);
        self.of_files.insert((block.file, id), ());
        self.blocks.insert(id, block);
        self.last = self.last.max(id);
        self.stamp(block.generation);
    }

    /// Another generation stamp after a failure in the pipeline. False: there is no such block.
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

    /// A file is to have so many copies from now on.
    pub(in super::super) fn replicate(&mut self, file: InodeId, replication: u8) {
        let all: Vec<BlockId> = self.of(file).collect();
        for id in all {
            self.blocks.get_mut(id).expect("files and blocks agree").replication = replication;
        }
    }

    /// Its writer has given the block up. False: there is none.
    pub(in super::super) fn abandon(&mut self, id: BlockId) -> bool {
        let Some(block) = self.blocks.remove(id) else { return false };
        self.total -= if block.complete { u64::from(block.blocks) } else { 0 };
        self.of_files.remove((block.file, id));
        self.dropped.push(Allocated { block: id, generation: block.generation });
        true
    }

    /// `FSEditLogLoader.updateBlocks`: an edit lists the blocks of a file up to `last`. The file
    /// may lose one block by that, or its last one may get another generation stamp. False: it
    /// would take more.
    pub(in super::super) fn end_with(&mut self, file: InodeId, last: Allocated) -> bool {
        let known = self.last_of(file);
        if known.block == last.block {
            return known == last || self.restamp(last.block, last.generation);
        }
        self.abandon(known.block)
            && mutation!("datanodes/ignore-last-block", self.last_of(file) == last, true)
    }

    /// The writer of a file is done.
    pub(in super::super) fn complete(&mut self, file: InodeId) {
        let open: Vec<BlockId> = self.of(file).collect();
        for id in open {
            let block = self.blocks.get_mut(id).expect("files and blocks agree");
            self.total += if block.complete { 0 } else { u64::from(block.blocks) };
            block.complete = true;
        }
    }

    /// A file is gone, and its blocks with it.
    pub(in super::super) fn forget(&mut self, file: InodeId) {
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
    fn many_blocks_are_kept_in_groups_and_none_is_lost() {
        for blocks in [0, 1, 1_999, 2_001, 100_000_000] {
            let groups: Vec<_> = base_groups(blocks).collect();
            assert_eq!(groups.iter().map(|(_, of)| u64::from(*of)).sum::<u64>(), blocks);
            assert!(groups.len() <= 2_000);
            assert_eq!(StoredBlocks::with_base(blocks, ROOT).total(), blocks);
        }
    }

    #[test]
    fn a_file_is_done_with_all_blocks_but_its_last_until_it_is_closed() {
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
        stored.forget(FILE);
        assert_eq!((stored.total(), stored.take_dropped()), (10, vec![first, second]));
        assert!(second.block < stored.next().0, "no number is used twice");
    }

    #[test]
    fn an_edit_may_drop_the_last_block_or_stamp_it_anew_and_not_both() {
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
            assert!(replica.end_with(FILE, last) && replica.last_of(FILE) == last);
        }
        for last in [newer(first), Allocated::default()] {
            assert!(!stored.clone().end_with(FILE, last));
        }
    }
}
