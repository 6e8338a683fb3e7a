//! Script: what a call does to the database, statement after statement.
//!
//! Here: the order in which rows are read, locked and written, and how an answer follows.
//! Never here: connections, repetitions.
//! Modelled on: Hive 4.0.1 `HMSHandler.create_table_core`, `ObjectStore`,
//! `DbNotificationListener.addNotificationLog`: one row is locked by every change of any Metastore.
//! Left out: statistics, privileges; each statement here stands for several.

use std::collections::VecDeque;

use super::api::{HmsRequest, HmsResponse, TableName, TxnRequest};
use super::bugs::Rules;
use super::{compaction_queue, txns};
use crate::clients::jdbc::wire::{Reply, Row, SqlError, Statement};
use crate::clients::metastore::wire::PAGE;
use crate::mutation;

const TBLS: u16 = 1;
const NOTIFICATION_SEQUENCE: u16 = 2;
const NOTIFICATION_LOG: u16 = 3;

/// Of `DBS` and `SKEWED_COL_NAMES`: read, and never written.
pub(super) const DATABASE: Row = Row { table: 20, id: 0 };
pub(super) const SKEWED_COLUMNS: Row = Row { table: 21, id: 0 };

/// The one row that orders all changes.
const SEQUENCE: Row = Row { table: NOTIFICATION_SEQUENCE, id: 0 };

/// What comes next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Next {
    /// A statement that stands for so many.
    Ask(Statement, u16),
    /// Changes, one after the other, and what follows if all are done.
    Change(VecDeque<Statement>, Box<Next>),
    /// The answer, behind this statement that ends the transaction.
    Answer(HmsResponse, Statement),
    /// The database failed: all again, in a while.
    Fail,
}

const fn row_of(name: TableName) -> Row {
    Row { table: TBLS, id: (name.database as u64) << 32 | name.table as u64 }
}

/// `NL_ID`: each has a row of its own, even if two have one number.
const fn event_of(number: u64, name: TableName) -> Row {
    let own = (name.database as u64 & 0xfff) << 20 | (name.table as u64 & 0xf_ffff);
    Row { table: NOTIFICATION_LOG, id: number << 32 | own }
}

/// The number that an event gets with this statement.
pub(super) const fn number_in(asked: Statement) -> Option<u64> {
    if let Statement::Insert(Row { table: NOTIFICATION_LOG, id }, _) = asked {
        return Some(id >> 32);
    }
    None
}

fn table_of(id: u64) -> TableName {
    let half = |bits: u64| u32::try_from(bits & u64::from(u32::MAX)).expect("it is masked");
    TableName { database: half(id >> 32), table: half(id) }
}

/// The first statement.
pub(super) const fn begin(request: HmsRequest) -> Next {
    match request {
        HmsRequest::CreateTable(name, _) | HmsRequest::AddPartition(name, _) => {
            Next::Ask(Statement::Read(row_of(name)), 2)
        }
        HmsRequest::AlterTable(name, _) | HmsRequest::GetTable(name) => {
            Next::Ask(Statement::Read(row_of(name)), 18)
        }
        HmsRequest::SetUgi => Next::Answer(HmsResponse::Done, Statement::Rollback),
        HmsRequest::GetTables(from) | HmsRequest::GetAllTables(from) => {
            Next::Ask(Statement::Scan(row_of(from), PAGE + 1), 1)
        }
        HmsRequest::GetEventId => Next::Ask(Statement::Read(SEQUENCE), 1),
        HmsRequest::GetEvents(after) => {
            let next = Row { table: NOTIFICATION_LOG, id: (after + 1) << 32 };
            Next::Ask(Statement::Scan(next, PAGE), 1)
        }
        HmsRequest::Txn(request) => txns::begin(request),
    }
}

