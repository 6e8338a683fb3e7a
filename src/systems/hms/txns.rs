//! Transactions: what Hive's own transactions and locks are in the database.
//!
//! A lock is acquired when no older one is on the same table. Whoever has one makes heartbeats,
//! which the database's clock stamps; who is silent for too long loses it.
//!
//! Here: their rows, and the statements of each call.
//! Never here: who makes heartbeats (`clients::metastore`), who looks for those that are missing
//! (`housekeeping`).
//! Modelled on: Hive 4.0.1 `TxnHandler`, `DefaultTxnLockManager`, `PerformTimeoutsFunction`.
//! Left out: shared locks, several locks of one transaction, write ids, the event of a commit, the
//! clean-up of aborted transactions.

use super::api::{HmsResponse, TableName, TxnRequest};
use super::compaction_queue;
use super::script::Next;
use crate::clients::jdbc::wire::{Reply, Row, Statement};
use crate::engine::time::SimDuration;
use crate::mutation;

const NEXT_TXN_ID: Row = Row { table: 4, id: 0 };
const NEXT_LOCK_ID: Row = Row { table: 5, id: 0 };
/// What each transaction is: [`OPEN`], [`ABORTED`], [`COMMITTED`], or else open with this lock.
const TXNS: u16 = 6;
/// Which transaction has each lock; 0: none.
const HIVE_LOCKS: u16 = 7;
/// Columns that hold heartbeats are tables of their own here.
const TXN_LAST_HEARTBEAT: u16 = 8;
/// Of locks without a transaction; the others live as long as theirs.
const HL_LAST_HEARTBEAT: u16 = 9;

const OPEN: u64 = 0;
const ABORTED: u64 = u64::MAX;
const COMMITTED: u64 = u64::MAX - 1;

const fn row(table: u16, id: u64) -> Row {
    Row { table, id }
}

/// The n-th lock of all, on this table: those of one table stand together, the oldest first.
const fn nth_lock(name: TableName, number: u64) -> u64 {
    (name.database as u64 & 0xf) << 60 | (name.table as u64 & 0xfff_ffff) << 32 | number
}

/// Which of all locks it is.
pub(super) const fn number_of(lock: u64) -> u64 {
    lock & u32::MAX as u64
}

/// Reads the locks on the same table; no more can be older than there were before it.
fn look_around(lock: u64) -> Next {
    let number = number_of(lock);
    let limit = u32::try_from(number).expect("it is masked");
    Next::Ask(Statement::Scan(row(HIVE_LOCKS, lock - number), limit), 1)
}

const fn look_for_silent(age: SimDuration) -> Next {
    Next::Ask(Statement::Stale(TXN_LAST_HEARTBEAT, age), 1)
}

pub(super) fn change(statements: impl IntoIterator<Item = Statement>, then: Next) -> Next {
    Next::Change(statements.into_iter().collect(), Box::new(then))
}

pub(super) const fn answer(response: HmsResponse) -> Next {
    Next::Answer(response, Statement::Commit)
}

const fn refuse(why: HmsResponse) -> Next {
    Next::Answer(why, Statement::Rollback)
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
    Next::Ask(first, 1)
}

