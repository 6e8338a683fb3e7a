//! The queue of pending events, ordered by time and then by scheduling order.
//!
//! A radix-64 timing wheel over nanoseconds feeds a short sorted list, the bottom. Each slot tracks
//! its entry's position, so cancellation removes it immediately. Based on hierarchical timing
//! wheels (Varghese and Lauck) and ladder queues (Tang et al.).
#![expect(clippy::cast_possible_truncation, reason = "indices are small and digits are masked")]

use std::cmp::Reverse;
use std::hint::select_unpredictable;

use super::stacks::{Stack, Stacks};
use crate::engine::id::EventId;
use crate::engine::time::SimTime;
use crate::mutation;

const DIGIT_BITS: u32 = 6;
const DIGITS: usize = 64;
const LEVELS: usize = 11; // 11 x 6 bits cover 64
/// The largest bucket that is sorted into the bottom instead of cascading to a lower level.
const BOTTOM_MAX: usize = 512;
/// The highest level sorted directly. Its buckets span 17 ms, so messages enter the bottom while
/// timeouts, which are mostly cancelled, do not.
const BOTTOM_LEVEL_MAX: usize = 4;
/// A bucket of the next level (1 s) is also sorted directly if it has at most this many events,
/// since cascading would take one wheel step for each.
const SPARSE_BUCKET_MAX: usize = 32;
/// The bottom spills back into the wheel when an insertion passes more entries than this.
const PASSED_MAX: usize = 64;
/// Below this length, insertion scans the whole bottom without branching.
const BRANCHLESS_LEN_LIMIT: usize = 6;
/// The full scan is skipped if an entry is due this much later: most entries are then timers, and
/// an insertion passes few.
const NEAR_NS: u64 = 4_000_000;
/// Fewer entries than this use a comparison sort.
const COUNTING_SORT_MIN: usize = 8;

/// Identifies a pending event. The generation makes the handle stale once the event fires or is
/// cancelled.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Handle {
    slot: u32,
    generation: u32,
}

impl Handle {
    /// A handle that refers to no event.
    pub const NONE: Handle = Handle { slot: u32::MAX, generation: 0 };
}

/// An event that fell due.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Due<E> {
    pub handle: Handle,
    pub at: SimTime,
    /// The event that scheduled this one.
    pub cause: EventId,
    pub event: E,
}

/// An event's sort key and slot. Packed into two words so that it moves in registers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Entry {
    time: u64,
    /// The sequence number in the high half and the slot in the low half.
    order: u64,
}

impl Entry {
    #[inline(always)]
    fn next(time: u64, slot: u32, sequence: &mut u32) -> Entry {
        let order = u64::from(*sequence) << 32 | u64::from(slot);
        *sequence += 1;
        Entry { time, order }
    }

    #[inline]
    const fn slot(self) -> usize {
        self.order as u32 as usize
    }
}

#[derive(Clone, Copy)]
struct Node<E> {
    event: E,
    /// An `EventId`. The event limit guarantees that it fits.
    cause: u32,
    generation: u32,
    position: Position,
}

/// The position of an event's entry. In a free slot, `bucket` links to the next free slot.
#[derive(Clone, Copy)]
struct Position {
    /// A bucket index, or `BOTTOM`, `ASIDE` or `FRESH`.
    bucket: u32,
    index: u32,
}

const BOTTOM: u32 = u32::MAX;
const ASIDE: u32 = u32::MAX - 1;
const FRESH: u32 = u32::MAX - 2;
/// Buckets from this index on may hold events postponed beyond their time range.
const FAR_BUCKETS: u32 = ((BOTTOM_LEVEL_MAX + 1) * DIGITS) as u32;
const IN_BOTTOM: Position = Position { bucket: BOTTOM, index: 0 };
const NO_SLOT: u32 = u32::MAX;

