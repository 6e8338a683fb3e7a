//! Explores every interleaving of two Metastores on one store, with a crash after any statement.
//!
//! The store is either InnoDB at READ COMMITTED or one that commits each row separately.

use hadr_core::collections::OrdMap;
use hadr_core::mutation;
use hadr_core::protocol::with_injected_bugs;
use hadr_rdbms::jdbc::wire::{Reply, Row, SqlError, Statement};

use super::api::{HmsRequest, HmsResponse, TableName};
use super::bugs::{BUGS, Rules};
use super::script::{self, Next};

#[derive(Clone)]
struct Call {
    request: HmsRequest,
    next: Next,
    /// Uncommitted changes.
    changes: Vec<(Row, u64)>,
    locks: Vec<Row>,
    /// Whether the call's Metastore may still crash, making the client retry on the other one.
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

/// Anomalies counted over all interleavings.
#[derive(Debug, Default, PartialEq, Eq)]
struct Anomalies {
    /// Interleavings that leave a table without an event even though nothing crashed.
    partial_without_crash: u32,
    partial: u32,
    /// Interleavings in which two events share an ID.
    duplicate_ids: u32,
    interleavings: u32,
}

impl Store {
    /// Runs one statement of a call. Returns `false` if it blocks on a lock.
    fn step(&mut self, index: usize) -> bool {
        let other_locks = self.calls[1 - index].locks.clone();
        let call = &mut self.calls[index];
        let (statement, response) = match &call.next {
            Next::Query(statement, _) => (*statement, None),
            Next::Respond(response, end) => (*end, Some(response.clone())),
            Next::Change(..) | Next::Fail => panic!("no such call, and no statement fails"),
        };
        let read = |row: Row| {
            let own = call.changes.iter().rev().find(|(changed, _)| *changed == row);
            own.map(|(_, content)| *content).or_else(|| self.rows.get(&row).copied())
        };
        let reply = match statement {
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
        let is_write = matches!(statement, Statement::Insert(..) | Statement::Put(..));
        if response.is_some()
            || is_write && mutation!("hms/always-transactional", !self.has_transactions, false)
        {
            self.rows.extend(call.changes.drain(..));
            call.locks.clear();
        }
        call.ended = response;
        if call.ended.is_none() {
            call.next = script::on_reply((call.request, self.rules), statement, reply);
        }
        true
    }

    /// Crashes a call's Metastore. The client retries on the other one.
    fn crash(&mut self, index: usize) {
        let call = &mut self.calls[index];
        let HmsRequest::CreateTable(TableName { table, .. }, _) = call.request else { return };
        *call = Call::new(table, false);
        self.crashed = true;
    }

    fn explore(&self, anomalies: &mut Anomalies) {
        let running = (0..2).filter(|index| self.calls[*index].ended.is_none());
        let mut is_finished = true;
        for index in running {
            is_finished = false;
            let mut next = self.clone();
            if next.step(index) {
                next.explore(anomalies);
            }
            if self.calls[index].may_crash {
                let mut next = self.clone();
                next.crash(index);
                next.explore(anomalies);
            }
        }
        if is_finished {
            self.count_anomalies(anomalies);
        }
    }

    fn count_anomalies(&self, anomalies: &mut Anomalies) {
        let number_of = |row: &Row| script::inserted_event_id(Statement::Insert(*row, 0));
        let mut numbers: Vec<u64> = self.rows.keys().filter_map(number_of).collect();
        let tables = self.rows.values().filter(|content| **content == 9).count();
        let is_partial = numbers.len() < tables;
        anomalies.interleavings += 1;
        anomalies.partial += u32::from(is_partial);
        anomalies.partial_without_crash += u32::from(is_partial && !self.crashed);
        numbers.sort_unstable();
        anomalies.duplicate_ids += u32::from(numbers.windows(2).any(|pair| pair[0] == pair[1]));
    }
}

/// Explores two calls that create these tables. The first call's Metastore may crash.
fn explore(tables: [u32; 2], has_transactions: bool, rules: Rules) -> Anomalies {
    let calls = [Call::new(tables[0], true), Call::new(tables[1], false)];
    let rows = OrdMap::new();
    let mut anomalies = Anomalies::default();
    Store { has_transactions, rules, rows, calls, crashed: false }.explore(&mut anomalies);
    assert!(20 < anomalies.interleavings, "{anomalies:?}");
    anomalies
}

#[test]
fn table_and_event_are_created_atomically() {
    for tables in [[1, 2], [1, 1]] {
        let anomalies = explore(tables, true, Rules::CORRECT);
        assert_eq!((anomalies.partial, anomalies.duplicate_ids), (0, 0), "{anomalies:?}");
    }
}

#[test]
fn crash_without_transactions_loses_event() {
    for tables in [[1, 2], [1, 1]] {
        let anomalies = explore(tables, false, Rules::CORRECT);
        assert!(0 < anomalies.partial, "the retry finds the table and emits no event");
        assert_eq!(
            (anomalies.partial_without_crash, anomalies.duplicate_ids),
            (0, 0),
            "{anomalies:?}"
        );
    }
}

/// HIVE-16886
#[test]
fn unlocked_sequence_read_duplicates_event_id() {
    let rules = with_injected_bugs(Rules::CORRECT, &BUGS, |name| name == "HIVE-16886");
    assert!(0 < explore([1, 2], true, rules).duplicate_ids);
}
