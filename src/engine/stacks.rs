//! Stacks: many stacks in one store, no larger than what lies on all of them.
//!
//! Here: pushing, popping, and a hole filled from the top.
//! Never here: what lies on a stack.
//! Modelled on: chunked free lists: what was read last is written next, while it is in the cache.
#![expect(clippy::cast_possible_truncation, reason = "places are u32, as what lies in them")]

use std::ops::Range;

/// So many of a stack lie side by side.
const CHUNK: usize = 16;
const NO_CHUNK: u32 = u32::MAX;

/// One stack: the chunk of its top, and how many lie on it.
#[derive(Clone, Copy, Default)]
pub(super) struct Stack {
    chunk: u32,
    pub(super) len: u32,
}

#[derive(Clone)]
pub(super) struct Stacks<T> {
    places: Vec<T>,
    /// Per chunk the one under it; the free ones are a stack too.
    under: Vec<u32>,
    free: u32,
}

impl<T: Copy> Stacks<T> {
    pub(super) const fn new() -> Stacks<T> {
        Stacks { places: Vec::new(), under: Vec::new(), free: NO_CHUNK }
    }

    /// Returns the place, which moves only by `fill`.
    #[inline(always)]
    pub(super) fn push(&mut self, stack: &mut Stack, item: T) -> u32 {
        let within = stack.len as usize % CHUNK;
        if within == 0 {
            self.raise(stack, item);
        }
        stack.len += 1;
        let place = stack.chunk as usize * CHUNK + within;
        self.places[place] = item;
        place as u32
    }

    /// One more chunk on top.
    #[inline(never)]
    fn raise(&mut self, stack: &mut Stack, filler: T) {
        if self.free == NO_CHUNK {
            self.places.resize(self.places.len() + CHUNK, filler);
            self.free = self.under.len() as u32;
            self.under.push(NO_CHUNK);
        }
        let below = std::mem::replace(&mut stack.chunk, self.free);
        self.free = std::mem::replace(&mut self.under[stack.chunk as usize], below);
    }

    /// The chunk on top is free.
    #[inline]
    fn lower(&mut self, stack: &mut Stack) {
        let next = std::mem::replace(&mut self.free, stack.chunk);
        stack.chunk = std::mem::replace(&mut self.under[stack.chunk as usize], next);
    }

    /// The places of those that lie side by side on top; none: the stack is empty.
    #[inline]
    pub(super) fn top(&self, stack: Stack) -> Option<Range<usize>> {
        let first = stack.chunk as usize * CHUNK;
        Some(first..first + stack.len.checked_sub(1)? as usize % CHUNK + 1)
    }

    /// Takes these off.
    #[inline]
    pub(super) fn drop_top(&mut self, stack: &mut Stack) {
        stack.len = (stack.len - 1) / CHUNK as u32 * CHUNK as u32;
        self.lower(stack);
    }

    #[inline]
    pub(super) fn at(&self, place: usize) -> T {
        self.places[place]
    }

    #[inline]
    pub(super) fn pop(&mut self, stack: &mut Stack) -> Option<T> {
        stack.len = stack.len.checked_sub(1)?;
        let (chunk, within) = (stack.chunk as usize, stack.len as usize % CHUNK);
        if within == 0 {
            self.lower(stack);
        }
        Some(self.places[chunk * CHUNK + within])
    }

    #[inline]
    pub(super) fn at_mut(&mut self, place: u32) -> &mut T {
        &mut self.places[place as usize]
    }
}
