//! Events and operator commands of hosts and RPC servers, which belong to no one system.

use super::{CommandSpec, EventSpec, Population};
use crate::engine::UNKNOWN_HOST;
use crate::engine::config::parse_bytes;
use crate::engine::storage::capacity::{NEARLY_FULL, NO_SPACE};
use crate::engine::world::World;
use crate::rpc::hadoop_ipc::limits::{QUEUE_FULL, TOO_MANY_CONNECTIONS};

pub(super) const EVENTS: &[EventSpec] = &[
    EventSpec { name: NEARLY_FULL, phrase: "disk is {0} % full (capacity {1b})", headline: true },
    EventSpec {
        name: NO_SPACE,
        phrase: "could not write: no space left on device ({0b} of {1b} used)",
        headline: true,
    },
    EventSpec {
        name: UNKNOWN_HOST,
        phrase: "could not resolve the host name of {0p}",
        headline: true,
    },
    EventSpec {
        name: QUEUE_FULL,
        phrase: "refused a call: the call queue is full ({0} calls)",
        headline: true,
    },
    EventSpec {
        name: TOO_MANY_CONNECTIONS,
        phrase: "refused a connection: {0} are open (ipc.server.max.connections)",
        headline: true,
    },
];

pub(super) const COMMANDS: &[CommandSpec] = &[CommandSpec {
    name: "disk-resize",
    meaning: "change the capacity of the target's disks; argument: a size such as 100g",
    aimed: true,
    tried: ("", &[]),
    give: resize_disks,
}];

fn resize_disks(
    world: &mut World,
    targets: &Population,
    arguments: &[String],
) -> Result<bool, String> {
    let [size] = arguments else { return Err("expected one size, such as 100g".to_owned()) };
    let bytes = parse_bytes(size)?;
    let mut any = false;
    for placed in targets.all() {
        any |= world.resize_disk(placed.process, bytes);
    }
    any.then_some(true).ok_or_else(|| "no disk has a capacity; set disk.capacity".to_owned())
}

/// Formats a size with one decimal, in the largest binary unit that it fills.
pub(super) fn readable_bytes(bytes: u64) -> String {
    let units = [(40, "TiB"), (30, "GiB"), (20, "MiB"), (10, "KiB")];
    let Some((bits, unit)) = units.into_iter().find(|(bits, _)| bytes >> bits != 0) else {
        return format!("{bytes} bytes");
    };
    let tenths = (u128::from(bytes) * 10) >> bits;
    format!("{}.{} {unit}", tenths / 10, tenths % 10)
}
