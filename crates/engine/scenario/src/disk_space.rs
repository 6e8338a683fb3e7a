//! The capacity of each host's disk.
//!
//! `Disk` cannot gain fields, so the values are stored in [`Scenario::sizes`].

use std::collections::BTreeMap;

use hadr_core::engine::config::parse_bytes;

use crate::model::{Scenario, Topology};
use crate::reader::fields::Fields;
use crate::syntax::diagnostic::{SpannedError, shortened};
use crate::syntax::tree::Node;

/// The size of a disk, in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct DiskSpace {
    pub capacity: u64,
    /// Taken by data that is not simulated.
    pub used: u64,
}

impl Scenario {
    /// The size of a host's disk, or `None` if it is unlimited.
    pub fn disk_space(&self, host: &str) -> Option<DiskSpace> {
        let size = |field| self.sizes.get(&size_name(field, host)).copied();
        Some(DiskSpace { capacity: size("capacity")?, used: size("used")? })
    }
}

fn size_name(field: &str, host: &str) -> String {
    format!("disk.{field}/{host}")
}

/// Returns the sizes that `[disk]` and the hosts' own `disk` tables set.
pub(crate) fn read_disk_space(
    root: Fields<'_>,
    topology: &Topology,
) -> Result<BTreeMap<String, u64>, SpannedError> {
    let common = read_table(root, None)?;
    let mut declared = BTreeMap::new();
    for host in root.table("topology").map_or(&[][..], |topology| topology.items("host")) {
        let host = Fields(host);
        declared.insert(host.text("name").unwrap_or_default(), read_table(host, common)?);
    }
    let mut sizes = BTreeMap::new();
    for host in &topology.hosts {
        if let Some(space) = declared.get(host.name.as_str()).unwrap_or(&common) {
            sizes.insert(size_name("capacity", &host.name), space.capacity);
            sizes.insert(size_name("used", &host.name), space.used);
        }
    }
    Ok(sizes)
}

fn read_table(
    parent: Fields<'_>,
    inherited: Option<DiskSpace>,
) -> Result<Option<DiskSpace>, SpannedError> {
    let [capacity, used] = ["capacity", "used"].map(|name| parent.table("disk")?.node(name));
    let Some(place) = used.or(capacity).map(|node| node.place) else { return Ok(inherited) };
    let used = used.map(bytes).transpose()?;
    let capacity = match (capacity, inherited) {
        (Some(node), _) if node.text() == Some("unlimited") => return Ok(None),
        (Some(node), _) => bytes(node)?,
        (None, Some(inherited)) => inherited.capacity,
        (None, None) => {
            return Err(SpannedError::at(place, "`used` needs a `capacity`")
                .hint("for example, capacity = \"50g\""));
        }
    };
    let used = used.unwrap_or(inherited.map_or(0, |inherited| inherited.used));
    if capacity <= used {
        let message = format!("the disk has no free space: {used} of {capacity} bytes are used");
        return Err(SpannedError::at(place, message)
            .hint("raise `capacity`, or use a disk-full fault to fill the disk during the run"));
    }
    Ok(Some(DiskSpace { capacity, used }))
}

fn bytes(node: &Node) -> Result<u64, SpannedError> {
    let text = node.scalar().unwrap_or_default();
    parse_bytes(&text).map_err(|_| {
        SpannedError::at(node.place, format!("invalid size \"{}\"", shortened(&text)))
            .hint("give a whole number of bytes, optionally with k, m, g or t, such as \"50g\"")
    })
}
