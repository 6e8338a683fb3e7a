//! Guarantees that hold for a client session across servers. See ZooKeeper's consistency guarantees
//! and Terry 1994.

pub mod consistent_reads;
pub mod ephemerals;
pub mod monotone;
