//! HiveServer2 and its JDBC driver, after Hive 4.0.1. See docs/systems/hiveserver2.md.

mod action_checks;
mod events;
pub mod invariants;
mod jdbc;
mod lookup;
mod query_client;
mod registration;
mod restart;
mod server;
mod session;
pub mod system;
mod wire;
