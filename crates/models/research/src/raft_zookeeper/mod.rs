//! ZooKeeper with Raft in place of ZAB. See docs/systems/research-raft-zookeeper.md.

mod election_timer;
pub mod invariants;
mod member;
mod options;
mod peers;
mod server;
mod service;
pub mod system;
mod wal;
