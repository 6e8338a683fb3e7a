//! A client for another system's rows: maps keys to tablets and merges scans.

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{Conn, ConnEvent, Tag};
use hadr_core::model::Build;

use crate::client_lib::Done;
use crate::client_lib::router::Router;
use crate::client_lib::wire::{PAGE, Row, Tablet, TabletResponse};
use crate::clients::{NAME, options};
use crate::row_service::{RowOperation, RowService};
use crate::system::{MASTER, TABLETS, tablets};

/// A key has two columns of this width. The first selects the tablet.
const COLUMN_BITS: u32 = 32;

#[derive(Clone)]
struct Pending {
    operation: RowOperation,
    /// Tablets that the operation has yet to visit.
    tablets: Vec<Tablet>,
    rows: Vec<Row>,
}

/// An open table, hash-partitioned by the upper half of its keys.
#[derive(Clone)]
pub struct KuduTable {
    router: Router<RowService>,
    tablets: Tablet,
    pending: OrdMap<u64, Pending>,
}

impl KuduTable {
    /// Opens the table in the cluster that serves `group`, with the settings of its first master.
    /// It uses `KuduClient::TIMER_KINDS` tag kinds from `base_kind`.
    ///
    /// # Errors
    /// Fails if there is no master.
    pub fn new(
        build: &Build<'_>,
        group: Option<&str>,
        base_kind: u32,
    ) -> Result<KuduTable, String> {
        let masters = build.population.serving_or_first(MASTER, group);
        let missing = || format!("it requires a {MASTER}; add one to the scenario");
        let first = *masters.first().ok_or_else(missing)?;
        // A process without a cluster of its own follows the DNS names through a site failover.
        let names = build.population.serving_or_first(NAME, group);
        let is_own = group.is_some() && first.group.as_deref() == group;
        let masters = if is_own || names.is_empty() { masters } else { names };
        Ok(KuduTable {
            router: Router::new(options(masters, first, base_kind)?),
            tablets: tablets(build.size(TABLETS))?,
            pending: OrdMap::new(),
        })
    }

    /// Starts an operation. Each needs a new `number`.
    pub fn call(&mut self, number: u64, operation: RowOperation, ctx: &mut Ctx<'_>) {
        let mut tablets = tablets_of(operation, self.tablets);
        self.router.begin(number, (tablets.pop().expect("the range has a key"), operation), ctx);
        self.pending.insert(number, Pending { operation, tablets, rows: Vec::new() });
    }

    /// Takes the next finished operation with the rows that it found, in key order. A write that
    /// ends in an error may still be applied.
    pub fn poll(&mut self, ctx: &mut Ctx<'_>) -> Option<(u64, Result<Vec<Row>, &'static str>)> {
        loop {
            let (number, done) = self.router.done()?;
            let mut pending = self.pending.remove(&number).expect("the operation is pending");
            let Done::Answered(response) = done else {
                return Some((number, Err("Timed out: the Kudu operation missed its deadline")));
            };
            if let TabletResponse::Rows(rows) = response {
                pending.rows.extend(rows);
                pending.rows.sort_unstable();
                pending.rows.truncate(PAGE);
            }
            let Some(next) = pending.tablets.pop() else { return Some((number, Ok(pending.rows))) };
            self.router.begin(number, (next, pending.operation), ctx);
            self.pending.insert(number, pending);
        }
    }

    /// Returns `false` if the connection is not this client's.
    pub fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        self.router.on_connection(conn, event, ctx)
    }

    pub fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        self.router.on_timer(tag, ctx);
    }

    pub fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        self.router.tag_name(tag)
    }
}

/// Partition pruning: the tablets, out of `count`, that can hold the operation's keys.
fn tablets_of(operation: RowOperation, count: Tablet) -> Vec<Tablet> {
    let (first, last) = match operation {
        RowOperation::Insert((key, _)) | RowOperation::Upsert((key, _)) => (key, key),
        RowOperation::Scan { first, last } => (first, last),
    };
    let columns = (first >> COLUMN_BITS..=last >> COLUMN_BITS).take(count as usize);
    let bucket = |column| Tablet::try_from(column % u64::from(count)).expect("it is below `count`");
    columns.map(|column| 1 + bucket(column)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn scan_visits_each_matching_tablet_once() {
        let scan = |first, last| tablets_of(RowOperation::Scan { first, last }, 3);
        assert_eq!(tablets_of(RowOperation::Insert((4 << 32 | 9, 0)), 3), [2]);
        assert_eq!(scan(4 << 32, (5 << 32) - 1), [2]);
        assert_eq!(scan(4 << 32, u64::MAX), [2, 3, 1]);
    }
}
