//! The check rules of ZooKeeper.

pub(crate) mod disks;
pub(crate) mod voters;

use hadr_check::{Clients, Workload};

/// The workload of reproductions that need only an ensemble.
pub(crate) fn znode_writers() -> Workload {
    Workload::new(Clients::paced("zk-write", 3, "20ms"))
}
