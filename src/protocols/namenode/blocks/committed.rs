//! Committed: blocks whose writer has gone on, and of which too few copies have been reported.
//!
//! Here: from when to when an active NameNode holds a block to be so.
//! Never here: what waits for such a block; the edits, by which it is complete.
//! Modelled on: Hadoop `BlockManager.commitOrCompleteLastBlock/addStoredBlock`, `BlockUCState`
//! (3.4.1).

use super::datanodes::DatanodeId;
use super::manager::BlockManager;
use super::stored::BlockId;
use crate::mutation;

/// `BlockUnderConstructionFeature` of a block that is `COMMITTED`.
#[derive(Clone, Debug)]
pub(super) struct Committed {
    /// To whom its writer has sent it.
    pub(super) expected: Vec<DatanodeId>,
    /// `UNDER_RECOVERY`: reports no longer complete it.
    pub(super) is_recovered: bool,
}

impl BlockManager {
    /// Its writer asks for the next block. It is complete at once if it has `copies` good ones.
    pub fn commit(&mut self, block: BlockId, copies: usize) {
        if mutation!(
            "datanodes/complete-without-replicas",
            self.live(block).count() < copies,
            false
        ) {
            let expected = self.writing.get(&block).cloned().unwrap_or_default();
            self.committed.insert(block, Committed { expected, is_recovered: false });
        }
    }

    /// Whether a block keeps its file from being closed, though its writer is done with it.
    pub fn is_committed(&self, block: BlockId) -> bool {
        self.committed.contains_key(&block)
    }

    /// Something was reported: those that have `copies` good ones now are complete, and stay so.
    pub fn complete_reported(&mut self, copies: usize) {
        let mut committed = std::mem::take(&mut self.committed);
        committed.retain(|id, block| block.is_recovered || self.live(*id).count() < copies);
        self.committed = committed;
    }

    /// Its recovery has ended: it is complete, however few copies it has.
    pub fn complete_recovered(&mut self, block: BlockId) {
        self.committed.remove(&block);
    }
}

#[cfg(test)]
mod tests {
    use super::super::manager::Event;
    use super::super::rules::Rules;
    use super::super::tests::{PATH, finished, manager};
    use super::*;
    use crate::protocols::namenode::namespace::Namespace;

    #[test]
    fn a_block_is_committed_until_its_copies_are_reported_or_its_recovery_ends() {
        let mut tree = Namespace::formatted(0);
        tree.create(&PATH, 7, false, |_| ()).unwrap();
        let copy = tree.add_block(&PATH, None, 3, |_| ()).unwrap();
        tree.add_block(&PATH, Some(copy.block), 3, |_| ()).unwrap();
        let mut manager = manager(Rules::HONEST);
        manager.expect(copy.block, vec![DatanodeId(0), DatanodeId(1)]);
        manager.commit(copy.block, 2);
        let mut recovering = manager.clone();
        assert!(recovering.recover(copy.block, 2_000));

        let reports = [(0, finished(copy)), (1, finished(copy)), (1, Event::Deleted(copy))];
        let after_each = |manager: &mut BlockManager| {
            reports.map(|(node, event)| {
                manager.events(DatanodeId(node), &[event], tree.blocks());
                manager.complete_reported(2);
                manager.is_committed(copy.block)
            })
        };
        assert_eq!(after_each(&mut manager), [true, false, false]);
        assert_eq!(after_each(&mut recovering), [true; 3]);
        recovering.complete_recovered(copy.block);
        assert!(!recovering.is_committed(copy.block));
    }
}
