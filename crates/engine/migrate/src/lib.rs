//! Opens what earlier releases stored. No other crate knows a release.
//!
//! A document is upgraded once, as text or JSON, before anything deserializes it. This crate
//! therefore depends on none of hadr's types.

pub mod aliases;
pub mod spelling;
