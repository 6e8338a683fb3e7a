//! The deterministic simulation engine, the history it records, and the interface for models.

pub mod collections;
pub mod engine;
pub mod history;
pub mod model;
pub mod mutations;
pub mod protocol;
pub mod rpc;

pub use engine::ctx::console::command_at_console;
pub use engine::ctx::slow_start::slow_start;
pub use engine::ctx::true_time::true_time;
pub use engine::host::set_think_time_min;
pub use engine::network::tcp::kept_addresses::{confirm_address, keep_addresses};
pub use engine::network::tcp::stalled::{StalledConnection, is_half_open, stalled_connections};
pub use engine::process_log::{LogLine, keep_log_lines, log_line, log_lines};
