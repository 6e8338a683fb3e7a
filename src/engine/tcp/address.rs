//! Address: a virtual one, which goes from host to host.
//!
//! Here: who has it, and what becomes of connections when it moves.
//! Never here: who decides that it moves.
//! Modelled on: `ip addr add` and a gratuitous ARP, as keepalived does it; the new holder's kernel
//! resets what it does not know. Who has nothing to send again is told nothing.

use super::Core;
use crate::engine::id::ProcessId;
use crate::engine::time::{SimDuration, SimTime};
use crate::mutation;

/// A connection that was made to a virtual address.
#[derive(Clone, Copy, Debug)]
pub(in crate::engine) struct Through {
    address: ProcessId,
    slot: usize,
    generation: u32,
}

/// What a host does about an address. Of two that have it, the one that more processes hear is
/// reached by all: a gratuitous ARP from behind a cut moves nobody.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Claim {
    /// It has it, and no other does.
    Takes,
    /// The same by `ip addr del` there and `add` here: for so long nobody hears who connects.
    Fetches(SimDuration),
    /// It sends a gratuitous ARP.
    Announces,
    /// It has it still, and answers who asks.
    Keeps,
    /// It has it no more; nobody is told.
    Leaves,
}

/// Whom an address leads to.
#[derive(Clone, Copy, Debug)]
pub(in crate::engine) struct Holder {
    process: ProcessId,
    /// Who has claimed it last, in which of its lives; `None` once it has left the address.
    claimant: Option<(ProcessId, u32)>,
    heard_from: SimTime,
}

impl Core {
    /// Whom a connect to `address` reaches.
    pub(super) fn holder(&self, address: ProcessId) -> ProcessId {
        self.holders.get(&address).map_or(address, |holder| holder.process)
    }

    pub(super) fn went_through(&mut self, address: ProcessId, slot: usize) {
        let generation = self.conns[slot].generation;
        let conns = &self.conns;
        self.through.retain(|known| conns[known.slot].generation == known.generation);
        self.through.push(Through { address, slot, generation });
    }

    /// The virtual address that a connection was made to.
    pub(super) fn address_of(&self, slot: usize) -> Option<ProcessId> {
        let generation = self.conns[slot].generation;
        let mut through = self.through.iter();
        let known = through.find(|known| (known.slot, known.generation) == (slot, generation));
        known.map(|known| known.address)
    }

    /// Whether a connection is asked of an address that is between two hosts.
    pub(super) fn is_address_away(&self, slot: usize) -> bool {
        let holder = self.address_of(slot).and_then(|address| self.holders.get(&address));
        holder.is_some_and(|holder| {
            mutation!("engine/instant-address-move", self.now < holder.heard_from, false)
        })
    }

    /// `claimant` wants the address for `by`. Who is dead or stopped contests nothing.
    pub(in crate::engine) fn claim(
        &mut self,
        address: ProcessId,
        (claimant, by): (ProcessId, ProcessId),
        claim: Claim,
    ) {
        let life = (claimant, self.processes[claimant.index()].starts);
        let heard_from = if let Claim::Fetches(span) = claim { self.now + span } else { self.now };
        let claimant = (claim != Claim::Leaves).then_some(life);
        let new = Holder { process: by, claimant, heard_from };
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
        let theirs = || rival.map_or(0, |rival| self.audience(rival));
        let wins = match claim {
            Claim::Takes | Claim::Fetches(_) => true,
            Claim::Announces => theirs() <= self.audience(by),
            Claim::Keeps => theirs() < self.audience(by),
            Claim::Leaves => false,
        };
        if wins {
            self.move_to(address, new);
        }
    }

    /// How many processes hear what the host of this one says.
    fn audience(&self, of: ProcessId) -> usize {
        let host = self.processes[of.index()].host;
        self.processes.iter().filter(|other| self.net.open(host, other.host)).count()
    }

    /// `holder` has the address from now on.
    fn move_to(&mut self, address: ProcessId, holder: Holder) {
        self.holders.insert(address, holder);
        let through = std::mem::take(&mut self.through);
        let (moved, others): (Vec<Through>, Vec<Through>) =
            through.into_iter().partition(|known| known.address == address);
        self.through = others;
        for Through { slot, generation, .. } in moved {
            if self.conns[slot].generation != generation || self.is_led(slot) {
                continue;
            }
            if !self.conns[slot].established {
                self.through.push(Through { address, slot, generation }); // it may move again
            }
            let [asks, answers] = &self.conns[slot].streams;
            if self.awaits_acknowledgement(slot) && answers.last_arrival <= self.now {
                self.goes_unacknowledged(slot, 0, asks.sent);
            }
            // The old holder's end stays where it is, and nobody hears it any more.
            self.drop_stalled(slot, 1);
            self.was_led(slot, self.published(address));
            let connection = &mut self.conns[slot];
            (connection.processes[1], connection.open[1]) =
                (holder.process, mutation!("engine/connections-survive-move", false, true));
            connection.streams[1].gone = false;
            self.free_if_done(slot);
        }
        self.judge_led();
    }
}

#[cfg(test)]
#[expect(clippy::wildcard_enum_match_arm, reason = "a test names what it is about")]
mod tests {
    use crate::engine::id::ProcessId;
    use crate::engine::net::LinkClasses;
    use crate::engine::note::Note;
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

    /// Claims the address at these seconds, and says its name to whoever connects.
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

    /// Connects to the address, says something every second, and connects again after a reset.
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
                    ctx.note(Note { kind: 1, fields: [name.into(), 0, 0, 0, 0] });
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

    /// Which of two holders a caller hears, in turn.
    fn heard(first: &[(u64, Claim)], second: &[(u64, Claim)]) -> Vec<&'static str> {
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
        world.drain_notes().map(|note| name(note.note.fields[0])).collect()
    }

    #[test]
    fn an_address_that_moves_resets_what_went_through_it_and_leads_to_its_new_holder() {
        assert_eq!(heard(&[(1, Claim::Takes)], &[(5, Claim::Takes)]), ["one", "two"]);
    }

    #[test]
    fn a_connection_that_was_asked_for_before_one_move_is_reset_by_the_next() {
        let first = [(1, Claim::Fetches(SimDuration::from_secs(9))), (12, Claim::Takes)];
        assert_eq!(heard(&first, &[(4, Claim::Takes)]), ["two", "one"]);
    }

    #[test]
    fn an_address_that_is_left_is_back_with_who_has_kept_it() {
        let keeps = [(1, Claim::Announces), (12, Claim::Keeps)];
        assert_eq!(heard(&keeps, &[(5, Claim::Announces)]), ["one", "two"]);
        let leaves = [(5, Claim::Announces), (9, Claim::Leaves)];
        assert_eq!(heard(&keeps, &leaves), ["one", "two", "one"]);
    }
}
