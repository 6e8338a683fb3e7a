//! An ordered map stored in a sorted vector, which is split into chunks as it grows.
//!
//! Lookups try the last entry first, because most keys are increasing counters. Chunks are dropped
//! when empty and never merged. The API follows `std::collections::BTreeMap`; the layout follows
//! Boost's `flat_map` and Python's `sortedcontainers`.

use std::borrow::Borrow;
use std::cmp::Ordering;
use std::hash::{Hash, Hasher};
use std::ops::{Bound, Index, RangeBounds};
use std::{fmt, mem, slice, vec};

use super::iter::{Entries, Keys, Values};

/// Chunk size limit, which bounds the bytes moved per insertion. A chunk always has room for at
/// least eight entries.
const CHUNK_BYTES: usize = 2_048;
/// Maximum number of entries to search linearly.
const SCAN_MAX: usize = 12;

type Chunk<K, V> = Vec<(K, V)>;
/// Chunk index and entry index within the chunk.
type Position = (usize, usize);

/// An iterator over borrowed entries.
pub type Iter<'a, K, V> = Entries<slice::Iter<'a, (K, V)>, slice::Iter<'a, Chunk<K, V>>>;
/// An iterator over entries with mutable values.
pub type IterMut<'a, K, V> = Entries<slice::IterMut<'a, (K, V)>, slice::IterMut<'a, Chunk<K, V>>>;
/// An owning iterator over entries.
pub type IntoIter<K, V> = Entries<vec::IntoIter<(K, V)>, vec::IntoIter<Chunk<K, V>>>;

/// An ordered map optimised for few entries.
#[derive(Clone)]
pub struct OrdMap<K, V> {
    /// Non-empty chunks in ascending key order.
    lower: Vec<Chunk<K, V>>,
    /// The chunk of the highest keys; empty only if the map is.
    top: Chunk<K, V>,
    len: usize,
}

impl<K, V> OrdMap<K, V> {
    const CHUNK_LEN_MAX: usize = match CHUNK_BYTES.checked_div(size_of::<(K, V)>()) {
        Some(..8) => 8,
        Some(fit @ ..128) => fit,
        Some(_) | None => 128,
    };

    #[inline]
    pub const fn new() -> Self {
        OrdMap { lower: Vec::new(), top: Vec::new(), len: 0 }
    }

    #[inline]
    pub const fn len(&self) -> usize {
        self.len
    }

    #[inline]
    pub const fn is_empty(&self) -> bool {
        self.len == 0
    }

    pub fn clear(&mut self) {
        self.lower.clear();
        self.top.clear();
        self.len = 0;
    }

