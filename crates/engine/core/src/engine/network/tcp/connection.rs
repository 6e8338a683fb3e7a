//! The state and memory layout of a connection and its two streams.

use std::collections::VecDeque;
use std::mem::offset_of;

use crate::engine::id::{InterfaceId, ProcessId};
use crate::engine::network::net::LinkOptions;
use crate::engine::process::{Conn, Port};
use crate::engine::queue::event::{Segment, SegmentKind};
use crate::engine::queue::event_list::Handle;
use crate::engine::random::distributions::Latency;
use crate::engine::random::rng::{CounterRng, RandomSource};
use crate::engine::time::{SimDuration, SimTime};

/// `TCP_RTO_MIN`.
pub(super) const RTO_MIN: SimDuration = SimDuration::from_millis(200);

/// One direction of a connection. State that a healthy stream does not need is boxed in `waiting`.
#[repr(C)]
#[derive(Clone, Default)]
pub(super) struct Stream {
    /// The next message's latency, sampled in advance, or 0 if not yet sampled.
    next_ns: u32,
    pub(super) sent: u32,
    pub(super) last_arrival: SimTime,
    pub(super) link: u16,
    /// `false` implies that `waiting` is `None`.
    pub(super) may_wait: bool,
    /// The sending host lost power, so nothing will be retransmitted.
    pub(super) sender_lost: bool,
    /// One end uses an address that its host no longer has.
    pub(super) stale_address: bool,
    pub(super) rng: CounterRng,
    pub(super) waiting: Option<Box<Waiting>>,
}

/// Data held up by a broken path or by a peer that is not reading.
#[derive(Clone, Default)]
pub(super) struct Waiting {
    pub(super) stalled: VecDeque<Segment>,
    pub(super) since: SimTime,
    pub(super) retransmit: Option<Handle>,
    pub(super) give_up: Option<Handle>,
    /// Stalled here or unread at the peer.
    pub(super) buffered_bytes: u64,
    pub(super) full: bool,
    /// The sequence number of the first data that will never be retransmitted.
    gap: Option<u32>,
}

impl Stream {
    pub(super) fn new(rng: CounterRng, link: u16, now: SimTime) -> Stream {
        Stream { rng, link, last_arrival: now, ..Stream::default() }
    }

    /// Assigns the next sequence number and returns that message's latency.
    pub(super) fn latency(&mut self, link: &LinkOptions) -> SimDuration {
        let latency =
            if self.next_ns == 0 { self.sample_with_loss(link) } else { self.next_latency() };
        self.advance_sequence(link);
        latency
    }

    /// Whether nothing is queued and the next latency is already sampled.
    #[inline(always)]
    pub(super) const fn is_ready(&self) -> bool {
        !self.may_wait && self.next_ns != 0
    }

    /// The next message's latency. Valid only if `is_ready`.
    #[inline(always)]
    pub(super) fn next_latency(&self) -> SimDuration {
        SimDuration::from_nanos(self.next_ns.into())
    }

    /// Advances the sequence number and samples the following latency. Lossy links and latencies of
    /// several seconds are sampled at send time instead.
    #[inline(always)]
    pub(super) fn advance_sequence(&mut self, link: &LinkOptions) {
        self.sent = self.sent.wrapping_add(1);
        let next = if link.loss.is_zero() { self.sample(link) } else { SimDuration::ZERO };
        self.next_ns = next.as_nanos().try_into().unwrap_or(0);
    }

    #[inline(always)]
    fn sample(&self, link: &LinkOptions) -> SimDuration {
        if let Latency::Fixed(latency) = link.latency {
            return latency;
        }
        link.latency.of(self.random().first())
    }

    #[inline(never)]
    fn sample_with_loss(&self, link: &LinkOptions) -> SimDuration {
        let random = self.random();
        let latency = link.latency.of(random.first());
        if link.loss.hits(random.second()) { latency + RTO_MIN } else { latency }
    }

    /// The random words for the next message.
    #[inline(always)]
    fn random(&self) -> RandomSource {
        self.rng.at(u64::from(self.sent.wrapping_add(1)))
    }

