//! The rules of replication and leader election, without sockets, timers or disks.

pub(crate) mod assignment;
pub(crate) mod bugs;
pub(crate) mod leadership;
pub(crate) mod log;
pub(crate) mod metadata;
pub(crate) mod offset_syncs;
pub(crate) mod partition;
pub(crate) mod record;
pub(crate) mod retention;
#[cfg(test)]
mod tests;
pub(crate) mod topic_config;
