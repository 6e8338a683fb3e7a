//! Probe: how a kernel finds out that it is not heard, though it has nothing new to say.
//!
//! Here: a message that arrived and whose acknowledgement did not; a server's keep-alive.
//! Never here: waiting for the path and giving up, which it does as any segment (`retransmit`).
//! Modelled on: Linux `tcp_timer.c`; `one_way_cut.py` and `retransmission.py` of `docs/findings`.
//! Left out: the window, which may close before the time-out; probes of a client that is there.

use super::connection::RTO_MIN;
use super::{Connection, end_of, other};
use crate::engine::core::Core;
use crate::engine::event::{Event, Kind, Segment};
use crate::engine::time::{SimDuration, SimTime};
use crate::mutation;

/// `tcp_keepalive_time` of Linux: a connection is idle for so long before anybody asks.
pub const KEEP_ALIVE: SimDuration = SimDuration::from_secs(7_200);
/// `TCP_DELACK_MIN`, and half a tick.
const ACK_DELAY: SimDuration = SimDuration::from_millis(42);

const fn probe(sequence: u32) -> Segment {
    Segment { gate: 0, index: u32::MAX, sequence, kind: Kind::Probe }
}

impl Core {
    /// Whether a client's last question has arrived, and nothing that acknowledges it has.
    pub(super) fn awaits_acknowledgement(&self, slot: usize) -> bool {
        let Connection { open, interface, streams: [asks, answers], .. } = &self.conns[slot];
        let asked = asks.last_arrival;
        let has_answered_before = 1 < answers.sent; // the first segment is of the handshake
        open[0]
            && has_answered_before
            && !asks.is_stalled()
            && !(asked..=self.now).contains(&answers.last_arrival)
            && mutation!("engine/no-delayed-ack", self.slabs.is_pingpong(*interface), false)
            && (asked..asked + ACK_DELAY + self.one_way(slot, 1)).contains(&self.now)
    }

    /// Paths have closed. Who has just asked sends again, and so hears of a server's successor.
    pub(in crate::engine) fn lose_acknowledgements(&mut self) {
        for slot in 0..self.conns.len() {
            let [asks, answers] = &self.conns[slot].streams;
            if self.awaits_acknowledgement(slot) && (answers.stray || !self.carries(slot, 1)) {
                match self.carries(slot, 0) {
                    true => self.goes_unacknowledged(slot, 0, asks.sent),
                    false => self.stall(slot, 0, probe(asks.sent)),
                }
            }
        }
    }

    /// A message has arrived, but nothing comes back. After a time-out its sender repeats it, and
    /// says nothing else until that is acknowledged: a cut of one way soon stops both.
    #[cold]
    pub(super) fn goes_unacknowledged(&mut self, slot: usize, from: usize, sequence: u32) {
        self.probe_at(self.now + RTO_MIN, (slot, from), sequence);
    }

    /// One end is gone, and has not told the other one.
    pub(super) fn left_unheard(&mut self, slot: usize, side: usize) {
        let connection = &self.conns[slot];
        if side == 0 && connection.open[1] && self.slabs.keeps_alive(connection.interface) {
            let [asked, answered] = &connection.streams;
            let idle_since = asked.last_arrival.max(answered.last_arrival);
            self.probe_at((idle_since + KEEP_ALIVE).max(self.now), (slot, 1), answered.sent);
        }
    }

    fn probe_at(&mut self, at: SimTime, (slot, from): (usize, usize), sequence: u32) {
        self.conns[slot].pending += 1;
        let segment = probe(sequence);
        self.schedule(at, Event::Segment { end: end_of(slot, other(from)), segment });
    }

    /// A probe is due. `false`: nobody sends it any more, or it waits for both ways.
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
