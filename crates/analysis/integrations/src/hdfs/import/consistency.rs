//! Detects typos and copy errors that would import a different cluster from the one intended.
//!
//! Follows Hadoop 3.4.1 `DFSUtil.getParentNameServices` and `getSuffixIDs`.

use std::collections::{BTreeMap, BTreeSet};

use hadr_import::hadoop::resources::Resources;
use hadr_import::hadoop::{RPC, SHARED_EDITS};
use hadr_import::host_and_port;
use hadr_import::importer::cluster::list;
use hadr_import::importer::secrets::redact;
use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError, distance, shortened};

use crate::zookeeper::import::ensembles::QUORUM;

/// DataNodes exit with "Unknown nameservice" if an internal nameservice is not listed.
pub(crate) fn check_internal_nameservices(
    keys: &Resources,
    listed: &[String],
) -> Result<(), SpannedError> {
    let Some(set) = keys.properties.get("dfs.internal.nameservices") else { return Ok(()) };
    if listed.iter().chain([&set.value]).any(|text| text.contains("${")) {
        return Ok(());
    }
    let mut names = set.value.split(',').map(str::trim).filter(|name| !name.is_empty());
    let Some(name) = names.find(|name| listed.iter().all(|known| known != name)) else {
        return Ok(());
    };
    let message = format!("{}: unknown nameservice \"{}\"", set.name, shortened(name));
    Err(SpannedError::at(set.place, message).hint("expected names from dfs.nameservices"))
}

/// Rejects a supposed host name that is really an undeclared nameservice.
pub(crate) fn check_not_nameservice(keys: &Resources, name: &str) -> Result<(), SpannedError> {
    let prefix = format!("{RPC}.{name}.");
    let Some((_, set)) = keys.properties.iter().find(|(key, _)| key.starts_with(&prefix)) else {
        return Ok(());
    };
    let (key, name) = (shortened(&set.name), shortened(name));
    let message =
        format!("{key}: this NameNode is in no nameservice, so clients cannot resolve {name}");
    let hint = format!("add {name} to dfs.nameservices and set dfs.ha.namenodes.{name}");
    Err(SpannedError::at(set.place, message).hint(hint))
}

/// A journal holds one namespace (`JNStorage.checkConsistentNamespace`). Unsuffixed keys are not
/// compared, since they may differ between hosts.
pub(crate) fn check_distinct_journals<'a>(
    keys: &Resources,
    groups: impl Iterator<Item = &'a str>,
) -> Result<(), SpannedError> {
    let mut owners = BTreeMap::new();
    for group in groups {
        if let Some(set) = keys.properties.get(&format!("{SHARED_EDITS}.{group}"))
            && set.value.starts_with("qjournal:")
            && !set.value.contains("${")
            && let Some(other) = owners.insert(&set.value, group).filter(|other| *other != group)
        {
            let message = format!("{}: {other} already uses this journal", shortened(&set.name));
            return Err(
                SpannedError::at(set.place, message).hint(format!("end the URI with /{group}"))
            );
        }
    }
    Ok(())
}

/// Notes two ZKFCs with no ZooKeeper server in common. This is not an error, since the servers may
/// belong to one ensemble.
pub(crate) fn disjoint_quorums_note(
    keys: &Resources,
    group: &str,
    ids: &[String],
) -> Option<(SourcePos, String)> {
    let mut lists = ids.iter().filter_map(|id| keys.scoped(QUORUM, &[group, id]));
    let first = lists.next()?;
    let servers = BTreeSet::from_iter(first.value.split(',').map(str::trim));
    let is_disjoint = |list: &str| !list.split(',').any(|server| servers.contains(server.trim()));
    let other = lists.find(|other| is_disjoint(&other.value))?;
    let note = format!(
        "{} shares no server with {}; assuming they name one ensemble (with two ensembles, each \
         ZKFC would get a lock and make its NameNode active)",
        shortened(&other.name),
        shortened(&first.name)
    );
    Some((other.place, note))
}

/// Rejects a misspelt shared edits key. The files would otherwise be treated as a client
/// configuration, and no server would be checked.
pub(crate) fn check_shared_edits_spelling(keys: &Resources) -> Result<(), SpannedError> {
    // A suffix may follow.
    let is_near = |key: &str| {
        let stem = key.get(..SHARED_EDITS.len()).unwrap_or(key);
        stem.len().abs_diff(SHARED_EDITS.len()) <= 2 && distance(stem, SHARED_EDITS) <= 2
    };
    let misspelt = keys.properties.iter().find(|(key, set)| !set.value.is_empty() && is_near(key));
    let Some((key, set)) = misspelt else { return Ok(()) };
    let message =
        format!("{}: the NameNodes ignore this key, so they have no shared edits", shortened(key));
    let hint = format!("expected {SHARED_EDITS}, optionally with a suffix from dfs.nameservices");
    Err(SpannedError::at(set.place, message).hint(hint))
}

