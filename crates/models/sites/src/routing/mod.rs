//! The roles that put HAProxy, keepalived or DNS in front of a particular system.
//!
//! They are here so that `hadr_routing`, which has their processes, depends on no other model.

pub mod dns;
pub mod keepalived;
pub mod proxy;

const METASTORE: &str = "metastore";
