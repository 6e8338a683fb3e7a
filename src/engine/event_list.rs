//! Event list: what is due, in one total order (time, then order of scheduling).
//!
//! Here: a radix wheel of 64-way digits over nanoseconds above a short sorted bottom. Events lie in
//! its buckets themselves; a slot knows the place of its event, so that a cancelled one leaves at
//! once.
//! Never here: what an event means.
//! Modelled on: hierarchical timing wheels (Varghese and Lauck) and ladder queues (Tang et al.).
#![expect(clippy::cast_possible_truncation, reason = "levels and lists are few; digits are masked")]

use std::cmp::Reverse;
use std::hint::select_unpredictable;

use super::id::EventId;
use super::stacks::{Stack, Stacks};
use super::time::SimTime;
use crate::mutation;

const DIGIT_BITS: u32 = 6;
const DIGITS: usize = 64;
const LEVELS: usize = 11; // 11 x 6 bits cover 64
/// A bucket of at most so many events is sorted instead of being dealt out further.
const BOTTOM_MAX: usize = 512;
/// Nor is one above this level, which spans 17 ms: messages go into the bottom, and time-outs, most
/// of which are cancelled, do not.
const BOTTOM_LEVEL_MAX: usize = 4;
/// Unless it is of the next level, a second, and has so few: each would need a turn of its own.
const SPARSE: usize = 32;
/// A bottom in which a new event had to pass so many goes back to the wheel.
const PASSED_MAX: usize = 64;
/// A bottom of fewer is gone through whole for a new event.
const SHORT: usize = 6;
/// Unless one of them is due so much later: then most are timers, and it passes few.
const NEAR_NS: u64 = 4_000_000;
/// So few are sorted by comparing them.
const FEW: usize = 8;

/// Which event; stale once it fired or was cancelled (the generation tells later tenants apart).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Handle {
    slot: u32,
    generation: u32,
}

impl Handle {
    /// A handle of no event.
    pub const NONE: Handle = Handle { slot: u32::MAX, generation: 0 };
}

/// An event that fell due.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Due<E> {
    /// The handle it had.
    pub handle: Handle,
    /// When.
    pub at: SimTime,
    /// The event in whose step it was scheduled.
    pub cause: EventId,
    /// What.
    pub event: E,
}

/// What buckets and bottom hold of an event, in its order. Two words travel in registers; three
/// fields would be written and read back at each move.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Entry {
    time: u64,
    /// The sequence number above the slot.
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
    /// [`EventId`]; a run has fewer events than fit.
    cause: u32,
    generation: u32,
    place: Place,
}

/// Where the entry of an event lies; of a free slot `bucket` is the next free one.
#[derive(Clone, Copy)]
struct Place {
    /// [`BOTTOM`], [`ASIDE`] and [`FRESH`]: in no bucket.
    bucket: u32,
    index: u32,
}

const BOTTOM: u32 = u32::MAX;
const ASIDE: u32 = u32::MAX - 1;
const FRESH: u32 = u32::MAX - 2;
/// From this one on, a bucket may hold events that were put off beyond its span.
const FAR_BUCKETS: u32 = ((BOTTOM_LEVEL_MAX + 1) * DIGITS) as u32;
const IN_BOTTOM: Place = Place { bucket: BOTTOM, index: 0 };
const NO_SLOT: u32 = u32::MAX;

/// The pending events of a run.
#[derive(Clone)]
pub struct EventList<E> {
    nodes: Vec<Node<E>>,
    /// The free slot that is used next.
    free: u32,
    buckets: Box<[Stack; LEVELS * DIGITS]>,
    entries: Stacks<Entry>,
    occupied: [u64; LEVELS],
    /// The events before `bottom_end`, the next one last.
    bottom: Vec<Entry>,
    bottom_end: u64,
    /// Later ones that came since the hand was turned, in no order: most time-outs are cancelled
    /// before it turns again, and never see the wheel.
    fresh: Vec<Entry>,
    /// What waits to be moved to a time.
    aside: Vec<Entry>,
    /// When the last event left.
    now: u64,
    /// The wheel's hand.
    hand: u64,
    sequence_next: u32,
}

impl<E: Copy> Default for EventList<E> {
    fn default() -> Self {
        EventList::new()
    }
}