/// The pending events of a run.
#[derive(Clone)]
pub struct EventList<E> {
    nodes: Vec<Node<E>>,
    /// The head of the free list.
    free: u32,
    buckets: Box<[Stack; LEVELS * DIGITS]>,
    entries: Stacks<Entry>,
    occupied: [u64; LEVELS],
    /// Events before `bottom_end`, sorted latest first.
    bottom: Vec<Entry>,
    bottom_end: u64,
    /// Unsorted later events added since the wheel last advanced. Most timeouts are cancelled here
    /// and never enter the wheel.
    fresh: Vec<Entry>,
    /// Suspended events, waiting for `move_to`.
    aside: Vec<Entry>,
    /// The time of the last popped event.
    now: u64,
    /// The wheel's position in nanoseconds.
    cursor: u64,
    sequence_next: u32,
}

impl<E: Copy> Default for EventList<E> {
    fn default() -> Self {
        EventList::new()
    }
}

impl<E: Copy> EventList<E> {
    pub fn new() -> EventList<E> {
        EventList {
            nodes: Vec::new(),
            free: NO_SLOT,
            buckets: Box::new([Stack::default(); LEVELS * DIGITS]),
            entries: Stacks::new(),
            occupied: [0; LEVELS],
            bottom: Vec::new(),
            bottom_end: 0,
            fresh: Vec::new(),
            aside: Vec::new(),
            now: 0,
            cursor: 0,
            sequence_next: 0,
        }
    }

    /// The peak number of pending events.
    #[inline]
    pub const fn peak(&self) -> usize {
        self.nodes.len()
    }

    /// Adds an event. `at` must not precede the last popped event.
    #[inline(always)]
    pub fn schedule(&mut self, at: SimTime, cause: EventId, event: E) -> Handle {
        if !self.has_free_slot() {
            self.add_slot(event);
        }
        self.schedule_in_free_slot(at, cause, event)
    }

    #[inline(always)]
    pub(crate) const fn has_free_slot(&self) -> bool {
        (self.free as usize) < self.nodes.len()
    }

    /// Whether an event at `at` belongs in `fresh` and fits without allocation.
    #[inline(always)]
    pub(crate) const fn can_schedule_fresh(&self, at: SimTime) -> bool {
        self.bottom_end <= at.as_nanos()
            && self.fresh.len() != self.fresh.capacity()
            && self.has_free_slot()
    }

    /// Like `schedule`, for callers that have checked `has_free_slot`.
    #[inline(always)] // constructs the event in place
    pub(crate) fn schedule_in_free_slot(
        &mut self,
        at: SimTime,
        cause: EventId,
        event: E,
    ) -> Handle {
        let (time, slot) = (at.as_nanos(), self.free);
        assert!(self.now <= time, "scheduled into the past");
        let node = &mut self.nodes[slot as usize];
        self.free = node.position.bucket;
        (node.event, node.cause) = (event, cause.0 as u32); // EVENTS_PER_RUN_MAX fits
        let generation = node.generation;
        self.put(time, slot);
        Handle { slot, generation }
    }

    /// Like `schedule`, for callers that have checked `can_schedule_fresh`.
    #[inline(always)]
    pub(crate) fn schedule_fresh(&mut self, at: SimTime, cause: EventId, event: E) -> Handle {
        let (slot, index) = (self.free, self.fresh.len() as u32);
        self.fresh.push(Entry::next(at.as_nanos(), slot, &mut self.sequence_next));
        let node = &mut self.nodes[slot as usize];
        self.free = std::mem::replace(&mut node.position, Position { bucket: FRESH, index }).bucket;
        (node.event, node.cause) = (event, cause.0 as u32);
        Handle { slot, generation: node.generation }
    }

    /// Cancels an event. Returns `false` if it has already fired or been cancelled.
    #[inline(always)]
    pub fn cancel(&mut self, handle: Handle) -> bool {
        let Some(position) = self.position_of(handle) else { return false };
        self.vacate(handle.slot as usize);
        self.unlink(handle.slot as usize, position);
        true
    }

