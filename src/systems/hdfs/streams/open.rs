//! Open: the streams of one client. In a long outage thousands of them wait for a NameNode.
//!
//! Here: which of them talks over a connection, and which are over, without a look at the others.
//! Never here: what a stream does (`input`, `output`).
//! Modelled on: -

use super::input::{Found, InputStream};
use super::output::OutputStream;
use crate::clients::hadoop_ipc::CallId;
use crate::collections::{OrdMap, OrdSet};
use crate::engine::process::Conn;

/// A file that is written or read.
#[derive(Clone, Debug)]
pub(super) enum Stream {
    Output(OutputStream),
    Input(InputStream),
}

impl Stream {
    /// Its call to the NameNodes, and its connection to a DataNode.
    const fn awaits(&self) -> (Option<CallId>, Option<Conn>) {
        match self {
            Stream::Output(stream) => stream.awaits(),
            Stream::Input(stream) => stream.awaits(),
        }
    }

    const fn ended(&self) -> Option<Found> {
        match self {
            Stream::Output(stream) => stream.ended(),
            Stream::Input(stream) => stream.ended(),
        }
    }
}

/// Streams by the key that their owner gave them.
#[derive(Clone, Debug, Default)]
pub(super) struct OpenStreams {
    all: OrdMap<u64, Box<Stream>>,
    by_conn: OrdMap<Conn, u64>,
    over: OrdSet<u64>,
}

impl OpenStreams {
    /// It takes the place of one that has the same key.
    pub(super) fn insert(&mut self, key: u64, stream: Stream) {
        self.remove(key);
        self.by_conn.extend(stream.awaits().1.map(|conn| (conn, key)));
        self.over.extend(stream.ended().map(|_| key));
        self.all.insert(key, Box::new(stream));
    }

    fn remove(&mut self, key: u64) -> Option<Box<Stream>> {
        let stream = self.all.remove(&key)?;
        self.over.remove(&key);
        if let (_, Some(conn)) = stream.awaits() {
            self.by_conn.remove(&conn);
        }
        Some(stream)
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &Stream> {
        self.all.values().map(Box::as_ref)
    }

    /// The key of the stream whose connection it is.
    pub(super) fn talking_over(&self, conn: Conn) -> Option<u64> {
        self.by_conn.get(&conn).copied()
    }

    /// The key of the stream whose call it is.
    pub(super) fn calling(&self, call: CallId) -> Option<u64> {
        self.all.iter().find(|(_, stream)| stream.awaits().0 == Some(call)).map(|(key, _)| *key)
    }

    /// The only way to change a stream. Nothing happens if there is none.
    pub(super) fn step(&mut self, key: u64, step: impl FnOnce(&mut Stream)) {
        let Some(stream) = self.all.get_mut(&key) else { return };
        let (_, before) = stream.awaits();
        step(stream);
        let (_, after) = stream.awaits();
        if before != after {
            if let Some(conn) = before {
                self.by_conn.remove(&conn);
            }
            self.by_conn.extend(after.map(|conn| (conn, key)));
        }
        self.over.extend(stream.ended().map(|_| key));
    }

    /// Takes the one with the lowest key of those that are over.
    pub(super) fn take_ended(&mut self) -> Option<(u64, Found, Box<Stream>)> {
        let key = *self.over.first()?;
        let stream = self.remove(key).expect("it is open until it is taken");
        Some((key, stream.ended().expect("what is over stays so"), stream))
    }
}
