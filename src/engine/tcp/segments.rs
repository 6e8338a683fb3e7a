//! Segments: the way of one from its sender to the other end.
//!
//! Here: when it leaves and arrives, and what it is to whoever reads it.
//! Never here: how connections begin and end (`tcp`), what waits for a path (`retransmit`).
//! Modelled on: Linux TCP: ordered delivery, a reset for what nobody will read.

use super::{Connection, end_of, other, split};
use crate::engine::core::Core;
use crate::engine::event::{Event, Kind, Segment};
use crate::engine::id::{EventId, ProcessId};
use crate::engine::intercept::Mishap;
use crate::engine::process::{Conn, ConnEvent, Input, Slot};
use crate::engine::time::{SimDuration, SimTime};
use crate::mutation;

impl Core {
    /// [`Core::on_segment`] for a message, if nothing is in its way.
    #[inline(always)]
    pub(in crate::engine) fn read_at_once(
        &mut self,
        end: u32,
        index: u32,
    ) -> Option<(ProcessId, Input, u32)> {
        let (slot, side) = split(end);
        if self.net.disturbances != 0 && !self.is_spared(slot) {
            return None;
        }
        let connection = &mut self.conns[slot];
        let stream = &connection.streams[other(side)];
        // A director bars only the client's stream, and with it the acknowledgements of the other.
        let is_stray = stream.stray || connection.streams[0].stray;
        if is_stray || stream.may_wait || !connection.open[side] {
            return None;
        }
        connection.pending -= 1;
        let Connection { ref processes, generation, interface, .. } = *connection;
        let message = ConnEvent::Message(Slot { interface, index });
        let input = Input::Connection(Conn { end, generation }, message);
        Some((processes[side], input, processes[other(side)].0))
    }

    /// Sends a message of so many bytes, which waited for the event `gate`. What
    /// [`Core::transmit`] comes to for most is done here.
    #[inline(never)]
    pub(in crate::engine) fn send(&mut self, conn: Conn, message: Slot, bytes: u32, gate: EventId) {
        self.send_in_place(conn, message, bytes, gate);
    }

    /// The same without a gate: all that it takes fits into registers.
    #[inline(never)]
    pub(in crate::engine) fn send_ungated(&mut self, conn: Conn, message: Slot, bytes: u32) {
        self.send_in_place(conn, message, bytes, EventId(0));
    }

    #[inline(always)]
    fn send_in_place(&mut self, conn: Conn, message: Slot, bytes: u32, gate: EventId) {
        if !self.is_plain(conn, message) {
            std::hint::cold_path();
            return self.send_anyhow(conn, message, gate);
        }
        let (slot, from) = split(conn.end);
        let gate = gate.max(self.led_by(slot)).0 as u32; // EVENTS_PER_RUN_MAX fits
        let link = self.conns[slot].streams[from].link;
        if self.net.link(link).bandwidth_bytes_s != 0 || self.net.disturbances != 0 {
            return self.leave_in_turn(conn.end, message.index, gate, bytes);
        }
        self.leave(conn.end, message.index, gate, self.now);
    }

    /// Behind what else is on its wire, and past faults if there are any.
    #[inline(never)]
    fn leave_in_turn(&mut self, end: u32, index: u32, gate: u32, bytes: u32) {
        let (slot, from) = split(end);
        if self.net.disturbances != 0 && !self.is_spared(slot) {
            return self.transmit((slot, from), Kind::Data, index, EventId(gate.into()));
        }
        let is_limited = self.net.link(self.conns[slot].streams[from].link).bandwidth_bytes_s != 0;
        let left =
            if is_limited { self.queue_for_wire((slot, from), bytes.into()) } else { self.now };
        self.leave(end, index, gate, left);
    }

    #[inline(always)]
    fn leave(&mut self, end: u32, index: u32, gate: u32, left: SimTime) {
        let (slot, from) = split(end);
        let connection = &mut self.conns[slot];
        let link = self.net.link(connection.streams[from].link);
        let at = connection.depart(from, left + connection.streams[from].next());
        let stream = &mut connection.streams[from];
        stream.number(link);
        let sequence = stream.sent;
        let segment = || Segment { gate, index, sequence, kind: Kind::Data };
        self.schedule_in_place(at, || Event::Segment { end: end ^ 1, segment: segment() });
    }

    /// Whether nobody watches a message, and its connection is ready for it.
    #[inline(always)]
    fn is_plain(&self, conn: Conn, message: Slot) -> bool {
        let (slot, side) = (conn.slot(), conn.side());
        let Some(connection) = self.conns.get(slot) else { return false };
        connection.generation == conn.generation
            && connection.open[side]
            && connection.interface == message.interface
            && connection.established
            && connection.streams[side].is_ready()
            && !self.watches_messages
    }

