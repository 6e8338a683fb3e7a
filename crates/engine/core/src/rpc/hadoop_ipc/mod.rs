//! Hadoop IPC client and server, including the timeouts that determine failover time.
//!
//! Follows `ipc/Client.java` and `ipc/Server.java` in Hadoop 3.3.6 and 3.4.1. See
//! docs/systems/hdfs-client.md.

pub mod client;
mod connection;
pub(crate) mod limits;
mod linear_retry;
pub mod policy;
mod reversible_queue;
pub mod server;
#[cfg(test)]
mod tests;
pub mod waiting;
pub mod wire;

pub use client::{IpcClient, TAG_KINDS};
pub use limits::{Limit, ServerLimits};
pub use linear_retry::LinearRetry;
pub use policy::{CallPolicy, ConnectionKey, ServerAddress};
pub use server::{Incoming, IpcServer, ReplyTo, listen_backlog};
pub use wire::{
    Attempt, CallId, CallOutcome, ClientId, Completion, LocalFailure, RemoteException, Rpc,
    RpcInterface,
};
