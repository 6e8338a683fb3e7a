//! For the other crates of this workspace. `hadr` does not export it.

use hadr_runner::Record;

pub use crate::assessment::evaluate::evaluate_sequentially;
pub use crate::assessment::sampling::add_runs;
pub use crate::assessment::untested::{add_untested_services, untested_systems};
pub use crate::failover_time::{ClientWait, FailoverSummary, failover_time};
pub use crate::recovery::stores::{SHARDED, knows_stores_of};

/// The runs of a cell on which its statistics are based.
pub fn counted_runs(records: &[Record]) -> impl Iterator<Item = &Record> {
    crate::compare::counted_runs(records)
}
