//! The node settings that Elasticsearch 8 has removed, from its migration guide.

use super::{ROLES, SEEDS};

const ROLE_FLAGS: [&str; 7] = [
    "node.master",
    "node.data",
    "node.ingest",
    "node.ml",
    "node.voting_only",
    "node.transform",
    "node.remote_cluster_client",
];
const RENAMED: [(&str, &str); 11] = [
    ("discovery.zen.ping.unicast.hosts", SEEDS),
    ("gateway.expected_nodes", "gateway.expected_data_nodes"),
    ("gateway.recover_after_nodes", "gateway.recover_after_data_nodes"),
    ("http.tcp_no_delay", "http.tcp.no_delay"),
    ("network.tcp.connect_timeout", "transport.connect_timeout"),
    ("pidfile", "node.pidfile"),
    ("processors", "node.processors"),
    ("transport.tcp.compress", "transport.compress"),
    ("transport.tcp.connect_timeout", "transport.connect_timeout"),
    ("transport.tcp.port", "transport.port"),
    ("transport.tcp_no_delay", "transport.tcp.no_delay"),
];
const DROPPED: [&str; 19] = [
    "bootstrap.system_call_filter",
    "cluster.join.timeout",
    "cluster.remote.connect",
    "cluster.routing.allocation.disk.include_relocations",
    "gateway.auto_import_dangling_indices",
    "gateway.expected_master_nodes",
    "gateway.recover_after_master_nodes",
    "http.content_type.required",
    "node.local_storage",
    "node.max_local_storage_nodes",
    "xpack.enrich.enabled",
    "xpack.flattened.enabled",
    "xpack.ilm.enabled",
    "xpack.monitoring.enabled",
    "xpack.rollup.enabled",
    "xpack.slm.enabled",
    "xpack.sql.enabled",
    "xpack.transform.enabled",
    "xpack.vectors.enabled",
];
const DROPPED_GROUPS: [&str; 3] = ["discovery.zen.", "search.remote.", "thread_pool.listener."];

pub(super) fn is_role_flag(key: &str) -> bool {
    ROLE_FLAGS.contains(&key)
}

/// What to do with `key` before an upgrade, if version 8 rejects it.
pub(super) fn fix(key: &str) -> Option<String> {
    if is_role_flag(key) {
        return Some(format!("Replace the role flags with {ROLES}."));
    }
    if let Some((_, new)) = RENAMED.iter().find(|(old, _)| *old == key) {
        return Some(format!("Replace {key} with {new}."));
    }
    let is_dropped =
        DROPPED.contains(&key) || DROPPED_GROUPS.iter().any(|group| key.starts_with(group));
    is_dropped.then(|| format!("Remove {key}."))
}
