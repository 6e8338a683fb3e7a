//! A workload of `INSERT OVERWRITE` statements on transactional tables: lock exclusively, run a
//! job, commit.
//!
//! The threads stand for `HiveServer2` sessions. The server itself and the job's files are not
//! modelled.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::metrics::Scrape;
use hadr_core::engine::process::{ConnEvent, Input, Process, Tag, Timer};
use hadr_core::engine::time::SimDuration;
use hadr_core::history::{Outcome, ServiceName};
use hadr_core::model::{Operation, Operations, TracepointSpec};
use hadr_status::Report;

use super::api::{HmsClientAdmin, HmsClientCommand, changed_table};
use super::client::CLIENT_TIMER_BASE;
use crate::client_lib::transactions::{TxnEvent, TxnManager, TxnOptions};
use crate::client_lib::{MetaStoreClient, MetaStoreOptions};
use crate::insert_audit::InsertAudit;
use crate::write_trace;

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
    /// The last transaction that got its lock.
    txn: u64,
}

/// A client process. Thread N of every such process writes the same table.
#[derive(Clone)]
pub(super) struct Inserter {
    service: ServiceName,
    operations: Operations,
    job_duration: SimDuration,
    threads: Vec<Thread>,
    audit: InsertAudit,
}

impl Inserter {
    pub(super) fn new(
        service: ServiceName,
        (operations, threads): (Operations, u32),
        job_duration: SimDuration,
        options: &TxnOptions,
    ) -> Inserter {
        let thread = |nth| {
            let mut options = options.clone();
            options.metastore.base_kind = CLIENT_TIMER_BASE + nth * TxnManager::TIMER_KINDS;
            Thread { transactions: TxnManager::new(options), in_flight: None, job: None, txn: 0 }
        };
        let base_kind = CLIENT_TIMER_BASE + threads * TxnManager::TIMER_KINDS;
        let auditor = MetaStoreOptions { base_kind, ..options.metastore.clone() };
        let audit = InsertAudit::new(service, MetaStoreClient::new(auditor));
        let threads = (0..threads).map(thread).collect();
        Inserter { service, operations, job_duration, threads, audit }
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
                thread.txn = thread.transactions.txn();
                if let Some(operation) = thread.in_flight {
                    let fields = [thread.txn, operation.op.0, self.service.0.into()];
                    write_trace::record(write_trace::NUMBERED, fields, ctx);
                }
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
        if outcome == Outcome::Served {
            self.audit.on_committed(operation.op, thread.txn);
        }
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
                let taken = threads
                    .any(|thread| thread.transactions.on_connection(conn, event, ctx))
                    || self.audit.metastore.on_connection(conn, event, ctx);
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
                match self.threads.get_mut(thread) {
                    Some(thread) => _ = thread.transactions.on_timer(tag, ctx),
                    None => _ = self.audit.metastore.on_timer(tag, ctx),
                }
            }
            Input::Admin(slot) => match ctx.take::<HmsClientAdmin>(slot) {
                HmsClientCommand::Watch => {}
                HmsClientCommand::StopLoad => self.operations.stop(),
                HmsClientCommand::Audit => self.audit.check_next(ctx),
            },
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        for thread in 0..self.threads.len() {
            while let Some(event) = self.threads[thread].transactions.next_event() {
                self.on_txn_event(thread, event, ctx);
            }
        }
        self.audit.poll(ctx);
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
