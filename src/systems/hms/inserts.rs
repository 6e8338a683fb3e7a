//! Inserts: threads whose statements overwrite whole tables, each under a transaction of Hive.
//!
//! Here: a statement from its lock to its commit, and the job that it waits for between.
//! Never here: locks and heartbeats (`clients::metastore::transactions`).
//! Modelled on: INSERT OVERWRITE of a transactional table, which locks that exclusively.
//! Left out: the files that the job writes, `HiveServer2` itself: its sessions are these threads.

use super::api::{AUDIT_ENDED, HmsClientAdmin, HmsClientCommand, changed_table};
use super::client::LIBRARY;
use crate::clients::metastore::transactions::{Told, TxnManager, TxnOptions};
use crate::engine::ctx::Ctx;
use crate::engine::process::{ConnEvent, Input, Process, Tag, Timer};
use crate::engine::time::SimDuration;
use crate::history::{Fact, Outcome};
use crate::systems::{MarkSpec, Operation, Operations};

/// A job begins.
pub(super) const LOCKED: MarkSpec = MarkSpec {
    name: "hive/table-locked",
    ends_phase: None,
    meaning: "a Hive statement has locked the table that it will overwrite",
};

/// The timer of a job's end; its argument is the thread.
const JOB: u32 = 1;

#[derive(Clone)]
struct Thread {
    transactions: TxnManager,
    doing: Option<Operation>,
    job: Option<Timer>,
}

/// A client process: the n-th threads of all of them write the same table.
#[derive(Clone)]
pub(super) struct Inserter {
    operations: Operations,
    /// How long a job runs.
    takes: SimDuration,
    threads: Vec<Thread>,
}

impl Inserter {
    pub(super) fn new(
        (operations, threads): (Operations, u32),
        takes: SimDuration,
        options: &TxnOptions,
    ) -> Inserter {
        let thread = |nth| {
            let mut options = options.clone();
            options.metastore.base_kind = LIBRARY + nth * TxnManager::TIMER_KINDS;
            Thread { transactions: TxnManager::new(options), doing: None, job: None }
        };
        Inserter { operations, takes, threads: (0..threads).map(thread).collect() }
    }

    fn begin(&mut self, nth: usize, operation: Operation, ctx: &mut Ctx<'_>) {
        let table = changed_table(u32::try_from(nth).expect("threads are few"));
        self.threads[nth].doing = Some(operation);
        self.threads[nth].transactions.begin(table, ctx);
    }

    fn on_told(&mut self, nth: usize, told: Told, ctx: &mut Ctx<'_>) {
        let thread = &mut self.threads[nth];
        let outcome = match told {
            Told::Locked => {
                ctx.mark(LOCKED.mark());
                thread.job = Some(ctx.arm(self.takes, Tag::with(JOB, nth as u64)));
                return;
            }
            Told::Committed => Outcome::Served,
            Told::Failed { maybe_committed: true } => Outcome::Unknown,
            Told::Failed { maybe_committed: false } => Outcome::Failed,
        };
        if let Some(job) = thread.job.take() {
            ctx.cancel(job); // `checkHeartbeaterLockException`: it is killed
        }
        let Some(operation) = thread.doing.take() else { return };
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
                let taken = threads.any(|one| one.transactions.on_connection(conn, event, ctx));
                if let (false, ConnEvent::Message(slot)) = (taken, event) {
                    ctx.discard(slot); // it comes after its connection was given up
                }
            }
            Input::Timer(Tag { kind: Operations::NEXT, arg }) => {
                let thread = usize::try_from(arg).expect("a thread");
                if let Some((thread, operation)) = self.operations.next(thread, ctx) {
                    self.begin(thread, operation, ctx);
                }
            }
            Input::Timer(Tag { kind: JOB, arg }) => {
                let thread = &mut self.threads[usize::try_from(arg).expect("a thread")];
                thread.job = None;
                thread.transactions.commit(ctx);
            }
            Input::Timer(tag) => {
                let thread = ((tag.kind - LIBRARY) / TxnManager::TIMER_KINDS) as usize;
                self.threads[thread].transactions.on_timer(tag, ctx);
            }
            Input::Admin(slot) => match ctx.take::<HmsClientAdmin>(slot) {
                HmsClientCommand::Watch => {}
                HmsClientCommand::StopLoad => self.operations.stop(),
                // What one has written the next one overwrites.
                HmsClientCommand::Audit => {
                    ctx.note(Fact::Noted { name: AUDIT_ENDED, fields: [0; 4] });
                }
            },
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        for thread in 0..self.threads.len() {
            while let Some(told) = self.threads[thread].transactions.told() {
                self.on_told(thread, told, ctx);
            }
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        let mut threads = self.threads.iter();
        match tag.kind {
            Operations::NEXT => Operations::THINK_TIME,
            JOB => "job",
            _ => threads.find_map(|one| one.transactions.tag_name(tag)).unwrap_or("timer"),
        }
    }
}
