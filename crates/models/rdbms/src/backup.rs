//! Accidental deletion of a table, and a fixed-duration restore to the point before it. `archive`
//! and `recovery` model restores from a backup host.
//!
//! Stands for `DELETE FROM` without `WHERE`, followed by `mariabackup --copy-back` and
//! `mariadb-binlog --stop-position` (or `recovery_target_lsn`). Later transactions are not
//! replayed.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Tag;
use hadr_core::engine::storage::log::Log;
use hadr_core::engine::storage::volume::{FileName, Record};
use hadr_core::engine::time::SimDuration;
use hadr_core::history::HistoryEvent;
use hadr_core::mutation;

use super::api::{Row, Transaction};
use super::server::{BINLOG, Node};
use super::system::DAMAGED;
use crate::protocol::store::Trx;

/// Marks the next start as a restore.
pub(super) const RESTORE: FileName = FileName("restore", 0);

#[derive(Clone, Copy, Debug)]
struct Restore(SimDuration);

impl Record for Restore {
    fn bytes(&self) -> u32 {
        64
    }
}

pub(super) fn prepare(duration: SimDuration, ctx: &mut Ctx<'_>) {
    ctx.replace(RESTORE, Restore(duration), Tag::new(0));
}

/// The time that a pending restore adds to start-up.
pub(super) fn restore_duration(ctx: &Ctx<'_>) -> SimDuration {
    let restore = ctx.records::<Restore>(RESTORE).and_then(|file| file.last());
    restore.map_or(SimDuration::ZERO, |Restore(duration)| *duration)
}

/// A row that only the damaging transaction touches, which identifies it in the log.
const DAMAGE_MARKER: Row = Row { table: u16::MAX, id: 0 };

pub(super) fn is_damage(transaction: &Transaction) -> bool {
    transaction.changes.last().is_some_and(|(row, _)| *row == DAMAGE_MARKER)
}

/// The position of the damaging transaction, if any.
pub(super) fn damage_position(log: Option<&Log<Transaction>>) -> Option<u64> {
    let mut log = log?.iter();
    log.find(|transaction| is_damage(transaction)).map(|transaction| transaction.position)
}

/// Loads the log. If a restore is pending, truncates it before the damaging transaction.
pub(super) fn log(ctx: &mut Ctx<'_>) -> Vec<Transaction> {
    let log = ctx.records::<Transaction>(BINLOG);
    let mut log: Vec<Transaction> = log.map_or(Vec::new(), |log| log.iter().cloned().collect());
    if ctx.records::<Restore>(RESTORE).is_some() {
        ctx.remove(RESTORE);
        if let Some(damage_index) =
            mutation!("rdbms/restore-replays-mistake", log.iter().position(is_damage), None)
        {
            log.truncate(damage_index);
            ctx.truncate(BINLOG, damage_index);
        }
    }
    log
}

impl Node {
    /// Deletes all rows of the first table in a replicated transaction.
    pub(super) fn damage(&mut self, trx: Trx, ctx: &mut Ctx<'_>) {
        let first = self.store.scan(Row { table: 0, id: 0 }).next();
        let Some((Row { table, .. }, _)) = first.filter(|_| self.writable) else { return };
        let rows = self.store.scan(Row { table, id: 0 }).take_while(|(row, _)| row.table == table);
        let rows: Vec<Row> = rows.map(|(row, _)| row).collect();
        ctx.record(HistoryEvent::Noted {
            name: DAMAGED.event_name(),
            fields: [rows.len() as u64, 0, 0, 0],
        });
        for row in rows.into_iter().chain([DAMAGE_MARKER]) {
            self.store.change(trx, row, None);
        }
        self.commit(None, trx, ctx);
    }
}
