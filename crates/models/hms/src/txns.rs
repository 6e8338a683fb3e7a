//! Hive transactions and locks, as database rows and statements.
//!
//! A lock is granted when no older lock exists on the same table. Its holder sends heartbeats,
//! stamped with the database's clock, and loses the lock if they time out.
//!
//! Follows Hive 4.0.1 `TxnHandler`, `DefaultTxnLockManager` and `PerformTimeoutsFunction`. Not
//! modelled: shared locks, several locks per transaction, write IDs, commit events and clean-up of
//! aborted transactions.

use hadr_core::engine::time::SimDuration;
use hadr_core::mutation;
use hadr_rdbms::jdbc::wire::{Reply, Row, Statement};

use super::api::{HmsResponse, TableName, TxnRequest};
use super::compaction_queue;
use super::script::Next;

const NEXT_TXN_ID: Row = Row { table: 4, id: 0 };
const NEXT_LOCK_ID: Row = Row { table: 5, id: 0 };
/// Each transaction's state: [`OPEN`], [`ABORTED`], [`COMMITTED`], or the ID of its lock while
/// open.
pub(super) const TXNS: u16 = 6;
/// The transaction that owns each lock, or 0 for none.
pub(super) const HIVE_LOCKS: u16 = 7;
/// Heartbeat columns are modelled as separate tables.
const TXN_LAST_HEARTBEAT: u16 = 8;
/// For locks without a transaction. Other locks expire with their transaction.
const HL_LAST_HEARTBEAT: u16 = 9;

const OPEN: u64 = 0;
pub(super) const ABORTED: u64 = u64::MAX;
pub(super) const COMMITTED: u64 = u64::MAX - 1;

const fn row(table: u16, id: u64) -> Row {
    Row { table, id }
}

/// Builds a lock ID that sorts by table, then oldest first.
const fn lock_id(name: TableName, number: u64) -> u64 {
    (name.database as u64 & 0xf) << 60 | (name.table as u64 & 0xfff_ffff) << 32 | number
}

/// A lock's global sequence number.
pub(super) const fn number_of(lock: u64) -> u64 {
    lock & u32::MAX as u64
}

/// Scans the locks on the same table. The sequence number bounds how many can be older.
fn check_lock(lock: u64) -> Next {
    let number = number_of(lock);
    let limit = u32::try_from(number).expect("the value fits in u32");
    Next::Query(Statement::Scan(row(HIVE_LOCKS, lock - number), limit), 1)
}

const fn find_timed_out(age: SimDuration) -> Next {
    Next::Query(Statement::Stale(TXN_LAST_HEARTBEAT, age), 1)
}

pub(super) fn change(statements: impl IntoIterator<Item = Statement>, then: Next) -> Next {
    Next::Change(statements.into_iter().collect(), Box::new(then))
}

pub(super) const fn respond(response: HmsResponse) -> Next {
    Next::Respond(response, Statement::Commit)
}

const fn refuse(error: HmsResponse) -> Next {
    Next::Respond(error, Statement::Rollback)
}

/// The first statement.
pub(super) const fn begin(request: TxnRequest) -> Next {
    let first = match request {
        TxnRequest::Open => Statement::Lock(NEXT_TXN_ID),
        TxnRequest::Lock(_, 0) => Statement::Lock(NEXT_LOCK_ID),
        TxnRequest::Heartbeat(0, lock) | TxnRequest::CheckLock(lock) => {
            Statement::Lock(row(HIVE_LOCKS, lock))
        }
        TxnRequest::Lock(_, txn)
        | TxnRequest::Heartbeat(txn, _)
        | TxnRequest::Commit(txn)
        | TxnRequest::Abort(txn) => Statement::Lock(row(TXNS, txn)),
        TxnRequest::PerformTimeOuts(age) => Statement::Stale(HL_LAST_HEARTBEAT, age),
        TxnRequest::Compaction(_) => compaction_queue::FIRST,
    };
    Next::Query(first, 1)
}

