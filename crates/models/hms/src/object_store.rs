//! The database round trips before and after a call's main transaction, and the effect of losing
//! the connection in each.
//!
//! Follows wire traces (testbed/findings/stuck-session.sh) of Hive 4.0.1 `ObjectStore`, DataNucleus
//! 5.2.10 and HikariCP `resetConnectionState`. ID block allocation and borrowing a new connection
//! for each transaction are not modelled.

use hadr_rdbms::jdbc::wire::Statement;

use super::api::HmsRequest;
use super::script::{DATABASE, SKEWED_COLUMNS};

/// The pool `objectstore`.
pub(super) const PRIMARY: usize = 0;
/// The pool `objectstore-secondary`, for reads outside a transaction.
pub(super) const SECONDARY: usize = 1;
/// Set by `PersistenceManagerProvider.initPMF`.
pub(super) const SECONDARY_SIZE: usize = 2;

/// The effect of losing the connection during a statement.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FailureMode {
    /// `GetHelper` falls back from direct SQL to JDO at once. A second loss acts as `NoDatabase`.
    FallsBack,
    /// `getDatabase` reports any failure as a missing database.
    NoDatabase,
    /// Direct SQL cannot roll back to its savepoint, and the exception is not retried.
    Fails,
    /// `RetryingHMSHandler` retries the call.
    Retries,
    /// `ManagedConnectionImpl.close` does not complete, so the session keeps the dead connection.
    Sticks,
}

/// A round trip that changes nothing and whose result is ignored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct RoundTrip {
    pub(super) statement: Statement,
    /// The number of consecutive real statements, with the same failure mode, that it stands for.
    pub(super) count: u16,
    pub(super) loss: FailureMode,
    pub(super) pool: usize,
}

const fn trip(statement: Statement, count: u16, loss: FailureMode) -> RoundTrip {
    RoundTrip { statement, count, loss, pool: PRIMARY }
}

const LOOKUP: RoundTrip = trip(Statement::Read(DATABASE), 6, FailureMode::FallsBack);
const LOOKUP_COMMIT: RoundTrip = trip(Statement::Commit, 1, FailureMode::NoDatabase);
/// Restores `autocommit` and the isolation level when a connection returns to the pool.
pub(super) const RESET: RoundTrip = trip(Statement::Set, 2, FailureMode::Sticks);

#[rustfmt::skip] // one transaction per line
const BEFORE_CREATE: [RoundTrip; 13] = [
    LOOKUP, LOOKUP_COMMIT, RESET,
    // name check; `script` does the real one
    trip(Statement::Commit, 5, FailureMode::Retries), RESET,
    LOOKUP, LOOKUP_COMMIT, RESET,
    LOOKUP, LOOKUP_COMMIT, RESET,
    // The main transaction begins. Another connection cannot roll back to its savepoint.
    RoundTrip { count: 3, ..LOOKUP },
    RoundTrip { count: 4, loss: FailureMode::NoDatabase, ..LOOKUP },
];

const AFTER_CREATE: [RoundTrip; 4] = [
    RESET,
    RoundTrip { pool: SECONDARY, ..trip(Statement::Read(SKEWED_COLUMNS), 4, FailureMode::Retries) },
    RoundTrip { pool: SECONDARY, ..trip(Statement::Commit, 1, FailureMode::Sticks) },
    RoundTrip { pool: SECONDARY, ..RESET },
];

#[rustfmt::skip]
const BEFORE_PARTITION: [RoundTrip; 5] = [
    LOOKUP, LOOKUP_COMMIT, RESET,
    // The main transaction: the table through JDO, then the database and all rows but one through
    // direct SQL.
    RoundTrip { count: 19, loss: FailureMode::Retries, ..LOOKUP },
    RoundTrip { count: 10, loss: FailureMode::Fails, ..LOOKUP },
];

/// The round trips before and after a call's transaction, or `None` if it does not use
/// `ObjectStore`.
pub(super) const fn trips(request: HmsRequest) -> Option<[&'static [RoundTrip]; 2]> {
    match request {
        HmsRequest::CreateTable(..) => Some([&BEFORE_CREATE, &AFTER_CREATE]),
        HmsRequest::AddPartition(..) => Some([&BEFORE_PARTITION, &[RESET]]),
        HmsRequest::GetTable(_) => Some([&[LOOKUP, LOOKUP_COMMIT, RESET], &[RESET]]),
        // Not measured, but every transaction ends with a reset.
        HmsRequest::AlterTable(..)
        | HmsRequest::GetTables(_)
        | HmsRequest::GetAllTables(_)
        | HmsRequest::GetEventId
        | HmsRequest::GetEvents(_) => Some([&[], &[RESET]]),
        HmsRequest::SetUgi | HmsRequest::Txn(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::super::api::TableName;
    use super::*;

    /// tests/it/metastore.rs checks the order in a complete Metastore.
    #[test]
    fn stuck_session_statements_match_measurements() {
        let name = TableName { database: 0, table: 0 };
        let calls = [
            ("create_table", HmsRequest::CreateTable(name, 0)),
            ("add_partitions", HmsRequest::AddPartition(name, 0)),
            ("get_table", HmsRequest::GetTable(name)),
        ];
        for (call, request) in calls {
            let lines = include_str!("../data/cut-statements.tsv").lines();
            let lines = lines.filter(|line| line.starts_with(call));
            let real = Vec::from_iter(lines.map(|line| line.split('\t').nth(4) != Some("ok")));
            let [before, after] = trips(request).expect("the call uses the store").map(|trips| {
                let sticks =
                    |trip: &RoundTrip| vec![trip.loss == FailureMode::Sticks; trip.count.into()];
                Vec::from_iter(trips.iter().flat_map(sticks))
            });
            let own = vec![false; real.len() - before.len() - after.len()];
            assert_eq!([before, own, after].concat(), real, "{call}");
        }
    }
}
