//! Name: one in DNS, which may lead to another process one day.
//!
//! Here: the record, the copies that hosts keep of it, whom a connect reaches.
//! Never here: who changes a record; connections that are open, which stay where they are.
//! Modelled on: RFC 1035, 3.2.1 (TTL). A JVM's own cache is part of what the caller gives.

use super::Core;
use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::dice::{Purpose, Ratio, weather_word};
use crate::engine::id::{EventId, HostId, ProcessId};
use crate::engine::time::{SimDuration, SimTime};
use crate::mutation;

const STUBBORN: Purpose = Purpose::named("engine/stubborn-resolver");

/// How long hosts keep their copies of a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Lifetime {
    /// As the record says.
    pub ttl: SimDuration,
    /// So many hosts do not heed that: the same ones for every name of a run.
    pub ignored_by: Ratio,
    /// They keep it so long at least.
    pub kept_for: SimDuration,
}

impl Lifetime {
    /// One that everybody heeds.
    pub const fn of(ttl: SimDuration) -> Lifetime {
        Lifetime { ttl, ignored_by: Ratio::ZERO, kept_for: ttl }
    }
}

/// Where a name leads.
#[derive(Clone, Copy, Debug)]
struct Record {
    to: ProcessId,
    life: Lifetime,
    /// What changed it last.
    since: EventId,
}

/// All names.
#[derive(Clone, Debug, Default)]
pub(in crate::engine) struct Names {
    records: OrdMap<ProcessId, Record>,
    copies: OrdMap<(HostId, ProcessId), (Record, SimTime)>,
    /// Connects that a record has led, by slot: its generation, and what made it so.
    led: Vec<(u32, EventId)>,
}

impl Ctx<'_> {
    /// Which of its addresses the name of a process's host gives now, from 0.
    pub fn resolve(&self, process: ProcessId) -> u32 {
        let host = &self.core.net.hosts[self.core.processes[process.index()].host.index()];
        host.moves - u32::from(host.misnamed)
    }
}

impl Core {
    /// A name leads to `to` from now on, for whoever asks.
    pub(in crate::engine) fn publish(&mut self, name: ProcessId, to: ProcessId, life: Lifetime) {
        self.names.records.insert(name, Record { to, life, since: self.event });
    }

    /// Whom a connect from `host` reaches, and what made it so; 0: it is no name.
    pub(super) fn look_up(&mut self, host: HostId, name: ProcessId) -> (ProcessId, EventId) {
        let Some(record) = self.names.records.get(&name).copied() else {
            return (name, EventId(0));
        };
        let Lifetime { ttl, ignored_by, kept_for } = record.life;
        let word = || weather_word(self.address(&self.hosts[host.index()].name), STUBBORN, 0);
        let is_stubborn = !ignored_by.is_zero() && ignored_by.hits(word());
        let fresh = (record, self.now + if is_stubborn { ttl.max(kept_for) } else { ttl });
        let copy = self.names.copies.entry((host, name)).or_insert(fresh);
        if mutation!("engine/no-dns-expiry", copy.1 <= self.now, false) {
            *copy = fresh;
        }
        (copy.0.to, copy.0.since)
    }

    /// What changed the record of a name last; 0: it has none.
    pub(super) fn published(&self, name: ProcessId) -> EventId {
        self.names.records.get(&name).map_or(EventId(0), |record| record.since)
    }

    pub(super) fn was_led(&mut self, slot: usize, since: EventId) {
        if since != EventId(0) {
            let led = &mut self.names.led;
            led.resize(led.len().max(slot + 1), (0, EventId(0)));
            led[slot] = (self.conns[slot].generation, since);
        }
    }

    /// What a connection owes its way to; 0: nothing but its server.
    #[inline]
    pub(super) fn led_by(&self, slot: usize) -> EventId {
        let found = self.names.led.get(slot).filter(|(of, _)| *of == self.conns[slot].generation);
        found.map_or(EventId(0), |(_, since)| *since)
    }
}

