//! Baseline simulators: std's binary heap with tombstones, and the model inlined in the event loop.
//!
//! `Bare` has minimal overhead. `Instrumented` ("dressed" in the output) adds hadr's RNG, digest
//! and dynamic dispatch, which isolates the effect of the event list.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use hadr_core::engine::digest::Digest;
use hadr_core::engine::random::distributions;
use hadr_core::engine::{CounterRng, SimDuration, below};

/// Per-event work other than the event list and the model.
pub(crate) trait Overhead: Default {
    /// Returns 128 random bits.
    fn draw(&mut self) -> [u64; 2];
    /// Called for each dispatched event.
    fn event(&mut self, entry: &Entry);

    fn latency(&mut self) -> u64 {
        200_000 + below(self.draw()[0], 1_800_000)
    }
}

/// Only SplitMix64, which is cheaper than a counter-addressed RNG.
#[derive(Default)]
pub(crate) struct Bare(u64);

impl Bare {
    fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        z ^ (z >> 31)
    }
}

impl Overhead for Bare {
    fn draw(&mut self) -> [u64; 2] {
        [self.next(), self.next()]
    }

    fn event(&mut self, _entry: &Entry) {}
}

/// A counter-addressed RNG, a digest of every event, and dynamic dispatch.
pub(crate) struct Instrumented {
    draws: u64,
    digest: Digest,
    processes: Vec<Box<dyn FnMut(u64) -> u64>>,
}

impl Default for Instrumented {
    fn default() -> Instrumented {
        let process = |n: u64| -> Box<dyn FnMut(u64) -> u64> {
            let mut state = n;
            Box::new(move |word| {
                state ^= word;
                state
            })
        };
        Instrumented { draws: 0, digest: Digest(42), processes: (0..1_024).map(process).collect() }
    }
}

impl Overhead for Instrumented {
    fn draw(&mut self) -> [u64; 2] {
        self.draws += 1;
        CounterRng::keyed(42, 7).at(self.draws).0
    }

    fn event(&mut self, entry: &Entry) {
        let kind = u64::from(entry.kind) << 32 | u64::from(entry.target);
        self.digest = self.digest.with_words([entry.time, kind, entry.sequence]);
        let process = &mut self.processes[entry.target as usize % 1_024];
        std::hint::black_box(process(kind));
    }
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Entry {
    time: u64,
    sequence: u64,
    kind: u32,
    target: u32,
    slot: u32,
    generation: u32,
}

#[derive(Default)]
struct Heap {
    heap: BinaryHeap<Reverse<Entry>>,
    sequence: u64,
    generations: Vec<u32>,
    free: Vec<u32>,
}

const NO_SLOT: u32 = u32::MAX;

/// The node count of W1.
const NODES: u64 = 1_024;

impl Heap {
    fn push(&mut self, time: u64, kind: u32, target: u32) {
        self.sequence += 1;
        let (sequence, slot, generation) = (self.sequence, NO_SLOT, 0);
        self.heap.push(Reverse(Entry { time, sequence, kind, target, slot, generation }));
    }

    /// Schedules a cancellable timer and returns its slot and generation.
    fn arm(&mut self, time: u64, kind: u32, target: u32) -> (u32, u32) {
        self.sequence += 1;
        let slot = self.free.pop().unwrap_or_else(|| {
            self.generations.push(0);
            self.generations.len() as u32 - 1
        });
        let generation = self.generations[slot as usize];
        let sequence = self.sequence;
        self.heap.push(Reverse(Entry { time, sequence, kind, target, slot, generation }));
        (slot, generation)
    }

    fn cancel(&mut self, timer: (u32, u32)) {
        let generation = &mut self.generations[timer.0 as usize];
        if *generation == timer.1 {
            *generation += 1;
            self.free.push(timer.0);
        }
    }

