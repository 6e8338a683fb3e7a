//! Accounts for messages skipped by fast-forwarding.
//!
//! They still appear in message counts and consume sequence numbers, because latencies are sampled
//! by sequence number. See docs/engine.md.

use crate::engine::network::message_counts::MessageCounts;
use crate::engine::network::tcp::Connection;
use crate::engine::process::Conn;

/// Message counts for one direction of a connection.
#[derive(Clone)]
struct Stream {
    conn: Conn,
    sent: u32,
    per_period: u32,
}

/// The messages that an activity sends per period.
#[derive(Clone, Default)]
pub(super) struct PeriodicTraffic {
    streams: Vec<Stream>,
    /// The totals at the end of the last period, and the counts within it.
    counted: (MessageCounts, MessageCounts),
}

impl PeriodicTraffic {
    /// Starts measuring the given connection ends.
    pub(super) fn new(ends: impl Iterator<Item = Conn>) -> PeriodicTraffic {
        let streams = ends.map(|conn| Stream { conn, sent: 0, per_period: 0 }).collect();
        PeriodicTraffic { streams, ..PeriodicTraffic::default() }
    }

    pub(super) fn ends(&self) -> impl Iterator<Item = Conn> {
        self.streams.iter().map(|stream| stream.conn)
    }

    /// Records the traffic of the period that just ended.
    pub(super) fn end_period(&mut self, conns: &[Connection], counts: Option<&MessageCounts>) {
        for stream in &mut self.streams {
            let sent = conns[stream.conn.slot()].sent_count(stream.conn);
            stream.per_period = sent.wrapping_sub(std::mem::replace(&mut stream.sent, sent));
        }
        if let Some(counts) = counts {
            let counted = counts.for_connections(self.ends());
            let before = std::mem::replace(&mut self.counted.0, counted.clone());
            self.counted.1 = counted.since(&before);
        }
    }

    /// Accounts for `periods` skipped repetitions of the last period.
    pub(super) fn repeat(
        &self,
        periods: u64,
        conns: &mut [Connection],
        counts: Option<&mut MessageCounts>,
    ) {
        for Stream { conn, per_period, .. } in &self.streams {
            conns[conn.slot()].skip_numbers(*conn, u64::from(*per_period) * periods);
        }
        if let Some(counts) = counts {
            counts.repeat(&self.counted.1, periods);
        }
    }
}
