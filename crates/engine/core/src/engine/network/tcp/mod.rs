//! TCP connections: handshake, SYN retries, FIN, RST, accept backlog and socket buffers.
//!
//! Follows Linux with `tcp_syn_retries` = 6. A lost segment costs one RTO of 0.2 s.
#![expect(clippy::cast_possible_truncation, reason = "slots are u32 by CONNECTIONS_MAX")]

pub(crate) mod address;
mod connection;
pub(crate) mod dns;
mod impaired;
pub(crate) mod ipvs;
mod kept_addresses;
pub(crate) mod missing_names;
mod neighbour;
#[cfg(test)]
mod neighbour_tests;
mod peer;
mod probe;
mod retransmit;
mod segments;
pub(crate) mod stalled;
mod timer;

use std::collections::VecDeque;

pub(crate) use connection::Connection;
use connection::Stream;
pub(crate) use neighbour::Neighbour;
pub use probe::KEEP_ALIVE;

use crate::engine::core::{Core, Listener, Parked};
use crate::engine::id::{EventId, HostId, InterfaceId, ProcessId};
use crate::engine::limits::{CONNECTIONS_MAX, SOCKET_BUFFER_BYTES_MAX};
use crate::engine::process::{Conn, ConnEvent, Gate, Input, Interface, Port, Slot};
use crate::engine::queue::event::{Event, SegmentKind};
use crate::engine::random::rng::{CounterRng, Purpose};
use crate::engine::time::{SimDuration, SimTime};
use crate::rpc::port_check::PortCheck;

/// `tcp_syn_retries`: retries at 1, 3, 7, 15, 31 and 63 s, and times out at 127 s.
const SYN_RETRIES: u8 = 6;
/// The attempt number of a SYN that was queued at a frozen host. It does not count as a retry.
const SYN_AT_THAW: u8 = u8::MAX;

const LINK_RNG: Purpose = Purpose::named("engine/link");

const fn other(side: usize) -> usize {
    side ^ 1
}

const fn end_of(slot: usize, side: usize) -> u32 {
    (slot << 1 | side) as u32
}

const fn split(end: u32) -> (usize, usize) {
    ((end >> 1) as usize, (end & 1) as usize)
}

impl Core {
    pub(crate) fn connect(
        &mut self,
        from: ProcessId,
        to: ProcessId,
        (port, interface): (Port, InterfaceId),
        at: SimTime,
    ) -> Conn {
        let from_host = self.processes[from.index()].host;
        let (name, kept) = (to, self.names.kept.get(from, to));
        let (target, since) = kept.unwrap_or_else(|| self.look_up(from_host, name));
        let to = self.holder(target);
        let to_host = self.processes[to.index()].host;
        let number = self.conn_numbers.entry((from, to)).or_insert(0);
        *number += 1;
        let number = *number;
        // Each direction has its own RNG, keyed by the process names and the connection number.
        let address = self.address(&self.processes[from.index()].name);
        let to_name = crate::engine::random::rng::entity(&self.processes[to.index()].name);
        let key = CounterRng::of(address, LINK_RNG, to_name ^ number.rotate_left(48));
        let [a, b] = key.at(0).0;
        let [c, d] = key.at(1).0;
        let link = self.net.link_between(from_host, to_host);
        let stale_address = from_host != to_host && self.net.hosts[to_host.index()].stale_address;
        let stale_address = stale_address || self.resolves_to_old_pod(from, to);
        let stream = |rng| {
            let mut stream = Stream::new(rng, link, self.now);
            stream.stale_address = stale_address;
            stream
        };
        let connection = Connection {
            generation: 0,
            pending: 0,
            processes: [from, to],
            interface,
            port,
            open: [true, false],
            established: false,
            freed: false,
            streams: [stream(CounterRng::keyed(a, b)), stream(CounterRng::keyed(c, d))],
            syn_since: at,
        };
        let slot = self.occupy_connection(connection);
        if target != to {
            self.track_virtual_conn(target, slot);
        }
        self.record_resolution(slot, since);
        self.send_syn(slot, 0, at);
        let conn = Conn { end: end_of(slot, 0), generation: self.conns[slot].generation };
        self.names.kept.on_connect((from, name), (target, since), conn);
        conn
    }

