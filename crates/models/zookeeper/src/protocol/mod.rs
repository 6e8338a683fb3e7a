//! ZooKeeper's algorithms as pure state machines: ZAB and the replicated data tree.

pub mod state_machine;
pub mod zab;
