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
pub mod invariants;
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
/// The fix of the patched profile, so that the fuzzer can name the bug behind a failure.
pub const FIX: hadr_core::model::BugSpec = hadr_core::model::BugSpec {
    name: "fix:yarn-standby-leaves-election",
    entry: "",
    difficulty: hadr_core::protocol::Difficulty::F2,
    meaning: "after a second fatal event, a standby ResourceManager stays out of the election",
};

#[cfg(test)]
mod tests;
mod values;
