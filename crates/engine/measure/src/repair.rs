//! What repeating a run has shown about the repairs that a recovery estimate assumes.

use std::collections::{BTreeMap, BTreeSet};

use hadr_core::engine::time::SimDuration;

use crate::loss::Loss;
use crate::rto_level::ByLevel;

/// The result of trying repairs on a service that did not recover unaided.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Trial {
    /// The time from the repair to recovery. `None` if no repair worked.
    pub recovered_after: Option<SimDuration>,
    /// Whether the last repair tried included new hardware.
    pub replaces_hardware: bool,
    /// What the service was still waiting for after that repair.
    pub waiting_for: Vec<String>,
    /// Whether that repair included operator commands that can give up data.
    pub is_forced: bool,
}

/// The checks made on one run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Repairs {
    /// By the level to which a service must return, and then by service.
    pub trials: ByLevel<BTreeMap<String, Trial>>,
    /// By store and unit: how many had all replicas in a destroyed site, and how many existed.
    pub lost_with_site: BTreeMap<(String, String), (u64, u64)>,
    /// The stores of which some data exists only on a host or rack that never returns.
    pub stranded: BTreeSet<String>,
    /// The stores whose primary is on such a host or rack, and had waited for no replica.
    pub lagging: BTreeSet<String>,
    /// By service: its loss after commands that can give up data, if that replaces the run's own.
    pub forced_losses: BTreeMap<String, Loss>,
    /// By service: its loss as read back after a repair, if the outage blocked the run's own audit.
    pub audited_losses: BTreeMap<String, Loss>,
    /// Whether data may be lost with its hardware, but the run could not be repeated to find out.
    pub lacks_disk_audit: bool,
}
