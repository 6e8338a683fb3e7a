//! Small map: an ordered map for what is under way: few entries, which come and go all the time.
//!
//! Here: entries in one sorted ring, so that the newest comes and the oldest goes without a search.
//! Never here: what grows with a run; a tree is better at that.
//! Modelled on: `std::collections::BTreeMap`, whose order and names it has; Boost's `flat_map`.

use std::cmp::Ordering;
use std::collections::VecDeque;

/// An ordered map of few entries. Putting one between others moves those of the shorter side.
#[derive(Clone, Debug)]
pub struct SmallMap<K, V> {
    entries: VecDeque<(K, V)>,
    /// Where the last search for a change ended: the next one looks there first.
    recent: usize,
}

impl<K, V> SmallMap<K, V> {
    /// An empty one.
    pub const fn new() -> SmallMap<K, V> {
        SmallMap { entries: VecDeque::new(), recent: 0 }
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
        self.entries.len()
    }

    /// Whether there is none.
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Where the key lies, or would.
    #[inline]
    fn place(&self, key: &K) -> Result<usize, usize> {
        if self.entries.get(self.recent).is_some_and(|entry| entry.0.cmp(key).is_eq()) {
            return Ok(self.recent);
        }
        match self.entries.back().map(|last| last.0.cmp(key)) {
            None | Some(Ordering::Less) => Err(self.entries.len()),
            Some(Ordering::Equal) => Ok(self.entries.len() - 1),
            Some(Ordering::Greater) => self.entries.binary_search_by(|entry| entry.0.cmp(key)),
        }
    }

    /// The value under a key.
    #[inline]
    pub fn get(&self, key: &K) -> Option<&V> {
        self.place(key).ok().map(|place| &self.entries[place].1)
    }

    /// The same, to be changed.
    #[inline]
    pub fn get_mut(&mut self, key: &K) -> Option<&mut V> {
        self.recent = self.place(key).ok()?;
        Some(&mut self.entries[self.recent].1)
    }

    /// The same; it is made if there is none.
    #[inline]
    pub fn get_or_insert_with(&mut self, key: K, make: impl FnOnce() -> V) -> &mut V {
        self.recent = self.place(&key).unwrap_or_else(|place| {
            self.entries.insert(place, (key, make()));
            place
        });
        &mut self.entries[self.recent].1
    }

    /// Puts a value under a key; gives back what was there.
    #[inline]
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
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
        let entry = match self.place(key).ok()? {
            0 => self.entries.pop_front(),
            place => self.entries.remove(place),
        };
        entry.map(|(_, value)| value)
    }

    /// Takes out all that `keep` refuses.
    pub fn retain(&mut self, mut keep: impl FnMut(&K, &mut V) -> bool) {
        self.entries.retain_mut(|(key, value)| keep(key, value));
    }

    /// All entries, in order of keys.
    pub fn iter(&self) -> impl Iterator<Item = (&K, &V)> {
        self.entries.iter().map(|(key, value)| (key, value))
    }

    /// All values, in order of keys.
    pub fn values(&self) -> impl Iterator<Item = &V> {
        self.entries.iter().map(|(_, value)| value)
    }

    /// The same, to be changed.
    pub fn values_mut(&mut self) -> impl Iterator<Item = &mut V> {
        self.entries.iter_mut().map(|(_, value)| value)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::dice::{Noise, Words};
    use std::collections::BTreeMap;

    #[test]
    fn it_answers_as_a_tree_does() {
        let (mut small, mut tree) = (SmallMap::new(), BTreeMap::new());
        for nth in 0..20_000 {
            let Words([what, key]) = Noise::keyed(1, 2).at(nth);
            let key = key % 12 + nth / 50; // keys rise, as numbers of calls do
            match what % 7 {
                0 | 1 => assert_eq!(small.insert(key, nth), tree.insert(key, nth)),
                2 | 3 => assert_eq!(small.remove(&key), tree.remove(&key)),
                4 => assert_eq!(small.get_mut(&key), tree.get_mut(&key)),
                5 => {
                    let made = small.get_or_insert_with(key, || nth);
                    assert_eq!(made, tree.entry(key).or_insert(nth));
                }
                _ => {
                    small.retain(|_, since| nth < *since + 300);
                    tree.retain(|_, since| nth < *since + 300);
                }
            }
            assert_eq!(small.get(&key), tree.get(&key));
            assert!(small.iter().eq(&tree));
        }
    }
}
