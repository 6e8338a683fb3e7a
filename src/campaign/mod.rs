//! Campaign: many runs of one question.
//!
//! Here: the thread pool, comparison of designs, and what is said of a sample of runs.
//! Never here: building a world by hand; a second thread inside a run; files.
//! Modelled on: hyperfine; ranking and selection (each campaign names its own).

mod bad_year;
pub mod bill;
pub mod choice;
pub mod compare;
pub mod control;
pub mod drill;
pub mod expect;
pub mod finding;
pub mod fuzz;
pub mod layout;
pub mod lead;
pub mod level;
pub mod long_horizon;
pub mod part;
pub mod pool;
pub mod precision;
#[cfg(test)]
pub(crate) mod sample;
pub mod screen;
pub mod severity;
pub mod shrink;
pub mod summary;
pub mod sweep;
pub mod validate;
pub mod worse;
pub mod year;
