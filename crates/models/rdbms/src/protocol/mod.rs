//! State machines of relational databases: row locking, replication and failover.
//!
//! Based on InnoDB and on MariaDB and MySQL semi-synchronous replication.

pub mod archive;
pub mod bugs;
pub mod group;
pub mod masterha;
pub mod patroni;
pub mod rules;
pub mod semi_sync;
pub mod standbys;
pub mod store;