/// What follows the reply to a statement.
pub(super) fn go_on(request: TxnRequest, asked: Statement, reply: Reply) -> Next {
    match (asked, reply) {
        (Statement::Lock(NEXT_TXN_ID), Reply::Found(last)) => {
            let txn = last.unwrap_or(0) + 1;
            let opens = [
                Statement::Put(NEXT_TXN_ID, txn),
                Statement::Insert(row(TXNS, txn), OPEN),
                Statement::Stamp(row(TXN_LAST_HEARTBEAT, txn)),
            ];
            change(opens, answer(HmsResponse::Txn(txn)))
        }
        (Statement::Lock(NEXT_LOCK_ID), Reply::Found(last)) => {
            let TxnRequest::Lock(name, txn) = request else { return Next::Fail };
            let number = last.unwrap_or(0) + 1;
            let lock = nth_lock(name, number);
            let lives = match txn {
                0 => Statement::Stamp(row(HL_LAST_HEARTBEAT, lock)),
                _ => Statement::Put(row(TXNS, txn), lock),
            };
            let waits = Statement::Insert(row(HIVE_LOCKS, lock), txn);
            change([Statement::Put(NEXT_LOCK_ID, number), waits, lives], look_around(lock))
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
            let then = if is_checked { look_around(lock) } else { answer(HmsResponse::Done) };
            change([Statement::Stamp(stamped)], then)
        }
        (Statement::Scan(first, number), Reply::Rows(locks)) => {
            let lock = first.id + u64::from(number);
            let is_acquired = mutation!(
                "hms/always-grant-lock",
                locks.iter().all(|(other, _)| lock <= other.id),
                locks.len() < usize::MAX
            );
            answer(HmsResponse::Lock(lock, is_acquired))
        }
        (Statement::Stale(HL_LAST_HEARTBEAT, age), Reply::Rows(locks)) => {
            let tables = [HIVE_LOCKS, HL_LAST_HEARTBEAT];
            let gone = locks.iter().flat_map(|(lock, _)| tables.map(|table| row(table, lock.id)));
            change(gone.map(Statement::Delete), look_for_silent(age))
        }
        (Statement::Stale(..), Reply::Rows(txns)) => match txns.first() {
            Some((txn, _)) => Next::Ask(Statement::Lock(row(TXNS, txn.id)), 1),
            None => answer(HmsResponse::Done),
        },
        (_, _) => Next::Fail,
    }
}

