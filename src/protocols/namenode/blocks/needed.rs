//! Needed: blocks that lack copies, in order of danger, and how far the rounds have looked.
//!
//! Here: the queues of each level and their bookmarks.
//! Never here: whether a copy can be made (`redundancy`).
//! Modelled on: Hadoop `LowRedundancyBlocks` (3.4.1).
//! Left out: `dfs.namenode.redundancy.queue.restart.iterations` of later releases.

use super::stored::{BlockId, StoredBlocks};
use crate::collections::OrdMap;

/// `LowRedundancyBlocks.LEVEL`.
const LEVELS: usize = 5;
/// `QUEUE_HIGHEST_PRIORITY`.
pub(super) const ONE_COPY: usize = 0;
const BADLY_PLACED: usize = 3;
/// `QUEUE_WITH_CORRUPT_BLOCKS`: nothing can be copied.
const NO_COPY: usize = 4;

#[derive(Clone, Debug, Default)]
struct Queue {
    /// In the order in which they came.
    blocks: OrdMap<u64, BlockId>,
    /// The first one that this pass has not looked at.
    bookmark: u64,
    /// How many blocks of its group it has.
    looked_at: u64,
}

/// Which blocks lack copies.
#[derive(Clone, Debug, Default)]
pub(super) struct Needed {
    queues: [Queue; LEVELS],
    /// Level and number of each.
    places: OrdMap<BlockId, (usize, u64)>,
    came: u64,
}

impl Needed {
    /// `getPriority`.
    pub(super) const fn level(live: usize, wanted: usize) -> usize {
        match live {
            0 => NO_COPY,
            1 => ONE_COPY,
            _ if live * 3 < wanted => 1,
            _ if live < wanted => 2,
            _ => BADLY_PLACED,
        }
    }

    /// `add` or `update`: it keeps its place where its level is the same.
    pub(super) fn insert(&mut self, id: BlockId, level: usize) {
        if self.places.get(&id).is_none_or(|(known, _)| *known != level) {
            self.remove(id);
            self.came += 1;
            self.places.insert(id, (level, self.came));
            self.queues[level].blocks.insert(self.came, id);
        }
    }

    pub(super) fn remove(&mut self, id: BlockId) {
        if let Some((level, nth)) = self.places.remove(&id) {
            self.queues[level].blocks.remove(&nth);
        }
    }

    /// `chooseLowRedundancyBlocks`: the next one, and its level. `None`: a pass over all of them
    /// has ended, and the next one begins at the most endangered.
    pub(super) fn next(&mut self) -> Option<(BlockId, usize)> {
        for (level, queue) in self.queues[..NO_COPY].iter_mut().enumerate() {
            if let Some((nth, id)) = queue.blocks.range(queue.bookmark..).next() {
                if queue.bookmark != *nth {
                    (queue.bookmark, queue.looked_at) = (*nth, 0);
                }
                return Some((*id, level));
            }
        }
        self.queues.iter_mut().for_each(|queue| (queue.bookmark, queue.looked_at) = (0, 0));
        None
    }

    /// Goes on behind the next one of a level. Of a group of so many `blocks` no more than `most`
    /// are looked at at once; gives how many.
    pub(super) fn pass(&mut self, level: usize, blocks: u64, most: u64) -> u64 {
        let queue = &mut self.queues[level];
        let left = blocks.saturating_sub(queue.looked_at);
        if left <= most {
            (queue.bookmark, queue.looked_at) = (queue.bookmark + 1, 0);
        } else {
            queue.looked_at += most;
        }
        left.min(most)
    }

    /// Whether there are any of which a copy is left.
    pub(super) fn can_be_copied(&self) -> bool {
        self.queues[..NO_COPY].iter().any(|queue| !queue.blocks.is_empty())
    }

    /// How many blocks lack copies, and how many of them have none.
    pub(super) fn count(&self, stored: &StoredBlocks) -> (u64, u64) {
        let count = |id: &BlockId| stored.get(*id).map_or(0, |block| u64::from(block.blocks));
        let missing = self.queues[NO_COPY].blocks.values().map(count).sum();
        (self.places.keys().map(count).sum(), missing)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Rounds go on where the last one ended, but for blocks in more danger that came since. A
    /// group of many is looked at a few at a time.
    #[test]
    fn a_pass_looks_at_each_block_once_and_at_the_most_endangered_first() {
        let mut needed = Needed::default();
        let [first, urgent, newer] = [5, 9, 1].map(BlockId);
        needed.insert(first, 2);
        needed.insert(urgent, ONE_COPY);
        assert_eq!(needed.next(), Some((urgent, ONE_COPY)));
        assert_eq!(needed.pass(ONE_COPY, 1, 4), 1);
        assert_eq!(needed.next(), Some((first, 2)));
        assert_eq!(needed.pass(2, 10, 4), 4);
        needed.insert(newer, ONE_COPY);
        assert_eq!(needed.next(), Some((newer, ONE_COPY)));
        assert_eq!(needed.pass(ONE_COPY, 1, 4), 1);
        assert_eq!(
            [(); 2].map(|()| (needed.next(), needed.pass(2, 10, 4))),
            [(Some((first, 2)), 4), (Some((first, 2)), 2),]
        );
        assert_eq!(needed.next(), None, "all have been looked at");
        assert_eq!(needed.next(), Some((urgent, ONE_COPY)), "and the next pass begins");
    }

    #[test]
    fn without_any_copy_nothing_can_be_done() {
        let mut needed = Needed::default();
        needed.insert(BlockId(1), Needed::level(0, 3));
        assert!(needed.next().is_none() && !needed.can_be_copied());
    }
}
