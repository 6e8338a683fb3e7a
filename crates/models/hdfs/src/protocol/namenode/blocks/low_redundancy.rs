//! Priority queues of under-replicated blocks, with a bookmark in each for the current scan.
//!
//! Follows Hadoop 3.4.1 `LowRedundancyBlocks`. `dfs.namenode.redundancy.queue.restart.iterations`
//! of later releases is not modelled.

use hadr_core::collections::OrdMap;

use super::stored::{BlockId, StoredBlocks};

/// `LowRedundancyBlocks.LEVEL`.
const LEVELS: usize = 5;
/// `QUEUE_HIGHEST_PRIORITY`.
pub(super) const HIGHEST_PRIORITY: usize = 0;
const BADLY_PLACED: usize = 3;
/// `QUEUE_WITH_CORRUPT_BLOCKS`: nothing can be copied.
const NO_REPLICAS: usize = 4;

#[derive(Clone, Debug, Default)]
struct Queue {
    /// Keyed by insertion sequence number.
    blocks: OrdMap<u64, BlockId>,
    /// The first entry that the current scan has not finished.
    bookmark: u64,
    /// How many blocks of that entry's group have been scanned.
    scanned: u64,
}

#[derive(Clone, Debug, Default)]
pub(super) struct LowRedundancyBlocks {
    queues: [Queue; LEVELS],
    /// Each block's priority level and sequence number.
    positions: OrdMap<BlockId, (usize, u64)>,
    last_sequence: u64,
}

impl LowRedundancyBlocks {
    /// `getPriority`.
    pub(super) const fn level(live: usize, wanted: usize) -> usize {
        match live {
            0 => NO_REPLICAS,
            1 => HIGHEST_PRIORITY,
            _ if live * 3 < wanted => 1,
            _ if live < wanted => 2,
            _ => BADLY_PLACED,
        }
    }

    /// `add` or `update`. A block keeps its position if its level is unchanged.
    pub(super) fn insert(&mut self, id: BlockId, level: usize) {
        if self.positions.get(&id).is_none_or(|(known, _)| *known != level) {
            self.remove(id);
            self.last_sequence += 1;
            self.positions.insert(id, (level, self.last_sequence));
            self.queues[level].blocks.insert(self.last_sequence, id);
        }
    }

    pub(super) fn remove(&mut self, id: BlockId) {
        if let Some((level, nth)) = self.positions.remove(&id) {
            self.queues[level].blocks.remove(&nth);
        }
    }

    /// `chooseLowRedundancyBlocks`: the next block and its level. Returns `None` at the end of a
    /// scan, then restarts at the highest priority.
    pub(super) fn next(&mut self) -> Option<(BlockId, usize)> {
        for (level, queue) in self.queues[..NO_REPLICAS].iter_mut().enumerate() {
            if let Some((nth, id)) = queue.blocks.range(queue.bookmark..).next() {
                if queue.bookmark != *nth {
                    (queue.bookmark, queue.scanned) = (*nth, 0);
                }
                return Some((*id, level));
            }
        }
        self.queues.iter_mut().for_each(|queue| (queue.bookmark, queue.scanned) = (0, 0));
        None
    }

    /// Scans up to `limit` blocks of the level's current group, whose size is `blocks`. Returns the
    /// number scanned.
    pub(super) fn advance(&mut self, level: usize, blocks: u64, limit: u64) -> u64 {
        let queue = &mut self.queues[level];
        let left = blocks.saturating_sub(queue.scanned);
        if left <= limit {
            (queue.bookmark, queue.scanned) = (queue.bookmark + 1, 0);
        } else {
            queue.scanned += limit;
        }
        left.min(limit)
    }

    /// Whether any queued block has a replica to copy from.
    pub(super) fn has_recoverable(&self) -> bool {
        self.queues[..NO_REPLICAS].iter().any(|queue| !queue.blocks.is_empty())
    }

    /// The number of under-replicated blocks, and how many of them are missing.
    pub(super) fn count(&self, stored: &StoredBlocks) -> (u64, u64) {
        let count = |id: &BlockId| stored.get(*id).map_or(0, |block| u64::from(block.blocks));
        let missing = self.queues[NO_REPLICAS].blocks.values().map(count).sum();
        (self.positions.keys().map(count).sum(), missing)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A scan resumes at its bookmark, but new blocks of higher priority go first. A large group is
    /// scanned in parts.
    #[test]
    fn scans_each_block_once_by_priority() {
        let mut needed = LowRedundancyBlocks::default();
        let [first, urgent, newer] = [5, 9, 1].map(BlockId);
        needed.insert(first, 2);
        needed.insert(urgent, HIGHEST_PRIORITY);
        assert_eq!(needed.next(), Some((urgent, HIGHEST_PRIORITY)));
        assert_eq!(needed.advance(HIGHEST_PRIORITY, 1, 4), 1);
        assert_eq!(needed.next(), Some((first, 2)));
        assert_eq!(needed.advance(2, 10, 4), 4);
        needed.insert(newer, HIGHEST_PRIORITY);
        assert_eq!(needed.next(), Some((newer, HIGHEST_PRIORITY)));
        assert_eq!(needed.advance(HIGHEST_PRIORITY, 1, 4), 1);
        assert_eq!(
            [(); 2].map(|()| (needed.next(), needed.advance(2, 10, 4))),
            [(Some((first, 2)), 4), (Some((first, 2)), 2),]
        );
        assert_eq!(needed.next(), None, "all blocks were scanned");
        assert_eq!(needed.next(), Some((urgent, HIGHEST_PRIORITY)), "the next pass begins");
    }

    #[test]
    fn missing_block_is_not_scheduled() {
        let mut needed = LowRedundancyBlocks::default();
        needed.insert(BlockId(1), LowRedundancyBlocks::level(0, 3));
        assert!(needed.next().is_none() && !needed.has_recoverable());
    }
}
