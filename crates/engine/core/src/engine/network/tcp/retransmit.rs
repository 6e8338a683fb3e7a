//! Stalled streams: queueing while a path is down, retransmission after it heals, and timeout.
//!
//! Follows Linux with `tcp_retries2` = 15. See also `testbed/findings/closed_socket.py`.

use super::{end_of, split};
use crate::engine::core::Core;
use crate::engine::id::HostId;
use crate::engine::process::{ConnEvent, Slot};
use crate::engine::queue::event::{Event, Segment, SegmentKind};
use crate::engine::time::{SimDuration, SimTime};
use crate::mutation;

/// `tcp_retries2` = 15: the hypothetical 924.6 s of ip-sysctl. It takes effect at the next RTO.
const GIVE_UP_AFTER: SimDuration = SimDuration::from_millis(924_600);
/// `tcp_orphan_retries` = 0, which means 8. A closed socket last retransmits after 54 s and is
/// dropped at the next RTO.
const ORPHAN_TIMEOUT: SimDuration = SimDuration::from_secs(102);

impl Core {
    /// Queues an undeliverable segment for retransmission in sequence order.
    pub(super) fn stall(&mut self, slot: usize, from: usize, segment: Segment) {
        if self.conns[slot].streams[from].sender_lost {
            if segment.kind == SegmentKind::Data {
                self.conns[slot].streams[from].abandon(&segment);
                let interface = self.conns[slot].interface;
                self.slabs.discard(Slot { interface, index: segment.index });
            }
            return self.free_if_done(slot);
        }
        if self.reset_by_director((slot, from), segment) {
            return;
        }
        let established = self.conns[slot].established;
        let now = self.now;
        let waiting = self.conns[slot].streams[from].waiting();
        let after = waiting.stalled.partition_point(|other| other.sequence <= segment.sequence);
        waiting.stalled.insert(after, segment);
        let first = waiting.stalled.len() == 1 && established;
        if first {
            waiting.since = now;
        }
        if segment.kind == SegmentKind::Data {
            self.buffer(slot, from, segment.index);
        }
        if first {
            let end = end_of(slot, from);
            self.schedule_stall_timeout(slot, from);
            self.stalled.push(end);
            self.plan_retransmission(end);
        }
    }

    /// Sets the timeout of a stream that has stalled or has since been closed. Data for a frozen
    /// host waits at its hypervisor, so closing does not shorten it.
    pub(super) fn schedule_stall_timeout(&mut self, slot: usize, side: usize) {
        let is_peer_frozen = self.net.hosts[self.path_of(slot, side)[1].index()].frozen;
        let waiting = self.conns[slot].streams[side].waiting();
        let (since, planned) = (waiting.since, waiting.give_up.take());
        let at = match self.conns[slot].open[side] || is_peer_frozen {
            true => self.backoff((slot, side), since).first_from(since + GIVE_UP_AFTER),
            false => since + ORPHAN_TIMEOUT,
        };
        if planned.is_none_or(|handle| !self.list.cancel(handle)) {
            self.conns[slot].pending += 1;
        }
        let handle = self.schedule(at.max(self.now), Event::GiveUp { end: end_of(slot, side) });
        self.conns[slot].streams[side].waiting().give_up = Some(handle);
    }

    /// Drops the unsent data of a host's closed sockets on power loss.
    pub(crate) fn forget_unsent(&mut self, host: HostId) {
        for (slot, side) in self.stalled.clone().into_iter().map(split) {
            if self.path_of(slot, side)[0] == host {
                self.drop_stalled(slot, side);
                self.on_silent_close(slot, side);
                self.free_if_done(slot);
            }
        }
    }

    /// After a heal: every stalled stream whose path is open again is sent at its next RTO.
    pub(crate) fn path_changed(&mut self) {
        for index in 0..self.stalled.len() {
            self.plan_retransmission(self.stalled[index]);
        }
    }

