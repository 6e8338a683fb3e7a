//! The effect of packet loss, delay and duplication on a Linux TCP connection.
//!
//! Lost segments are retransmitted on the schedule in `timer`. Duplicates use bandwidth but never
//! reach the process. Fast retransmit and the congestion window are not modelled, so every loss
//! costs a timeout.

use super::other;
use crate::engine::core::Core;
use crate::engine::id::HostId;
use crate::engine::queue::event::{Segment, SegmentKind};
use crate::engine::random::rng::Purpose;
use crate::engine::time::SimDuration;

const LOSS: Purpose = Purpose::named("engine/impaired-loss");
const DELAY: Purpose = Purpose::named("engine/impaired-delay");
const DUPLICATION: Purpose = Purpose::named("engine/impaired-duplication");
const HANDSHAKE: Purpose = Purpose::named("engine/impaired-handshake");

/// `tcp_retries2`.
const RETRIES: u64 = 15;

impl Core {
    /// Returns a stream's sending and receiving hosts.
    #[inline]
    pub(super) fn path_of(&self, slot: usize, from: usize) -> [HostId; 2] {
        let processes = self.conns[slot].processes;
        let host = |side: usize| self.processes[processes[side].index()].host;
        [host(from), host(other(from))]
    }

    /// The latency that impairments add to a segment, including retransmissions.
    pub(super) fn impairment_delay(
        &self,
        (slot, from): (usize, usize),
        segment: Segment,
    ) -> SimDuration {
        if self.net.impaired.is_empty() {
            return SimDuration::ZERO;
        }
        let (path, rng) = (self.path_of(slot, from), self.conns[slot].streams[from].rng);
        let number = u64::from(segment.sequence);
        let mut delay = self.net.delay(path, rng.decide(DELAY, number).first());
        if matches!(segment.kind, SegmentKind::Connected | SegmentKind::Refused) {
            return delay; // `loses_handshake` covers their loss
        }
        let mut timer = None;
        for retry in 0..RETRIES {
            let word = rng.decide(LOSS, number * (RETRIES + 1) + retry).first();
            if !self.net.loses(path, self.now + delay, word) {
                break;
            }
            let timer = timer.get_or_insert_with(|| self.backoff((slot, from), self.now + delay));
            delay = timer.advance().since(self.now);
        }
        delay
    }

    /// The mean one-way latency, including current delay impairments.
    pub(super) fn one_way(&self, slot: usize, from: usize) -> SimDuration {
        let link = self.net.link(self.conns[slot].streams[from].link);
        link.latency.mean() + self.net.delay(self.path_of(slot, from), u64::MAX / 2)
    }

    pub(super) fn round_trip(&self, slot: usize) -> SimDuration {
        self.one_way(slot, 0) + self.one_way(slot, 1)
    }

    /// The latency that impairments add to a SYN.
    pub(super) fn syn_delay(&self, slot: usize, attempt: u8) -> SimDuration {
        if self.net.impaired.is_empty() {
            return SimDuration::ZERO;
        }
        let word = self.conns[slot].streams[0].rng.decide(HANDSHAKE, attempt.into()).second();
        self.net.delay(self.path_of(slot, 0), word)
    }

    /// Whether a SYN or its response is lost.
    pub(super) fn loses_handshake(&self, slot: usize, attempt: u8) -> bool {
        !self.net.impaired.is_empty()
            && [0, 1].into_iter().any(|from| {
                let rng = self.conns[slot].streams[from].rng;
                let word = rng.decide(HANDSHAKE, attempt.into()).first();
                self.net.loses(self.path_of(slot, from), self.now, word)
            })
    }

    /// How many copies of a segment are transmitted.
    pub(super) fn copies(&self, (slot, from): (usize, usize), segment: &Segment) -> u64 {
        if self.net.impaired.is_empty() {
            return 1;
        }
        let rng = self.conns[slot].streams[from].rng;
        let word = rng.decide(DUPLICATION, segment.sequence.into()).first();
        self.net.copies(self.path_of(slot, from), word)
    }
}

#[cfg(test)]
#[path = "impaired_tests.rs"]
mod tests;
