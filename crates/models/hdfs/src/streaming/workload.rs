//! A client process that keeps one file open and flushes every record, like a Flume sink or a
//! write-ahead log. After an error or a restart, it recovers the file's lease and continues.

use std::collections::VecDeque;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{ConnEvent, Input, Process, Tag};
use hadr_core::engine::random::rng::{Purpose, below};
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::history::{OpId, Outcome, ServiceName};
use hadr_core::model::{Operation, Operations};
use hadr_core::rpc::hadoop_ipc::CallId;

use super::audit::{ACKNOWLEDGED, Acknowledged, Audit, RETRY_AUDIT, own_path};
use super::roles::{WriterAdmin, WriterCommand};
use super::visibility::{self, ReadBack};
use super::{StreamClient, StreamEvent, StreamOutcome};
use crate::api::client_namenode::{
    ClientRequest, ClientResponse, FILE_NOT_FOUND, FilePath, is_from_an_active,
};
use crate::api::site_tracker::SiteTracker;
use crate::api::stream_transfer::StreamRecord;
use crate::streams::Ended;

const DURABILITY: Purpose = Purpose::named("hdfs-stream/durability");
const READ_BACK: Purpose = Purpose::named("hdfs-stream/read-back");
/// Timer kind that ends the pause after an error.
const REOPEN: u32 = 1;
const ERROR_PAUSE: SimDuration = SimDuration::from_secs(1);
/// `hbase.lease.recovery.timeout`
const RECOVERY_TIMEOUT: SimDuration = SimDuration::from_secs(900);
/// The key of the current file. Background recoveries count up from it, and the audit uses file
/// names, which are higher.
const CURRENT: u64 = 0;

#[derive(Clone, Copy, Debug)]
pub(super) struct WriterOptions {
    pub(super) service: ServiceName,
    pub(super) record_bytes: u32,
    /// Zero keeps a file open until it fails.
    pub(super) roll_interval: SimDuration,
    pub(super) appends: bool,
    pub(super) hflush_weight: u64,
    pub(super) hsync_weight: u64,
    /// Relative to the sum of the other two, since a read follows a flush.
    pub(super) read_weight: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    Closed,
    Open {
        since: Monotonic,
    },
    /// Closing or recovering the file, or pausing after an error.
    Busy,
}

#[derive(Clone)]
pub(super) struct StreamWriter {
    options: WriterOptions,
    hdfs: StreamClient,
    operations: Operations,
    state: State,
    /// The name of the current or previous file.
    file: Option<u64>,
    /// Whether the NameNode has yet to confirm that it created the file.
    is_creating: bool,
    has_unreported_error: bool,
    files_created: u64,
    recoveries: u64,
    /// Operations, with their threads, that wait for an open file.
    waiting: VecDeque<(usize, Operation)>,
    flushing: VecDeque<(usize, Operation)>,
    /// The listing in which an operator's command looks for open files, and its directory.
    listing: Option<(CallId, u64)>,
    read_back: Option<ReadBack>,
    audit: Option<Audit>,
    /// Set if the writer can be redirected to another site.
    site_tracker: Option<SiteTracker>,
}

impl StreamWriter {
    pub(super) const fn new(
        options: WriterOptions,
        hdfs: StreamClient,
        operations: Operations,
        site_tracker: Option<SiteTracker>,
    ) -> StreamWriter {
        StreamWriter {
            options,
            hdfs,
            operations,
            state: State::Closed,
            file: None,
            is_creating: false,
            has_unreported_error: false,
            files_created: 0,
            recoveries: 0,
            waiting: VecDeque::new(),
            flushing: VecDeque::new(),
            listing: None,
            read_back: None,
            audit: None,
            site_tracker,
        }
    }

    fn on_started(&mut self, ctx: &mut Ctx<'_>) {
        self.hdfs.start(ctx);
        self.operations.start(ctx);
        let acknowledged = ctx.records::<Acknowledged>(ACKNOWLEDGED);
        self.file = acknowledged.and_then(|log| log.last()).map(|entry| entry.file);
        self.recover_file(ctx);
    }

    /// Recovers the lease of the previous file. Only an appending writer waits for the result.
    fn recover_file(&mut self, ctx: &mut Ctx<'_>) {
        self.state = State::Closed;
        let Some(path) = self.file.map(|name| own_path(name, ctx)) else { return };
        if self.options.appends {
            self.state = State::Busy;
            self.hdfs.recover_lease(CURRENT, path, RECOVERY_TIMEOUT, ctx);
        } else {
            self.recover_in_background(path, ctx);
        }
    }