    /// Fast path of `cancel` for events still in `fresh`. Returns `false` for any other.
    #[inline(always)]
    pub(crate) fn cancel_fresh(&mut self, handle: Handle) -> bool {
        self.position_of(handle).is_some_and(|position| position.bucket == FRESH)
            && self.cancel(handle)
    }

    /// Replaces a distant event in place with one due no earlier. The wheel moves it to the right
    /// bucket on reaching it. Returns `None`, changing nothing, if these conditions do not hold.
    #[inline(always)]
    pub(crate) fn postpone(
        &mut self,
        old: Handle,
        at: SimTime,
        cause: EventId,
        event: impl Fn() -> E,
    ) -> Option<Handle> {
        let Position { bucket, index } = self.position_of(old)?;
        let entry = match bucket {
            FRESH => &mut self.fresh[index as usize],
            FAR_BUCKETS..FRESH => self.entries.at_mut(index),
            _ => return None,
        };
        if at.as_nanos() < entry.time {
            return None;
        }
        *entry = Entry::next(at.as_nanos(), old.slot, &mut self.sequence_next);
        let node = &mut self.nodes[old.slot as usize];
        (node.event, node.cause) = (event(), cause.0 as u32);
        node.generation = node.generation.wrapping_add(1);
        Some(Handle { generation: node.generation, ..old })
    }

    #[inline(always)]
    fn position_of(&self, handle: Handle) -> Option<Position> {
        let node = self.nodes.get(handle.slot as usize)?;
        (node.generation == handle.generation).then_some(node.position)
    }

    #[inline(always)]
    fn unlink(&mut self, slot: usize, Position { bucket, index }: Position) {
        match bucket {
            FRESH => {
                let last = *self.fresh.last().expect("the list is not empty");
                self.fresh.swap_remove(index as usize);
                self.nodes[last.slot()].position.index = index;
            }
            BOTTOM | ASIDE => self.take_from_list(bucket, slot),
            _ => self.take_from_bucket(bucket as usize, index),
        }
    }

    /// Removes an entry from `bottom` or `aside`.
    #[inline(never)]
    fn take_from_list(&mut self, bucket: u32, slot: usize) {
        let entries = if bucket == BOTTOM { &mut self.bottom } else { &mut self.aside };
        let at = entries.iter().position(|entry| entry.slot() == slot);
        entries.remove(at.expect("the list is not empty"));
    }

    /// Borrows the next event. Call `peek` first.
    #[inline(always)]
    pub fn first(&self) -> Option<Due<&E>> {
        let entry = self.bottom.last()?;
        let Node { ref event, cause, generation, .. } = self.nodes[entry.slot()];
        let handle = Handle { slot: entry.slot() as u32, generation };
        let at = SimTime::from_nanos(entry.time);
        Some(Due { handle, at, cause: EventId(cause.into()), event })
    }

    /// When an event is due, or `None` if it has fired or is cancelled or suspended.
    pub(crate) fn due_at(&self, handle: Handle) -> Option<SimTime> {
        let Position { bucket, index } = self.position_of(handle)?;
        let entry = match bucket {
            ASIDE => return None,
            BOTTOM => *self.bottom.iter().find(|entry| entry.slot() == handle.slot as usize)?,
            FRESH => self.fresh[index as usize],
            _ => self.entries.at(index as usize),
        };
        Some(SimTime::from_nanos(entry.time))
    }

    /// Suspends an event until it is cancelled or passed to `move_to`.
    pub fn set_aside(&mut self, handle: Handle) {
        self.unlink(handle.slot as usize, self.nodes[handle.slot as usize].position);
        self.nodes[handle.slot as usize].position.bucket = ASIDE;
        self.aside.push(Entry { time: 0, order: handle.slot.into() });
    }

    /// Reschedules an event, unless it was cancelled. `at` may precede the last popped event, for
    /// catching up after fast-forwarding.
    pub fn move_to(&mut self, handle: Handle, at: SimTime) {
        let Some(position) = self.position_of(handle) else { return };
        self.unlink(handle.slot as usize, position);
        self.now = self.now.min(at.as_nanos());
        self.put(at.as_nanos(), handle.slot);
    }

