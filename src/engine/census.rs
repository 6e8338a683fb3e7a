//! Census: how many messages of each kind each pair of processes exchanged.
//!
//! Here: counting, when asked for.
//! Never here: what a kind means.
//! Modelled on: the per-method counters of Hadoop's RPC metrics.

use super::id::{InterfaceId, ProcessId};
use super::process::Conn;
use crate::collections::OrdMap;

/// Sender, receiver, interface and kind.
type Key = (ProcessId, ProcessId, InterfaceId, &'static str);

/// Messages and bytes counted by the sender's end of a connection and what they were.
#[derive(Clone, Debug, Default)]
pub(super) struct Census {
    counts: OrdMap<Conn, OrdMap<Key, (u64, u64)>>,
}

/// One row of a census.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CensusRow {
    /// Who sent.
    pub from: ProcessId,
    /// To whom.
    pub to: ProcessId,
    /// The interface's name.
    pub interface: &'static str,
    /// The kind, as the interface calls it.
    pub kind: &'static str,
    /// How many.
    pub count: u64,
    /// How many bytes.
    pub bytes: u64,
}

impl Census {
    fn row(&mut self, conn: Conn, key: Key) -> &mut (u64, u64) {
        self.counts.entry(conn).or_default().entry(key).or_default()
    }

    pub(super) fn count(
        &mut self,
        conn: Conn,
        pair: (ProcessId, ProcessId),
        (interface, kind): (InterfaceId, &'static str),
        bytes: u32,
    ) {
        let row = self.row(conn, (pair.0, pair.1, interface, kind));
        *row = (row.0 + 1, row.1 + u64::from(bytes));
    }

    /// What has been said so far from some ends of connections.
    pub(super) fn of(&self, ends: impl Iterator<Item = Conn>) -> Census {
        let said = ends.filter_map(|conn| Some((conn, self.counts.get(&conn)?.clone())));
        Census { counts: said.collect() }
    }

    /// What was said since `earlier`, once.
    pub(super) fn since(mut self, earlier: &Census) -> Census {
        for (conn, rows) in &mut self.counts {
            let Some(earlier) = earlier.counts.get(conn) else { continue };
            for (key, counted) in rows {
                let (count, bytes) = earlier.get(key).copied().unwrap_or_default();
                *counted = (counted.0 - count, counted.1 - bytes);
            }
        }
        self
    }

    /// The same was said so many times more.
    pub(super) fn repeat(&mut self, said: &Census, times: u64) {
        for (conn, rows) in &said.counts {
            for (key, (count, bytes)) in rows {
                let row = self.row(*conn, *key);
                *row = (row.0 + times * count, row.1 + times * bytes);
            }
        }
    }

    pub(super) fn rows(&self, name: impl Fn(InterfaceId) -> &'static str) -> Vec<CensusRow> {
        let mut sums: OrdMap<Key, (u64, u64)> = OrdMap::new();
        for (key, (count, bytes)) in self.counts.values().flatten() {
            let sum = sums.entry(*key).or_default();
            *sum = (sum.0 + count, sum.1 + bytes);
        }
        let row = |((from, to, interface, kind), (count, bytes))| CensusRow {
            from,
            to,
            interface: name(interface),
            kind,
            count,
            bytes,
        };
        sums.into_iter().map(row).collect()
    }
}
