//! Commit: the log, group commit, and who waits for a replica.
//!
//! Here: from COMMIT to its answer.
//! Never here: the decision whether anybody waits (`protocols::rdbms::semi_sync`).
//! Modelled on: MariaDB 10.11 `MYSQL_BIN_LOG::trx_group_commit_leader`; one sync for all that came
//! during the last one.

use std::collections::VecDeque;
use std::sync::Arc;

use super::api::{MySql, Packet, Reply, Row, Transaction};
use super::postgres::Postgres;
use super::server::{BINLOG, FLUSHED, Node, Options, SEMI_SYNC};
use super::system;
use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::process::{Conn, Tag, Timer};
use crate::history::{Fact, Position, Term};
use crate::protocols::rdbms::semi_sync::SemiSync;
use crate::protocols::rdbms::store::Trx;

pub(super) type Changes = Arc<[(Row, Option<u64>)]>;

/// A transaction on its way.
#[derive(Clone, Copy, Debug)]
pub(super) struct Committing {
    /// None: nobody waits for an answer.
    pub(super) conn: Option<Conn>,
    pub(super) trx: Trx,
    /// Others see it already.
    is_visible: bool,
}

/// Commits under way.
#[derive(Clone, Debug)]
pub(super) struct Commits {
    /// Nobody's: a group's view, which has a place in the log.
    queue: VecDeque<(Option<Committing>, Changes)>,
    /// Those that the present sync covers, by position.
    flushing: Vec<(u64, Option<Committing>)>,
    /// In the log, and waiting for a replica.
    waiting: OrdMap<u64, Committing>,
    semi_sync: SemiSync,
    patience: Timer,
    /// What the present sync covers.
    batch: Vec<Transaction>,
}

impl Commits {
    pub(super) fn new(options: &Options, last: u64) -> Commits {
        let (enabled, timeout) = options.semi_sync;
        Commits {
            queue: VecDeque::new(),
            flushing: Vec::new(),
            waiting: OrdMap::new(),
            semi_sync: SemiSync::new(enabled, timeout, last),
            patience: Timer::NONE,
            batch: Vec::new(),
        }
    }

    /// Whether a transaction is being committed: its client's end does not stop it.
    pub(super) fn has(&self, trx: Trx) -> bool {
        let queued = self.queue.iter().filter_map(|(committing, _)| committing.as_ref());
        let flushing = self.flushing.iter().filter_map(|(_, committing)| committing.as_ref());
        queued.chain(flushing).chain(self.waiting.values()).any(|other| other.trx == trx)
    }

    /// Whether the log has all that was to be written.
    pub(super) fn rest(&self) -> bool {
        self.queue.is_empty() && self.flushing.is_empty()
    }

    /// Whether nobody waits for the end of one.
    pub(super) fn are_over(&self) -> bool {
        self.rest() && self.waiting.is_empty()
    }
}

/// Writes what the log does not have yet of some transactions, and syncs it.
pub(super) fn write(batch: &[Transaction], done: u32, ctx: &mut Ctx<'_>) {
    let has = ctx.records::<Transaction>(BINLOG).map_or(0, |log| log.len() as u64);
    let lacking = batch.iter().filter(|transaction| has < transaction.position);
    ctx.append_all::<Transaction>(BINLOG, &lacking.cloned().collect::<Vec<_>>());
    ctx.sync(BINLOG, Tag::new(done));
}

impl Node {
    pub(super) fn commit(&mut self, conn: Option<Conn>, trx: Trx, ctx: &mut Ctx<'_>) {
        let changes = self.store.changes(trx).into();
        let committing = Committing { conn, trx, is_visible: false };
        if self.group.is_some() {
            return self.order(committing, changes, ctx);
        }
        if self.postgres.as_ref().is_some_and(Postgres::is_lazy) {
            self.end(trx, true);
            self.confirm(conn, self.last + 1 + self.commits.queue.len() as u64, ctx);
            if self.commits.rest() {
                self.await_writer(ctx);
            }
            return self.commits.queue.push_back((None, changes));
        }
        self.log(Some(committing), changes, ctx);
    }

    /// Something is to stand in the log.
    pub(super) fn log(
        &mut self,
        committing: Option<Committing>,
        changes: Changes,
        ctx: &mut Ctx<'_>,
    ) {
        self.commits.queue.push_back((committing, changes));
        self.flush(ctx);
    }

    /// Everybody who has come since the last sync began is in the next one.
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

    /// There was no room for them: once more.
    pub(super) fn write_again(&self, ctx: &mut Ctx<'_>) {
        write(&self.commits.batch, FLUSHED, ctx);
    }

    pub(super) fn on_flushed(&mut self, ctx: &mut Ctx<'_>) {
        ctx.mark(system::FLUSHED.mark());
        let batch = std::mem::take(&mut self.commits.batch);
        self.logged(&batch, ctx);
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
                self.limit_wait(position, ctx);
            } else {
                self.confirm(committing.conn, position, ctx);
            }
        }
        self.watch_patience(ctx);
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

    fn watch_patience(&mut self, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.commits.patience);
        if let Some(left) = self.commits.semi_sync.patience(ctx.now().monotonic) {
            self.commits.patience = ctx.arm(left, Tag::new(SEMI_SYNC));
        }
    }

    /// A replica has received all up to here.
    pub(super) fn on_ack(&mut self, position: u64, ctx: &mut Ctx<'_>) {
        let was_in_force = self.commits.semi_sync.is_in_force();
        let released = self.commits.semi_sync.received(position);
        if !was_in_force && self.commits.semi_sync.is_in_force() {
            ctx.note(Fact::Noted { name: system::SEMI_SYNC.note(), fields: [1, 0, 0, 0] });
        }
        self.answer(released, ctx);
        self.watch_patience(ctx);
    }

    /// Whoever promotes a replica has it wait for others only when one has caught up.
    pub(super) fn wait_for_nobody_yet(&mut self, ctx: &mut Ctx<'_>) {
        let released = self.commits.semi_sync.switch_off();
        self.answer(released, ctx);
    }

    /// A commit has waited for too long: nobody waits any more.
    pub(super) fn on_patience_over(&mut self, ctx: &mut Ctx<'_>) {
        let released = self.commits.semi_sync.switch_off();
        ctx.note(Fact::Noted { name: system::SEMI_SYNC.note(), fields: [0; 4] });
        self.answer(released, ctx);
    }

    pub(super) fn answer(&mut self, released: Vec<u64>, ctx: &mut Ctx<'_>) {
        for position in released {
            let Some(committing) = self.commits.waiting.remove(&position) else { continue };
            if !committing.is_visible {
                self.end(committing.trx, true);
            }
            self.confirm(committing.conn, position, ctx);
        }
    }

    /// Nothing is confirmed to a client that has gone meanwhile.
    fn confirm(&mut self, conn: Option<Conn>, position: u64, ctx: &mut Ctx<'_>) {
        if conn.is_some_and(|conn| self.sessions.contains_key(&conn)) {
            let (resource, term) = (self.options.resource, Term(self.term));
            ctx.note(Fact::RoleWrote { resource, term, position: Position(position) });
            self.reply(conn, Reply::Done, ctx);
        }
    }
}
