//! Transmission and in-order delivery of TCP segments. As in Linux, data for a closed socket causes
//! a reset.

use super::{Connection, end_of, other, split};
use crate::engine::core::Core;
use crate::engine::id::{EventId, ProcessId};
use crate::engine::network::intercept::MessageFault;
use crate::engine::process::{Conn, ConnEvent, Input, Slot};
use crate::engine::queue::event::{Event, Segment, SegmentKind};
use crate::engine::time::{SimDuration, SimTime};
use crate::mutation;

impl Core {
    /// Fast path of `on_segment` for data on a healthy connection.
    #[inline(always)]
    pub(crate) fn try_deliver_fast(
        &mut self,
        end: u32,
        index: u32,
    ) -> Option<(ProcessId, Input, u32)> {
        let (slot, side) = split(end);
        if self.net.disturbances != 0 && !self.is_unaffected(slot) {
            return None;
        }
        let connection = &mut self.conns[slot];
        let stream = &connection.streams[other(side)];
        // A director blocks only the client's stream, but that also carries the ACKs for the
        // server's.
        let is_stale = stream.stale_address || connection.streams[0].stale_address;
        if is_stale || stream.may_wait || !connection.open[side] {
            return None;
        }
        connection.pending -= 1;
        let Connection { ref processes, generation, interface, .. } = *connection;
        let message = ConnEvent::Message(Slot { interface, index });
        let input = Input::Connection(Conn { end, generation }, message);
        Some((processes[side], input, processes[other(side)].0))
    }

    /// Sends a message that waited for the event `gate`. Inlines the common case of `transmit`.
    #[inline(never)]
    pub(crate) fn send(&mut self, conn: Conn, message: Slot, bytes: u32, gate: EventId) {
        self.send_in_place(conn, message, bytes, gate);
    }

    /// Like `send` without a gate, so that all arguments fit in registers.
    #[inline(never)]
    pub(crate) fn send_ungated(&mut self, conn: Conn, message: Slot, bytes: u32) {
        self.send_in_place(conn, message, bytes, EventId(0));
    }

    #[inline(always)]
    fn send_in_place(&mut self, conn: Conn, message: Slot, bytes: u32, gate: EventId) {
        if !self.can_send_fast(conn, message) {
            std::hint::cold_path();
            return self.send_slow(conn, message, gate);
        }
        let (slot, from) = split(conn.end);
        let gate = gate.max(self.resolved_by(slot)).0 as u32; // EVENTS_PER_RUN_MAX fits
        let link = self.conns[slot].streams[from].link;
        if self.net.link(link).bandwidth_bytes_s != 0 || self.net.disturbances != 0 {
            return self.depart_queued(conn.end, message.index, gate, bytes);
        }
        self.depart_at(conn.end, message.index, gate, self.now);
    }

    /// Sends over a link that is bandwidth-limited or may be affected by a fault.
    #[inline(never)]
    fn depart_queued(&mut self, end: u32, index: u32, gate: u32, bytes: u32) {
        let (slot, from) = split(end);
        if self.net.disturbances != 0 && !self.is_unaffected(slot) {
            return self.transmit((slot, from), SegmentKind::Data, index, EventId(gate.into()));
        }
        let is_limited = self.net.link(self.conns[slot].streams[from].link).bandwidth_bytes_s != 0;
        let departure =
            if is_limited { self.queue_for_link((slot, from), bytes.into()) } else { self.now };
        self.depart_at(end, index, gate, departure);
    }

    #[inline(always)]
    fn depart_at(&mut self, end: u32, index: u32, gate: u32, departure: SimTime) {
        let (slot, from) = split(end);
        let connection = &mut self.conns[slot];
        let link = self.net.link(connection.streams[from].link);
        let at = connection.depart(from, departure + connection.streams[from].next_latency());
        let stream = &mut connection.streams[from];
        stream.advance_sequence(link);
        let sequence = stream.sent;
        let segment = || Segment { gate, index, sequence, kind: SegmentKind::Data };
        self.schedule_in_place(at, || Event::Segment { end: end ^ 1, segment: segment() });
    }

    /// Whether the connection is ready and messages are not being observed.
    #[inline(always)]
    fn can_send_fast(&self, conn: Conn, message: Slot) -> bool {
        let (slot, side) = (conn.slot(), conn.side());
        let Some(connection) = self.conns.get(slot) else { return false };
        connection.generation == conn.generation
            && connection.open[side]
            && connection.interface == message.interface
            && connection.established
            && connection.streams[side].is_ready()
            && !self.watches_messages
    }

    /// Recomputes `watches_messages`.
    pub(crate) fn refresh_watches_messages(&mut self) {
        self.watches_messages = self.message_counts.is_some()
            || self.message_trace.is_some()
            || !self.interceptions.is_empty();
    }

