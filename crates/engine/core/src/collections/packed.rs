//! Compact storage for the records that a run accumulates.
//!
//! Neighbouring records have similar times, ids and positions. A block therefore stores each field
//! as its distance from the block's minimum, in as few bytes as the largest distance needs
//! (frame-of-reference coding). Any record can be read without decoding the others.

use std::sync::Arc;

use crate::engine::id::{EventId, ProcessId};
use crate::history::{ContentHash, OpId};

/// Records per block of a [`PackedLog`].
const BLOCK: usize = 256;

/// A record that converts to a fixed number of integers and back.
pub trait Row: Copy {
    /// An array of `u64`.
    type Fields: Copy + Default + AsRef<[u64]> + AsMut<[u64]> + std::fmt::Debug;

    fn to_fields(self) -> Self::Fields;
    fn from_fields(fields: Self::Fields) -> Self;
}

/// Restores a field that was widened to `u64`.
#[inline]
pub fn narrow<T: TryFrom<u64>>(field: u64) -> T {
    T::try_from(field).ok().expect("the field was packed from this type")
}

/// An immutable sequence of records.
#[derive(Debug)]
pub struct Block<T: Row> {
    minima: T::Fields,
    /// Bytes per field.
    widths: T::Fields,
    row_bytes: usize,
    /// Ends with padding, so that every field can be accessed as eight bytes.
    bytes: Box<[u8]>,
}

impl<T: Row> Block<T> {
    /// # Panics
    /// Panics if there are no rows.
    pub fn of(rows: &[T]) -> Block<T> {
        let (mut minima, mut widths) = (rows[0].to_fields(), T::Fields::default());
        let (mut maxima, count) = (minima, minima.as_ref().len());
        for fields in rows.iter().map(|row| row.to_fields()) {
            for at in 0..count {
                minima.as_mut()[at] = minima.as_ref()[at].min(fields.as_ref()[at]);
                maxima.as_mut()[at] = maxima.as_ref()[at].max(fields.as_ref()[at]);
            }
        }
        for at in 0..count {
            let range = maxima.as_ref()[at] - minima.as_ref()[at];
            widths.as_mut()[at] = u64::from(8 - range.leading_zeros() / 8);
        }
        let row_bytes: usize = narrow(widths.as_ref().iter().sum());
        let (mut bytes, mut offset) = (vec![0; rows.len() * row_bytes + 8], 0);
        for fields in rows.iter().map(|row| row.to_fields()) {
            for at in 0..count {
                let distance = fields.as_ref()[at] - minima.as_ref()[at];
                bytes[offset..offset + 8].copy_from_slice(&distance.to_le_bytes());
                offset += narrow::<usize>(widths.as_ref()[at]);
            }
        }
        Block { minima, widths, row_bytes, bytes: bytes.into() }
    }

    /// `index` must be less than the number of rows.
    #[inline]
    pub fn get(&self, index: usize) -> T {
        let (mut fields, mut offset) = (self.minima, index * self.row_bytes);
        for at in 0..fields.as_ref().len() {
            let width = self.widths.as_ref()[at];
            fields.as_mut()[at] += self.distance(offset, width);
            offset += narrow::<usize>(width);
        }
        T::from_fields(fields)
    }

    #[inline]
    fn distance(&self, offset: usize, width: u64) -> u64 {
        let word = u64::from_le_bytes(*self.bytes[offset..].first_chunk().expect("it is padded"));
        if width == 8 { word } else { word & !(u64::MAX << (8 * width)) }
    }
}

/// An append-only list. Its clones share the full blocks.
#[derive(Clone, Debug)]
pub struct PackedLog<T: Row> {
    blocks: Vec<Arc<Block<T>>>,
    tail: Vec<T>,
}

impl<T: Row> Default for PackedLog<T> {
    fn default() -> PackedLog<T> {
        PackedLog { blocks: Vec::new(), tail: Vec::new() }
    }
}

impl<T: Row> PackedLog<T> {
    const fn len(&self) -> usize {
        self.blocks.len() * BLOCK + self.tail.len()
    }

    #[inline]
    pub fn push(&mut self, row: T) {
        self.tail.push(row);
        if self.tail.len() == BLOCK {
            self.blocks.push(Arc::new(Block::of(&self.tail)));
            self.tail.clear();
        }
    }

    #[inline]
    fn get(&self, index: usize) -> Option<T> {
        match self.blocks.get(index / BLOCK) {
            Some(block) => Some(block.get(index % BLOCK)),
            None => self.tail.get(index - self.blocks.len() * BLOCK).copied(),
        }
    }

    pub fn iter(&self) -> impl Iterator<Item = T> {
        (0..self.len()).filter_map(|index| self.get(index))
    }
}

impl<const N: usize> Row for [u64; N]
where
    [u64; N]: Default,
{
    type Fields = [u64; N];

    #[inline]
    fn to_fields(self) -> [u64; N] {
        self
    }

    #[inline]
    fn from_fields(fields: [u64; N]) -> Self {
        fields
    }
}

impl Row for EventId {
    type Fields = [u64; 1];

    fn to_fields(self) -> [u64; 1] {
        [self.0]
    }

    fn from_fields([event]: [u64; 1]) -> Self {
        EventId(event)
    }
}

impl Row for (OpId, EventId) {
    type Fields = [u64; 2];

    fn to_fields(self) -> [u64; 2] {
        [self.0.0, self.1.0]
    }

    fn from_fields([op, event]: [u64; 2]) -> Self {
        (OpId(op), EventId(event))
    }
}

impl Row for (ContentHash, EventId, ProcessId) {
    type Fields = [u64; 3];

    fn to_fields(self) -> [u64; 3] {
        [self.0.0, self.1.0, self.2.0.into()]
    }

    fn from_fields([content, event, by]: [u64; 3]) -> Self {
        (ContentHash(content), EventId(event), ProcessId(narrow(by)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn restores_fields_of_every_width() {
        for shift in 0..64 {
            let row = |n: u64| [n.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> shift, 7, u64::MAX - n];
            let mut log = PackedLog::default();
            (0..600).for_each(|n| log.push(row(n)));
            assert!(log.iter().eq((0..600).map(row)));
            assert_eq!(log.blocks[0].row_bytes, 8 - shift / 8 + 1);
        }
    }
}
