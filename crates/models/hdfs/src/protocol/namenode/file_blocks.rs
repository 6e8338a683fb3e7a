//! Block operations on open files: allocation, abandonment and generation stamp updates. The caller
//! checks the lease.
//!
//! Upstream: Hadoop `FSDirWriteFileOp`, `FSNamesystem.bumpBlockGenerationStamp/updatePipeline`
//! (3.4.1).

use hadr_core::mutation;

use super::blocks::stored::{BlockId, StoredBlock, StoredBlocks};
use super::namespace::{Change, Inode, InodeId, Kind, Name, Namespace, ROOT, Refusal};

/// A block id and generation stamp, identifying an allocated block or a replica.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Allocated {
    pub block: BlockId,
    pub generation: u64,
}

impl Namespace {
    /// Sets the number of pre-existing blocks, which no operation refers to.
    #[must_use]
    pub fn with_blocks(mut self, blocks: u64) -> Namespace {
        self.blocks = StoredBlocks::with_base(blocks, ROOT);
        self
    }

    pub const fn blocks(&self) -> &StoredBlocks {
        &self.blocks
    }

    /// Drains the blocks removed from the namespace since the last call.
    pub fn take_dropped(&mut self) -> Vec<Allocated> {
        self.blocks.take_dropped()
    }

    pub fn child(&self, parent: InodeId, name: Name) -> Option<Inode> {
        self.children.get((parent, name)).copied()
    }

    /// Resolves `path` to a file under construction.
    fn open_file(&self, path: &[Name]) -> Result<InodeId, Refusal> {
        let inode = self.lookup(path).ok_or(Refusal::NotFound)?;
        match inode.kind {
            Kind::File { complete: false } => Ok(inode.id),
            Kind::File { complete: true } | Kind::Directory => Err(Refusal::NotUnderConstruction),
        }
    }

    /// Whether the file is closed and ends with `last`. False after a block recovery, which changes
    /// the generation stamp.
    pub fn is_closed_at(&self, path: &[Name], last: Allocated) -> bool {
        self.lookup(path).is_some_and(|file| {
            file.kind == (Kind::File { complete: true })
                && mutation!(
                    "datanodes/any-close-succeeds",
                    self.blocks.last_of(file.id) == last,
                    true
                )
        })
    }

    /// `addBlock`: allocates the block after `previous`. A retry returns the block already
    /// allocated.
    ///
    /// # Errors
    /// The file does not exist or is not under construction.
    pub fn add_block(
        &mut self,
        path: &[Name],
        previous: Option<BlockId>,
        replication: u8,
        mut log: impl FnMut(Change),
    ) -> Result<Allocated, Refusal> {
        let file = self.open_file(path)?;
        if let Some(last) = self.blocks.of(file).last()
            && mutation!("datanodes/retry-adds-block", previous != Some(last), false)
        {
            let generation = self.blocks.get(last).map_or(0, |block| block.generation);
            return Ok(Allocated { block: last, generation });
        }
        let (block, generation) = self.blocks.next();
        let change = Change::AddBlock { file, block, generation, replication };
        self.apply(change);
        log(change);
        Ok(Allocated { block, generation })
    }

    /// `abandonBlock`: drops the last block, for which the writer could not set up a pipeline.
    ///
    /// # Errors
    /// The file does not exist or is not under construction.
    pub fn abandon_block(
        &mut self,
        path: &[Name],
        block: BlockId,
        mut log: impl FnMut(Change),
    ) -> Result<(), Refusal> {
        let file = self.open_file(path)?;
        if self.blocks.of(file).last() == Some(block) {
            let change = Change::AbandonBlock { file, block };
            self.apply(change);
            log(change);
        }
        Ok(())
    }

    /// `updateBlockForPipeline`: allocates a new generation stamp.
    ///
    /// # Errors
    /// The file does not exist or is not under construction.
    pub fn next_generation(
        &mut self,
        path: &[Name],
        mut log: impl FnMut(Change),
    ) -> Result<u64, Refusal> {
        self.open_file(path)?;
        let (_, generation) = self.blocks.next();
        let change = Change::SetGenerationStamp(generation);
        self.apply(change);
        log(change);
        Ok(generation)
    }

