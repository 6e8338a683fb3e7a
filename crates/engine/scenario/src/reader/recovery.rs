//! Reads the `[data]` and `[recovery]` tables into a scenario's sizes.

use std::collections::BTreeMap;

use super::fields::Fields;
use crate::model::{ProcessSpec, Topology};
use crate::recovery::{
    COLD_SITE, COPY_RATE, DELETED, DETECT_CORRUPTION, FAILOVER_CAPACITY, OBJECT_STORAGE, PROVISION,
    REBUILD_SITE, REPLACE_HOST, REPLACE_RACK, REPLICATION_RATE, RESTART_PROCESS, RESTORE_NAMENODE,
    RESTORE_RATE, STORED, WRITTEN,
};
use crate::syntax::diagnostic::{SpannedError, shortened};
use crate::syntax::tree::Node;

/// A unit's name, the stored value of a millionth of it, and the largest amount.
pub(super) type Unit = (&'static str, u64, f64);

pub(super) const TB: Unit = ("TB", 1_000_000, 1e6);
const GBIT_S: Unit = ("Gbit/s", 125, 1e6);
const PERCENT: Unit = ("per cent", 10, 100.0);

/// Returns the sizes that the two tables set.
pub(super) fn read_recovery(
    root: Fields<'_>,
    topology: &Topology,
) -> Result<BTreeMap<String, u64>, SpannedError> {
    let mut sizes = BTreeMap::new();
    for (field, size, unit, least) in [
        ("stored_tb", STORED, TB, 0.001),
        ("written_tb_per_day", WRITTEN, TB, 0.0),
        ("replication_gbit_s", REPLICATION_RATE, GBIT_S, 0.001),
        ("restore_gbit_s", RESTORE_RATE, GBIT_S, 0.001),
        ("copy_gbit_s", COPY_RATE, GBIT_S, 0.001),
        ("deleted_percent", DELETED, PERCENT, 0.0),
        ("failover_capacity_percent", FAILOVER_CAPACITY, PERCENT, 0.0),
    ] {
        let Some(data) = root.table("data") else { break };
        sizes.extend(read_amount(data, field, unit, least)?.map(|it| (size.to_string(), it)));
    }
    let Some(recovery) = root.table("recovery") else { return Ok(sizes) };
    for (field, size) in [
        ("restart_process", RESTART_PROCESS),
        ("replace_host", REPLACE_HOST),
        ("replace_rack", REPLACE_RACK),
        ("restore_namenode", RESTORE_NAMENODE),
        ("rebuild_site", REBUILD_SITE),
        ("provision", PROVISION),
        ("detect_corruption", DETECT_CORRUPTION),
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

/// Reads an amount of at least `least`, if `fields` has it, and returns its stored value.
pub(super) fn read_amount(
    fields: Fields<'_>,
    field: &str,
    (unit, scale, most): Unit,
    least: f64,
) -> Result<Option<u64>, SpannedError> {
    let Some(node) = fields.node(field) else { return Ok(None) };
    let text = node.scalar().unwrap_or_default();
    let amount = millionths(&text, least, most).ok_or_else(|| {
        SpannedError::at(node.place, format!("invalid `{field}`: \"{}\"", shortened(&text)))
            .hint(format!("give a number of {unit} from {least} to {most}, without the unit"))
    })?;
    Ok(Some(amount * scale))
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
        "true" => Ok(["namenode", "kafka-broker", "kudu-master"].into_iter().find_map(|role| {
            let mut servers = topology.processes.iter().filter(|one| one.role == role);
            let first = servers.next()?;
            let others = servers.filter(|other| other.group != first.group);
            others.map(site_of).find(|site| *site != site_of(first))
        })),
        name => match names().position(|known| known == name) {
            Some(site) => Ok(Some(site)),
            None => Err(SpannedError::unknown(node.place, "site", name, names())),
        },
    }
}
