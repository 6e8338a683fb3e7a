//! Benchmark W1, Fujimoto's parallel hold model (PHOLD, 1990): each event schedules another on a
//! random node.
//!
//! One process simulates all 1,024 nodes. Events are timers tagged with the node, and the network
//! is not used.

use hadr_core::engine::random::distributions::exponential;
use hadr_core::engine::{Ctx, Input, Process, Purpose, SimDuration, Tag, below};

const HOP: Purpose = Purpose::named("workloads/hop");
const NODES: u64 = 1_024;

/// The process that simulates all nodes.
#[derive(Clone, Debug)]
pub struct Phold {
    hops: u64,
    pending: u64,
}

impl Phold {
    /// Keeps `pending` events scheduled at all times.
    pub const fn new(pending: u64) -> Phold {
        Phold { hops: 0, pending }
    }

    fn hop(&mut self, ctx: &mut Ctx<'_>) {
        let random = ctx.random(HOP, self.hops);
        self.hops += 1;
        let to = below(random.first(), NODES);
        let excess = exponential(SimDuration::from_secs(1), random.second());
        ctx.arm(SimDuration::from_millis(100) + excess, Tag::with(0, to));
    }
}

impl Process for Phold {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => (0..self.pending).for_each(|_| self.hop(ctx)),
            Input::Timer(_) => self.hop(ctx),
            Input::Connection(..)
            | Input::Disk(..)
            | Input::Granted(_)
            | Input::Flow(..)
            | Input::Admin(_) => {}
        }
    }
}
