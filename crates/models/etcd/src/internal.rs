//! For the other crates of this workspace. `hadr` does not export it.

/// The fix of the patched profile, so that the fuzzer can name the bug behind a failure.
pub const FIX: hadr_core::model::BugSpec = hadr_core::model::BugSpec {
    name: "fix:etcd-unsynced-wal-at-start",
    entry: "",
    difficulty: hadr_core::protocol::Difficulty::F2,
    meaning: "a restarted member acknowledges entries that are only in the page cache",
};
