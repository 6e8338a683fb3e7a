//! Checks a Metastore's statements and responses against what its database has replied.

use hadr_core::protocol::action_check::{Checked, require};
use hadr_rdbms::jdbc::wire::{Reply, Row, Statement};

use super::api::{HmsRequest, HmsResponse, TxnRequest};
use super::housekeeping::Task;
use super::script::{NOTIFICATION_LOG, TBLS};
use super::txns::{ABORTED, COMMITTED, HIVE_LOCKS, TXNS, number_of};
use crate::invariants;

/// The evidence from one attempt at a call.
#[derive(Clone, Debug, Default)]
pub(super) struct CallChecks {
    /// The rows locked in the open database transaction, with their contents.
    locked: Vec<(Row, Option<u64>)>,
    has_uncommitted_write: bool,
    changed_table: bool,
    logged_event: bool,
    /// The Hive transaction was found to be aborted or missing.
    txn_is_lost: bool,
    /// The Hive locks that the last scan found.
    hive_locks: Option<Vec<u64>>,
}

impl CallChecks {
    /// Tables are overwritten without a lock. Every other update depends on the row's old value.
    pub(super) fn on_statement(&self, statement: Statement) -> Checked {
        let Statement::Put(row, _) = statement else { return Ok(()) };
        let locked = self.locked.iter().find(|(locked, _)| *locked == row);
        require(invariants::METASTORE_LOCKS_BEFORE_UPDATE, row.table == TBLS || locked.is_some())?;
        let has_ended = matches!(locked, Some((_, None | Some(ABORTED | COMMITTED))));
        require(invariants::METASTORE_ENDS_TRANSACTIONS_ONCE, row.table != TXNS || !has_ended)
    }

    pub(super) fn on_reply(&mut self, statement: Statement, reply: &Reply) {
        match (statement, reply) {
            (Statement::Lock(row), Reply::Found(content)) => {
                self.txn_is_lost |= row.table == TXNS && matches!(*content, None | Some(ABORTED));
                self.locked.push((row, *content));
            }
            (Statement::Scan(Row { table: HIVE_LOCKS, .. }, _), Reply::Rows(rows)) => {
                self.hive_locks = Some(rows.iter().map(|(row, _)| row.id).collect());
            }
            (
                Statement::Insert(row, _)
                | Statement::Put(row, _)
                | Statement::Stamp(row)
                | Statement::Delete(row),
                Reply::Done,
            ) => {
                self.has_uncommitted_write = true;
                self.changed_table |= row.table == TBLS;
                self.logged_event |= row.table == NOTIFICATION_LOG;
            }
            (Statement::Commit, Reply::Done) => {
                self.has_uncommitted_write = false;
                self.locked.clear();
            }
            _ => {}
        }
    }

    /// Kudu or HBase has applied a write, which needs no commit.
    pub(super) const fn on_row_written(&mut self, is_event: bool) {
        self.changed_table |= !is_event;
        self.logged_event |= is_event;
    }

    pub(super) fn on_response(&self, request: HmsRequest, response: &HmsResponse) -> Checked {
        match (request, response) {
            (_, HmsResponse::Lock(lock, true)) => {
                let older = lock - number_of(*lock)..*lock;
                let is_free = |locks: &Vec<u64>| !locks.iter().any(|other| older.contains(other));
                require(
                    invariants::METASTORE_GRANTS_FREE_LOCKS,
                    self.hive_locks.as_ref().is_some_and(is_free),
                )?;
            }
            (HmsRequest::Txn(TxnRequest::Commit(_)), HmsResponse::Done) => {
                require(invariants::METASTORE_ENDS_TRANSACTIONS_ONCE, !self.txn_is_lost)?;
            }
            (_, HmsResponse::Done | HmsResponse::Txn(_) | HmsResponse::Compaction(_)) => {}
            _ => return Ok(()),
        }
        require(invariants::METASTORE_COMMITS_BEFORE_SUCCESS, !self.has_uncommitted_write)?;
        require(invariants::METASTORE_LOGS_ITS_CHANGES, self.changed_table == self.logged_event)
    }
}

