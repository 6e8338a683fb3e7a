//! Disks that fill because a fault has stopped the purging of logs, or whose daemons have not yet
//! found them full.

use hadr_core::model::Placed;
use hadr_faults::Kind;
use hadr_hdfs::keys::DFS_NAMENODE_RESOURCE_DU_RESERVED;
use hadr_runner::pending::{Consequence, Situation};

use super::hdfs::{actives, config};
use super::{TREND_MAX, latest, servers, setting};

/// Edits are purged only after a checkpoint, and PostgreSQL keeps its WAL for an absent standby.
pub(crate) fn unpurged_logs(now: &Situation<'_>) -> Option<Consequence> {
    // Whether each peer works.
    let peers = |server: &Placed, role: &str| {
        let all = now.population.of_group(role, server.group.as_deref());
        let others = all.filter(|peer| peer.process != server.process);
        Vec::from_iter(others.map(|peer| now.reaches(peer, server) && now.can_write(peer)))
    };

    let mut delays = Vec::new();
    for active in actives(now) {
        let helpers = [peers(active, "namenode"), peers(active, "secondary-namenode")].concat();
        if !helpers.is_empty() && !helpers.contains(&true) {
            let reserved = config(active).get(DFS_NAMENODE_RESOURCE_DU_RESERVED);
            let journal = servers(now, "journalnode", active);
            delays.extend(now.time_to_fill(active, reserved));
            delays.extend(journal.into_iter().filter_map(|node| now.time_to_fill(node, 0)));
        }
    }
    for server in now.exposed("database").filter(|server| server.built_by == "postgresql") {
        if peers(server, "database").contains(&false) {
            delays.extend(now.time_to_fill(server, 0));
        }
    }

    // The first full disk changes the rates of the others. A tenth is added for varying load.
    let first = delays.into_iter().filter(|delay| *delay <= TREND_MAX).min();
    let delay = first.map(|delay| delay.scaled(11, 10));
    latest(delay.into_iter(), "a disk could fill with logs that are no longer purged")
}

/// Containers keep running until their NodeManager's next check of its disk.
pub(crate) fn unhealthy_nodes(now: &Situation<'_>) -> Option<Consequence> {
    const INTERVAL: &str = "yarn.nodemanager.disk-health-checker.interval-ms";
    let is_full = |node: &&Placed| now.faults_on(node).any(|kind| *kind == Kind::DiskFull);
    let clusters = now.exposed("yarn-client").map(|client| servers(now, "nodemanager", client));
    let full = clusters.filter(|nodes| nodes.iter().all(is_full)).flatten();
    let delays = full.filter_map(|node| setting(now, node, INTERVAL));
    latest(delays, "the health check of NodeManagers whose disks are full")
}
