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
    counts: OrdMap<(Conn, Key), (u64, u64)>,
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
    pub(super) fn count(
        &mut self,
        conn: Conn,
        pair: (ProcessId, ProcessId),
        (interface, kind): (InterfaceId, &'static str),
        bytes: u32,
    ) {
        let row = self.counts.entry((conn, (pair.0, pair.1, interface, kind))).or_default();
        *row = (row.0 + 1, row.1 + u64::from(bytes));
    }

    /// What has been said so far from some ends of connections.
    pub(super) fn of(&self, ends: impl Iterator<Item = Conn>) -> Census {
        let least = (ProcessId(0), ProcessId(0), InterfaceId(0), "");
        let said = ends.flat_map(|conn| {
            self.counts.range((conn, least)..).take_while(move |(key, _)| key.0 == conn)
        });
        Census { counts: said.map(|(key, counted)| (*key, *counted)).collect() }
    }

    /// What was said since `earlier`, once.
    pub(super) fn since(mut self, earlier: &Census) -> Census {
        for (key, counted) in &mut self.counts {
            let (count, bytes) = earlier.counts.get(key).copied().unwrap_or_default();
            *counted = (counted.0 - count, counted.1 - bytes);
        }
        self
    }

    /// The same was said so many times more.
    pub(super) fn repeat(&mut self, said: &Census, times: u64) {
        for (key, (count, bytes)) in &said.counts {
            let row = self.counts.entry(*key).or_default();
            *row = (row.0 + times * count, row.1 + times * bytes);
        }
    }

    pub(super) fn rows(&self, name: impl Fn(InterfaceId) -> &'static str) -> Vec<CensusRow> {
        let mut sums: OrdMap<Key, (u64, u64)> = OrdMap::new();
        for ((_, key), (count, bytes)) in &self.counts {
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
