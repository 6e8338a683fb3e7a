//! Splits a campaign into shards round-robin, so that they take similar time, and merges them
//! again.

/// A shard of a campaign: every `of`-th replication, starting at `nth`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ShardIndex {
    /// The shard's index, starting at 0.
    pub nth: u64,
    /// The total number of shards.
    pub of: u64,
}

impl ShardIndex {
    /// The whole campaign as one shard.
    pub const WHOLE: ShardIndex = ShardIndex { nth: 0, of: 1 };

    /// How many of `runs` replications belong to this shard.
    pub const fn size(self, runs: u64) -> u64 {
        runs / self.of + (self.nth < runs % self.of) as u64
    }

    /// The indices of its replications within the campaign.
    pub fn numbers(self, runs: u64) -> impl Iterator<Item = u64> {
        (0..self.size(runs)).map(move |own| self.nth + own * self.of)
    }
}

/// Merges shards into campaign order. Returns `None` if their sizes do not match `total`.
pub fn interleave<T>(shards: Vec<Vec<T>>, total: u64) -> Option<Vec<T>> {
    let mut shards: Vec<_> = shards.into_iter().map(Vec::into_iter).collect();
    let turns = (0..shards.len()).cycle().zip(0..total);
    let whole = turns.map(|(shard, _)| shards[shard].next()).collect::<Option<Vec<T>>>()?;
    shards.iter().all(|left| left.len() == 0).then_some(whole)
}
