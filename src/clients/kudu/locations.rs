//! Locations: what a client remembers of a tablet, and whom it takes for its leader.
//!
//! Here: the choice, and what changes it.
//! Never here: calls.
//! Modelled on: Kudu `client/meta_cache.cc`: `RemoteTablet`, `MetaCacheServerPicker::PickLeader`.

use crate::engine::id::ProcessId;
use crate::mutation;

#[derive(Clone, Copy, Debug)]
struct Replica {
    server: ProcessId,
    leads: bool,
    has_failed: bool,
}

/// A tablet as a client knows it.
#[derive(Clone, Debug, Default)]
pub(super) struct Locations {
    replicas: Vec<Replica>,
}

impl Locations {
    /// As a master says.
    pub(super) fn of(replicas: &[(ProcessId, bool)]) -> Locations {
        let replica = |(server, leads): &(ProcessId, bool)| Replica {
            server: *server,
            leads: *leads,
            has_failed: false,
        };
        Locations { replicas: replicas.iter().map(replica).collect() }
    }

    /// `HasLeader`: only then does an operation begin without a master.
    pub(super) fn has_leader(&self) -> bool {
        self.replicas.iter().any(|replica| replica.leads && !replica.has_failed)
    }

    /// Its leader, or who might be: nobody who has failed or has said no. None: ask a master.
    pub(super) fn pick(&mut self, said_no: &[ProcessId]) -> Option<ProcessId> {
        let may = |replica: &&Replica| {
            !replica.has_failed
                && mutation!("kudu/retry-non-leader", !said_no.contains(&replica.server), true)
        };
        let known = self.replicas.iter().filter(may).find(|replica| replica.leads);
        let picked = known.or_else(|| self.replicas.iter().find(may))?.server;
        for replica in &mut self.replicas {
            replica.leads = replica.server == picked;
        }
        Some(picked)
    }

    /// It cannot be reached.
    pub(super) fn failed(&mut self, server: ProcessId) {
        let mut replicas = self.replicas.iter_mut();
        if let Some(replica) = replicas.find(|replica| replica.server == server) {
            replica.has_failed = true;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_leader_is_asked_then_each_other_one_then_a_master() {
        let [one, two, three] = [ProcessId(1), ProcessId(2), ProcessId(3)];
        let mut tablet = Locations::of(&[(one, false), (two, true), (three, false)]);
        assert_eq!(tablet.pick(&[]), Some(two));
        tablet.failed(two);
        assert!(!tablet.has_leader());
        assert_eq!(tablet.pick(&[]), Some(one));
        assert_eq!(tablet.pick(&[one]), Some(three));
        assert_eq!(tablet.pick(&[]), Some(three)); // it is taken for the leader from then on
        assert_eq!(tablet.pick(&[one, three]), None);
    }
}