/// What follows the reply to a statement.
pub(super) fn go_on((request, rules): (HmsRequest, Rules), asked: Statement, reply: Reply) -> Next {
    match (request, reply) {
        (HmsRequest::GetTable(name), Reply::Found(found)) => {
            let stock = Some(0).filter(|_| TableName::STOCK <= name.database);
            let response = found.or(stock).map_or(HmsResponse::NoSuchObject, HmsResponse::Table);
            Next::Answer(response, Statement::Commit)
        }
        (HmsRequest::GetTables(from), Reply::Rows(rows)) => {
            let is_there = |row: &Row| table_of(row.id).database == from.database;
            page(rows.into_iter().take_while(|(row, _)| is_there(row)))
        }
        (HmsRequest::GetAllTables(_), Reply::Rows(rows)) => page(rows.into_iter()),
        (HmsRequest::GetEventId, Reply::Found(last)) => {
            Next::Answer(HmsResponse::EventId(last.unwrap_or(0)), Statement::Commit)
        }
        (HmsRequest::GetEvents(_), Reply::Rows(rows)) => {
            let more = PAGE as usize <= rows.len();
            let events = rows.into_iter().map(|(row, table)| (row.id >> 32, table_of(table)));
            Next::Answer(HmsResponse::Events(events.collect(), more), Statement::Commit)
        }
        (HmsRequest::Txn(TxnRequest::Compaction(request)), reply) => {
            compaction_queue::go_on(request, reply)
        }
        (HmsRequest::Txn(request), reply) => txns::go_on(request, asked, reply),
        (HmsRequest::CreateTable(name, content), reply) => {
            change((name, content, true), rules, asked, reply)
        }
        (HmsRequest::AddPartition(name, content), reply) => {
            match change((name, content, true), rules, asked, reply) {
                Next::Answer(HmsResponse::AlreadyExists, end) => {
                    Next::Answer(HmsResponse::Done, end)
                }
                Next::Ask(statement, _) => Next::Ask(statement, 1), // `object_store` has the others
                next @ (Next::Answer(..) | Next::Change(..) | Next::Fail) => next,
            }
        }
        (HmsRequest::AlterTable(name, content), reply) => {
            change((name, content, false), rules, asked, reply)
        }
        (_, _) => Next::Fail,
    }
}

fn page(rows: impl Iterator<Item = (Row, u64)>) -> Next {
    let mut tables: Vec<_> = rows.map(|(row, content)| (table_of(row.id), content)).collect();
    let more = PAGE as usize <= tables.len();
    tables.truncate(PAGE as usize);
    Next::Answer(HmsResponse::Tables(tables, more), Statement::Commit)
}

/// A table is made (`is_new`) or gets another definition, and an event says so.
fn change(
    (name, content, is_new): (TableName, u64, bool),
    rules: Rules,
    asked: Statement,
    reply: Reply,
) -> Next {
    let refuse = |why| Next::Answer(why, Statement::Rollback);
    match (asked, reply) {
        (Statement::Lock(SEQUENCE) | Statement::Read(SEQUENCE), Reply::Found(last)) => {
            Next::Ask(Statement::Put(SEQUENCE, last.unwrap_or(0) + 1), 1)
        }
        (Statement::Read(_), Reply::Found(Some(_)))
        | (_, Reply::Failed(SqlError::DuplicateEntry))
            if is_new =>
        {
            refuse(HmsResponse::AlreadyExists)
        }
        (Statement::Read(_), Reply::Found(None)) if is_new => {
            Next::Ask(Statement::Insert(row_of(name), content), 11)
        }
        (Statement::Read(_), Reply::Found(None)) if name.database < TableName::STOCK => {
            refuse(HmsResponse::NoSuchObject)
        }
        (Statement::Read(_), Reply::Found(_)) => {
            Next::Ask(Statement::Put(row_of(name), content), 4)
        }
        (Statement::Put(SEQUENCE, number), Reply::Done) => {
            Next::Ask(Statement::Insert(event_of(number, name), row_of(name).id), 1)
        }
        (Statement::Insert(row, _) | Statement::Put(row, _), Reply::Done) if row.table == TBLS => {
            let sequence = match rules.locks_sequence {
                true => mutation!(
                    "hms/unlocked-event-sequence",
                    Statement::Lock(SEQUENCE),
                    Statement::Read(SEQUENCE)
                ),
                false => Statement::Read(SEQUENCE),
            };
            Next::Ask(sequence, 1)
        }
        (Statement::Insert(..), Reply::Done) => Next::Answer(HmsResponse::Done, Statement::Commit),
        (_, _) => Next::Fail,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_ends_with_its_database() {
        let name = TableName { database: 3, table: 4 };
        let row = |database, table| row_of(TableName { database, table });
        let rows = vec![(row(3, 4), 1), (row(3, 5), 2), (row(4, 0), 3)];
        let request = (HmsRequest::GetTables(name), Rules::HONEST);
        let next = go_on(request, Statement::Ping, Reply::Rows(rows));
        let Next::Answer(HmsResponse::Tables(tables, more), _) = next else { panic!("{next:?}") };
        assert_eq!((tables.len(), tables[0], more), (2, (name, 1), false));
    }
}
