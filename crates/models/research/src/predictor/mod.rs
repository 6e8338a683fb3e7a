//! Predictive failover: a process that polls the NameNodes' JVM metrics, and requests a graceful
//! failover when it expects a long pause. See docs/systems/research-predictor.md.
//!
//! To try another [`Rule`], register a role that calls [`build_with`], as
//! `examples/my_predictor.rs` does.

mod action_checks;
pub mod invariants;
mod keys;
mod monitor;
mod process;
mod rule;
pub mod system;

pub use rule::{Rule, Sample, heap_pressure};
pub use system::{ROLE, build_with};
