//! The last block of a streamed file, which can be read, reopened and recovered on request.
//!
//! Follows Hadoop 3.4.1 `BlockManager.convertLastBlockToUnderConstruction` and
//! `DatanodeManager.getBlockRecoveryCommand`.

use hadr_core::engine::time::Monotonic;

use super::datanodes::DatanodeId;
use super::manager::BlockManager;
use super::redundancy::Order;
use super::stored::BlockId;
use crate::protocol::namenode::file_blocks::Allocated;

impl BlockManager {
    /// Stops replicating a block that is appended to. Its holders become the pipeline.
    pub(crate) fn reopen(&mut self, block: BlockId) {
        self.redundancy.forget(block);
        self.expect(block, self.live(block).collect());
    }

    /// `getExpectedStorageLocations`.
    pub(crate) fn expected_locations(&self, block: BlockId) -> Vec<DatanodeId> {
        let mut nodes = Vec::new();
        self.list_expected_locations(block, &mut nodes);
        nodes
    }

    /// Replaces the contents of `nodes` with the [expected locations](Self::expected_locations).
    pub(crate) fn list_expected_locations(&self, block: BlockId, nodes: &mut Vec<DatanodeId>) {
        let committed = self.committed.get(&block).map(|committed| &committed.expected);
        let pipeline = self.writing.get(&block).into_iter().chain(committed).flatten().copied();
        nodes.clear();
        nodes.extend(pipeline.chain(self.live(block)));
        nodes.sort_unstable();
        nodes.dedup();
    }

    /// Orders the DataNode with the latest heartbeat to recover a block. Returns false if no holder
    /// is alive.
    ///
    /// `RecoveringBlock` has two generation stamps, but the released command has room for one. The
    /// current stamp therefore goes first, in a command without DataNodes.
    pub(crate) fn recover_stream(
        &mut self,
        Allocated { block, generation }: Allocated,
        recovery_id: u64,
        now: Monotonic,
    ) -> bool {
        let mut nodes = self.expected_locations(block);
        let alive = nodes.iter().copied().filter(|node| self.datanodes.is_alive(*node));
        let Some(primary) = alive.max_by_key(|node| self.datanodes.last_heartbeat(*node)) else {
            return false;
        };
        let is_fresh = |node: &DatanodeId| !self.datanodes.is_late(*node, now);
        if 1 < nodes.iter().copied().filter(is_fresh).count() {
            nodes.retain(is_fresh);
        }
        self.redundancy.recover(primary, Order::Recover { block, generation, nodes: Vec::new() });
        self.redundancy.recover(primary, Order::Recover { block, generation: recovery_id, nodes });
        true
    }
}
