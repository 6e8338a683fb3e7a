//! Small map: an ordered map for what is under way: few entries, which come and go all the time.
//!
//! Here: entries in one sorted ring, so that the newest comes and the oldest goes without a search;
//! a tree in its place while they are a crowd, as the requests of a long outage are.
//! Never here: what grows with a run; a tree is better at that.
//! Modelled on: `std::collections::BTreeMap`, whose order and names it has; Boost's `flat_map`.

use std::cmp::Ordering;
use std::collections::{BTreeMap, VecDeque};

/// More entries are too many to be moved aside for one.
const RING_MAX: usize = 128;

/// An ordered map that is quickest with few entries.
#[derive(Clone, Debug)]
pub struct SmallMap<K, V> {
    entries: VecDeque<(K, V)>,
    /// Has all entries or none.
    crowd: BTreeMap<K, V>,
    /// Where the last two searches for a change ended: the next one looks there first.
    recent: [usize; 2],
}

impl<K, V> SmallMap<K, V> {
    /// An empty one.
    pub const fn new() -> SmallMap<K, V> {
        SmallMap { entries: VecDeque::new(), crowd: BTreeMap::new(), recent: [0; 2] }
    }
}

impl<K, V> Default for SmallMap<K, V> {
    fn default() -> SmallMap<K, V> {
        SmallMap::new()
    }
}

impl<K: Ord, V> SmallMap<K, V> {
    /// How many entries there are.
    pub fn len(&self) -> usize {
        self.entries.len() + self.crowd.len()
    }

    /// Whether there is none.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Where the key lies, or would.
    #[inline(always)]
    fn place(&self, key: &K) -> Result<usize, usize> {
        let is_at = |place| self.entries.get(place).is_some_and(|entry| entry.0 == *key);
        match self.recent {
            [last, _] if is_at(last) => Ok(last),
            [_, before] if is_at(before) => Ok(before),
            _ if self.entries.is_empty() => Err(0),
            _ => self.search(key),
        }
    }

    #[inline(never)]
    fn search(&self, key: &K) -> Result<usize, usize> {
        match self.entries.back().map(|last| last.0.cmp(key)) {
            None | Some(Ordering::Less) => Err(self.entries.len()),
            Some(Ordering::Equal) => Ok(self.entries.len() - 1),
            Some(Ordering::Greater) => self.entries.binary_search_by(|entry| entry.0.cmp(key)),
        }
    }

    #[inline]
    fn visit(&mut self, place: usize) -> &mut V {
        if place != self.recent[0] {
            self.recent = [place, self.recent[0]];
        }
        &mut self.entries[place].1
    }

    /// The value under a key.
    #[inline]
    pub fn get(&self, key: &K) -> Option<&V> {
        if !self.crowd.is_empty() {
            return rarely(|| self.crowd.get(key));
        }
        self.place(key).ok().map(|place| &self.entries[place].1)
    }

    /// The same, to be changed.
    #[inline]
    pub fn get_mut(&mut self, key: &K) -> Option<&mut V> {
        if !self.crowd.is_empty() {
            return rarely(|| self.crowd.get_mut(key));
        }
        Some(self.visit(self.place(key).ok()?))
    }

    /// The same; it is made if there is none.
    #[inline]
    pub fn get_or_insert_with(&mut self, key: K, make: impl FnOnce() -> V) -> &mut V {
        if self.is_crowded() {
            return rarely(|| self.as_crowd().entry(key).or_insert_with(make));
        }
        let place = self.place(&key).unwrap_or_else(|place| {
            rarely(|| self.entries.insert(place, (key, make())));
            place
        });
        self.visit(place)
    }

    /// Puts a value under a key; gives back what was there.
    #[inline]
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        if self.is_crowded() {
            return rarely(|| self.as_crowd().insert(key, value));
        }
        match self.place(&key) {
            Ok(place) => return Some(std::mem::replace(&mut self.entries[place].1, value)),
            Err(place) if place == self.entries.len() => self.entries.push_back((key, value)),
            Err(place) => self.entries.insert(place, (key, value)),
        }
        None
    }

    /// Takes a key out.
    #[inline]
    pub fn remove(&mut self, key: &K) -> Option<V> {
        if !self.crowd.is_empty() {
            return self.remove_from_crowd(key);
        }
        let entry = match self.place(key).ok()? {
            0 => self.entries.pop_front(),
            place => self.entries.remove(place),
        };
        entry.map(|(_, value)| value)
    }

    #[inline]
    fn is_crowded(&self) -> bool {
        !self.crowd.is_empty() || self.entries.len() == RING_MAX
    }

    fn as_crowd(&mut self) -> &mut BTreeMap<K, V> {
        self.crowd.extend(self.entries.drain(..));
        &mut self.crowd
    }

    #[cold]
    fn remove_from_crowd(&mut self, key: &K) -> Option<V> {
        let value = self.crowd.remove(key);
        if self.crowd.len() < RING_MAX / 4 {
            self.entries.extend(std::mem::take(&mut self.crowd));
        }
        value
    }

    /// Takes out all that `keep` refuses.
    pub fn retain(&mut self, mut keep: impl FnMut(&K, &mut V) -> bool) {
        self.entries.retain_mut(|(key, value)| keep(key, value));
        self.crowd.retain(keep);
    }

    /// All entries, in order of keys.
    pub fn iter(&self) -> impl Iterator<Item = (&K, &V)> {
        self.entries.iter().map(|(key, value)| (key, value)).chain(&self.crowd)
    }

    /// All values, in order of keys.
    pub fn values(&self) -> impl Iterator<Item = &V> {
        self.iter().map(|(_, value)| value)
    }

    /// The same, to be changed.
    pub fn values_mut(&mut self) -> impl Iterator<Item = &mut V> {
        self.entries.iter_mut().map(|(_, value)| value).chain(self.crowd.values_mut())
    }
}

/// Keeps the code of the tree out of the way of the ring.
#[cold]
#[inline(never)]
fn rarely<T>(act: impl FnOnce() -> T) -> T {
    act()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::dice::{Noise, Words};

    #[test]
    fn it_answers_as_a_tree_does() {
        let (mut small, mut tree) = (SmallMap::new(), BTreeMap::new());
        let mut forms = Vec::new();
        for nth in 0..20_000 {
            let Words([what, key]) = Noise::keyed(1, 2).at(nth);
            let (keys, kept) = if nth / 2_000 % 2 == 0 { (12, 300) } else { (900, 900) };
            let key = key % keys + nth / 50; // keys rise, as numbers of calls do
            match what % 7 {
                0 | 1 => assert_eq!(small.insert(key, nth), tree.insert(key, nth)),
                2 | 3 => assert_eq!(small.remove(&key), tree.remove(&key)),
                4 => assert_eq!(small.get_mut(&key), tree.get_mut(&key)),
                5 => {
                    let made = small.get_or_insert_with(key, || nth);
                    assert_eq!(made, tree.entry(key).or_insert(nth));
                }
                _ => {
                    small.retain(|_, since| nth < *since + kept);
                    tree.retain(|_, since| nth < *since + kept);
                }
            }
            assert_eq!(small.get(&key), tree.get(&key));
            assert!(small.iter().eq(&tree) && small.values_mut().eq(tree.values_mut()));
            assert_eq!(small.len(), tree.len());
            forms.push(small.crowd.is_empty());
        }
        forms.dedup();
        assert_eq!(forms.len(), 10, "five times a ring, and five times a tree");
    }
}
