//! Experiments that consist of many runs: comparisons, sweeps and their statistics.
//!
//! Runs execute in parallel, but each run is single-threaded.

pub mod assessment;
mod case;
pub mod compare;
pub mod drill;
mod evaluator;
pub mod expect;
mod failover_time;
pub mod gate;
mod grade;
pub mod long_horizon;
pub mod point_of_no_return;
pub mod pool;
pub mod precision;
pub mod regression;
#[cfg(any(test, feature = "test-support"))]
pub mod sample;
pub mod screen;
pub mod severity;
pub mod shard;
pub mod summary;
pub mod sweep;
pub mod validate;

pub use assessment::evaluate::{Assessed, assess_study};
pub use assessment::figures::{
    Aftermath, CellFigures, RecoveryTimes, always_needs_operator, full_recovery_miss, is_loss,
};
pub use assessment::sampling::{BATCH, add_runs, next_run_count};
pub use assessment::slowness::slow_until_repair;
pub use assessment::untested::{add_untested_services, untested_systems};
pub use case::{Case, CellRuns};
pub use evaluator::{
    Batch, Evaluator, Progress, SavedRuns, Timelines, apply_default_mode, is_quiet_by_default,
    is_sparse_by_default,
};
pub use failover_time::{ClientWait, FailoverSummary, failover_time};
pub use grade::Grade;
pub use hadr_measure::rto_level::{ByLevel, RtoLevel};
