//! Retransmission: what cannot arrive waits, and is sent again when the path is open.
//!
//! Here: stalled streams, the backed-off retransmission after a heal, a thaw, giving up.
//! Never here: connecting, closing, what is delivered in order (`tcp`); when it is due (`timer`).
//! Modelled on: Linux TCP: `tcp_retries2` 15; `docs/findings/closed_socket.py`.

use super::{end_of, split};
use crate::engine::core::Core;
use crate::engine::event::{Event, Kind, Segment};
use crate::engine::id::HostId;
use crate::engine::process::{ConnEvent, Slot};
use crate::engine::time::{SimDuration, SimTime};
use crate::mutation;

/// `tcp_retries2` 15: the hypothetical 924.6 s of ip-sysctl. The next time-out sees it.
const GIVE_UP_AFTER: SimDuration = SimDuration::from_millis(924_600);
/// `tcp_orphan_retries` 0, which means 8: a closed socket sends for the last time after 54 s, and
/// is gone when the next time would come.
const FORGOTTEN_AFTER: SimDuration = SimDuration::from_secs(102);

impl Core {
    /// What cannot arrive waits for TCP to send it again, in order.
    pub(super) fn stall(&mut self, slot: usize, from: usize, segment: Segment) {
        if self.conns[slot].streams[from].gone {
            if segment.kind == Kind::Data {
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
        if segment.kind == Kind::Data {
            self.buffer(slot, from, segment.index);
        }
        if first {
            let end = end_of(slot, from);
            self.plan_giving_up(slot, from);
            self.stalled.push(end);
            self.plan_retransmission(end);
        }
    }

    /// A stream has stalled, or its socket has been closed since. What a frozen machine was sent
    /// waits at its hypervisor, whatever becomes of the socket.
    pub(super) fn plan_giving_up(&mut self, slot: usize, side: usize) {
        let is_kept = self.net.hosts[self.path_of(slot, side)[1].index()].frozen;
        let waiting = self.conns[slot].streams[side].waiting();
        let (since, planned) = (waiting.since, waiting.give_up.take());
        let at = match self.conns[slot].open[side] || is_kept {
            true => self.backoff((slot, side), since).first_from(since + GIVE_UP_AFTER),
            false => since + FORGOTTEN_AFTER,
        };
        if planned.is_none_or(|handle| !self.list.cancel(handle)) {
            self.conns[slot].pending += 1;
        }
        let handle = self.schedule(at.max(self.now), Event::GiveUp { end: end_of(slot, side) });
        self.conns[slot].streams[side].waiting().give_up = Some(handle);
    }

    /// A host has lost its power, and with it what its closed sockets had still to send.
    pub(in crate::engine) fn forget_unsent(&mut self, host: HostId) {
        for (slot, side) in self.stalled.clone().into_iter().map(split) {
            if self.path_of(slot, side)[0] == host {
                self.drop_stalled(slot, side);
                self.left_unheard(slot, side);
                self.free_if_done(slot);
            }
        }
    }

    /// After a heal: every stalled stream whose path is open again is sent at its next RTO.
    pub(in crate::engine) fn path_changed(&mut self) {
        for index in 0..self.stalled.len() {
            self.plan_retransmission(self.stalled[index]);
        }
    }

    /// A virtual machine goes on: its hypervisor kept what came for it (a tap holds hundreds of
    /// packets), and its own kernel's timers are overdue. What is stalled arrives now.
    pub(in crate::engine) fn thawed(&mut self, host: HostId) {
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

    pub(in crate::engine) fn on_retransmit(&mut self, end: u32) {
        let (slot, side) = split(end);
        self.conns[slot].pending -= 1;
        self.conns[slot].streams[side].waiting().retransmit = None;
        let last_arrival = self.conns[slot].streams[side].last_arrival;
        if self.now < last_arrival {
            // What is still under way is younger: it waits with the rest, and all go in order.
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
            if segment.kind == Kind::Data {
                self.unbuffer(slot, side, segment.index);
            }
            let stream = &mut self.conns[slot].streams[side];
            let latency = stream.latency(self.net.link(stream.link));
            let segment = Segment { sequence: stream.sent, ..segment };
            self.transmit_through((slot, side), segment, latency);
        }
        self.conns[slot].streams[side].tidy();
    }

    /// Forgets the timers of a stalled stream; what was stalled stays with the caller.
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

    pub(in crate::engine) fn on_give_up(&mut self, end: u32) {
        let (slot, side) = split(end);
        self.conns[slot].pending -= 1;
        self.conns[slot].streams[side].waiting().give_up = None;
        self.drop_stalled(slot, side);
        self.left_unheard(slot, side);
        if mutation!(
            "engine/no-tcp-timeout",
            std::mem::replace(&mut self.conns[slot].open[side], false),
            false
        ) {
            self.tell_end(slot, side, ConnEvent::TimedOut);
        }
        self.free_if_done(slot);
    }

    pub(super) fn drop_stalled(&mut self, slot: usize, side: usize) {
        self.unstall(slot, side);
        let interface = self.conns[slot].interface;
        let waiting = self.conns[slot].streams[side].take_stalled();
        for segment in waiting {
            if segment.kind == Kind::Data {
                self.slabs.discard(Slot { interface, index: segment.index });
            }
        }
    }
}
