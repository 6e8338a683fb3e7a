//! A job that periodically copies new rows from one Kudu cluster to another.
//!
//! Each run starts Spark, scans the source and writes the new rows. A site switchover can request
//! an extra run. Follows `KuduBackup` with a diff scan and `KuduRestore`, as run by a scheduler.
//!
//! Intermediate files and deleted rows are not modelled. Rows that a diff scan would skip still
//! cross the network.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{Conn, ConnEvent, Input, Process, Tag};
use hadr_core::engine::random::distributions::uniform;
use hadr_core::engine::random::rng::Purpose;
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::history::HistoryEvent;
use hadr_core::model::EventSpec;
use hadr_core::model::copy_job::{CopyJob, JOB_PORT, JobMessage};
use hadr_core::mutation;
use hadr_status::delivery::record_blocked;

use super::keys;
use crate::client_lib::wire::{PAGE, Row, Tablet, TabletRequest, TabletResponse};
use crate::client_lib::{Done, KuduClient, KuduClientOptions};

/// Recorded when a backup run succeeds.
pub(super) const RESTORED: EventSpec = EventSpec {
    name: "kudu-backup/restored",
    phrase: "copied {0} new rows; the target is {1s} s behind the source",
    headline: false,
};
/// Recorded when a backup run fails.
pub(super) const FAILED: EventSpec = EventSpec {
    name: "kudu-backup/failed",
    phrase: "failed a backup run; the next one will retry from the same point",
    headline: true,
};

const ROUND: u32 = 1;
const STARTED: u32 = 2;
/// First timer kind of the source client. The target client's kinds follow.
pub(super) const SOURCE: u32 = 0x100;
pub(super) const TARGET: u32 = SOURCE + KuduClient::TIMER_KINDS;

const FIRST_ROUND: Purpose = Purpose::named("kudu-backup/first-round");
const JOB_START: Purpose = Purpose::named("kudu-backup/job-start");

/// Maximum number of concurrent row writes.
const WRITERS: usize = 100;

/// The job and its schedule.
#[derive(Clone)]
pub(super) struct KuduBackup {
    /// `None` if the job runs only on request.
    interval: Option<SimDuration>,
    startup_time: SimDuration,
    tablets: Tablet,
    source: KuduClient,
    target: KuduClient,
    began: Monotonic,
    /// Scans in flight, by request number.
    scans: OrdMap<u64, Tablet>,
    writes: OrdSet<u64>,
    is_starting: bool,
    found: Vec<(Tablet, Row)>,
    /// Keys already written to the target.
    copied: OrdSet<u64>,
    last_scan_id: u64,
    count: u64,
    failed: bool,
    /// Connections that requested a run that has not started yet.
    next_run_waiters: Vec<Conn>,
    current_run_waiters: Vec<Conn>,
}

impl KuduBackup {
    pub(super) fn new(
        config: &Config,
        is_failback: bool,
        tablets: Tablet,
        [source, target]: [KuduClientOptions; 2],
    ) -> KuduBackup {
        KuduBackup {
            interval: (!is_failback).then(|| config.get(keys::HADR_KUDU_BACKUP_INTERVAL)),
            startup_time: config.get(keys::HADR_KUDU_BACKUP_START),
            tablets,
            source: KuduClient::new(source),
            target: KuduClient::new(target),
            began: Monotonic::from_nanos(0),
            scans: OrdMap::new(),
            writes: OrdSet::new(),
            is_starting: false,
            found: Vec::new(),
            copied: OrdSet::new(),
            last_scan_id: 0,
            count: 0,
            failed: false,
            next_run_waiters: Vec::new(),
            current_run_waiters: Vec::new(),
        }
    }

    /// Starts a run unless the previous one is still in progress, as a scheduler would.
    fn begin(&mut self, ctx: &mut Ctx<'_>) {
        if !self.is_starting && self.scans.is_empty() && self.writes.is_empty() {
            self.is_starting = true;
            let random = ctx.random(JOB_START, self.last_scan_id).first();
            let shortest = SimDuration::from_nanos(self.startup_time.as_nanos() / 3);
            ctx.arm(uniform(shortest, self.startup_time, random), Tag::new(STARTED));
        }
    }

    fn scan(&mut self, tablet: Tablet, from: u64, ctx: &mut Ctx<'_>) {
        self.last_scan_id += 1;
        self.scans.insert(self.last_scan_id, tablet);
        self.source.begin(self.last_scan_id, TabletRequest::Scan(tablet, from), ctx);
    }

