//! Service: a nameservice as a DataNode sees it, and whose orders it carries out.
//!
//! Here: the claims of its NameNodes, and what all of them are to be told.
//! Never here: calls (`actor`).
//! Modelled on: Hadoop `BPOfferService` (3.4.1).

use super::actor::Actor;
use super::options::ServedNameservice;
use crate::clients::hadoop_ipc::CallPolicy;
use crate::mutation;
use crate::systems::hdfs::api::datanode_protocol::{Event, Recovered};

/// A nameservice.
#[derive(Clone, Debug)]
pub(super) struct Service {
    /// One for each NameNode.
    pub(super) actors: Vec<Actor>,
    /// `bpServiceToActive`
    active: Option<usize>,
    /// `lastActiveClaimTxId`; none yet: -1.
    last_claim: Option<u64>,
}

impl Service {
    pub(super) fn new(of: &ServedNameservice, policy: CallPolicy) -> Service {
        let actors = of.namenodes.iter().map(|namenode| Actor::new(*namenode, policy));
        Service { actors: actors.collect(), active: None, last_claim: None }
    }

    /// A block has come or gone.
    pub(super) fn tell(&mut self, event: Event) {
        self.actors.iter_mut().for_each(|actor| actor.tell(event));
    }

    /// `triggerBlockReport`: the active NameNode is told again all that there is.
    pub(super) fn report_now(&mut self) {
        if let Some(active) = self.active {
            self.actors[active].report_now();
        }
    }

    /// The active NameNode hears that a block is the same everywhere.
    pub(super) fn recovered(&mut self, recovered: Recovered) {
        if let Some(active) = self.active {
            self.actors[active].recovered.push(recovered);
        }
    }

    /// `updateActorStatesFromHeartbeat`: whoever claims to be active with the newest transaction is
    /// obeyed. True: that is somebody else from now on.
    pub(super) fn hears(&mut self, actor: usize, (claims, txid): (bool, u64)) -> bool {
        let was = self.active;
        if claims
            && was != Some(actor)
            && self
                .last_claim
                .is_none_or(|last| mutation!("datanodes/trust-latest-active", last < txid, true))
        {
            self.active = Some(actor);
        } else if !claims && was == Some(actor) {
            self.active = None;
        }
        if self.active == Some(actor) {
            self.last_claim = Some(txid);
        }
        self.active.is_some() && self.active != was
    }

    pub(super) fn obeys(&self, actor: usize) -> bool {
        self.active == Some(actor)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::clients::hadoop_ipc_keys::HADOOP_3_4;
    use crate::engine::config::Config;
    use crate::engine::id::ProcessId;

    #[test]
    fn of_two_that_claim_to_be_active_the_newer_one_is_obeyed() {
        let of = ServedNameservice { namenodes: vec![ProcessId(1), ProcessId(2)], base: [].into() };
        let mut service = Service::new(&of, CallPolicy::generic(&Config::stock(HADOOP_3_4)));
        assert!(service.hears(0, (true, 100)) && !service.hears(1, (false, 90)));
        assert!(service.hears(1, (true, 120)), "it has taken over");
        assert!(!service.hears(0, (true, 110)) && service.obeys(1), "the old one lags");
        assert!(!service.hears(1, (false, 130)) && !service.obeys(1));
        assert!(!service.hears(0, (true, 110)), "no older claim is believed later");
        assert!(service.hears(0, (true, 131)));
    }
}
