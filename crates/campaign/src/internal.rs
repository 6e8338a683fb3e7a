//! For the other crates of this workspace. `hadr` does not export it.

pub use crate::assessment::evaluate::evaluate_sequentially;
pub use crate::assessment::sampling::add_runs;
pub use crate::assessment::untested::{add_untested_services, untested_systems};
pub use crate::recovery::stores::{SHARDED, knows_stores_of};
