//! How much of each streamed file the NameNode knows of, which is all that a snapshot shows.
//!
//! Upstream: Hadoop `INodeFile.computeFileSize`, `FSNamesystem.fsync/updatePipeline` (3.4.1). The
//! NameNode learns a block's length at its first flush, when its pipeline is rebuilt, and when it
//! is complete. Later flushes reach only the DataNodes.
//!
//! Edits carry no byte counts here. Each of those moments ends a generation stamp, however, and
//! records carry the stamp under which they were sent, so a stamp serves as a length.

use super::blocks::stored::StoredBlocks;
use super::namespace::InodeId;
use super::shared_map::SharedMap;

/// The first `blocks` blocks of a file, up to the last record with the stamp `generation`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct KnownLength {
    pub(crate) blocks: usize,
    pub(crate) generation: u64,
}

/// Has an entry for every streamed file, including those that only a snapshot retains.
#[derive(Clone, Debug, Default)]
pub(super) struct KnownLengths(SharedMap<InodeId, KnownLength>);

impl KnownLengths {
    pub(super) fn of(&self, file: InodeId) -> Option<KnownLength> {
        self.0.get(file).copied()
    }

    pub(super) fn set(&mut self, file: InodeId, length: KnownLength) {
        self.0.insert(file, length);
    }

    pub(super) fn remove(&mut self, file: InodeId) {
        self.0.remove(file);
    }

    /// The writer has finished the file's last block.
    pub(super) fn on_block_ended(&mut self, file: InodeId, stored: &StoredBlocks) {
        self.update(file, stored, 0);
    }

    /// The writer has reported the last block's length, and goes on under its current stamp.
    pub(super) fn on_block_updated(&mut self, file: InodeId, stored: &StoredBlocks) {
        self.update(file, stored, 1);
    }

    fn update(&mut self, file: InodeId, stored: &StoredBlocks, open_stamps: u64) {
        if self.of(file).is_some() {
            let generation = stored.last_of(file).generation.saturating_sub(open_stamps);
            self.set(file, KnownLength { blocks: stored.of(file).count(), generation });
        }
    }
}
