//! The Kafka model.

pub mod system;
