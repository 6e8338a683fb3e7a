//! The rows of the Master's local region. A procedure takes a step only once its row is synced, so
//! a fenced Master does nothing that its successor does not know of.

use hadr_core::engine::Ctx;

use crate::daemon::Services;
use crate::names::{MASTER_STORE, RegionId, ServerName};
use crate::storage::Mutation;

const KIND_SHIFT: u32 = 60;

#[derive(Clone, Copy)]
pub(super) enum Row {
    /// Counts the active Masters.
    Term,
    /// The state of a region's `TransitRegionStateProcedure`.
    Region(RegionId),
    /// The step of a `ServerCrashProcedure`.
    Crash(ServerName),
    /// A region that a crash procedure found on its server.
    CrashedRegion(ServerName, RegionId),
    /// A `CreateNamespaceProcedure`.
    Namespace(u64),
}

impl Row {
    fn key(self) -> u64 {
        let (kind, id) = match self {
            Row::Term => (0, 0),
            Row::Region(region) => (1, region.into()),
            Row::Crash(server) => (2, server.0),
            Row::CrashedRegion(server, region) => {
                (3, u64::from(region) << ServerName::BITS | server.0)
            }
            Row::Namespace(name) => (4, name),
        };
        kind << KIND_SHIFT | id
    }

    /// The synced value.
    pub(super) fn get(self, io: &Services) -> Option<u64> {
        io.storage.regions[&MASTER_STORE].rows.get(&self.key()).copied()
    }

    /// The IDs and values of the synced rows of this kind, from this one on.
    pub(super) fn scan(self, io: &Services) -> impl Iterator<Item = (u64, u64)> {
        let rows = io.storage.regions[&MASTER_STORE].rows.range(self.key()..);
        rows.take_while(move |(key, _)| **key >> KIND_SHIFT == self.key() >> KIND_SHIFT)
            .map(|(key, value)| (key % (1 << KIND_SHIFT), *value))
    }

    pub(super) fn put(self, value: u64, io: &mut Services, ctx: &mut Ctx<'_>) {
        io.storage.append(MASTER_STORE, Mutation::Put { row: self.key(), value }, ctx);
    }

    pub(super) fn delete(self, io: &mut Services, ctx: &mut Ctx<'_>) {
        io.storage.append(MASTER_STORE, Mutation::Delete { row: self.key() }, ctx);
    }
}