/// Chooses the next step from a statement's reply.
pub(super) fn on_reply(request: TxnRequest, statement: Statement, reply: Reply) -> Next {
    match (statement, reply) {
        (Statement::Lock(NEXT_TXN_ID), Reply::Found(last)) => {
            let txn = last.unwrap_or(0) + 1;
            let opens = [
                Statement::Put(NEXT_TXN_ID, txn),
                Statement::Insert(row(TXNS, txn), OPEN),
                Statement::Stamp(row(TXN_LAST_HEARTBEAT, txn)),
            ];
            change(opens, respond(HmsResponse::Txn(txn)))
        }
        (Statement::Lock(NEXT_LOCK_ID), Reply::Found(last)) => {
            let TxnRequest::Lock(name, txn) = request else { return Next::Fail };
            let number = last.unwrap_or(0) + 1;
            let lock = lock_id(name, number);
            let keep_alive = match txn {
                0 => Statement::Stamp(row(HL_LAST_HEARTBEAT, lock)),
                _ => Statement::Put(row(TXNS, txn), lock),
            };
            let enqueue = Statement::Insert(row(HIVE_LOCKS, lock), txn);
            change([Statement::Put(NEXT_LOCK_ID, number), enqueue, keep_alive], check_lock(lock))
        }
        (Statement::Lock(Row { table: TXNS, id: txn }), Reply::Found(state)) => match state {
            Some(ABORTED | COMMITTED) | None => on_ended(request, state),
            Some(state) => on_open(request, (txn, state)),
        },
        (Statement::Lock(Row { table: HIVE_LOCKS, id: lock }), Reply::Found(owner)) => {
            let stamped = match owner {
                None => return refuse(HmsResponse::NoSuchLock),
                Some(0) => row(HL_LAST_HEARTBEAT, lock),
                Some(txn) => row(TXN_LAST_HEARTBEAT, txn),
            };
            let is_checked = matches!(request, TxnRequest::CheckLock(_));
            let then = if is_checked { check_lock(lock) } else { respond(HmsResponse::Done) };
            change([Statement::Stamp(stamped)], then)
        }
        (Statement::Scan(first, number), Reply::Rows(locks)) => {
            let lock = first.id + u64::from(number);
            let is_acquired = mutation!(
                "hms/always-grant-lock",
                locks.iter().all(|(other, _)| lock <= other.id),
                locks.len() < usize::MAX
            );
            respond(HmsResponse::Lock(lock, is_acquired))
        }
        (Statement::Stale(HL_LAST_HEARTBEAT, age), Reply::Rows(locks)) => {
            let tables = [HIVE_LOCKS, HL_LAST_HEARTBEAT];
            let expired =
                locks.iter().flat_map(|(lock, _)| tables.map(|table| row(table, lock.id)));
            change(expired.map(Statement::Delete), find_timed_out(age))
        }
        (Statement::Stale(..), Reply::Rows(txns)) => match txns.first() {
            Some((txn, _)) => Next::Query(Statement::Lock(row(TXNS, txn.id)), 1),
            None => respond(HmsResponse::Done),
        },
        (_, _) => Next::Fail,
    }
}

/// The transaction was aborted or committed, or the database has lost it.
const fn on_ended(request: TxnRequest, state: Option<u64>) -> Next {
    match (request, state) {
        // ended concurrently
        (TxnRequest::PerformTimeOuts(age), _) => find_timed_out(age),
        // a retried commit
        (TxnRequest::Commit(_), Some(COMMITTED)) => respond(HmsResponse::Done),
        (_, Some(ABORTED)) => refuse(HmsResponse::TxnAborted),
        (_, _) => refuse(HmsResponse::NoSuchTxn),
    }
}

