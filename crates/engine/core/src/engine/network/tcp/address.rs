//! Virtual IP addresses that move between hosts, as with keepalived's `ip addr add` and gratuitous
//! ARP.
//!
//! The new holder's kernel resets unknown connections. A client notices the move only when it sends
//! or retransmits.

use super::Core;
use crate::engine::id::ProcessId;
use crate::engine::time::{SimDuration, SimTime};
use crate::mutation;

/// A connection that was made to a virtual address.
#[derive(Clone, Copy, Debug)]
pub(crate) struct VirtualConn {
    address: ProcessId,
    slot: usize,
    generation: u32,
}

/// A host's action on a virtual address.
///
/// If two hosts hold it, all traffic goes to the one that reaches more processes, so a gratuitous
/// ARP from the minority side of a partition has no effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Claim {
    /// Takes the address exclusively.
    Takes,
    /// Moves the address with `ip addr del` and `add`. New connections go unanswered for the given
    /// time.
    Fetches(SimDuration),
    /// Sends a gratuitous ARP.
    Announces,
    /// Keeps the address and answers ARP requests.
    Keeps,
    /// Releases the address without an announcement.
    Leaves,
}

/// The process that a virtual address routes to.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Holder {
    process: ProcessId,
    /// The last claimant and its incarnation, or `None` after it released the address.
    claimant: Option<(ProcessId, u32)>,
    reachable_from: SimTime,
}

impl Core {
    /// Resolves a virtual address to its holder. Other addresses resolve to themselves.
    pub(super) fn holder(&self, address: ProcessId) -> ProcessId {
        self.holders.get(&address).map_or(address, |holder| holder.process)
    }

    pub(super) fn track_virtual_conn(&mut self, address: ProcessId, slot: usize) {
        let generation = self.conns[slot].generation;
        let conns = &self.conns;
        self.virtual_conns.retain(|known| conns[known.slot].generation == known.generation);
        self.virtual_conns.push(VirtualConn { address, slot, generation });
    }

    /// The virtual address that a connection was made to.
    pub(super) fn address_of(&self, slot: usize) -> Option<ProcessId> {
        let generation = self.conns[slot].generation;
        let mut conns = self.virtual_conns.iter();
        let known = conns.find(|known| (known.slot, known.generation) == (slot, generation));
        known.map(|known| known.address)
    }

    /// Whether a connection targets an address that is being moved between hosts.
    pub(super) fn is_address_moving(&self, slot: usize) -> bool {
        let holder = self.address_of(slot).and_then(|address| self.holders.get(&address));
        holder.is_some_and(|holder| {
            mutation!("engine/instant-address-move", self.now < holder.reachable_from, false)
        })
    }

    /// Applies `claimant`'s claim on behalf of process `by`. A dead or stopped rival does not
    /// contest it.
    pub(crate) fn claim(
        &mut self,
        address: ProcessId,
        (claimant, by): (ProcessId, ProcessId),
        claim: Claim,
    ) {
        let incarnation = (claimant, self.processes[claimant.index()].starts);
        let reachable_from =
            if let Claim::Fetches(gap) = claim { self.now + gap } else { self.now };
        let claimant = (claim != Claim::Leaves).then_some(incarnation);
        let new = Holder { process: by, claimant, reachable_from };
        let runs = |(claimant, starts): (ProcessId, u32)| {
            let state = &self.processes[claimant.index()];
            state.alive && !state.stopped && state.starts == starts
        };
        let rival = match self.holders.get_mut(&address) {
            Some(holder) if holder.process == by => {
                holder.claimant = claimant;
                return;
            }
            Some(holder) if holder.claimant.is_some_and(runs) => Some(holder.process),
            Some(_) | None => None,
        };
        let theirs = || rival.map_or(0, |rival| self.reachable_count(rival));
        let wins = match claim {
            Claim::Takes | Claim::Fetches(_) => true,
            Claim::Announces => theirs() <= self.reachable_count(by),
            Claim::Keeps => theirs() < self.reachable_count(by),
            Claim::Leaves => false,
        };
        if wins {
            self.move_address_to(address, new);
        }
    }

    /// The number of processes reachable from this process's host.
    fn reachable_count(&self, of: ProcessId) -> usize {
        let host = self.processes[of.index()].host;
        self.processes.iter().filter(|other| self.net.is_open(host, other.host)).count()
    }

    /// Moves an address and its connections to a new holder.
    fn move_address_to(&mut self, address: ProcessId, holder: Holder) {
        self.holders.insert(address, holder);
        let conns = std::mem::take(&mut self.virtual_conns);
        let (moved, others): (Vec<VirtualConn>, Vec<VirtualConn>) =
            conns.into_iter().partition(|known| known.address == address);
        self.virtual_conns = others;
        for VirtualConn { slot, generation, .. } in moved {
            if self.conns[slot].generation != generation || self.is_forwarded(slot) {
                continue;
            }
            if !self.conns[slot].established {
                // It may move again.
                self.virtual_conns.push(VirtualConn { address, slot, generation });
            }
            let [requests, responses] = &self.conns[slot].streams;
            if self.awaits_acknowledgement(slot) && responses.last_arrival <= self.now {
                self.on_ack_lost(slot, 0, requests.sent);
            }
            // The old holder is not notified, and its data no longer reaches the client.
            self.drop_stalled(slot, 1);
            self.record_resolution(slot, self.published(address));
            let connection = &mut self.conns[slot];
            (connection.processes[1], connection.open[1]) =
                (holder.process, mutation!("engine/connections-survive-move", false, true));
            connection.streams[1].sender_lost = false;
            self.free_if_done(slot);
        }
        self.refresh_forwarding();
    }
}

