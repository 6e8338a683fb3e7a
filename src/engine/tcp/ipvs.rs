//! Ipvs: a director's kernel, which leads connections on to one of several servers.
//!
//! Here: whom a new one goes to, the table of those that were led, what becomes of them.
//! Never here: which servers are in the table (a process says so, `Ctx::balance`).
//! Modelled on: Linux `net/netfilter/ipvs`: `ip_vs_core.c`, `ip_vs_rr.c`, `ip_vs_lc.c`, with direct
//! routing: what a client sends passes the director, what it hears comes from the server itself.
//! Left out: the time that passing takes; a client's bare acknowledgements, which pass as well.

use super::{Connection, Core};
use crate::collections::OrdMap;
use crate::engine::event::{Kind, Segment};
use crate::engine::id::{HostId, ProcessId};
use crate::engine::process::{ConnEvent, Port, Slot};
use crate::engine::time::{SimDuration, SimTime};
use crate::mutation;

/// `IP_VS_TCP_S_SYN_RECV`: so long the table keeps a connection that was asked for and never heard
/// of again. The director does not see who refuses.
const SYN_RECEIVED: SimDuration = SimDuration::from_secs(60);

/// A virtual server, as `ipvsadm` sets it up.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VirtualServer {
    /// Behind which port of the address.
    pub port: Port,
    /// Who gets the next connection.
    pub scheduler: Scheduler,
    /// Every real server, and how it stands in the table.
    pub servers: Vec<(ProcessId, Standing)>,
    /// `net.ipv4.vs.expire_nodest_conn`: who is connected to a server that is out of the table is
    /// told so when he next sends something; else that is dropped without a word.
    pub expires: bool,
    /// The sync daemon runs: other directors that run it know the connections as well.
    pub synced: bool,
}

/// How a real server stands in the table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// It gets connections.
    Serves,
    /// It has weight 0: it keeps those that it has.
    Quiescent,
    /// It is not there.
    Out,
}

/// Who gets the next connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scheduler {
    /// `rr`: one after the other.
    RoundRobin,
    /// `lc`, or `wlc` among equal weights: who has fewest.
    LeastConnections,
}

/// A connection that was led.
#[derive(Clone, Copy, Debug)]
struct Led {
    generation: u32,
    /// What the client asked for.
    address: ProcessId,
    /// Whose table it stands in; none: it was lost.
    director: Option<ProcessId>,
    server: ProcessId,
    /// What its client sends does not arrive.
    barred: bool,
}

/// A connection that was asked for, by slot and generation, and has not been made.
#[derive(Clone, Copy, Debug)]
struct Request {
    of: (usize, u32),
    director: ProcessId,
    server: ProcessId,
    until: SimTime,
}

/// What happens to a packet of a connection that was led.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fate {
    Passes,
    Dropped,
    /// The director does not know it (any more): its own kernel answers, and resets.
    Reset,
}

/// All directors' tables.
#[derive(Clone, Debug, Default)]
pub(in crate::engine) struct Ipvs {
    /// With the place behind the server that got the last connection.
    virtual_servers: OrdMap<ProcessId, (VirtualServer, usize)>,
    led: OrdMap<usize, Led>,
    requests: Vec<Request>,
}

impl Ipvs {
    fn fate(&self, led: &Led, holder: ProcessId) -> Fate {
        let of = |director| self.virtual_servers.get(&director).map(|(found, _)| found);
        let is_synced = |director| of(director).is_some_and(|found| found.synced);
        let Some((found, knower)) = of(holder).zip(led.director) else { return Fate::Reset };
        if knower != holder && !(is_synced(holder) && is_synced(knower)) {
            return Fate::Reset;
        }
        let stands = found.servers.iter().find(|(server, _)| *server == led.server);
        match stands {
            Some((_, Standing::Serves | Standing::Quiescent)) => Fate::Passes,
            Some((_, Standing::Out)) | None if found.expires => Fate::Reset,
            Some((_, Standing::Out)) | None => Fate::Dropped,
        }
    }