    /// Sets the flag anew, when somebody begins or ceases to watch messages.
    pub(in crate::engine) fn refresh_watches_messages(&mut self) {
        self.watches_messages =
            self.census.is_some() || self.letters.is_some() || !self.interceptions.is_empty();
    }

    /// Also where somebody counts messages or lies in wait for one.
    #[inline(never)]
    fn send_anyhow(&mut self, conn: Conn, message: Slot, gate: EventId) {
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
        self.register(conn, pair, message);
        let (what, tell) = ((message, &self.slabs), (self.now, &mut self.hits));
        if !self.interceptions.is_empty()
            && let Some(mishap) = self.interceptions.catch((conn, pair), what, tell)
        {
            return self.meet_with(mishap, conn, (message, gate));
        }
        self.transmit((slot, side), Kind::Data, message.index, gate.max(self.led_by(slot)));
    }

    /// What is sent `at` that time is under way for so many round trips more.
    pub(in crate::engine) fn go_back_and_forth(&mut self, conn: Conn, trips: u16, at: SimTime) {
        let (slot, side) = (conn.slot(), conn.side());
        if self.conns.get(slot).is_some_and(|found| found.generation == conn.generation) {
            let span = self.round_trip(slot).times(trips.into()) + self.one_way(slot, side);
            let stream = &mut self.conns[slot].streams[side];
            stream.last_arrival = stream.last_arrival.max(at + span);
        }
    }

    /// A message that somebody lay in wait for.
    fn meet_with(&mut self, mishap: Mishap, conn: Conn, (message, gate): (Slot, EventId)) {
        let (slot, side) = (conn.slot(), conn.side());
        match mishap {
            Mishap::Late(by) => {
                let stream = &mut self.conns[slot].streams[side];
                stream.last_arrival = stream.last_arrival.max(self.now + by);
                self.pinging.hold_until(self.now + by);
                self.transmit((slot, side), Kind::Data, message.index, gate);
            }
            Mishap::Reset => {
                self.slabs.discard(message);
                for from in [side, other(side)] {
                    self.transmit((slot, from), Kind::Reset, u32::MAX, EventId(0));
                }
            }
        }
    }

    /// For whoever counts messages, or keeps them.
    fn register(&mut self, conn: Conn, pair: (ProcessId, ProcessId), message: Slot) {
        if let Some(census) = &mut self.census {
            let (kind, bytes) = (self.slabs.kind(message), self.slabs.bytes(message));
            census.count(conn, pair, (message.interface, kind), bytes);
        }
        if self.letters.is_some() {
            self.keep_letter(pair, message);
        }
    }

    /// Puts a piece of the stream of `from` on its way.
    pub(super) fn transmit(&mut self, end: (usize, usize), kind: Kind, index: u32, gate: EventId) {
        let (slot, from) = end;
        let connection = &mut self.conns[slot];
        let stream = &mut connection.streams[from];
        let link = self.net.link(stream.link);
        let latency = stream.latency(link);
        let gate = gate.0 as u32; // EVENTS_PER_RUN_MAX fits
        let sequence = stream.sent;
        let segment = || Segment { gate, index, sequence, kind };
        let is_limited = link.bandwidth_bytes_s != 0;
        let flows = stream.waiting.is_none() && (connection.established || kind != Kind::Data);
        if !flows || self.net.disturbances != 0 && !self.is_spared(slot) {
            return self.transmit_through(end, segment(), latency);
        }
        let queues = is_limited && kind == Kind::Data;
        let message = Slot { interface: self.conns[slot].interface, index };
        let left = if queues {
            self.queue_for_wire(end, self.slabs.bytes(message).into())
        } else {
            self.now
        };
        let at = self.conns[slot].depart(from, left + latency);
        let end = end_of(slot, other(from));
        self.schedule(at, Event::Segment { end, segment: segment() });
    }

    /// The same, past what may be in its way.
    #[inline(never)]
    pub(super) fn transmit_through(
        &mut self,
        end: (usize, usize),
        segment: Segment,
        latency: SimDuration,
    ) {
        let (slot, from) = end;
        let Connection { streams, established, .. } = &self.conns[slot];
        let early = segment.kind == Kind::Data && !established;
        let stalls = early || streams[from].stray || streams[from].is_stalled();
        if stalls || !self.carries(slot, from) {
            return self.stall(slot, from, segment);
        }
        let at = self.departure(end, &segment) + latency + self.hindrance(end, segment);
        let at = self.conns[slot].depart(from, at);
        self.schedule(at, Event::Segment { end: end_of(slot, other(from)), segment });
    }

