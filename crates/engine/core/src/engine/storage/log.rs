//! A chunked persistent vector. Forked runs share its full chunks and copy only the tail.

use std::sync::Arc;

const CHUNK: usize = 64;

/// An append-mostly list; cloning copies less than one chunk.
#[derive(Clone, Debug)]
pub struct Log<R> {
    chunks: Vec<Arc<[R]>>,
    tail: Vec<R>,
}

impl<R> Default for Log<R> {
    fn default() -> Log<R> {
        Log { chunks: Vec::new(), tail: Vec::new() }
    }
}

impl<R: Clone> Log<R> {
    pub fn new() -> Log<R> {
        Log::default()
    }

    pub const fn len(&self) -> usize {
        self.chunks.len() * CHUNK + self.tail.len()
    }

    pub const fn is_empty(&self) -> bool {
        self.len() == 0
    }

    #[inline]
    pub fn push(&mut self, record: R) {
        self.tail.push(record);
        if self.tail.len() == CHUNK {
            self.seal();
        }
    }

    #[cold]
    fn seal(&mut self) {
        // Copy the chunk now, so that the next records reuse the allocation while it is in cache.
        self.chunks.push(std::mem::take(&mut self.tail).into());
        self.tail.reserve_exact(CHUNK);
    }

    pub fn get(&self, index: usize) -> Option<&R> {
        match self.chunks.get(index / CHUNK) {
            Some(chunk) => chunk.get(index % CHUNK),
            None => self.tail.get(index - self.chunks.len() * CHUNK),
        }
    }

    pub fn last(&self) -> Option<&R> {
        self.len().checked_sub(1).and_then(|index| self.get(index))
    }

    /// Returns the record if there is exactly one.
    pub(crate) fn only_mut(&mut self) -> Option<&mut R> {
        match (&*self.chunks, &mut *self.tail) {
            ([], [only]) => Some(only),
            (_, _) => None,
        }
    }

    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &R> {
        self.chunks.iter().flat_map(|chunk| chunk.iter()).chain(self.tail.iter())
    }

    /// The records from an index on, in order.
    pub fn iter_from(&self, index: usize) -> impl Iterator<Item = &R> {
        (index..self.len()).filter_map(|at| self.get(at))
    }

    /// Keeps the first `keep` records.
    pub fn truncate(&mut self, keep: usize) {
        while keep < self.chunks.len() * CHUNK {
            let chunk = self.chunks.pop().expect("a chunk remains");
            self.tail = chunk.to_vec();
        }
        self.tail.truncate(keep - self.chunks.len() * CHUNK);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn log_matches_vec() {
        let (mut log, mut reference) = (Log::new(), Vec::new());
        for n in 0..1_000_usize {
            log.push(n);
            reference.push(n);
            if n % 97 == 96 {
                let keep = reference.len() - n % 90;
                log.truncate(keep);
                reference.truncate(keep);
            }
            assert_eq!((log.len(), log.last()), (reference.len(), reference.last()));
        }
        assert_eq!(log.iter().collect::<Vec<_>>(), reference.iter().collect::<Vec<_>>());
        assert_eq!(log.iter_from(70).count(), reference.len() - 70);
        assert_eq!(log.get(reference.len()), None);
    }
}
