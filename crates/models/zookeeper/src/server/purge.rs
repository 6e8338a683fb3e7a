//! Deletes old snapshots and logs, at start-up and then periodically.
//!
//! Follows ZooKeeper 3.8.4 `DatadirCleanupManager` and `PurgeTxnLog`.

use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Tag;
use hadr_core::engine::time::SimDuration;

use super::files::SnapshotRecord;
use super::kind;
use crate::keys;

#[derive(Clone, Copy, Debug)]
pub(super) struct AutoPurge {
    interval: SimDuration,
    retained: usize,
}

impl AutoPurge {
    pub(super) fn read(config: &Config) -> AutoPurge {
        let retained = config.get(keys::AUTOPURGE_SNAP_RETAIN_COUNT).max(3);
        AutoPurge {
            interval: SimDuration::from_secs(3_600)
                .times(config.get(keys::AUTOPURGE_PURGE_INTERVAL)),
            retained: usize::try_from(retained).unwrap_or(usize::MAX),
        }
    }

    pub(super) fn run(&self, ctx: &mut Ctx<'_>) {
        if self.interval.is_zero() || ctx.free_space().is_none() {
            return;
        }
        ctx.arm(self.interval, Tag::new(kind::PURGE));
        let (snapshots, logs) = (ctx.files("snapshot"), ctx.files("log"));
        let valid = snapshots.iter().rev().filter(|file| {
            ctx.records::<SnapshotRecord>(**file).is_some_and(|records| !records.is_empty())
        });
        let Some(oldest) = valid.take(self.retained).map(|file| file.1).min() else { return };
        // The last log that starts before the snapshot may hold later transactions.
        let first_needed = logs.iter().rposition(|log| log.1 <= oldest).unwrap_or(0);
        for file in snapshots.iter().filter(|file| file.1 < oldest).chain(&logs[..first_needed]) {
            ctx.remove(*file);
        }
    }
}
