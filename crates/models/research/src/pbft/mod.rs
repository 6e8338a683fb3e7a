//! An edit log replicated with PBFT. See docs/systems/research-pbft.md.

mod action_checks;
mod bugs;
mod client;
mod faulty;
pub mod invariants;
pub(crate) mod keys;
mod messages;
mod protocol;
mod server;
pub mod system;

pub use crate::byzantine::journalnode::add_byzantine_layer;
