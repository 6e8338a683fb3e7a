//! Elasticsearch 8: cluster coordination, shard replication and the Java REST client.

mod action_checks;
mod client;
mod commands;
mod coordinator;
mod disk_watermarks;
mod events;
pub mod existing_data;
mod ingest;
pub mod invariants;
mod keys;
mod master;
mod metrics;
mod node;
mod protocol;
mod reroute;
mod search;
mod settings;
mod shard;
pub mod system;
mod tags;
mod transport;
mod wire;
