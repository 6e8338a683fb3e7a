//! Parses TOML and JSON into a tree with source positions, and merges includes and overrides.

pub mod diagnostic;
mod display;
pub mod duration;
pub mod json;
mod layout;
pub mod notation;
pub mod overlay;
pub mod overrides;
pub mod plain_text;
pub(super) mod removal;
pub mod resolve;
pub mod source;
pub(super) mod spelling;
pub mod tree;
