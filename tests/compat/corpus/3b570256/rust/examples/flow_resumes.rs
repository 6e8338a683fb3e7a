//! Example 5: a network partition interrupts a bulk transfer, which then resumes.
//!
//! ```text
//!   sender ══ 1 GB at 100 MB/s ══► receiver
//!   partitioned from 5 s to 12 s, so the transfer ends at 17 s instead of 10 s
//! ```
//!
//! Demonstrates flows, and how to create and heal a partition through `World`.
#![expect(clippy::wildcard_enum_match_arm, reason = "the example handles only relevant inputs")]

use hadr::engine::encoded_event::EncodedEvent;
use hadr::engine::id::ProcessId;
use hadr::engine::net::LinkClasses;
use hadr::engine::{
    Ctx, FlowProgress, HostOptions, Input, Process, ProcessOptions, SimDuration, SimTime, World,
};

#[derive(Clone)]
struct Sender(Option<ProcessId>);

impl Process for Sender {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                if let Some(receiver) = self.0 {
                    ctx.start_flow(receiver, 1_000_000_000, Some(100_000_000));
                }
            }
            Input::Flow(_, progress) => {
                let code = match progress {
                    FlowProgress::Done => 0,
                    FlowProgress::Stalled => 1,
                    FlowProgress::Resumed => 2,
                    FlowProgress::Failed => 3,
                };
                ctx.record(EncodedEvent { kind: 99, fields: [code, 0, 0, 0, 0] });
            }
            _ => {}
        }
    }
}

/// Returns the sender's progress notifications with their timestamps.
pub(crate) fn run() -> Vec<(SimTime, &'static str)> {
    let mut world = World::new(7, LinkClasses::default());
    let site = world.add_site("lab");
    let rack = world.add_rack("r1", site);
    let [sender_host, receiver_host] =
        ["h1", "h2"].map(|name| world.add_host(name, rack, HostOptions::default()));
    let options = ProcessOptions::default();
    let receiver = world.add_process("receiver", receiver_host, options, Box::new(Sender(None)));
    world.add_process("sender", sender_host, options, Box::new(Sender(Some(receiver))));
    let at = |s| SimTime::START + SimDuration::from_secs(s);
    world.advance(at(5));
    let partition = world.partition(&[sender_host], &[receiver_host], true);
    world.advance(at(12));
    world.heal(partition);
    world.advance(at(60));
    let labels = ["done", "stalled", "resumed", "failed"];
    let label = |code| usize::try_from(code).ok().and_then(|code| labels.get(code)).copied();
    let events: Vec<_> = world.drain_history().collect();
    let events = events.iter();
    events.map(|stamped| (stamped.at, label(stamped.note.fields[0]).unwrap_or("?"))).collect()
}

#[cfg_attr(not(test), expect(clippy::print_stdout, reason = "the example prints its result"))]
fn main() {
    for (at, label) in run() {
        println!("{at:>14} s  {label}");
    }
}
