//! Reads the `[[backup]]` tables.

use super::fields::Fields;
use super::recovery::{TB, read_amount};
use crate::backup::{BackupPolicy, SYSTEMS};
use crate::model::Topology;
use crate::syntax::diagnostic::SpannedError;

/// The value of `site` for storage in a region in which the design has no site.
const OFF_SITE: &str = "off-site";
const BACKUPS_MAX: usize = 1_000;

pub(super) fn read_backups(
    root: Fields<'_>,
    topology: &Topology,
) -> Result<Vec<BackupPolicy>, SpannedError> {
    let nodes = root.items("backup");
    if let Some(node) = nodes.get(BACKUPS_MAX) {
        let message = format!("a design may have at most {BACKUPS_MAX} backups");
        return Err(SpannedError::at(node.place, message).hint("combine those with one schedule"));
    }

    nodes.iter().map(|node| read_backup(Fields(node), topology)).collect()
}

fn read_backup(fields: Fields<'_>, topology: &Topology) -> Result<BackupPolicy, SpannedError> {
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
        systems: read_systems(fields, topology)?,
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
) -> Result<Vec<&'static str>, SpannedError> {
    let nodes = fields.items("systems");
    if let Some(list) = fields.node("systems").filter(|_| nodes.is_empty()) {
        return Err(SpannedError::at(list.place, "`systems` is empty")
            .hint("omit it to back up every system"));
    }

    let mut systems = Vec::new();
    for node in nodes {
        let found = SYSTEMS.into_iter().find(|(system, _)| node.text() == Some(system));
        let (system, roles) = found.expect("the shape lists the systems");
        if topology.processes.iter().all(|process| !roles.contains(&&*process.role)) {
            let message = format!("cannot back up {system}: the topology has no {}", roles[0]);
            return Err(SpannedError::at(node.place, message).hint("remove it from `systems`"));
        }
        systems.push(system);
    }
    // The order and repeats of the user's list must not affect a result.
    let known = SYSTEMS.into_iter().map(|(system, _)| system);
    Ok(known.filter(|system| systems.contains(system)).collect())
}
