//! A client that upserts rows and audits them at the end of the run.
//!
//! Sessions flush every row (`AUTO_FLUSH_SYNC`). Timeouts and retries are in `client_lib`.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::digest::hash;
use hadr_core::engine::process::{Conn, ConnEvent, Input, Process, Tag};
use hadr_core::history::{HistoryEvent, OpId, Outcome, ServiceName};
use hadr_core::model::restart::{RestartEvent, RestartListener};
use hadr_core::model::{Operation, Operations};
use hadr_core::mutation;

use super::api::{AUDIT_ENDED, KuduClientAdmin, KuduClientCommand};
use crate::client_lib::wire::{PAGE, Row, Tablet, TabletRequest, TabletResponse};
use crate::client_lib::{Done, KuduClient};

/// First timer kind of the client library.
pub(super) const LIBRARY_TIMER_BASE: u32 = 0x10;
const COUNT_BITS: u32 = 32;
/// Flag that distinguishes the audit's request numbers.
const AUDIT: u64 = 1 << 63;

#[derive(Clone)]
pub(super) struct UpsertClient {
    service: ServiceName,
    operations: Operations,
    kudu: KuduClient,
    /// Number of tablets in the table.
    tablets: Tablet,
    /// Writes in flight and their threads, by request number.
    in_flight: OrdMap<u64, (usize, Operation)>,
    acknowledged: OrdSet<OpId>,
    /// The tablet and start key that the audit is scanning, if an audit is running.
    audit_cursor: Option<(Tablet, u64)>,
    /// The tablet whose leader has accepted the audit's probe write. A deposed leader still answers
    /// scans, but cannot get a majority for a write.
    verified_tablet: Option<Tablet>,
    present: u64,
    absent: u64,
    /// `None` unless a site failover can move the client.
    restarts: Option<RestartListener>,
}

impl UpsertClient {
    pub(super) const fn new(
        service: ServiceName,
        operations: Operations,
        kudu: KuduClient,
        tablets: Tablet,
        restarts: Option<RestartListener>,
    ) -> UpsertClient {
        UpsertClient {
            service,
            operations,
            kudu,
            tablets,
            in_flight: OrdMap::new(),
            acknowledged: OrdSet::new(),
            audit_cursor: None,
            verified_tablet: None,
            present: 0,
            absent: 0,
            restarts,
        }
    }

    /// The table is hash-partitioned by key.
    fn tablet_of(&self, op: OpId) -> Tablet {
        let bucket = hash(&op.0.to_le_bytes()) % u64::from(self.tablets);
        1 + Tablet::try_from(bucket).expect("the bucket is a tablet index")
    }

    fn write(&mut self, thread: usize, operation: Operation, ctx: &mut Ctx<'_>) {
        let op = operation.op;
        self.in_flight.insert(op.0, (thread, operation));
        let row = (op.0, Operations::content_of(op).0);
        self.kudu.begin(op.0, TabletRequest::Write(self.tablet_of(op), row), ctx);
    }

    fn on_done(&mut self, number: u64, done: Done, ctx: &mut Ctx<'_>) {
        let Some((thread, operation)) = self.in_flight.remove(&number) else {
            return self.on_page(done, ctx);
        };
        match &done {
            Done::Answered(TabletResponse::Written | TabletResponse::Rows(_)) => {}
            Done::Answered(TabletResponse::NotLeader) => ctx.log_error("Illegal state: not leader"),
            Done::Answered(TabletResponse::NotFound) => ctx.log_error("TABLET_NOT_FOUND"),
            Done::TimedOut(_) => ctx.log_error("Timed out: the write missed its deadline"),
        }
        let outcome = match done {
            Done::Answered(TabletResponse::Written) => Outcome::Served,
            Done::Answered(_) | Done::TimedOut(false) => Outcome::Failed,
            Done::TimedOut(true) => Outcome::Unknown,
        };
        // Exclude writes acknowledged during an audit, which may already have scanned their page.
        if outcome == Outcome::Served && self.audit_cursor.is_none() {
            self.acknowledged.insert(operation.op);
        }
        if let Some(next) = self.operations.ended(thread, operation, outcome, ctx) {
            self.write(thread, next, ctx);
        }
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        match self.restarts.as_mut().map(|restarts| restarts.on_connection(conn, event, ctx)) {
            Some(RestartEvent::Restart) => self.kudu.router.restart(ctx),
            Some(RestartEvent::Handled) => {}
            Some(RestartEvent::Unrelated) | None => {
                let is_own = self.kudu.on_connection(conn, event, ctx);
                if let (false, ConnEvent::Message(slot)) = (is_own, event) {
                    ctx.discard(slot); // Arrived after its connection was abandoned.
                }
            }
        }
    }

