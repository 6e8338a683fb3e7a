//! Client: threads that write rows into a table, and look for them when all is over.
//!
//! Here: operations as facts, the audit.
//! Never here: time-outs and repeated calls (`clients::kudu`).
//! Modelled on: sessions that flush each row (`AUTO_FLUSH_SYNC`).

use super::api::{AUDIT_ENDED, KuduClientAdmin, KuduClientCommand};
use crate::clients::kudu::wire::{PAGE, Row, Tablet, TabletRequest, TabletResponse};
use crate::clients::kudu::{Done, KuduClient};
use crate::collections::{OrdMap, OrdSet};
use crate::engine::ctx::Ctx;
use crate::engine::digest::hash;
use crate::engine::process::{ConnEvent, Input, Process, Tag};
use crate::history::{Fact, OpId, Outcome, ServiceName};
use crate::mutation;
use crate::systems::{Operation, Operations};

/// The first kind of its library's timers.
pub(super) const LIBRARY: u32 = 0x10;
const COUNT_BITS: u32 = 32;
/// Operations of the audit have numbers of their own.
const AUDIT: u64 = 1 << 63;

/// A client process.
#[derive(Clone)]
pub(super) struct UpsertClient {
    service: ServiceName,
    operations: Operations,
    kudu: KuduClient,
    /// Of the table.
    tablets: Tablet,
    /// Which thread writes what.
    doing: OrdMap<u64, (usize, Operation)>,
    acknowledged: OrdSet<OpId>,
    /// Which tablet the audit reads, from which key; none: there is none.
    reads: Option<(Tablet, u64)>,
    /// Whose leader has taken a write of the audit. One that was deposed answers scans, but no
    /// majority lets it write.
    believed: Option<Tablet>,
    present: u64,
    absent: u64,
}

impl UpsertClient {
    pub(super) const fn new(
        service: ServiceName,
        operations: Operations,
        kudu: KuduClient,
        tablets: Tablet,
    ) -> UpsertClient {
        UpsertClient {
            service,
            operations,
            kudu,
            tablets,
            doing: OrdMap::new(),
            acknowledged: OrdSet::new(),
            reads: None,
            believed: None,
            present: 0,
            absent: 0,
        }
    }

    /// The table is divided by hashes of its keys.
    fn tablet_of(&self, op: OpId) -> Tablet {
        let bucket = hash(&op.0.to_le_bytes()) % u64::from(self.tablets);
        1 + Tablet::try_from(bucket).expect("a tablet")
    }

    fn write(&mut self, thread: usize, operation: Operation, ctx: &mut Ctx<'_>) {
        let op = operation.op;
        self.doing.insert(op.0, (thread, operation));
        let row = (op.0, Operations::content_of(op).0);
        self.kudu.begin(op.0, TabletRequest::Write(self.tablet_of(op), row), ctx);
    }

    fn on_done(&mut self, number: u64, done: Done, ctx: &mut Ctx<'_>) {
        let Some((thread, operation)) = self.doing.remove(&number) else {
            return self.on_page(done, ctx);
        };
        let outcome = match done {
            Done::Answered(TabletResponse::Written) => Outcome::Served,
            Done::Answered(_) | Done::TimedOut(false) => Outcome::Failed,
            Done::TimedOut(true) => Outcome::Unknown,
        };
        // An audit that runs may be past its page; nor is the write due then.
        if outcome == Outcome::Served && self.reads.is_none() {
            self.acknowledged.insert(operation.op);
        }
        if let Some(next) = self.operations.ended(thread, operation, outcome, ctx) {
            self.write(thread, next, ctx);
        }
    }

    /// Reads on in a tablet from a key.
    fn read_page(&mut self, tablet: Tablet, from: u64, ctx: &mut Ctx<'_>) {
        if tablet <= self.tablets {
            self.reads = Some((tablet, from));
            self.kudu.begin(AUDIT | from, TabletRequest::Scan(tablet, from), ctx);
        } else {
            self.end_audit(ctx);
        }
    }

