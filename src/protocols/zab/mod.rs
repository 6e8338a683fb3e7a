//! ZAB: ZooKeeper's fast leader election and atomic broadcast, as pure state machines.
//!
//! Here: `peer` (a server through its roles) over `election`, `leader`, `learner`; beside it the
//! election port's `connections`.
//! Never here: sockets, dice, clocks, sessions, the tree; all of them are the process's.
//! Modelled on: ZooKeeper 3.8.4 `server/quorum`; fidelity notes in
//! docs/systems/zookeeper-quorum.md.

pub mod auth;
pub mod bugs;
pub mod connections;
pub mod core;
pub mod database;
pub mod election;
pub mod groups;
pub mod interface;
pub mod leader;
pub mod learner;
pub mod learner_handler;
pub mod log_thread;
pub mod oracle;
pub mod peer;
mod reconfig;
pub mod rules;
pub mod sync;
pub mod types;
pub mod verifier;

#[cfg(test)]
mod tests;

pub use groups::Groups;
pub use interface::{
    Effect, Input, Leave, Logged, Machine, Ticket, Timer, ToLeader, ToLearner, Volume, WriteKind,
};
pub use oracle::Oracle;
pub use peer::Peer;
pub use rules::Rules;
pub use types::{Ballot, Epoch, Link, Notification, PeerState, Settings, Sid, Vote, Zxid};
pub use verifier::{QuorumVerifier, Views, Voters};
