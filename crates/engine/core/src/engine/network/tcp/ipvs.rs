//! IPVS load balancing with direct routing: client packets pass through the director, and responses
//! bypass it.
//!
//! Follows Linux `net/netfilter/ipvs` (`ip_vs_core.c`, `ip_vs_rr.c`, `ip_vs_lc.c`). A process
//! configures the table with `Ctx::balance`. Forwarding latency and the client's bare ACKs are not
//! modelled.

use super::{Connection, Core};
use crate::collections::OrdMap;
use crate::engine::id::{HostId, ProcessId};
use crate::engine::process::{ConnEvent, Port, Slot};
use crate::engine::queue::event::{Segment, SegmentKind};
use crate::engine::time::{SimDuration, SimTime};
use crate::mutation;

/// `IP_VS_TCP_S_SYN_RECV`: how long a half-open connection stays in the table. The director cannot
/// see a refusal.
const SYN_RECEIVED: SimDuration = SimDuration::from_secs(60);

/// A virtual server, as `ipvsadm` sets it up.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VirtualServer {
    pub port: Port,
    /// How new connections are assigned.
    pub scheduler: Scheduler,
    /// The real servers and their status.
    pub servers: Vec<(ProcessId, BackendStatus)>,
    /// `net.ipv4.vs.expire_nodest_conn`. If set, a client of a removed server is reset when it next
    /// sends. Otherwise its packets are silently dropped.
    pub expires: bool,
    /// Shares connection entries with other directors that run the sync daemon.
    pub synced: bool,
}

/// A real server's status in the table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BackendStatus {
    /// Receives new connections.
    Serves,
    /// Has weight 0: keeps its connections but receives no new ones.
    Quiescent,
    /// Removed from the table.
    Out,
}

/// An IPVS scheduling algorithm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scheduler {
    /// `rr`.
    RoundRobin,
    /// `lc`, or `wlc` with equal weights.
    LeastConnections,
}

/// An entry in a director's connection table.
#[derive(Clone, Copy, Debug)]
struct ConnEntry {
    generation: u32,
    /// The address that the client connected to.
    address: ProcessId,
    /// The director that holds the entry, or `None` if it was lost.
    director: Option<ProcessId>,
    server: ProcessId,
    /// The client's packets are not forwarded.
    blocked: bool,
}

/// A half-open connection, identified by slot and generation.
#[derive(Clone, Copy, Debug)]
struct HalfOpen {
    conn: (usize, u32),
    director: ProcessId,
    server: ProcessId,
    until: SimTime,
}

/// What a director does with a client's packet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum PacketAction {
    Forward,
    Discard,
    /// There is no valid entry, so the director's own kernel resets the connection.
    Reset,
}

/// All directors' tables.
#[derive(Clone, Debug, Default)]
pub(crate) struct Ipvs {
    /// Each director's virtual server and round-robin cursor.
    virtual_servers: OrdMap<ProcessId, (VirtualServer, usize)>,
    entries: OrdMap<usize, ConnEntry>,
    requests: Vec<HalfOpen>,
}

impl Ipvs {
    fn action_for(&self, entry: &ConnEntry, holder: ProcessId) -> PacketAction {
        let table_of = |director| self.virtual_servers.get(&director).map(|(found, _)| found);
        let is_synced = |director| table_of(director).is_some_and(|found| found.synced);
        let Some((found, owner)) = table_of(holder).zip(entry.director) else {
            return PacketAction::Reset;
        };
        if owner != holder && !(is_synced(holder) && is_synced(owner)) {
            return PacketAction::Reset;
        }
        let backend = found.servers.iter().find(|(server, _)| *server == entry.server);
        match backend {
            Some((_, BackendStatus::Serves | BackendStatus::Quiescent)) => PacketAction::Forward,
            Some((_, BackendStatus::Out)) | None if found.expires => PacketAction::Reset,
            Some((_, BackendStatus::Out)) | None => PacketAction::Discard,
        }
    }

    /// Removes the half-open entry of an established connection.
    pub(super) fn on_established(&mut self, slot: usize, generation: u32) {
        self.requests.retain(|request| request.conn != (slot, generation));
    }
}

