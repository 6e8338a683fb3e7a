//! A bounded sparse array indexed by log position, stored in copy-on-write chunks.
//!
//! The lowest chunks are evicted at the limit, and lookups in them return `Evicted`.

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::collections::packed::{Block, Row};
use hadr_core::history::Position;

const CHUNK: usize = 256;
/// Half a million positions: seven hours of twenty writes a second.
const CHUNKS_MAX: usize = 2_048;
/// Older chunks are rarely read, and are packed.
const PLAIN_CHUNKS: u64 = 32;

#[derive(Clone, Debug)]
enum Chunk<T: Row> {
    Plain(Arc<[Option<T>; CHUNK]>),
    /// The entries, and which of them are present.
    Packed(Arc<(Block<T>, [bool; CHUNK])>),
}

impl<T: Row> Chunk<T> {
    #[inline]
    fn get(&self, offset: usize) -> Option<T> {
        match self {
            Chunk::Plain(entries) => entries[offset],
            Chunk::Packed(packed) => packed.1[offset].then(|| packed.0.get(offset)),
        }
    }

    #[inline]
    fn set(&mut self, offset: usize, value: T) {
        match self {
            Chunk::Plain(entries) => Arc::make_mut(entries)[offset] = Some(value),
            Chunk::Packed(_) => self.unpack_with(offset, value),
        }
    }

    #[cold]
    fn unpack_with(&mut self, offset: usize, value: T) {
        let entry = |at| if at == offset { Some(value) } else { self.get(at) };
        *self = Chunk::Plain(Arc::new(std::array::from_fn(entry)));
    }

    #[cold]
    fn pack(&mut self) {
        if let Chunk::Plain(entries) = self
            && let Some(filler) = entries.iter().find_map(|entry| *entry)
        {
            let block = Block::of(&entries.map(|entry| entry.unwrap_or(filler)));
            *self = Chunk::Packed(Arc::new((block, entries.map(|entry| entry.is_some()))));
        }
    }
}

#[derive(Clone, Debug)]
pub(super) struct Positions<T: Row> {
    chunks: OrdMap<u64, Chunk<T>>,
    evicted_below: u64,
}

impl<T: Row> Default for Positions<T> {
    fn default() -> Positions<T> {
        Positions { chunks: OrdMap::new(), evicted_below: 0 }
    }
}

impl<T: Row> Positions<T> {
    /// Returns the value at `at`, inserting `value` if there is none.
    #[inline]
    pub(super) fn get_or_insert(&mut self, at: Position, value: T) -> Result<T, Evicted> {
        let (chunk, offset) = locate(at);
        if chunk < self.evicted_below {
            return Err(Evicted);
        }
        let chunks_before = self.chunks.len();
        let entries = self.chunks.entry(chunk).or_insert_with(empty);
        if let Some(existing) = entries.get(offset) {
            return Ok(existing);
        }
        entries.set(offset, value);
        if chunks_before < self.chunks.len()
            && let Some(old) = self.chunks.get_mut(&chunk.wrapping_sub(PLAIN_CHUNKS))
        {
            old.pack();
        }
        if CHUNKS_MAX < self.chunks.len()
            && let Some((oldest, _)) = self.chunks.pop_first()
        {
            self.evicted_below = oldest + 1;
        }
        Ok(value)
    }

    /// Returns the first entry strictly between `after` and `before`.
    pub(super) fn first_between(&self, after: Position, before: Position) -> Option<(Position, T)> {
        let next = after.0 + 1;
        if next == before.0 {
            return None; // The common case.
        }
        for (chunk, entries) in self.chunks.range(next / CHUNK as u64..=before.0 / CHUNK as u64) {
            let slots = (chunk * CHUNK as u64..).zip(0..CHUNK);
            let mut found = slots.filter(|(at, _)| (next..before.0).contains(at));
            if let Some((at, value)) =
                found.find_map(|(at, offset)| Some((at, entries.get(offset)?)))
            {
                return Some((Position(at), value));
            }
        }
        None
    }

    #[inline]
    pub(super) fn get(&self, at: Position) -> Result<Option<T>, Evicted> {
        let (chunk, offset) = locate(at);
        let last = self.chunks.last_key_value().filter(|(last, _)| **last == chunk);
        match last.map(|(_, entries)| entries).or_else(|| self.chunks.get(&chunk)) {
            Some(entries) => Ok(entries.get(offset)),
            None if chunk < self.evicted_below => Err(Evicted),
            None => Ok(None),
        }
    }
}

#[cold]
fn empty<T: Row>() -> Chunk<T> {
    Chunk::Plain(Arc::new([None; CHUNK]))
}

/// The position was evicted, so its value is unknown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Evicted;

#[expect(clippy::cast_possible_truncation, reason = "a remainder below 256")]
fn locate(at: Position) -> (u64, usize) {
    (at.0 / CHUNK as u64, (at.0 % CHUNK as u64) as usize)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keeps_first_value_and_reports_evicted_positions() {
        let mut positions = Positions::default();
        assert_eq!(positions.get_or_insert(Position(3), [1]), Ok([1]));
        assert_eq!(positions.get_or_insert(Position(3), [2]), Ok([1]));
        let before = positions.clone();
        for chunk in 1..=CHUNKS_MAX as u64 {
            assert_eq!(positions.get_or_insert(Position(chunk * 256), [3]), Ok([3]));
        }
        assert_eq!(positions.get(Position(3)), Err(Evicted));
        assert_eq!(
            positions.first_between(Position(512), Position(900)),
            Some((Position(768), [3]))
        );
        assert_eq!(positions.first_between(Position(512), Position(768)), None);
        assert_eq!(positions.get(Position(257)), Ok(None));
        // This chunk has been packed.
        assert_eq!(positions.get_or_insert(Position(257), [4]), Ok([4]));
        assert_eq!(
            [256, 257].map(|at| positions.get(Position(at))),
            [Ok(Some([3])), Ok(Some([4]))]
        );
        assert_eq!(before.get(Position(3)), Ok(Some([1])));
    }
}
