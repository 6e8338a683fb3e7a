//! Operations: when the threads of a client process begin one, and what the history hears of it.
//!
//! Here: closed and open arrivals, the queue before busy threads, numbers and contents.
//! Never here: what an operation does.
//! Modelled on: closed and open system models (Schroeder, Wierman, Harchol-Balter, NSDI 2006).

use std::collections::VecDeque;

use super::build::{Arrival, Load};
use crate::engine::ctx::Ctx;
use crate::engine::dice::Purpose;
use crate::engine::digest::hash;
use crate::engine::distributions::{exponential, uniform};
use crate::engine::process::Tag;
use crate::engine::time::{Monotonic, SimDuration};
use crate::history::{ContentHash, Fact, OpId, Outcome, ServiceName};

const START_PHASE: Purpose = Purpose::named("client/start-phase");
const ARRIVAL: Purpose = Purpose::named("client/arrival");

/// Operations that wait for a thread of an open load; further ones fail.
const WAITING_MAX: usize = 1_024;
const COUNT_BITS: u32 = 32;
/// Threads of a client process whose operations do not wait for each other.
const OPEN_THREADS_MIN: u32 = 8;

/// An operation that a thread is to carry out, or has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Operation {
    /// Its number: the process, and a count.
    pub op: OpId,
    /// When its user wanted it.
    pub began: Monotonic,
}

/// The operations of one client process.
#[derive(Clone, Debug)]
pub struct Operations {
    service: ServiceName,
    writes: bool,
    /// Payload of each.
    bytes: u64,
    arrival: Arrival,
    /// From the first start of the process to its first operation.
    delay: SimDuration,
    busy: Vec<bool>,
    waiting: VecDeque<Operation>,
    count: u32,
    arrivals: u64,
    stopped: bool,
}

impl Operations {
    /// The kind of the timer that brings the next operation; its argument is the thread.
    pub const NEXT: u32 = 0;
    /// What that timer is called.
    pub const THINK_TIME: &str = "client think time";

    /// Of a service as a scenario's load says, and how many threads carry them out.
    pub fn of(service: ServiceName, writes: bool, load: &Load) -> (Operations, u32) {
        let threads = Operations::threads_of(load);
        let arrival = match load.arrival {
            Arrival::Closed { .. } => load.arrival,
            Arrival::Open { mean_gap } => {
                Arrival::Open { mean_gap: mean_gap.times(u64::from(load.clients)) }
            }
        };
        let operations = Operations {
            service,
            writes,
            bytes: 0,
            arrival,
            delay: SimDuration::ZERO,
            busy: vec![false; threads as usize],
            waiting: VecDeque::new(),
            count: 0,
            arrivals: 0,
            stopped: false,
        };
        (operations, threads)
    }

    /// How many threads of a client process carry them out.
    pub fn threads_of(load: &Load) -> u32 {
        match load.arrival {
            Arrival::Closed { .. } => load.threads,
            Arrival::Open { .. } => load.threads.max(OPEN_THREADS_MIN),
        }
    }

    /// The same with so much payload each.
    #[must_use]
    pub fn with_bytes(self, bytes: u64) -> Operations {
        Operations { bytes, ..self }
    }

    /// The same, of clients that come when their servers are up.
    #[must_use]
    pub fn once_settled(self, load: &Load) -> Operations {
        Operations { delay: load.settled_after, ..self }
    }

    /// What an operation writes.
    pub fn content_of(op: OpId) -> ContentHash {
        ContentHash(hash(&op.0.to_le_bytes()))
    }

    /// Before an operation of a closed loop is invoked: each thread waits for itself.
    pub fn note_thread(op: OpId, thread: usize, ctx: &mut Ctx<'_>) {
        if thread != 0 {
            let thread = u32::try_from(thread).expect("threads are few");
            ctx.note(Fact::Threaded { op, thread });
        }
    }

    /// The process has started.
    pub fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.count = (ctx.starts() - 1) << 24; // a restarted process numbers on
        let delay = if ctx.starts() == 1 { self.delay } else { SimDuration::ZERO };
        match self.arrival {
            Arrival::Closed { pace } => {
                for thread in 0..self.busy.len() as u64 {
                    let word = ctx.dice(START_PHASE, thread).first();
                    ctx.arm(uniform(delay, delay + pace, word), Tag::with(Self::NEXT, thread));
                }
            }
            Arrival::Open { mean_gap } => self.await_arrival(delay, mean_gap, ctx),
        }
    }

    fn await_arrival(&mut self, delay: SimDuration, mean_gap: SimDuration, ctx: &mut Ctx<'_>) {
        let word = ctx.dice(ARRIVAL, self.arrivals).first();
        self.arrivals += 1;
        ctx.arm(delay + exponential(ctx.think_time(mean_gap), word), Tag::new(Self::NEXT));
    }

    /// No further operation begins.
    pub const fn stop(&mut self) {
        self.stopped = true;
    }

    /// The timer for `thread` went off. Gives an operation, and who carries it out.
    pub fn next(&mut self, thread: usize, ctx: &mut Ctx<'_>) -> Option<(usize, Operation)> {
        if self.stopped {
            return None;
        }
        let op = OpId(u64::from(ctx.me().0) << COUNT_BITS | u64::from(self.count));
        self.count += 1;
        let Operations { service, writes: write, bytes, .. } = *self;
        let content = Self::content_of(op);
        Self::note_thread(op, thread, ctx); // an open load's timer is that of the first
        ctx.note(Fact::Invoked { service, op, write, bytes, content });
        let operation = Operation { op, began: ctx.now().monotonic };
        let thread = match self.arrival {
            Arrival::Closed { .. } => Some(thread),
            Arrival::Open { mean_gap } => {
                self.await_arrival(SimDuration::ZERO, mean_gap, ctx);
                self.busy.iter().position(|busy| !busy)
            }
        };
        if let Some(thread) = thread {
            self.busy[thread] = true;
            return Some((thread, operation));
        }
        if self.waiting.len() < WAITING_MAX {
            self.waiting.push_back(operation);
        } else {
            ctx.note(Fact::Ended { service, op, outcome: Outcome::Failed });
        }
        None
    }

    /// An operation of a thread has ended. Gives the one that it carries out next, if any waits.
    pub fn ended(
        &mut self,
        thread: usize,
        Operation { op, began }: Operation,
        outcome: Outcome,
        ctx: &mut Ctx<'_>,
    ) -> Option<Operation> {
        ctx.note(Fact::Ended { service: self.service, op, outcome });
        if let Arrival::Closed { pace } = self.arrival {
            let took = ctx.now().monotonic.since(began);
            ctx.arm(
                ctx.think_time(pace).saturating_sub(took),
                Tag::with(Self::NEXT, thread as u64),
            );
        }
        let next = self.waiting.pop_front();
        self.busy[thread] = next.is_some();
        next
    }
}
