//! The deterministic simulation engine, the history it records, and the interface for models.

pub mod collections;
pub mod engine;
pub mod history;
#[doc(hidden)]
pub mod internal;
pub mod model;
#[doc(hidden)]
pub mod mutations;
pub mod protocol;
pub mod rpc;
