//! Collections: the ordered maps and sets of a run.
//!
//! A world has hundreds of maps, most with a handful of entries, and touches a few of them in each
//! event. A B-tree brings kilobytes of code for each of their types (docs/performance.md).
//!
//! Here: containers, with the order and the names of `std`'s.
//! Never here: what keys and values mean; what reads files or writes reports has `std`'s own.
//! Modelled on: `std::collections`.

pub mod iter;
pub mod map;
mod set;

pub use self::map::OrdMap;
pub use self::set::OrdSet;
