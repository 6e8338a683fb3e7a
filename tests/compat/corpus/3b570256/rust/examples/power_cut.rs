//! Example 4: power fails between write and sync (A), or between sync and response (B).
//!
//! ```text
//!   client ──put──► store: append │ sync │ respond
//!                                 A      B
//! ```
//!
//! Demonstrates volumes, crash points (a tracepoint and a count of effects), power loss and
//! recovery from disk.
#![expect(clippy::wildcard_enum_match_arm, reason = "the example handles only relevant inputs")]

use hadr::engine::encoded_event::EncodedEvent;
use hadr::engine::id::ProcessId;
use hadr::engine::net::LinkClasses;
use hadr::engine::trigger::{Crash, TracepointTrigger};
use hadr::engine::{
    Conn, ConnEvent, Ctx, DiskOutcome, FileName, HostOptions, Input, Interface, Log, Port, Process,
    ProcessOptions, Record, SimDuration, SimTime, Tag, Tracepoint, World,
};

pub(crate) struct Put;

impl Interface for Put {
    const NAME: &'static str = "Put";
    type Message = ();
    fn kind((): &()) -> &'static str {
        "put"
    }
    fn bytes((): &()) -> u32 {
        16
    }
}

#[derive(Clone)]
struct Line;

impl Record for Line {
    fn bytes(&self) -> u32 {
        100
    }
}

const PORT: Port = Port(7_000);
const LOG: FileName = FileName("log", 0);
pub(crate) const WRITTEN: Tracepoint = Tracepoint::named("store/written");
pub(crate) const SYNCED: Tracepoint = Tracepoint::named("store/synced");
const FOUND: u16 = 98;
const ACKED: u16 = 99;

#[derive(Clone, Default)]
struct Store {
    caller: Option<Conn>,
}

impl Process for Store {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                let found = ctx.records::<Line>(LOG).map_or(0, Log::len) as u64;
                ctx.record(EncodedEvent { kind: FOUND, fields: [found, 0, 0, 0, 0] });
                ctx.listen::<Put>(PORT);
            }
            Input::Connection(conn, ConnEvent::Message(slot)) => {
                ctx.discard(slot);
                self.caller = Some(conn);
                ctx.append(LOG, Line);
                ctx.tracepoint(WRITTEN);
                ctx.sync(LOG, Tag::new(0));
            }
            Input::Disk(_, DiskOutcome::Done) => {
                ctx.tracepoint(SYNCED);
                if let Some(conn) = self.caller {
                    ctx.send::<Put>(conn, ());
                }
            }
            _ => {}
        }
    }
}

#[derive(Clone)]
struct Client(ProcessId);

impl Process for Client {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                ctx.connect::<Put>(self.0, PORT);
            }
            Input::Connection(conn, ConnEvent::Connected) => ctx.send::<Put>(conn, ()),
            Input::Connection(_, ConnEvent::Message(slot)) => {
                ctx.discard(slot);
                ctx.record(EncodedEvent { kind: ACKED, fields: [0; 5] });
            }
            _ => {}
        }
    }
}

/// Whether the write was acknowledged, and how many records survived the power loss.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Outcome {
    pub(crate) acked: bool,
    pub(crate) lines_found: u64,
}

/// Cuts the power just after the tracepoint, reboots the host and reads the log. With `None`, the
/// power fails after the response.
pub(crate) fn run(seed: u64, cut_after: Option<Tracepoint>) -> Outcome {
    let mut world = World::new(seed, LinkClasses::default());
    let site = world.add_site("lab");
    let rack = world.add_rack("r1", site);
    let [client_host, store_host] =
        ["h1", "h2"].map(|name| world.add_host(name, rack, HostOptions::default()));
    let options = ProcessOptions::default();
    let store = world.add_process("store", store_host, options, Box::new(Store::default()));
    world.add_process("client", client_host, options, Box::new(Client(store)));
    let soon = SimTime::START + SimDuration::from_secs(1);
    if let Some(mark) = cut_after {
        // The host loses power before the step's next effect.
        let crash = Crash { effects: 0, power: true };
        world.arm_trigger(TracepointTrigger { mark, nth: Some(1), by: None, crash: Some(crash) });
        while world.take_hits().is_empty() {
            world.step();
        }
    } else {
        world.advance(soon);
        world.power_off(store_host);
    }
    world.advance(soon + SimDuration::from_secs(10));
    world.power_on(store_host, SimDuration::from_secs(30), false);
    world.advance(soon + SimDuration::from_secs(45));
    world.start(store);
    world.advance(soon + SimDuration::from_secs(60));
    let events: Vec<EncodedEvent> = world.drain_history().map(|stamped| stamped.note).collect();
    let found = events.iter().rev().find(|event| event.kind == FOUND);
    Outcome {
        acked: events.iter().any(|event| event.kind == ACKED),
        lines_found: found.map_or(0, |event| event.fields[0]),
    }
}

#[cfg_attr(not(test), expect(clippy::print_stdout, reason = "the example prints its result"))]
fn main() {
    println!("after the response:    {:?}", run(1, None));
    println!("between sync and send: {:?}", run(1, Some(SYNCED)));
    for seed in 1..=3 {
        println!("before the sync:       {:?} (seed {seed})", run(seed, Some(WRITTEN)));
    }
}
