//! ZAB: ZooKeeper's fast leader election and atomic broadcast, as pure state machines.
//!
//! `peer` moves a server between the `election`, `leader` and `learner` roles, and `connections`
//! manages the election port. The process supplies sockets, clocks, randomness, sessions and the
//! data tree.
//!
//! Follows ZooKeeper 3.8.4 `server/quorum`. See docs/systems/zookeeper-quorum.md for fidelity
//! notes.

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
    Effect, Input, Logged, Machine, StepDownReason, Ticket, Timer, ToLeader, ToLearner, Volume,
    WriteKind,
};
pub use oracle::Oracle;
pub use peer::Peer;
pub use rules::Rules;
pub use types::{Ballot, Epoch, Link, Notification, PeerState, Settings, Sid, Vote, Zxid};
pub use verifier::{QuorumVerifier, Views, Voters};
