//! The periodic check of a NodeManager's disk: `LocalDirsHandlerService` and
//! `DirectoryCollection`. All local and log directories are on one disk.

use hadr_core::engine::config::Config;
use hadr_core::engine::{Ctx, SimDuration, Tag};

use super::DISK_CHECK;
use crate::events::{self, event};
use crate::keys;
use crate::values::Percent;

#[derive(Clone)]
pub(super) struct DiskHealth {
    /// `None` if the check is off.
    interval: Option<SimDuration>,
    used_max: Percent,
    free_bytes_min: u64,
    pub(super) is_healthy: bool,
}

impl DiskHealth {
    pub(super) fn new(config: &Config) -> DiskHealth {
        let is_enabled = config.get(keys::DISK_CHECK_ENABLED);
        DiskHealth {
            interval: is_enabled.then(|| config.get(keys::DISK_CHECK_INTERVAL)),
            used_max: config.get(keys::DISK_USED_MAX),
            free_bytes_min: config.get(keys::DISK_FREE_MIN_MB).saturating_mul(1 << 20),
            is_healthy: true,
        }
    }

    /// Checks the disk and arms the next check. Returns whether the health has changed.
    pub(super) fn check(&mut self, ctx: &mut Ctx<'_>) -> bool {
        let Some(interval) = self.interval else { return false };
        ctx.arm(interval, Tag::new(DISK_CHECK));

        let space = ctx.free_space().zip(ctx.disk_capacity());
        let is_over = space.is_some_and(|(free, all)| self.used_max.is_exceeded(all - free, all));
        let is_healthy = ctx.has_room() && !is_over && !ctx.lacks_space(self.free_bytes_min);
        let has_changed = std::mem::replace(&mut self.is_healthy, is_healthy) != is_healthy;
        if has_changed {
            let change = if is_healthy { events::NODE_HEALTHY } else { events::NODE_UNHEALTHY };
            ctx.record(event(change, &[]));
        }
        has_changed
    }
}
