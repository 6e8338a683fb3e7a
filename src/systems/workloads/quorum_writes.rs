//! Quorum writes (W3): a writer asks a leader, who asks all followers and answers after a majority
//! has; every call has a time-out, which its answer cancels.
//!
//! Here: the three kinds of process.
//! Never here: logs, elections, failures.
//! Modelled on: the fault-free path of quorum protocols, in outline.

use super::{DEADLINE, PORT, RETRY, Word, Words, missed, try_again};
use crate::engine::id::ProcessId;
use crate::engine::{Conn, ConnEvent, Ctx, Input, Process, SimDuration, Tag, Timer};

const CALL_MAX: SimDuration = SimDuration::from_secs(20);

/// Writes one thing after another.
#[derive(Clone, Debug)]
pub struct Writer {
    leader: ProcessId,
    round: u32,
    deadline: Timer,
}

impl Writer {
    /// To this leader.
    pub const fn new(leader: ProcessId) -> Writer {
        Writer { leader, round: 0, deadline: Timer::NONE }
    }

    fn write(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        self.round += 1;
        self.deadline = ctx.arm(CALL_MAX, Tag::new(DEADLINE));
        ctx.send::<Words>(conn, Word { who: 0, round: self.round });
    }
}

impl Process for Writer {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started | Input::Timer(Tag { kind: RETRY, .. }) => {
                ctx.connect::<Words>(self.leader, PORT);
            }
            Input::Connection(_, ConnEvent::Refused) => {
                try_again(ctx, 0);
            }
            Input::Connection(conn, ConnEvent::Connected) => self.write(conn, ctx),
            Input::Connection(conn, ConnEvent::Message(slot)) => {
                ctx.discard(slot);
                ctx.cancel(self.deadline);
                self.write(conn, ctx);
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

/// A late answer cancels the time-out of its own round: so many rounds are told apart.
const ROUNDS: usize = 64;

#[derive(Clone, Debug)]
struct Peer {
    process: ProcessId,
    conn: Option<Conn>,
    connected: bool,
    deadlines: [Timer; ROUNDS],
}

/// Has every write acknowledged by a majority.
#[derive(Clone, Debug)]
pub struct Leader {
    followers: Vec<Peer>,
    writer: Option<Conn>,
    round: u32,
    acks: usize,
}

impl Leader {
    /// Of these followers.
    pub fn new(followers: impl Iterator<Item = ProcessId>) -> Leader {
        let deadlines = [Timer::NONE; ROUNDS];
        let peer = |process| Peer { process, conn: None, connected: false, deadlines };
        Leader { followers: followers.map(peer).collect(), writer: None, round: 0, acks: 0 }
    }

    fn connect(&mut self, whom: usize, ctx: &mut Ctx<'_>) {
        let follower = &mut self.followers[whom];
        follower.conn = Some(ctx.connect::<Words>(follower.process, PORT));
    }

    fn follower(&mut self, conn: Conn) -> usize {
        let known = self.followers.iter().position(|follower| follower.conn == Some(conn));
        known.expect("a follower")
    }

    fn on_write(&mut self, round: u32, ctx: &mut Ctx<'_>) {
        (self.round, self.acks) = (round, 0);
        for (who, follower) in (0..).zip(&mut self.followers) {
            let deadline = ctx.arm(CALL_MAX, Tag::new(DEADLINE));
            follower.deadlines[round as usize % ROUNDS] = deadline;
            if let Some(conn) = follower.conn {
                ctx.send::<Words>(conn, Word { who, round });
            }
        }
    }

    fn on_ack(&mut self, Word { who, round }: Word, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.followers[who as usize].deadlines[round as usize % ROUNDS]);
        if round != self.round {
            return;
        }
        self.acks += 1;
        if self.acks == self.followers.len() / 2 + 1
            && let Some(writer) = self.writer
        {
            ctx.send::<Words>(writer, Word { who: 0, round });
        }
    }

    #[cold]
    fn on_rare(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => (0..self.followers.len()).for_each(|whom| self.connect(whom, ctx)),
            Input::Timer(Tag { kind: RETRY, arg }) => {
                self.connect(usize::try_from(arg).expect("a follower"), ctx);
            }
            Input::Timer(_) => missed(ctx),
            Input::Connection(conn, ConnEvent::Refused) => {
                let whom = self.follower(conn);
                try_again(ctx, whom);
            }
            Input::Connection(conn, ConnEvent::Connected) => {
                let whom = self.follower(conn);
                self.followers[whom].connected = true;
                if self.followers.iter().all(|follower| follower.connected) {
                    ctx.listen::<Words>(PORT);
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
        let word = ctx.take::<Words>(slot);
        if self.writer == Some(conn) {
            self.on_write(word.round, ctx);
        } else {
            self.on_ack(word, ctx);
        }
    }
}

/// Acknowledges whatever it is asked.
#[derive(Clone, Copy, Debug)]
pub struct Follower;

impl Process for Follower {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        if let Input::Connection(conn, ConnEvent::Message(slot)) = input {
            let word = ctx.take::<Words>(slot);
            ctx.send::<Words>(conn, word);
        } else if input == Input::Started {
            ctx.listen::<Words>(PORT);
        }
    }
}
