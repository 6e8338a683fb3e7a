//! A deterministic simulator of high availability and disaster recovery in the Hadoop stack.
//!
//! See docs/architecture.md for the layers and docs/systems/README.md for the modelled systems.
//! Only `cli` reads the clock, the environment or the terminal.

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
