//! Optional message counts per process pair and message kind, like the per-method counters of
//! Hadoop's RPC metrics.

use crate::collections::OrdMap;
use crate::engine::id::{InterfaceId, ProcessId};
use crate::engine::process::Conn;

/// Sender, receiver, interface and kind.
type Key = (ProcessId, ProcessId, InterfaceId, &'static str);

/// Message and byte counts, indexed by the sending end of the connection.
#[derive(Clone, Debug, Default)]
pub(crate) struct MessageCounts {
    counts: OrdMap<Conn, OrdMap<Key, (u64, u64)>>,
}

/// Totals for one sender, receiver and message kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MessageCountRow {
    pub from: ProcessId,
    pub to: ProcessId,
    pub interface: &'static str,
    /// The message kind, as named by the interface.
    pub kind: &'static str,
    pub count: u64,
    pub bytes: u64,
}

impl MessageCounts {
    fn row(&mut self, conn: Conn, key: Key) -> &mut (u64, u64) {
        self.counts.entry(conn).or_default().entry(key).or_default()
    }

    pub(crate) fn count(
        &mut self,
        conn: Conn,
        pair: (ProcessId, ProcessId),
        (interface, kind): (InterfaceId, &'static str),
        bytes: u32,
    ) {
        let row = self.row(conn, (pair.0, pair.1, interface, kind));
        *row = (row.0 + 1, row.1 + u64::from(bytes));
    }

    /// Returns the counts for the given connection ends.
    pub(crate) fn for_connections(&self, ends: impl Iterator<Item = Conn>) -> MessageCounts {
        let sent = ends.filter_map(|conn| Some((conn, self.counts.get(&conn)?.clone())));
        MessageCounts { counts: sent.collect() }
    }

    /// Subtracts the counts in `earlier`.
    pub(crate) fn since(mut self, earlier: &MessageCounts) -> MessageCounts {
        for (conn, rows) in &mut self.counts {
            let Some(earlier) = earlier.counts.get(conn) else { continue };
            for (key, counted) in rows {
                let (count, bytes) = earlier.get(key).copied().unwrap_or_default();
                *counted = (counted.0 - count, counted.1 - bytes);
            }
        }
        self
    }

    /// Adds `sent`, multiplied by `times`.
    pub(crate) fn repeat(&mut self, sent: &MessageCounts, times: u64) {
        for (conn, rows) in &sent.counts {
            for (key, (count, bytes)) in rows {
                let row = self.row(*conn, *key);
                *row = (row.0 + times * count, row.1 + times * bytes);
            }
        }
    }

    pub(crate) fn rows(&self, name: impl Fn(InterfaceId) -> &'static str) -> Vec<MessageCountRow> {
        let mut sums: OrdMap<Key, (u64, u64)> = OrdMap::new();
        for (key, (count, bytes)) in self.counts.values().flatten() {
            let sum = sums.entry(*key).or_default();
            *sum = (sum.0 + count, sum.1 + bytes);
        }
        let row = |((from, to, interface, kind), (count, bytes))| MessageCountRow {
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