    /// A connection is made: it is no request any more.
    pub(super) fn made(&mut self, slot: usize, generation: u32) {
        self.requests.retain(|request| request.of != (slot, generation));
    }
}

impl Core {
    /// Whether all that is wrong in the network concerns other connections. `false`: perhaps not.
    #[inline(never)]
    pub(super) fn is_spared(&self, slot: usize) -> bool {
        let is_stray = self.conns[slot].streams.iter().any(|stream| stream.stray);
        !is_stray && self.ipvs.led.is_empty() && self.net.spares(self.path_of(slot, 0))
    }

    /// The kernel of a director has this virtual server from now on.
    pub(in crate::engine) fn balance(&mut self, director: ProcessId, new: VirtualServer) {
        let next = self.ipvs.virtual_servers.get(&director).map_or(0, |(_, next)| *next);
        self.ipvs.virtual_servers.insert(director, (new, next));
        self.judge_led();
    }

    /// A host loses its power: its tables are gone, unless another director has the connections.
    pub(in crate::engine) fn forget_tables(&mut self, host: HostId) {
        if self.ipvs.virtual_servers.is_empty() {
            return;
        }
        let processes = &self.processes;
        let is_there = |director: ProcessId| processes[director.index()].host == host;
        let Ipvs { virtual_servers, led, .. } = &mut self.ipvs;
        let mut synced = virtual_servers.iter().filter(|(_, (found, _))| found.synced);
        let heir = synced.find(|(director, _)| !is_there(**director)).map(|(other, _)| *other);
        for led in led.values_mut().filter(|led| led.director.is_some_and(is_there)) {
            let had = led.director.and_then(|director| virtual_servers.get(&director));
            led.director = heir.filter(|_| had.is_some_and(|(found, _)| found.synced));
        }
        virtual_servers.retain(|director, _| !is_there(*director));
        self.judge_led();
    }

    fn led(&self, slot: usize) -> Option<&Led> {
        let generation = self.conns[slot].generation;
        self.ipvs.led.get(&slot).filter(|led| led.generation == generation)
    }

    /// Whether a connection was led to its server by a director.
    pub(super) fn is_led(&self, slot: usize) -> bool {
        self.led(slot).is_some()
    }

    /// The host that what a client sends has to pass, if it is not the server's.
    pub(super) fn director_of(&self, slot: usize) -> Option<HostId> {
        let led = self.led(slot)?;
        Some(self.processes[self.holder(led.address).index()].host)
    }

    /// The director that resets a connection as soon as its client sends something.
    pub(super) fn resetter_of(&self, slot: usize) -> Option<HostId> {
        let led = self.led(slot).filter(|led| led.barred)?;
        let resets = self.ipvs.fate(led, self.holder(led.address)) == Fate::Reset;
        self.director_of(slot).filter(|_| resets)
    }

    /// Tables or addresses have changed: whose packets pass now?
    pub(super) fn judge_led(&mut self) {
        let slots: Vec<usize> = self.ipvs.led.keys().copied().collect();
        for slot in slots {
            let Some(led) = self.led(slot).copied() else {
                self.ipvs.led.remove(&slot);
                continue;
            };
            let barred = self.ipvs.fate(&led, self.holder(led.address)) != Fate::Passes;
            if barred != led.barred {
                self.ipvs.led.insert(slot, Led { barred, ..led });
                self.conns[slot].streams[0].stray = barred;
            }
        }
        self.path_changed();
    }