    fn recover_in_background(&mut self, path: FilePath, ctx: &mut Ctx<'_>) {
        self.recoveries += 1;
        self.hdfs.recover_lease(CURRENT + self.recoveries, path, RECOVERY_TIMEOUT, ctx);
    }

    fn open(&mut self, ctx: &mut Ctx<'_>) {
        self.state = State::Open { since: ctx.now().monotonic };
        if let Some(name) = self.file.filter(|_| self.options.appends) {
            return self.hdfs.append(CURRENT, own_path(name, ctx), ctx);
        }
        self.files_created += 1;
        self.is_creating = !self.options.appends;
        let name = *self.file.insert(u64::from(ctx.starts()) << 32 | self.files_created);
        self.hdfs.create(CURRENT, own_path(name, ctx), ctx);
    }

    /// Writes the waiting records, then closes the file if it is old enough.
    fn write_waiting(&mut self, ctx: &mut Ctx<'_>) {
        if self.waiting.is_empty() || self.audit.is_some() {
            return;
        }
        if self.state == State::Closed {
            self.open(ctx);
        }
        let State::Open { since } = self.state else { return };
        let WriterOptions { record_bytes, roll_interval, hflush_weight, hsync_weight, .. } =
            self.options;
        for (_, Operation { op, .. }) in &self.waiting {
            self.hdfs.write(CURRENT, StreamRecord::new([op.0, 0, 0, 0], record_bytes));
            let random = ctx.random(DURABILITY, op.0).first();
            match below(random, (hflush_weight + hsync_weight).max(1)) < hsync_weight {
                true => self.hdfs.hsync(CURRENT, ctx),
                false => self.hdfs.hflush(CURRENT, ctx),
            }
        }
        self.flushing.append(&mut self.waiting);
        if !roll_interval.is_zero() && roll_interval <= ctx.now().monotonic.since(since) {
            self.state = State::Busy;
            self.hdfs.close(CURRENT, ctx);
        }
    }

    fn end(&mut self, (thread, write): (usize, Operation), outcome: Outcome, ctx: &mut Ctx<'_>) {
        let next = self.operations.ended(thread, write, outcome, ctx);
        self.waiting.extend(next.map(|next| (thread, next)));
    }

    fn sample_read_back(&mut self, path: FilePath, op: OpId, ctx: &mut Ctx<'_>) {
        let WriterOptions { hflush_weight, hsync_weight, read_weight, .. } = self.options;
        let flushes = (hflush_weight + hsync_weight).max(1);
        if read_weight != 0
            && self.read_back.is_none()
            && below(ctx.random(READ_BACK, op.0).first(), flushes) < read_weight
        {
            self.read_back = Some(ReadBack::start(path, op, &mut self.hdfs, ctx));
        }
    }

    fn on_current_file(&mut self, outcome: &StreamOutcome, ctx: &mut Ctx<'_>) {
        match outcome {
            StreamOutcome::Flushed(_) => {
                let write = self.flushing.pop_front().expect("each flush is reported once");
                let file = self.file.expect("a file is open");
                ctx.append(ACKNOWLEDGED, Acknowledged { file, op: write.1.op });
                self.site_tracker.iter().for_each(|tracker| tracker.record_served(true, ctx));
                self.sample_read_back(own_path(file, ctx), write.1.op, ctx);
                self.end(write, Outcome::Served, ctx);
            }
            StreamOutcome::Closed | StreamOutcome::Recovered => self.state = State::Closed,
            StreamOutcome::Failed(error) => {
                // An idle stream throws its exception at the next write.
                self.has_unreported_error =
                    self.flushing.is_empty() && matches!(self.state, State::Open { .. });
                while let Some(write) = self.flushing.pop_front() {
                    self.end(write, Outcome::Unknown, ctx);
                }
                // A file that was never opened has no record, so its lease is not worth recovering.
                // Otherwise each attempt during an outage would leave another recovery running.
                self.file.take_if(|_| *error == FILE_NOT_FOUND || self.is_creating);
                self.state = State::Busy;
                ctx.arm(ERROR_PAUSE, Tag::new(REOPEN));
            }
            StreamOutcome::Opened => self.is_creating = false,
            StreamOutcome::Read { .. } => {}
        }
    }

