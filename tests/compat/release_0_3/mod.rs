//! The API of release 0.3.0 (commit 1be78883). Its Rust examples are the same as those of 0.2.0.

mod entry_points;
mod paths;
