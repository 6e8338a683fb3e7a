//! Segments without new data: retransmissions after a lost ACK, and server keep-alives.
//!
//! Follows Linux `tcp_timer.c`, as measured by `one_way_cut.py` and `retransmission.py` in
//! `testbed/findings`. Not modelled: the window closing before the timeout, and keep-alives to live
//! clients.

use super::connection::RTO_MIN;
use super::{Connection, end_of, other};
use crate::engine::core::Core;
use crate::engine::queue::event::{Event, Segment, SegmentKind};
use crate::engine::time::{SimDuration, SimTime};
use crate::mutation;

/// Linux's `tcp_keepalive_time`: the idle time before the first keep-alive.
pub const KEEP_ALIVE: SimDuration = SimDuration::from_secs(7_200);
/// `TCP_DELACK_MIN`, and half a tick.
const ACK_DELAY: SimDuration = SimDuration::from_millis(42);

const fn probe(sequence: u32) -> Segment {
    Segment { gate: 0, index: u32::MAX, sequence, kind: SegmentKind::Probe }
}

impl Core {
    /// Whether a client's last request has arrived but its ACK has not.
    pub(super) fn awaits_acknowledgement(&self, slot: usize) -> bool {
        let Connection { open, interface, streams: [requests, responses], .. } = &self.conns[slot];
        let arrived_at = requests.last_arrival;
        let has_answered_before = 1 < responses.sent; // the first segment is the SYN-ACK
        open[0]
            && has_answered_before
            && !requests.is_stalled()
            && !(arrived_at..=self.now).contains(&responses.last_arrival)
            && mutation!("engine/no-delayed-ack", self.slabs.is_pingpong(*interface), false)
            && (arrived_at..arrived_at + ACK_DELAY + self.one_way(slot, 1)).contains(&self.now)
    }

    /// Drops pending ACKs on paths that have just broken. The affected clients retransmit, and so
    /// learn if the server has been replaced.
    pub(crate) fn lose_acknowledgements(&mut self) {
        for slot in 0..self.conns.len() {
            let [requests, responses] = &self.conns[slot].streams;
            if self.awaits_acknowledgement(slot)
                && (responses.stale_address || !self.can_deliver(slot, 1))
            {
                match self.can_deliver(slot, 0) {
                    true => self.on_ack_lost(slot, 0, requests.sent),
                    false => self.stall(slot, 0, probe(requests.sent)),
                }
            }
        }
    }

    /// Handles a message that arrived but cannot be acknowledged. After one RTO the sender
    /// retransmits it and sends nothing else, so a one-way partition soon stalls both directions.
    #[cold]
    pub(super) fn on_ack_lost(&mut self, slot: usize, from: usize, sequence: u32) {
        self.probe_at(self.now + RTO_MIN, (slot, from), sequence);
    }

    /// Schedules the server's keep-alive, if enabled, after a client vanishes without closing.
    pub(super) fn on_silent_close(&mut self, slot: usize, side: usize) {
        let connection = &self.conns[slot];
        if side == 0 && connection.open[1] && self.slabs.keeps_alive(connection.interface) {
            let [requests, responses] = &connection.streams;
            let idle_since = requests.last_arrival.max(responses.last_arrival);
            self.probe_at((idle_since + KEEP_ALIVE).max(self.now), (slot, 1), responses.sent);
        }
    }

    fn probe_at(&mut self, at: SimTime, (slot, from): (usize, usize), sequence: u32) {
        self.conns[slot].pending += 1;
        let segment = probe(sequence);
        self.schedule(at, Event::Segment { end: end_of(slot, other(from)), segment });
    }

    /// Returns `false` if the probe's sender has closed, or if it stalls because either direction
    /// is blocked.
    #[cold]
    pub(super) fn probe_arrives(&mut self, slot: usize, from: usize, probe: Segment) -> bool {
        if !self.conns[slot].open[from] {
            self.free_if_done(slot);
            return false;
        }
        let has_path = self.has_path(slot);
        if !has_path {
            self.stall(slot, from, probe);
        }
        has_path
    }
}
