//! A copy-on-write ordered map, which keeps forking a `World` cheap.
//!
//! Entries are stored in sorted, reference-counted chunks, like copy-on-write B-tree leaves (LMDB,
//! Btrfs). A write copies only its chunk.

use std::sync::Arc;

use super::blocks::stored::BlockId;

/// A chunk that exceeds this size is split after the new entry.
const CHUNK_ENTRIES_MAX: usize = 256;
/// Length of the chunk prefix that is searched first.
const HOT_PREFIX_LEN: usize = 8;

/// The first key and the entries. The key is inline so that a lookup dereferences only one chunk.
type Chunk<K, V> = (K, Arc<Vec<(K, V)>>);

/// An ordered map that clones share until one of them writes.
#[derive(Clone, Debug)]
pub struct SharedMap<K, V> {
    /// Sorted, non-empty and non-overlapping.
    chunks: Vec<Chunk<K, V>>,
    len: usize,
}

impl<K, V> Default for SharedMap<K, V> {
    fn default() -> SharedMap<K, V> {
        SharedMap { chunks: Vec::new(), len: 0 }
    }
}

impl<K: Ord + Copy, V: Clone> SharedMap<K, V> {
    pub const fn len(&self) -> usize {
        self.len
    }

    pub const fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// The chunk that holds `key`, or would.
    fn chunk_of(&self, key: K) -> usize {
        if self.chunks.last().is_some_and(|(first, _)| *first <= key) {
            // most keys are sequential, and recent ones are hot
            return self.chunks.len() - 1;
        }
        if self.chunks.get(1).is_some_and(|(first, _)| key < *first) {
            return 0; // each path begins with one of the root's children, which come first
        }
        self.chunks.partition_point(|(first, _)| *first <= key).saturating_sub(1)
    }

    fn search_chunk(chunk: &[(K, V)], key: K) -> Result<usize, usize> {
        if chunk.last().is_some_and(|last| last.0 < key) {
            return Err(chunk.len());
        }
        let prefix =
            chunk.get(..HOT_PREFIX_LEN).filter(|prefix| key <= prefix[HOT_PREFIX_LEN - 1].0);
        prefix.unwrap_or(chunk).binary_search_by(|entry| entry.0.cmp(&key))
    }

    pub fn get(&self, key: K) -> Option<&V> {
        let (_, chunk) = self.chunks.get(self.chunk_of(key))?;
        Self::search_chunk(chunk, key).ok().map(|index| &chunk[index].1)
    }

    pub fn get_mut(&mut self, key: K) -> Option<&mut V> {
        let at = self.chunk_of(key);
        let (_, chunk) = self.chunks.get_mut(at)?;
        let index = Self::search_chunk(chunk, key).ok()?;
        Some(&mut Arc::make_mut(chunk)[index].1)
    }

    /// Inserts an entry and returns the previous value.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        let at = self.chunk_of(key);
        let Some((first, chunk)) = self.chunks.get_mut(at) else {
            self.chunks.push((key, Arc::new(vec![(key, value)])));
            self.len = 1;
            return None;
        };
        let index = match Self::search_chunk(chunk, key) {
            Ok(index) => {
                let entry = &mut Arc::make_mut(chunk)[index];
                return Some(std::mem::replace(&mut entry.1, value));
            }
            Err(index) => index,
        };
        let entries = Arc::make_mut(chunk);
        entries.insert(index, (key, value));
        *first = entries[0].0;
        self.len += 1;
        if CHUNK_ENTRIES_MAX < entries.len() {
            // Keys ascend within each directory, so splitting here makes the next insert an append.
            let keep = (index + 1).min(entries.len() - 1);
            let upper = entries.split_off(keep);
            entries.shrink_to(CHUNK_ENTRIES_MAX + 1);
            self.chunks.insert(at + 1, (upper[0].0, Arc::new(upper)));
        }
        None
    }

    pub fn remove(&mut self, key: K) -> Option<V> {
        let at = self.chunk_of(key);
        let (first, chunk) = self.chunks.get_mut(at)?;
        let index = Self::search_chunk(chunk, key).ok()?;
        let entries = Arc::make_mut(chunk);
        let (_, value) = entries.remove(index);
        match entries.first() {
            Some(entry) => *first = entry.0,
            None => drop(self.chunks.remove(at)),
        }
        self.len -= 1;
        Some(value)
    }

    /// The entry with the smallest key.
    pub fn first(&self) -> Option<(K, &V)> {
        self.chunks.first().map(|(first, chunk)| (*first, &chunk[0].1))
    }

    /// All entries from `key` on, in order.
    pub fn range_from(&self, key: K) -> impl Iterator<Item = (K, &V)> {
        let at = self.chunk_of(key);
        let skip =
            self.chunks.get(at).map_or(0, |(_, chunk)| match Self::search_chunk(chunk, key) {
                Ok(index) | Err(index) => index,
            });
        let entries = self.chunks[at.min(self.chunks.len())..].iter();
        entries.flat_map(|(_, chunk)| chunk.iter()).skip(skip).map(|(key, value)| (*key, value))
    }
}