#[cfg(test)]
#[expect(clippy::wildcard_enum_match_arm, reason = "tests match only relevant variants")]
mod tests {
    use crate::engine::encoded_event::EncodedEvent;
    use crate::engine::id::ProcessId;
    use crate::engine::network::net::LinkClasses;
    use crate::engine::process::{Conn, ConnEvent, Input, Interface, Port, Process, Tag};
    use crate::engine::time::{SimDuration, SimTime};
    use crate::engine::world::{HostOptions, ProcessOptions, World};
    use crate::engine::{Claim, Ctx};

    struct Name;

    impl Interface for Name {
        const NAME: &'static str = "Name";
        type Message = u32;
        fn kind(_: &u32) -> &'static str {
            "name"
        }
        fn bytes(_: &u32) -> u32 {
            4
        }
    }

    /// Claims the address at the given seconds and sends its id to each new client.
    #[derive(Clone)]
    struct Holder(ProcessId, Vec<(u64, Claim)>);

    impl Process for Holder {
        fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
            match input {
                Input::Started => {
                    ctx.listen::<Name>(Port(1));
                    for (second, _) in &self.1 {
                        ctx.arm(SimDuration::from_secs(*second), Tag::new(0));
                    }
                }
                Input::Timer(_) => ctx.claim_address(self.0, ctx.me(), self.1.remove(0).1),
                Input::Connection(_, ConnEvent::Message(slot)) => ctx.discard(slot),
                Input::Connection(conn, ConnEvent::Accepted { .. }) => {
                    ctx.send::<Name>(conn, ctx.me().0);
                }
                _ => {}
            }
        }
    }

    /// Sends to the address every second and reconnects after a reset.
    #[derive(Clone)]
    struct Caller(ProcessId, Option<Conn>);

    impl Process for Caller {
        fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
            match input {
                Input::Started => {
                    ctx.arm(SimDuration::from_secs(2), Tag::new(0));
                }
                Input::Connection(_, ConnEvent::Message(slot)) => {
                    let name = ctx.take::<Name>(slot);
                    ctx.record(EncodedEvent { kind: 1, fields: [name.into(), 0, 0, 0, 0] });
                }
                Input::Connection(_, ConnEvent::Reset) => {
                    self.1 = Some(ctx.connect::<Name>(self.0, Port(1)));
                }
                Input::Timer(_) => {
                    match self.1 {
                        Some(conn) => ctx.send::<Name>(conn, 0),
                        None => self.1 = Some(ctx.connect::<Name>(self.0, Port(1))),
                    }
                    ctx.arm(SimDuration::from_secs(1), Tag::new(0));
                }
                _ => {}
            }
        }
    }

    /// Returns the holders that a client reaches, in order.
    fn holders_reached(first: &[(u64, Claim)], second: &[(u64, Claim)]) -> Vec<&'static str> {
        let mut world = World::new(1, LinkClasses::default());
        let site = world.add_site("lab");
        let rack = world.add_rack("r1", site);
        let [address, one, two, caller] = ["vip", "one", "two", "caller"].map(|name| {
            let host = world.add_host(name, rack, HostOptions::default());
            world.reserve(name, host, ProcessOptions::default())
        });
        world.install(one, Box::new(Holder(address, first.to_vec())));
        world.install(two, Box::new(Holder(address, second.to_vec())));
        world.install(caller, Box::new(Caller(address, None)));
        world.advance(SimTime::START + SimDuration::from_secs(20));
        let name = |id| if id == u64::from(one.0) { "one" } else { "two" };
        world.drain_history().map(|entry| name(entry.note.fields[0])).collect()
    }

    #[test]
    fn vip_move_resets_and_redirects_clients() {
        assert_eq!(holders_reached(&[(1, Claim::Takes)], &[(5, Claim::Takes)]), ["one", "two"]);
    }

    #[test]
    fn connection_pending_across_vip_move_resets_on_next() {
        let first = [(1, Claim::Fetches(SimDuration::from_secs(9))), (12, Claim::Takes)];
        assert_eq!(holders_reached(&first, &[(4, Claim::Takes)]), ["two", "one"]);
    }

    #[test]
    fn released_vip_returns_to_remaining_holder() {
        let keeps = [(1, Claim::Announces), (12, Claim::Keeps)];
        assert_eq!(holders_reached(&keeps, &[(5, Claim::Announces)]), ["one", "two"]);
        let leaves = [(5, Claim::Announces), (9, Claim::Leaves)];
        assert_eq!(holders_reached(&keeps, &leaves), ["one", "two", "one"]);
    }
}
