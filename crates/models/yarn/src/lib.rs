//! YARN: ResourceManager HA, state stores, NodeManagers, ApplicationMasters and clients.
//!
//! Follows Hadoop 3.4.1 and Curator 5.2.0. See docs/systems/yarn.md for fidelity notes.

mod addresses;
mod api;
mod bugs;
mod client;
mod commands;
mod curator;
mod election;
mod events;
mod exchanges;
pub mod internal;
mod job_log;
mod keys;
mod nodemanager;
mod proxy;
mod records;
mod resourcemanager;
mod rmadmin;
mod server;
mod setup;
mod store;
pub mod system;
#[cfg(test)]
mod tests;
mod values;
