//! The simulation mode of a scenario.
//!
//! It is stored in [`Scenario::sizes`] under a name that no file can set, so a scenario is exact
//! unless a command asks otherwise.

use hadr_core::engine::digest::hash;

use crate::model::Scenario;

const SPARSE: &str = "run.sparse";

#[doc(hidden)]
impl Scenario {
    /// Whether idle heartbeats are omitted while the cluster is steady.
    pub fn is_sparse(&self) -> bool {
        self.sizes.contains_key(SPARSE)
    }

    /// Selects sparse mode. This changes the hash, because it changes the histories.
    pub fn make_sparse(&mut self) {
        if self.sizes.insert(SPARSE.to_string(), 1).is_none() {
            self.hash = hash(format!("{:016x} {SPARSE}", self.hash).as_bytes());
        }
    }
}