    fn occupy_connection(&mut self, mut connection: Connection) -> usize {
        if let Some(slot) = self.conns_free.pop() {
            let slot = slot as usize;
            self.keep_peers(slot);
            connection.generation = self.conns[slot].generation.wrapping_add(1);
            self.conns[slot] = connection;
            return slot;
        }
        if CONNECTIONS_MAX <= self.conns.len() {
            self.limit_hit.get_or_insert("CONNECTIONS_MAX");
        }
        self.conns.push(connection);
        self.conns.len() - 1
    }

    fn send_syn(&mut self, slot: usize, attempt: u8, at: SimTime) {
        let delay = self.syn_delay(slot, attempt);
        let connection = &mut self.conns[slot];
        let stream = &mut connection.streams[0];
        let latency = stream.latency(self.net.link(stream.link)) + delay;
        connection.pending += 1;
        let slot = slot as u32;
        self.schedule(at + latency, Event::Syn { slot, attempt });
    }

    /// Delivers the SYNs that were queued while a host was frozen.
    fn syns_arrive_at(&mut self, host: HostId) {
        for slot in 0..self.conns.len() {
            let Connection { processes, open, established, freed, .. } = &self.conns[slot];
            let server = self.processes[processes[1].index()].host;
            if open[0] && server == host && !established && !freed {
                self.send_syn(slot, SYN_AT_THAW, self.now);
            }
        }
    }

    /// Handles the arrival or loss of a SYN.
    pub(crate) fn on_syn(&mut self, slot: u32, attempt: u8) {
        let at = slot as usize;
        self.conns[at].pending -= 1;
        if !self.conns[at].open[0] || self.conns[at].established {
            return self.free_if_done(at);
        }
        // The last retry has timed out.
        if attempt != SYN_AT_THAW && self.net.syn_linear_timeouts + SYN_RETRIES < attempt {
            self.conns[at].open[0] = false;
            self.notify_end(at, 0, ConnEvent::TimedOut);
            return self.free_if_done(at);
        }
        self.route_syn(at);
        let Connection { processes: [_, process], port, .. } = self.conns[at];
        let lost = !self.has_path(at) || self.loses_handshake(at, attempt);
        if lost || self.is_address_moving(at) || self.backlog_full(process, port) {
            return match attempt {
                SYN_AT_THAW => self.free_if_done(at),
                attempt => self.retry_syn(at, attempt),
            };
        }
        self.confirm_neighbours(at, self.now);
        let state = &self.processes[process.index()];
        match self.listener(process, port).filter(|_| state.alive) {
            None => self.transmit((at, 1), SegmentKind::Refused, u32::MAX, EventId(0)),
            Some(&Listener { interface, since, .. }) => {
                assert!(
                    interface == self.conns[at].interface
                        || self.slabs.name(self.conns[at].interface) == PortCheck::NAME,
                    "{} serves interface {} on port {}, but its client uses {}",
                    state.name,
                    self.slabs.name(interface),
                    port.0,
                    self.slabs.name(self.conns[at].interface)
                );
                let connection = &mut self.conns[at];
                connection.established = true;
                connection.open[1] = true;
                self.ipvs.on_established(at, connection.generation);
                let healed = self.causes.healed_between(self.path_of(at, 0));
                let gate = self.resolved_by(at).max(since).max(healed);
                self.transmit((at, 1), SegmentKind::Connected, u32::MAX, gate);
                // The client's ACK opens the stream towards the server.
                self.transmit((at, 0), SegmentKind::Accepted, u32::MAX, EventId(0));
            }
        }
    }

    fn listener(&self, process: ProcessId, port: Port) -> Option<&Listener> {
        self.processes[process.index()].listening.iter().find(|open| open.port == port)
    }

