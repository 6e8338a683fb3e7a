//! Benchmark W3: the fault-free path of a quorum protocol.
//!
//! The leader forwards each write to all followers and responds once a majority has acknowledged
//! it. Every call sets a timeout that its response cancels.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Conn, ConnEvent, Ctx, Input, Process, SimDuration, Tag, Timer};

use super::{
    BenchmarkInterface, BenchmarkMessage, DEADLINE, PORT, RETRY, on_missed_deadline, schedule_retry,
};

const CALL_TIMEOUT: SimDuration = SimDuration::from_secs(20);

/// A client that writes sequentially.
#[derive(Clone, Debug)]
pub struct Writer {
    leader: ProcessId,
    round: u32,
    deadline: Timer,
}

impl Writer {
    /// Creates a client of `leader`.
    pub const fn new(leader: ProcessId) -> Writer {
        Writer { leader, round: 0, deadline: Timer::NONE }
    }

    fn write(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        self.round += 1;
        self.deadline = ctx.arm(CALL_TIMEOUT, Tag::new(DEADLINE));
        ctx.send::<BenchmarkInterface>(conn, BenchmarkMessage { node: 0, round: self.round });
    }
}

impl Process for Writer {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started | Input::Timer(Tag { kind: RETRY, .. }) => {
                ctx.connect::<BenchmarkInterface>(self.leader, PORT);
            }
            Input::Connection(_, ConnEvent::Refused) => {
                schedule_retry(ctx, 0);
            }
            Input::Connection(conn, ConnEvent::Connected) => self.write(conn, ctx),
            Input::Connection(conn, ConnEvent::Message(slot)) => {
                ctx.discard(slot);
                ctx.cancel(self.deadline);
                self.write(conn, ctx);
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

/// Number of rounds tracked, so that a late response cancels the timeout of its own round.
const ROUNDS: usize = 64;

#[derive(Clone, Debug)]
struct Peer {
    process: ProcessId,
    conn: Option<Conn>,
    connected: bool,
    deadlines: [Timer; ROUNDS],
}

/// Replicates each write to a majority.
#[derive(Clone, Debug)]
pub struct Leader {
    followers: Vec<Peer>,
    writer: Option<Conn>,
    round: u32,
    acks: usize,
}

impl Leader {
    /// Creates a leader of `followers`.
    pub fn new(followers: impl Iterator<Item = ProcessId>) -> Leader {
        let deadlines = [Timer::NONE; ROUNDS];
        let peer = |process| Peer { process, conn: None, connected: false, deadlines };
        Leader { followers: followers.map(peer).collect(), writer: None, round: 0, acks: 0 }
    }

    fn connect(&mut self, peer: usize, ctx: &mut Ctx<'_>) {
        let follower = &mut self.followers[peer];
        follower.conn = Some(ctx.connect::<BenchmarkInterface>(follower.process, PORT));
    }

    fn follower(&mut self, conn: Conn) -> usize {
        let known = self.followers.iter().position(|follower| follower.conn == Some(conn));
        known.expect("the connection belongs to a follower")
    }

    fn on_write(&mut self, round: u32, ctx: &mut Ctx<'_>) {
        (self.round, self.acks) = (round, 0);
        for (node, follower) in (0..).zip(&mut self.followers) {
            let deadline = ctx.arm(CALL_TIMEOUT, Tag::new(DEADLINE));
            follower.deadlines[round as usize % ROUNDS] = deadline;
            if let Some(conn) = follower.conn {
                ctx.send::<BenchmarkInterface>(conn, BenchmarkMessage { node, round });
            }
        }
    }

    fn on_ack(&mut self, BenchmarkMessage { node, round }: BenchmarkMessage, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.followers[node as usize].deadlines[round as usize % ROUNDS]);
        if round != self.round {
            return;
        }
        self.acks += 1;
        if self.acks == self.followers.len() / 2 + 1
            && let Some(writer) = self.writer
        {
            ctx.send::<BenchmarkInterface>(writer, BenchmarkMessage { node: 0, round });
        }
    }

    #[cold]
    fn on_rare(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => (0..self.followers.len()).for_each(|peer| self.connect(peer, ctx)),
            Input::Timer(Tag { kind: RETRY, arg }) => {
                self.connect(
                    usize::try_from(arg).expect("the connection belongs to a follower"),
                    ctx,
                );
            }
            Input::Timer(_) => on_missed_deadline(ctx),
            Input::Connection(conn, ConnEvent::Refused) => {
                let peer = self.follower(conn);
                schedule_retry(ctx, peer);
            }
            Input::Connection(conn, ConnEvent::Connected) => {
                let peer = self.follower(conn);
                self.followers[peer].connected = true;
                if self.followers.iter().all(|follower| follower.connected) {
                    ctx.listen::<BenchmarkInterface>(PORT);
                }
            }
            Input::Connection(conn, ConnEvent::Accepted { .. }) => self.writer = Some(conn),
            Input::Connection(..)
            | Input::Disk(..)
            | Input::Granted(_)
            | Input::Flow(..)
            | Input::Admin(_) => {}
        }
    }
}

impl Process for Leader {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        let Input::Connection(conn, ConnEvent::Message(slot)) = input else {
            return self.on_rare(input, ctx);
        };
        let message = ctx.take::<BenchmarkInterface>(slot);
        if self.writer == Some(conn) {
            self.on_write(message.round, ctx);
        } else {
            self.on_ack(message, ctx);
        }
    }
}

/// Acknowledges every write.
#[derive(Clone, Copy, Debug)]
pub struct Follower;

impl Process for Follower {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        if let Input::Connection(conn, ConnEvent::Message(slot)) = input {
            let message = ctx.take::<BenchmarkInterface>(slot);
            ctx.send::<BenchmarkInterface>(conn, message);
        } else if input == Input::Started {
            ctx.listen::<BenchmarkInterface>(PORT);
        }
    }
}
