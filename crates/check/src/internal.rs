//! For the other crates of this workspace. `hadr` does not export it.

pub use crate::analysis::quorum_size::{OversizedQuorum, oversized_quorums};
