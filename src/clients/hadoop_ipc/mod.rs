//! Hadoop IPC: calls over shared connections, with the time-outs that decide failovers.
//!
//! Here: the client library embedded in a process, and the accept side of a daemon.
//! Never here: a system's word; retries above one connection (`clients::retry`).
//! Modelled on: Hadoop 3.3.6 and 3.4.1 `ipc/Client.java`, `ipc/Server.java`;
//! docs/systems/hdfs-client.md.

pub mod client;
mod connection;
mod line;
mod linear_retry;
pub mod policy;
pub mod server;
#[cfg(test)]
mod tests;
pub mod waiting;
pub mod wire;

pub use client::{IpcClient, TAG_KINDS};
pub use linear_retry::LinearRetry;
pub use policy::{CallPolicy, ConnectionKey, ServerAddress};
pub use server::{Incoming, IpcServer, ReplyTo, listen_backlog};
pub use wire::{
    Attempt, CallId, CallOutcome, ClientId, Completion, LocalFailure, RemoteException, Rpc,
    RpcInterface,
};
