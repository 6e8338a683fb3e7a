//! The Kerberos model.

pub mod system;
