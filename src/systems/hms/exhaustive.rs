//! Exhaustive: two Metastores before one store, in every order, with a crash after every statement.
//!
//! Here: rows, their locks, and what is left when all calls have ended.
//! Never here: pools, time-outs, a wire.
//! Modelled on: TLC's breadth; InnoDB at READ COMMITTED, and a store that commits each row.

use super::api::{HmsRequest, HmsResponse, TableName};
use super::bugs::{BUGS, Rules};
use super::script::{self, Next};
use crate::clients::jdbc::wire::{Reply, Row, SqlError, Statement};
use crate::collections::OrdMap;
use crate::mutation;
use crate::protocols::with_planted;

/// A call at a Metastore.
#[derive(Clone)]
struct Call {
    request: HmsRequest,
    next: Next,
    /// Its transaction.
    changes: Vec<(Row, u64)>,
    locks: Vec<Row>,
    /// Its Metastore can still die under it; the client then calls the other one.
    may_crash: bool,
    ended: Option<HmsResponse>,
}

impl Call {
    fn new(table: u32, may_crash: bool) -> Call {
        let request = HmsRequest::CreateTable(TableName { database: 1, table }, 9);
        let next = script::begin(request);
        Call { request, next, changes: vec![], locks: vec![], may_crash, ended: None }
    }
}

#[derive(Clone)]
struct Store {
    has_transactions: bool,
    rules: Rules,
    rows: OrdMap<Row, u64>,
    calls: [Call; 2],
    crashed: bool,
}

/// What was left behind in all orders.
#[derive(Debug, Default, PartialEq, Eq)]
struct Left {
    /// Orders in which a table has no event although nobody crashed.
    halves_without_crash: u32,
    halves: u32,
    /// Orders in which two events have one number.
    twins: u32,
    orders: u32,
}

impl Store {
    /// One statement of a call. False: it waits for a lock.
    fn step(&mut self, who: usize) -> bool {
        let other_locks = self.calls[1 - who].locks.clone();
        let call = &mut self.calls[who];
        let (asked, answer) = match &call.next {
            Next::Ask(asked, _) => (*asked, None),
            Next::Answer(answer, end) => (*end, Some(answer.clone())),
            Next::Change(..) | Next::Fail => panic!("no such call, and no statement fails"),
        };
        let read = |row: Row| {
            let own = call.changes.iter().rev().find(|(changed, _)| *changed == row);
            own.map(|(_, content)| *content).or_else(|| self.rows.get(&row).copied())
        };
        let reply = match asked {
            Statement::Lock(row) | Statement::Insert(row, _) | Statement::Put(row, _)
                if other_locks.contains(&row) =>
            {
                return false;
            }
            Statement::Read(row) => Reply::Found(read(row)),
            Statement::Lock(row) => {
                let found = read(row);
                call.locks.push(row);
                Reply::Found(found)
            }
            Statement::Insert(row, _) if read(row).is_some() => {
                Reply::Failed(SqlError::DuplicateEntry)
            }
            Statement::Insert(row, content) | Statement::Put(row, content) => {
                call.locks.push(row);
                call.changes.push((row, content));
                Reply::Done
            }
            Statement::Rollback => {
                call.changes.clear();
                Reply::Done
            }
            Statement::Commit
            | Statement::Ping
            | Statement::Set
            | Statement::Scan(..)
            | Statement::Stamp(_)
            | Statement::Stale(..)
            | Statement::Delete(_)
            | Statement::Status
            | Statement::Promote
            | Statement::PurgeRelayLog
            | Statement::Follow(_)
            | Statement::StandDown
            | Statement::Clone(_)
            | Statement::WaitFor(_)
            | Statement::FlushLogs => Reply::Done,
        };
        let is_write = matches!(asked, Statement::Insert(..) | Statement::Put(..));
        if answer.is_some()
            || is_write && mutation!("hms/always-transactional", !self.has_transactions, false)
        {
            self.rows.extend(call.changes.drain(..));
            call.locks.clear();
        }
        call.ended = answer;
        if call.ended.is_none() {
            call.next = script::go_on((call.request, self.rules), asked, reply);
        }
        true
    }

    /// The Metastore of a call dies; its client makes the call again, at the other one.
    fn crash(&mut self, who: usize) {
        let call = &mut self.calls[who];
        let HmsRequest::CreateTable(TableName { table, .. }, _) = call.request else { return };
        *call = Call::new(table, false);
        self.crashed = true;
    }

    fn explore(&self, left: &mut Left) {
        let running = (0..2).filter(|who| self.calls[*who].ended.is_none());
        let mut is_over = true;
        for who in running {
            is_over = false;
            let mut next = self.clone();
            if next.step(who) {
                next.explore(left);
            }
            if self.calls[who].may_crash {
                let mut next = self.clone();
                next.crash(who);
                next.explore(left);
            }
        }
        if is_over {
            self.look(left);
        }
    }

    fn look(&self, left: &mut Left) {
        let number_of = |row: &Row| script::number_in(Statement::Insert(*row, 0));
        let mut numbers: Vec<u64> = self.rows.keys().filter_map(number_of).collect();
        let tables = self.rows.values().filter(|content| **content == 9).count();
        let is_half = numbers.len() < tables;
        left.orders += 1;
        left.halves += u32::from(is_half);
        left.halves_without_crash += u32::from(is_half && !self.crashed);
        numbers.sort_unstable();
        left.twins += u32::from(numbers.windows(2).any(|pair| pair[0] == pair[1]));
    }
}

/// Two calls for these tables; the Metastore of the first may die.
fn explore(tables: [u32; 2], has_transactions: bool, rules: Rules) -> Left {
    let calls = [Call::new(tables[0], true), Call::new(tables[1], false)];
    let rows = OrdMap::new();
    let mut left = Left::default();
    Store { has_transactions, rules, rows, calls, crashed: false }.explore(&mut left);
    assert!(20 < left.orders, "{left:?}");
    left
}

#[test]
fn a_table_is_made_with_its_event_or_not_at_all() {
    for tables in [[1, 2], [1, 1]] {
        let left = explore(tables, true, Rules::HONEST);
        assert_eq!((left.halves, left.twins), (0, 0), "{left:?}");
    }
}

#[test]
fn without_transactions_a_crash_between_two_rows_leaves_a_table_without_its_event() {
    for tables in [[1, 2], [1, 1]] {
        let left = explore(tables, false, Rules::HONEST);
        assert!(0 < left.halves, "the repeated call finds the table, and makes no event");
        assert_eq!((left.halves_without_crash, left.twins), (0, 0), "{left:?}");
    }
}

/// HIVE-16886
#[test]
fn a_number_that_is_read_without_a_lock_is_given_out_twice() {
    let rules = with_planted(Rules::HONEST, &BUGS, |name| name == "HIVE-16886");
    assert!(0 < explore([1, 2], true, rules).twins);
}
