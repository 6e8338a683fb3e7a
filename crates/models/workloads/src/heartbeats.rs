//! Benchmark W2: nodes send a heartbeat to every monitor once per second, and monitors keep a
//! deadline per node, much like DataNodes and NameNodes.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::random::distributions::uniform;
use hadr_core::engine::{Conn, ConnEvent, Ctx, Input, Process, Purpose, SimDuration, Tag, Timer};

use super::{
    BenchmarkInterface, BenchmarkMessage, DEADLINE, PORT, RETRY, on_missed_deadline, schedule_retry,
};

const FIRST: Purpose = Purpose::named("workloads/first-beat");
const PERIOD: SimDuration = SimDuration::from_secs(1);
const HEARTBEAT_TIMEOUT: SimDuration = SimDuration::from_secs(10);
const HEARTBEAT: u32 = 0;

/// Sends heartbeats.
#[derive(Clone, Debug)]
pub struct Node {
    monitors: Vec<ProcessId>,
    conns: Vec<Conn>,
}

impl Node {
    /// Creates a node that reports to `monitors`.
    pub const fn new(monitors: Vec<ProcessId>) -> Node {
        Node { monitors, conns: Vec::new() }
    }
}

impl Process for Node {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                let connect =
                    |monitor: &ProcessId| ctx.connect::<BenchmarkInterface>(*monitor, PORT);
                self.conns = self.monitors.iter().map(connect).collect();
                let first = uniform(SimDuration::ZERO, PERIOD, ctx.random(FIRST, 0).first());
                ctx.arm(first, Tag::new(HEARTBEAT));
            }
            Input::Timer(Tag { kind: RETRY, arg }) => {
                let peer = usize::try_from(arg).expect("the tag holds a peer index");
                self.conns[peer] = ctx.connect::<BenchmarkInterface>(self.monitors[peer], PORT);
            }
            Input::Timer(_) => {
                ctx.arm(PERIOD, Tag::new(HEARTBEAT));
                let node = ctx.me().0;
                for conn in &self.conns {
                    ctx.send::<BenchmarkInterface>(*conn, BenchmarkMessage { node, round: 0 });
                }
            }
            Input::Connection(conn, ConnEvent::Refused) => {
                let peer = self.conns.iter().position(|known| *known == conn);
                schedule_retry(ctx, peer.expect("the tag holds a peer index"));
            }
            Input::Connection(..)
            | Input::Disk(..)
            | Input::Granted(_)
            | Input::Flow(..)
            | Input::Admin(_) => {}
        }
    }
}

/// Receives heartbeats and detects missing ones.
#[derive(Clone, Debug)]
pub struct Monitor {
    /// Indexed by process ID.
    deadlines: Vec<Timer>,
}

impl Monitor {
    /// `processes` is the total number of processes in the simulation.
    pub fn new(processes: usize) -> Monitor {
        Monitor { deadlines: vec![Timer::NONE; processes] }
    }
}

impl Process for Monitor {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => ctx.listen::<BenchmarkInterface>(PORT),
            Input::Connection(_, ConnEvent::Message(slot)) => {
                let node = ctx.take::<BenchmarkInterface>(slot).node;
                let deadline = &mut self.deadlines[node as usize];
                ctx.rearm(deadline, HEARTBEAT_TIMEOUT, Tag::with(DEADLINE, node.into()));
            }
            Input::Timer(_) => on_missed_deadline(ctx),
            Input::Connection(..)
            | Input::Disk(..)
            | Input::Granted(_)
            | Input::Flow(..)
            | Input::Admin(_) => {}
        }
    }
}
