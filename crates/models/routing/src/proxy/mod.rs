//! A load balancer for any interface, following HAProxy 2.6 in TCP mode.

pub mod api;
mod balancer;
pub(crate) mod builder;
pub mod keys;
pub(crate) mod probe;
pub mod system;
