//! The commit path: logging, group commit and waiting for replicas.
//!
//! As in MariaDB 10.11 `MYSQL_BIN_LOG::trx_group_commit_leader`, one fsync covers all commits that
//! arrived during the previous one.

use std::collections::VecDeque;
use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{Conn, Tag, Timer};
use hadr_core::history::{HistoryEvent, Position, Term};
use hadr_core::mutation;

use super::api::{MySql, Packet, Reply, Row, Transaction};
use super::postgres::Postgres;
use super::server::{BINLOG, FLUSHED, Node, Options, SEMI_SYNC};
use super::system;
use crate::action_checks::server::{CommitChecks, may_commit};
use crate::protocol::semi_sync::SemiSync;
use crate::protocol::store::Trx;

pub(super) type Changes = Arc<[(Row, Option<u64>)]>;

#[derive(Clone, Copy, Debug)]
pub(super) struct PendingCommit {
    /// `None` if no client awaits a reply.
    pub(super) conn: Option<Conn>,
    pub(super) trx: Trx,
    /// Whether other transactions can already see the changes.
    is_visible: bool,
}

/// In-flight commits.
#[derive(Clone, Debug)]
pub(super) struct Commits {
    /// Entries without a `PendingCommit`, such as group views, only occupy a log position.
    queue: VecDeque<(Option<PendingCommit>, Changes)>,
    /// The commits covered by the current fsync, with their positions.
    flushing: Vec<(u64, Option<PendingCommit>)>,
    /// In the log, and waiting for a replica.
    waiting: OrdMap<u64, PendingCommit>,
    semi_sync: SemiSync,
    semi_sync_timer: Timer,
    /// The transactions covered by the current fsync.
    batch: Vec<Transaction>,
    checks: CommitChecks,
}

impl Commits {
    pub(super) fn new(options: &Options, last: u64) -> Commits {
        let (enabled, timeout) = options.semi_sync;
        Commits {
            queue: VecDeque::new(),
            flushing: Vec::new(),
            waiting: OrdMap::new(),
            semi_sync: SemiSync::new(enabled, timeout, last),
            semi_sync_timer: Timer::NONE,
            batch: Vec::new(),
            checks: CommitChecks::default(),
        }
    }

    /// Whether the transaction is committing, in which case a client disconnect does not abort it.
    pub(super) fn contains(&self, trx: Trx) -> bool {
        let queued = self.queue.iter().filter_map(|(committing, _)| committing.as_ref());
        let flushing = self.flushing.iter().filter_map(|(_, committing)| committing.as_ref());
        queued.chain(flushing).chain(self.waiting.values()).any(|other| other.trx == trx)
    }

    /// The number of commits that are waiting for a replica.
    pub(super) fn unreplicated(&self) -> usize {
        self.waiting.len()
    }

    /// Whether everything queued has been flushed.
    pub(super) fn is_flushed(&self) -> bool {
        self.queue.is_empty() && self.flushing.is_empty()
    }

    /// Whether no commit is waiting for a flush or a replica.
    pub(super) fn is_idle(&self) -> bool {
        self.is_flushed() && self.waiting.is_empty()
    }
}

/// Appends the transactions that the log lacks and syncs it.
pub(super) fn write(batch: &[Transaction], done: u32, ctx: &mut Ctx<'_>) {
    let logged = ctx.records::<Transaction>(BINLOG).map_or(0, |log| log.len() as u64);
    let missing = batch.iter().filter(|transaction| logged < transaction.position);
    ctx.append_all::<Transaction>(BINLOG, &missing.cloned().collect::<Vec<_>>());
    ctx.sync(BINLOG, Tag::new(done));
}

impl Node {
    pub(super) fn commit(&mut self, conn: Option<Conn>, trx: Trx, ctx: &mut Ctx<'_>) {
        ctx.check(may_commit(self.writable));
        let changes = self.store.changes(trx).into();
        let mut committing = PendingCommit { conn, trx, is_visible: false };
        if self.group.is_some() {
            return self.order(committing, changes, ctx);
        }
        if self.postgres.as_ref().is_some_and(Postgres::is_async_commit) {
            self.end(trx, true);
            self.confirm(conn, self.last + 1 + self.commits.queue.len() as u64, ctx);
            if self.commits.is_flushed() {
                self.schedule_wal_writer(ctx);
            }
            return self.commits.queue.push_back((None, changes));
        }
        // The reply waits for the flush, or a power loss could undo an acknowledged commit.
        if mutation!("rdbms/confirm-before-flush") {
            let position = self.last + 1 + self.commits.queue.len() as u64;
            self.confirm(committing.conn.take(), position, ctx);
        }
        self.log(Some(committing), changes, ctx);
    }

    /// Queues changes for the log.
    pub(super) fn log(
        &mut self,
        committing: Option<PendingCommit>,
        changes: Changes,
        ctx: &mut Ctx<'_>,
    ) {
        self.commits.queue.push_back((committing, changes));
        self.flush(ctx);
    }

