//! The etcd model.

pub mod system;
