//! Parses TOML and JSON into a tree with source positions, and merges includes and overrides.

pub mod diagnostic;
pub mod json;
pub mod overlay;
#[doc(hidden)]
pub mod plain_text;
#[doc(hidden)]
pub mod resolve;
pub mod source;
pub(super) mod spelling;
pub mod tree;
