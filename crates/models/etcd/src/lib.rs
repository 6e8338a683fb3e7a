//! The etcd model: members, their client library and a workload. See docs/systems/kubernetes.md.

pub mod api;
pub mod client_lib;
pub mod existing_data;
pub mod internal;
pub mod keys;
mod server;
mod shared;
pub mod store;
pub mod system;
#[cfg(test)]
mod tests;
pub mod workload;
