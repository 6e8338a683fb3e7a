//! The TCP retransmission timer: a tail loss probe, then a doubling RTO, each rounded up by the
//! kernel's timer wheel.
//!
//! Follows Linux at 250 Hz (`tcp_schedule_loss_probe`, `__tcp_set_rto`, `calc_wheel_index`,
//! `tcp_ld_RTO_revert`), as measured by `retransmission.py` and `silent_neighbour.py` in
//! `testbed/findings`. Not modelled: RTT variance, and the early probe when several segments are
//! outstanding.

use super::connection::RTO_MIN;
use crate::engine::core::Core;
use crate::engine::random::rng::{CounterRng, Purpose, below};
use crate::engine::time::{SimDuration, SimTime};
use crate::mutation;

const UPTIME: Purpose = Purpose::named("engine/uptime");

/// `TCP_RTO_MAX`.
const RTO_MAX: SimDuration = SimDuration::from_secs(120);
const JIFFY_NS: u64 = 4_000_000;
/// The wheel's granularity at `RTO_MAX`. A host's uptime matters only modulo this.
const STEP_MAX_NS: u64 = 512 * JIFFY_NS;

/// The retransmission timer of a segment that is not acknowledged.
pub(super) struct Backoff {
    uptime_ns: u64,
    jiffies: u64,
    rto_jiffies: u64,
    has_probed: bool,
    /// When the peer's ARP entry goes stale. The next retransmission triggers a failing probe, and
    /// each later one gets "host unreachable", which reverts the backoff (RFC 6069).
    stale_from: SimTime,
}

impl Backoff {
    fn new(sent: SimTime, round_trip: SimDuration, uptime_ns: u64) -> Backoff {
        let jiffies = (sent.as_nanos() + uptime_ns) / JIFFY_NS;
        let rto_jiffies = (RTO_MIN + round_trip).as_nanos().div_ceil(JIFFY_NS);
        Backoff { uptime_ns, jiffies, rto_jiffies, has_probed: false, stale_from: SimTime::NEVER }
    }

    fn last(&self) -> SimTime {
        SimTime::from_nanos(self.jiffies * JIFFY_NS - self.uptime_ns)
    }

    /// Advances to the next expiry and returns its time.
    pub(super) fn advance(&mut self) -> SimTime {
        let timeout = self.rto_jiffies.min(RTO_MAX.as_nanos() / JIFFY_NS);
        // Each wheel level covers 63 steps, and the next level's steps are eight times as long.
        let mut step = 1;
        while mutation!("engine/no-timer-rounding", 63 * step <= timeout, false) {
            step *= 8;
        }
        if std::mem::replace(&mut self.has_probed, true)
            && mutation!("engine/backoff-despite-arp-failure", self.last() < self.stale_from, true)
        {
            self.rto_jiffies = 2 * timeout;
        }
        self.jiffies = (self.jiffies + timeout + 1).next_multiple_of(step);
        self.last()
    }

    /// Returns the first expiry at or after `earliest`.
    pub(super) fn first_from(mut self, earliest: SimTime) -> SimTime {
        loop {
            let at = self.advance();
            if earliest <= at {
                return at;
            }
        }
    }
}

impl Core {
    /// Returns the timer for a segment sent at `sent`. All sockets on a host share its wheel.
    pub(super) fn backoff(&self, (slot, from): (usize, usize), sent: SimTime) -> Backoff {
        let [by, to] = self.path_of(slot, from);
        let word =
            CounterRng::of(self.address(&self.hosts[by.index()].name), UPTIME, 0).at(0).first();
        let mut timer = Backoff::new(sent, self.round_trip(slot), below(word, STEP_MAX_NS));
        if self.net.link(self.conns[slot].streams[from].link).unreachable_after.is_some() {
            timer.stale_from = sent + self.reachable_time(by, to, sent);
        }
        timer
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Minimum and maximum retransmission times over 40 connections, in milliseconds after the
    /// first send, from `testbed/findings/retransmission.py`. The last value is the connection
    /// timeout.
    const MEASURED_MS: [[u64; 17]; 2] = [
        [
            204, 412, 824, 1_656, 3_321, 6_624, 13_280, 26_592, 52_986, 106_239, 212_731, 333_563,
            454_395, 575_227, 696_058, 816_891, 937_723,
        ],
        [
            212, 420, 860, 1_692, 3_355, 6_862, 13_519, 26_830, 54_940, 108_188, 214_684, 335_516,
            456_348, 577_185, 698_015, 818_844, 939_680,
        ],
    ];

    #[test]
    fn retransmission_times_match_linux() {
        let timer =
            |ms: u64| Backoff::new(SimTime::START, SimDuration::from_micros(50), ms * 1_000_000);
        let mut timers: Vec<Backoff> = (0..2_048).map(timer).collect();
        for (min, max) in MEASURED_MS[0].into_iter().zip(MEASURED_MS[1]) {
            let due = timers.iter_mut().map(|timer| timer.advance().as_nanos() / 1_000_000);
            let (first, last) = due.fold((u64::MAX, 0), |(a, b), ms| (a.min(ms), b.max(ms)));
            // Forty samples miss the extremes, and the measurement has some lag.
            let slack = (max - min) / 10 + 5;
            assert!(first.abs_diff(min) <= slack, "{first} ms for {min}");
            assert!(last.abs_diff(max) <= slack, "{last} ms for {max}");
        }
    }
}