    /// Slow path of `send`, including counting, tracing and interception.
    #[inline(never)]
    fn send_slow(&mut self, conn: Conn, message: Slot, gate: EventId) {
        let (slot, side) = (conn.slot(), conn.side());
        let live = self
            .conns
            .get(slot)
            .filter(|connection| connection.generation == conn.generation && connection.open[side]);
        let Some(connection) = live else { return self.slabs.discard(message) };
        assert!(
            connection.interface == message.interface,
            "the message does not belong to the connection's interface"
        );
        let pair = (self.process_at(conn.end), self.process_at(conn.peer().end));
        self.observe_message(conn, pair, message);
        let (sent, report) = ((message, &self.slabs), (self.now, &mut self.hits));
        if !self.interceptions.is_empty()
            && let Some(fault) = self.interceptions.catch((conn, pair), sent, report)
        {
            return self.apply_message_fault(fault, conn, (message, gate));
        }
        self.transmit(
            (slot, side),
            SegmentKind::Data,
            message.index,
            gate.max(self.resolved_by(slot)),
        );
    }

    /// The connection must exist.
    pub(crate) fn mean_round_trip(&self, conn: Conn) -> SimDuration {
        self.round_trip(conn.slot())
    }

    /// Delays the message sent at `at` by `trips` mean round trips.
    pub(crate) fn add_round_trips(&mut self, conn: Conn, trips: u16, at: SimTime) {
        let (slot, side) = (conn.slot(), conn.side());
        if self.conns.get(slot).is_some_and(|found| found.generation == conn.generation) {
            let delay = self.round_trip(slot).times(trips.into()) + self.one_way(slot, side);
            let stream = &mut self.conns[slot].streams[side];
            stream.last_arrival = stream.last_arrival.max(at + delay);
        }
    }

    fn apply_message_fault(
        &mut self,
        fault: MessageFault,
        conn: Conn,
        (message, gate): (Slot, EventId),
    ) {
        let (slot, side) = (conn.slot(), conn.side());
        match fault {
            MessageFault::Late(by) => {
                let stream = &mut self.conns[slot].streams[side];
                stream.last_arrival = stream.last_arrival.max(self.now + by);
                self.pinging.hold_until(self.now + by);
                self.transmit((slot, side), SegmentKind::Data, message.index, gate);
            }
            MessageFault::Reset => {
                self.slabs.discard(message);
                for from in [side, other(side)] {
                    self.transmit((slot, from), SegmentKind::Reset, u32::MAX, EventId(0));
                }
            }
        }
    }

    /// Counts and traces a message, if enabled.
    fn observe_message(&mut self, conn: Conn, pair: (ProcessId, ProcessId), message: Slot) {
        if let Some(counts) = &mut self.message_counts {
            let (kind, bytes) = (self.slabs.kind(message), self.slabs.bytes(message));
            counts.count(conn, pair, (self.slabs.resolve(message).interface, kind), bytes);
        }
        if self.message_trace.is_some() {
            self.trace_message(pair, message);
        }
    }

    /// Sends a segment from one end of a connection.
    pub(super) fn transmit(
        &mut self,
        end: (usize, usize),
        kind: SegmentKind,
        index: u32,
        gate: EventId,
    ) {
        let (slot, from) = end;
        let connection = &mut self.conns[slot];
        let stream = &mut connection.streams[from];
        let link = self.net.link(stream.link);
        let latency = stream.latency(link);
        let gate = gate.0 as u32; // EVENTS_PER_RUN_MAX fits
        let sequence = stream.sent;
        let segment = || Segment { gate, index, sequence, kind };
        let is_limited = link.bandwidth_bytes_s != 0;
        let flows =
            stream.waiting.is_none() && (connection.established || kind != SegmentKind::Data);
        if !flows || self.net.disturbances != 0 && !self.is_unaffected(slot) {
            return self.transmit_slow(end, segment(), latency);
        }
        let queues = is_limited && kind == SegmentKind::Data;
        let message = Slot { interface: self.conns[slot].interface, index };
        let departure = if queues {
            self.queue_for_link(end, self.slabs.bytes(message).into())
        } else {
            self.now
        };
        let at = self.conns[slot].depart(from, departure + latency);
        let end = end_of(slot, other(from));
        self.schedule(at, Event::Segment { end, segment: segment() });
    }

    /// Slow path of `transmit`, which handles stalls and impairments.
    #[inline(never)]
    pub(super) fn transmit_slow(
        &mut self,
        end: (usize, usize),
        segment: Segment,
        latency: SimDuration,
    ) {
        let (slot, from) = end;
        let Connection { streams, established, .. } = &self.conns[slot];
        let early = segment.kind == SegmentKind::Data && !established;
        let stalls = early || streams[from].stale_address || streams[from].is_stalled();
        if stalls || !self.can_deliver(slot, from) {
            return self.stall(slot, from, segment);
        }
        let at = self.departure(end, &segment) + latency + self.impairment_delay(end, segment);
        let at = self.conns[slot].depart(from, at);
        self.schedule(at, Event::Segment { end: end_of(slot, other(from)), segment });
    }

