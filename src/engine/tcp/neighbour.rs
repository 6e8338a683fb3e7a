//! Neighbour: how a host finds out that another one on its segment answers nobody.
//!
//! Here: the entry that a host has of a silent one, as requests for connections find it.
//! Never here: what the socket does then (`tcp`).
//! Modelled on: Linux `net/core/neighbour.c`: an address counts as known until 15 to 45 s after the
//! last answer (`base_reachable_time`). What is sent later is followed, after 5 s, by three probes;
//! then the address is asked for anew, and sockets that wait hear that nobody has it.
//! Left out: what established connections send again moves an entry too.

use crate::engine::core::Core;
use crate::engine::dice::{Noise, Purpose, below, entity};
use crate::engine::event::Event;
use crate::engine::id::HostId;
use crate::engine::time::{SimDuration, SimTime};

const REACHABLE: Purpose = Purpose::named("engine/neighbour-reachable");
const REACHABLE_MIN: SimDuration = SimDuration::from_secs(15);
const REACHABLE_SPREAD: SimDuration = SimDuration::from_secs(30);
/// `delay_first_probe_time` and three probes, a second apart.
const PROBED: SimDuration = SimDuration::from_secs(8);

/// The entry of a host that is silent since `heard`.
#[derive(Clone, Copy)]
pub(in crate::engine) struct Neighbour {
    heard: SimTime,
    /// The probes remain unanswered until then.
    failed: SimTime,
    /// The request for its address is given up then.
    asked_until: SimTime,
}

impl Core {
    /// A request for a connection got lost: the socket may hear that nobody has the address.
    pub(super) fn look_for_neighbour(&mut self, slot: usize) {
        let [client, server] = self.conns[slot].processes;
        let link = self.net.link(self.conns[slot].streams[0].link);
        let Some(span) = link.unreachable_after else { return };
        if self.has_path(slot) {
            return; // the server's backlog is full
        }
        let [from, to] = [client, server].map(|end| self.processes[end.index()].host);
        let from = self.director_of(slot).unwrap_or(from); // who asks for the server's address
        let heard = self.last_heard(from, to);
        let now = self.now;
        let known = self.neighbours.get(&(from, to)).filter(|entry| entry.heard == heard);
        let mut entry = match known {
            Some(entry) => *entry,
            None if now < heard + self.reachable(from, to, heard) => return,
            None => Neighbour { heard, failed: now + PROBED, asked_until: SimTime::START },
        };
        if entry.failed <= now {
            if entry.asked_until <= now {
                entry.asked_until = now + span;
            }
            self.conns[slot].pending += 1;
            self.schedule(entry.asked_until, Event::Unreachable { slot: slot as u32 });
        }
        self.neighbours.insert((from, to), entry);
    }

    /// When anything of a host, or a receipt by it, reached another one last.
    fn last_heard(&self, by: HostId, of: HostId) -> SimTime {
        let between = self.conns.iter().filter(|connection| {
            let hosts = connection.processes.map(|end| self.processes[end.index()].host);
            connection.established && (hosts == [by, of] || hosts == [of, by])
        });
        let arrivals = between.flat_map(|connection| &connection.streams);
        arrivals.map(|stream| stream.last_arrival).max().unwrap_or(SimTime::START)
    }

    /// How long an address counts as known.
    pub(super) fn reachable(&self, by: HostId, of: HostId, heard: SimTime) -> SimDuration {
        let [by, of] = [by, of].map(|host| &self.hosts[host.index()].name);
        let noise = Noise::of(self.address(&format!("host:{by}")), REACHABLE, entity(of));
        let word = noise.at(heard.as_nanos()).first();
        REACHABLE_MIN + SimDuration::from_nanos(below(word, REACHABLE_SPREAD.as_nanos()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::Ctx;
    use crate::engine::id::ProcessId;
    use crate::engine::net::LinkClasses;
    use crate::engine::note::Note;
    use crate::engine::process::{ConnEvent, Input, Interface, Port, Process, Tag};
    use crate::engine::world::{HostOptions, ProcessOptions, World};

    struct Silence;

    impl Interface for Silence {
        const NAME: &'static str = "Silence";
        type Message = ();
        fn kind((): &()) -> &'static str {
            "silence"
        }
        fn bytes((): &()) -> u32 {
            8
        }
    }

    /// Connects after a minute, and a second after each failure; notes how long it took.
    #[derive(Clone)]
    struct Caller(ProcessId, SimTime);

    impl Process for Caller {
        fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
            let now = SimTime::from_nanos(ctx.now().monotonic.as_nanos());
            match input {
                Input::Started => _ = ctx.arm(SimDuration::from_secs(60), Tag::new(0)),
                Input::Timer(_) => {
                    self.1 = now;
                    ctx.connect::<Silence>(self.0, Port(1));
                }
                Input::Connection(_, event) => {
                    assert_eq!(event, ConnEvent::Unreachable);
                    let seconds = now.since(self.1).as_nanos() / 1_000_000_000;
                    ctx.note(Note { kind: 99, fields: [seconds, 0, 0, 0, 0] });
                    ctx.arm(SimDuration::from_secs(1), Tag::new(0));
                }
                Input::Disk(..) | Input::Granted(_) | Input::Flow(..) | Input::Admin(_) => {}
            }
        }
    }

    /// How long attempts took after the other host fell silent.
    fn attempts(linear: u8) -> Vec<u64> {
        let mut classes = LinkClasses::default();
        classes.rack.unreachable_after = Some(SimDuration::from_secs(3));
        let mut world = World::new(7, classes);
        world.repeat_syns_linearly(linear);
        let site = world.add_site("dc1");
        let rack = world.add_rack("a", site);
        let hosts = ["h1", "h2"].map(|name| world.add_host(name, rack, HostOptions::default()));
        let gone = world.reserve("gone", hosts[0], ProcessOptions::default());
        let caller = Box::new(Caller(gone, SimTime::START));
        world.add_process("caller", hosts[1], ProcessOptions::default(), caller);
        world.power_off(hosts[0]);
        world.advance(SimTime::START + SimDuration::from_secs(90));
        world.drain_notes().map(|told| told.note.fields[0]).collect()
    }

    /// As measured on Linux 6.18, where a controller gave a host without power up after 18.3 s:
    /// twice, with a second between.
    #[test]
    fn a_known_address_is_given_up_late_and_an_unknown_one_after_three_seconds() {
        assert_eq!(attempts(4)[..3], [14, 3, 3]);
        assert_eq!(attempts(0)[..3], [18, 3, 3]);
    }
}