impl Core {
    /// Whether no network fault affects a connection. May return false negatives.
    #[inline(never)]
    pub(super) fn is_unaffected(&self, slot: usize) -> bool {
        let is_stale = self.conns[slot].streams.iter().any(|stream| stream.stale_address);
        !is_stale && self.ipvs.entries.is_empty() && self.net.is_unaffected(self.path_of(slot, 0))
    }

    /// Installs or replaces a director's virtual server.
    pub(crate) fn balance(&mut self, director: ProcessId, new: VirtualServer) {
        let next = self.ipvs.virtual_servers.get(&director).map_or(0, |(_, next)| *next);
        self.ipvs.virtual_servers.insert(director, (new, next));
        self.refresh_forwarding();
    }

    /// Drops a host's tables on power loss. Synced entries pass to another director.
    pub(crate) fn forget_tables(&mut self, host: HostId) {
        if self.ipvs.virtual_servers.is_empty() {
            return;
        }
        let processes = &self.processes;
        let is_there = |director: ProcessId| processes[director.index()].host == host;
        let Ipvs { virtual_servers, entries: tracked, .. } = &mut self.ipvs;
        let mut synced = virtual_servers.iter().filter(|(_, (found, _))| found.synced);
        let successor = synced.find(|(director, _)| !is_there(**director)).map(|(other, _)| *other);
        for tracked in tracked.values_mut().filter(|tracked| tracked.director.is_some_and(is_there))
        {
            let had = tracked.director.and_then(|director| virtual_servers.get(&director));
            tracked.director = successor.filter(|_| had.is_some_and(|(found, _)| found.synced));
        }
        virtual_servers.retain(|director, _| !is_there(*director));
        self.refresh_forwarding();
    }

    fn entry(&self, slot: usize) -> Option<&ConnEntry> {
        let generation = self.conns[slot].generation;
        self.ipvs.entries.get(&slot).filter(|entry| entry.generation == generation)
    }

    pub(super) fn is_forwarded(&self, slot: usize) -> bool {
        self.entry(slot).is_some()
    }

    /// The host of the director that forwards a connection, if any.
    pub(super) fn director_of(&self, slot: usize) -> Option<HostId> {
        let entry = self.entry(slot)?;
        Some(self.processes[self.holder(entry.address).index()].host)
    }

    /// The director that resets a connection as soon as its client sends something.
    pub(super) fn resetter_of(&self, slot: usize) -> Option<HostId> {
        let entry = self.entry(slot).filter(|entry| entry.blocked)?;
        let resets = self.ipvs.action_for(entry, self.holder(entry.address)) == PacketAction::Reset;
        self.director_of(slot).filter(|_| resets)
    }

    /// Re-evaluates which connections are forwarded after a table or address change.
    pub(super) fn refresh_forwarding(&mut self) {
        let slots: Vec<usize> = self.ipvs.entries.keys().copied().collect();
        for slot in slots {
            let Some(entry) = self.entry(slot).copied() else {
                self.ipvs.entries.remove(&slot);
                continue;
            };
            let blocked =
                self.ipvs.action_for(&entry, self.holder(entry.address)) != PacketAction::Forward;
            if blocked != entry.blocked {
                self.ipvs.entries.insert(slot, ConnEntry { blocked, ..entry });
                self.conns[slot].streams[0].stale_address = blocked;
            }
        }
        self.path_changed();
    }