impl<V: Clone> SharedMap<BlockId, V> {
    /// Like [`Self::get`], but faster, because most block IDs are consecutive.
    pub(crate) fn get_block(&self, id: BlockId) -> Option<&V> {
        let (first, chunk) = self.chunks.get(self.chunk_of(id))?;
        let index_without_gaps = usize::try_from(id.0.checked_sub(first.0)?).ok();
        match index_without_gaps.and_then(|index| chunk.get(index)) {
            Some((found, value)) if *found == id => Some(value),
            Some(_) | None => Self::search_chunk(chunk, id).ok().map(|index| &chunk[index].1),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn shared_map_matches_btree_map(
            steps in prop::collection::vec((0..3_u8, 0..900_u32), 0..3_000),
        ) {
            let (mut shared, mut plain) = (SharedMap::default(), BTreeMap::new());
            let mut forks: Vec<(SharedMap<u32, usize>, BTreeMap<u32, usize>)> = Vec::new();
            for (count, (step, key)) in steps.into_iter().enumerate() {
                if step < 2 {
                    prop_assert_eq!(shared.insert(key, count), plain.insert(key, count));
                } else {
                    prop_assert_eq!(shared.remove(key), plain.remove(&key));
                }
                if count % 701 == 0 {
                    forks.push((shared.clone(), plain.clone()));
                }
            }
            forks.push((shared, plain));
            for (shared, plain) in forks {
                prop_assert_eq!(shared.len(), plain.len());
                for from in [0, 1, 450, 899, 900] {
                    let seen: Vec<_> = shared.range_from(from).map(|(k, v)| (k, *v)).collect();
                    let wanted: Vec<_> = plain.range(from..).map(|(k, v)| (*k, *v)).collect();
                    prop_assert_eq!(seen, wanted);
                }
            }
        }
    }

    #[test]
    fn finds_blocks_with_and_without_gaps() {
        let is_stored =
            |id: u64| (10..600).contains(&id) || (600..2_000).contains(&id) && id % 7 < 5;
        let mut map = SharedMap::default();
        assert_eq!(map.get_block(BlockId(0)), None);
        for id in (0..2_000).filter(|id| is_stored(*id)) {
            map.insert(BlockId(id), id);
        }
        for id in (0..2_100).chain([u64::MAX]) {
            assert_eq!(map.get_block(BlockId(id)), is_stored(id).then_some(&id));
        }
    }

    #[test]
    fn write_to_clone_copies_one_chunk() {
        let mut map = SharedMap::default();
        for key in 0..100_000_u64 {
            map.insert(key, key);
        }
        assert!(map.chunks.len() < 400, "{}", map.chunks.len());
        let mut fork = map.clone();
        *fork.get_mut(7).unwrap() = 0;
        assert_eq!((map.get(7), fork.get(7)), (Some(&7), Some(&0)));
        let copied = map.chunks.iter().zip(&fork.chunks).filter(|(a, b)| !Arc::ptr_eq(&a.1, &b.1));
        assert_eq!(copied.count(), 1);
    }
}