    fn on_page(&mut self, done: Done, ctx: &mut Ctx<'_>) {
        let Some((tablet, from)) = self.reads.take() else { return };
        let first = u64::from(ctx.me().0) << COUNT_BITS;
        let end = first + (1 << COUNT_BITS);
        let rows = match done {
            Done::Answered(TabletResponse::Rows(rows)) => rows,
            Done::Answered(TabletResponse::Written) => {
                self.believed = Some(tablet);
                return self.read_page(tablet, from, ctx);
            }
            // What it holds is not read.
            Done::Answered(_) | Done::TimedOut(_) => return self.read_page(tablet + 1, first, ctx),
        };
        let last = rows.last().map(|(key, _)| *key).filter(|key| PAGE <= rows.len() && *key < end);
        let found = self.compare(tablet, &rows, last.map_or(end, |last| last + 1));
        if mutation!("kudu/trust-any-scan", self.believed != Some(tablet), false)
            && found.iter().any(|(_, present)| !present)
        {
            self.reads = Some((tablet, from));
            let spare = (end - 1, 0); // no operation has that number
            return self.kudu.begin(AUDIT | spare.0, TabletRequest::Write(tablet, spare), ctx);
        }
        for (op, present) in found {
            self.acknowledged.remove(&op);
            self.present += u64::from(present);
            self.absent += u64::from(!present);
            ctx.note(Fact::Audited { service: self.service, op, present });
        }
        match last {
            Some(last) => self.read_page(tablet, last + 1, ctx),
            None => self.read_page(tablet + 1, first, ctx),
        }
    }

    /// Whether each row that belongs on a page, which ends before `reached`, is there.
    fn compare(&self, tablet: Tablet, rows: &[Row], reached: u64) -> Vec<(OpId, bool)> {
        let looked_for = self.acknowledged.range(..OpId(reached));
        let here = looked_for.filter(|op| self.tablet_of(**op) == tablet);
        let is_there = |op: OpId| rows.binary_search(&(op.0, Operations::content_of(op).0)).is_ok();
        here.map(|op| (*op, is_there(*op))).collect()
    }

    fn end_audit(&mut self, ctx: &mut Ctx<'_>) {
        // What nobody answered for is not read.
        let left = std::mem::take(&mut self.acknowledged).len() as u64;
        let fields = [self.present + self.absent, self.absent, left, 0];
        ctx.note(Fact::Noted { name: AUDIT_ENDED, fields });
    }
}

impl Process for UpsertClient {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => self.operations.start(ctx),
            Input::Connection(conn, event) => {
                let is_own = self.kudu.on_connection(conn, event, ctx);
                if let (false, ConnEvent::Message(slot)) = (is_own, event) {
                    ctx.discard(slot); // it comes after its connection was given up
                }
            }
            Input::Timer(Tag { kind: Operations::NEXT, arg }) => {
                let thread = usize::try_from(arg).expect("a thread");
                if let Some((thread, operation)) = self.operations.next(thread, ctx) {
                    self.write(thread, operation, ctx);
                }
            }
            Input::Timer(tag) => self.kudu.on_timer(tag, ctx),
            Input::Admin(slot) => match ctx.take::<KuduClientAdmin>(slot) {
                KuduClientCommand::StopLoad => self.operations.stop(),
                KuduClientCommand::Audit if self.acknowledged.is_empty() => self.end_audit(ctx),
                KuduClientCommand::Audit => {
                    self.read_page(1, u64::from(ctx.me().0) << COUNT_BITS, ctx);
                }
            },
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        while let Some((number, done)) = self.kudu.done() {
            self.on_done(number, done, ctx);
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            Operations::NEXT => Operations::THINK_TIME,
            _ => self.kudu.tag_name(tag).unwrap_or("timer"),
        }
    }
}