    /// Assigns a new or retransmitted SYN to a real server. It is refused if there is none.
    pub(super) fn route_syn(&mut self, slot: usize) {
        if self.ipvs.virtual_servers.is_empty() && self.ipvs.entries.is_empty() {
            return;
        }
        let Connection { generation, processes: [client, to], port, .. } = self.conns[slot];
        let entry = self.entry(slot).copied();
        let address =
            entry.map(|entry| entry.address).or_else(|| self.address_of(slot)).unwrap_or(to);
        let director = self.holder(address);
        let from = self.processes[client.index()].host;
        if !self.net.is_open(from, self.processes[director.index()].host) {
            return;
        }
        let until = self.now + SYN_RECEIVED;
        if let Some(entry) = entry
            && self.ipvs.action_for(&entry, director) != PacketAction::Reset
        {
            let again =
                self.ipvs.requests.iter_mut().find(|request| request.conn == (slot, generation));
            return again.into_iter().for_each(|request| request.until = until);
        }
        let found = self.ipvs.virtual_servers.get(&director);
        if entry.is_none() && found.is_none_or(|(found, _)| found.port != port) {
            return; // not a virtual server
        }
        self.ipvs.entries.remove(&slot);
        let server = self.schedule_server(director);
        if let Some(server) = server {
            let conn = (slot, generation);
            self.ipvs.requests.push(HalfOpen { conn, director, server, until });
            let director = Some(director);
            let entry = ConnEntry { generation, address, director, server, blocked: false };
            self.ipvs.entries.insert(slot, entry);
        }
        let to = server.unwrap_or(director);
        let host = self.processes[to.index()].host;
        let link = self.net.link_between(from, host);
        let stale_address = from != host && self.net.hosts[host.index()].stale_address;
        let connection = &mut self.conns[slot];
        connection.processes[1] = to;
        for stream in &mut connection.streams {
            stream.reroute(link);
            stream.stale_address = stale_address;
        }
    }

    fn schedule_server(&mut self, director: ProcessId) -> Option<ProcessId> {
        let now = self.now;
        self.ipvs.requests.retain(|request| {
            mutation!("keepalived/forget-refused-request", now < request.until, false)
        });
        let (found, next) = self.ipvs.virtual_servers.get(&director)?;
        let (count, next) = (found.servers.len(), *next);
        let serve = |at: &usize| found.servers[*at].1 == BackendStatus::Serves;
        let chosen = match found.scheduler {
            Scheduler::RoundRobin => (0..count).map(|n| (next + n) % count).find(serve),
            Scheduler::LeastConnections => (0..count)
                .filter(serve)
                .min_by_key(|at| self.active(director, found.servers[*at].0)),
        }?;
        let server = found.servers[chosen].0;
        if let Some((_, next)) = self.ipvs.virtual_servers.get_mut(&director) {
            *next = chosen + 1;
        }
        Some(server)
    }

    /// `activeconns`: established connections, plus half-open ones from the last minute.
    fn active(&self, director: ProcessId, server: ProcessId) -> usize {
        let connected = self.ipvs.entries.iter().filter(|(slot, entry)| {
            let Connection { generation, established, open, .. } = self.conns[**slot];
            let is_open = generation == entry.generation && established && open[0];
            is_open
                && entry.server == server
                && self.ipvs.action_for(entry, director) == PacketAction::Forward
        });
        let half_open = self
            .ipvs
            .requests
            .iter()
            .filter(|request| (request.director, request.server) == (director, server));
        connected.count() + half_open.count()
    }

    /// Whether a packet from one end reaches the other's kernel, past the director if there is one.
    #[cold]
    pub(super) fn can_deliver_slow(&self, slot: usize, from: usize) -> bool {
        let [sender, receiver] = self.path_of(slot, from);
        match self.director_of(slot).filter(|_| from == 0) {
            Some(director) => {
                self.net.is_open(sender, director) && self.net.is_open(director, receiver)
            }
            None => self.net.is_open(sender, receiver),
        }
    }

    /// Resets a connection for which the director has no valid entry. Returns whether it did.
    pub(super) fn reset_by_director(
        &mut self,
        (slot, from): (usize, usize),
        segment: Segment,
    ) -> bool {
        let Some(director) = self.resetter_of(slot).filter(|_| from == 0) else { return false };
        let [client, _] = self.path_of(slot, from);
        if !self.net.open_both_ways(client, director) {
            return false;
        }
        if let Some(entry) = self.ipvs.entries.get_mut(&slot) {
            entry.director = None;
        }
        if segment.kind == SegmentKind::Data {
            let interface = self.conns[slot].interface;
            self.slabs.discard(Slot { interface, index: segment.index });
        }
        if std::mem::replace(&mut self.conns[slot].open[0], false) {
            self.drop_stalled(slot, 0);
            self.on_silent_close(slot, 0);
            self.notify_end(slot, 0, ConnEvent::Reset);
        }
        self.free_if_done(slot);
        true
    }
}

#[cfg(test)]
#[expect(clippy::wildcard_enum_match_arm, reason = "tests match only relevant variants")]
#[path = "ipvs_tests.rs"]
mod tests;