    /// A stopped process accepts in its kernel until the backlog is full.
    fn backlog_full(&self, process: ProcessId, at: Port) -> bool {
        let Some(listener) = self.listener(process, at) else { return false };
        let (parked, backlog) =
            (&self.processes[process.index()].parked, listener.backlog as usize);
        let accepted = |waiting: &&Parked| {
            let event = waiting.delivery.connection();
            matches!(event, Some((_, ConnEvent::Accepted { port, .. })) if port == at)
        };
        backlog <= parked.len() && backlog <= parked.iter().filter(accepted).count()
    }

    fn retry_syn(&mut self, slot: usize, attempt: u8) {
        self.probe_neighbour(slot);
        let linear = self.net.syn_linear_timeouts;
        let seconds = u64::from(attempt.min(linear)) + (2 << attempt.saturating_sub(linear)) - 1;
        let retry_at = self.conns[slot].syn_since + SimDuration::from_secs(seconds);
        self.conns[slot].pending += 1;
        let event = Event::Syn { slot: slot as u32, attempt: attempt + 1 };
        self.schedule(retry_at.max(self.now), event);
    }

    /// Handles an ARP timeout for the server's host.
    pub(crate) fn on_unreachable(&mut self, slot: u32) {
        let at = slot as usize;
        self.conns[at].pending -= 1;
        let Connection { open, established, .. } = self.conns[at];
        if open[0] && !established && !self.has_path(at) {
            self.conns[at].open[0] = false;
            self.notify_end(at, 0, ConnEvent::Unreachable);
        }
        self.free_if_done(at);
    }

    /// Whether a packet from one end reaches the other's kernel now.
    #[inline]
    fn can_deliver(&self, slot: usize, from: usize) -> bool {
        self.net.disturbances == 0 || self.can_deliver_slow(slot, from)
    }

    /// Whether the ends can reach each other, or the client can reach the director that will reset
    /// it.
    fn has_path(&self, slot: usize) -> bool {
        if let Some(director) = self.resetter_of(slot) {
            return self.net.open_both_ways(self.path_of(slot, 0)[0], director);
        }
        !self.conns[slot].streams[0].stale_address
            && self.can_deliver(slot, 0)
            && self.can_deliver(slot, 1)
    }

    /// Whether a connection's other end is open, reachable and in a running process.
    pub(crate) fn is_peer_running(&self, conn: Conn) -> bool {
        let (slot, peer) = (conn.slot(), other(conn.side()));
        self.conns.get(slot).is_some_and(|connection| {
            connection.generation == conn.generation
                && connection.open[peer]
                && self.has_path(slot)
                && self.is_running(connection.processes[peer])
        })
    }

    /// Cuts off a host's remote connections after its address changes.
    pub(crate) fn strand_connections(&mut self, host: HostId) {
        for connection in &mut self.conns {
            let hosts = connection.processes.map(|end| self.processes[end.index()].host);
            let stale_address = hosts.contains(&host) && hosts[0] != hosts[1];
            connection.streams.iter_mut().for_each(|stream| stream.stale_address |= stale_address);
        }
    }

    /// Cuts off a process's connections after the address of its pod changes.
    pub(crate) fn strand_connections_of(&mut self, process: ProcessId) {
        for connection in self.conns.iter_mut().filter(|it| it.processes.contains(&process)) {
            connection.streams.iter_mut().for_each(|stream| stream.stale_address = true);
        }
    }

    /// When the oldest segment that this end is retransmitting was first sent.
    pub(crate) fn unacknowledged_since(&self, conn: Conn) -> Option<SimTime> {
        let connection =
            self.conns.get(conn.slot()).filter(|it| it.generation == conn.generation)?;
        let waiting = connection.streams[conn.side()].waiting.as_ref()?;
        (!waiting.stalled.is_empty()).then_some(waiting.since)
    }

    /// The ends of all connections between some processes.
    pub(crate) fn ends_among(&self, processes: &[ProcessId]) -> Vec<Conn> {
        let mut found = Vec::new();
        for (slot, connection) in self.conns.iter().enumerate() {
            let Connection { processes: ends, generation, freed, .. } = connection;
            if !freed && ends.iter().all(|end| processes.contains(end)) {
                let conn = |side| Conn { end: end_of(slot, side), generation: *generation };
                found.extend([0, 1].map(conn));
            }
        }
        found
    }

