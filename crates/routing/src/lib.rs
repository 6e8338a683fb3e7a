//! Ways to route clients to a healthy server: HAProxy, keepalived and DNS failover.

pub mod dns;
pub mod keepalived;
pub mod proxy;
