//! Object store: what a call says to its database before and behind its own transaction.
//!
//! Here: those round trips, and what follows if the connection is lost in each.
//! Never here: the transaction itself (`script`), connections (`handler`).
//! Modelled on: Hive 4.0.1 `ObjectStore`, DataNucleus 5.2.10, HikariCP `resetConnectionState`, as
//! seen on the wire (docs/findings/stuck-session.sh).
//! Left out: blocks of identifiers; each transaction borrows its connection anew upstream.

use super::api::HmsRequest;
use super::script::{DATABASE, SKEWED_COLUMNS};
use crate::clients::jdbc::wire::Statement;

/// The pool `objectstore`.
pub(super) const PRIMARY: usize = 0;
/// `objectstore-secondary`, for what is read outside a transaction.
pub(super) const SECONDARY: usize = 1;
/// Its connections (`PersistenceManagerProvider.initPMF`).
pub(super) const SECONDARY_SIZE: usize = 2;

/// What follows when a statement loses its connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Loss {
    /// `GetHelper`: direct SQL has failed, and JDO asks at once. A second time: `NoDatabase`.
    FallsBack,
    /// `getDatabase` takes any failure for a database that is not there.
    NoDatabase,
    /// Direct SQL cannot return to its savepoint: an exception that nobody repeats.
    Fails,
    /// `RetryingHMSHandler` does all again.
    Repeats,
    /// `ManagedConnectionImpl.close` does not come to its end: the session keeps the connection.
    Sticks,
}

/// A round trip that changes nothing, and whose answer decides nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Trip {
    pub(super) statement: Statement,
    /// For so many real ones in a row, whose loss does the same.
    pub(super) count: u16,
    pub(super) loss: Loss,
    pub(super) pool: usize,
}

const fn trip(statement: Statement, count: u16, loss: Loss) -> Trip {
    Trip { statement, count, loss, pool: PRIMARY }
}

const LOOK: Trip = trip(Statement::Read(DATABASE), 6, Loss::FallsBack);
const LOOKED: Trip = trip(Statement::Commit, 1, Loss::NoDatabase);
/// The pool takes a connection back: `autocommit` and the isolation are as they were.
pub(super) const RESET: Trip = trip(Statement::Set, 2, Loss::Sticks);

#[rustfmt::skip] // a transaction a line
const BEFORE_CREATE: [Trip; 13] = [
    LOOK, LOOKED, RESET,
    trip(Statement::Commit, 5, Loss::Repeats), RESET, // is the name free? `script` asks in earnest
    LOOK, LOOKED, RESET,
    LOOK, LOOKED, RESET,
    // Its own begins: no other connection can return to a savepoint.
    Trip { count: 3, ..LOOK }, Trip { count: 4, loss: Loss::NoDatabase, ..LOOK },
];

const BEHIND_CREATE: [Trip; 4] = [
    RESET,
    Trip { pool: SECONDARY, ..trip(Statement::Read(SKEWED_COLUMNS), 4, Loss::Repeats) },
    Trip { pool: SECONDARY, ..trip(Statement::Commit, 1, Loss::Sticks) },
    Trip { pool: SECONDARY, ..RESET },
];

#[rustfmt::skip]
const BEFORE_PARTITION: [Trip; 5] = [
    LOOK, LOOKED, RESET,
    // Its own: the table by JDO; then the database, and all rows but one, by direct SQL.
    Trip { count: 19, loss: Loss::Repeats, ..LOOK }, Trip { count: 10, loss: Loss::Fails, ..LOOK },
];

/// What stands before and behind the transaction of a call; none: it does not use this store.
pub(super) const fn trips(request: HmsRequest) -> Option<[&'static [Trip]; 2]> {
    match request {
        HmsRequest::CreateTable(..) => Some([&BEFORE_CREATE, &BEHIND_CREATE]),
        HmsRequest::AddPartition(..) => Some([&BEFORE_PARTITION, &[RESET]]),
        HmsRequest::GetTable(_) => Some([&[LOOK, LOOKED, RESET], &[RESET]]),
        // Not measured; every transaction ends so.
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

    /// In which order a whole Metastore meets them: tests/it/metastore.rs.
    #[test]
    fn sessions_stick_at_as_many_statements_as_real_ones_and_at_the_same() {
        let name = TableName { database: 0, table: 0 };
        let calls = [
            ("create_table", HmsRequest::CreateTable(name, 0)),
            ("add_partitions", HmsRequest::AddPartition(name, 0)),
            ("get_table", HmsRequest::GetTable(name)),
        ];
        for (call, request) in calls {
            let lines = include_str!("../../../tests/data/fidelity/cut-statements.tsv").lines();
            let lines = lines.filter(|line| line.starts_with(call));
            let real = Vec::from_iter(lines.map(|line| line.split('\t').nth(4) != Some("ok")));
            let [before, behind] = trips(request).expect("it uses the store").map(|trips| {
                let sticks = |trip: &Trip| vec![trip.loss == Loss::Sticks; trip.count.into()];
                Vec::from_iter(trips.iter().flat_map(sticks))
            });
            let own = vec![false; real.len() - before.len() - behind.len()];
            assert_eq!([before, own, behind].concat(), real, "{call}");
        }
    }
}
