//! An append-only list of rows of variable-length integers (LEB128), with access by index.
//!
//! Unlike a `PackedLog`, it stays compact if a few values of a field are large, as in a mix of
//! event kinds. A row starts with its length in bytes, and omits trailing zeros.

use std::sync::Arc;

use crate::collections::packed::narrow;

pub(super) const FIELDS: usize = 9;
/// These fields grow through a run, and are stored as distances from their group's bases.
const GROWING: [usize; 2] = [1, 2];
/// A lookup skips fewer rows than this.
const GROUP_ROWS: usize = 16;
const PAGE_ROWS: usize = 512;

#[derive(Clone, Default)]
struct Page {
    /// The offset and the bases of each group.
    groups: Vec<(usize, [u64; 2])>,
    bytes: Vec<u8>,
}

/// Clones share the full pages.
#[derive(Clone, Default)]
pub(super) struct Rows {
    pages: Vec<Arc<Page>>,
    tail: Page,
    len: usize,
    /// The largest values of the growing fields so far.
    maxima: [u64; 2],
}

impl Rows {
    pub(super) const fn len(&self) -> usize {
        self.len
    }

    pub(super) fn push(&mut self, mut row: [u64; FIELDS]) {
        let Page { groups, bytes } = &mut self.tail;
        self.maxima = [0, 1].map(|nth| self.maxima[nth].max(row[GROWING[nth]]));
        if self.len.is_multiple_of(GROUP_ROWS) {
            groups.push((bytes.len(), self.maxima));
        }
        for (field, base) in GROWING.into_iter().zip(groups[groups.len() - 1].1) {
            // Zigzag coding keeps small negative distances small.
            let distance = row[field].wrapping_sub(base);
            row[field] = (distance << 1) ^ (distance >> 63).wrapping_neg();
        }
        let (mut encoded, mut next, mut length) = ([0_u8; 1 + 10 * FIELDS], 1, 1);
        for mut value in row {
            while 0x80 <= value {
                encoded[next] = value.to_le_bytes()[0] | 0x80;
                (value, next) = (value >> 7, next + 1);
            }
            encoded[next] = value.to_le_bytes()[0];
            next += 1;
            length = if value == 0 { length } else { next };
        }
        encoded[0] = narrow(length as u64);
        bytes.extend_from_slice(&encoded[..length]);
        self.len += 1;
        if self.len.is_multiple_of(PAGE_ROWS) {
            // A clone has no spare capacity.
            self.pages.push(Arc::new(self.tail.clone()));
            self.tail.groups.clear();
            self.tail.bytes.clear();
        }
    }

    pub(super) fn get(&self, index: usize) -> Option<[u64; FIELDS]> {
        let (mut bytes, bases) = self.locate(index)?;
        let mut row = std::array::from_fn(|_| take_integer(&mut bytes));
        for (field, base) in GROWING.into_iter().zip(bases) {
            row[field] = base.wrapping_add((row[field] >> 1) ^ (row[field] & 1).wrapping_neg());
        }
        Some(row)
    }

    /// Decodes only the first field of a row, for searching.
    pub(super) fn first_field(&self, index: usize) -> Option<u64> {
        self.locate(index).map(|(mut bytes, _)| take_integer(&mut bytes))
    }

    #[inline]
    fn locate(&self, index: usize) -> Option<(&[u8], [u64; 2])> {
        (index < self.len).then(|| {
            let page = self.pages.get(index / PAGE_ROWS).map_or(&self.tail, |page| &**page);
            let (first, bases) = page.groups[index % PAGE_ROWS / GROUP_ROWS];
            let next = |start: usize| start + usize::from(page.bytes[start]);
            let start = (0..index % GROUP_ROWS).fold(first, |start, _| next(start));
            (&page.bytes[start + 1..next(start)], bases)
        })
    }
}

/// Returns 0 at the end of a row.
#[inline]
fn take_integer(bytes: &mut &[u8]) -> u64 {
    let (mut value, mut shift) = (0, 0);
    while let Some(&byte) = bytes.split_off_first() {
        value |= u64::from(byte & 0x7f) << shift;
        shift += 7;
        if byte < 0x80 {
            break;
        }
    }
    value
}
