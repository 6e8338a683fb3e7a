//! Kudu: masters, tablet servers, and who writes rows into a table.
//!
//! Here: the processes, their files, the measuring client, the rows.
//! Never here: how replicas agree (`protocols::raft`), how a client finds a leader
//! (`clients::kudu`).
//! Modelled on: Kudu 1.18 (22028a2); docs/systems/kudu.md.

pub mod api;
mod backup;
mod catalog;
mod client;
mod clients;
mod consensus;
mod consensus_api;
mod heartbeats;
mod hosted;
pub mod keys;
mod master;
pub mod system;
mod tserver;
