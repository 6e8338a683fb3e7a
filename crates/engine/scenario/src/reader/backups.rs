//! Reads the `[[backup]]` tables.

use hadr_core::model::FactTables;

use super::fields::Fields;
use super::recovery::{TB, read_amount};
use crate::backup::{BackupPolicy, BackupSystem};
use crate::model::Topology;
use crate::syntax::diagnostic::SpannedError;

/// The value of `site` for storage in a region in which the design has no site.
const OFF_SITE: &str = "off-site";
const BACKUPS_MAX: usize = 1_000;

pub(super) fn read_backups(
    root: Fields<'_>,
    topology: &Topology,
    facts: &FactTables,
) -> Result<Vec<BackupPolicy>, SpannedError> {
    let nodes = root.items("backup");
    if let Some(node) = nodes.get(BACKUPS_MAX) {
        let message = format!("a design may have at most {BACKUPS_MAX} backups");
        return Err(SpannedError::at(node.place, message).hint("combine those with one schedule"));
    }

    nodes.iter().map(|node| read_backup(Fields(node), topology, facts)).collect()
}

fn read_backup(
    fields: Fields<'_>,
    topology: &Topology,
    facts: &FactTables,
) -> Result<BackupPolicy, SpannedError> {
    let place = |name| fields.node(name).unwrap_or(fields.0).place;
    let [interval, retention] =
        ["interval", "retention"].map(|name| fields.duration(name).unwrap_or_default());
    if interval.is_zero() {
        return Err(SpannedError::at(place("interval"), "`interval` must be greater than zero")
            .hint("for example, interval = \"24h\"; continuous copies are replication roles"));
    }
    if retention < interval {
        let message = "`retention` is shorter than `interval`, so at times no backup would exist";
        return Err(SpannedError::at(place("retention"), message)
            .hint("raise `retention` to at least `interval`"));
    }

    let name = fields.text("site").unwrap_or_default();
    let names = || topology.sites.iter().map(|site| site.name.as_str());
    let site = names().position(|known| known == name);
    if site.is_none() && name != OFF_SITE {
        return Err(SpannedError::unknown(place("site"), "site", name, names().chain([OFF_SITE])));
    }

    Ok(BackupPolicy {
        systems: read_systems(fields, topology, facts)?,
        site,
        interval,
        retention,
        is_immutable: fields.flag("immutable"),
        stored_bytes: read_amount(fields, "stored_tb", TB, 0.001)?,
        written_bytes_per_day: read_amount(fields, "written_tb_per_day", TB, 0.0)?,
    })
}

fn read_systems(
    fields: Fields<'_>,
    topology: &Topology,
    facts: &FactTables,
) -> Result<Vec<&'static str>, SpannedError> {
    let nodes = fields.items("systems");
    if let Some(list) = fields.node("systems").filter(|_| nodes.is_empty()) {
        return Err(SpannedError::at(list.place, "`systems` is empty")
            .hint("omit it to back up every system"));
    }

    let known = facts.rows::<BackupSystem>();
    for node in nodes {
        let found = known.iter().find(|system| node.text() == Some(system.name));
        let system = found.expect("the shape admits only these systems");
        if system.first_server(topology).is_none() {
            let BackupSystem { name, roles } = system;
            let message = format!("cannot back up {name}: the topology has no {}", roles[0]);
            return Err(SpannedError::at(node.place, message).hint("remove it from `systems`"));
        }
    }

    // The order and repeats of the user's list must not affect a result.
    let is_listed = |name: &&str| nodes.iter().any(|node| node.text() == Some(name));
    Ok(known.iter().map(|system| system.name).filter(is_listed).collect())
}
