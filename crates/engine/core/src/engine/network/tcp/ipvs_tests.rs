//! IPVS tests with one client, two directors and two servers, one of which refuses connections.

use super::{BackendStatus, Scheduler, VirtualServer};
use crate::engine::Ctx;
use crate::engine::encoded_event::EncodedEvent;
use crate::engine::id::ProcessId;
use crate::engine::network::net::LinkClasses;
use crate::engine::process::{Conn, ConnEvent, Input, Interface, Port, Process, Tag};
use crate::engine::time::{SimDuration, SimTime};
use crate::engine::world::{HostOptions, ProcessOptions, World};

struct Echo;

impl Interface for Echo {
    const NAME: &'static str = "Echo";
    type Message = char;
    fn kind(_: &char) -> &'static str {
        "echo"
    }
    fn bytes(_: &char) -> u32 {
        8
    }
}

const PORT: Port = Port(1);

const fn ms(ms: u64) -> SimDuration {
    SimDuration::from_millis(ms)
}

#[derive(Clone)]
enum Step {
    Table(VirtualServer),
    Take(ProcessId),
}

/// Runs each step at its time in milliseconds.
#[derive(Clone)]
struct Director(Vec<(u64, Step)>);

impl Process for Director {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                for (nth, (at, _)) in self.0.iter().enumerate() {
                    ctx.arm(ms(*at), Tag::with(0, nth as u64));
                }
            }
            Input::Timer(tag) => {
                match self.0[usize::try_from(tag.arg).expect("a step")].1.clone() {
                    Step::Table(table) => ctx.balance(table),
                    Step::Take(address) => ctx.take_address(address),
                }
            }
            _ => {}
        }
    }
}

/// Replies `e` to every message, and sends `g` 5.5 s after accepting a connection.
#[derive(Clone)]
struct Server(Option<Conn>);

impl Process for Server {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => ctx.listen::<Echo>(PORT),
            Input::Connection(conn, ConnEvent::Accepted { .. }) => {
                self.0 = Some(conn);
                ctx.arm(ms(5_500), Tag::new(0));
            }
            Input::Connection(conn, ConnEvent::Message(slot)) => {
                ctx.discard(slot);
                ctx.send::<Echo>(conn, 'e');
            }
            Input::Timer(_) => self.0.into_iter().for_each(|conn| ctx.send::<Echo>(conn, 'g')),
            _ => {}
        }
    }
}

/// Every second, opens a new connection or sends on the current one. Records each outcome.
#[derive(Clone)]
struct Caller {
    address: ProcessId,
    reconnects: bool,
    conn: Option<Conn>,
}

impl Process for Caller {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        let outcome = match input {
            Input::Started | Input::Timer(_) => {
                ctx.arm(ms(1_000), Tag::new(0));
                if matches!(input, Input::Timer(_)) {
                    match self.conn.filter(|_| !self.reconnects) {
                        Some(conn) => ctx.send::<Echo>(conn, 'e'),
                        None => self.conn = Some(ctx.connect::<Echo>(self.address, PORT)),
                    }
                }
                return;
            }
            Input::Connection(_, ConnEvent::Message(slot)) => ctx.take::<Echo>(slot),
            Input::Connection(_, ConnEvent::Connected) => 'c',
            Input::Connection(_, event @ (ConnEvent::Refused | ConnEvent::Reset)) => {
                self.conn = None;
                if event == ConnEvent::Reset { 'x' } else { 'r' }
            }
            _ => return,
        };
        ctx.record(EncodedEvent { kind: 1, fields: [u64::from(u32::from(outcome)), 0, 0, 0, 0] });
    }
}

struct Lab {
    world: World,
    directors: [ProcessId; 2],
    /// The live server and the refusing one.
    servers: [ProcessId; 2],
    address: ProcessId,
    caller: ProcessId,
}