    fn pop(&mut self) -> Option<Entry> {
        loop {
            let Reverse(entry) = self.heap.pop()?;
            if entry.slot == NO_SLOT || self.generations[entry.slot as usize] == entry.generation {
                return Some(entry);
            }
        }
    }
}

/// Runs W1 (PHOLD) for `events` events.
pub(crate) fn w1<R: Overhead>(events: u64) -> u64 {
    let (mut heap, mut overhead) = (Heap::default(), R::default());
    let hop = |heap: &mut Heap, overhead: &mut R, now: u64| {
        let [to, span] = overhead.draw();
        // All sides share this distribution function, so it does not affect the comparison.
        let span = distributions::exponential(SimDuration::from_millis(1_000), span);
        let to = below(to, NODES) as u32;
        heap.push(now + 100_000_000 + span.as_nanos(), 0, to);
    };
    for _ in 0..16 * NODES {
        hop(&mut heap, &mut overhead, 0);
    }
    let mut last = 0;
    for _ in 0..events {
        let entry = heap.pop().expect("the heap is not empty");
        last = entry.time;
        overhead.event(&entry);
        hop(&mut heap, &mut overhead, entry.time);
    }
    last
}

/// Runs W2 (heartbeats) for `events` events. No deadline may fire.
pub(crate) fn w2<R: Overhead>(events: u64) -> u64 {
    const HEARTBEAT: u32 = 0;
    const DELIVERY: u32 = 1;
    const DEADLINE: u32 = 2;
    let (mut heap, mut overhead) = (Heap::default(), R::default());
    let mut deadlines = vec![(0, u32::MAX); 3_000];
    heap.generations.push(0);
    for node in 0..1_000 {
        heap.push(below(overhead.draw()[0], 1_000_000_000), HEARTBEAT, node);
    }
    for _ in 0..events {
        let entry = heap.pop().expect("the heap is not empty");
        overhead.event(&entry);
        match entry.kind {
            HEARTBEAT => {
                heap.push(entry.time + 1_000_000_000, HEARTBEAT, entry.target);
                for monitor in 0..3 {
                    let at = entry.time + overhead.latency();
                    heap.push(at, DELIVERY, monitor * 1_000 + entry.target);
                }
            }
            DELIVERY => {
                let target = entry.target as usize;
                heap.cancel(deadlines[target]);
                deadlines[target] = heap.arm(entry.time + 10_000_000_000, DEADLINE, entry.target);
            }
            _ => panic!("a deadline fired"),
        }
    }
    heap.sequence
}

/// Runs W3 (quorum writes) for `events` events.
pub(crate) fn w3<R: Overhead>(events: u64) -> u64 {
    const TO_LEADER: u32 = 0;
    const TO_FOLLOWER: u32 = 1;
    const ACK: u32 = 2;
    const TO_WRITER: u32 = 3;
    const DEADLINE: u32 = 4;
    let (mut heap, mut overhead) = (Heap::default(), R::default());
    let (mut round, mut acks) = (0_u32, 0);
    let mut deadlines = [[(0, u32::MAX); 64]; 5];
    heap.generations.push(0);
    let mut own = heap.arm(20_000_000_000, DEADLINE, 0);
    heap.push(overhead.latency(), TO_LEADER, 0);
    for _ in 0..events {
        let entry = heap.pop().expect("the heap is not empty");
        let now = entry.time;
        overhead.event(&entry);
        match entry.kind {
            TO_LEADER => {
                acks = 0;
                for follower in 0..5_u32 {
                    let deadline = heap.arm(now + 20_000_000_000, DEADLINE, 0);
                    deadlines[follower as usize][round as usize % 64] = deadline;
                    heap.push(
                        now + overhead.latency(),
                        TO_FOLLOWER,
                        (follower << 16) | (round % 65_536),
                    );
                }
            }
            TO_FOLLOWER => heap.push(now + overhead.latency(), ACK, entry.target),
            ACK => {
                let (follower, of) = ((entry.target >> 16) as usize, entry.target % 65_536);
                heap.cancel(deadlines[follower][of as usize % 64]);
                if of == round % 65_536 {
                    acks += 1;
                    if acks == 3 {
                        heap.push(now + overhead.latency(), TO_WRITER, 0);
                    }
                }
            }
            TO_WRITER => {
                heap.cancel(own);
                round += 1;
                own = heap.arm(now + 20_000_000_000, DEADLINE, 0);
                heap.push(now + overhead.latency(), TO_LEADER, 0);
            }
            _ => panic!("a deadline fired"),
        }
    }
    u64::from(round)
}
