//! The delayed consequences of faults in YARN.

use hadr_core::model::Placed;
use hadr_faults::Kind;
use hadr_runner::pending::{Consequence, Situation};

use crate::consequences::{latest, servers, setting};

/// Containers keep running until their NodeManager's next check of its disk.
pub(crate) fn unhealthy_nodes(now: &Situation<'_>) -> Option<Consequence> {
    const INTERVAL: &str = "yarn.nodemanager.disk-health-checker.interval-ms";
    let is_full = |node: &&Placed| now.faults_on(node).any(|kind| *kind == Kind::DiskFull);
    let clusters = now.exposed("yarn-client").map(|client| servers(now, "nodemanager", client));
    let full = clusters.filter(|nodes| nodes.iter().all(is_full)).flatten();
    let delays = full.filter_map(|node| setting(now, node, INTERVAL));
    latest(delays, "the health check of NodeManagers whose disks are full")
}