    /// Delivers stalled data as soon as a VM resumes: the hypervisor has queued its incoming
    /// packets (a tap holds hundreds), and its own timers are overdue.
    pub(crate) fn on_thaw(&mut self, host: HostId) {
        for index in 0..self.stalled.len() {
            let end = self.stalled[index];
            let (slot, side) = split(end);
            let connection = &self.conns[slot];
            let [from, to] = connection.processes;
            let Some(waiting) = &connection.streams[side].waiting else { continue };
            let idle = waiting.retransmit.is_none() && !waiting.stalled.is_empty();
            let touched = [from, to].iter().any(|end| self.processes[end.index()].host == host);
            if idle && touched && self.has_path(slot) {
                self.retransmit_at(self.now, end);
            }
        }
        self.syns_arrive_at(host);
    }

    fn retransmit_at(&mut self, at: SimTime, end: u32) {
        let (slot, side) = split(end);
        let handle = self.schedule(at, Event::Retransmit { end });
        self.conns[slot].pending += 1;
        self.conns[slot].streams[side].waiting().retransmit = Some(handle);
    }

    fn plan_retransmission(&mut self, end: u32) {
        let (slot, side) = split(end);
        let Some(waiting) = &self.conns[slot].streams[side].waiting else { return };
        let since = waiting.since;
        let idle = waiting.retransmit.is_none() && !waiting.stalled.is_empty();
        if !idle || !self.has_path(slot) {
            return;
        }
        let at = self.backoff((slot, side), since).first_from(self.now);
        if at < since + GIVE_UP_AFTER {
            self.retransmit_at(at, end);
        }
    }

    pub(crate) fn on_retransmit(&mut self, end: u32) {
        let (slot, side) = split(end);
        self.conns[slot].pending -= 1;
        self.conns[slot].streams[side].waiting().retransmit = None;
        let last_arrival = self.conns[slot].streams[side].last_arrival;
        if self.now < last_arrival {
            // Newer segments are still in flight. Let them join the queue, to preserve order.
            return self.retransmit_at(last_arrival, end);
        }
        if self.has_path(slot) {
            self.flush_stalled(slot, side);
        }
        self.free_if_done(slot);
    }

    pub(super) fn flush_stalled(&mut self, slot: usize, side: usize) {
        self.unstall(slot, side);
        let waiting = self.conns[slot].streams[side].take_stalled();
        for segment in waiting {
            if segment.kind == SegmentKind::Data {
                self.unbuffer(slot, side, segment.index);
            }
            let stream = &mut self.conns[slot].streams[side];
            let latency = stream.latency(self.net.link(stream.link));
            let segment = Segment { sequence: stream.sent, ..segment };
            self.transmit_slow((slot, side), segment, latency);
        }
        self.conns[slot].streams[side].release_if_idle();
    }

    /// Cancels a stalled stream's timers. The caller handles its queued segments.
    fn unstall(&mut self, slot: usize, side: usize) {
        let end = end_of(slot, side);
        self.stalled.retain(|stalled| *stalled != end);
        let Some(waiting) = &mut self.conns[slot].streams[side].waiting else { return };
        for handle in [waiting.retransmit.take(), waiting.give_up.take()].into_iter().flatten() {
            if self.list.cancel(handle) {
                self.conns[slot].pending -= 1;
            }
        }
    }

    pub(crate) fn on_give_up(&mut self, end: u32) {
        let (slot, side) = split(end);
        self.conns[slot].pending -= 1;
        self.conns[slot].streams[side].waiting().give_up = None;
        self.drop_stalled(slot, side);
        self.on_silent_close(slot, side);
        if mutation!(
            "engine/no-tcp-timeout",
            std::mem::replace(&mut self.conns[slot].open[side], false),
            false
        ) {
            self.notify_end(slot, side, ConnEvent::TimedOut);
        }
        self.free_if_done(slot);
    }

    pub(super) fn drop_stalled(&mut self, slot: usize, side: usize) {
        self.record_retransmissions(slot, side);
        self.unstall(slot, side);
        let interface = self.conns[slot].interface;
        let waiting = self.conns[slot].streams[side].take_stalled();
        for segment in waiting {
            if segment.kind == SegmentKind::Data {
                self.conns[slot].streams[side].abandon(&segment);
                self.slabs.discard(Slot { interface, index: segment.index });
            }
        }
    }
}