    /// When the next event is due.
    #[inline]
    pub fn peek(&mut self) -> Option<SimTime> {
        if self.bottom.is_empty() {
            self.fill_bottom();
        }
        self.bottom.last().map(|entry| SimTime::from_nanos(entry.time))
    }

    /// Whether the next event is due exactly at `at`. Advances the wheel only if necessary.
    #[inline]
    pub fn has_due(&mut self, at: SimTime) -> bool {
        let is_later = self.bottom.is_empty() && at.as_nanos() < self.bottom_end;
        !is_later && self.peek() == Some(at)
    }

    /// Takes the next event.
    #[inline]
    pub fn pop(&mut self) -> Option<Due<E>> {
        let Due { handle, at, cause, event } = self.pop_by(SimTime::NEVER)?;
        Some(Due { handle, at, cause, event: *event })
    }

    /// Pops the next event if it is due by `until`. Returns a reference, because an enum is copied
    /// in uneven pieces, which stalls later reads of its fields.
    #[inline(always)]
    pub fn pop_by(&mut self, until: SimTime) -> Option<Due<&E>> {
        if self.bottom.is_empty() {
            self.fill_bottom();
        }
        let entry = self.bottom.pop_if(|entry| entry.time <= until.as_nanos())?;
        assert!(self.now <= entry.time, "time ran backwards");
        self.now = entry.time;
        let generation = self.nodes[entry.slot()].generation;
        let Node { event, cause, .. } = self.vacate(entry.slot());
        Some(Due {
            handle: Handle { slot: entry.slot() as u32, generation },
            at: SimTime::from_nanos(entry.time),
            cause: EventId((*cause).into()),
            event,
        })
    }

    /// Removes the events that `keep` rejects and passes them to `dropped` in unspecified order.
    pub fn retain(&mut self, mut keep: impl FnMut(&E) -> bool, mut dropped: impl FnMut(E)) {
        self.flush_fresh();
        for at in 0..self.buckets.len() {
            let mut bucket = self.take_bucket(at);
            while let Some(entry) = self.entries.pop(&mut bucket) {
                if keep(&self.nodes[entry.slot()].event) {
                    self.put_in_bucket(entry); // same bucket unless postponed
                } else {
                    dropped(self.vacate(entry.slot()).event);
                }
            }
        }
        let (mut bottom, mut aside) =
            (std::mem::take(&mut self.bottom), std::mem::take(&mut self.aside));
        for entries in [&mut bottom, &mut aside] {
            entries.retain(|entry| {
                let keeps = keep(&self.nodes[entry.slot()].event);
                if !keeps {
                    dropped(self.vacate(entry.slot()).event);
                }
                keeps
            });
        }
        (self.bottom, self.aside) = (bottom, aside);
    }

    #[cold]
    fn add_slot(&mut self, filler: E) {
        self.free = self.nodes.len() as u32;
        let position = Position { bucket: NO_SLOT, index: 0 };
        self.nodes.push(Node { event: filler, cause: 0, generation: 0, position });
    }

    #[inline]
    fn vacate(&mut self, slot: usize) -> &Node<E> {
        let node = &mut self.nodes[slot];
        node.generation = node.generation.wrapping_add(1);
        node.position.bucket = std::mem::replace(&mut self.free, slot as u32);
        node
    }

    /// Enqueues the event in `slot`.
    #[inline(always)]
    fn put(&mut self, time: u64, slot: u32) {
        let entry = Entry::next(time, slot, &mut self.sequence_next);
        if time < self.bottom_end {
            self.nodes[entry.slot()].position = IN_BOTTOM;
            self.put_in_bottom(entry);
        } else {
            self.nodes[entry.slot()].position =
                Position { bucket: FRESH, index: self.fresh.len() as u32 };
            self.fresh.push(entry);
        }
    }

    fn flush_fresh(&mut self) {
        let mut fresh = std::mem::take(&mut self.fresh);
        fresh.iter().for_each(|entry| self.put_in_bucket(*entry));
        fresh.clear();
        self.fresh = fresh;
    }

