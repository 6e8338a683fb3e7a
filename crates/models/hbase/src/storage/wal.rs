//! A write-ahead log: `AbstractFSWAL` and its roller.
//!
//! After a write error, the unacknowledged edits go to a new file. A fenced server cannot create
//! that file, because its directory has been renamed, and aborts.

use std::collections::VecDeque;
use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::{Ctx, SimDuration, Tag, Timer};
use hadr_hdfs::api::client_namenode::{FILE_NOT_FOUND, FilePath};
use hadr_hdfs::api::{StreamClient, StreamOutcome, StreamRecord};

use super::region::Edit;
use super::{LEASE_RECOVERY_TIMEOUT, RETRY_PAUSE, paths};
use crate::cluster::Cluster;
use crate::daemon::Abort;
use crate::keys::{self, s};
use crate::names::ServerName;
use crate::wire::ROW_BYTES;
use crate::{events, tags};

/// `hbase.regionserver.hlog.check.lowreplication.interval`
const REPLICATION_CHECK: SimDuration = s(30);
const HEADER: StreamRecord = StreamRecord::new([0; 4], ROW_BYTES);

/// `hbase:meta` has its own WAL, whose files have odd names.
pub(crate) const fn is_meta_wal(name: u64) -> bool {
    name % 2 == 1
}

pub(super) fn own_path(name: u64, ctx: &Ctx<'_>) -> FilePath {
    FilePath { directory: paths::wals(ServerName::own(ctx)), name }
}

/// A file's name is also the key of its stream.
#[derive(Clone)]
pub(super) struct Wal {
    cluster: Arc<Cluster>,
    sync_timeout: SimDuration,
    newest: u64,
    /// The newest file is being created.
    is_rolling: bool,
    was_opened: bool,
    current: Option<u64>,
    /// The acknowledged records of the current file.
    length: usize,
    /// Whether a file must be in the replication queues before it takes edits (`preLogRoll`).
    /// Otherwise a crash could leave acknowledged edits that no server would ship.
    pub(super) is_replicated: bool,
    /// The acknowledged records of each file, if the WAL is replicated. Only the report of
    /// a copy's lag uses them.
    pub(super) acknowledged: OrdMap<u64, usize>,
    /// A new file that has yet to be reported to replication.
    pub(super) unqueued: Option<u64>,
    pub(super) old_files: Vec<u64>,
    unacknowledged: VecDeque<Edit>,
    roll_timer: Timer,
    check_timer: Timer,
    sync_timer: Timer,
}

impl Wal {
    pub(super) fn new(cluster: Arc<Cluster>, is_meta: bool) -> Wal {
        Wal {
            sync_timeout: cluster.config.get(keys::WAL_SYNC_TIMEOUT),
            cluster,
            newest: is_meta.into(),
            is_rolling: false,
            was_opened: false,
            current: None,
            length: 0,
            is_replicated: false,
            acknowledged: OrdMap::new(),
            unqueued: None,
            old_files: Vec::new(),
            unacknowledged: VecDeque::new(),
            roll_timer: Timer::NONE,
            check_timer: Timer::NONE,
            sync_timer: Timer::NONE,
        }
    }

    const fn tag(&self, kind: u32) -> Tag {
        Tag::with(kind, self.newest)
    }

    pub(super) fn append(&mut self, edit: Edit, hdfs: &mut StreamClient, ctx: &mut Ctx<'_>) {
        if self.unacknowledged.is_empty() {
            self.sync_timer = ctx.arm(self.sync_timeout, self.tag(tags::WAL_TIMEOUT));
        }
        self.unacknowledged.push_back(edit);
        match self.current {
            Some(file) => self.write(file, edit.encode(), hdfs, ctx),
            None => self.roll(hdfs, ctx),
        }
    }

    /// `WALFileLengthProvider`. Returns `None` unless the file is being written.
    pub(super) fn length_of(&self, file: u64) -> Option<usize> {
        (self.current == Some(file)).then_some(self.length)
    }

    fn write(
        &self,
        file: u64,
        records: impl IntoIterator<Item = StreamRecord>,
        hdfs: &mut StreamClient,
        ctx: &mut Ctx<'_>,
    ) {
        records.into_iter().for_each(|record| hdfs.write(file, record));
        match self.cluster.uses_hsync {
            true => hdfs.hsync(file, ctx),
            false => hdfs.hflush(file, ctx),
        }
    }