    /// Returns when a message finishes transmission on an unimpaired link.
    #[inline(always)]
    fn queue_for_link(&mut self, (slot, from): (usize, usize), bytes: u64) -> SimTime {
        let Connection { streams, processes, .. } = &self.conns[slot];
        self.serialize(streams[from].link, [processes[from], processes[other(from)]], bytes)
    }

    /// Returns when any segment finishes transmission, including impairments.
    #[inline(never)]
    fn departure(&mut self, end: (usize, usize), segment: &Segment) -> SimTime {
        let (slot, from) = end;
        let Connection { interface, streams, .. } = &self.conns[slot];
        let link = streams[from].link;
        let is_limited = self.net.link(link).bandwidth_bytes_s != 0;
        let is_free = !is_limited && self.net.impaired.is_empty();
        if segment.kind != SegmentKind::Data || is_free {
            return self.now;
        }
        let message = Slot { interface: *interface, index: segment.index };
        let bytes = u64::from(self.slabs.bytes(message)) * self.copies(end, segment);
        let on_wire = if is_limited { self.queue_for_link(end, bytes) } else { self.now };
        self.throttle(self.path_of(slot, from), bytes, on_wire)
    }

    /// Delivers a segment to `end`, unless the path broke while it was in flight. Returns the
    /// receiver, the input and the sender.
    #[inline(always)]
    pub(crate) fn on_segment(
        &mut self,
        end: u32,
        segment: Segment,
    ) -> Option<(ProcessId, Input, u32)> {
        let (slot, side) = split(end);
        self.conns[slot].pending -= 1;
        if segment.kind == SegmentKind::Probe && !self.probe_arrives(slot, other(side), segment) {
            return None;
        }
        let connection = &self.conns[slot];
        let Connection { processes, streams, generation, interface, .. } = connection;
        let (process, peer) = (processes[side], processes[other(side)]);
        let stream = &streams[other(side)];
        if stream.stale_address || stream.is_stalled() || !self.can_deliver(slot, other(side)) {
            if segment.kind == SegmentKind::Refused {
                self.retry_syn(slot, 0); // refusals are not retransmitted
            } else {
                self.stall(slot, other(side), segment);
            }
            return None;
        }
        let (conn, interface) = (Conn { end, generation: *generation }, *interface);
        if connection.open[side]
            && mutation!("engine/deliver-beyond-gap", stream.is_beyond_gap(&segment), false)
        {
            if segment.kind == SegmentKind::Data {
                self.slabs.discard(Slot { interface, index: segment.index });
            }
            return None;
        }
        let is_read = segment.kind == SegmentKind::Data && connection.open[side];
        if segment.kind == SegmentKind::Data
            && mutation!("engine/send-without-acks", !self.has_path(slot), false)
        {
            self.on_ack_lost(slot, other(side), segment.sequence);
        }
        let event = if is_read {
            ConnEvent::Message(Slot { interface, index: segment.index })
        } else {
            self.on_rare_segment((slot, side), segment)?
        };
        Some((process, Input::Connection(conn, event), peer.0))
    }

    /// Handles control segments and data for closed sockets.
    #[cold]
    fn on_rare_segment(
        &mut self,
        (slot, side): (usize, usize),
        segment: Segment,
    ) -> Option<ConnEvent> {
        let Connection { open, processes, interface, port, .. } = self.conns[slot];
        if !open[side] {
            if segment.kind == SegmentKind::Data {
                self.slabs.discard(Slot { interface, index: segment.index });
                // `TCPAbortOnData`: unsent data is dropped and the reset goes out immediately.
                if self.conns[slot].streams[side].is_stalled() {
                    self.drop_stalled(slot, side);
                }
            }
            let needs_reset = matches!(
                segment.kind,
                SegmentKind::Data | SegmentKind::Connected | SegmentKind::Probe
            );
            if needs_reset && open[other(side)] {
                self.transmit((slot, side), SegmentKind::Reset, u32::MAX, EventId(0));
            }
            self.free_if_done(slot);
            return None;
        }
        if segment.kind == SegmentKind::Accepted && self.listener(processes[side], port).is_none() {
            // The listening port was closed during the handshake.
            self.conns[slot].open[side] = false;
            self.transmit((slot, side), SegmentKind::Reset, u32::MAX, EventId(0));
            return None;
        }
        let event = match segment.kind {
            SegmentKind::Data => ConnEvent::Message(Slot { interface, index: segment.index }),
            SegmentKind::Connected => ConnEvent::Connected,
            SegmentKind::Accepted => ConnEvent::Accepted { port, from: processes[other(side)] },
            SegmentKind::Fin => ConnEvent::Closed,
            SegmentKind::Reset => ConnEvent::Reset,
            SegmentKind::Refused => ConnEvent::Refused,
            SegmentKind::Probe => return None,
        };
        if matches!(segment.kind, SegmentKind::Fin | SegmentKind::Reset | SegmentKind::Refused) {
            self.conns[slot].open[side] = false;
            self.drop_stalled(slot, side);
        } else if segment.kind == SegmentKind::Connected {
            self.flush_early(slot, segment.gate);
        }
        self.free_if_done(slot);
        Some(event)
    }
}
