//! Ordered maps and sets for simulation state, with the API of `std::collections`.
//!
//! A world has hundreds of maps, most with a handful of entries, and each event touches a few. A
//! B-tree would add kilobytes of code per map type (docs/performance.md). Input and reporting code
//! uses the standard collections.

pub mod iter;
pub mod map;
pub mod packed;
mod set;

pub use self::map::OrdMap;
pub use self::set::OrdSet;
