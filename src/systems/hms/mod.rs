//! Hive Metastore: servers without a state of their own before a database, and their clients.
//!
//! Here: the server's process, what a call does to the database, the measuring client, the rows.
//! Never here: how a client finds a server (`clients::metastore`), the database (`systems::rdbms`).
//! Modelled on: Hive 4.0.1 standalone-metastore.

pub mod api;
pub mod bugs;
mod changes;
mod client;
mod clients;
mod compaction_queue;
mod compactor;
#[cfg(test)]
mod exhaustive;
mod handler;
mod housekeeping;
mod inserts;
pub mod keys;
mod local;
mod object_store;
mod repl;
mod script;
mod server;
pub mod system;
mod txns;
mod warehouse;