impl<E: Copy> EventList<E> {
    /// An empty list at the start of time.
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
            hand: 0,
            sequence_next: 0,
        }
    }

    /// How many events were pending at once, at most.
    #[inline]
    pub const fn peak(&self) -> usize {
        self.nodes.len()
    }

    /// Adds an event; `at` must not lie before the last one that left.
    #[inline(always)]
    pub fn schedule(&mut self, at: SimTime, cause: EventId, event: E) -> Handle {
        if !self.has_room() {
            self.make_room(event);
        }
        self.fill_room(at, cause, event)
    }

    /// Whether a slot is free.
    #[inline(always)]
    pub(super) const fn has_room(&self) -> bool {
        (self.free as usize) < self.nodes.len()
    }

    /// Whether an event of that time would be a fresh one, and nothing must grow for it.
    #[inline(always)]
    pub(super) const fn has_fresh_room(&self, at: SimTime) -> bool {
        self.bottom_end <= at.as_nanos()
            && self.fresh.len() != self.fresh.capacity()
            && self.has_room()
    }

    /// [`EventList::schedule`] for who has asked whether there is room.
    #[inline(always)] // the event is written in its place, not copied there
    pub(super) fn fill_room(&mut self, at: SimTime, cause: EventId, event: E) -> Handle {
        let (time, slot) = (at.as_nanos(), self.free);
        assert!(self.now <= time, "scheduled into the past");
        let node = &mut self.nodes[slot as usize];
        self.free = node.place.bucket;
        (node.event, node.cause) = (event, cause.0 as u32); // EVENTS_PER_RUN_MAX fits
        let generation = node.generation;
        self.put(time, slot);
        Handle { slot, generation }
    }

    /// The same for who has asked whether there is fresh room.
    #[inline(always)]
    pub(super) fn fill_fresh_room(&mut self, at: SimTime, cause: EventId, event: E) -> Handle {
        let (slot, index) = (self.free, self.fresh.len() as u32);
        self.fresh.push(Entry::next(at.as_nanos(), slot, &mut self.sequence_next));
        let node = &mut self.nodes[slot as usize];
        self.free = std::mem::replace(&mut node.place, Place { bucket: FRESH, index }).bucket;
        (node.event, node.cause) = (event, cause.0 as u32);
        Handle { slot, generation: node.generation }
    }

    /// Takes an event out. `false`: it fired or was cancelled before.
    #[inline(always)]
    pub fn cancel(&mut self, handle: Handle) -> bool {
        let Some(place) = self.place_of(handle) else { return false };
        self.vacate(handle.slot as usize);
        self.unlink(handle.slot as usize, place);
        true
    }

    /// The same for one that has not entered the wheel yet, as most time-outs; `false` for others.
    #[inline(always)]
    pub(super) fn cancel_fresh(&mut self, handle: Handle) -> bool {
        self.place_of(handle).is_some_and(|place| place.bucket == FRESH) && self.cancel(handle)
    }

    /// Cancels an event that is far off and schedules one that is due no sooner, in its place: the
    /// hand deals that on when it gets there. `None`: it is not so, and nothing was done.
    #[inline(always)]
    pub(super) fn put_off(
        &mut self,
        old: Handle,
        at: SimTime,
        cause: EventId,
        event: impl Fn() -> E,
    ) -> Option<Handle> {
        let Place { bucket, index } = self.place_of(old)?;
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
    fn place_of(&self, handle: Handle) -> Option<Place> {
        let node = self.nodes.get(handle.slot as usize)?;
        (node.generation == handle.generation).then_some(node.place)
    }

    #[inline(always)]
    fn unlink(&mut self, slot: usize, Place { bucket, index }: Place) {
        match bucket {
            FRESH => {
                let last = *self.fresh.last().expect("it lies there");
                self.fresh.swap_remove(index as usize);
                self.nodes[last.slot()].place.index = index;
            }
            BOTTOM | ASIDE => self.take_from_line(bucket, slot),
            _ => self.take_from_bucket(bucket as usize, index),
        }
    }

    /// Out of the bottom, or of what was set aside.
    #[inline(never)]
    fn take_from_line(&mut self, bucket: u32, slot: usize) {
        let place = if bucket == BOTTOM { &mut self.bottom } else { &mut self.aside };
        let at = place.iter().position(|entry| entry.slot() == slot);
        place.remove(at.expect("it lies there"));
    }

    /// The event of which `peek` has told, which stays.
    #[inline(always)]
    pub fn first(&self) -> Option<Due<&E>> {
        let entry = self.bottom.last()?;
        let Node { ref event, cause, generation, .. } = self.nodes[entry.slot()];
        let handle = Handle { slot: entry.slot() as u32, generation };
        let at = SimTime::from_nanos(entry.time);
        Some(Due { handle, at, cause: EventId(cause.into()), event })
    }

    /// Takes an event out of the order; it may be cancelled, or moved back to a time.
    pub fn set_aside(&mut self, handle: Handle) {
        self.unlink(handle.slot as usize, self.nodes[handle.slot as usize].place);
        self.nodes[handle.slot as usize].place.bucket = ASIDE;
        self.aside.push(Entry { time: 0, order: handle.slot.into() });
    }

    /// Moves an event to another time, even to one before the last event that left: for what is
    /// made up for. Nothing happens if it was cancelled.
    pub fn move_to(&mut self, handle: Handle, at: SimTime) {
        let Some(place) = self.place_of(handle) else { return };
        self.unlink(handle.slot as usize, place);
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

    /// Whether the next event is due at this moment; the hand is turned only if it must be.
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

    /// Takes the next event, if it is due by then. It is read where it lay: a copy of an enum is
    /// made in odd pieces, and whoever reads its fields waits for them.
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

    /// Takes every event that `keep` refuses out, in no order; for the death of a process.
    pub fn retain(&mut self, mut keep: impl FnMut(&E) -> bool, mut dropped: impl FnMut(E)) {
        self.deal_out_fresh();
        for at in 0..self.buckets.len() {
            let mut bucket = self.empty(at);
            while let Some(entry) = self.entries.pop(&mut bucket) {
                if keep(&self.nodes[entry.slot()].event) {
                    self.put_in_bucket(entry); // the same, unless it was put off
                } else {
                    dropped(self.vacate(entry.slot()).event);
                }
            }
        }
        let (mut bottom, mut aside) =
            (std::mem::take(&mut self.bottom), std::mem::take(&mut self.aside));
        for place in [&mut bottom, &mut aside] {
            place.retain(|entry| {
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
    fn make_room(&mut self, filler: E) {
        self.free = self.nodes.len() as u32;
        let place = Place { bucket: NO_SLOT, index: 0 };
        self.nodes.push(Node { event: filler, cause: 0, generation: 0, place });
    }

    #[inline]
    fn vacate(&mut self, slot: usize) -> &Node<E> {
        let node = &mut self.nodes[slot];
        node.generation = node.generation.wrapping_add(1);
        node.place.bucket = std::mem::replace(&mut self.free, slot as u32);
        node
    }

    /// Gives the event of a slot its place in the order.
    #[inline(always)]
    fn put(&mut self, time: u64, slot: u32) {
        let entry = Entry::next(time, slot, &mut self.sequence_next);
        if time < self.bottom_end {
            self.nodes[entry.slot()].place = IN_BOTTOM;
            self.put_in_bottom(entry);
        } else {
            self.nodes[entry.slot()].place =
                Place { bucket: FRESH, index: self.fresh.len() as u32 };
            self.fresh.push(entry);
        }
    }

    fn deal_out_fresh(&mut self) {
        let mut fresh = std::mem::take(&mut self.fresh);
        fresh.iter().for_each(|entry| self.put_in_bucket(*entry));
        fresh.clear();
        self.fresh = fresh;
    }

    /// Into the bucket of a time at or after the end of the bottom: its highest digit that differs
    /// from the hand's gives the level.
    #[inline(always)]
    fn put_in_bucket(&mut self, entry: Entry) {
        let differ = entry.time ^ self.hand;
        let level = (63 - (differ | 1).leading_zeros()) / DIGIT_BITS;
        let digit = (entry.time >> (DIGIT_BITS * level)) as usize & (DIGITS - 1);
        let level = level as usize;
        let at = level * DIGITS + digit;
        self.occupied[level] |= 1 << digit;
        let index = self.entries.push(&mut self.buckets[at], entry);
        self.nodes[entry.slot()].place = Place { bucket: at as u32, index };
    }

    /// The top of the bucket fills the gap.
    #[inline(never)]
    fn take_from_bucket(&mut self, bucket: usize, index: u32) {
        let top = self.entries.pop(&mut self.buckets[bucket]).expect("it lies there");
        if self.buckets[bucket].len == 0 {
            self.empty(bucket);
        }
        self.nodes[top.slot()].place.index = index;
        *self.entries.at_mut(index) = top;
    }

    /// Takes all of a bucket.
    fn empty(&mut self, bucket: usize) -> Stack {
        self.occupied[bucket / DIGITS] &= !(1 << (bucket % DIGITS));
        std::mem::take(&mut self.buckets[bucket])
    }

    /// Behind all that is due no later: few as a rule, since most of what comes in is due soon.
    #[inline(always)]
    fn put_in_bottom(&mut self, entry: Entry) {
        let is_near = |latest: &Entry| latest.time < entry.time.wrapping_add(NEAR_NS);
        if self.bottom.len() < SHORT && self.bottom.first().is_some_and(is_near) {
            // Where it belongs is a draw: no branch depends on that.
            let last = self.bottom.iter_mut().fold(entry, |moving, place| {
                let (other, is_before) = (*place, place.time <= entry.time);
                *place = select_unpredictable(is_before, moving, other);
                select_unpredictable(is_before, other, moving)
            });
            return self.bottom.push(last);
        }
        self.bottom.push(entry);
        if PASSED_MAX < sink(&mut self.bottom, entry, |other| other.time <= entry.time) {
            self.spill_bottom();
        }
    }

    /// Deals the bottom out again around the present. What was scheduled before an event that had
    /// already been looked at stays: the wheel does not turn back.
    #[cold]
    fn spill_bottom(&mut self) {
        let from = self.hand.max(self.now);
        if self.bottom_end <= from + 1 {
            return;
        }
        (self.hand, self.bottom_end) = (from, from);
        let mut bottom = std::mem::take(&mut self.bottom);
        let staying = bottom.partition_point(|entry| from <= entry.time);
        for entry in bottom.drain(..staying) {
            self.put_in_bucket(entry);
        }
        self.bottom = bottom;
    }

    /// Turns the hand to the next occupied bucket until the bottom holds its events, sorted.
    #[inline(never)]
    fn fill_bottom(&mut self) {
        self.deal_out_fresh();
        while self.bottom.is_empty()
            && let Some(level) = self.occupied.iter().position(|digits| *digits != 0)
        {
            let digit = self.occupied[level].trailing_zeros() as usize;
            let shift = DIGIT_BITS * level as u32;
            let above = shift + DIGIT_BITS;
            let high = if above < 64 { self.hand >> above << above } else { 0 };
            self.hand = high | (digit as u64) << shift;
            let mut bucket = self.empty(level * DIGITS + digit);
            let len = bucket.len as usize;
            let is_sparse = level == BOTTOM_LEVEL_MAX + 1 && len <= SPARSE;
            if level == 0 || level <= BOTTOM_LEVEL_MAX && len <= BOTTOM_MAX || is_sparse {
                self.bottom_end = self.hand.saturating_add(1_u64 << shift);
                if is_sparse {
                    self.sift_into_bottom(bucket, shift);
                } else {
                    self.sort_into_bottom(bucket, shift);
                }
                continue;
            }
            self.bottom_end = self.hand;
            while let Some(places) = self.entries.top(bucket) {
                for place in places {
                    self.put_in_bucket(self.entries.at(place));
                }
                self.entries.drop_top(&mut bucket);
            }
        }
    }

    /// Of a few, some of which may have been put off.
    fn sift_into_bottom(&mut self, mut bucket: Stack, bits: u32) {
        while let Some(entry) = self.entries.pop(&mut bucket) {
            if (entry.time ^ self.hand) >> bits == 0 {
                self.nodes[entry.slot()].place = IN_BOTTOM;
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

    /// Of a bucket whose times differ in so many bits. `fresh` is empty, and lends its room.
    fn sort_into_bottom(&mut self, mut bucket: Stack, bits: u32) {
        let is_counted = (FEW..=BOTTOM_MAX).contains(&(bucket.len as usize));
        let all = if is_counted { &mut self.fresh } else { &mut self.bottom };
        while let Some(places) = self.entries.top(bucket) {
            all.extend(places.map(|place| self.entries.at(place)));
            self.entries.drop_top(&mut bucket);
        }
        all.iter().for_each(|entry| self.nodes[entry.slot()].place = IN_BOTTOM);
        if is_counted {
            sort_by_counting(&self.fresh, bits, &mut self.bottom);
            self.fresh.clear();
        } else {
            self.sort_bottom();
        }
    }
}

/// Moves the last of a line past those that leave before it; how many they were.
#[inline(always)]
fn sink(line: &mut [Entry], last: Entry, is_before: impl Fn(Entry) -> bool) -> usize {
    let (all, mut rest) = (line.len(), line);
    while let [.., other, hole] = rest
        && is_before(*other)
    {
        (*hole, *other) = (*other, last);
        rest.split_off_last_mut();
    }
    all.wrapping_sub(rest.len())
}

/// The latest first. Comparisons are branches that no processor foresees: the leading ones of the
/// `bits` in which times differ say where an entry belongs, and few are left to be compared.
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
        if may_pass && FEW < sink(&mut sorted[..=at], entry, |other| other < entry) {
            return sorted.sort_unstable_by_key(|entry| Reverse(*entry)); // a crowd in one bin
        }
    }
}

#[cfg(test)]
mod tests;