fn lab() -> Lab {
    let mut world = World::new(3, LinkClasses::default());
    let site = world.add_site("lab");
    let rack = world.add_rack("r1", site);
    let [caller, address, one, two, live, dead] = ["caller", "vip", "lvs1", "lvs2", "live", "dead"]
        .map(|name| {
            let host = world.add_host(name, rack, HostOptions::default());
            world.reserve(name, host, ProcessOptions::default())
        });
    world.install(live, Box::new(Server(None)));
    world.install(dead, Box::new(Director(Vec::new())));
    Lab { world, directors: [one, two], servers: [live, dead], address, caller }
}

impl Lab {
    fn table(&self, statuses: [BackendStatus; 2]) -> VirtualServer {
        VirtualServer {
            port: PORT,
            scheduler: Scheduler::LeastConnections,
            servers: self.servers.into_iter().zip(statuses).collect(),
            expires: false,
            synced: false,
        }
    }

    /// Runs the steps and returns the client's outcomes, grouped by second.
    fn run(mut self, steps: [Vec<(u64, Step)>; 2], reconnects: bool, until: u64) -> String {
        for (director, steps) in self.directors.into_iter().zip(steps) {
            self.world.install(director, Box::new(Director(steps)));
        }
        let caller = Caller { address: self.address, reconnects, conn: None };
        self.world.install(self.caller, Box::new(caller));
        self.world.advance(SimTime::START + ms(until));
        let mut groups: Vec<(u64, String)> = Vec::new();
        for entry in self.world.drain_history() {
            let second = entry.at.as_nanos() / 1_000_000_000;
            let outcome = u8::try_from(entry.note.fields[0]).map(char::from).expect("a letter");
            match groups.last_mut() {
                Some((last, group)) if *last == second => group.push(outcome),
                _ => groups.push((second, outcome.to_string())),
            }
        }
        let groups = groups.into_iter().map(|(second, group)| format!("{second}{group}"));
        groups.collect::<Vec<_>>().join(" ")
    }
}

use BackendStatus::{Out, Quiescent, Serves};

/// Refused connections count as active for a minute, so a dead server attracts clients until its
/// count matches the others'.
#[test]
fn least_connections_counts_refused_attempts() {
    let lab = lab();
    let steps = vec![
        (0, Step::Take(lab.address)),
        (0, Step::Table(lab.table([Serves, Out]))),
        (3_500, Step::Table(lab.table([Serves, Serves]))),
    ];
    let outcomes = lab.run([steps, Vec::new()], true, 9_500);
    assert_eq!(outcomes, "1c 2c 3c 4r 5r 6rg 7cg 8rg 9c");
}

/// Data sent at 4 s is retransmitted with backoff until the server is back in the table. The
/// server's own messages always arrive.
#[test]
fn removed_backend_stalls_or_resets_clients() {
    let out = |expires: bool, gone: BackendStatus| {
        let lab = lab();
        let table = |status| VirtualServer { expires, ..lab.table([status, Out]) };
        let steps = vec![
            (0, Step::Take(lab.address)),
            (0, Step::Table(table(Serves))),
            (3_500, Step::Table(table(gone))),
            (8_500, Step::Table(table(Serves))),
        ];
        lab.run([steps, Vec::new()], false, 11_500)
    };
    assert_eq!(out(false, Out), "1c 2e 3e 6g 10eeeeeee 11e");
    assert_eq!(out(true, Out), "1c 2e 3e 4x 5r 6r 7r 8r 9c 10e 11e");
    assert_eq!(out(false, Quiescent), "1c 2e 3e 4e 5e 6eg 7e 8e 9e 10e 11e");
}

#[test]
fn director_failover_needs_sync_daemon() {
    let moved = |synced: bool| {
        let lab = lab();
        let table = Step::Table(VirtualServer { synced, ..lab.table([Serves, Out]) });
        let first = vec![(0, Step::Take(lab.address)), (0, table.clone())];
        let second = vec![(0, table), (3_500, Step::Take(lab.address))];
        lab.run([first, second], false, 5_500)
    };
    assert_eq!(moved(true), "1c 2e 3e 4e 5e");
    assert_eq!(moved(false), "1c 2e 3e 4x 5c");
}
