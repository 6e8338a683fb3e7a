//! Experiments that consist of many runs: comparisons, sweeps, fuzzing and their statistics.
//!
//! Runs execute in parallel, but each run is single-threaded.

pub mod assessment;
mod backup_volumes;
mod bad_year;
mod case;
pub mod compare;
pub mod control;
pub mod cost;
pub mod decision;
mod downtime;
pub mod drill;
mod evaluation;
mod evaluator;
pub mod expect;
mod facts;
mod failover_time;
pub mod finding;
pub mod fuzz;
pub mod gate;
mod grade;
pub mod internal;
pub mod layout;
pub mod lead;
pub mod level;
pub mod long_horizon;
pub mod pool;
pub mod precision;
mod pricing;
pub mod recovery;
pub mod regression;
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
pub mod year;

pub use evaluation::Evaluation;
