//! For the other crates of this workspace. `hadr` does not export it.

pub use crate::action_checks::{DurabilityCheck, VoterChecks};
