//! The pure state machines of a ZooKeeper failover controller: election, health monitoring and
//! fencing.
//!
//! Follows the Hadoop 3.4.1 `org.apache.hadoop.ha` classes named in each module.

pub mod bugs;
pub mod controller;
pub mod election;
pub mod fencing;
pub mod health;
pub mod invariants;
pub mod manual;
pub mod rules;
mod steps;
pub mod types;

pub use controller::{Controller, Recheck, Verdict};
pub use election::Election;
pub use fencing::{Fenced, Fencing};
pub use health::{Failure, Health, HealthMonitor, ServiceState};
pub use rules::Rules;
pub use types::{
    Breadcrumb, Code, Contents, Effect, Input, LockNode, NodeEvent, SessionEvent, State,
};
