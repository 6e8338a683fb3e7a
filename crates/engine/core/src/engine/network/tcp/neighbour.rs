//! Detection of unreachable hosts on the same segment, following Linux `net/core/neighbour.c`.
//!
//! An ARP entry stays reachable for 15 to 45 s after the last response (`base_reachable_time`).
//! Later traffic, including a retransmission, triggers three probes after 5 s. If they fail, or if
//! there is no entry, the next SYN resolves the address, and its socket gets "host unreachable".
//! See `testbed/findings/neighbour_states.py`.

use super::{end_of, split};
use crate::engine::core::Core;
use crate::engine::id::{HostId, ProcessId};
use crate::engine::queue::event::Event;
use crate::engine::random::rng::{CounterRng, Purpose, below, entity};
use crate::engine::time::{SimDuration, SimTime};

const REACHABLE: Purpose = Purpose::named("engine/neighbour-reachable");
const REACHABLE_MIN: SimDuration = SimDuration::from_secs(15);
const REACHABLE_SPREAD: SimDuration = SimDuration::from_secs(30);
/// `delay_first_probe_time` and three probes, a second apart.
const PROBE_DURATION: SimDuration = SimDuration::from_secs(8);

/// One host's ARP entry for another. Used only on links with `unreachable_after`.
#[derive(Clone, Copy, Default)]
pub(crate) struct Neighbour {
    /// The last response, or `None` if the address was never resolved.
    confirmed_at: Option<SimTime>,
    /// When the probes time out, once traffic has triggered them.
    failed_at: Option<SimTime>,
    /// When the current ARP request times out.
    resolve_deadline: SimTime,
}

impl Neighbour {
    fn confirm(&mut self, at: SimTime) {
        if self.confirmed_at < Some(at) {
            *self = Neighbour { confirmed_at: Some(at), ..Neighbour::default() };
        }
    }

    /// Handles a packet that was sent at `at`, when the entry was stale.
    fn probe(&mut self, at: SimTime) {
        self.failed_at = Some(self.failed_at.unwrap_or(SimTime::NEVER).min(at + PROBE_DURATION));
    }

    fn is_unresolved(&self, now: SimTime) -> bool {
        self.confirmed_at.is_none() || self.failed_at.is_some_and(|at| at <= now)
    }
}

impl Core {
    /// Advances the ARP entry after a lost SYN, and schedules `Unreachable` if resolution will
    /// fail.
    pub(super) fn probe_neighbour(&mut self, slot: usize) {
        let [client, server] = self.conns[slot].processes;
        let Some(timeout) = self.resolve_timeout(slot) else { return };
        if self.has_path(slot) {
            return; // the server's backlog is full
        }
        let [from, to] = [client, server].map(|end| self.processes[end.index()].host);
        // the director sends the ARP request
        let from = self.director_of(slot).unwrap_or(from);
        let (mut entry, now) = (self.current_neighbour(from, to), self.now);
        if self.stale_from(from, to, &entry) <= now {
            entry.probe(now);
        }
        if entry.is_unresolved(now) {
            if entry.resolve_deadline <= now {
                entry.resolve_deadline = now + timeout;
            }
            self.conns[slot].pending += 1;
            self.schedule(entry.resolve_deadline, Event::Unreachable { slot: slot as u32 });
        }
        self.neighbours.insert((from, to), entry);
    }

    fn resolve_timeout(&self, slot: usize) -> Option<SimDuration> {
        self.net.link(self.conns[slot].streams[0].link).unreachable_after
    }

    /// Gives a process's host an entry for a peer's host that dates from before the run.
    pub(crate) fn add_neighbour(&mut self, process: ProcessId, peer: ProcessId) {
        let [by, of] = [process, peer].map(|id| self.processes[id.index()].host);
        self.neighbours.entry((by, of)).or_default().confirm(SimTime::START);
    }

    /// Records that a connection's hosts exchanged packets at `at`.
    pub(super) fn confirm_neighbours(&mut self, slot: usize, at: SimTime) {
        if self.resolve_timeout(slot).is_some() {
            let [client, server] = self.path_of(slot, 0);
            for pair in [(client, server), (server, client)] {
                self.neighbours.entry(pair).or_default().confirm(at);
            }
        }
    }

    /// Records the effect of a stalled stream's retransmissions before the stream is dropped.
    pub(super) fn record_retransmissions(&mut self, slot: usize, side: usize) {
        if self.resolve_timeout(slot).is_some() && self.stalled.contains(&end_of(slot, side)) {
            let [from, to] = self.path_of(slot, side);
            let entry = self.current_neighbour(from, to);
            self.neighbours.insert((from, to), entry);
        }
    }

    /// Returns the stored entry, updated with the traffic of current connections. Retransmissions
    /// into a broken path are not events, so their times are computed here.
    fn current_neighbour(&self, by: HostId, of: HostId) -> Neighbour {
        let mut entry = self.neighbours.get(&(by, of)).copied().unwrap_or_default();
        for (slot, connection) in self.conns.iter().enumerate() {
            let is_between = [[by, of], [of, by]].contains(&self.path_of(slot, 0));
            if is_between && connection.established && !connection.freed {
                entry.confirm(connection.last_arrival());
            }
        }
        let stale_from = self.stale_from(by, of, &entry);
        let stalled = self.stalled.iter().copied().map(split);
        for (slot, side) in stalled.filter(|(slot, side)| self.path_of(*slot, *side) == [by, of]) {
            let Some(waiting) = &self.conns[slot].streams[side].waiting else { continue };
            let sent = match stale_from <= waiting.since {
                true => waiting.since,
                false => self.backoff((slot, side), waiting.since).first_from(stale_from),
            };
            if sent <= self.now {
                entry.probe(sent);
            }
        }
        entry
    }

    fn stale_from(&self, by: HostId, of: HostId, entry: &Neighbour) -> SimTime {
        entry.confirmed_at.map_or(SimTime::START, |at| at + self.reachable_time(by, of, at))
    }

    /// Samples how long an ARP entry stays reachable.
    pub(super) fn reachable_time(
        &self,
        by: HostId,
        of: HostId,
        confirmed_at: SimTime,
    ) -> SimDuration {
        let [by, of] = [by, of].map(|host| &self.hosts[host.index()].name);
        let rng = CounterRng::of(self.address(&format!("host:{by}")), REACHABLE, entity(of));
        let word = rng.at(confirmed_at.as_nanos()).first();
        REACHABLE_MIN + SimDuration::from_nanos(below(word, REACHABLE_SPREAD.as_nanos()))
    }
}
