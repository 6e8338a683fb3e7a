//! Impala's membership and failover algorithms as pure state machines.

pub mod gossip;
pub mod statestore;