#[cfg(test)]
#[expect(clippy::wildcard_enum_match_arm, reason = "a test names what it is about")]
mod tests {
    use super::Lifetime;
    use crate::engine::id::ProcessId;
    use crate::engine::net::LinkClasses;
    use crate::engine::note::Note;
    use crate::engine::process::{ConnEvent, Input, Interface, Port, Process, Tag};
    use crate::engine::time::{SimDuration, SimTime};
    use crate::engine::world::{HostOptions, ProcessOptions, World};
    use crate::engine::{Ctx, Ratio};

    struct Greeting;

    impl Interface for Greeting {
        const NAME: &'static str = "Greeting";
        type Message = u32;
        fn kind(_: &u32) -> &'static str {
            "greeting"
        }
        fn bytes(_: &u32) -> u32 {
            4
        }
    }

    const fn s(s: u64) -> SimDuration {
        SimDuration::from_secs(s)
    }

    /// Says who it is to whoever connects; has the name changed after so many seconds.
    #[derive(Clone)]
    struct Server(ProcessId, u64, Lifetime);

    impl Process for Server {
        fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
            match input {
                Input::Started => {
                    ctx.listen::<Greeting>(Port(1));
                    ctx.arm(s(self.1), Tag::new(0));
                }
                Input::Timer(_) => ctx.publish(self.0, ctx.me(), self.2),
                Input::Connection(conn, ConnEvent::Accepted { .. }) => {
                    ctx.send::<Greeting>(conn, ctx.me().0);
                }
                _ => {}
            }
        }
    }

    /// Connects to the name each 3 s.
    #[derive(Clone)]
    struct Caller(ProcessId);

    impl Process for Caller {
        fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
            match input {
                Input::Started | Input::Timer(_) => {
                    if input != Input::Started {
                        ctx.connect::<Greeting>(self.0, Port(1));
                    }
                    ctx.arm(s(3), Tag::new(0));
                }
                Input::Connection(_, ConnEvent::Message(slot)) => {
                    let who = ctx.take::<Greeting>(slot);
                    ctx.note(Note { kind: 1, fields: [who.into(), 0, 0, 0, 0] });
                }
                _ => {}
            }
        }
    }

    /// How many calls reach the old server, of one at 3 s and one each 3 s until 60 s.
    fn calls_astray(seed: u64, life: Lifetime) -> usize {
        let mut world = World::new(seed, LinkClasses::default());
        let site = world.add_site("lab");
        let rack = world.add_rack("r1", site);
        let [name, one, two, caller] = ["name", "one", "two", "caller"].map(|name| {
            let host = world.add_host(name, rack, HostOptions::default());
            world.reserve(name, host, ProcessOptions::default())
        });
        world.install(one, Box::new(Server(name, 1, life)));
        world.install(two, Box::new(Server(name, 5, life)));
        world.install(caller, Box::new(Caller(name)));
        world.advance(SimTime::START + s(61));
        let heard: Vec<u64> = world.drain_notes().map(|note| note.note.fields[0]).collect();
        let astray = heard.iter().take_while(|server| **server == u64::from(one.0)).count();
        assert_eq!(heard[astray..], vec![u64::from(two.0); 20 - astray]);
        astray
    }

    #[test]
    fn a_host_follows_a_name_when_its_copy_has_expired() {
        // Asked at 3 s, kept until 13 s: calls at 3, 6, 9 and 12 reach the old server.
        assert_eq!(calls_astray(1, Lifetime::of(s(10))), 4);
    }

    #[test]
    fn a_share_of_hosts_keeps_a_name_beyond_its_time() {
        let life = Lifetime { ttl: s(10), ignored_by: Ratio::new(1, 4), kept_for: s(40) };
        let astray = Vec::from_iter((0..400).map(|seed| calls_astray(seed, life)));
        assert!(astray.iter().all(|calls| [4, 14].contains(calls)), "{astray:?}");
        let stubborn = astray.iter().filter(|calls| **calls == 14).count();
        assert!((57..=143).contains(&stubborn), "{stubborn}"); // 100, and five spreads of 8.7
    }
}
