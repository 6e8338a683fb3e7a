//! hadr: a deterministic simulator of the Hadoop stack's high availability and disaster recovery.
//!
//! Here: the layers of docs/architecture.md, one folder each.
//! Never here: anything that reads a clock, the environment or a terminal below `cli`.
//! Modelled on: the upstream systems named in docs/systems/README.md.

pub mod campaign;
pub mod check;
pub mod cli;
pub mod clients;
pub mod collections;
pub mod engine;
pub mod faults;
pub mod history;
pub mod measure;
#[doc(hidden)]
pub mod mutations;
pub mod oracle;
pub mod protocols;
pub mod report;
pub mod runner;
pub mod scenario;
pub mod systems;

pub use cli::fuzz::library as fuzz;
