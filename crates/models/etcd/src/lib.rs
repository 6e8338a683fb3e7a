//! The etcd model: members, their client library and a workload. See docs/systems/kubernetes.md.

pub mod api;
pub mod client_lib;
pub mod existing_data;
pub mod invariants;
pub mod keys;
mod server;
mod shared;
pub mod store;
pub mod system;
/// The fix of the patched profile, so that the fuzzer can name the bug behind a failure.
pub const FIX: hadr_core::model::BugSpec = hadr_core::model::BugSpec {
    name: "fix:etcd-unsynced-wal-at-start",
    entry: "",
    difficulty: hadr_core::protocol::Difficulty::F2,
    meaning: "a restarted member acknowledges entries that are only in the page cache",
};

#[cfg(test)]
mod tests;
pub mod workload;
