//! The simulated network: topology, TCP, bulk transfers and impairments.

pub(super) mod bandwidth;
pub mod flow;
pub mod impair;
pub mod intercept;
pub mod message_counts;
pub mod net;
pub(crate) mod tcp;
pub(super) mod topology;
