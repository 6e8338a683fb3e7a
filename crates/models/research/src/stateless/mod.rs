//! Stateless NameNodes, which keep the namespace in etcd and all serve at once.
//!
//! See docs/systems/research-stateless.md.

mod action_checks;
pub mod existing_data;
pub mod invariants;
mod keys;
mod namenode;
mod operation;
mod options;
mod rules;
mod schema;
pub mod system;
#[cfg(test)]
mod tests;
