//! Example 2: split a delay into server start-up and client back-off.
//!
//! ```text
//!   client ──request──► server    ready (gate opens) at 5 s
//!   rejected at 0 s, 1 s and 3 s; accepted at 7 s: 5 s of start-up, 2 s of client back-off
//! ```
//!
//! Demonstrates timers, gates and tracepoints that end a phase. A gate is a condition that another
//! process polls for. The critical path attributes the time before the gate opens to the server,
//! and the remaining time to the client.
#![expect(clippy::wildcard_enum_match_arm, reason = "the example handles only relevant inputs")]

use hadr::engine::cause::EventKind;
use hadr::engine::encoded_event::EncodedEvent;
use hadr::engine::id::{EventId, ProcessId};
use hadr::engine::net::LinkClasses;
use hadr::engine::{
    Conn, ConnEvent, Ctx, Gate, HostOptions, Input, Interface, Port, Process, ProcessOptions,
    SimDuration, SimTime, Tag, Tracepoint, World,
};

pub(crate) struct ReadinessRpc;

impl Interface for ReadinessRpc {
    const NAME: &'static str = "MayI";
    type Message = Option<bool>; // `None` is a request, `Some` a response
    fn kind(message: &Option<bool>) -> &'static str {
        match message {
            None => "ask",
            Some(true) => "yes",
            Some(false) => "no",
        }
    }
    fn bytes(_message: &Option<bool>) -> u32 {
        16
    }
}

const PORT: Port = Port(7_000);
const READY: Gate = Gate::named("server/ready");
const STARTED_UP: Tracepoint = Tracepoint::named("server/started-up");

#[derive(Clone, Default)]
struct Server {
    ready: bool,
}

impl Process for Server {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                ctx.listen::<ReadinessRpc>(PORT);
                ctx.arm(SimDuration::from_secs(5), Tag::new(0));
            }
            Input::Timer(_) => {
                self.ready = true;
                ctx.open_gate(READY);
                ctx.tracepoint(STARTED_UP);
            }
            Input::Connection(conn, ConnEvent::Message(slot)) => {
                ctx.discard(slot);
                ctx.send_gated::<ReadinessRpc>(conn, Some(self.ready), READY);
            }
            _ => {}
        }
    }
}

#[derive(Clone)]
struct Client {
    server: ProcessId,
    conn: Option<Conn>,
    tries: u32,
}

impl Process for Client {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => self.conn = Some(ctx.connect::<ReadinessRpc>(self.server, PORT)),
            Input::Connection(_, ConnEvent::Connected) | Input::Timer(_) => {
                if let Some(conn) = self.conn {
                    ctx.send::<ReadinessRpc>(conn, None);
                }
            }
            Input::Connection(_, ConnEvent::Message(slot)) => {
                if ctx.take::<ReadinessRpc>(slot) == Some(true) {
                    ctx.record(EncodedEvent { kind: 99, fields: [0; 5] });
                } else {
                    // 1, 2, 4 s
                    ctx.arm(SimDuration::from_secs(1 << self.tries), Tag::new(0));
                    self.tries += 1;
                }
            }
            _ => {}
        }
    }

    fn tag_name(&self, _tag: Tag) -> &'static str {
        "client back-off"
    }
}

/// Returns the phases up to the first accepted request, and the name of the last phase's timer.
pub(crate) fn run() -> (Vec<(&'static str, SimDuration)>, &'static str) {
    let mut world = World::new(7, LinkClasses::default());
    let site = world.add_site("lab");
    let rack = world.add_rack("r1", site);
    let options = ProcessOptions::default();
    let mut host = |name| world.add_host(name, rack, HostOptions::default());
    let (client_host, server_host) = (host("h1"), host("h2"));
    let server = world.add_process("server", server_host, options, Box::new(Server::default()));
    let client = Client { server, conn: None, tries: 0 };
    world.add_process("client", client_host, options, Box::new(client));
    world.record_causes();
    world.advance(SimTime::START + SimDuration::from_secs(20));
    let end = world.drain_history().next().map_or(EventId(0), |entry| entry.event);
    let path = world.critical_path(end, SimTime::START);
    let ends = |tracepoint| (tracepoint == STARTED_UP).then_some("start-up");
    let back_off = path.stretches.iter().find(|segment| segment.after_gate);
    let name = back_off.map_or("", |segment| match segment.what {
        EventKind::Timer(tag) => world.tag_name(segment.process, tag),
        _ => "",
    });
    let phases = path.phases(ends, "client retry");
    (phases.iter().map(|phase| (phase.name, phase.span)).collect(), name)
}

#[cfg_attr(not(test), expect(clippy::print_stdout, reason = "the example prints its result"))]
fn main() {
    let (phases, wait) = run();
    for (name, span) in phases {
        println!("{span:>12} s  {name}");
    }
    println!("the last phase was spent in {wait} after the server became ready");
}
