//! Checks that what a database server or failover manager has seen justifies its actions.

pub(crate) mod group;
pub(crate) mod masterha;
pub(crate) mod orchestrator;
pub(crate) mod patroni;
pub(crate) mod server;
