//! The etcd model: members, their client library and a workload. See docs/systems/kubernetes.md.

pub mod api;
pub mod client_lib;
pub mod existing_data;
pub mod keys;
mod server;
pub mod store;
pub mod system;
#[cfg(test)]
mod tests;
pub mod workload;
