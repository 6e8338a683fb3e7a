//! HDFS: NameNodes, JournalNodes, DataNodes, failover controllers, clients and their protocols.
//!
//! Upstream: Hadoop 3.3.6 and 3.4.1. See docs/systems/README.md for fidelity notes on each daemon.

pub mod api;
pub mod client;
pub mod client_load;
pub mod clients;
pub mod controllers;
pub mod custom_journal;
pub mod datanode;
pub mod datanode_roles;
pub mod distcp;
pub mod dual_ingest;
pub mod edit_files;
#[doc(hidden)]
pub mod existing_data;
pub mod fencing;
pub mod file_client;
pub mod file_system;
mod fixes;
pub mod haadmin;
mod image_transfer;
pub mod internal;
pub mod journal_roles;
pub mod journalnode;
pub mod keys;
pub mod namenode;
pub mod namenode_roles;
pub mod nfs;
pub mod protocol;
pub mod quorum_journal;
mod repair_tracker;
mod restore;
#[doc(hidden)]
pub mod router;
pub mod secondary;
pub mod secondary_backup;
pub mod segment_fetch;
pub mod snapshot_policy;
pub mod sshd;
mod streaming;
pub mod streams;
pub mod system;
pub mod zkfc;
