//! For the other crates of this workspace. `hadr` does not export it.

pub use crate::copies::copy_specs;
pub use crate::token_store::{StoreKind, TokenAnswer, TokenCall, TokenStore, uses_token};

/// The fix of the patched profile, so that the fuzzer can name the bug behind a failure.
pub const FIX: hadr_core::model::BugSpec = hadr_core::model::BugSpec {
    name: "fix:metastore-keeps-dead-connection",
    entry: "",
    difficulty: hadr_core::protocol::Difficulty::F2,
    meaning: "a Metastore session keeps a dead database connection",
};