    /// Starts one fsync for all queued commits, unless one is in progress.
    pub(super) fn flush(&mut self, ctx: &mut Ctx<'_>) {
        if !self.commits.flushing.is_empty() || self.commits.queue.is_empty() {
            return;
        }
        for (committing, changes) in std::mem::take(&mut self.commits.queue) {
            self.last += 1;
            let transaction = Transaction { position: self.last, term: self.term, changes };
            self.commits.batch.push(transaction);
            self.commits.flushing.push((self.last, committing));
        }
        write(&self.commits.batch, FLUSHED, ctx);
    }

    /// Retries the batch after a disk-full error.
    pub(super) fn retry_write(&self, ctx: &mut Ctx<'_>) {
        write(&self.commits.batch, FLUSHED, ctx);
    }

    pub(super) fn on_flushed(&mut self, ctx: &mut Ctx<'_>) {
        ctx.tracepoint(system::FLUSHED.tracepoint());
        let batch = std::mem::take(&mut self.commits.batch);
        if let Some(last) = batch.last() {
            self.commits.checks.on_flushed(last.position);
        }
        self.on_logged(&batch, ctx);
        let now = ctx.now().monotonic;
        for (position, committing) in std::mem::take(&mut self.commits.flushing) {
            self.send_event(position, ctx);
            let Some(mut committing) = committing else { continue };
            let postgres = self.postgres.as_mut();
            let waits = self.commits.semi_sync.logged(position, now)
                || postgres.is_some_and(|postgres| postgres.standbys.logged(position));
            if !waits || !self.options.waits_before_commit {
                self.end(committing.trx, true);
                committing.is_visible = true;
            }
            if waits {
                self.commits.waiting.insert(position, committing);
                self.arm_standby_timeout(position, ctx);
            } else {
                self.confirm(committing.conn, position, ctx);
            }
        }
        self.arm_semi_sync_timer(ctx);
        self.flush(ctx);
    }

    fn send_event(&self, position: u64, ctx: &mut Ctx<'_>) {
        if self.dumps.is_empty() {
            return;
        }
        let at = usize::try_from(position - 1).expect("a log fits in memory");
        let log = ctx.records::<Transaction>(BINLOG);
        let Some(event) = log.and_then(|log| log.iter().nth(at)).cloned() else { return };
        for dump in &self.dumps {
            ctx.send::<MySql>(*dump, Packet::Event(event.clone()));
        }
    }

    fn arm_semi_sync_timer(&mut self, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.commits.semi_sync_timer);
        if let Some(left) = self.commits.semi_sync.remaining_timeout(ctx.now().monotonic) {
            self.commits.semi_sync_timer = ctx.arm(left, Tag::new(SEMI_SYNC));
        }
    }

    /// Handles a replica's acknowledgement up to `position`.
    pub(super) fn on_ack(&mut self, position: u64, ctx: &mut Ctx<'_>) {
        self.commits.checks.on_ack(position, self.last);
        let was_active = self.commits.semi_sync.is_active();
        let released = self.commits.semi_sync.received(position);
        if !was_active && self.commits.semi_sync.is_active() {
            ctx.record(HistoryEvent::Noted {
                name: system::SEMI_SYNC.event_name(),
                fields: [1, 0, 0, 0],
            });
        }
        self.complete_commits(released, ctx);
        self.arm_semi_sync_timer(ctx);
    }

    /// After promotion, semi-sync stays off until a replica has caught up.
    pub(super) fn suspend_semi_sync(&mut self, ctx: &mut Ctx<'_>) {
        self.commits.checks.on_suspended();
        let released = self.commits.semi_sync.switch_off();
        self.complete_commits(released, ctx);
    }

    /// Falls back to asynchronous replication.
    pub(super) fn on_semi_sync_timeout(&mut self, ctx: &mut Ctx<'_>) {
        self.commits.checks.on_suspended();
        let released = self.commits.semi_sync.switch_off();
        ctx.record(HistoryEvent::Noted { name: system::SEMI_SYNC.event_name(), fields: [0; 4] });
        self.complete_commits(released, ctx);
    }

    pub(super) fn complete_commits(&mut self, released: Vec<u64>, ctx: &mut Ctx<'_>) {
        for position in released {
            let Some(committing) = self.commits.waiting.remove(&position) else { continue };
            if !committing.is_visible {
                self.end(committing.trx, true);
            }
            self.confirm(committing.conn, position, ctx);
        }
    }

    /// Acknowledges a commit if its client is still connected.
    fn confirm(&mut self, conn: Option<Conn>, position: u64, ctx: &mut Ctx<'_>) {
        if conn.is_some_and(|conn| self.sessions.contains_key(&conn)) {
            if !self.postgres.as_ref().is_some_and(Postgres::is_async_commit) {
                ctx.check(self.commits.checks.may_confirm(position, self.options.semi_sync.0));
            }
            if let Some(postgres) = &self.postgres {
                ctx.check(postgres.check.may_confirm(position));
            }

            let (resource, term) = (self.options.resource, Term(self.term));
            ctx.record(HistoryEvent::RoleWrote { resource, term, position: Position(position) });
            self.record_commit(position, ctx);
            self.reply(conn, Reply::Done, ctx);
        }
    }
}
