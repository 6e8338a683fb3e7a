//! For the other crates of this workspace. `hadr` does not export it.

pub use crate::events::TOTALS as JOB_TOTALS;

/// The fix of the patched profile, so that the fuzzer can name the bug behind a failure.
pub const FIX: hadr_core::model::BugSpec = hadr_core::model::BugSpec {
    name: "fix:yarn-standby-leaves-election",
    entry: "",
    difficulty: hadr_core::protocol::Difficulty::F2,
    meaning: "after a second fatal event, a standby ResourceManager stays out of the election",
};
