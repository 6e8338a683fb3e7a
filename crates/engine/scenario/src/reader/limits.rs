//! Refuses sizes, settings and workloads that would overflow in a model or exhaust memory.

use hadr_core::engine::config::parse_bytes;
use hadr_core::engine::limits::EVENTS_PER_RUN_MAX;
use hadr_core::engine::time::SimDuration;

use super::fields::Fields;
use crate::model::{Arrival, Load, RunTiming};
use crate::redact::each_setting;
use crate::syntax::diagnostic::SpannedError;
use crate::syntax::tree::Node;

/// Each is far above the largest real cluster.
const SIZES_MAX: [(&str, u64); 10] = [
    ("namespace-inodes", 100_000_000_000),
    ("namespace-blocks", 10_000_000_000),
    ("yarn-stored-applications", 100_000),
    ("catalog-tables", 1_000_000_000),
    ("kafka-partitions", 1_000),
    ("kafka-idle-partitions", 200_000),
    ("kudu-tablet-bytes", 1_000_000_000_000_000),
    ("es-shard-bytes", 1_000_000_000_000_000),
    ("zk-commit-log", 1_000_000_000),
    ("phold-events", 3_000_000),
];
/// Settings that a model multiplies or allocates by.
const SETTINGS_MAX: [(&str, u64); 5] = [
    ("dfs.namenode.replication.work.multiplier.per.iteration", i32::MAX as u64),
    ("hadr.datanode.nodes-per-process", 100_000),
    ("hadr.namenode.image-inode-bytes", 1_000_000),
    ("datanucleus.connectionPool.maxPoolSize", 100_000),
    ("leader_failure_max_missed_heartbeat_periods", 1_000_000),
];
const BLOCK_BYTES_MAX: u64 = 1 << 40;
/// `namespace-blocks` times `dfs.blocksize`.
const STORED_BYTES_MAX: u64 = 1 << 62;
/// Requests during the warm-up and one stability window. Each takes up to 1 kB of memory.
const REQUESTS_MAX: u64 = 20_000_000;
/// Client threads of all workloads.
const THREADS_MAX: u64 = 1_000_000;

pub(super) fn check(root: Fields<'_>, loads: &[Load], run: RunTiming) -> Result<(), SpannedError> {
    for (name, limit) in SIZES_MAX {
        let Some(node) = root.node("sizes").and_then(|sizes| sizes.get(name)) else { continue };
        if node.scalar().and_then(|text| text.parse().ok()) > Some(limit) {
            let message = format!("{name} is too large: the limit is {limit}");
            return Err(SpannedError::at(node.place, message).hint("use a smaller size"));
        }
    }
    check_settings(root)?;
    let workloads = || loads.iter().zip(root.items("workload"));
    let mut threads = 0;
    for (load, node) in workloads() {
        threads += u64::from(load.clients) * u64::from(load.threads);
        if THREADS_MAX < threads {
            let message = format!("{threads} client threads: the limit is {THREADS_MAX}");
            let place = node.get("threads").unwrap_or(node).place;
            return Err(SpannedError::at(place, message).hint("lower `clients` or `threads`"));
        }
    }
    let starts = root.items("fault").iter().filter_map(|fault| Fields(fault).duration("at"));
    let last_fault = starts.max().unwrap_or_default();
    [(run.stability, REQUESTS_MAX), (last_fault, EVENTS_PER_RUN_MAX)].into_iter().try_for_each(
        |(until, limit)| check_requests(workloads(), run.warm_up + until.min(run.horizon), limit),
    )
}

fn check_settings(root: Fields<'_>) -> Result<(), SpannedError> {
    let blocks = root.node("sizes").and_then(|sizes| sizes.get("namespace-blocks")?.scalar());
    let blocks = blocks.and_then(|text| text.parse::<u64>().ok()).unwrap_or_default();
    let block_bytes = BLOCK_BYTES_MAX.min(STORED_BYTES_MAX / blocks.max(1));
    let block_limits = [("dfs.blocksize", block_bytes), ("dfs.block.size", block_bytes)];
    let mut result = Ok(());
    each_setting(&mut root.0.clone(), &[], &mut |key, node| {
        let mut limits = SETTINGS_MAX.into_iter().chain(block_limits);
        let Some((_, limit)) = limits.find(|(name, _)| *name == key) else { return };
        let text = node.scalar().unwrap_or_default();
        if parse_bytes(&text).is_ok_and(|value| limit < value)
            || text.trim().parse::<f64>().is_ok_and(|value| (limit as f64) < value)
        {
            let message = format!("{key} is too large: the limit is {limit}");
            result = Err(SpannedError::at(node.place, message).hint("use a smaller value"));
        }
    });
    result
}

/// Limits the expected number of open-loop requests within `span`.
fn check_requests<'a>(
    workloads: impl Iterator<Item = (&'a Load, &'a Node)>,
    span: SimDuration,
    limit: u64,
) -> Result<(), SpannedError> {
    let mut requests = 0;
    for (load, node) in workloads {
        let Arrival::Open { mean_gap } = load.arrival else { continue };
        requests += span.as_nanos() / mean_gap.as_nanos();
        if limit < requests {
            let seconds = span.as_millis().div_ceil(1_000);
            let message =
                format!("{requests} requests in the first {seconds} s: the limit is {limit}");
            return Err(SpannedError::at(node.get("rate").unwrap_or(node).place, message)
                .hint("lower `rate` or shorten the run"));
        }
    }
    Ok(())
}