    fn begin_audit(&mut self, ctx: &mut Ctx<'_>) {
        // The runner lists the writes from before this client's last start.
        self.acknowledged.extend(ctx.files("earlier-write").iter().map(|file| OpId(file.1)));

        if self.acknowledged.is_empty() {
            self.end_audit(ctx);
        } else {
            self.read_page(1, u64::from(ctx.me().0) << COUNT_BITS, ctx);
        }
    }

    /// Scans the next page of `tablet`, starting at key `from`.
    fn read_page(&mut self, tablet: Tablet, from: u64, ctx: &mut Ctx<'_>) {
        if tablet <= self.tablets {
            self.audit_cursor = Some((tablet, from));
            self.kudu.begin(AUDIT | from, TabletRequest::Scan(tablet, from), ctx);
        } else {
            self.end_audit(ctx);
        }
    }

    fn on_page(&mut self, done: Done, ctx: &mut Ctx<'_>) {
        let Some((tablet, from)) = self.audit_cursor.take() else { return };
        let first = u64::from(ctx.me().0) << COUNT_BITS;
        let end = first + (1 << COUNT_BITS);
        let rows = match done {
            Done::Answered(TabletResponse::Rows(rows)) => rows,
            Done::Answered(TabletResponse::Written) => {
                self.verified_tablet = Some(tablet);
                return self.read_page(tablet, from, ctx);
            }
            // The rest of this tablet counts as unreadable.
            Done::Answered(_) | Done::TimedOut(_) => return self.read_page(tablet + 1, first, ctx),
        };
        let last = rows.last().map(|(key, _)| *key).filter(|key| PAGE <= rows.len() && *key < end);
        let found = self.compare(tablet, &rows, last.map_or(end, |last| last + 1));
        if mutation!("kudu/trust-any-scan", self.verified_tablet != Some(tablet), false)
            && found.iter().any(|(_, present)| !present)
        {
            self.audit_cursor = Some((tablet, from));
            let probe_row = (end - 1, 0); // No operation uses this key.
            return self.kudu.begin(
                AUDIT | probe_row.0,
                TabletRequest::Write(tablet, probe_row),
                ctx,
            );
        }
        for (op, present) in found {
            self.acknowledged.remove(&op);
            self.present += u64::from(present);
            self.absent += u64::from(!present);
            ctx.record(HistoryEvent::Audited { service: self.service, op, present });
        }
        match last {
            Some(last) => self.read_page(tablet, last + 1, ctx),
            None => self.read_page(tablet + 1, first, ctx),
        }
    }

    /// Returns whether each acknowledged row of `tablet` with a key below `reached` is in `rows`.
    fn compare(&self, tablet: Tablet, rows: &[Row], reached: u64) -> Vec<(OpId, bool)> {
        let expected = self.acknowledged.range(..OpId(reached));
        let in_tablet = expected.filter(|op| self.tablet_of(**op) == tablet);
        let is_present =
            |op: OpId| rows.binary_search(&(op.0, Operations::content_of(op).0)).is_ok();
        in_tablet.map(|op| (*op, is_present(*op))).collect()
    }

    fn end_audit(&mut self, ctx: &mut Ctx<'_>) {
        // The remaining rows could not be read.
        let unreadable = std::mem::take(&mut self.acknowledged).len() as u64;
        let fields = [self.present + self.absent, self.absent, unreadable, 0];
        ctx.record(HistoryEvent::Noted { name: AUDIT_ENDED, fields });
    }
}

impl Process for UpsertClient {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                if self.restarts.is_some() {
                    RestartListener::listen(ctx);
                }
                self.operations.start(ctx);
            }
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Timer(Tag { kind: Operations::NEXT, arg }) => {
                let thread = usize::try_from(arg).expect("the tag holds a thread index");
                if let Some((thread, operation)) = self.operations.next(thread, ctx) {
                    self.write(thread, operation, ctx);
                }
            }
            Input::Timer(tag) => self.kudu.on_timer(tag, ctx),
            Input::Admin(slot) => match ctx.take::<KuduClientAdmin>(slot) {
                KuduClientCommand::StopLoad => self.operations.stop(),
                KuduClientCommand::Audit => self.begin_audit(ctx),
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
