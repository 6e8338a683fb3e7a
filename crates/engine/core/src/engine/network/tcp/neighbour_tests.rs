//! Compares failed connection attempts with the results of `testbed/findings/neighbour_states.py`.

use crate::engine::Ctx;
use crate::engine::encoded_event::EncodedEvent;
use crate::engine::id::ProcessId;
use crate::engine::network::net::LinkClasses;
use crate::engine::process::{Conn, ConnEvent, Input, Interface, Port, Process, Tag};
use crate::engine::time::{Monotonic, SimDuration, SimTime};
use crate::engine::world::{HostOptions, ProcessOptions, World};

struct Empty;

impl Interface for Empty {
    const NAME: &'static str = "Empty";
    type Message = ();
    fn kind((): &()) -> &'static str {
        "empty"
    }
    fn bytes((): &()) -> u32 {
        8
    }
}

const OPEN: Port = Port(1);
const CLOSED: Port = Port(2);

#[derive(Clone)]
struct Server;

impl Process for Server {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        if input == Input::Started {
            ctx.listen::<Empty>(OPEN);
        }
    }
}

#[derive(Clone, Copy)]
enum Step {
    Connect(Port),
    Send,
    Close,
}
use Step::{Close, Connect, Send};

/// Takes each step at its second, and records how long each failed attempt took.
#[derive(Clone)]
struct Client {
    server: ProcessId,
    steps: Vec<(u64, Step)>,
    conn: Option<Conn>,
    since: Monotonic,
}

impl Process for Client {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        if input == Input::Started {
            for (second, _) in &self.steps {
                ctx.arm(SimDuration::from_secs(*second), Tag::new(0));
            }
        } else if let Input::Timer(_) = input {
            match self.steps.remove(0).1 {
                Connect(port) => {
                    (self.conn, self.since) = (Some(ctx.connect::<Empty>(self.server, port)), now);
                }
                Send => ctx.send::<Empty>(self.conn.unwrap(), ()),
                Close => ctx.close(self.conn.unwrap()),
            }
        } else if let Input::Connection(_, ConnEvent::Unreachable) = input {
            let seconds = now.since(self.since).as_millis() / 1_000;
            ctx.record(EncodedEvent { kind: 99, fields: [seconds, 0, 0, 0, 0] });
        }
    }
}

/// The seconds that attempts took to fail. The server's host loses power at second 100.
fn failures(linear_timeouts: u8, steps: &[(u64, Step)]) -> Vec<u64> {
    let mut classes = LinkClasses::default();
    classes.rack.unreachable_after = Some(SimDuration::from_secs(3));
    let mut world = World::new(7, classes);
    world.repeat_syns_linearly(linear_timeouts);
    let site = world.add_site("dc1");
    let rack = world.add_rack("a", site);
    let hosts = ["h1", "h2"].map(|name| world.add_host(name, rack, HostOptions::default()));
    let server = world.add_process("server", hosts[0], ProcessOptions::default(), Box::new(Server));
    let client = Client { server, steps: steps.to_vec(), conn: None, since: Monotonic::default() };
    world.add_process("client", hosts[1], ProcessOptions::default(), Box::new(client));
    world.advance(SimTime::START + SimDuration::from_secs(100));
    world.power_off(hosts[0]);
    world.advance(SimTime::START + SimDuration::from_secs(400));
    world.drain_history().map(|entry| entry.note.fields[0]).collect()
}

#[test]
fn unresolved_address_fails_after_one_lookup() {
    assert_eq!(failures(4, &[(101, Connect(OPEN)), (105, Connect(OPEN))]), [3, 3]);
}

#[test]
fn cached_arp_entry_delays_unreachable() {
    let steps = [99, 150, 170, 300].map(|second| (second, Connect(OPEN)));
    assert_eq!(failures(4, &steps), [14, 3, 3]);
    assert_eq!(failures(0, &steps), [18, 3, 3]);
}

#[test]
fn recent_contact_outlives_its_connection() {
    for contact in [&[(99, Connect(CLOSED))][..], &[(1, Connect(OPEN)), (99, Close)]] {
        let took = failures(4, &[contact, &[(101, Connect(OPEN))]].concat());
        assert!(took == [38] || took == [70], "{took:?}");
    }
}

#[test]
fn retransmissions_fail_the_entry() {
    assert_eq!(failures(4, &[(99, Connect(OPEN)), (101, Send), (171, Connect(OPEN))]), [3]);
    let abandoned = [(99, Connect(OPEN)), (101, Send), (102, Close), (300, Connect(OPEN))];
    assert_eq!(failures(4, &abandoned), [3]);
}