    /// `updatePipeline`: sets the block's generation stamp, invalidating replicas with an older
    /// one.
    ///
    /// # Errors
    /// The file is not under construction, or the block does not belong to it.
    pub fn update_block(
        &mut self,
        path: &[Name],
        Allocated { block, generation }: Allocated,
        mut log: impl FnMut(Change),
    ) -> Result<(), Refusal> {
        let file = self.open_file(path)?;
        if self.blocks.get(block).is_none_or(|stored| stored.file != file) {
            return Err(Refusal::NotFound);
        }
        let change = Change::UpdateBlock { file, block, generation };
        self.apply(change);
        log(change);
        Ok(())
    }

    /// `setReplication`. Returns false if the file does not exist.
    pub fn set_replication(
        &mut self,
        path: &[Name],
        replication: u8,
        mut log: impl FnMut(Change),
    ) -> bool {
        let is_file = |inode: &Inode| inode.kind != Kind::Directory;
        let Some(file) = self.lookup(path).filter(is_file) else { return false };
        let change = Change::SetReplication { file: file.id, replication };
        self.apply(change);
        log(change);
        true
    }

    pub(super) fn apply_to_blocks(&mut self, change: Change) -> bool {
        match change {
            Change::AddBlock { file, block, generation, replication } => {
                let (complete, blocks) = (false, 1);
                let stored = StoredBlock { file, generation, replication, complete, blocks };
                self.lengths.on_block_ended(file, &self.blocks);
                self.blocks.add(block, stored);
                true
            }
            Change::UpdateBlock { file, block, generation } => {
                let exists = self.blocks.restamp(block, generation);
                self.lengths.on_block_updated(file, &self.blocks);
                exists
            }
            Change::AbandonBlock { block, .. } => self.blocks.abandon(block),
            Change::SetReplication { file, replication } => {
                self.blocks.set_replication(file, replication);
                true
            }
            Change::SetGenerationStamp(generation) => {
                self.blocks.stamp(generation);
                true
            }
            Change::Mkdir { .. }
            | Change::Add { .. }
            | Change::Append { .. }
            | Change::Close { .. }
            | Change::Delete { .. }
            | Change::Rename { .. }
            | Change::ReassignLease { .. }
            | Change::CreateSnapshot(_)
            | Change::GetDelegationToken { .. }
            | Change::RenewDelegationToken { .. }
            | Change::DeleteSnapshot(_) => unreachable!("not a block operation"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::namenode::namespace::Content;

    #[test]
    fn retried_add_block_returns_same_block() {
        let mut tree = Namespace::formatted(0).with_blocks(100);
        let path = [Name(1), Name(2)];
        tree.create(&path, Content::Hash(7), false, |_| ()).unwrap();
        let mut edits = Vec::new();
        let first = tree.add_block(&path, None, 3, |edit| edits.push(edit)).unwrap();
        assert_eq!(tree.add_block(&path, None, 3, |edit| edits.push(edit)), Ok(first));
        let second = tree.add_block(&path, Some(first.block), 3, |_| ()).unwrap();
        assert!(first.block < second.block && first.generation < second.generation);
        assert_eq!((edits.len(), tree.blocks().total()), (1, 101));
        tree.abandon_block(&path, second.block, |_| ()).unwrap();
        assert_eq!(tree.take_dropped(), [second]);
        let generation = tree.next_generation(&path, |_| ()).unwrap();
        let newer = Allocated { generation, ..first };
        tree.update_block(&path, newer, |_| ()).unwrap();
        assert_eq!(tree.blocks().get(first.block).unwrap().generation, generation);
        tree.complete(&path, |_| ()).unwrap();
        assert_eq!(tree.add_block(&path, None, 3, |_| ()), Err(Refusal::NotUnderConstruction));
        tree.delete(&path, false, |_| ()).unwrap();
        assert_eq!((tree.take_dropped(), tree.blocks().total()), (vec![newer], 100));
    }
}
