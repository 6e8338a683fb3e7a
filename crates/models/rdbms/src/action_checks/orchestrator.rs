//! Checks Orchestrator's recoveries against the results of its polls.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::protocol::action_check::{Checked, require};

use crate::api::Status;
use crate::invariants;

/// The status of each server whose last poll succeeded in time.
#[derive(Clone, Default)]
pub(crate) struct ActionChecks(OrdMap<ProcessId, Status>);

impl ActionChecks {
    pub(crate) fn on_poll(&mut self, server: ProcessId, status: Option<&Status>) {
        match status {
            Some(status) => self.0.insert(server, status.clone()),
            None => self.0.remove(&server),
        };
    }

    fn replicas_of(&self, source: ProcessId) -> impl Iterator<Item = (&ProcessId, &Status)> {
        self.0.iter().filter(move |(_, status)| !status.writable && status.source == Some(source))
    }

    /// Orchestrator does not fence, so a primary that a replica still reaches would keep writing.
    pub(crate) fn may_declare_dead(&self, primary: ProcessId) -> Checked {
        let is_reached = self.0.contains_key(&primary)
            || self.replicas_of(primary).any(|(_, replica)| replica.hears_source);
        require(invariants::ORCHESTRATOR_CONFIRMS_DEAD_PRIMARY, !is_reached)
    }

    /// `position` gives the transactions that a replica would keep, or `None` if it may not be
    /// promoted.
    pub(crate) fn may_promote(
        &self,
        chosen: ProcessId,
        dead: ProcessId,
        position: impl Fn(ProcessId, &Status) -> Option<u64>,
    ) -> Checked {
        let own = self.0.get(&chosen).and_then(|status| position(chosen, status));
        let best = self.replicas_of(dead).filter_map(|(id, status)| position(*id, status)).max();
        require(invariants::ORCHESTRATOR_PROMOTES_LATEST_REPLICA, own.is_some() && best <= own)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PRIMARY: ProcessId = ProcessId(0);

    fn replica(hears_source: bool, received: u64) -> Status {
        Status {
            writable: false,
            stands_down: false,
            term: 1,
            source: Some(PRIMARY),
            hears_source,
            received,
            applied: received,
            diverged: false,
            standbys: Vec::new(),
            ready: Vec::new(),
        }
    }

    #[test]
    fn primary_is_alive_while_a_replica_reaches_it() {
        let mut checks = ActionChecks::default();
        for hears_source in [true, false] {
            checks.on_poll(ProcessId(1), Some(&replica(hears_source, 5)));
            assert_eq!(checks.may_declare_dead(PRIMARY).is_err(), hears_source);
        }
    }

    #[test]
    fn rejects_a_replica_that_is_behind_a_reachable_one() {
        let mut checks = ActionChecks::default();
        checks.on_poll(ProcessId(1), Some(&replica(false, 4)));
        for other in [Some(replica(false, 5)), None] {
            checks.on_poll(ProcessId(2), other.as_ref());
            let checked = checks.may_promote(ProcessId(1), PRIMARY, |_, it| Some(it.received));
            assert_eq!(checked.is_err(), other.is_some());
        }
    }
}
