//! The deterministic simulation engine, the history it records, and the interface for models.

pub mod collections;
pub mod engine;
pub mod history;
pub mod model;
pub mod mutations;
pub mod protocol;
pub mod rpc;

pub use engine::network::tcp::stalled::StalledConnection;
pub use engine::process_log::LogLine;
