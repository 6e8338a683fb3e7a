//! COMMITTED blocks: the writer has finished them, but too few replicas have been reported.
//!
//! Follows Hadoop 3.4.1 `BlockManager.commitOrCompleteLastBlock`, `addStoredBlock` and
//! `BlockUCState`.

use hadr_core::mutation;

use super::datanodes::DatanodeId;
use super::manager::BlockManager;
use super::stored::BlockId;

/// `BlockUnderConstructionFeature` of a block that is `COMMITTED`.
#[derive(Clone, Debug)]
pub(super) struct Committed {
    /// The DataNodes in the write pipeline.
    pub(super) expected: Vec<DatanodeId>,
    /// `UNDER_RECOVERY`: reports no longer complete it.
    pub(super) under_recovery: bool,
}

impl BlockManager {
    /// Commits a block when its writer requests the next. It completes immediately if it has
    /// `min_replicas` live replicas.
    pub fn commit(&mut self, block: BlockId, min_replicas: usize) {
        if mutation!(
            "datanodes/complete-without-replicas",
            self.live(block).count() < min_replicas,
            false
        ) {
            let expected = self.writing.get(&block).cloned().unwrap_or_default();
            self.committed.insert(block, Committed { expected, under_recovery: false });
        }
    }

    /// Whether a block keeps its file from being closed, though its writer is done with it.
    pub fn is_committed(&self, block: BlockId) -> bool {
        self.committed.contains_key(&block)
    }

    /// Permanently completes the committed blocks that now have `min_replicas` live replicas.
    pub fn complete_reported(&mut self, min_replicas: usize) {
        let mut committed = std::mem::take(&mut self.committed);
        committed.retain(|id, block| block.under_recovery || self.live(*id).count() < min_replicas);
        self.committed = committed;
    }

    /// Completes a block after recovery, regardless of its replica count.
    pub fn complete_recovered(&mut self, block: BlockId) {
        self.committed.remove(&block);
    }
}

#[cfg(test)]
mod tests {
    use super::super::manager::Event;
    use super::super::rules::Rules;
    use super::super::tests::{PATH, finalized, manager};
    use super::*;
    use crate::protocol::namenode::namespace::Content;
    use crate::protocol::namenode::namespace::Namespace;

    #[test]
    fn committed_block_completes_on_reports_or_recovery() {
        let mut tree = Namespace::formatted(0);
        tree.create(&PATH, Content::Hash(7), false, |_| ()).unwrap();
        let replica = tree.add_block(&PATH, None, 3, |_| ()).unwrap();
        tree.add_block(&PATH, Some(replica.block), 3, |_| ()).unwrap();
        let mut manager = manager(Rules::CORRECT);
        manager.expect(replica.block, vec![DatanodeId(0), DatanodeId(1)]);
        manager.commit(replica.block, 2);
        let mut recovering = manager.clone();
        assert!(recovering.recover(replica.block, 2_000));

        let reports =
            [(0, finalized(replica)), (1, finalized(replica)), (1, Event::Deleted(replica))];
        let after_each = |manager: &mut BlockManager| {
            reports.map(|(node, event)| {
                manager.events(DatanodeId(node), &[event], tree.blocks());
                manager.complete_reported(2);
                manager.is_committed(replica.block)
            })
        };
        assert_eq!(after_each(&mut manager), [true, false, false]);
        assert_eq!(after_each(&mut recovering), [true; 3]);
        recovering.complete_recovered(replica.block);
        assert!(!recovering.is_committed(replica.block));
    }
}
