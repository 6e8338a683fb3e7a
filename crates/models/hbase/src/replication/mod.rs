//! Asynchronous replication between clusters, as in HBase 2.6.4.
//!
//! Each RegionServer reads its own WAL and ships the edits to a RegionServer of each peer, which
//! writes them as a client would. An acknowledged edit is always in a WAL file that has a znode in
//! some queue, until the peer has acknowledged it too. Edits may arrive twice or out of order;
//! their timestamps make that harmless.

mod claims;
pub(crate) mod copies;
mod endpoint;
pub(crate) mod manager;
pub(crate) mod peers;
pub(crate) mod queues;
mod reader;
pub(crate) mod shell;
pub(crate) mod sink;
mod source;
