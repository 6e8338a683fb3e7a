//! Watches the node's free disk space, after `eviction/eviction_manager.go`.

use hadr_core::engine::config::Config;
use hadr_core::engine::{Ctx, Monotonic, SimDuration};

use crate::keys;
use crate::values::Threshold;

/// `evictionMonitoringPeriod`
const PERIOD: SimDuration = SimDuration::from_secs(10);

#[derive(Clone, Debug)]
pub(super) struct DiskPressure {
    thresholds: [Threshold; 2],
    transition: SimDuration,
    next_check: Monotonic,
    last_shortage: Option<Monotonic>,
}

fn is_short_of(threshold: Threshold, ctx: &Ctx<'_>) -> bool {
    match threshold {
        Threshold::Percent(percent) => {
            let is_below = |(free, capacity): (u64, u64)| {
                u128::from(free) * 100_000_000 < u128::from(capacity) * u128::from(percent.0)
            };
            percent.0 != 0 && !ctx.has_room()
                || ctx.free_space().zip(ctx.disk_capacity()).is_some_and(is_below)
        }
        Threshold::Bytes(bytes) => bytes != 0 && !ctx.has_room() || ctx.lacks_space(bytes),
    }
}

impl DiskPressure {
    pub(super) fn new(config: &Config) -> DiskPressure {
        DiskPressure {
            thresholds: [keys::NODE_FS_AVAILABLE, keys::IMAGE_FS_AVAILABLE]
                .map(|key| config.get(key)),
            transition: config.get(keys::PRESSURE_TRANSITION),
            next_check: Monotonic::default(),
            last_shortage: None,
        }
    }

    /// The node condition. It outlasts the shortage, so that pods do not return to a node whose
    /// disk hovers around the threshold.
    pub(super) const fn holds(&self) -> bool {
        self.last_shortage.is_some()
    }

    /// Checks the disk if that is due. Returns whether a pod must be evicted.
    pub(super) fn poll(&mut self, ctx: &Ctx<'_>) -> bool {
        let now = ctx.now().monotonic;
        if now < self.next_check {
            return false;
        }
        self.next_check = now + PERIOD;
        let is_short = self.thresholds.iter().any(|threshold| is_short_of(*threshold, ctx));
        self.last_shortage.take_if(|last| self.transition <= now.since(*last));
        if is_short {
            self.last_shortage = Some(now);
        }
        is_short
    }

    /// After an eviction, the next check does not wait for the period.
    pub(super) fn on_evicted(&mut self) {
        self.next_check = Monotonic::default();
    }
}
