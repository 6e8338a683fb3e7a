//! The leader's broadcast phase: proposals, acknowledgements and commits.
//!
//! Follows ZooKeeper 3.8.4 `Leader` (`propose`, `processAck`, `tryToCommit`),
//! `ProposalRequestProcessor` and `AckRequestProcessor`.

use hadr_core::collections::OrdSet;
use hadr_core::mutation;

use super::syncing::queue_packet;
use super::{Leader, Phase, Proposal};
use crate::invariants;
use crate::protocol::zab::core::{Core, Turn};
use crate::protocol::zab::interface::{Logged, Machine, StepDownReason, ToLearner};
use crate::protocol::zab::reconfig::proposed_config;
use crate::protocol::zab::rules::CommitCase;
use crate::protocol::zab::types::{Sid, Zxid};

impl<M: Machine> Leader<M> {
    /// `propose`: assigns the next zxid, sends the proposal to every forwarding learner, then logs
    /// it locally.
    pub fn propose(
        &mut self,
        txn: M::Txn,
        core: &mut Core<M>,
        turn: &mut Turn<'_, M>,
    ) -> Result<(), StepDownReason> {
        assert_eq!(self.phase, Phase::Broadcast, "only a running server prepares requests");
        let Some(zxid) = (core.rules.leading.next)(self.last_proposed) else {
            return Err(StepDownReason("zxid lower 32 bits have rolled over, forcing re-election"));
        };
        self.last_proposed = zxid;
        let logged = Logged { zxid, txn };
        if let Some(config) = proposed_config::<M>(&logged) {
            core.set_last_seen(config, turn);
        }
        let acks = OrdSet::new();
        self.outstanding.insert(zxid, Proposal { txn: logged.txn.clone(), acks });
        for (link, handler) in &mut self.handlers {
            if handler.state.forwarding() {
                handler.sync_limit.written(zxid, turn.now);
                let packet = ToLearner::Proposal(logged.clone());
                queue_packet(&mut self.syncing, (*link, packet), turn);
            }
        }
        core.log.submit(logged);
        core.kick_log(turn);
        Ok(())
    }

    /// Queues the leader's own acknowledgements for a batch that has become durable.
    pub fn log_flushed(&mut self, core: &mut Core<M>, turn: &mut Turn<'_, M>) {
        self.flushed.extend(core.log_flushed(turn));
    }

    /// `AckRequestProcessor`: acknowledges one durable transaction. Returns false if none is
    /// waiting.
    pub fn acknowledge_next(&mut self, core: &mut Core<M>, turn: &mut Turn<'_, M>) -> bool {
        let next = self.flushed.pop_front();
        if let Some(zxid) = next {
            self.process_ack(core.settings.me, zxid, core, turn);
        }
        next.is_some()
    }

    /// `overrideQuorumDecision` and `revalidateOutstandingProp`: commits outstanding proposals
    /// without the follower if the oracle allows it. A follower that is late but still connected
    /// makes the leader step down regardless.
    pub(super) fn override_quorum_decision(
        &mut self,
        core: &mut Core<M>,
        turn: &mut Turn<'_, M>,
    ) -> bool {
        let Some(oracle) = &mut core.oracle else { return false };
        oracle.update_need(self.handlers.values().any(|handler| handler.state.forwarding()));
        let granted = oracle.grants_quorum();
        if granted {
            for zxid in Vec::from_iter(self.outstanding.keys().copied()) {
                self.try_to_commit(zxid, core, turn);
            }
        }
        granted
    }

    /// `processAck`.
    pub(super) fn process_ack(
        &mut self,
        sid: Sid,
        zxid: Zxid,
        core: &mut Core<M>,
        turn: &mut Turn<'_, M>,
    ) {
        if zxid.counter() == 0 || zxid <= self.last_committed {
            return;
        }
        if core.designated.is_some() {
            return; // `allowedToCommit` is false: the followers leave, then the leader
        }
        let Some(proposal) = self.outstanding.get_mut(&zxid) else { return };
        proposal.acks.insert(sid);
        self.try_to_commit(zxid, core, turn);
    }

    /// `tryToCommit`. The proposal must be outstanding.
    fn try_to_commit(&mut self, zxid: Zxid, core: &mut Core<M>, turn: &mut Turn<'_, M>) {
        let previous_outstanding = self.outstanding.contains_key(&Zxid(zxid.0 - 1));
        let (acks, voters) = self.votes_for(zxid, core);
        let case = CommitCase { previous_outstanding, acks, voters };
        if mutation!("zab/commit-on-first-ack", !(core.rules.leading.may_commit)(&case), false) {
            return;
        }
        let first = self.outstanding.first_key_value().map(|(zxid, _)| *zxid);
        turn.out.invariant(invariants::ZAB_COMMIT_IN_ORDER, first == Some(zxid));
        let proposal = self.outstanding.remove(&zxid).expect("the proposal is outstanding");
        self.last_committed = zxid;
        let logged = Logged { zxid, txn: proposal.txn };
        let designated = proposed_config::<M>(&logged)
            .map(|config| self.activate_config(config, &proposal.acks, core, turn));
        for (link, handler) in &self.handlers {
            if handler.state.forwarding() {
                let packet = match designated {
                    Some(designated) => ToLearner::CommitAndActivate { zxid, designated },
                    None => ToLearner::Commit { zxid },
                };
                queue_packet(&mut self.syncing, (*link, packet), turn);
            }
        }
        core.commit(logged, turn);
    }
}
