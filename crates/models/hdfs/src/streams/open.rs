//! A client's open streams, indexed by connection and completion because thousands can accumulate
//! during an outage.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::process::Conn;
use hadr_core::rpc::hadoop_ipc::CallId;

use super::input::{Found, InputStream};
use super::output::OutputStream;

/// A file that is written or read.
#[derive(Clone, Debug)]
pub(super) enum Stream {
    Output(OutputStream),
    Input(InputStream),
}

impl Stream {
    /// The pending NameNode call and the current DataNode connection.
    const fn pending_io(&self) -> (Option<CallId>, Option<Conn>) {
        match self {
            Stream::Output(stream) => stream.pending_io(),
            Stream::Input(stream) => stream.pending_io(),
        }
    }

    const fn outcome(&self) -> Option<Found> {
        match self {
            Stream::Output(stream) => stream.outcome(),
            Stream::Input(stream) => stream.outcome(),
        }
    }
}

/// Streams by caller-assigned key.
#[derive(Clone, Debug, Default)]
pub(super) struct OpenStreams {
    all: OrdMap<u64, Box<Stream>>,
    by_conn: OrdMap<Conn, u64>,
    finished: OrdSet<u64>,
}

impl OpenStreams {
    /// Replaces any stream with the same key.
    pub(super) fn insert(&mut self, key: u64, stream: Stream) {
        self.remove(key);
        self.by_conn.extend(stream.pending_io().1.map(|conn| (conn, key)));
        self.finished.extend(stream.outcome().map(|_| key));
        self.all.insert(key, Box::new(stream));
    }

    fn remove(&mut self, key: u64) -> Option<Box<Stream>> {
        let stream = self.all.remove(&key)?;
        self.finished.remove(&key);
        if let (_, Some(conn)) = stream.pending_io() {
            self.by_conn.remove(&conn);
        }
        Some(stream)
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &Stream> {
        self.all.values().map(Box::as_ref)
    }

    pub(super) fn key_for_connection(&self, conn: Conn) -> Option<u64> {
        self.by_conn.get(&conn).copied()
    }

    pub(super) fn key_for_call(&self, call: CallId) -> Option<u64> {
        self.all.iter().find(|(_, stream)| stream.pending_io().0 == Some(call)).map(|(key, _)| *key)
    }

    /// Mutates a stream, if it exists, and updates the indexes.
    pub(super) fn step(&mut self, key: u64, step: impl FnOnce(&mut Stream)) {
        let Some(stream) = self.all.get_mut(&key) else { return };
        let (_, before) = stream.pending_io();
        step(stream);
        let (_, after) = stream.pending_io();
        if before != after {
            if let Some(conn) = before {
                self.by_conn.remove(&conn);
            }
            self.by_conn.extend(after.map(|conn| (conn, key)));
        }
        self.finished.extend(stream.outcome().map(|_| key));
    }

    /// Removes the finished stream with the lowest key.
    pub(super) fn take_finished(&mut self) -> Option<(u64, Found, Box<Stream>)> {
        let key = *self.finished.first()?;
        let stream = self.remove(key).expect("the stream is open");
        Some((key, stream.outcome().expect("the stream has finished"), stream))
    }
}
