//! A server's data and its persistence in an append-only file (AOF) or in snapshots.

use std::sync::Arc;

use hadr_core::engine::config::Config;
use hadr_core::engine::{Ctx, Monotonic, Record, SimDuration};

use super::backlog::Backlog;
use crate::cache_journal::bugs::Rules;
use crate::cache_journal::keys;
use crate::cache_journal::messages::Outgoing;
use crate::cache_journal::values::{Fsync, YesNo};
use crate::journal::edit_log::{EditLog, Request};
use crate::journal::saturated;
use crate::journal::wal::Wal;

/// The AOF is rewritten after this many writes, which is about `auto-aof-rewrite-min-size`.
const AOF_WRITES_MAX: u64 = 250_000;

#[derive(Clone)]
enum Entry {
    Snapshot(Arc<EditLog>),
    Write(Request),
}

impl Record for Entry {
    fn bytes(&self) -> u32 {
        saturated(match self {
            Entry::Snapshot(log) => log.bytes_after(0),
            Entry::Write(request) => request.bytes(),
        })
    }
}

#[derive(Clone)]
pub(super) struct Store {
    /// `None` without an AOF.
    fsync: Option<Fsync>,
    save_points: Vec<(SimDuration, u64)>,
    saved_at: Monotonic,
    unsaved_writes: u64,
    pub(super) log: EditLog,
    pub(super) backlog: Backlog,
    /// With `appendfsync always`, nothing is sent during a sync, since Redis has one thread.
    pub(super) wal: Wal<Outgoing>,
}

impl Store {
    pub(super) fn new(config: &Config) -> Store {
        let has_aof = config.get(keys::APPENDONLY) == YesNo::Yes;
        Store {
            fsync: has_aof.then_some(config.get(keys::APPENDFSYNC)),
            save_points: config.get(keys::SAVE),
            saved_at: Monotonic::from_nanos(0),
            unsaved_writes: 0,
            log: EditLog::default(),
            backlog: Backlog::new(config.get(keys::REPL_BACKLOG_SIZE)),
            wal: Wal::new("redis-data"),
        }
    }

    pub(super) fn load(&mut self, rules: Rules, ctx: &mut Ctx<'_>) {
        for entry in self.wal.load(ctx).into_iter().take(rules.entries_replayed) {
            match entry {
                Entry::Snapshot(log) => self.log = Arc::unwrap_or_clone(log),
                Entry::Write(request) => _ = self.log.execute(&request),
            }
        }
        self.save(ctx);
    }

    pub(super) fn write(&mut self, request: &Request, ctx: &mut Ctx<'_>) {
        self.log.execute(request);
        self.backlog.push(request);
        self.unsaved_writes += 1;
        if self.fsync.is_some() {
            self.wal.append(Entry::Write(request.clone()), ctx);
        }
        if self.fsync == Some(Fsync::Always) {
            self.wal.barrier();
        }
    }

    pub(super) fn save(&mut self, ctx: &mut Ctx<'_>) {
        (self.saved_at, self.unsaved_writes) = (ctx.now().monotonic, 0);
        self.wal.rewrite(&[Entry::Snapshot(Arc::new(self.log.clone()))], ctx);
        if self.fsync == Some(Fsync::Always) {
            self.wal.barrier();
        }
    }

    /// Runs once a second.
    pub(super) fn on_cron(&mut self, ctx: &mut Ctx<'_>) {
        let (age, writes) = (ctx.now().monotonic.since(self.saved_at), self.unsaved_writes);
        let is_due = match self.fsync {
            Some(_) => AOF_WRITES_MAX <= writes,
            None => {
                self.save_points.iter().any(|&(time, changes)| time <= age && changes <= writes)
            }
        };
        if is_due {
            self.save(ctx);
        } else if self.fsync == Some(Fsync::EverySec) {
            self.wal.sync(ctx);
        }
    }
}
