//! Kerberos and TLS without cryptography: KDCs, and a layer that secures the connections of other
//! systems' processes. See docs/systems/kerberos.md.

mod action_checks;
mod client;
mod error;
mod events;
pub mod existing_data;
pub mod invariants;
mod kdc;
mod kdc_comm;
pub mod keys;
mod layer;
mod placement;
pub mod system;
mod ticket;
mod wire;

pub use placement::add_security;
pub use placement::realm_of;
