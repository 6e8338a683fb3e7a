//! ZooKeeper: ZAB, the data tree, the client library, and the server and client processes.
//!
//! Follows ZooKeeper 3.8.4. See docs/systems/zookeeper-sessions.md for fidelity notes.

pub mod acl;
pub mod admin;
pub mod api;
mod auth;
pub mod client_lib;
pub mod client_process;
pub mod clients;
pub mod existing_data;
mod fixes;
pub mod invariants;
pub mod keys;
pub mod options;
mod packet_size;
pub mod protocol;
pub mod quorum_api;
pub mod server;
pub mod system;
pub mod tracepoints;
pub mod translate;

/// The fixes of the patched profile, so that the fuzzer can name the bug behind a failure.
pub const FIXES: &[hadr_core::model::BugSpec] = &hadr_core::model::BugSpec::of(&fixes::FIXES);
