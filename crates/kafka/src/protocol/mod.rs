//! The rules of replication and leader election, without sockets, timers or disks.

pub(crate) mod assignment;
pub(crate) mod bugs;
pub(crate) mod leadership;
pub(crate) mod log;
pub(crate) mod metadata;
pub(crate) mod partition;
#[cfg(test)]
mod tests;
