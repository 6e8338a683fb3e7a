//! The Kubernetes model.

pub mod system;
