//! Simulated disks and the files that survive a restart.

pub(crate) mod capacity;
pub(super) mod directory;
pub mod disk;
pub mod log;
mod space;
pub mod volume;
