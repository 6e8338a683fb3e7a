//! Detects failovers: an active or leader role passing to another process, as in the "Failover to"
//! log line of Hadoop's `ZKFailoverController`.

use hadr_core::collections::OrdMap;
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::SimTime;
use hadr_core::history::{ResourceName, Role};

/// A change of active node or leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Failover {
    pub resource: ResourceName,
    /// The previous holder of the role.
    pub from: ProcessId,
    /// The new holder.
    pub to: ProcessId,
    /// When it was claimed.
    pub at: SimTime,
}

/// The last holder of every role.
#[derive(Clone, Debug, Default)]
pub(super) struct Tracker {
    holders: OrdMap<(ResourceName, Role), ProcessId>,
    failovers: Vec<Failover>,
}

impl Tracker {
    pub(super) fn on_role_claimed(&mut self, entry: &Stamped, resource: ResourceName, role: Role) {
        match role {
            Role::Active | Role::Leader => {}
            Role::Standby | Role::Follower | Role::Controller => return,
        }
        let before = self.holders.insert((resource, role), entry.by);
        if let Some(from) = before.filter(|from| *from != entry.by) {
            self.failovers.push(Failover { resource, from, to: entry.by, at: entry.at });
        }
    }

    /// Returns the time of the latest failover.
    pub(super) fn last(&self) -> Option<SimTime> {
        self.failovers.last().map(|failover| failover.at)
    }

    pub(super) fn finish(self) -> Vec<Failover> {
        self.failovers
    }
}
