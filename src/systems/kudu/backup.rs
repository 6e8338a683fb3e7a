//! Backup: a job that brings to one Kudu the rows that have come to another, now and then.
//!
//! Here: its rounds: Spark starts, rows are scanned, those that are new are written.
//! Whoever moves users between sites asks for one out of turn.
//! Never here: how a cluster is called (`clients::kudu`); who uses the copy.
//! Modelled on: `KuduBackup` with a diff scan, and `KuduRestore`, as a scheduler runs them.
//! Left out: files between the two; deleted rows. What a diff scan would leave out travels.

use super::keys;
use crate::clients::kudu::wire::{PAGE, Row, Tablet, TabletRequest, TabletResponse};
use crate::clients::kudu::{Done, KuduClient, KuduClientOptions};
use crate::collections::{OrdMap, OrdSet};
use crate::engine::config::Config;
use crate::engine::ctx::Ctx;
use crate::engine::dice::Purpose;
use crate::engine::distributions::uniform;
use crate::engine::process::{Conn, ConnEvent, Input, Process, Tag};
use crate::engine::time::{Monotonic, SimDuration};
use crate::history::Fact;
use crate::mutation;
use crate::systems::NoteSpec;
use crate::systems::hdfs::api::copy_job::{CopyJob, JOB_PORT, JobMessage};

/// A round is over.
pub(super) const RESTORED: NoteSpec = NoteSpec {
    name: "kudu-backup/restored",
    phrase: "copied {0} new rows; the target is {1s} s behind the source",
    headline: false,
};
/// It is not.
pub(super) const FAILED: NoteSpec = NoteSpec {
    name: "kudu-backup/failed",
    phrase: "backup run failed; the next run will retry from the same point",
    headline: true,
};

const ROUND: u32 = 1;
const STARTED: u32 = 2;
/// Timers of the two clients.
pub(super) const SOURCE: u32 = 0x100;
pub(super) const TARGET: u32 = SOURCE + KuduClient::TIMER_KINDS;

const FIRST_ROUND: Purpose = Purpose::named("kudu-backup/first-round");
const JOB_START: Purpose = Purpose::named("kudu-backup/job-start");

/// Rows written at one time.
const WRITERS: usize = 100;

/// The job and its schedule.
#[derive(Clone)]
pub(super) struct KuduBackup {
    /// None: it runs when somebody asks.
    interval: Option<SimDuration>,
    start: SimDuration,
    tablets: Tablet,
    source: KuduClient,
    target: KuduClient,
    began: Monotonic,
    /// Scans and writes under way, by their numbers; empty: no round is.
    scans: OrdMap<u64, Tablet>,
    writes: OrdSet<u64>,
    starts: bool,
    found: Vec<(Tablet, Row)>,
    /// Keys that the copy has.
    copied: OrdSet<u64>,
    last: u64,
    count: u64,
    failed: bool,
    /// Who has asked for a round, and who is told of the one under way.
    asking: Vec<Conn>,
    told: Vec<Conn>,
}

impl KuduBackup {
    pub(super) fn new(
        config: &Config,
        is_way_back: bool,
        tablets: Tablet,
        [source, target]: [KuduClientOptions; 2],
    ) -> KuduBackup {
        KuduBackup {
            interval: (!is_way_back).then(|| config.get(keys::HADR_KUDU_BACKUP_INTERVAL)),
            start: config.get(keys::HADR_KUDU_BACKUP_START),
            tablets,
            source: KuduClient::new(source),
            target: KuduClient::new(target),
            began: Monotonic::from_nanos(0),
            scans: OrdMap::new(),
            writes: OrdSet::new(),
            starts: false,
            found: Vec::new(),
            copied: OrdSet::new(),
            last: 0,
            count: 0,
            failed: false,
            asking: Vec::new(),
            told: Vec::new(),
        }
    }

    /// A scheduler does not begin a round while the last one goes on.
    fn begin(&mut self, ctx: &mut Ctx<'_>) {
        if !self.starts && self.scans.is_empty() && self.writes.is_empty() {
            self.starts = true;
            let word = ctx.dice(JOB_START, self.last).first();
            let shortest = SimDuration::from_nanos(self.start.as_nanos() / 3);
            ctx.arm(uniform(shortest, self.start, word), Tag::new(STARTED));
        }
    }

    fn scan(&mut self, tablet: Tablet, from: u64, ctx: &mut Ctx<'_>) {
        self.last += 1;
        self.scans.insert(self.last, tablet);
        self.source.begin(self.last, TabletRequest::Scan(tablet, from), ctx);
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
            let note = if failed { FAILED } else { RESTORED };
            ctx.note(Fact::Noted { name: note.note(), fields: [self.count, age.as_nanos(), 0, 0] });
            for conn in self.told.drain(..) {
                ctx.send::<CopyJob>(conn, JobMessage::Ended(!failed));
            }
            if !self.asking.is_empty() {
                self.begin(ctx);
            }
        }
    }

    fn on_written(&mut self, key: u64, done: &Done, ctx: &mut Ctx<'_>) {
        if self.writes.remove(&key) {
            let is_there = *done == Done::Answered(TabletResponse::Written);
            self.failed |= !is_there;
            self.copied.extend(is_there.then_some(key));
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
                    let word = ctx.dice(FIRST_ROUND, u64::from(ctx.starts())).first();
                    ctx.arm(uniform(SimDuration::ZERO, interval, word), Tag::new(ROUND));
                }
            }
            Input::Timer(Tag { kind: ROUND, .. }) => {
                ctx.arm(self.interval.expect("it has a schedule"), Tag::new(ROUND));
                self.begin(ctx);
            }
            Input::Timer(Tag { kind: STARTED, .. }) => {
                self.told.append(&mut self.asking);
                (self.starts, self.began) = (false, ctx.now().monotonic);
                (1..=self.tablets).for_each(|tablet| self.scan(tablet, 0, ctx));
            }
            Input::Timer(tag) if tag.kind < TARGET => self.source.on_timer(tag, ctx),
            Input::Timer(tag) => self.target.on_timer(tag, ctx),
            Input::Connection(conn, ConnEvent::Message(slot)) if ctx.is::<CopyJob>(slot) => {
                if ctx.take::<CopyJob>(slot) == JobMessage::Run {
                    self.asking.push(conn);
                    self.begin(ctx);
                }
            }
            Input::Connection(conn, event) => {
                let is_own = self.source.on_connection(conn, event, ctx)
                    || self.target.on_connection(conn, event, ctx);
                if let (false, ConnEvent::Message(slot)) = (is_own, event) {
                    ctx.discard(slot); // it comes after its connection was given up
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
