//! Detection of unreachable hosts on the same segment, following Linux `net/core/neighbour.c`.
//!
//! An ARP entry stays reachable for 15 to 45 s after the last response (`base_reachable_time`).
//! Later traffic triggers three probes after 5 s. The address is then resolved again, and if that
//! fails, connecting sockets get "host unreachable". Unlike in Linux, retransmissions on
//! established connections do not advance an entry.

use crate::engine::core::Core;
use crate::engine::id::HostId;
use crate::engine::queue::event::Event;
use crate::engine::random::rng::{CounterRng, Purpose, below, entity};
use crate::engine::time::{SimDuration, SimTime};

const REACHABLE: Purpose = Purpose::named("engine/neighbour-reachable");
const REACHABLE_MIN: SimDuration = SimDuration::from_secs(15);
const REACHABLE_SPREAD: SimDuration = SimDuration::from_secs(30);
/// `delay_first_probe_time` and three probes, a second apart.
const PROBE_DURATION: SimDuration = SimDuration::from_secs(8);

/// The ARP entry of a host that has not responded since `confirmed_at`.
#[derive(Clone, Copy)]
pub(crate) struct Neighbour {
    confirmed_at: SimTime,
    /// When the probes time out.
    failed_at: SimTime,
    /// When the current ARP request times out.
    resolve_deadline: SimTime,
}

impl Core {
    /// Advances the ARP entry after a lost SYN, and schedules `Unreachable` if resolution will
    /// fail.
    pub(super) fn probe_neighbour(&mut self, slot: usize) {
        let [client, server] = self.conns[slot].processes;
        let link = self.net.link(self.conns[slot].streams[0].link);
        let Some(timeout) = link.unreachable_after else { return };
        if self.has_path(slot) {
            return; // the server's backlog is full
        }
        let [from, to] = [client, server].map(|end| self.processes[end.index()].host);
        // the director sends the ARP request
        let from = self.director_of(slot).unwrap_or(from);
        let confirmed_at = self.last_confirmed(from, to);
        let now = self.now;
        let known =
            self.neighbours.get(&(from, to)).filter(|entry| entry.confirmed_at == confirmed_at);
        let mut entry = match known {
            Some(entry) => *entry,
            None if now < confirmed_at + self.reachable_time(from, to, confirmed_at) => return,
            None => Neighbour {
                confirmed_at,
                failed_at: now + PROBE_DURATION,
                resolve_deadline: SimTime::START,
            },
        };
        if entry.failed_at <= now {
            if entry.resolve_deadline <= now {
                entry.resolve_deadline = now + timeout;
            }
            self.conns[slot].pending += 1;
            self.schedule(entry.resolve_deadline, Event::Unreachable { slot: slot as u32 });
        }
        self.neighbours.insert((from, to), entry);
    }

    /// The time of the last data or acknowledgement between two hosts.
    fn last_confirmed(&self, by: HostId, of: HostId) -> SimTime {
        let between = self.conns.iter().filter(|connection| {
            let hosts = connection.processes.map(|end| self.processes[end.index()].host);
            connection.established && (hosts == [by, of] || hosts == [of, by])
        });
        let arrivals = between.flat_map(|connection| &connection.streams);
        arrivals.map(|stream| stream.last_arrival).max().unwrap_or(SimTime::START)
    }

    /// Samples how long an ARP entry stays reachable.
    pub(super) fn reachable_time(
        &self,
        by: HostId,
        of: HostId,
        confirmed_at: SimTime,
    ) -> SimDuration {
        let [by, of] = [by, of].map(|host| &self.hosts[host.index()].name);
        let rng = CounterRng::of(self.address(&format!("host:{by}")), REACHABLE, entity(of));
        let word = rng.at(confirmed_at.as_nanos()).first();
        REACHABLE_MIN + SimDuration::from_nanos(below(word, REACHABLE_SPREAD.as_nanos()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::Ctx;
    use crate::engine::encoded_event::EncodedEvent;
    use crate::engine::id::ProcessId;
    use crate::engine::network::net::LinkClasses;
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

    /// Connects after a minute and one second after each failure. Records how long each attempt
    /// took.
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
                    ctx.record(EncodedEvent { kind: 99, fields: [seconds, 0, 0, 0, 0] });
                    ctx.arm(SimDuration::from_secs(1), Tag::new(0));
                }
                Input::Disk(..) | Input::Granted(_) | Input::Flow(..) | Input::Admin(_) => {}
            }
        }
    }

    /// Returns the seconds taken by successive attempts to connect to a powered-off host.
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
        world.drain_history().map(|entry| entry.note.fields[0]).collect()
    }

    /// Matches Linux 6.18, where a controller gave up on a powered-off host after 18.3 s: two
    /// attempts, one second apart.
    #[test]
    fn cached_arp_entry_delays_unreachable() {
        assert_eq!(attempts(4)[..3], [14, 3, 3]);
        assert_eq!(attempts(0)[..3], [18, 3, 3]);
    }
}
