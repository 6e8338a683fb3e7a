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
pub mod existing_data;
pub mod fencing;
pub mod file_client;
pub mod file_system;
mod fixes;
pub mod haadmin;
mod image_transfer;
pub mod invariants;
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

pub use distcp::filters::{HADR_DISTCP_FILTERS, hbase_directory};
pub use distcp::resync::scheduled_jobs;
pub use existing_data::reachable::probe;
pub use keys::snapshots::CAPTURE_OPEN_FILES;
pub use namenode::copies::copy_specs;
pub use streaming::lease_recovery::LEASE_RECOVERY_TIMED_OUT;
pub use zkfc::record::{NEUTRAL as ZKFC_NEUTRAL, SHOULD_FENCE as ZKFC_SHOULD_FENCE};

/// The fixes of the patched profile, so that the fuzzer can name the bug behind a failure.
pub const FIXES: [&[hadr_core::model::BugSpec]; 5] = {
    use hadr_core::model::BugSpec;

    use crate::fixes::{BLOCKS, ELECTOR, JOURNAL, NAMENODE, START};
    [
        &BugSpec::of(&JOURNAL),
        &BugSpec::of(&NAMENODE),
        &BugSpec::of(&BLOCKS),
        &BugSpec::of(&ELECTOR),
        &BugSpec::of(&START),
    ]
};