    /// Returns a connection's interface. Also accepts dead connections.
    #[inline]
    pub(crate) fn interface_of(&self, conn: Conn) -> InterfaceId {
        let is_known = conn.slot() < self.conns.len();
        if is_known { self.interface_at(conn.end) } else { InterfaceId(0) }
    }

    pub(crate) fn is_end_open(&self, conn: Conn) -> bool {
        let found = self.conns.get(conn.slot());
        found.is_some_and(|found| found.generation == conn.generation && found.open[conn.side()])
    }

    pub(crate) fn interface_at(&self, end: u32) -> InterfaceId {
        self.conns[split(end).0].interface
    }

    /// Returns the latest event that opened `gate` or healed the connection's path.
    pub(crate) fn gate_opened_by(&self, gate: (ProcessId, Gate), conn: Conn) -> EventId {
        let gate_opened_by = self.gates.get(&gate).copied().unwrap_or_default();
        match self.causes.recording() && conn.slot() < self.conns.len() {
            true => gate_opened_by.max(self.causes.healed_between(self.path_of(conn.slot(), 0))),
            false => gate_opened_by,
        }
    }

    pub(crate) fn process_at(&self, end: u32) -> ProcessId {
        let (slot, side) = split(end);
        self.conns[slot].processes[side]
    }

    /// Sends data queued before the handshake completed. It inherits the handshake's gate.
    fn flush_early(&mut self, slot: usize, gate: u32) {
        if self.conns[slot].streams[0].is_stalled() {
            let early = &mut self.conns[slot].streams[0].waiting().stalled;
            early.iter_mut().for_each(|segment| segment.gate = segment.gate.max(gate));
            self.flush_stalled(slot, 0);
        }
    }

    /// Counts a stalled or unread message against the sender's buffer.
    fn buffer(&mut self, slot: usize, side: usize, index: u32) {
        let interface = self.conns[slot].interface;
        let bytes = u64::from(self.slabs.bytes(Slot { interface, index }));
        let waiting = self.conns[slot].streams[side].waiting();
        waiting.buffered_bytes += bytes;
        waiting.full |= SOCKET_BUFFER_BYTES_MAX < waiting.buffered_bytes;
    }

    /// Releases a message's buffer space. A blocked sender is notified once the buffer is half
    /// empty.
    fn unbuffer(&mut self, slot: usize, side: usize, index: u32) {
        let interface = self.conns[slot].interface;
        let bytes = u64::from(self.slabs.bytes(Slot { interface, index }));
        let Connection { open, streams, .. } = &mut self.conns[slot];
        let (open, stream) = (open[side], &mut streams[side]);
        let waiting = stream.waiting();
        waiting.buffered_bytes = waiting.buffered_bytes.saturating_sub(bytes);
        let drained = waiting.full && waiting.buffered_bytes <= SOCKET_BUFFER_BYTES_MAX / 2;
        waiting.full &= !drained;
        stream.release_if_idle();
        if drained && open {
            self.notify_end(slot, side, ConnEvent::Drained);
        }
    }

    /// Leaves a message in the receive buffer of a stopped process.
    pub(crate) fn buffer_unread(&mut self, conn: Conn, message: Slot) {
        if self.conns[conn.slot()].generation == conn.generation {
            self.buffer(conn.slot(), other(conn.side()), message.index);
        }
    }

    /// Removes a parked message from the receive buffer.
    pub(crate) fn release_unread(&mut self, conn: Conn, message: Slot) {
        if self.conns[conn.slot()].generation == conn.generation {
            self.unbuffer(conn.slot(), other(conn.side()), message.index);
        }
    }

    /// Drops the parked events of a socket that is being closed.
    pub(crate) fn forget_unread(&mut self, process: ProcessId, conn: Conn) {
        let mut unread = Vec::new();
        self.processes[process.index()].parked.retain(|waiting| {
            let is_match = waiting.delivery.connection().is_some_and(|(of, _)| of == conn);
            unread.extend(waiting.delivery.message().filter(|_| is_match));
            !is_match
        });
        self.refresh_must_park(process);
        for message in unread {
            self.release_unread(conn, message);
            self.discard(message);
        }
    }

