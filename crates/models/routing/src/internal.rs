//! The parts from which sibling crates build routing roles. `hadr` does not export them.

use hadr_core::model::System;

pub use crate::dns::server::NameServer;
pub use crate::keepalived::daemon::{Endpoints, Keepalived};
pub use crate::keepalived::director::{Director, Servers};
pub use crate::proxy::builder::build_balancer;
pub use crate::proxy::probe::{AgentProbe, HealthProbe};

/// The registry entry for DNS, without roles.
pub const DNS: System = crate::dns::system::SYSTEM;
/// The registry entry for keepalived, without roles.
pub const KEEPALIVED: System = crate::keepalived::system::SYSTEM;
/// The registry entry for HAProxy, without roles.
pub const PROXY: System = crate::proxy::system::SYSTEM;
