//! Slips: copied or mistyped lines by which another cluster would be imported than was meant.
//!
//! Here: ids that nobody listed, a journal under a wrong key, one address for two NameNodes.
//! Never here: what is unwise in a cluster that can be built (`check`).
//! Modelled on: Hadoop 3.4.1 `DFSUtil.getParentNameServices`, `getSuffixIDs`.

use std::collections::{BTreeMap, BTreeSet};

use super::super::complaint::{Place, Wrong, distance, shortened};
use super::cluster::{RPC, SHARED};
use super::ensembles::QUORUM;
use super::host_and_port;
use super::resources::Resources;

/// DataNodes end with "Unknown nameservice".
pub(super) fn internal_are_listed(keys: &Resources, listed: &[String]) -> Result<(), Wrong> {
    let Some(set) = keys.set.get("dfs.internal.nameservices") else { return Ok(()) };
    if listed.iter().chain([&set.value]).any(|text| text.contains("${")) {
        return Ok(());
    }
    let mut names = set.value.split(',').map(str::trim).filter(|name| !name.is_empty());
    let Some(name) = names.find(|name| listed.iter().all(|known| known != name)) else {
        return Ok(());
    };
    let claim = format!("{}: unknown nameservice \"{}\"", set.name, shortened(name));
    Err(Wrong::at(set.place, claim).hint("expected names from dfs.nameservices"))
}

/// What has NameNodes under its name is not the host of a single one.
pub(super) fn is_no_nameservice(keys: &Resources, name: &str) -> Result<(), Wrong> {
    let prefix = format!("{RPC}.{name}.");
    let Some((_, set)) = keys.set.iter().find(|(key, _)| key.starts_with(&prefix)) else {
        return Ok(());
    };
    let (key, name) = (shortened(&set.name), shortened(name));
    let claim =
        format!("{key}: this NameNode is in no nameservice, so clients cannot resolve {name}");
    let hint = format!("add {name} to dfs.nameservices and set dfs.ha.namenodes.{name}");
    Err(Wrong::at(set.place, claim).hint(hint))
}

/// A journal holds one namespace (`JNStorage.checkConsistentNamespace`). A line without a suffix
/// may be another one on the hosts of each nameservice.
pub(super) fn journals_differ<'a>(
    keys: &Resources,
    groups: impl Iterator<Item = &'a str>,
) -> Result<(), Wrong> {
    let mut owners = BTreeMap::new();
    for group in groups {
        if let Some(set) = keys.set.get(&format!("{SHARED}.{group}"))
            && set.value.starts_with("qjournal:")
            && !set.value.contains("${")
            && let Some(other) = owners.insert(&set.value, group).filter(|other| *other != group)
        {
            let claim = format!("{}: {other} already uses this journal", shortened(&set.name));
            return Err(Wrong::at(set.place, claim).hint(format!("end the URI with /{group}")));
        }
    }
    Ok(())
}

/// A note where two controllers call no server in common. Each may call its own of one ensemble.
pub(super) fn lists_apart(
    keys: &Resources,
    group: &str,
    ids: &[String],
) -> Option<(Place, String)> {
    let mut lists = ids.iter().filter_map(|id| keys.scoped(QUORUM, &[group, id]));
    let first = lists.next()?;
    let called = BTreeSet::from_iter(first.value.split(',').map(str::trim));
    let is_apart = |list: &str| !list.split(',').any(|server| called.contains(server.trim()));
    let other = lists.find(|other| is_apart(&other.value))?;
    let note = format!(
        "{} shares no server with {}; assuming they name one ensemble (with two ensembles, each \
         ZKFC would get a lock and make its NameNode active)",
        shortened(&other.name),
        shortened(&first.name)
    );
    Some((other.place, note))
}

/// Files without a journal pass for a client's, of whose servers nothing is checked.
pub(super) fn no_journal_was_meant(keys: &Resources) -> Result<(), Wrong> {
    // A suffix may follow.
    let is_near = |key: &str| {
        let stem = key.get(..SHARED.len()).unwrap_or(key);
        stem.len().abs_diff(SHARED.len()) <= 2 && distance(stem, SHARED) <= 2
    };
    let meant = keys.set.iter().find(|(key, set)| !set.value.is_empty() && is_near(key));
    let Some((key, set)) = meant else { return Ok(()) };
    let claim =
        format!("{}: the NameNodes ignore this key, so they have no shared edits", shortened(key));
    let hint = format!("expected {SHARED}, optionally with a suffix from dfs.nameservices");
    Err(Wrong::at(set.place, claim).hint(hint))
}

/// A file that says whose it is need not tell of the others.
pub(super) fn all_share_edits(keys: &Resources, group: &str, ids: &[String]) -> Result<(), Wrong> {
    let set = |key: &str| keys.set.get(key).filter(|set| !set.value.is_empty());
    let of_all = format!("{SHARED}.{group}");
    if [SHARED, &of_all, "dfs.ha.namenode.id"].into_iter().any(|key| set(key).is_some()) {
        return Ok(());
    }
    let own = |id: &String| set(&format!("{of_all}.{id}"));
    let lacking = ids.iter().find(|id| own(id).is_none());
    let Some((set, id)) = ids.iter().find_map(own).zip(lacking) else { return Ok(()) };
    let claim =
        format!("{}: {id} lacks this setting, so it has no shared edits", shortened(&set.name));
    Err(Wrong::at(set.place, claim)
        .hint(format!("set {of_all}, which applies to all its NameNodes")))
}

/// Who calls the one would reach the other.
pub(super) fn addresses_differ(keys: &Resources, group: &str, ids: &[String]) -> Result<(), Wrong> {
    for key in [RPC, "dfs.namenode.servicerpc-address"] {
        let mut owners = BTreeMap::new();
        for id in ids {
            let Some(set) = keys.set.get(&format!("{key}.{group}.{id}")) else { continue };
            let is_anybodys = set.value.contains("${")
                || matches!(host_and_port(&set.value), ("" | "0.0.0.0", _) | (_, Some("0")));
            let other = owners.insert(set.value.to_lowercase(), id);
            if let Some(other) = other.filter(|other| *other != id && !is_anybodys) {
                let claim = format!("{}: {other} already uses this address", shortened(&set.name));
                return Err(Wrong::at(set.place, claim).hint(format!("expected the host of {id}")));
            }
        }
    }
    Ok(())
}
