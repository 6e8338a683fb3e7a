//! An edit log in a Redis-like cache. See docs/systems/research-cache-journal.md.

mod bugs;
mod client;
pub mod invariants;
mod keys;
mod messages;
mod sentinel;
mod server;
pub mod system;
mod values;
