//! Finds the servers that stayed active throughout the term of their successor.

use std::collections::BTreeSet;

use hadr_core::engine::id::ProcessId;
use hadr_core::history::{HistoryEvent, ResourceName, Role};

#[derive(Clone, Debug, Default)]
pub(super) struct MissedDemotions {
    /// In the order of their claims.
    active: Vec<(ResourceName, ProcessId)>,
    servers: BTreeSet<ProcessId>,
}

impl MissedDemotions {
    pub(super) fn observe(&mut self, by: ProcessId, event: &HistoryEvent) {
        if let HistoryEvent::RoleClaimed { resource, role: Role::Active, .. } = *event {
            self.active.retain(|claim| *claim != (resource, by));
            self.active.push((resource, by));
        } else if let HistoryEvent::RoleLost { resource, role: Role::Active, .. } = *event
            && let Some(index) = self.active.iter().position(|claim| *claim == (resource, by))
        {
            let earlier = self.active[..index].iter().filter(|(of, _)| *of == resource);
            self.servers.extend(earlier.map(|(_, server)| *server));
            self.active.remove(index);
        }
    }

    pub(super) fn includes(&self, server: ProcessId) -> bool {
        self.servers.contains(&server)
    }
}