/// The transaction was aborted or committed, or the database has lost it.
const fn on_ended(request: TxnRequest, state: Option<u64>) -> Next {
    match (request, state) {
        (TxnRequest::PerformTimeOuts(age), _) => look_for_silent(age), // somebody was faster
        (TxnRequest::Commit(_), Some(COMMITTED)) => answer(HmsResponse::Done), // it was repeated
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
        (TxnRequest::Lock(..), OPEN) => Next::Ask(Statement::Lock(NEXT_LOCK_ID), 1),
        (TxnRequest::Lock(..), lock) => look_around(lock), // the call was repeated
        (TxnRequest::Commit(_), _) => {
            change(ends(Statement::Put(row(TXNS, txn), COMMITTED)), answer(HmsResponse::Done))
        }
        (TxnRequest::Abort(_), _) => change(ends(aborted), answer(HmsResponse::Done)),
        // One by one: who else is silent is read when this is committed.
        (TxnRequest::PerformTimeOuts(age), _) => {
            change(ends(aborted).chain([Statement::Commit]), look_for_silent(age))
        }
        (_, _) => change([Statement::Stamp(heartbeat)], answer(HmsResponse::Done)),
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::wildcard_enum_match_arm, reason = "a test names what it is about")]

    use super::*;
    use crate::collections::{OrdMap, OrdSet};

    const TABLE: TableName = TableName { database: TableName::STOCK, table: 3 };

    /// The database: each call is a transaction, and each stamp is as old as somebody wants.
    type Rows = OrdMap<Row, u64>;

    fn execute(rows: &mut Rows, asked: Statement) -> Reply {
        let of = |rows: &Rows, table| {
            rows.range(row(table, 0)..=row(table, u64::MAX)).map(own).collect()
        };
        match asked {
            Statement::Lock(row) => return Reply::Found(rows.get(&row).copied()),
            Statement::Scan(Row { table, id }, _) => {
                return Reply::Rows(
                    rows.range(row(table, id)..row(table + 1, 0)).map(own).collect(),
                );
            }
            Statement::Stale(table, _) => return Reply::Rows(of(rows, table)),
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
                Next::Ask(asked, _) => go_on(request, asked, execute(rows, asked)),
                Next::Change(changes, then) => {
                    let done =
                        changes.into_iter().all(|change| execute(rows, change) == Reply::Done);
                    assert!(done);
                    *then
                }
                Next::Answer(answer, _) => return answer,
                Next::Fail => panic!("{request:?}"),
            }
        }
    }

    /// A statement, and how far it is.
    #[derive(Clone, Copy, PartialEq, Eq)]
    enum Writer {
        Begins,
        Opened(u64),
        Waits(u64, u64),
        Writes(u64),
        Ended(bool),
    }

    #[derive(Clone)]
    struct World {
        rows: Rows,
        writers: [Writer; 2],
        /// Who had the table last.
        last: Option<usize>,
        /// How often all are taken for silent yet.
        silences: u32,
    }

    impl World {
        fn step(&mut self, who: usize) {
            let next = match self.writers[who] {
                Writer::Begins => match call(&mut self.rows, TxnRequest::Open) {
                    HmsResponse::Txn(txn) => Writer::Opened(txn),
                    other => panic!("{other:?}"),
                },
                Writer::Opened(txn) => self.locked(txn, TxnRequest::Lock(TABLE, txn)),
                Writer::Waits(txn, lock) => self.locked(txn, TxnRequest::CheckLock(lock)),
                Writer::Writes(txn) => {
                    let is_done =
                        call(&mut self.rows, TxnRequest::Commit(txn)) == HmsResponse::Done;
                    assert!(!is_done || self.last == Some(who), "both have written");
                    Writer::Ended(is_done)
                }
                ended @ Writer::Ended(_) => ended,
            };
            if matches!(next, Writer::Writes(_)) {
                self.last = Some(who);
            }
            self.writers[who] = next;
        }

        fn locked(&mut self, txn: u64, request: TxnRequest) -> Writer {
            match call(&mut self.rows, request) {
                HmsResponse::Lock(_, true) => Writer::Writes(txn),
                HmsResponse::Lock(lock, false) => Writer::Waits(txn, lock),
                HmsResponse::TxnAborted | HmsResponse::NoSuchLock => Writer::Ended(false),
                other => panic!("{other:?}"),
            }
        }

        fn explore(&self, ends: &mut OrdSet<[bool; 2]>) {
            for who in 0..2 {
                let mut next = self.clone();
                next.step(who);
                if next.writers != self.writers {
                    next.explore(ends);
                }
            }
            if 0 < self.silences {
                let mut next = World { silences: self.silences - 1, ..self.clone() };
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

    /// Whoever is taken for silent, and whenever.
    #[test]
    fn of_two_statements_that_have_a_table_at_once_one_is_not_committed() {
        let (rows, writers) = (Rows::new(), [Writer::Begins; 2]);
        let mut ends = OrdSet::new();
        World { rows, writers, last: None, silences: 2 }.explore(&mut ends);
        assert_eq!(ends.len(), 4, "{ends:?}");
    }

    #[test]
    fn who_makes_heartbeats_hears_that_it_was_taken_for_silent() {
        let mut rows = Rows::new();
        assert_eq!(call(&mut rows, TxnRequest::Open), HmsResponse::Txn(1));
        let HmsResponse::Lock(lease, true) = call(&mut rows, TxnRequest::Lock(TABLE, 0)) else {
            panic!("nobody else has it")
        };
        let beats = [TxnRequest::Heartbeat(1, 0), TxnRequest::Heartbeat(0, lease)];
        assert_eq!(beats.map(|beat| call(&mut rows, beat)), [HmsResponse::Done, HmsResponse::Done]);
        call(&mut rows, TxnRequest::PerformTimeOuts(SimDuration::ZERO));
        let gone = [HmsResponse::TxnAborted, HmsResponse::NoSuchLock];
        assert_eq!(beats.map(|beat| call(&mut rows, beat)), gone);
        assert_eq!(call(&mut rows, TxnRequest::Heartbeat(7, 0)), HmsResponse::NoSuchTxn);
    }
}
