//! Files that stay open and are flushed record by record, such as write-ahead logs.
//!
//! [`StreamClient`] is the component for other systems. See docs/systems/hdfs-streaming.md.

mod audit;
mod client;
pub(crate) mod events;
mod idle_pipeline;
mod io;
pub(crate) mod lease_recovery;
mod packets;
mod reader;
pub(crate) mod roles;
mod visibility;
mod workload;
mod writer;

pub use self::client::{StreamClient, StreamEvent, StreamOutcome};
