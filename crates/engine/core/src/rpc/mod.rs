//! RPC building blocks that several systems share: Hadoop IPC, its retry and failover policies, and
//! name resolution.
//!
//! Processes embed them. Each adds exactly upstream's timeouts and retries on top of the simulated
//! sockets.

pub mod hadoop_ipc;
pub mod hadoop_ipc_keys;
pub mod port_check;
pub mod resolver;
pub mod retry;
pub mod selector;
