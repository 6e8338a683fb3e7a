//! Backup: a table that is lost by mistake, and the way back to the moment before.
//!
//! Here: the mistake, and a start that restores.
//! Never here: who notices, and when (a scenario); how long a restore takes (its argument); backups
//! that somebody has taken (`archive`, `recovery`).
//! Modelled on: `DELETE FROM` without `WHERE`; `mariabackup --copy-back` and `mariadb-binlog
//! --stop-position`, or `recovery_target_lsn`.
//! Left out: replaying the log around the mistake.

use super::api::{Row, Transaction};
use super::server::{BINLOG, Node};
use super::system::DAMAGED;
use crate::engine::ctx::Ctx;
use crate::engine::log::Log;
use crate::engine::process::Tag;
use crate::engine::time::SimDuration;
use crate::engine::volume::{FileName, Record};
use crate::history::Fact;
use crate::mutation;
use crate::protocols::rdbms::store::Trx;

/// What an operator has prepared for the next start.
const RESTORE: FileName = FileName("restore", 0);

#[derive(Clone, Copy, Debug)]
struct Restore(SimDuration);

impl Record for Restore {
    fn bytes(&self) -> u32 {
        64
    }
}

/// Prepares a restore.
pub(super) fn prepare(takes: SimDuration, ctx: &mut Ctx<'_>) {
    ctx.replace(RESTORE, Restore(takes), Tag::new(0));
}

/// How long a start takes beside its usual span.
pub(super) fn span(ctx: &Ctx<'_>) -> SimDuration {
    let restore = ctx.records::<Restore>(RESTORE).and_then(|file| file.last());
    restore.map_or(SimDuration::ZERO, |Restore(takes)| *takes)
}

/// A row that only the mistake touches: people know theirs when they see it in the log.
const MISTAKE: Row = Row { table: u16::MAX, id: 0 };

fn is_mistake(transaction: &Transaction) -> bool {
    transaction.changes.last().is_some_and(|(row, _)| *row == MISTAKE)
}

/// Where it stands in a log.
pub(super) fn mistake(log: Option<&Log<Transaction>>) -> Option<u64> {
    let mut log = log?.iter();
    log.find(|transaction| is_mistake(transaction)).map(|transaction| transaction.position)
}

/// Cuts the log before the mistake if this start is a restore. Gives what it holds.
pub(super) fn log(ctx: &mut Ctx<'_>) -> Vec<Transaction> {
    let log = ctx.records::<Transaction>(BINLOG);
    let mut log: Vec<Transaction> = log.map_or(Vec::new(), |log| log.iter().cloned().collect());
    if ctx.records::<Restore>(RESTORE).is_some() {
        ctx.remove(RESTORE);
        if let Some(mistake) =
            mutation!("rdbms/restore-replays-mistake", log.iter().position(is_mistake), None)
        {
            log.truncate(mistake);
            ctx.truncate(BINLOG, mistake);
        }
    }
    log
}

impl Node {
    /// All rows of the first table are gone, at the replicas too.
    pub(super) fn damage(&mut self, trx: Trx, ctx: &mut Ctx<'_>) {
        let first = self.store.scan(Row { table: 0, id: 0 }).next();
        let Some((Row { table, .. }, _)) = first.filter(|_| self.writable) else { return };
        let rows = self.store.scan(Row { table, id: 0 }).take_while(|(row, _)| row.table == table);
        let rows: Vec<Row> = rows.map(|(row, _)| row).collect();
        ctx.note(Fact::Noted { name: DAMAGED.note(), fields: [rows.len() as u64, 0, 0, 0] });
        for row in rows.into_iter().chain([MISTAKE]) {
            self.store.change(trx, row, None);
        }
        self.commit(None, trx, ctx);
    }
}
