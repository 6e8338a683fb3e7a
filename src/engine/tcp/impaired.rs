//! Impaired: what an impaired path does to a connection.
//!
//! Here: what is lost is sent again when its `timer` says; a narrow link is queued for.
//! Never here: what ails a path (`impair`), what waits for one that is cut (`retransmit`).
//! Modelled on: Linux TCP as `retransmit`. A process hears nothing of a packet that came twice.
//! Left out: fast retransmission (a loss always costs a time-out), the congestion window.

use super::other;
use crate::engine::core::Core;
use crate::engine::dice::Purpose;
use crate::engine::event::{Kind, Segment};
use crate::engine::id::HostId;
use crate::engine::time::SimDuration;

const LOSS: Purpose = Purpose::named("engine/impaired-loss");
const DELAY: Purpose = Purpose::named("engine/impaired-delay");
const DUPLICATION: Purpose = Purpose::named("engine/impaired-duplication");
const HANDSHAKE: Purpose = Purpose::named("engine/impaired-handshake");

/// `tcp_retries2`.
const RETRIES: u64 = 15;

impl Core {
    /// The hosts of a stream: the sender's first.
    #[inline]
    pub(super) fn path_of(&self, slot: usize, from: usize) -> [HostId; 2] {
        let processes = self.conns[slot].processes;
        let host = |side: usize| self.processes[processes[side].index()].host;
        [host(from), host(other(from))]
    }

    /// How much longer a segment takes because of what ails its path.
    pub(super) fn hindrance(&self, (slot, from): (usize, usize), segment: Segment) -> SimDuration {
        if self.net.impaired.is_empty() {
            return SimDuration::ZERO;
        }
        let (path, noise) = (self.path_of(slot, from), self.conns[slot].streams[from].noise);
        let number = u64::from(segment.sequence);
        let mut late = self.net.delay(path, noise.decide(DELAY, number).first());
        if matches!(segment.kind, Kind::Connected | Kind::Refused) {
            return late; // lost with the request that it answers: `loses_handshake`
        }
        let mut timer = None;
        for retry in 0..RETRIES {
            let word = noise.decide(LOSS, number * (RETRIES + 1) + retry).first();
            if !self.net.loses(path, self.now + late, word) {
                break;
            }
            let timer = timer.get_or_insert_with(|| self.backoff((slot, from), self.now + late));
            late = timer.advance().since(self.now);
        }
        late
    }

    /// The mean latency from one end, with what delays it now.
    pub(super) fn one_way(&self, slot: usize, from: usize) -> SimDuration {
        let link = self.net.link(self.conns[slot].streams[from].link);
        link.latency.mean() + self.net.delay(self.path_of(slot, from), u64::MAX / 2)
    }

    pub(super) fn round_trip(&self, slot: usize) -> SimDuration {
        self.one_way(slot, 0) + self.one_way(slot, 1)
    }

    /// How much longer the n-th request to connect takes.
    pub(super) fn syn_delay(&self, slot: usize, attempt: u8) -> SimDuration {
        if self.net.impaired.is_empty() {
            return SimDuration::ZERO;
        }
        let word = self.conns[slot].streams[0].noise.decide(HANDSHAKE, attempt.into()).second();
        self.net.delay(self.path_of(slot, 0), word)
    }

    /// Whether the n-th request to connect is lost, or its answer.
    pub(super) fn loses_handshake(&self, slot: usize, attempt: u8) -> bool {
        !self.net.impaired.is_empty()
            && [0, 1].into_iter().any(|from| {
                let noise = self.conns[slot].streams[from].noise;
                let word = noise.decide(HANDSHAKE, attempt.into()).first();
                self.net.loses(self.path_of(slot, from), self.now, word)
            })
    }

    /// How often a message goes over the wire.
    pub(super) fn copies(&self, (slot, from): (usize, usize), segment: &Segment) -> u64 {
        if self.net.impaired.is_empty() {
            return 1;
        }
        let noise = self.conns[slot].streams[from].noise;
        let word = noise.decide(DUPLICATION, segment.sequence.into()).first();
        self.net.copies(self.path_of(slot, from), word)
    }
}

#[cfg(test)]
#[path = "impaired_tests.rs"]
mod tests;
