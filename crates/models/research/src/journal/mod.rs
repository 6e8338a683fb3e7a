//! What the PBFT journal and the cache journal share.

pub(crate) mod client;
pub(crate) mod edit_log;
pub(crate) mod links;
pub(crate) mod wal;

use hadr_core::engine::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::history::{HistoryEvent, ResourceName, Role, Term};
use hadr_core::model::{Build, Placed, Population};
pub(crate) use hadr_etcd::system::record;

/// The processes of `role` that serve the group of `placed`, in placement order.
pub(crate) fn members(role: &str, placed: &Placed, population: &Population) -> Vec<ProcessId> {
    population.serving(role, placed.group.as_deref()).iter().map(|it| it.process).collect()
}

/// Records whether a server leads or follows its group.
#[derive(Clone)]
pub(crate) struct RoleRecorder {
    pub(crate) resource: ResourceName,
    held: Option<(Role, Term)>,
}

impl RoleRecorder {
    pub(crate) fn new(system: &str, placed: &Placed, build: &mut Build<'_>) -> RoleRecorder {
        let name = placed.group.as_ref().map_or(system.into(), |it| format!("{system} of {it}"));
        RoleRecorder { resource: build.resource(&name), held: None }
    }

    pub(crate) fn set(&mut self, leads: bool, term: u64, ctx: &mut Ctx<'_>) {
        let role = if leads { Role::Leader } else { Role::Follower };
        if !leads && self.held.is_some_and(|(held, _)| held == role) {
            return;
        }
        let (resource, term) = (self.resource, Term(term));
        if let Some((role, term)) = self.held.replace((role, term)) {
            ctx.record(HistoryEvent::RoleLost { resource, role, term });
        }
        ctx.record(HistoryEvent::RoleClaimed { resource, role, term });
    }
}

/// A size for the engine, which counts bytes in 32 bits.
pub(crate) fn saturated(bytes: u64) -> u32 {
    u32::try_from(bytes).unwrap_or(u32::MAX)
}
