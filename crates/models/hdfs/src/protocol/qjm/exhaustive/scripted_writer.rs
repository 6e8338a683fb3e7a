//! A writer that delivers one call at a time, so that a test can crash or pause it between any two.
//!
//! Based on Hadoop's `TestQJMWithFaults`, whose proxies fail the n-th call to a journal.

use std::collections::VecDeque;
use std::sync::Arc;

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::protocol::Outbox;

use super::super::channel::{Failure, IpcFailure};
use super::super::writer::{Effect, Input, Outcome, Timeouts, Writer, WriterRules, WriterSettings};
use super::super::{Answer, Call, LoggerId, TxId};
use super::{Cluster, JOURNALS, NAMESPACE};

/// How a call fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Loss {
    Request,
    Response,
    /// The journal crashes after `writes` disk writes and restarts immediately.
    Journal {
        writes: usize,
    },
}

/// The faults that one writer encounters.
#[derive(Clone, Debug, Default)]
pub(super) struct FaultPlan {
    /// The failing calls: journal index, call number and kind of loss.
    pub(super) lost: Vec<(usize, usize, Loss)>,
    /// A journal that receives no calls, so the other two form the majority.
    pub(super) absent: Option<usize>,
}

#[derive(Clone, Copy)]
pub(super) enum Op {
    Recover,
    Start,
    Write(u64),
    Finalize,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Progress {
    Running,
    Finished,
    /// An operation failed, so the NameNode exits.
    Failed,
}

/// A writer and its remaining operations. Dropping it simulates a crash.
#[derive(Clone)]
pub(super) struct ScriptedWriter {
    name: u64,
    writer: Writer<u64>,
    plan: FaultPlan,
    work: &'static [Op],
    queue: VecDeque<(LoggerId, Call<u64>)>,
    calls: [usize; JOURNALS],
    segment: TxId,
    next: TxId,
    unacknowledged: TxId,
    /// How many of the losses have happened.
    pub(super) losses: usize,
    failed: bool,
    now_ms: u64,
}

impl ScriptedWriter {
    pub(super) fn new(
        name: u64,
        rules: WriterRules,
        work: &'static [Op],
        plan: FaultPlan,
    ) -> ScriptedWriter {
        let timeout = SimDuration::from_secs(1_000_000);
        let timeouts = Timeouts {
            get_journal_state: timeout,
            new_epoch: timeout,
            prepare_recovery: timeout,
            accept_recovery: timeout,
            finalize_segment: timeout,
            start_segment: timeout,
            write_txns: timeout,
            operations: timeout,
        };
        let loggers: Arc<[ProcessId]> = (0..).map(ProcessId).take(JOURNALS).collect();
        let settings = WriterSettings {
            loggers,
            namespace: NAMESPACE,
            timeouts,
            queue_limit_bytes: 1_000,
            rules,
        };
        ScriptedWriter {
            name,
            writer: Writer::new(settings),
            plan,
            work,
            queue: VecDeque::new(),
            calls: [0; JOURNALS],
            segment: TxId(1),
            next: TxId(1),
            unacknowledged: TxId(1),
            losses: 0,
            failed: false,
            now_ms: 0,
        }
    }

    /// The edit that this writer writes at txid `at`. A segment's first edit is the same for all
    /// writers: acceptRecovery compares lengths, not contents, and only that edit can be left alone
    /// on two journals by two different writers.
    fn edit(&self, at: u64) -> u64 {
        if self.segment.0 == at { at } else { self.name * 1_000 + at }
    }

    /// Delivers one call, first starting the next operation if no call is queued.
    pub(super) fn deliver_next(&mut self, cluster: &mut Cluster) -> Progress {
        while self.queue.is_empty() {
            if self.failed {
                return Progress::Failed;
            }
            let Some((op, rest)) = self.work.split_first() else { return Progress::Finished };
            self.work = rest;
            self.now_ms += 2_000; // heartbeats are due again
            let input = self.begin(*op);
            self.step(input, cluster);
        }
        let (logger, call) = self.queue.pop_front().expect("not empty");
        let at = logger.index();
        let nth = self.calls[at];
        self.calls[at] += 1;
        let lost = self.plan.lost.iter().find(|lost| (lost.0, lost.1) == (at, nth));
        let loss =
            if self.plan.absent == Some(at) { Some(Loss::Request) } else { lost.map(|l| l.2) };
        let reply = cluster.deliver(at, call, loss);
        self.losses += usize::from(lost.is_some() && reply.is_none());
        let result = reply.ok_or(Failure::Ipc(IpcFailure::SentAndLost));
        let result: Result<Answer<u64>, Failure> =
            result.and_then(|reply| reply.map_err(Failure::Refused));
        self.step(Input::RpcEnded { logger, result }, cluster);
        Progress::Running
    }

    /// Runs to completion. Returns whether every operation succeeded.
    pub(super) fn finish(&mut self, cluster: &mut Cluster) -> bool {
        loop {
            match self.deliver_next(cluster) {
                Progress::Running => {}
                Progress::Finished => return true,
                Progress::Failed => return false,
            }
        }
    }

    /// Whether this writer is active, yet an older writer had edits acknowledged that it started
    /// after the `paused` state.
    pub(super) fn failed_to_fence(&self, older: &ScriptedWriter, paused: &ScriptedWriter) -> bool {
        self.writer.is_active_writer()
            && older.writer.epoch() < self.writer.epoch()
            && paused.next < older.unacknowledged
    }

    fn begin(&mut self, op: Op) -> Input<u64> {
        match op {
            Op::Recover => Input::Recover,
            Op::Start => {
                self.segment = self.next;
                Input::StartLogSegment { txid: self.next }
            }
            Op::Write(count) => {
                let first = self.next;
                self.next = first.plus(count);
                let edits = (first.0..self.next.0).map(|at| self.edit(at)).collect();
                Input::Flush { segment: self.segment, first, edits, bytes: 1 }
            }
            Op::Finalize => Input::Finalize { start: self.segment, end: TxId(self.next.0 - 1) },
        }
    }

    fn step(&mut self, input: Input<u64>, cluster: &mut Cluster) {
        let mut out = Outbox::default();
        self.writer.step(input, Monotonic::from_nanos(self.now_ms * 1_000_000), &mut out);
        assert_eq!(out.broken, [""; 0]);
        for effect in out.effects {
            match effect {
                Effect::Call { logger, call } => self.queue.push_back((logger, call)),
                Effect::Done(outcome) => self.on_outcome(&outcome, cluster),
                Effect::Arm(_) | Effect::Disarm | Effect::Step(_) => {}
            }
        }
    }

    fn on_outcome(&mut self, outcome: &Outcome, cluster: &mut Cluster) {
        match outcome {
            Outcome::Recovered { segment, .. } => {
                let last = segment.map_or_else(|| cluster.last_finalized(), |found| found.end);
                self.next = last.plus(1);
                self.unacknowledged = self.next;
            }
            Outcome::Flushed { last } => {
                for at in self.unacknowledged.0..=last.0 {
                    cluster.acknowledge(at, self.edit(at));
                }
                self.unacknowledged = last.plus(1);
            }
            Outcome::Failed(_) => self.failed = true,
            Outcome::SegmentStarted | Outcome::Finalized | Outcome::Formatted => {}
        }
    }
}
