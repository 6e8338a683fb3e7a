//! Experiments that consist of many runs: comparisons, sweeps, fuzzing and their statistics.
//!
//! Runs execute in parallel, but each run is single-threaded.

pub mod assessment;
mod backup_volumes;
mod case;
pub mod compare;
pub mod control;
pub mod cost;
pub mod drill;
mod evaluator;
pub mod expect;
mod facts;
mod failover_time;
pub mod finding;
pub mod fuzz;
pub mod gate;
mod grade;
pub mod layout;
pub mod long_horizon;
pub mod pool;
pub mod precision;
mod pricing;
pub mod recovery;
pub mod regression;
mod rto_level;
#[cfg(any(test, feature = "test-support"))]
pub mod sample;
pub mod screen;
pub mod severity;
pub mod shard;
pub mod shrink;
pub mod summary;
pub mod sweep;
pub mod validate;
mod volumes;
mod year;

pub use assessment::evaluate::{Assessed, assess_study};
pub use assessment::figures::{
    CellFigures, RecoveryTimes, always_needs_operator, full_recovery_miss, is_loss,
};
pub use assessment::sampling::{BATCH, add_runs, next_run_count};
pub use assessment::slowness::slow_until_repair;
pub use assessment::untested::{add_untested_services, untested_systems};
pub use backup_volumes::backup_size_tb;
pub use case::{Case, CellRuns};
pub use evaluator::{Batch, Evaluator, Progress, SavedRuns, Timelines, is_sparse_by_default};
pub use facts::{BuiltinFacts, Facts, Services};
pub use failover_time::{ClientWait, FailoverSummary, failover_time};
pub use fuzz::accepted::{Accepted, beyond_promises, exceeded};
pub use fuzz::aimed::run_aimed;
pub use fuzz::runbook::{StepCoverage, spans_of, step_coverage};
pub use fuzz::share::Share;
pub use grade::Grade;
pub use layout::links::{Links, Mode, group};
pub use layout::streams::Mirroring;
pub use pricing::{facility_cost, object_storage_per_tb, people};
pub use recovery::basis::{Basis, basis_of, is_assumed, is_repair, is_restore};
pub use recovery::forced_start::ForcedCommand;
pub use recovery::stores::{
    DATABASE, Finder, Group, HDFS, Link, STREAM_LAG, Schedule, Snapshots, Store,
};
pub use rto_level::{ByLevel, RtoLevel};
pub use volumes::{COPY_GBIT_S, RESTORE_GBIT_S, seconds, transfer_time, whole};
