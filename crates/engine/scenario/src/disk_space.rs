//! The capacity of each host's disk.

use std::collections::BTreeMap;

use hadr_core::engine::config::parse_bytes;

use crate::model::Topology;
use crate::reader::fields::Fields;
use crate::syntax::diagnostic::{SpannedError, shortened};
use crate::syntax::tree::Node;

/// The size of a disk, in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DiskSpace {
    pub capacity: u64,
    /// Taken by data that is not simulated.
    pub used: u64,
}

/// Gives each host the size that `[disk]` or its own `disk` table sets.
pub(crate) fn read_disk_space(
    root: Fields<'_>,
    topology: &mut Topology,
) -> Result<(), SpannedError> {
    let common = read_table(root, None)?;
    let mut declared = BTreeMap::new();
    for host in root.table("topology").map_or(&[][..], |topology| topology.items("host")) {
        let host = Fields(host);
        declared.insert(host.text("name").unwrap_or_default(), read_table(host, common)?);
    }
    for host in &mut topology.hosts {
        host.disk_space = *declared.get(host.name.as_str()).unwrap_or(&common);
    }
    Ok(())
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
