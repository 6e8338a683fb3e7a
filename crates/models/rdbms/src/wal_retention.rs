//! How much of PostgreSQL's WAL stays on a disk with a capacity.
//!
//! Follows PostgreSQL 17 `KeepLogSeg`, with the replication slot that Patroni 4 keeps for each
//! member. Only the space is freed: a standby can still read removed WAL.

use hadr_core::collections::OrdMap;
use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::time::{Monotonic, SimDuration};

use crate::binlog::{bytes_after, shrink_log};
use crate::postgres_keys as keys;
use crate::protocol::standbys::Standby;

#[derive(Clone, Debug)]
pub(super) struct WalRetention {
    max_bytes: u64,
    slot_max_bytes: u64,
    slot_ttl: SimDuration,
    slots: OrdMap<Standby, Slot>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Slot {
    flushed: u64,
    /// The first checkpoint after the standby's last report.
    silent_since: Option<Monotonic>,
}

impl WalRetention {
    pub(super) fn new(config: &Config, others: impl Iterator<Item = Standby>) -> WalRetention {
        WalRetention {
            max_bytes: config.get(keys::MAX_WAL_SIZE),
            slot_max_bytes: config.get(keys::MAX_SLOT_WAL_KEEP_SIZE),
            slot_ttl: config.get(keys::patroni::MEMBER_SLOTS_TTL),
            slots: others.map(|standby| (standby, Slot::default())).collect(),
        }
    }

    pub(super) fn on_standby_flushed(&mut self, standby: Standby, flushed: u64) {
        self.slots.insert(standby, Slot { flushed, silent_since: None });
    }

    /// Removes old WAL. Only a primary has slots.
    pub(super) fn checkpoint(&mut self, is_primary: bool, ctx: &mut Ctx<'_>) {
        if ctx.free_space().is_none() {
            return;
        }
        let mut needed = 0;
        if is_primary {
            let (now, ttl) = (ctx.now().monotonic, self.slot_ttl);
            self.slots.retain(|_, slot| now.since(*slot.silent_since.get_or_insert(now)) <= ttl);
            let oldest = self.slots.values().map(|slot| slot.flushed).min();
            needed = oldest.map_or(0, |position| bytes_after(position, ctx));
        }
        shrink_log(needed.min(self.slot_max_bytes).max(self.max_bytes), ctx);
    }
}