    fn roll(&mut self, hdfs: &mut StreamClient, ctx: &mut Ctx<'_>) {
        if !std::mem::replace(&mut self.is_rolling, true) {
            self.newest += 2;
            hdfs.create_log(
                self.newest,
                own_path(self.newest, ctx),
                self.cluster.is_async_wal,
                ctx,
            );
            self.write(self.newest, [HEADER], hdfs, ctx);
        }
    }

    fn roll_after(&mut self, delay: SimDuration, ctx: &mut Ctx<'_>) {
        let tag = self.tag(tags::WAL_ROLL);
        ctx.rearm(&mut self.roll_timer, delay, tag);
    }

    /// The file may have failed while it was being queued.
    pub(super) fn on_queued(&mut self, file: u64, hdfs: &mut StreamClient, ctx: &mut Ctx<'_>) {
        if self.is_rolling && file == self.newest {
            self.on_created(hdfs, ctx);
        }
    }

    fn on_created(&mut self, hdfs: &mut StreamClient, ctx: &mut Ctx<'_>) {
        (self.is_rolling, self.length) = (false, 1);
        if std::mem::replace(&mut self.was_opened, true) {
            ctx.tracepoint(events::WAL_ROLLED.tracepoint());
        }
        if let Some(old) = self.current.replace(self.newest) {
            hdfs.close(old, ctx);
            self.old_files.push(old);
        }
        for edit in &self.unacknowledged {
            self.write(self.newest, edit.encode(), hdfs, ctx);
        }
        self.roll_after(self.cluster.config.get(keys::LOG_ROLL_PERIOD), ctx);
        let tag = self.tag(tags::WAL_CHECK);
        ctx.rearm(&mut self.check_timer, REPLICATION_CHECK, tag);
    }

    /// Returns the edit that has been synced, if any.
    pub(super) fn on_outcome(
        &mut self,
        file: u64,
        outcome: &StreamOutcome,
        hdfs: &mut StreamClient,
        ctx: &mut Ctx<'_>,
    ) -> Result<Option<Edit>, Abort> {
        let is_new = self.is_rolling && file == self.newest;
        let is_current = self.current == Some(file);
        if let StreamOutcome::Flushed(records) = *outcome {
            if is_new && self.is_replicated {
                self.unqueued = Some(file);
            } else if is_new {
                self.on_created(hdfs, ctx);
            } else if is_current {
                self.length = usize::try_from(records).unwrap_or(usize::MAX);
                if self.is_replicated {
                    self.acknowledged.insert(file, self.length);
                }
                ctx.cancel(self.sync_timer);
                if 1 < self.unacknowledged.len() {
                    self.sync_timer = ctx.arm(self.sync_timeout, self.tag(tags::WAL_TIMEOUT));
                }
                return Ok(self.unacknowledged.pop_front());
            }
        } else if let StreamOutcome::Failed(error) = *outcome {
            if is_current {
                events::record(events::WAL_BROKEN, &[], ctx);
                self.old_files.extend(self.current.take());
                hdfs.recover_lease(file, own_path(file, ctx), LEASE_RECOVERY_TIMEOUT, ctx);
                self.roll(hdfs, ctx);
            } else if is_new && error == FILE_NOT_FOUND {
                return Err("it is fenced: its WAL directory no longer exists");
            } else if is_new && self.was_opened {
                return Err("it could not roll its WAL");
            } else if is_new {
                // HDFS may still be starting.
                self.is_rolling = false;
                self.old_files.push(file);
                self.roll_after(RETRY_PAUSE, ctx);
            }
        }
        Ok(None)
    }

    pub(super) fn on_timer(&mut self, tag: Tag, hdfs: &mut StreamClient, ctx: &mut Ctx<'_>) {
        let is_short = self.current.is_some_and(|file| hdfs.is_under_replicated(file));
        if tag.kind == tags::WAL_ROLL || is_short {
            self.roll(hdfs, ctx);
        } else {
            self.check_timer = ctx.arm(REPLICATION_CHECK, tag);
        }
    }
}
