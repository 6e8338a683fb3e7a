//! Tracks the current role holders and most recent log writers from the history, for resolving
//! selectors.

use hadr_core::engine::id::ProcessId;
use hadr_core::history::{HistoryEvent, ResourceName, Role, Term};

/// One open claim.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Claim {
    pub(super) process: ProcessId,
    pub(super) resource: ResourceName,
    pub(super) role: Role,
    pub(super) term: Term,
}

/// The open claims, oldest first.
#[derive(Clone, Debug, Default)]
pub(super) struct Claims {
    open: Vec<Claim>,
    /// Processes that have stored an entry, most recent last.
    stored: Vec<ProcessId>,
}

impl Claims {
    #[inline]
    pub(super) fn on_stored(&mut self, by: ProcessId) {
        // Move `by` to the end, shifting later elements forward.
        let mut moving = by;
        for slot in self.stored.iter_mut().rev() {
            moving = std::mem::replace(slot, moving);
            if moving == by {
                return;
            }
        }
        self.stored.insert(0, moving);
    }

    pub(super) fn observe(&mut self, by: ProcessId, event: &HistoryEvent) {
        if let HistoryEvent::RoleClaimed { resource, role, term } = *event {
            self.drop_claim(by, resource, role);
            self.open.push(Claim { process: by, resource, role, term });
        } else if let HistoryEvent::RoleLost { resource, role, .. } = *event {
            self.drop_claim(by, resource, role);
        }
    }

    fn drop_claim(&mut self, by: ProcessId, resource: ResourceName, role: Role) {
        self.open
            .retain(|claim| (claim.process, claim.resource, claim.role) != (by, resource, role));
    }

    /// Claims of one process.
    pub(super) fn of(&self, process: ProcessId) -> Vec<Claim> {
        self.open.iter().filter(|claim| claim.process == process).copied().collect()
    }

    /// Returns the processes that have stored a log entry, most recent last.
    pub(super) fn stored(&self) -> &[ProcessId] {
        &self.stored
    }

    /// Holders of a role, oldest claim first.
    pub(super) fn holders(&self, role: Role) -> Vec<ProcessId> {
        let mut holders = Vec::new();
        for claim in self.open.iter().filter(|claim| claim.role == role) {
            holders.retain(|holder| *holder != claim.process);
            holders.push(claim.process);
        }
        holders
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn orders_claims_by_recency() {
        let (a, b) = (ProcessId(1), ProcessId(2));
        let (resource, role, term) = (ResourceName(0), Role::Active, Term(1));
        let claimed = HistoryEvent::RoleClaimed { resource, role, term };
        let mut claims = Claims::default();
        claims.observe(a, &claimed);
        claims.observe(b, &claimed);
        claims.observe(a, &claimed);
        assert_eq!(claims.holders(role), [b, a]);
        claims.observe(b, &HistoryEvent::RoleLost { resource, role, term });
        assert_eq!((claims.holders(role), claims.of(b).len()), (vec![a], 0));
    }

    #[test]
    fn orders_storers_by_recency() {
        let mut claims = Claims::default();
        [1, 2, 3, 3, 1, 4, 3].into_iter().for_each(|by| claims.on_stored(ProcessId(by)));
        assert_eq!(claims.stored(), [2, 1, 4, 3].map(ProcessId));
    }
}
