//! For the other crates of this workspace. `hadr` does not export it.

use hadr_core::engine::process::Port;

pub use crate::distcp::filters::{HADR_DISTCP_FILTERS, hbase_directory};
pub use crate::distcp::resync::scheduled_jobs;
pub use crate::existing_data::reachable::probe;
pub use crate::keys::snapshots::CAPTURE_OPEN_FILES;
pub use crate::namenode::copies::copy_specs;
pub use crate::streaming::lease_recovery::LEASE_RECOVERY_TIMED_OUT;
pub use crate::zkfc::record::{NEUTRAL as ZKFC_NEUTRAL, SHOULD_FENCE as ZKFC_SHOULD_FENCE};

/// Like `JOB_PORT`, for a DistCp run after the writers have been stopped. That run first closes
/// the source's open files (`hdfs debug recoverLease`), since it would otherwise miss their ends.
pub const FINAL_RUN_PORT: Port = Port(11001);

/// The program of a fencing command, or the name of a fencer class, without its arguments.
pub fn script_name(command: &str) -> &str {
    command.trim().split(|c: char| c.is_whitespace() || c == '(').next().unwrap_or_default()
}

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