/// Whether the configuration or the last response about the lease made this Metastore the leader.
#[derive(Clone, Copy)]
pub(super) struct LeaderCheck(pub(super) bool);

impl LeaderCheck {
    pub(super) const fn on_response(&mut self, response: &HmsResponse) {
        if let HmsResponse::Lock(_, is_granted) = *response {
            self.0 = is_granted;
        }
    }

    pub(super) fn on_task(self, task: Task) -> Checked {
        require(invariants::HOUSEKEEPING_NEEDS_LEADERSHIP, self.0 || task == Task::Lease)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TXN: Row = Row { table: TXNS, id: 1 };

    #[test]
    fn update_needs_locked_open_transaction() {
        let commit_after = |read, state| {
            let mut checks = CallChecks::default();
            checks.on_reply(read, &Reply::Found(Some(state)));
            checks.on_statement(Statement::Put(TXN, COMMITTED))
        };
        assert_eq!(commit_after(Statement::Lock(TXN), 0), Ok(()));
        assert_eq!(
            commit_after(Statement::Read(TXN), 0),
            Err(invariants::METASTORE_LOCKS_BEFORE_UPDATE)
        );
        assert_eq!(
            commit_after(Statement::Lock(TXN), ABORTED),
            Err(invariants::METASTORE_ENDS_TRANSACTIONS_ONCE)
        );
    }

    #[test]
    fn success_needs_commit_and_event() {
        let mut checks = CallChecks::default();
        let request = HmsRequest::CreateTable(crate::api::TableName { database: 0, table: 1 }, 1);
        let insert = |table| Statement::Insert(Row { table, id: 1 }, 1);
        let steps = [insert(TBLS), Statement::Commit, insert(NOTIFICATION_LOG), Statement::Commit];
        let results = steps.map(|statement| {
            checks.on_reply(statement, &Reply::Done);
            checks.on_response(request, &HmsResponse::Done)
        });
        assert_eq!(
            results,
            [
                Err(invariants::METASTORE_COMMITS_BEFORE_SUCCESS),
                Err(invariants::METASTORE_LOGS_ITS_CHANGES),
                Err(invariants::METASTORE_COMMITS_BEFORE_SUCCESS),
                Ok(())
            ]
        );
    }

    #[test]
    fn success_on_row_store_needs_event() {
        let mut checks = CallChecks::default();
        let request = HmsRequest::AlterTable(crate::api::changed_table(0), 1);
        let results = [false, true].map(|is_event| {
            checks.on_row_written(is_event);
            checks.on_response(request, &HmsResponse::Done)
        });
        assert_eq!(results, [Err(invariants::METASTORE_LOGS_ITS_CHANGES), Ok(())]);
    }

    #[test]
    fn only_oldest_lock_is_granted() {
        let (mut checks, row) = (CallChecks::default(), |id| Row { table: HIVE_LOCKS, id });
        checks.on_reply(Statement::Scan(row(0), 9), &Reply::Rows(vec![(row(4), 0), (row(6), 0)]));
        let results = [4, 6].map(|lock| {
            let request = HmsRequest::Txn(TxnRequest::CheckLock(lock));
            checks.on_response(request, &HmsResponse::Lock(lock, true))
        });
        assert_eq!(results, [Ok(()), Err(invariants::METASTORE_GRANTS_FREE_LOCKS)]);
    }

    #[test]
    fn deposed_leader_only_takes_part_in_election() {
        let mut check = LeaderCheck(true);
        assert_eq!(check.on_task(Task::Initiate), Ok(()));
        check.on_response(&HmsResponse::Lock(2, false));
        assert_eq!(check.on_task(Task::Lease), Ok(()));
        assert_eq!(check.on_task(Task::Initiate), Err(invariants::HOUSEKEEPING_NEEDS_LEADERSHIP));
    }
}