    /// Skips `count` sequence numbers.
    #[inline]
    pub(super) fn skip(&mut self, count: u32) {
        self.sent = self.sent.wrapping_add(count);
        self.next_ns = 0;
    }

    pub(super) fn rekey(&mut self, rng: CounterRng) {
        (self.rng, self.next_ns) = (rng, 0);
    }

    pub(super) fn reroute(&mut self, link: u16) {
        (self.link, self.next_ns) = (link, 0);
    }

    #[inline]
    pub(super) fn is_stalled(&self) -> bool {
        self.waiting.as_ref().is_some_and(|waiting| !waiting.stalled.is_empty())
    }

    pub(super) fn waiting(&mut self) -> &mut Waiting {
        self.may_wait = true;
        self.waiting.get_or_insert_default()
    }

    pub(super) fn take_stalled(&mut self) -> VecDeque<Segment> {
        self.waiting
            .as_mut()
            .map(|waiting| std::mem::take(&mut waiting.stalled))
            .unwrap_or_default()
    }

    /// Records that the sender has discarded a data segment that was never delivered.
    pub(super) fn abandon(&mut self, segment: &Segment) {
        let gap = self.waiting().gap.get_or_insert(segment.sequence);
        *gap = segment.sequence.min(*gap);
    }

    /// Whether a segment follows abandoned data. The receiver's kernel then never passes it on.
    pub(super) fn is_beyond_gap(&self, segment: &Segment) -> bool {
        let gap = self.waiting.as_ref().and_then(|waiting| waiting.gap);
        gap.is_some_and(|gap| gap < segment.sequence)
            && matches!(segment.kind, SegmentKind::Data | SegmentKind::Fin)
    }

    /// Frees `waiting` once it is unused.
    pub(super) fn release_if_idle(&mut self) {
        if self.waiting.as_ref().is_some_and(|waiting| {
            waiting.stalled.is_empty()
                && waiting.buffered_bytes == 0
                && waiting.retransmit.is_none()
                && waiting.give_up.is_none()
                && waiting.gap.is_none()
        }) {
            (self.waiting, self.may_wait) = (None, false);
        }
    }
}

/// A connection. Index 0 of each pair is the client.
///
/// It occupies two cache lines. Sending and delivering a client's message touches only the first.
#[repr(C, align(64))]
#[derive(Clone)]
pub(crate) struct Connection {
    pub(super) generation: u32,
    /// The number of scheduled events that refer to this connection.
    pub(super) pending: u32,
    pub(super) processes: [ProcessId; 2],
    pub(super) interface: InterfaceId,
    pub(super) port: Port,
    /// Whether each end can send and receive.
    pub(super) open: [bool; 2],
    pub(super) established: bool,
    pub(super) freed: bool,
    pub(super) streams: [Stream; 2],
    pub(super) syn_since: SimTime,
}

impl Connection {
    /// Registers a segment in flight and returns its arrival time, preserving stream order.
    #[inline]
    pub(super) fn depart(&mut self, from: usize, at: SimTime) -> SimTime {
        self.pending = self.pending.wrapping_add(1); // bounded by EVENTS_PENDING_MAX
        let stream = &mut self.streams[from];
        stream.last_arrival = stream.last_arrival.max(at);
        stream.last_arrival
    }

    /// When the last segment in either direction arrives.
    pub(super) fn last_arrival(&self) -> SimTime {
        self.streams[0].last_arrival.max(self.streams[1].last_arrival)
    }

    /// The sequence numbers used so far by one end.
    pub(crate) fn sent_count(&self, conn: Conn) -> u32 {
        if self.generation == conn.generation { self.streams[conn.side()].sent } else { 0 }
    }

    /// Skips the sequence numbers of fast-forwarded messages.
    pub(crate) fn skip_numbers(&mut self, conn: Conn, count: u64) {
        if self.generation == conn.generation {
            self.streams[conn.side()].skip(count as u32);
        }
    }
}

const _: () = assert!(size_of::<Connection>() == 128);
const _: () = assert!(offset_of!(Connection, streams) + offset_of!(Stream, waiting) == 64);