    fn on_scanned(&mut self, number: u64, done: Done, ctx: &mut Ctx<'_>) {
        let Some(tablet) = self.scans.remove(&number) else { return };
        if let Done::Answered(TabletResponse::Rows(rows)) = done {
            if let Some((last, _)) = rows.last().filter(|_| PAGE <= rows.len()) {
                self.scan(tablet, last + 1, ctx);
            }
            let new = rows.into_iter().filter(|(key, _)| {
                mutation!(
                    "kudu/backup-copies-nothing",
                    !self.copied.contains(key),
                    self.copied.contains(key)
                )
            });
            let new = new.filter(|(key, _)| !(mutation!("kudu/backup-skips-rows") && key % 8 == 0));
            self.found.extend(new.map(|row| (tablet, row)));
        } else {
            self.failed = true;
        }
        if self.scans.is_empty() {
            self.count = self.found.len() as u64;
            self.write(ctx);
        }
    }

    fn write(&mut self, ctx: &mut Ctx<'_>) {
        if self.failed {
            self.found.clear();
        }
        while self.writes.len() < WRITERS
            && let Some((tablet, row)) = self.found.pop()
        {
            self.writes.insert(row.0);
            self.target.begin(row.0, TabletRequest::Write(tablet, row), ctx);
        }
        if self.writes.is_empty() {
            let age = ctx.now().monotonic.since(self.began);
            let failed = std::mem::take(&mut self.failed);
            let event = if failed { FAILED } else { RESTORED };
            ctx.record(HistoryEvent::Noted {
                name: event.event_name(),
                fields: [self.count, age.as_nanos(), 0, 0],
            });
            if failed {
                record_blocked(ctx.me(), FAILED, [0; 2], ctx);
            }
            for conn in self.current_run_waiters.drain(..) {
                ctx.send::<CopyJob>(conn, JobMessage::Ended(!failed));
            }
            if !self.next_run_waiters.is_empty() {
                self.begin(ctx);
            }
        }
    }

    fn on_written(&mut self, key: u64, done: &Done, ctx: &mut Ctx<'_>) {
        if self.writes.remove(&key) {
            let is_written = *done == Done::Answered(TabletResponse::Written);
            self.failed |= !is_written;
            self.copied.extend(is_written.then_some(key));
            self.write(ctx);
        }
    }
}

impl Process for KuduBackup {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                ctx.listen::<CopyJob>(JOB_PORT);
                if let Some(interval) = self.interval {
                    let random = ctx.random(FIRST_ROUND, u64::from(ctx.starts())).first();
                    ctx.arm(uniform(SimDuration::ZERO, interval, random), Tag::new(ROUND));
                }
            }
            Input::Timer(Tag { kind: ROUND, .. }) => {
                ctx.arm(self.interval.expect("backups are scheduled"), Tag::new(ROUND));
                self.begin(ctx);
            }
            Input::Timer(Tag { kind: STARTED, .. }) => {
                self.current_run_waiters.append(&mut self.next_run_waiters);
                (self.is_starting, self.began) = (false, ctx.now().monotonic);
                (1..=self.tablets).for_each(|tablet| self.scan(tablet, 0, ctx));
            }
            Input::Timer(tag) if tag.kind < TARGET => self.source.on_timer(tag, ctx),
            Input::Timer(tag) => self.target.on_timer(tag, ctx),
            Input::Connection(conn, ConnEvent::Message(slot)) if ctx.is::<CopyJob>(slot) => {
                if ctx.take::<CopyJob>(slot) == JobMessage::Run {
                    self.next_run_waiters.push(conn);
                    self.begin(ctx);
                }
            }
            Input::Connection(conn, event) => {
                let is_own = self.source.on_connection(conn, event, ctx)
                    || self.target.on_connection(conn, event, ctx);
                if let (false, ConnEvent::Message(slot)) = (is_own, event) {
                    ctx.discard(slot); // Arrived after its connection was abandoned.
                }
            }
            Input::Admin(slot) => ctx.discard(slot),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        while let Some((number, done)) = self.source.done() {
            self.on_scanned(number, done, ctx);
        }
        while let Some((key, done)) = self.target.done() {
            self.on_written(key, &done, ctx);
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        let client = || self.source.tag_name(tag).or_else(|| self.target.tag_name(tag));
        match tag.kind {
            ROUND => "interval of backups",
            STARTED => "start of a Spark job",
            _ => client().unwrap_or("timer"),
        }
    }
}
