//! Connection: the state of its two ends, and of the stream from each to the other.
//!
//! Here: how it lies in memory, and what waits on a stream.
//! Never here: what happens to it (`tcp`, `retransmit`).
//! Modelled on: -

use std::collections::VecDeque;
use std::mem::offset_of;

use crate::engine::dice::{Noise, Words};
use crate::engine::distributions::Latency;
use crate::engine::event::Segment;
use crate::engine::event_list::Handle;
use crate::engine::id::{InterfaceId, ProcessId};
use crate::engine::net::LinkOptions;
use crate::engine::process::{Conn, Port};
use crate::engine::time::{SimDuration, SimTime};

/// `TCP_RTO_MIN`.
pub(super) const RTO_MIN: SimDuration = SimDuration::from_millis(200);

/// A stream from one end to the other. What a healthy stream does not need lies apart.
#[repr(C)]
#[derive(Clone, Default)]
pub(super) struct Stream {
    /// How long the next message takes: drawn before anybody waits for it. Zero: not yet.
    next_ns: u32,
    pub(super) sent: u32,
    pub(super) last_arrival: SimTime,
    pub(super) link: u16,
    /// `false`: there is no `waiting`.
    pub(super) may_wait: bool,
    /// The kernel that sends it lost power: nothing of it will be sent again.
    pub(super) gone: bool,
    /// It begins or ends at an address that the host there does not have (any more).
    pub(super) stray: bool,
    pub(super) noise: Noise,
    pub(super) waiting: Option<Box<Waiting>>,
}

/// What waits on a stream: for the path, or for a peer that does not read.
#[derive(Clone, Default)]
pub(super) struct Waiting {
    pub(super) stalled: VecDeque<Segment>,
    pub(super) since: SimTime,
    pub(super) retransmit: Option<Handle>,
    pub(super) give_up: Option<Handle>,
    /// Stalled here or unread at the peer.
    pub(super) buffered_bytes: u64,
    pub(super) full: bool,
}

impl Stream {
    pub(super) fn new(noise: Noise, link: u16, now: SimTime) -> Stream {
        Stream { noise, link, last_arrival: now, ..Stream::default() }
    }

    /// Numbers a message, and draws how long it takes.
    pub(super) fn latency(&mut self, link: &LinkOptions) -> SimDuration {
        let latency = if self.next_ns == 0 { self.draw_anyhow(link) } else { self.next() };
        self.number(link);
        latency
    }

    /// Whether the next message waits for nothing, not even for its draw.
    #[inline(always)]
    pub(super) const fn is_ready(&self) -> bool {
        !self.may_wait && self.next_ns != 0
    }

    /// How long the next message takes, if the stream is ready.
    #[inline(always)]
    pub(super) fn next(&self) -> SimDuration {
        SimDuration::from_nanos(self.next_ns.into())
    }

    /// Numbers a message, and draws for the one behind it. What may be lost, or takes seconds, is
    /// drawn when it is sent.
    #[inline(always)]
    pub(super) fn number(&mut self, link: &LinkOptions) {
        self.sent = self.sent.wrapping_add(1);
        let next = if link.loss.is_zero() { self.draw(link) } else { SimDuration::ZERO };
        self.next_ns = next.as_nanos().try_into().unwrap_or(0);
    }

    #[inline(always)]
    fn draw(&self, link: &LinkOptions) -> SimDuration {
        if let Latency::Fixed(span) = link.latency {
            return span;
        }
        link.latency.of(self.words().first())
    }

    #[inline(never)]
    fn draw_anyhow(&self, link: &LinkOptions) -> SimDuration {
        let words = self.words();
        let latency = link.latency.of(words.first());
        if link.loss.hits(words.second()) { latency + RTO_MIN } else { latency }
    }

    /// Of the next message.
    #[inline(always)]
    fn words(&self) -> Words {
        self.noise.at(u64::from(self.sent.wrapping_add(1)))
    }

    /// Numbers so many messages that are not sent.
    #[inline]
    pub(super) fn skip(&mut self, count: u32) {
        self.sent = self.sent.wrapping_add(count);
        self.next_ns = 0;
    }

    /// Draws anew from now on.
    pub(super) fn rekey(&mut self, noise: Noise) {
        (self.noise, self.next_ns) = (noise, 0);
    }

    /// Goes over another link from now on.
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

    /// Takes all that was stalled.
    pub(super) fn take_stalled(&mut self) -> VecDeque<Segment> {
        self.waiting
            .as_mut()
            .map(|waiting| std::mem::take(&mut waiting.stalled))
            .unwrap_or_default()
    }

    /// A stream that flows again needs nothing of this.
    pub(super) fn tidy(&mut self) {
        if self.waiting.as_ref().is_some_and(|waiting| {
            waiting.stalled.is_empty()
                && waiting.buffered_bytes == 0
                && waiting.retransmit.is_none()
                && waiting.give_up.is_none()
        }) {
            (self.waiting, self.may_wait) = (None, false);
        }
    }
}

/// In pairs the client's comes first. Two lines of the cache: a message from the client, on its way
/// and at its end, needs only the first.
#[repr(C, align(64))]
#[derive(Clone)]
pub(in crate::engine) struct Connection {
    pub(super) generation: u32,
    /// Events under way that name this connection.
    pub(super) pending: u32,
    pub(super) processes: [ProcessId; 2],
    pub(super) interface: InterfaceId,
    pub(super) port: Port,
    /// Whether the end can send and hear.
    pub(super) open: [bool; 2],
    pub(super) established: bool,
    pub(super) freed: bool,
    pub(super) streams: [Stream; 2],
    pub(super) syn_since: SimTime,
}

impl Connection {
    /// A segment leaves for the other end; returns when it arrives there: behind those before it.
    #[inline]
    pub(super) fn depart(&mut self, from: usize, at: SimTime) -> SimTime {
        self.pending = self.pending.wrapping_add(1); // EVENTS_PENDING_MAX comes first
        let stream = &mut self.streams[from];
        stream.last_arrival = stream.last_arrival.max(at);
        stream.last_arrival
    }

    /// How many messages have been numbered on the stream from one end.
    pub(in crate::engine) fn numbered(&self, conn: Conn) -> u32 {
        if self.generation == conn.generation { self.streams[conn.side()].sent } else { 0 }
    }

    /// Messages that were not sent keep their numbers.
    pub(in crate::engine) fn skip_numbers(&mut self, conn: Conn, count: u64) {
        if self.generation == conn.generation {
            self.streams[conn.side()].skip(count as u32);
        }
    }
}

const _: () = assert!(size_of::<Connection>() == 128);
const _: () = assert!(offset_of!(Connection, streams) + offset_of!(Stream, waiting) == 64);
