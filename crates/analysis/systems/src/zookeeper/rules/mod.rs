//! The check rules of ZooKeeper.

pub(crate) mod disks;
pub(crate) mod voters;
