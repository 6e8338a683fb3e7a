//! Ways to route clients to a healthy server: HAProxy, keepalived and DNS failover.
//!
//! The processes work with any interface. Their roles are in `hadr_sites::routing`, or in the crate
//! of the balanced system.

pub mod dns;
pub mod internal;
pub mod keepalived;
pub mod proxy;
