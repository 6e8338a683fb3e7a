//! Workloads: what simulators are compared by: PHOLD, heartbeats, quorum writes.
//!
//! Here: the processes, the little that they say to each other, the `System` value.
//! Never here: a model of any real system.
//! Modelled on: docs/performance.md, W1 to W3.

pub mod heartbeats;
pub mod phold;
pub mod quorum_writes;
pub mod system;

use crate::engine::{Ctx, Interface, Port, SimDuration, Tag, Timer};

const PORT: Port = Port(7_000);

/// Who, and which round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Word {
    who: u32,
    round: u32,
}

/// All that is said.
#[derive(Debug)]
pub struct Words;

impl Interface for Words {
    const NAME: &'static str = "Words";
    type Message = Word;
    fn kind(_word: &Word) -> &'static str {
        "word"
    }
    fn bytes(_word: &Word) -> u32 {
        8
    }
}

/// A port is not open yet: its process starts a moment later. The tag's argument says whose it is.
const RETRY: u32 = 1;

fn try_again(ctx: &mut Ctx<'_>, whom: usize) -> Timer {
    ctx.arm(SimDuration::from_millis(100), Tag::with(RETRY, whom as u64))
}

/// A time-out that must never pass, since what it waits for comes in time.
const DEADLINE: u32 = 2;

fn missed(ctx: &mut Ctx<'_>) {
    ctx.invariant("workloads-deadline", false);
}
