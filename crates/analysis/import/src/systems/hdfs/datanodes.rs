//! Places the DataNodes.

use std::collections::BTreeSet;

use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError};

use super::NAMENODE;
use crate::formats::host_files::is_loopback;
use crate::importer::cluster::{Cluster, ImportedProcess, sanitize_name};
use crate::inventory::hosts::HostTable;
use crate::systems::hadoop::resources::Resources;

pub(crate) const DATANODE: &str = "datanode";
/// More would not fit into a scenario file.
pub(crate) const DATANODES_MAX: usize = 5_000;
/// The model is rack-aware if this key has any value.
pub(crate) const TOPOLOGY_SCRIPT: &str = "net.topology.script.file.name";

pub(crate) fn too_many(place: SourcePos) -> SpannedError {
    SpannedError::at(place, format!("more than {DATANODES_MAX} hosts")).hint(
        "list some hosts of each rack, and set hadr.datanode.nodes-per-process in the scenario",
    )
}

/// Adds a DataNode on each distinct host.
pub(crate) fn add(
    cluster: &mut Cluster,
    workers: &[(String, SourcePos)],
    table: &HostTable,
) -> Result<(), SpannedError> {
    if let Some((_, place)) = workers.get(DATANODES_MAX) {
        return Err(too_many(*place));
    }
    if let Some((_, place)) = workers.first().filter(|_| cluster.count(NAMENODE) == 0) {
        let reason = "the files name no NameNode";
        cluster.note(*place, &format!("skipping the DataNodes: {reason}"));
        for (host, place) in workers {
            cluster.facts.state_unmodelled(DATANODE, (&sanitize_name(host), *place), reason);
        }
        return Ok(());
    }
    let is_single_host = cluster.hosts_of(NAMENODE).all(|host| is_loopback(host));
    let mut seen = BTreeSet::new();
    for (name, place) in workers {
        let host = table.host(name, *place)?;
        if is_loopback(&host) && !is_single_host {
            cluster.note(*place, "skipping localhost, which Hadoop lists as a worker by default");
            cluster.facts.state_unmodelled(DATANODE, (&host, *place), "it is Hadoop's default");
        } else if seen.insert(host.clone()) {
            cluster.facts.state(&host, ImportedProcess::new(DATANODE), *place);
        }
    }
    Ok(())
}

/// Whether a class such as `TableMapping` resolves racks instead of a script.
pub(crate) fn has_mapping_class(keys: &Resources) -> bool {
    let has_table = keys.scoped("net.topology.table.file.name", &[]).is_some();
    keys.scoped("net.topology.node.switch.mapping.impl", &[]).is_some_and(|class| {
        !class.value.contains("ScriptBased")
            && (has_table || !class.value.ends_with(".TableMapping"))
    })
}
