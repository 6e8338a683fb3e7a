//! Many stacks sharing one chunked store. The most recently freed chunk is reused first, while it
//! is still in cache.
#![expect(clippy::cast_possible_truncation, reason = "indices and values fit in u32")]

use std::ops::Range;

/// Items per chunk.
const CHUNK: usize = 16;
const NO_CHUNK: u32 = u32::MAX;

/// A stack's top chunk and length.
#[derive(Clone, Copy, Default)]
pub(crate) struct Stack {
    chunk: u32,
    pub(crate) len: u32,
}

#[derive(Clone)]
pub(crate) struct Stacks<T> {
    items: Vec<T>,
    /// The chunk below each chunk. Free chunks are linked the same way.
    under: Vec<u32>,
    free: u32,
}

impl<T: Copy> Stacks<T> {
    pub(crate) const fn new() -> Stacks<T> {
        Stacks { items: Vec::new(), under: Vec::new(), free: NO_CHUNK }
    }

    /// Pushes an item and returns its index in the store.
    #[inline(always)]
    pub(crate) fn push(&mut self, stack: &mut Stack, item: T) -> u32 {
        let offset = stack.len as usize % CHUNK;
        if offset == 0 {
            self.push_chunk(stack, item);
        }
        stack.len += 1;
        let index = stack.chunk as usize * CHUNK + offset;
        self.items[index] = item;
        index as u32
    }

    #[inline(never)]
    fn push_chunk(&mut self, stack: &mut Stack, filler: T) {
        if self.free == NO_CHUNK {
            self.items.resize(self.items.len() + CHUNK, filler);
            self.free = self.under.len() as u32;
            self.under.push(NO_CHUNK);
        }
        let below = std::mem::replace(&mut stack.chunk, self.free);
        self.free = std::mem::replace(&mut self.under[stack.chunk as usize], below);
    }

    #[inline]
    fn pop_chunk(&mut self, stack: &mut Stack) {
        let next = std::mem::replace(&mut self.free, stack.chunk);
        stack.chunk = std::mem::replace(&mut self.under[stack.chunk as usize], next);
    }

    /// Returns the indices of the top chunk's items, or `None` if the stack is empty.
    #[inline]
    pub(crate) fn top(&self, stack: Stack) -> Option<Range<usize>> {
        let first = stack.chunk as usize * CHUNK;
        Some(first..first + stack.len.checked_sub(1)? as usize % CHUNK + 1)
    }

    /// Removes the top chunk's items.
    #[inline]
    pub(crate) fn drop_top(&mut self, stack: &mut Stack) {
        stack.len = (stack.len - 1) / CHUNK as u32 * CHUNK as u32;
        self.pop_chunk(stack);
    }

    #[inline]
    pub(crate) fn at(&self, index: usize) -> T {
        self.items[index]
    }

    #[inline]
    pub(crate) fn pop(&mut self, stack: &mut Stack) -> Option<T> {
        stack.len = stack.len.checked_sub(1)?;
        let (chunk, offset) = (stack.chunk as usize, stack.len as usize % CHUNK);
        if offset == 0 {
            self.pop_chunk(stack);
        }
        Some(self.items[chunk * CHUNK + offset])
    }

    #[inline]
    pub(crate) fn at_mut(&mut self, index: u32) -> &mut T {
        &mut self.items[index as usize]
    }
}