    pub(crate) fn is_blocked(&self, conn: Conn) -> bool {
        self.conns.get(conn.slot()).is_some_and(|connection| {
            let waiting = &connection.streams[conn.side()].waiting;
            connection.generation == conn.generation
                && waiting.as_ref().is_some_and(|waiting| waiting.full)
        })
    }

    /// Closes one end: a FIN after the pending data or, if `abort`, a reset that discards it.
    pub(crate) fn close(&mut self, conn: Conn, abort: bool) {
        let (slot, side) = (conn.slot(), conn.side());
        if self.conns.get(slot).is_none_or(|found| found.generation != conn.generation) {
            return;
        }
        if std::mem::replace(&mut self.conns[slot].open[side], false) {
            self.send_fin_or_reset(slot, side, abort);
        }
        self.free_if_done(slot);
    }

    fn send_fin_or_reset(&mut self, slot: usize, side: usize, abort: bool) {
        if self.conns[slot].established {
            if abort {
                self.drop_stalled(slot, side);
            } else if self.stalled.contains(&end_of(slot, side)) {
                self.schedule_stall_timeout(slot, side);
            }
            let kind = if abort { SegmentKind::Reset } else { SegmentKind::Fin };
            self.transmit((slot, side), kind, u32::MAX, EventId(0));
        }
    }

    /// Closes a dead process's sockets with a reset if data was unread, otherwise a FIN. Nothing is
    /// sent after a power loss.
    pub(crate) fn close_sockets(
        &mut self,
        process: ProcessId,
        parked: &VecDeque<Parked>,
        power_loss: bool,
    ) {
        for slot in 0..self.conns.len() {
            for side in [0, 1] {
                let Connection { processes, open, .. } = &mut self.conns[slot];
                if processes[side] != process || !std::mem::replace(&mut open[side], false) {
                    continue;
                }
                if power_loss {
                    self.conns[slot].streams[side].sender_lost = true;
                    self.drop_stalled(slot, side);
                    self.on_silent_close(slot, side);
                } else {
                    let me = end_of(slot, side);
                    let unread = parked.iter().any(|waiting| {
                        let Some((conn, ConnEvent::Message(_))) = waiting.delivery.connection()
                        else {
                            return false;
                        };
                        conn.end == me && conn.generation == self.conns[slot].generation
                    });
                    self.send_fin_or_reset(slot, side, unread);
                }
                self.free_if_done(slot);
            }
        }
    }

    /// Frees a connection once both ends are closed and no event refers to it.
    fn free_if_done(&mut self, slot: usize) {
        let connection = &self.conns[slot];
        if connection.open != [false; 2] || connection.pending != 0 {
            return;
        }
        if connection.streams.iter().any(Stream::is_stalled) {
            for side in [0, 1] {
                self.drop_stalled(slot, side);
            }
        }
        // A freed slot is never open, so its generation only needs to change on reuse.
        if !std::mem::replace(&mut self.conns[slot].freed, true) {
            self.conns_free.push(slot as u32);
            if self.conns[slot].established {
                self.confirm_neighbours(slot, self.conns[slot].last_arrival());
            }
        }
    }

    /// Delivers a connection event from the local kernel without delay.
    fn notify_end(&mut self, slot: usize, side: usize, event: ConnEvent) {
        let process = self.conns[slot].processes[side];
        let conn = Conn { end: end_of(slot, side), generation: self.conns[slot].generation };
        self.notify(process, Input::Connection(conn, event));
    }

    /// How many connections others have open to a process.
    pub(crate) fn connections_to(&self, process: ProcessId) -> usize {
        let open = self.conns.iter().filter(|conn| conn.open[1] && conn.processes[1] == process);
        open.count()
    }

    /// Reseeds the connections' RNGs after a fork.
    pub(crate) fn rekey_connections(&mut self) {
        let (seed, lineage) = (self.seed, self.lineage);
        for connection in &mut self.conns {
            for stream in &mut connection.streams {
                let [a, b] = stream.rng.at(lineage ^ seed.rotate_left(17)).0;
                stream.rekey(CounterRng::keyed(a, b));
            }
        }
    }
}
