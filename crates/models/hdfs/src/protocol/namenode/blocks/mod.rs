//! Block management: replica tracking, placement and re-replication.
//!
//! Follows Hadoop 3.4.1 `server/blockmanagement`; see docs/systems/hdfs-datanode.md for fidelity
//! notes. Erasure coding, storage types and policies, decommissioning and the balancer are not
//! modelled.

#[cfg(test)]
mod bug_tests;
pub mod bugs;
mod committed;
pub mod datanodes;
pub mod initial_placement;
mod low_redundancy;
pub mod manager;
pub mod placement;
pub mod redundancy;
pub mod rules;
pub mod stored;
mod streamed;
#[cfg(test)]
mod tests;
