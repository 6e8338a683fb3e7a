//! The row operations of each Metastore call, as a pure state machine.
//!
//! A change reads the table's row, writes it and appends an event. No row can be locked, so the
//! event's key is its ID: of two Metastores that choose the same ID, only one can insert it.

use super::schema::{LAST_EVENT, LAST_TABLE, event_id, event_key, table_key, table_name};
use crate::api::{HmsRequest, HmsResponse, TableName};
use crate::client_lib::wire::PAGE;

/// A key and its value.
pub(super) type Row = (u64, u64);

/// Each operation returns the rows that it found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Operation {
    Get(u64),
    Put(Row),
    /// Writes the row unless it finds one with that key.
    Insert(Row),
    /// Finds the first `PAGE` rows of an inclusive range.
    Scan {
        first: u64,
        last: u64,
    },
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Step {
    Run(Operation),
    /// The table's row is written. Continue with [`read_log`].
    LogEvent,
    Respond(HmsResponse),
}

/// Reads the events that follow the one with ID `after`.
pub(super) const fn read_log(after: u64) -> Step {
    Step::Run(Operation::Scan { first: event_key(after + 1), last: LAST_EVENT })
}

/// `last_event` is the highest event ID that this Metastore has seen.
pub(super) const fn begin(request: HmsRequest, last_event: u64) -> Step {
    match request {
        HmsRequest::CreateTable(name, _)
        | HmsRequest::AddPartition(name, _)
        | HmsRequest::AlterTable(name, _)
        | HmsRequest::GetTable(name) => Step::Run(Operation::Get(table_key(name))),
        HmsRequest::GetTables(from) => {
            let last = table_key(TableName { table: u32::MAX, ..from });
            Step::Run(Operation::Scan { first: table_key(from), last })
        }
        HmsRequest::GetAllTables(from) => {
            Step::Run(Operation::Scan { first: table_key(from), last: LAST_TABLE })
        }
        HmsRequest::GetEventId => read_log(last_event),
        HmsRequest::GetEvents(after) => read_log(after),
        HmsRequest::SetUgi => Step::Respond(HmsResponse::Done),
        // `TxnHandler` uses JDBC directly. A scenario that needs it is rejected when it is loaded.
        HmsRequest::Txn(_) => Step::Respond(HmsResponse::MetaException),
    }
}

/// Chooses the step after `operation` has found `rows`. `last_event` already covers them.
pub(super) fn on_rows(
    request: HmsRequest,
    operation: Operation,
    rows: &[Row],
    last_event: u64,
) -> Step {
    let is_full = PAGE as usize <= rows.len();
    match (operation, request) {
        (Operation::Get(key), _) => on_table(request, key, rows.first().map(|row| row.1)),
        (Operation::Put(_), _) => Step::LogEvent,
        (Operation::Insert(_), _) if rows.is_empty() => Step::Respond(HmsResponse::Done),
        // The row may be this call's own, from an attempt whose response was lost. A repeated event
        // is harmless, unlike a missing one.
        (Operation::Insert(_), _) => read_log(last_event),
        (Operation::Scan { first, last }, HmsRequest::GetEvents(_)) => on_events(first, last, rows),
        (_, HmsRequest::GetTables(_) | HmsRequest::GetAllTables(_)) => {
            let tables = rows.iter().map(|(key, content)| (table_name(*key), *content));
            Step::Respond(HmsResponse::Tables(tables.collect(), is_full))
        }
        (_, _) if is_full => read_log(last_event),
        (
            _,
            HmsRequest::CreateTable(name, _)
            | HmsRequest::AddPartition(name, _)
            | HmsRequest::AlterTable(name, _),
        ) => Step::Run(Operation::Insert((event_key(last_event + 1), table_key(name)))),
        (_, _) => Step::Respond(HmsResponse::EventId(last_event)),
    }
}

fn on_table(request: HmsRequest, key: u64, found: Option<u64>) -> Step {
    let default = (TableName::PREEXISTING <= table_name(key).database).then_some(0);
    Step::Respond(match (request, found, found.or(default)) {
        (HmsRequest::CreateTable(_, content) | HmsRequest::AddPartition(_, content), None, _)
        | (HmsRequest::AlterTable(_, content), _, Some(_)) => {
            return Step::Run(Operation::Put((key, content)));
        }
        (HmsRequest::CreateTable(..), ..) => HmsResponse::AlreadyExists,
        (HmsRequest::AddPartition(..), ..) => HmsResponse::Done,
        (_, _, content) => content.map_or(HmsResponse::NoSuchObject, HmsResponse::Table),
    })
}

/// A scan of several regions is no snapshot, so it can miss an event and find the next. Events are
/// inserted in order, so a second scan up to the last one found misses only those that are lost.
fn on_events(first: u64, last: u64, rows: &[Row]) -> Step {
    match rows.last() {
        Some((found, _)) if last == LAST_EVENT && first + rows.len() as u64 <= *found => {
            Step::Run(Operation::Scan { first, last: *found })
        }
        _ => {
            let event = |(key, table): &Row| Some((event_id(*key)?, table_name(*table)));
            let events = rows.iter().filter_map(event).collect();
            Step::Respond(HmsResponse::Events(events, PAGE as usize <= rows.len()))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NAME: TableName = TableName { database: 3, table: 4 };

    #[test]
    fn gap_in_log_is_read_again_once() {
        let rows = [5, 7].map(|id| (event_key(id), table_key(NAME)));
        let scan = |last| Operation::Scan { first: event_key(5), last };
        let after = |last, rows| on_rows(HmsRequest::GetEvents(4), scan(last), rows, 7);
        let events = |events| Step::Respond(HmsResponse::Events(events, false));
        assert_eq!(after(LAST_EVENT, &rows[..1]), events(vec![(5, NAME)]));
        assert_eq!(after(LAST_EVENT, &rows), Step::Run(scan(event_key(7))));
        assert_eq!(after(event_key(7), &rows), events(vec![(5, NAME), (7, NAME)]));
    }

    #[test]
    fn event_id_needs_last_page_of_log() {
        let rows = Vec::from_iter((1..=1_000).map(|id| (event_key(id), 0)));
        let scan = Operation::Scan { first: event_key(1), last: LAST_EVENT };
        assert_eq!(on_rows(HmsRequest::GetEventId, scan, &rows, 1_000), read_log(1_000));
        let step = on_rows(HmsRequest::GetEventId, scan, &rows[..9], 9);
        assert_eq!(step, Step::Respond(HmsResponse::EventId(9)));
    }
}
