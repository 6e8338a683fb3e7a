//! Small simulated clusters for the unit tests of a model, which cannot depend on the runner.
//!
//! A [`Topology`] places a system's processes and builds a [`TestCluster`]. A test injects faults
//! through the cluster's world, and uses a [`Probe`] to act as a client or as one of the servers.

mod cluster;
mod probe;
mod topology;

pub use cluster::TestCluster;
pub use probe::{Component, Probe};
pub use topology::Topology;
