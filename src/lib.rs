//! A deterministic simulator of high availability and disaster recovery in the Hadoop stack.

pub mod cli;
mod compat;
pub mod report;
pub mod systems;

pub use cli::fuzz::library as fuzz;
pub use compat::{
    campaign, check, clients, collections, engine, faults, history, measure, oracle, protocols,
    runner, scenario,
};
