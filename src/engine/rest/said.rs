//! Said: what is said in each period of something that rests, and would have been said since.
//!
//! Here: messages that were not sent keep their numbers, by which latencies are drawn, and count in
//! the census.
//! Never here: who rests, and how many periods long (`rounds`, `pings`).
//! Modelled on: docs/engine.md.

use crate::engine::census::Census;
use crate::engine::process::Conn;
use crate::engine::tcp::Connection;

/// Messages numbered on one direction of a connection: so far, and in the last period.
#[derive(Clone)]
struct Stream {
    conn: Conn,
    sent: u32,
    each: u32,
}

/// What some say to each other.
#[derive(Clone, Default)]
pub(super) struct Said {
    streams: Vec<Stream>,
    /// What a census had counted when the last period ended, and in it.
    counted: (Census, Census),
}

impl Said {
    /// What these ends of connections say.
    pub(super) fn by(ends: impl Iterator<Item = Conn>) -> Said {
        let streams = ends.map(|conn| Stream { conn, sent: 0, each: 0 }).collect();
        Said { streams, ..Said::default() }
    }

    pub(super) fn ends(&self) -> impl Iterator<Item = Conn> {
        self.streams.iter().map(|stream| stream.conn)
    }

    /// A period is over.
    pub(super) fn end_period(&mut self, conns: &[Connection], census: Option<&Census>) {
        for stream in &mut self.streams {
            let sent = conns[stream.conn.slot()].numbered(stream.conn);
            stream.each = sent.wrapping_sub(std::mem::replace(&mut stream.sent, sent));
        }
        if let Some(census) = census {
            let counted = census.of(self.ends());
            let before = std::mem::replace(&mut self.counted.0, counted.clone());
            self.counted.1 = counted.since(&before);
        }
    }

    /// So many periods like the last one were left out.
    pub(super) fn repeat(
        &self,
        periods: u64,
        conns: &mut [Connection],
        census: Option<&mut Census>,
    ) {
        for Stream { conn, each, .. } in &self.streams {
            conns[conn.slot()].skip_numbers(*conn, u64::from(*each) * periods);
        }
        if let Some(census) = census {
            census.repeat(&self.counted.1, periods);
        }
    }
}