    /// Inserts an entry due at or after `bottom_end`. The highest digit that differs from the
    /// cursor gives its level.
    #[inline(always)]
    fn put_in_bucket(&mut self, entry: Entry) {
        let differ = entry.time ^ self.cursor;
        let level = (63 - (differ | 1).leading_zeros()) / DIGIT_BITS;
        let digit = (entry.time >> (DIGIT_BITS * level)) as usize & (DIGITS - 1);
        let level = level as usize;
        let at = level * DIGITS + digit;
        self.occupied[level] |= 1 << digit;
        let index = self.entries.push(&mut self.buckets[at], entry);
        self.nodes[entry.slot()].position = Position { bucket: at as u32, index };
    }

    /// Swap-removes an entry from a bucket.
    #[inline(never)]
    fn take_from_bucket(&mut self, bucket: usize, index: u32) {
        let top = self.entries.pop(&mut self.buckets[bucket]).expect("the list is not empty");
        if self.buckets[bucket].len == 0 {
            self.take_bucket(bucket);
        }
        self.nodes[top.slot()].position.index = index;
        *self.entries.at_mut(index) = top;
    }

    fn take_bucket(&mut self, bucket: usize) -> Stack {
        self.occupied[bucket / DIGITS] &= !(1 << (bucket % DIGITS));
        std::mem::take(&mut self.buckets[bucket])
    }

    /// Inserts an entry so that it pops after all those due no later. There are usually few, since
    /// most new events are due soon.
    #[inline(always)]
    fn put_in_bottom(&mut self, entry: Entry) {
        let is_near = |latest: &Entry| latest.time < entry.time.wrapping_add(NEAR_NS);
        if self.bottom.len() < BRANCHLESS_LEN_LIMIT && self.bottom.first().is_some_and(is_near) {
            // The position is unpredictable, so avoid branching on it.
            let last = self.bottom.iter_mut().fold(entry, |moving, current| {
                let (other, is_before) = (*current, current.time <= entry.time);
                *current = select_unpredictable(is_before, moving, other);
                select_unpredictable(is_before, other, moving)
            });
            return self.bottom.push(last);
        }
        self.bottom.push(entry);
        if PASSED_MAX < sink(&mut self.bottom, entry, |other| other.time <= entry.time) {
            self.spill_bottom();
        }
    }

    /// Moves the bottom back into the wheel. Entries scheduled earlier than an already peeked event
    /// stay, because the cursor cannot move backwards.
    #[cold]
    fn spill_bottom(&mut self) {
        let from = self.cursor.max(self.now);
        if self.bottom_end <= from + 1 {
            return;
        }
        (self.cursor, self.bottom_end) = (from, from);
        let mut bottom = std::mem::take(&mut self.bottom);
        let staying = bottom.partition_point(|entry| from <= entry.time);
        for entry in bottom.drain(..staying) {
            self.put_in_bucket(entry);
        }
        self.bottom = bottom;
    }

    /// Advances the wheel, cascading buckets until one has been sorted into the bottom.
    #[inline(never)]
    fn fill_bottom(&mut self) {
        self.flush_fresh();
        while self.bottom.is_empty()
            && let Some(level) = self.occupied.iter().position(|digits| *digits != 0)
        {
            let digit = self.occupied[level].trailing_zeros() as usize;
            let shift = DIGIT_BITS * level as u32;
            let above = shift + DIGIT_BITS;
            let high = if above < 64 { self.cursor >> above << above } else { 0 };
            self.cursor = high | (digit as u64) << shift;
            let mut bucket = self.take_bucket(level * DIGITS + digit);
            let len = bucket.len as usize;
            let is_sparse = level == BOTTOM_LEVEL_MAX + 1 && len <= SPARSE_BUCKET_MAX;
            if level == 0 || level <= BOTTOM_LEVEL_MAX && len <= BOTTOM_MAX || is_sparse {
                self.bottom_end = self.cursor.saturating_add(1_u64 << shift);
                if is_sparse {
                    self.sift_into_bottom(bucket, shift);
                } else {
                    self.sort_into_bottom(bucket, shift);
                }
                continue;
            }
            self.bottom_end = self.cursor;
            while let Some(positions) = self.entries.top(bucket) {
                for position in positions {
                    self.put_in_bucket(self.entries.at(position));
                }
                self.entries.drop_top(&mut bucket);
            }
        }
    }

