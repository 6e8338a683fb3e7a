//! Items that only sibling crates use. They are not part of hadr's API.

pub mod port_check;
pub mod programs;
pub mod restart;
pub mod serving_site;
pub mod status_scrape;

pub use crate::engine::ctx::console::command_at_console;
pub use crate::engine::ctx::slow_start::slow_start;
pub use crate::engine::ctx::true_time::true_time;
pub use crate::engine::host::set_think_time_min;
pub use crate::engine::network::tcp::kept_addresses::{confirm_address, keep_addresses};
pub use crate::engine::network::tcp::stalled::{
    StalledConnection, is_half_open, stalled_connections,
};
pub use crate::engine::process_log::{LogLine, keep_log_lines, log_line, log_lines};
