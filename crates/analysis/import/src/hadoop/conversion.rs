//! The keys of the Hadoop core that a scenario omits or writes differently.

use hadr_core::engine::config::Key;

use super::KDC;
use super::resources::Resources;
use crate::formats::lines::Line;
use crate::importer::cluster::Cluster;

/// Whether a key is left unused because the cluster has no KDC, or no HiveServer2.
pub(crate) fn is_unused(key: &dyn Key, cluster: &Cluster) -> bool {
    let lacks = |prefix, role| key.mechanism().starts_with(prefix) && cluster.count(role) == 0;
    lacks("security/", KDC) || lacks("hiveserver2/", "hiveserver2")
}

/// Whether a class such as `TableMapping` resolves racks instead of a script.
pub(crate) fn has_mapping_class(keys: &Resources) -> bool {
    let has_table = keys.scoped("net.topology.table.file.name", &[]).is_some();
    keys.scoped("net.topology.node.switch.mapping.impl", &[]).is_some_and(|class| {
        !class.value.contains("ScriptBased")
            && (has_table || !class.value.ends_with(".TableMapping"))
    })
}

/// Translates sentinel values, since scenarios have no -1. `None` means the default.
pub(crate) fn scenario_value(line: &Line) -> Option<&str> {
    match (line.key.as_str(), line.value.as_str()) {
        // A scenario uses 0 for upstream's -1, so approximate upstream's 0 by 1 ms.
        ("minSessionTimeout" | "leader.maxTimeToWaitForEpoch", "0") => Some("1"),
        ("maxClientCnxns" | "maxBatchSize", "-1") => Some("0"), // no limit
        ("snapCount", "-1") => Some("2"),                       // `ZooKeeperServer.getSnapCount`
        ("maxCnxns" | "autopurge.purgeInterval" | "autopurge.snapRetainCount", value)
            if value.starts_with('-') =>
        {
            None
        }
        (key, "-1") if UNSET_BY_MINUS_ONE.contains(&key) => None,
        (_, value) => Some(value),
    }
}

const UNSET_BY_MINUS_ONE: [&str; 8] = [
    "commitLogCount",
    "connectToLearnerMasterLimit",
    "electionPortBindRetry",
    "flushDelay",
    "leader.maxTimeToWaitForEpoch",
    "maxSessionTimeout",
    "minSessionTimeout",
    "quorumCnxnTimeoutMs",
];
