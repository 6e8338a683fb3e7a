//! Nameservice IDs and the keys that take them as a suffix.

use std::collections::BTreeSet;

use hadr_check::Design;
use hadr_scenario::RawSetting;

pub(crate) const RPC: &str = "dfs.namenode.rpc-address";
pub(crate) const SERVICE_RPC: &str = "dfs.namenode.servicerpc-address";
pub(crate) const LIFELINE: &str = "dfs.namenode.lifeline.rpc-address";
pub(crate) const HTTP: &str = "dfs.namenode.http-address";
pub(crate) const SHARED: &str = "dfs.namenode.shared.edits.dir";
pub(crate) const NAMENODES: &str = "dfs.ha.namenodes";
pub(crate) const PROVIDER: &str = "dfs.client.failover.proxy.provider";
/// Keys that take a nameservice suffix and, in most cases, a NameNode suffix.
pub(crate) const SUFFIXED: &[&str] = &[
    RPC,
    HTTP,
    "dfs.namenode.https-address",
    SERVICE_RPC,
    LIFELINE,
    SHARED,
    NAMENODES,
    PROVIDER,
    "dfs.ha.automatic-failover.enabled",
];

/// The ids of all nameservices that the files name.
pub(crate) fn nameservices(design: &Design<'_>) -> BTreeSet<String> {
    let lists = ["dfs.nameservices", "dfs.internal.nameservices"];
    lists.iter().flat_map(|key| design.all_of(key)).flat_map(listed).collect()
}

pub(crate) fn listed(setting: &RawSetting) -> Vec<String> {
    let ids = setting.value.split(',').map(str::trim).filter(|id| !id.is_empty());
    ids.map(str::to_string).collect()
}