/// The transaction is open, perhaps with a lock.
fn on_open(request: TxnRequest, (txn, lock): (u64, u64)) -> Next {
    let heartbeat = row(TXN_LAST_HEARTBEAT, txn);
    let ends = |state: Statement| {
        let lock = (lock != OPEN).then_some(Statement::Delete(row(HIVE_LOCKS, lock)));
        [state].into_iter().chain(lock).chain([Statement::Delete(heartbeat)])
    };
    let aborted = Statement::Put(row(TXNS, txn), ABORTED);
    match (request, lock) {
        (TxnRequest::Lock(..), OPEN) => Next::Query(Statement::Lock(NEXT_LOCK_ID), 1),
        (TxnRequest::Lock(..), lock) => check_lock(lock), // a retried call
        (TxnRequest::Commit(_), _) => {
            change(ends(Statement::Put(row(TXNS, txn), COMMITTED)), respond(HmsResponse::Done))
        }
        (TxnRequest::Abort(_), _) => change(ends(aborted), respond(HmsResponse::Done)),
        // Abort one transaction at a time, and scan again after committing.
        (TxnRequest::PerformTimeOuts(age), _) => {
            change(ends(aborted).chain([Statement::Commit]), find_timed_out(age))
        }
        (_, _) => change([Statement::Stamp(heartbeat)], respond(HmsResponse::Done)),
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::wildcard_enum_match_arm, reason = "tests match only relevant variants")]

    use hadr_core::collections::{OrdMap, OrdSet};

    use super::*;

    const TABLE: TableName = TableName { database: TableName::PREEXISTING, table: 3 };

    /// A stub database in which each call is atomic and every heartbeat counts as expired.
    type Rows = OrdMap<Row, u64>;

    fn execute(rows: &mut Rows, statement: Statement) -> Reply {
        let rows_of = |rows: &Rows, table| {
            rows.range(row(table, 0)..=row(table, u64::MAX)).map(own).collect()
        };
        match statement {
            Statement::Lock(row) => return Reply::Found(rows.get(&row).copied()),
            Statement::Scan(Row { table, id }, _) => {
                return Reply::Rows(
                    rows.range(row(table, id)..row(table + 1, 0)).map(own).collect(),
                );
            }
            Statement::Stale(table, _) => return Reply::Rows(rows_of(rows, table)),
            Statement::Insert(row, content) | Statement::Put(row, content) => {
                rows.insert(row, content);
            }
            Statement::Stamp(row) => drop(rows.insert(row, 0)),
            Statement::Delete(row) => assert!(rows.remove(&row).is_some(), "{row:?}"),
            other => assert_eq!(other, Statement::Commit),
        }
        Reply::Done
    }

    fn own((row, content): (&Row, &u64)) -> (Row, u64) {
        (*row, *content)
    }

    fn call(rows: &mut Rows, request: TxnRequest) -> HmsResponse {
        let mut next = begin(request);
        loop {
            next = match next {
                Next::Query(statement, _) => on_reply(request, statement, execute(rows, statement)),
                Next::Change(changes, then) => {
                    let done =
                        changes.into_iter().all(|change| execute(rows, change) == Reply::Done);
                    assert!(done);
                    *then
                }
                Next::Respond(response, _) => return response,
                Next::Fail => panic!("{request:?}"),
            }
        }
    }

    /// The progress of one Hive statement.
    #[derive(Clone, Copy, PartialEq, Eq)]
    enum Writer {
        New,
        Opened(u64),
        Waiting(u64, u64),
        Writing(u64),
        Ended(bool),
    }

    #[derive(Clone)]
    struct World {
        rows: Rows,
        writers: [Writer; 2],
        /// The writer that last acquired the lock.
        last: Option<usize>,
        /// Remaining timeout passes, each of which expires everything.
        timeouts: u32,
    }

    impl World {
        fn step(&mut self, index: usize) {
            let next = match self.writers[index] {
                Writer::New => match call(&mut self.rows, TxnRequest::Open) {
                    HmsResponse::Txn(txn) => Writer::Opened(txn),
                    other => panic!("{other:?}"),
                },
                Writer::Opened(txn) => self.locked(txn, TxnRequest::Lock(TABLE, txn)),
                Writer::Waiting(txn, lock) => self.locked(txn, TxnRequest::CheckLock(lock)),
                Writer::Writing(txn) => {
                    let is_done =
                        call(&mut self.rows, TxnRequest::Commit(txn)) == HmsResponse::Done;
                    assert!(!is_done || self.last == Some(index), "both have written");
                    Writer::Ended(is_done)
                }
                ended @ Writer::Ended(_) => ended,
            };
            if matches!(next, Writer::Writing(_)) {
                self.last = Some(index);
            }
            self.writers[index] = next;
        }

        fn locked(&mut self, txn: u64, request: TxnRequest) -> Writer {
            match call(&mut self.rows, request) {
                HmsResponse::Lock(_, true) => Writer::Writing(txn),
                HmsResponse::Lock(lock, false) => Writer::Waiting(txn, lock),
                HmsResponse::TxnAborted | HmsResponse::NoSuchLock => Writer::Ended(false),
                other => panic!("{other:?}"),
            }
        }

        fn explore(&self, ends: &mut OrdSet<[bool; 2]>) {
            for index in 0..2 {
                let mut next = self.clone();
                next.step(index);
                if next.writers != self.writers {
                    next.explore(ends);
                }
            }
            if 0 < self.timeouts {
                let mut next = World { timeouts: self.timeouts - 1, ..self.clone() };
                call(&mut next.rows, TxnRequest::PerformTimeOuts(SimDuration::ZERO));
                next.explore(ends);
            }
            if let [Writer::Ended(one), Writer::Ended(other)] = self.writers {
                ends.insert([one, other]);
                let left = |table| self.rows.keys().filter(|row| row.table == table).count();
                assert_eq!((left(HIVE_LOCKS), left(TXN_LAST_HEARTBEAT)), (0, 0));
            }
        }
    }

    /// Explores timeouts at every point of two concurrent writers.
    #[test]
    fn overlapping_lock_holders_cannot_both_commit() {
        let (rows, writers) = (Rows::new(), [Writer::New; 2]);
        let mut ends = OrdSet::new();
        World { rows, writers, last: None, timeouts: 2 }.explore(&mut ends);
        assert_eq!(ends.len(), 4, "{ends:?}");
    }

    #[test]
    fn heartbeat_fails_after_txn_timeout() {
        let mut rows = Rows::new();
        assert_eq!(call(&mut rows, TxnRequest::Open), HmsResponse::Txn(1));
        let HmsResponse::Lock(lease, true) = call(&mut rows, TxnRequest::Lock(TABLE, 0)) else {
            panic!("expected the lock to be granted")
        };
        let heartbeats = [TxnRequest::Heartbeat(1, 0), TxnRequest::Heartbeat(0, lease)];
        assert_eq!(
            heartbeats.map(|heartbeat| call(&mut rows, heartbeat)),
            [HmsResponse::Done, HmsResponse::Done]
        );
        call(&mut rows, TxnRequest::PerformTimeOuts(SimDuration::ZERO));
        let expired = [HmsResponse::TxnAborted, HmsResponse::NoSuchLock];
        assert_eq!(heartbeats.map(|heartbeat| call(&mut rows, heartbeat)), expired);
        assert_eq!(call(&mut rows, TxnRequest::Heartbeat(7, 0)), HmsResponse::NoSuchTxn);
    }
}
