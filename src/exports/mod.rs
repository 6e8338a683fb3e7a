//! The public module tree, mapped onto the workspace crates.
//!
//! Once released, whatever is reachable from here must stay, even if it is `#[doc(hidden)]`. So the
//! items of a crate's root are listed by name, and its `internal` module is never among them.
//!
//! A hidden alias is the name that an item had in release 0.1.0. Renamed methods are in the
//! `compat` module of the crate that defines their type.

pub mod campaign;
pub mod check;
pub mod clients;
pub mod engine;
pub mod faults;
pub mod history;
pub mod measure;
pub mod oracle;
pub mod protocols;
pub mod report;
pub mod runner;
pub mod scenario;
pub mod systems;
