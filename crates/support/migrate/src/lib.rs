//! Opens what earlier releases stored. No other crate knows a release.
//!
//! A document is upgraded once, as text or JSON, before anything deserializes it. This crate
//! therefore depends on none of hadr's types. An upgrade leaves a current document unchanged, and
//! leaves a damaged one for its reader to report.

pub mod aliases;
pub mod builtin;
mod command;
mod document;
pub mod findings;
pub mod hms_on_kudu;
pub mod outputs;
mod record;
pub mod spelling;

pub use document::{upgrade_result, upgrade_shard};
