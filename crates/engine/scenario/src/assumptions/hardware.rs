//! Named disks and networks. docs/reference/scenarios.md gives the source of each figure.

use hadr_core::engine::random::distributions::Latency;
use hadr_core::engine::time::SimDuration;

use crate::model::{Disk, Link};

pub(crate) const DISK_PRESETS: &[&str] = &["hdd", "ssd", "nvme"];
pub(crate) const NETWORK_PRESETS: &[&str] = &["1gbe", "10gbe", "rdma"];

pub(crate) fn disk_preset(name: &str) -> Option<Disk> {
    let (sync_micros, mebibytes_per_second) = match name {
        "hdd" => (10_000, 200),
        "ssd" => (280, 500),
        "nvme" => (25, 1_000),
        _ => return None,
    };
    let (sync_min, sync_excess_mean) = split_mean(sync_micros);
    Some(Disk { sync_min, sync_excess_mean, bandwidth_bytes_s: mebibytes_per_second << 20 })
}

/// Returns the link within a rack and the link between racks.
pub(crate) fn network_preset(name: &str) -> Option<[Link; 2]> {
    let (one_way_micros, gigabits_per_second) = match name {
        "1gbe" => ([100, 120], 1),
        "10gbe" => ([20, 24], 10),
        "rdma" => ([11, 12], 32),
        _ => return None,
    };
    Some(one_way_micros.map(split_mean).map(|(min, mean)| Link {
        latency: Latency::Excess { min, mean },
        bandwidth_bytes_s: gigabits_per_second * 125_000_000,
        bandwidth_is_named: true,
        loss_ppm: 0,
    }))
}

/// The sources give no distribution. Four fifths are taken as fixed and the rest as exponential.
const fn split_mean(micros: u64) -> (SimDuration, SimDuration) {
    (SimDuration::from_nanos(micros * 800), SimDuration::from_nanos(micros * 200))
}
