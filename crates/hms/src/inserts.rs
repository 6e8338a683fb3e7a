//! A workload of `INSERT OVERWRITE` statements on transactional tables: lock exclusively, run a
//! job, commit.
//!
//! The threads stand for `HiveServer2` sessions. The server itself and the job's files are not
//! modelled.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::metrics::Scrape;
use hadr_core::engine::process::{ConnEvent, Input, Process, Tag, Timer};
use hadr_core::engine::time::SimDuration;
use hadr_core::history::{HistoryEvent, Outcome};
use hadr_core::model::{Operation, Operations, TracepointSpec};
use hadr_status::Report;

use super::api::{AUDIT_ENDED, HmsClientAdmin, HmsClientCommand, changed_table};
use super::client::CLIENT_TIMER_BASE;
use crate::client_lib::transactions::{TxnEvent, TxnManager, TxnOptions};

pub(super) const LOCKED: TracepointSpec = TracepointSpec {
    name: "hive/table-locked",
    ends_phase: None,
    meaning: "a Hive statement has locked the table that it will overwrite",
};

/// The timer of a job's end; its argument is the thread.
const JOB: u32 = 1;

#[derive(Clone)]
struct Thread {
    transactions: TxnManager,
    in_flight: Option<Operation>,
    job: Option<Timer>,
}

/// A client process. Thread N of every such process writes the same table.
#[derive(Clone)]
pub(super) struct Inserter {
    operations: Operations,
    job_duration: SimDuration,
    threads: Vec<Thread>,
}

impl Inserter {
    pub(super) fn new(
        (operations, threads): (Operations, u32),
        job_duration: SimDuration,
        options: &TxnOptions,
    ) -> Inserter {
        let thread = |nth| {
            let mut options = options.clone();
            options.metastore.base_kind = CLIENT_TIMER_BASE + nth * TxnManager::TIMER_KINDS;
            Thread { transactions: TxnManager::new(options), in_flight: None, job: None }
        };
        Inserter { operations, job_duration, threads: (0..threads).map(thread).collect() }
    }

    fn begin(&mut self, nth: usize, operation: Operation, ctx: &mut Ctx<'_>) {
        let table = changed_table(u32::try_from(nth).expect("the index fits in u32"));
        self.threads[nth].in_flight = Some(operation);
        self.threads[nth].transactions.begin(table, ctx);
    }

    fn on_txn_event(&mut self, nth: usize, event: TxnEvent, ctx: &mut Ctx<'_>) {
        let thread = &mut self.threads[nth];
        let outcome = match event {
            TxnEvent::Locked => {
                ctx.tracepoint(LOCKED.tracepoint());
                thread.job = Some(ctx.arm(self.job_duration, Tag::with(JOB, nth as u64)));
                return;
            }
            TxnEvent::Committed => Outcome::Served,
            TxnEvent::Failed { maybe_committed: true } => Outcome::Unknown,
            TxnEvent::Failed { maybe_committed: false } => Outcome::Failed,
        };
        if let Some(job) = thread.job.take() {
            ctx.cancel(job); // `checkHeartbeaterLockException` kills the job
        }
        let Some(operation) = thread.in_flight.take() else { return };
        if let Some(next) = self.operations.ended(nth, operation, outcome, ctx) {
            self.begin(nth, next, ctx);
        }
    }
}

impl Process for Inserter {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => self.operations.start(ctx),
            Input::Connection(conn, event) => {
                let mut threads = self.threads.iter_mut();
                let taken =
                    threads.any(|thread| thread.transactions.on_connection(conn, event, ctx));
                if let (false, ConnEvent::Message(slot)) = (taken, event) {
                    ctx.discard(slot); // arrived on an abandoned connection
                }
            }
            Input::Timer(Tag { kind: Operations::NEXT, arg }) => {
                let thread = usize::try_from(arg).expect("the tag holds a thread index");
                if let Some((thread, operation)) = self.operations.next(thread, ctx) {
                    self.begin(thread, operation, ctx);
                }
            }
            Input::Timer(Tag { kind: JOB, arg }) => {
                let thread =
                    &mut self.threads[usize::try_from(arg).expect("the tag holds a thread index")];
                thread.job = None;
                thread.transactions.commit(ctx);
            }
            Input::Timer(tag) => {
                let thread = ((tag.kind - CLIENT_TIMER_BASE) / TxnManager::TIMER_KINDS) as usize;
                self.threads[thread].transactions.on_timer(tag, ctx);
            }
            Input::Admin(slot) => match ctx.take::<HmsClientAdmin>(slot) {
                HmsClientCommand::Watch => {}
                HmsClientCommand::StopLoad => self.operations.stop(),
                // Nothing to audit: each statement overwrites the previous one.
                HmsClientCommand::Audit => {
                    ctx.record(HistoryEvent::Noted { name: AUDIT_ENDED, fields: [0; 4] });
                }
            },
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        for thread in 0..self.threads.len() {
            while let Some(event) = self.threads[thread].transactions.next_event() {
                self.on_txn_event(thread, event, ctx);
            }
        }
    }

    fn export_metrics(&self, scrape: &mut Scrape) {
        let waiting = self.threads.iter().filter(|thread| thread.transactions.awaits_lock());
        Report::LockWaits(waiting.count() as u64).export(scrape);
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        let mut threads = self.threads.iter();
        match tag.kind {
            Operations::NEXT => Operations::THINK_TIME,
            JOB => "job",
            _ => threads.find_map(|thread| thread.transactions.tag_name(tag)).unwrap_or("timer"),
        }
    }
}
