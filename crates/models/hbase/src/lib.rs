//! HBase 2.6: Master election, region assignment, write-ahead logs (WALs) on HDFS, clients,
//! and replication between clusters.
//!
//! Each component updates its state on an input and then polls: it starts whatever that state calls
//! for. See docs/systems/hbase.md.

mod bugs;
mod client;
mod cluster;
mod commands;
mod daemon;
mod events;
pub mod invariants;
pub mod keys;
mod master;
mod names;
mod region_server;
mod replication;
mod rpc;
mod start_script;
mod storage;
pub mod system;
mod tags;
#[cfg(test)]
mod tests;
mod wire;
mod zk;

pub use replication::copies::copy_specs;

/// What other systems need to keep rows in HBase.
pub mod api {
    pub use crate::client::HBaseClient;
    pub use crate::system::{MASTER, REGION_SERVER};
    pub use crate::wire::{RowRequest, RowResponse};
}
