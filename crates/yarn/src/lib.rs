//! The YARN model.

pub mod system;
