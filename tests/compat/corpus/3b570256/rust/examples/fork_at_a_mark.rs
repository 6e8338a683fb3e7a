//! Example 3: fork a simulation at a tracepoint, and reproduce a fork from its branch number.
//!
//! ```text
//!   0 ──walk──► mark "walker/tenth-step" ──┬── branch 1 ──►
//!                                          └── branch 2 ──►
//! ```
//!
//! Demonstrates indexed random samples, triggers on tracepoints, `fork` and digests.

use hadr::engine::digest::Digest;
use hadr::engine::encoded_event::EncodedEvent;
use hadr::engine::net::LinkClasses;
use hadr::engine::trigger::TracepointTrigger;
use hadr::engine::{
    Ctx, HostOptions, Input, Process, ProcessOptions, Purpose, SimDuration, SimTime, Tag,
    Tracepoint, World, below,
};

const STEP: Purpose = Purpose::named("walker/step");
const TENTH: Tracepoint = Tracepoint::named("walker/tenth-step");

#[derive(Clone, Default)]
struct Walker {
    steps: u64,
    position: u64,
}

impl Process for Walker {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        if matches!(input, Input::Timer(_)) {
            // The sample is indexed by step number, so other random samples cannot affect it.
            self.position += below(ctx.random(STEP, self.steps).first(), 6);
            self.steps += 1;
            ctx.record(EncodedEvent { kind: 99, fields: [self.position, 0, 0, 0, 0] });
            if self.steps == 10 {
                ctx.tracepoint(TENTH);
            }
        }
        ctx.arm(SimDuration::from_secs(1), Tag::new(0));
    }
}

fn run_to_tracepoint() -> World {
    let mut world = World::new(7, LinkClasses::default());
    let site = world.add_site("lab");
    let rack = world.add_rack("r1", site);
    let host = world.add_host("h1", rack, HostOptions::default());
    let options = ProcessOptions::default();
    world.add_process("walker", host, options, Box::new(Walker::default()));
    let trigger =
        world.arm_trigger(TracepointTrigger { mark: TENTH, nth: Some(1), by: None, crash: None });
    while !world.take_hits().iter().any(|hit| hit.trigger == trigger) {
        world.step();
    }
    world
}

fn finish(mut world: World) -> Digest {
    world.advance(SimTime::START + SimDuration::from_secs(60));
    world.history_digest()
}

/// Returns the history digests of the unforked run, branch 1, branch 2 and a repeat of branch 1.
pub(crate) fn run() -> [Digest; 4] {
    let world = run_to_tracepoint();
    let rerun = run_to_tracepoint().fork(1);
    [finish(world.clone()), finish(world.fork(1)), finish(world.fork(2)), finish(rerun)]
}

#[cfg_attr(not(test), expect(clippy::print_stdout, reason = "the example prints its result"))]
fn main() {
    let [unforked, one, two, rerun] = run();
    println!(
        "not forked {unforked}\nbranch 1   {one}\nbranch 2   {two}\nbranch 1   {rerun} (rerun)"
    );
}
