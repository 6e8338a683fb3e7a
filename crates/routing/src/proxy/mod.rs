//! A load balancer for any interface, following HAProxy 2.6 in TCP mode.

pub mod api;
mod balancer;
pub mod keys;
pub mod system;
