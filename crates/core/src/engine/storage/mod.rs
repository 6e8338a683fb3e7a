//! Simulated disks and the files that survive a restart.

pub(super) mod directory;
pub mod disk;
pub mod log;
pub mod volume;
