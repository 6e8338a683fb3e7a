//! Kafka 3.9: partition replication, the ZooKeeper and KRaft controllers, clients and
//! MirrorMaker 2.
//!
//! As upstream, each component updates its state on an input and then polls: it sends whatever that
//! state calls for. See docs/systems/kafka.md.

mod action_checks;
mod broker;
mod client;
pub mod client_keys;
mod cluster;
mod commands;
mod events;
pub mod existing_data;
pub mod invariants;
pub mod keys;
mod kraft;
mod library;
mod long_poll;
mod metrics;
mod mirror;
pub mod mirror_keys;
mod network;
mod placement;
mod protocol;
pub mod system;
mod tags;
#[cfg(test)]
mod tests;
mod topics;
mod wire;
mod zk;
