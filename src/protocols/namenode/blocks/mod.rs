//! Blocks: where the data of files lie, and what keeps enough copies of them.
//!
//! Here: what edits say of blocks, what DataNodes report, where copies go, which are made and which
//! removed.
//! Never here: how a NameNode hears of it, how data travel.
//! Modelled on: Hadoop `server/blockmanagement` (3.4.1) — fidelity notes in
//! docs/systems/hdfs-datanode.md.
//! Left out: erasure coding, storage types and policies, decommissioning, the balancer.

pub mod bugs;
mod committed;
pub mod datanodes;
pub mod manager;
mod needed;
pub mod placement;
#[cfg(test)]
mod planted;
pub mod redundancy;
pub mod rules;
pub mod spread;
pub mod stored;
#[cfg(test)]
mod tests;
