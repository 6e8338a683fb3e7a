//! Pure state machines, without clocks, disks or connections.

pub(crate) mod allocation;
pub(crate) mod bugs;
pub(crate) mod consensus;
pub(crate) mod state;
