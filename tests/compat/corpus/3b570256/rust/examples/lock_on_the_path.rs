//! Example 1: two clients contend for a lock, which appears on the critical path.
//!
//! ```text
//!   scanner ──scan (2 s under the lock)──┐
//!                                        ├── store: one lock
//!   reader  ──get (after 0.1 s)──────────┘
//! ```
//!
//! Demonstrates a process, an interface, a lock (`acquire → grant → work → release`) and causal
//! tracing.
#![expect(clippy::wildcard_enum_match_arm, reason = "the example handles only relevant inputs")]

use hadr::engine::cause::EventKind;
use hadr::engine::encoded_event::EncodedEvent;
use hadr::engine::id::{EventId, ProcessId};
use hadr::engine::net::LinkClasses;
use hadr::engine::{
    Conn, ConnEvent, Ctx, HostOptions, Input, Interface, Port, Process, ProcessOptions, Resource,
    SimDuration, SimTime, Tag, World,
};

/// The store's RPC interface.
pub(crate) struct StoreRpc;

#[derive(Clone)]
pub(crate) enum StoreMessage {
    Call { duration: SimDuration },
    Done,
}

impl Interface for StoreRpc {
    const NAME: &'static str = "Store";
    type Message = StoreMessage;
    fn kind(message: &StoreMessage) -> &'static str {
        match message {
            StoreMessage::Call { .. } => "call",
            StoreMessage::Done => "done",
        }
    }
    fn bytes(_message: &StoreMessage) -> u32 {
        64
    }
}

const PORT: Port = Port(7_000);

/// Serves one call at a time. Other calls queue for the lock.
#[derive(Clone, Default)]
pub(crate) struct Store {
    lock: Option<Resource>,
    calls: Vec<(Conn, SimDuration)>,
}

impl Process for Store {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                self.lock = Some(ctx.lock("store lock"));
                ctx.listen::<StoreRpc>(PORT);
            }
            Input::Connection(conn, ConnEvent::Message(slot)) => {
                if let (StoreMessage::Call { duration }, Some(lock)) =
                    (ctx.take::<StoreRpc>(slot), self.lock)
                {
                    self.calls.push((conn, duration));
                    ctx.acquire(lock, Tag::with(0, self.calls.len() as u64 - 1));
                }
            }
            Input::Granted(Tag { arg, .. }) => {
                let call = usize::try_from(arg).ok().and_then(|at| self.calls.get(at));
                if let (Some((conn, duration)), Some(lock)) = (call, self.lock) {
                    ctx.work(*duration); // delays the following effects by this duration
                    ctx.send::<StoreRpc>(*conn, StoreMessage::Done);
                    ctx.release(lock);
                }
            }
            _ => {}
        }
    }
}

/// Sends one call after a delay, and records an event when the response arrives.
#[derive(Clone)]
pub(crate) struct Caller {
    pub(crate) store: ProcessId,
    pub(crate) after: SimDuration,
    pub(crate) duration: SimDuration,
}

pub(crate) const RESPONSE_RECEIVED: u16 = 99;

impl Process for Caller {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                ctx.arm(self.after, Tag::new(0));
            }
            Input::Timer(_) => {
                ctx.connect::<StoreRpc>(self.store, PORT);
            }
            Input::Connection(conn, ConnEvent::Connected) => {
                ctx.send::<StoreRpc>(conn, StoreMessage::Call { duration: self.duration });
            }
            Input::Connection(_, ConnEvent::Message(slot)) => {
                ctx.discard(slot);
                ctx.record(EncodedEvent { kind: RESPONSE_RECEIVED, fields: [0; 5] });
            }
            _ => {}
        }
    }
}

/// Returns the label and duration of each segment of the reader's critical path.
pub(crate) fn run() -> Vec<(String, SimDuration)> {
    let mut world = World::new(7, LinkClasses::default());
    let site = world.add_site("lab");
    let rack = world.add_rack("r1", site);
    let host = world.add_host("h1", rack, HostOptions::default());
    let options = ProcessOptions::default();
    let store = world.add_process("store", host, options, Box::new(Store::default()));
    let caller = |after_ms, duration_ms| {
        let (after, duration) =
            (SimDuration::from_millis(after_ms), SimDuration::from_millis(duration_ms));
        Box::new(Caller { store, after, duration })
    };
    let _scanner = world.add_process("scanner", host, options, caller(0, 2_000));
    let reader = world.add_process("reader", host, options, caller(100, 1));
    world.record_causes();
    world.advance(SimTime::START + SimDuration::from_secs(10));
    let responses: Vec<_> = world.drain_history().filter(|entry| entry.by == reader).collect();
    let end = responses.first().map_or(EventId(0), |entry| entry.event);
    let path = world.critical_path(end, SimTime::START);
    let label = |process, what: EventKind| match what {
        EventKind::Granted { resource, waited, .. } if !waited.is_zero() => {
            format!("waited {waited} s for the {}", world.resource_name(process, resource))
        }
        EventKind::Worked => format!("{} worked", world.process_name(process)),
        EventKind::Message { kind, .. } => {
            format!("{} received {kind}", world.process_name(process))
        }
        _ => format!("{} continued", world.process_name(process)),
    };
    let stretches = path.stretches.iter();
    stretches.map(|segment| (label(segment.process, segment.what), segment.span())).collect()
}

#[cfg_attr(not(test), expect(clippy::print_stdout, reason = "the example prints its result"))]
fn main() {
    for (label, span) in run() {
        println!("{span:>12} s  {label}");
    }
}