    /// Iterates over the entries in key order.
    #[inline]
    pub fn iter(&self) -> Iter<'_, K, V> {
        Entries { front: [].iter(), middle: self.lower.iter(), back: self.top.iter() }
    }

    #[inline]
    pub fn iter_mut(&mut self) -> IterMut<'_, K, V> {
        Entries { front: [].iter_mut(), middle: self.lower.iter_mut(), back: self.top.iter_mut() }
    }

    #[inline]
    pub fn keys(&self) -> Keys<Iter<'_, K, V>> {
        Keys(self.iter())
    }

    pub fn into_keys(self) -> Keys<IntoIter<K, V>> {
        Keys(self.into_iter())
    }

    #[inline]
    pub fn values(&self) -> Values<Iter<'_, K, V>> {
        Values(self.iter())
    }

    #[inline]
    pub fn values_mut(&mut self) -> Values<IterMut<'_, K, V>> {
        Values(self.iter_mut())
    }

    pub fn into_values(self) -> Values<IntoIter<K, V>> {
        Values(self.into_iter())
    }

    #[inline]
    pub fn first_key_value(&self) -> Option<(&K, &V)> {
        self.iter().next()
    }

    #[inline]
    pub fn last_key_value(&self) -> Option<(&K, &V)> {
        self.iter().next_back()
    }

    pub fn pop_first(&mut self) -> Option<(K, V)> {
        if self.is_empty() { None } else { Some(self.remove_at((0, 0))) }
    }

    /// Keeps only the entries for which `keep` returns true, visiting them in key order.
    pub fn retain(&mut self, mut keep: impl FnMut(&K, &mut V) -> bool) {
        for chunk in 0..self.lower.len() + 1 {
            self.chunk_mut(chunk).retain_mut(|(key, value)| keep(key, value));
        }
        self.recount();
    }

    /// Removes the entries that match `predicate` and returns them in key order.
    pub fn extract(&mut self, mut predicate: impl FnMut(&K, &mut V) -> bool) -> Vec<(K, V)> {
        let mut removed = Vec::new();
        for chunk in 0..self.lower.len() + 1 {
            removed
                .extend(self.chunk_mut(chunk).extract_if(.., |(key, value)| predicate(key, value)));
        }
        self.recount();
        removed
    }

    fn recount(&mut self) {
        self.len = self.top.len();
        if !self.lower.is_empty() {
            self.lower.retain(|chunk| {
                self.len += chunk.len();
                !chunk.is_empty()
            });
            if self.top.is_empty() {
                self.remove_empty_chunk(self.lower.len());
            }
        }
    }

    #[inline]
    fn chunk(&self, chunk: usize) -> &[(K, V)] {
        if chunk < self.lower.len() { &self.lower[chunk] } else { &self.top }
    }

    #[inline]
    fn chunk_mut(&mut self, chunk: usize) -> &mut Chunk<K, V> {
        if chunk < self.lower.len() { &mut self.lower[chunk] } else { &mut self.top }
    }

    #[inline]
    fn at(&mut self, (chunk, nth): Position) -> &mut V {
        &mut self.chunk_mut(chunk)[nth].1
    }

    fn insert_at(&mut self, mut position: Position, entry: (K, V)) -> &mut V {
        if self.chunk(position.0).len() == Self::CHUNK_LEN_MAX {
            position = self.split(position);
        }
        self.len += 1;
        let chunk = self.chunk_mut(position.0);
        chunk.insert(position.1, entry);
        &mut chunk[position.1].1
    }

    /// Splits a full chunk and returns the new insertion position.
    #[cold]
    fn split(&mut self, (chunk, nth): Position) -> Position {
        let full = self.chunk_mut(chunk);
        // Split at the end when appending, so that ascending keys produce full chunks.
        let cut = if nth == full.len() { nth } else { full.len() / 2 };
        let upper = full.split_off(cut);
        let lower = mem::replace(full, upper);
        self.lower.insert(chunk, lower);
        if nth < cut { (chunk, nth) } else { (chunk + 1, nth - cut) }
    }

    fn remove_at(&mut self, (chunk, nth): Position) -> (K, V) {
        self.len -= 1;
        let entries = self.chunk_mut(chunk);
        // `remove` calls `memmove` even when there is nothing to move.
        let entry = match nth + 1 == entries.len() {
            true => entries.pop().expect("the entry exists"),
            false => entries.remove(nth),
        };
        if entries.is_empty() && !self.is_empty() {
            self.remove_empty_chunk(chunk);
        }
        entry
    }

    #[cold]
    fn remove_empty_chunk(&mut self, chunk: usize) {
        if chunk < self.lower.len() {
            self.lower.remove(chunk);
        } else if let Some(next) = self.lower.pop() {
            self.top = next;
        }
    }
}

impl<K: Ord, V> OrdMap<K, V> {
    /// Compares `key` with the highest key. Most keys are equal or greater and need no search.
    #[inline(always)]
    fn cmp_to_last<Q: Ord + ?Sized>(&self, key: &Q) -> Ordering
    where
        K: Borrow<Q>,
    {
        self.top.last().map_or(Ordering::Greater, |last| key.cmp(last.0.borrow()))
    }

    /// Returns the key's position, or its insertion position as `Err`.
    #[inline(never)]
    fn position<Q: Ord + ?Sized>(&self, key: &Q) -> Result<Position, Position>
    where
        K: Borrow<Q>,
    {
        let chunk = self.lower.len();
        let mut nth = self.top.len();
        while 0 < nth {
            match key.cmp(self.top[nth - 1].0.borrow()) {
                Ordering::Greater => break,
                Ordering::Equal => return Ok((chunk, nth - 1)),
                Ordering::Less if 0 < chunk || SCAN_MAX < nth => return self.bisect(key),
                Ordering::Less => nth -= 1,
            }
        }
        Err((chunk, nth))
    }

    #[inline(never)]
    fn bisect<Q: Ord + ?Sized>(&self, key: &Q) -> Result<Position, Position>
    where
        K: Borrow<Q>,
    {
        let order = |entry: &(K, V)| entry.0.borrow().cmp(key);
        let (Ok(chunk) | Err(chunk)) = match order(&self.top[0]).is_le() {
            true => Ok(self.lower.len()),
            false => self.lower.binary_search_by(|chunk| order(&chunk[chunk.len() - 1])),
        };
        match self.chunk(chunk).binary_search_by(order) {
            Ok(nth) => Ok((chunk, nth)),
            Err(nth) => Err((chunk, nth)),
        }
    }

