//! For the other crates of this workspace. `hadr` does not export it.

pub use crate::analysis::quorum_size::{OversizedQuorum, oversized_quorums};
pub use crate::repeats::{Mistake, cite_all_files, count_mistakes, mistakes};
pub use crate::rules::kafka::advised_factor;
pub use crate::sole_servers::{SoleServer, sole_servers};
