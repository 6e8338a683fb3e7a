//! Places the DataNodes.

use std::collections::BTreeSet;

use hadr_import::formats::host_files::is_loopback;
use hadr_import::hadoop::{DATANODE, DATANODES_MAX, NAMENODE};
use hadr_import::importer::cluster::{Cluster, ImportedProcess, sanitize_name};
use hadr_import::inventory::hosts::HostTable;
use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError};
use hadr_text::StaticPhrase;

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
        let reason = StaticPhrase::new("the files name no NameNode", "文件没有指明 NameNode");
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
            cluster.facts.state_unmodelled(
                DATANODE,
                (&host, *place),
                StaticPhrase::new("it is Hadoop's default", "这是 Hadoop 的默认值"),
            );
        } else if seen.insert(host.clone()) {
            cluster.facts.state(&host, ImportedProcess::new(DATANODE), *place);
        }
    }
    Ok(())
}