    fn list(&mut self, directory: u64, after: Option<u64>, ctx: &mut Ctx<'_>) {
        let call = self.hdfs.hdfs().call(ClientRequest::GetListing { directory, after }, ctx);
        self.listing = Some((call, directory));
    }

    fn on_event(&mut self, event: StreamEvent, ctx: &mut Ctx<'_>) {
        match (event, &mut self.audit) {
            (StreamEvent::File(CURRENT, outcome), None) => self.on_current_file(&outcome, ctx),
            (StreamEvent::File(visibility::KEY, outcome), _) => {
                let read_back = self.read_back.take();
                self.read_back = read_back.and_then(|it| it.on_read(&outcome, &mut self.hdfs, ctx));
            }
            (StreamEvent::Other(Ended::Call(call, result)), _)
                if self.read_back.is_some_and(|read_back| read_back.awaits(call)) =>
            {
                self.read_back = self.read_back.filter(|_| is_from_an_active(&result));
                self.read_back.iter().for_each(|it| it.read_again(&mut self.hdfs, ctx));
            }
            (StreamEvent::File(file, outcome), Some(audit)) => {
                audit.on_outcome(file, &outcome, &mut self.hdfs, ctx);
            }
            (StreamEvent::Other(Ended::Call(call, result)), Some(audit))
                if audit.barrier == Some(call) =>
            {
                match is_from_an_active(&result) {
                    true => audit.start_pass(&mut self.hdfs, ctx),
                    false => audit.end_pass(ctx),
                }
            }
            (StreamEvent::Other(Ended::Call(call, result)), _) => {
                let Some((_, directory)) = self.listing.take_if(|(own, _)| *own == call) else {
                    return;
                };
                let Ok(ClientResponse::Listing { entries, more }) = result else { return };
                for &(name, status) in &entries {
                    if status.is_open {
                        self.recover_in_background(FilePath { directory, name }, ctx);
                    }
                }
                if more {
                    self.list(directory, entries.last().map(|(name, _)| *name), ctx);
                }
            }
            (StreamEvent::File(..) | StreamEvent::Other(Ended::Stream(..)), _) => {}
        }
    }

    fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        match (tag.kind, &mut self.audit) {
            (Operations::NEXT, _) => {
                let thread = usize::try_from(tag.arg).expect("the tag holds a thread index");
                let Some(write) = self.operations.next(thread, ctx) else { return };
                match std::mem::take(&mut self.has_unreported_error) {
                    true => self.end(write, Outcome::Failed, ctx),
                    false => self.waiting.push_back(write),
                }
            }
            (REOPEN, None) => self.recover_file(ctx),
            (RETRY_AUDIT, Some(audit)) => audit.write_barrier(&mut self.hdfs, ctx),
            _ => _ = self.hdfs.on_timer(tag, ctx),
        }
    }

    fn on_command(&mut self, command: WriterCommand, ctx: &mut Ctx<'_>) {
        match command {
            WriterCommand::StopLoad => {
                self.operations.stop();
                self.hdfs.close(CURRENT, ctx);
                self.state = State::Busy;
            }
            WriterCommand::Audit => {
                self.hdfs.abandon(CURRENT, ctx);
                self.audit = Some(Audit::start(self.options.service, &mut self.hdfs, ctx));
            }
            WriterCommand::RecoverLeasesOf(writer) => self.list(writer.0.into(), None, ctx),
        }
    }
}

impl Process for StreamWriter {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => self.on_started(ctx),
            Input::Connection(conn, event) => {
                if let (Some(tracker), ConnEvent::Message(_)) = (&mut self.site_tracker, event) {
                    tracker.on_message(conn, ctx);
                }
                if !self.hdfs.on_connection(conn, event, ctx)
                    && let ConnEvent::Message(slot) = event
                {
                    ctx.discard(slot);
                }
            }
            Input::Timer(tag) => self.on_timer(tag, ctx),
            Input::Admin(slot) => self.on_command(ctx.take::<WriterAdmin>(slot), ctx),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        loop {
            self.write_waiting(ctx);
            let Some(event) = self.hdfs.poll(ctx) else { return };
            self.on_event(event, ctx);
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        let own =
            if tag.kind == Operations::NEXT { Operations::THINK_TIME } else { "client pause" };
        self.hdfs.tag_name(tag).unwrap_or(own)
    }
}
