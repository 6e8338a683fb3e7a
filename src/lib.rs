//! A deterministic simulator of high availability and disaster recovery in the Hadoop stack.
//!
//! | To | Start with |
//! |---|---|
//! | Find the cheapest DR design for your applications | [`plan::Planner`] |
//! | Load a scenario, override values or apply a disaster | [`Simulation::builder`] |
//! | Run it and read its RTO, RPO and verdict | [`Simulation::run`] |
//! | Compare designs, or gate a change against a baseline | [`Compare`] |
//! | Search for fault schedules that violate a property | [`Fuzz`] |
//! | Register your own process | [`extend`] |
//!
//! ```
//! let simulation = hadr::Simulation::builder("builtin/architectures/stock-qjm.toml")
//!     .under("builtin/disasters/process-kill.toml")
//!     .load()?;
//! let record = simulation.run(3)?;
//! for service in &record.services {
//!     println!("{}: RTO {:?}", service.name, service.measure.rto);
//! }
//! assert_eq!(record.verdict(), hadr::Verdict::Passed);
//! # Ok::<(), hadr::Error>(())
//! ```
//!
//! The `hadr` command uses the same code, so the same input gives the same digests in both. To
//! build that command with your own processes, call [`cli::run`].

mod builtin;
mod cache;
mod checkpoint;
pub mod cli;
mod cluster_input;
pub mod compare;
mod compat;
mod error;
mod exports;
pub mod extend;
mod files;
mod folders;
pub mod fuzz;
mod load;
mod mode;
pub mod plan;
mod program_hash;
mod run_spec;
mod simulation;
mod stderr;
mod stored;
mod sweep;

pub use compare::Compare;
pub use error::Error;
#[doc(hidden)]
pub use exports::{campaign, check, faults, measure, oracle, protocols, report, runner, scenario};
pub use exports::{clients, engine, history, systems};
pub use fuzz::Fuzz;
pub use hadr_core::collections;
pub use hadr_runner::record::{Record, Rto, Verdict};
pub use hadr_scenario::{Diagnostic, Scenario};
pub use simulation::{Simulation, SimulationBuilder};
