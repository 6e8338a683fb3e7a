//! Reads the `[data]` and `[recovery]` tables into a scenario's sizes.

use std::collections::BTreeMap;

use super::fields::Fields;
use crate::model::{ProcessSpec, Topology};
use crate::recovery::{
    COLD_SITE, COPY_RATE, DELETED, FAILOVER_CAPACITY, OBJECT_STORAGE, PROVISION, REBUILD_SITE,
    REPLACE_HOST, REPLACE_RACK, REPLICATION_RATE, RESTART_PROCESS, RESTORE_NAMENODE, RESTORE_RATE,
    STORED, WRITTEN,
};
use crate::syntax::diagnostic::{SpannedError, shortened};
use crate::syntax::tree::Node;

/// A unit's name, the stored value of a millionth of it, and the largest amount.
type Unit = (&'static str, u64, f64);

const TB: Unit = ("TB", 1_000_000, 1e6);
const GBIT_S: Unit = ("Gbit/s", 125, 1e6);
const PERCENT: Unit = ("per cent", 10, 100.0);

/// Returns the sizes that the two tables set.
pub(super) fn read_recovery(
    root: Fields<'_>,
    topology: &Topology,
) -> Result<BTreeMap<String, u64>, SpannedError> {
    let mut sizes = BTreeMap::new();
    for (field, size, (unit, scale, most), least) in [
        ("stored_tb", STORED, TB, 0.001),
        ("written_tb_per_day", WRITTEN, TB, 0.0),
        ("replication_gbit_s", REPLICATION_RATE, GBIT_S, 0.001),
        ("restore_gbit_s", RESTORE_RATE, GBIT_S, 0.001),
        ("copy_gbit_s", COPY_RATE, GBIT_S, 0.001),
        ("deleted_percent", DELETED, PERCENT, 0.0),
        ("failover_capacity_percent", FAILOVER_CAPACITY, PERCENT, 0.0),
    ] {
        let Some(node) = root.table("data").and_then(|data| data.node(field)) else { continue };
        let text = node.scalar().unwrap_or_default();
        let amount = millionths(&text, least, most).ok_or_else(|| {
            SpannedError::at(node.place, format!("invalid `{field}`: \"{}\"", shortened(&text)))
                .hint(format!("give a number of {unit} from {least} to {most}, without the unit"))
        })?;
        sizes.insert(size.to_string(), amount * scale);
    }
    let Some(recovery) = root.table("recovery") else { return Ok(sizes) };
    for (field, size) in [
        ("restart_process", RESTART_PROCESS),
        ("replace_host", REPLACE_HOST),
        ("replace_rack", REPLACE_RACK),
        ("restore_namenode", RESTORE_NAMENODE),
        ("rebuild_site", REBUILD_SITE),
        ("provision", PROVISION),
    ] {
        sizes.extend(recovery.duration(field).map(|time| (size.to_string(), time.as_nanos())));
    }
    if let Some(node) = recovery.node("cold_standby") {
        sizes.extend(cold_site(node, topology)?.map(|site| (COLD_SITE.to_string(), site as u64)));
    }
    if let Some(storage) = recovery.text("backup_storage") {
        sizes.insert(OBJECT_STORAGE.to_string(), u64::from(storage == "object"));
    }
    Ok(sizes)
}

/// Parses a number from `least` to `most`, rounded to six decimals.
fn millionths(text: &str, least: f64, most: f64) -> Option<u64> {
    let number: f64 = text.parse().ok().filter(|number| (least..=most).contains(number))?;
    format!("{number:.6}").replace('.', "").parse().ok()
}

/// `true` selects the site of the second cluster, so that a file can include a design and rename
/// its sites.
fn cold_site(node: &Node, topology: &Topology) -> Result<Option<usize>, SpannedError> {
    let site_of = |process: &ProcessSpec| topology.racks[topology.hosts[process.host].rack].site;
    let names = || topology.sites.iter().map(|site| site.name.as_str());
    match node.scalar().unwrap_or_default().as_str() {
        "false" | "none" => Ok(None),
        "true" => {
            let mut namenodes = topology.processes.iter().filter(|one| one.role == "namenode");
            let Some(first) = namenodes.next() else { return Ok(None) };
            let others = namenodes.filter(|other| other.group != first.group);
            Ok(others.map(site_of).find(|site| *site != site_of(first)))
        }
        name => match names().position(|known| known == name) {
            Some(site) => Ok(Some(site)),
            None => Err(SpannedError::unknown(node.place, "site", name, names())),
        },
    }
}
