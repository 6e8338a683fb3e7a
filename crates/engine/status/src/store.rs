//! A cluster whose data can be partly unavailable.

use hadr_core::engine::id::ProcessId;

use crate::{Access, View};

/// A cluster, and how a service uses it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Store {
    /// The role that holds the data.
    pub role: &'static str,
    pub group: Option<String>,
    pub access: Access,
}

impl Store {
    pub fn new(role: &'static str, group: Option<&str>, access: Access) -> Store {
        Store { role, group: group.map(str::to_owned), access }
    }
}

/// The unavailable part of a store, in shards or blocks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Shortfall {
    pub unavailable: u64,
    /// Of those, the number that no reachable server could take over.
    pub stranded: u64,
    /// Of the stranded ones, the number that have a usable copy but too few replicas for a write.
    pub under_replicated: u64,
    /// 0 if no server is left to tell, in which case everything is unavailable.
    pub total: u64,
    /// Whether `unavailable` is an expected value rather than a count.
    pub is_estimate: bool,
}

/// Finds the unavailable data of one store. It is called whenever a server fails or returns, and
/// may remember earlier states.
pub trait Probe: Send + Sync {
    /// The servers that hold the data.
    fn servers(&self) -> &[ProcessId];

    /// Returns `None` if all data is available to the process `user`.
    fn shortfall(&mut self, view: &dyn View, user: ProcessId) -> Option<Shortfall>;

    fn clone_box(&self) -> Box<dyn Probe>;
}

impl Clone for Box<dyn Probe> {
    fn clone(&self) -> Self {
        self.clone_box()
    }
}
