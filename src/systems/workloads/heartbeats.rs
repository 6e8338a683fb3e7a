//! Heartbeats (W2): nodes beat to every monitor once a second; a monitor has a deadline for each.
//!
//! Here: both ends.
//! Never here: what a monitor would do about a dead node.
//! Modelled on: DataNodes and their NameNodes, in outline.

use super::{DEADLINE, PORT, RETRY, Word, Words, missed, try_again};
use crate::engine::distributions::uniform;
use crate::engine::id::ProcessId;
use crate::engine::{Conn, ConnEvent, Ctx, Input, Process, Purpose, SimDuration, Tag, Timer};

const FIRST: Purpose = Purpose::named("workloads/first-beat");
const PERIOD: SimDuration = SimDuration::from_secs(1);
const SILENCE_MAX: SimDuration = SimDuration::from_secs(10);
const BEAT: u32 = 0;

/// Beats.
#[derive(Clone, Debug)]
pub struct Node {
    monitors: Vec<ProcessId>,
    conns: Vec<Conn>,
}

impl Node {
    /// To these monitors.
    pub const fn new(monitors: Vec<ProcessId>) -> Node {
        Node { monitors, conns: Vec::new() }
    }
}

impl Process for Node {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                let connect = |monitor: &ProcessId| ctx.connect::<Words>(*monitor, PORT);
                self.conns = self.monitors.iter().map(connect).collect();
                let first = uniform(SimDuration::ZERO, PERIOD, ctx.dice(FIRST, 0).first());
                ctx.arm(first, Tag::new(BEAT));
            }
            Input::Timer(Tag { kind: RETRY, arg }) => {
                let whom = usize::try_from(arg).expect("a monitor");
                self.conns[whom] = ctx.connect::<Words>(self.monitors[whom], PORT);
            }
            Input::Timer(_) => {
                ctx.arm(PERIOD, Tag::new(BEAT));
                let who = ctx.me().0;
                for conn in &self.conns {
                    ctx.send::<Words>(*conn, Word { who, round: 0 });
                }
            }
            Input::Connection(conn, ConnEvent::Refused) => {
                let whom = self.conns.iter().position(|known| *known == conn);
                try_again(ctx, whom.expect("a monitor"));
            }
            Input::Connection(..)
            | Input::Disk(..)
            | Input::Granted(_)
            | Input::Flow(..)
            | Input::Admin(_) => {}
        }
    }
}

/// Hears beats, and would notice if a node fell silent.
#[derive(Clone, Debug)]
pub struct Monitor {
    /// By the number of the node's process.
    deadlines: Vec<Timer>,
}

impl Monitor {
    /// In a world of so many processes.
    pub fn new(processes: usize) -> Monitor {
        Monitor { deadlines: vec![Timer::NONE; processes] }
    }
}

impl Process for Monitor {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => ctx.listen::<Words>(PORT),
            Input::Connection(_, ConnEvent::Message(slot)) => {
                let who = ctx.take::<Words>(slot).who;
                let deadline = &mut self.deadlines[who as usize];
                ctx.rearm(deadline, SILENCE_MAX, Tag::with(DEADLINE, who.into()));
            }
            Input::Timer(_) => missed(ctx),
            Input::Connection(..)
            | Input::Disk(..)
            | Input::Granted(_)
            | Input::Flow(..)
            | Input::Admin(_) => {}
        }
    }
}