    /// Sorts a sparse bucket into the bottom and reinserts postponed entries into the wheel.
    fn sift_into_bottom(&mut self, mut bucket: Stack, bits: u32) {
        while let Some(entry) = self.entries.pop(&mut bucket) {
            if (entry.time ^ self.cursor) >> bits == 0 {
                self.nodes[entry.slot()].position = IN_BOTTOM;
                self.bottom.push(entry);
            } else {
                self.put_in_bucket(entry);
            }
        }
        self.sort_bottom();
    }

    fn sort_bottom(&mut self) {
        if !mutation!("engine/unsorted-bucket") {
            self.bottom.sort_unstable_by_key(|entry| Reverse(*entry));
        }
    }

    /// Sorts a bucket whose times differ only in the low `bits` bits. Uses the empty `fresh` as
    /// scratch space.
    fn sort_into_bottom(&mut self, mut bucket: Stack, bits: u32) {
        let is_counted = (COUNTING_SORT_MIN..=BOTTOM_MAX).contains(&(bucket.len as usize));
        let all = if is_counted { &mut self.fresh } else { &mut self.bottom };
        while let Some(positions) = self.entries.top(bucket) {
            all.extend(positions.map(|position| self.entries.at(position)));
            self.entries.drop_top(&mut bucket);
        }
        all.iter().for_each(|entry| self.nodes[entry.slot()].position = IN_BOTTOM);
        if is_counted {
            sort_by_counting(&self.fresh, bits, &mut self.bottom);
            self.fresh.clear();
        } else {
            self.sort_bottom();
        }
    }
}

/// Moves the last entry past those that pop before it, and returns how many it passed.
#[inline(always)]
fn sink(entries: &mut [Entry], last: Entry, is_before: impl Fn(Entry) -> bool) -> usize {
    let (all, mut rest) = (entries.len(), entries);
    while let [.., other, hole] = rest
        && is_before(*other)
    {
        (*hole, *other) = (*other, last);
        rest.split_off_last_mut();
    }
    all.wrapping_sub(rest.len())
}

/// Sorts latest first. A counting sort on the leading differing bits leaves few comparisons, whose
/// branches predict badly.
fn sort_by_counting(entries: &[Entry], bits: u32, sorted: &mut Vec<Entry>) {
    let leading = (entries.len().ilog2() + 2).min(BOTTOM_MAX.ilog2()).min(bits);
    let (shift, mask) = (bits - leading, (1 << leading) - 1);
    let bin = |entry: &Entry| (!entry.time >> shift) as usize & mask & (BOTTOM_MAX - 1);
    let mut starts = [0_u16; BOTTOM_MAX];
    entries.iter().for_each(|entry| starts[bin(entry)] += 1);
    let mut before = 0_u16;
    for start in &mut starts[..=mask] {
        before = before.wrapping_add(std::mem::replace(start, before));
    }
    sorted.extend_from_slice(entries);
    let sorted = &mut sorted[..];
    for entry in entries {
        let start = &mut starts[bin(entry)];
        sorted[usize::from(*start)] = *entry;
        *start += 1;
    }
    for at in 1..sorted.len() {
        let entry = sorted[at];
        let may_pass = sorted[at - 1].time <= entry.time;
        if may_pass && COUNTING_SORT_MIN < sink(&mut sorted[..=at], entry, |other| other < entry) {
            return sorted.sort_unstable_by_key(|entry| Reverse(*entry)); // overfull bin
        }
    }
}

#[cfg(test)]
mod tests;