    #[inline]
    pub fn contains_key<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.get(key).is_some()
    }

    /// Searches linearly. The outer option is `None` if the map is too large for that.
    #[inline(always)]
    fn scan<Q: Ord + ?Sized>(&self, key: &Q) -> Option<Option<usize>>
    where
        K: Borrow<Q>,
    {
        let is_small = self.lower.is_empty() && self.top.len() <= SCAN_MAX;
        is_small.then(|| self.top.iter().position(|entry| entry.0.borrow() == key))
    }

    /// Fast path: most lookups are for the highest key.
    #[inline(always)]
    fn is_last<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.top.last().is_some_and(|last| last.0.borrow() == key)
    }

    #[inline]
    pub fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        if self.is_last(key) { self.top.last().map(|last| &last.1) } else { self.find(key) }
    }

    #[inline(never)]
    fn find<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        match self.scan(key) {
            Some(nth) => Some(&self.top[nth?].1),
            None => self.position(key).ok().map(|(chunk, nth)| &self.chunk(chunk)[nth].1),
        }
    }

    #[inline]
    pub fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        if self.is_last(key) {
            self.top.last_mut().map(|last| &mut last.1)
        } else {
            self.find_mut(key)
        }
    }

    #[inline(never)]
    fn find_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        match self.scan(key) {
            Some(nth) => Some(&mut self.top[nth?].1),
            None => Some(self.at(self.position(key).ok()?)),
        }
    }

    #[inline]
    pub fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        match self.cmp_to_last(key) {
            Ordering::Greater => None,
            Ordering::Equal if self.lower.is_empty() => {
                self.len -= 1;
                self.top.pop().map(|last| last.1)
            }
            Ordering::Equal | Ordering::Less => self.remove_anywhere(key),
        }
    }

    #[inline(never)]
    fn remove_anywhere<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        Some(self.remove_at(self.position(key).ok()?).1)
    }

    /// Inserts a value and returns the previous one, if any.
    #[inline]
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        let has_room = self.top.len() < self.top.capacity().min(Self::CHUNK_LEN_MAX);
        if !(has_room && self.cmp_to_last(&key).is_gt()) {
            return self.insert_anywhere(key, value);
        }
        self.top.push((key, value));
        self.len += 1;
        None
    }

    #[inline(never)]
    fn insert_anywhere(&mut self, key: K, value: V) -> Option<V> {
        if let Some(Some(nth)) = self.scan(&key) {
            return Some(mem::replace(&mut self.top[nth].1, value));
        }
        match self.position(&key) {
            Ok(position) => return Some(mem::replace(self.at(position), value)),
            Err(position) => self.insert_at(position, (key, value)),
        };
        None
    }

    #[inline]
    pub fn entry(&mut self, key: K) -> Entry<'_, K, V> {
        Entry { map: self, key }
    }

    #[inline(never)]
    fn find_or_insert(&mut self, key: K, make: impl FnOnce() -> V) -> &mut V {
        match self.position(&key) {
            Ok(position) => self.at(position),
            Err(position) => self.insert_at(position, (key, make())),
        }
    }

    /// Iterates over a key range in order. An inverted range is empty.
    pub fn range(&self, keys: impl RangeBounds<K>) -> Iter<'_, K, V> {
        let cut = |key, is_after| match self.position(key) {
            Ok((chunk, nth)) if is_after => (chunk, nth + 1),
            Ok(position) | Err(position) => position,
        };
        let start = match keys.start_bound() {
            Bound::Included(key) => cut(key, false),
            Bound::Excluded(key) => cut(key, true),
            Bound::Unbounded => (0, 0),
        };
        let end = start.max(match keys.end_bound() {
            Bound::Included(key) => cut(key, true),
            Bound::Excluded(key) => cut(key, false),
            Bound::Unbounded => (self.lower.len(), self.top.len()),
        });
        let back = &self.chunk(end.0)[..end.1];
        match self.lower[start.0..end.0].split_first() {
            Some((front, middle)) => {
                Entries { front: front[start.1..].iter(), middle: middle.iter(), back: back.iter() }
            }
            None => Entries { front: [].iter(), middle: [].iter(), back: back[start.1..].iter() },
        }
    }

    /// Removes and returns the entries with keys greater than or equal to `key`.
    pub fn split_off(&mut self, key: &K) -> Self {
        let (Ok((chunk, nth)) | Err((chunk, nth))) = self.position(key);
        let mut above = OrdMap { lower: self.lower.split_off(chunk), ..OrdMap::new() };
        mem::swap(&mut self.top, &mut above.top);
        self.top.extend(above.chunk_mut(0).drain(..nth));
        self.recount();
        above.recount();
        above
    }
}

