//! The simulation mode of a scenario.
//!
//! It is stored in [`Scenario::sizes`] under a name that no file can set, so a scenario is exact
//! unless a command asks otherwise.

use hadr_core::engine::digest::hash;

use crate::model::Scenario;

const SPARSE: &str = "run.sparse";
const BACK_OFF: &str = "run.probes-back-off";

impl Scenario {
    /// Whether idle heartbeats are omitted while the cluster is steady.
    pub fn is_sparse(&self) -> bool {
        self.sizes.contains_key(SPARSE)
    }

    /// Selects sparse mode. This changes the hash, because it changes the histories.
    pub fn make_sparse(&mut self) {
        self.select(SPARSE);
    }

    /// Whether the clients call less often the longer nothing has happened.
    pub fn do_probes_back_off(&self) -> bool {
        self.sizes.contains_key(BACK_OFF)
    }

    /// Only for a workload that observes the cluster, not for one that stands for real load.
    pub fn make_probes_back_off(&mut self) {
        self.select(BACK_OFF);
    }

    fn select(&mut self, mode: &str) {
        if self.sizes.insert(mode.to_string(), 1).is_none() {
            self.hash = hash(format!("{:016x} {mode}", self.hash).as_bytes());
        }
    }
}