/// Requires shared edits for every NameNode, unless `dfs.ha.namenode.id` ties the file to one of
/// them.
pub(crate) fn check_all_share_edits(
    keys: &Resources,
    group: &str,
    ids: &[String],
) -> Result<(), SpannedError> {
    let set = |key: &str| keys.properties.get(key).filter(|set| !set.value.is_empty());
    let nameservice_key = format!("{SHARED_EDITS}.{group}");
    if [SHARED_EDITS, &nameservice_key, "dfs.ha.namenode.id"]
        .into_iter()
        .any(|key| set(key).is_some())
    {
        return Ok(());
    }
    let own = |id: &String| set(&format!("{nameservice_key}.{id}"));
    let lacking = ids.iter().find(|id| own(id).is_none());
    let Some((set, id)) = ids.iter().find_map(own).zip(lacking) else { return Ok(()) };
    let message =
        format!("{}: {id} lacks this setting, so it has no shared edits", shortened(&set.name));
    Err(SpannedError::at(set.place, message)
        .hint(format!("set {nameservice_key}, which applies to all its NameNodes")))
}

/// Rejects two NameNodes with the same RPC address.
pub(crate) fn check_distinct_addresses(
    keys: &Resources,
    group: &str,
    ids: &[String],
) -> Result<(), SpannedError> {
    for key in [RPC, "dfs.namenode.servicerpc-address"] {
        let mut owners = BTreeMap::new();
        for id in ids {
            let Some(set) = keys.properties.get(&format!("{key}.{group}.{id}")) else { continue };
            let is_wildcard = set.value.contains("${")
                || matches!(host_and_port(&set.value), ("" | "0.0.0.0", _) | (_, Some("0")));
            let other = owners.insert(set.value.to_lowercase(), id);
            if let Some(other) = other.filter(|other| *other != id && !is_wildcard) {
                let message =
                    format!("{}: {other} already uses this address", shortened(&set.name));
                return Err(
                    SpannedError::at(set.place, message).hint(format!("expected the host of {id}"))
                );
            }
        }
    }
    Ok(())
}

/// Without `hdfs-site.xml`, a nameservice in `fs.defaultFS` would pass for a host. Returns a note
/// if the name is assumed to be a host.
pub(crate) fn check_core_site_suffices(
    keys: &Resources,
) -> Result<Option<(SourcePos, String)>, SpannedError> {
    let names_namenodes = keys.properties.keys().any(|key| key.starts_with(RPC));
    let Some(set) = keys.scoped("fs.defaultFS", &[]).filter(|_| !names_namenodes) else {
        return Ok(None);
    };
    let Some((name, port)) = hdfs_authority(&set.value) else { return Ok(None) };
    let is_host = port.is_some() || name.contains('.') || name == "localhost";
    if is_host && keys.scoped(QUORUM, &[]).is_none() {
        let note = "assuming fs.defaultFS names the only NameNode; pass hdfs-site.xml to confirm";
        return Ok(Some((set.place, note.to_string())));
    }
    let message = format!("{}: \"{}\" may be a nameservice", set.name, shortened(name));
    Err(SpannedError::at(set.place, message).hint("pass hdfs-site.xml, which lists its NameNodes"))
}

fn hdfs_authority(uri: &str) -> Option<(&str, Option<&str>)> {
    uri.strip_prefix("hdfs://")?.split('/').next().map(host_and_port)
}

/// Notes a default file system, or the first mount point of a ViewFs, that bypasses failover.
pub(crate) fn default_filesystem_note(
    keys: &Resources,
    groups: &[&str],
) -> Option<(SourcePos, String)> {
    let default = keys.scoped("fs.defaultFS", &[])?;
    let (key, set) = match default.value.strip_prefix("viewfs://") {
        Some(rest) => {
            let table = rest.split('/').next().filter(|name| !name.is_empty()).unwrap_or("default");
            let prefix = format!("fs.viewfs.mounttable.{table}.link");
            let listed = list(&keys.scoped("dfs.nameservices", &[])?.value);
            let is_direct = |uri| {
                hdfs_authority(uri).is_some_and(|(name, _)| listed.iter().all(|it| it != name))
            };
            let mut links = keys.properties.values().filter(|set| set.name.starts_with(&prefix));
            links.find(|set| is_direct(&set.value)).map(|set| (set.name.as_str(), set))?
        }
        None if hdfs_authority(&default.value).is_some_and(|(name, _)| groups.contains(&name)) => {
            return None;
        }
        None => ("fs.defaultFS", default),
    };
    let note = format!(
        "{} = \"{}\" is not one of the nameservices ({}), so clients that use the default file \
         system will not fail over",
        shortened(key),
        shortened(&redact(key, &set.value)),
        groups.join(", ")
    );
    Some((set.place, note))
}