/// A vacant or occupied map entry.
#[derive(Debug)]
pub struct Entry<'a, K, V> {
    map: &'a mut OrdMap<K, V>,
    key: K,
}

impl<'a, K: Ord, V> Entry<'a, K, V> {
    #[inline(always)]
    pub fn or_insert_with(self, make: impl FnOnce() -> V) -> &'a mut V {
        let Entry { map, key } = self;
        match map.scan(&key) {
            Some(Some(nth)) => &mut map.top[nth].1,
            None if map.is_last(&key) => &mut map.top.last_mut().expect("the entry exists").1,
            Some(None) | None => map.find_or_insert(key, make),
        }
    }

    #[inline]
    pub fn or_insert(self, value: V) -> &'a mut V {
        self.or_insert_with(|| value)
    }

    #[inline]
    pub fn or_default(self) -> &'a mut V
    where
        V: Default,
    {
        self.or_insert_with(V::default)
    }

    pub fn and_modify(self, change: impl FnOnce(&mut V)) -> Self {
        if let Some(value) = self.map.get_mut(&self.key) {
            change(value);
        }
        self
    }
}

impl<K, V> Default for OrdMap<K, V> {
    #[inline]
    fn default() -> Self {
        OrdMap::new()
    }
}

impl<K: fmt::Debug, V: fmt::Debug> fmt::Debug for OrdMap<K, V> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.debug_map().entries(self).finish()
    }
}

// Not derived, because equal maps may be chunked differently.
impl<K: PartialEq, V: PartialEq> PartialEq for OrdMap<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.len == other.len && self.iter().eq(other)
    }
}

impl<K: Eq, V: Eq> Eq for OrdMap<K, V> {}

impl<K: PartialOrd, V: PartialOrd> PartialOrd for OrdMap<K, V> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        self.iter().partial_cmp(other)
    }
}

impl<K: Ord, V: Ord> Ord for OrdMap<K, V> {
    fn cmp(&self, other: &Self) -> Ordering {
        self.iter().cmp(other)
    }
}

impl<K: Hash, V: Hash> Hash for OrdMap<K, V> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.len.hash(state);
        self.iter().for_each(|entry| entry.hash(state));
    }
}

impl<K: Ord + Borrow<Q>, Q: Ord + ?Sized, V> Index<&Q> for OrdMap<K, V> {
    type Output = V;

    #[track_caller]
    fn index(&self, key: &Q) -> &V {
        self.get(key).expect("no entry found for key")
    }
}

impl<K: Ord, V> Extend<(K, V)> for OrdMap<K, V> {
    fn extend<I: IntoIterator<Item = (K, V)>>(&mut self, entries: I) {
        for (key, value) in entries {
            self.insert(key, value);
        }
    }
}

impl<K: Ord, V> FromIterator<(K, V)> for OrdMap<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let mut map = OrdMap::new();
        map.extend(entries);
        map
    }
}

impl<K: Ord, V, const N: usize> From<[(K, V); N]> for OrdMap<K, V> {
    fn from(entries: [(K, V); N]) -> Self {
        OrdMap::from_iter(entries)
    }
}

impl<K, V> IntoIterator for OrdMap<K, V> {
    type Item = (K, V);
    type IntoIter = IntoIter<K, V>;

    fn into_iter(self) -> IntoIter<K, V> {
        let front = vec::IntoIter::default();
        Entries { front, middle: self.lower.into_iter(), back: self.top.into_iter() }
    }
}

impl<'a, K, V> IntoIterator for &'a OrdMap<K, V> {
    type Item = (&'a K, &'a V);
    type IntoIter = Iter<'a, K, V>;

    #[inline]
    fn into_iter(self) -> Iter<'a, K, V> {
        self.iter()
    }
}

impl<'a, K, V> IntoIterator for &'a mut OrdMap<K, V> {
    type Item = (&'a K, &'a mut V);
    type IntoIter = IterMut<'a, K, V>;

    #[inline]
    fn into_iter(self) -> IterMut<'a, K, V> {
        self.iter_mut()
    }
}

#[cfg(test)]
mod tests;
