//! For the other crates of this workspace. `hadr` does not export it.

use hadr_core::model::BugSpec;

pub const FIXES: &[BugSpec] = &BugSpec::of(&crate::fixes::FIXES);