    /// A request for a connection has come to the address of a director, or comes again: it is led
    /// to a server. Who finds none there is refused.
    pub(super) fn lead(&mut self, slot: usize) {
        if self.ipvs.virtual_servers.is_empty() && self.ipvs.led.is_empty() {
            return;
        }
        let Connection { generation, processes: [client, to], port, .. } = self.conns[slot];
        let led = self.led(slot).copied();
        let address = led.map(|led| led.address).or_else(|| self.address_of(slot)).unwrap_or(to);
        let director = self.holder(address);
        let from = self.processes[client.index()].host;
        if !self.net.open(from, self.processes[director.index()].host) {
            return;
        }
        let until = self.now + SYN_RECEIVED;
        if let Some(led) = led
            && self.ipvs.fate(&led, director) != Fate::Reset
        {
            let again =
                self.ipvs.requests.iter_mut().find(|request| request.of == (slot, generation));
            return again.into_iter().for_each(|request| request.until = until);
        }
        let found = self.ipvs.virtual_servers.get(&director);
        if led.is_none() && found.is_none_or(|(found, _)| found.port != port) {
            return; // an address like others
        }
        self.ipvs.led.remove(&slot);
        let server = self.schedule_server(director);
        if let Some(server) = server {
            let of = (slot, generation);
            self.ipvs.requests.push(Request { of, director, server, until });
            let director = Some(director);
            let led = Led { generation, address, director, server, barred: false };
            self.ipvs.led.insert(slot, led);
        }
        let to = server.unwrap_or(director);
        let host = self.processes[to.index()].host;
        let link = self.net.link_between(from, host);
        let stray = from != host && self.net.hosts[host.index()].misnamed;
        let connection = &mut self.conns[slot];
        connection.processes[1] = to;
        for stream in &mut connection.streams {
            stream.reroute(link);
            stream.stray = stray;
        }
    }

    fn schedule_server(&mut self, director: ProcessId) -> Option<ProcessId> {
        let now = self.now;
        self.ipvs.requests.retain(|request| {
            mutation!("keepalived/forget-refused-request", now < request.until, false)
        });
        let (found, next) = self.ipvs.virtual_servers.get(&director)?;
        let (count, next) = (found.servers.len(), *next);
        let serve = |at: &usize| found.servers[*at].1 == Standing::Serves;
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

    /// `activeconns`: those that are made, and those that were asked for within a minute.
    fn active(&self, director: ProcessId, server: ProcessId) -> usize {
        let made = self.ipvs.led.iter().filter(|(slot, led)| {
            let Connection { generation, established, open, .. } = self.conns[**slot];
            let is_open = generation == led.generation && established && open[0];
            is_open && led.server == server && self.ipvs.fate(led, director) == Fate::Passes
        });
        let asked = self
            .ipvs
            .requests
            .iter()
            .filter(|request| (request.director, request.server) == (director, server));
        made.count() + asked.count()
    }

    /// Whether a packet from one end reaches the other's kernel, past the director if there is one.
    #[cold]
    pub(super) fn carries_past(&self, slot: usize, from: usize) -> bool {
        let [sender, receiver] = self.path_of(slot, from);
        match self.director_of(slot).filter(|_| from == 0) {
            Some(director) => self.net.open(sender, director) && self.net.open(director, receiver),
            None => self.net.open(sender, receiver),
        }
    }

    /// A client sends on a connection that its director does not know. `false`: it does, or there
    /// is none.
    pub(super) fn reset_by_director(&mut self, (slot, from): (usize, usize), of: Segment) -> bool {
        let Some(director) = self.resetter_of(slot).filter(|_| from == 0) else { return false };
        let [client, _] = self.path_of(slot, from);
        if !self.net.open_both_ways(client, director) {
            return false;
        }
        if let Some(led) = self.ipvs.led.get_mut(&slot) {
            led.director = None;
        }
        if of.kind == Kind::Data {
            let interface = self.conns[slot].interface;
            self.slabs.discard(Slot { interface, index: of.index });
        }
        if std::mem::replace(&mut self.conns[slot].open[0], false) {
            self.drop_stalled(slot, 0);
            self.left_unheard(slot, 0);
            self.tell_end(slot, 0, ConnEvent::Reset);
        }
        self.free_if_done(slot);
        true
    }
}

#[cfg(test)]
#[expect(clippy::wildcard_enum_match_arm, reason = "a test names what it is about")]
#[path = "ipvs_tests.rs"]
mod tests;
