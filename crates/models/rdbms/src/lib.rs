//! The relational database behind a Metastore: servers, failover managers and backups.
//!
//! The server follows MariaDB 10.11 and MySQL 8.0 with row-based binlog and GTIDs, and has a
//! PostgreSQL mode.

mod action_checks;
pub mod api;
mod archive;
mod backup;
pub mod backup_keys;
mod binlog;
mod commands;
mod commit;
mod connection_limit;
mod copies;
pub mod existing_data;
mod group;
mod group_reboot;
mod instances;
pub mod invariants;
pub mod jdbc;
pub mod keys;
mod masterha;
pub mod masterha_keys;
mod orchestrator;
mod patroni;
mod postgres;
pub mod postgres_keys;
pub mod protocol;
mod recovery;
mod replica;
mod role_state;
mod server;
pub mod system;
#[cfg(test)]
mod tests;
mod wal_retention;
mod wal_size;
mod xcom;

pub use copies::copy_specs;
pub use server::{DELAYED_PROMOTION, DEMOTION};
