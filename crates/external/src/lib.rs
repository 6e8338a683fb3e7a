//! The role `external`: a user's failover controller, in any language, on the pipe protocol.
//!
//! docs/reference/pipe-protocol.md describes what the program can do, and how it is judged.

mod controller;
mod events;
mod fence;
pub mod keys;
mod leadership;
mod namenodes;
mod payloads;
mod peers;
mod resource;
mod shared;
pub mod system;
mod writer;
mod zookeeper;