    /// When a message has left its host, over a link that nothing ails.
    #[inline(always)]
    fn queue_for_wire(&mut self, (slot, from): (usize, usize), bytes: u64) -> SimTime {
        let Connection { streams, processes, .. } = &self.conns[slot];
        self.serialize(streams[from].link, [processes[from], processes[other(from)]], bytes)
    }

    /// The same for any segment, over any link.
    #[inline(never)]
    fn departure(&mut self, end: (usize, usize), segment: &Segment) -> SimTime {
        let (slot, from) = end;
        let Connection { interface, streams, .. } = &self.conns[slot];
        let link = streams[from].link;
        let is_limited = self.net.link(link).bandwidth_bytes_s != 0;
        let is_free = !is_limited && self.net.impaired.is_empty();
        if segment.kind != Kind::Data || is_free {
            return self.now;
        }
        let message = Slot { interface: *interface, index: segment.index };
        let bytes = u64::from(self.slabs.bytes(message)) * self.copies(end, segment);
        let on_wire = if is_limited { self.queue_for_wire(end, bytes) } else { self.now };
        self.squeeze(self.path_of(slot, from), bytes, on_wire)
    }

    /// A segment reaches the kernel at `end`, unless the path was cut under it.
    /// Returns to whom it goes, as what, and from whom.
    #[inline(always)]
    pub(in crate::engine) fn on_segment(
        &mut self,
        end: u32,
        segment: Segment,
    ) -> Option<(ProcessId, Input, u32)> {
        let (slot, side) = split(end);
        self.conns[slot].pending -= 1;
        if segment.kind == Kind::Probe && !self.probe_arrives(slot, other(side), segment) {
            return None;
        }
        let connection = &self.conns[slot];
        let Connection { processes, streams, generation, interface, .. } = connection;
        let (process, peer) = (processes[side], processes[other(side)]);
        let stream = &streams[other(side)];
        if stream.stray || stream.is_stalled() || !self.carries(slot, other(side)) {
            if segment.kind == Kind::Refused {
                self.retry_syn(slot, 0); // nobody repeats a refusal: the client asks again
            } else {
                self.stall(slot, other(side), segment);
            }
            return None;
        }
        let (conn, interface) = (Conn { end, generation: *generation }, *interface);
        let is_read = segment.kind == Kind::Data && connection.open[side];
        if segment.kind == Kind::Data
            && mutation!("engine/send-without-acks", !self.has_path(slot), false)
        {
            self.goes_unacknowledged(slot, other(side), segment.sequence);
        }
        let event = if is_read {
            ConnEvent::Message(Slot { interface, index: segment.index })
        } else {
            self.on_rare_segment((slot, side), segment)?
        };
        Some((process, Input::Connection(conn, event), peer.0))
    }

    /// A segment that is no message, or that nobody will read.
    #[cold]
    fn on_rare_segment(
        &mut self,
        (slot, side): (usize, usize),
        segment: Segment,
    ) -> Option<ConnEvent> {
        let Connection { open, processes, interface, port, .. } = self.conns[slot];
        if !open[side] {
            if segment.kind == Kind::Data {
                self.slabs.discard(Slot { interface, index: segment.index });
                // `TCPAbortOnData`: what it had still to send is lost, and the reset does not wait.
                if self.conns[slot].streams[side].is_stalled() {
                    self.drop_stalled(slot, side);
                }
            }
            let answers = matches!(segment.kind, Kind::Data | Kind::Connected | Kind::Probe);
            if answers && open[other(side)] {
                self.transmit((slot, side), Kind::Reset, u32::MAX, EventId(0));
            }
            self.free_if_done(slot);
            return None;
        }
        if segment.kind == Kind::Accepted && self.listener(processes[side], port).is_none() {
            // The port was closed meanwhile: nobody will accept what waits behind it.
            self.conns[slot].open[side] = false;
            self.transmit((slot, side), Kind::Reset, u32::MAX, EventId(0));
            return None;
        }
        let event = match segment.kind {
            Kind::Data => ConnEvent::Message(Slot { interface, index: segment.index }),
            Kind::Connected => ConnEvent::Connected,
            Kind::Accepted => ConnEvent::Accepted { port, from: processes[other(side)] },
            Kind::Fin => ConnEvent::Closed,
            Kind::Reset => ConnEvent::Reset,
            Kind::Refused => ConnEvent::Refused,
            Kind::Probe => return None,
        };
        if matches!(segment.kind, Kind::Fin | Kind::Reset | Kind::Refused) {
            self.conns[slot].open[side] = false;
            self.drop_stalled(slot, side);
        } else if segment.kind == Kind::Connected {
            self.flush_early(slot, segment.gate);
        }
        self.free_if_done(slot);
        Some(event)
    }
}
