//! Parses TOML and JSON into a tree with source positions, and merges includes and overrides.

pub mod diagnostic;
pub mod json;
pub mod overlay;
pub mod source;
pub(super) mod spelling;
pub mod tree;
