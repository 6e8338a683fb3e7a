//! Reconfig: a reign under two configurations, and its end when the leader is removed.
//!
//! Here: whose acknowledgements a proposal needs, the activation, the designated leader.
//! Never here: whether a change is allowed (`protocols::zookeeper::reconfig`).
//! Modelled on: 3.8.4 `Leader#propose`, `#tryToCommit`, `#getDesignatedLeader`, `#startZkServer`,
//! `#isQuorumSynced`.

use super::Leader;
use crate::collections::OrdSet;
use crate::mutation;
use crate::protocols::zab::core::{Core, Turn};
use crate::protocols::zab::interface::Machine;
use crate::protocols::zab::types::{Sid, Zxid};
use crate::protocols::zab::verifier::{QuorumVerifier, Voters};

impl<M: Machine> Leader<M> {
    /// `isQuorumSynced`: the leader, and who is sent its proposals and was heard of lately.
    pub fn in_step(&self, me: Sid) -> OrdSet<Sid> {
        let handlers = self.handlers.values();
        let there = handlers.filter(|one| one.state.forwarding() && one.synced(self.tick));
        there.filter_map(|handler| handler.sid).chain([me]).collect()
    }

    /// `lead`: a configuration as an operator wrote it takes the version of the first NEWLEADER, by
    /// which it goes before those of joiners.
    pub(super) fn give_version(&self, core: &mut Core<M>, turn: &mut Turn<'_, M>) {
        let Some(views) = core.views else { return };
        let mut config = views.last_seen;
        if config.version == Zxid::ZERO && views.committed.version == Zxid::ZERO {
            config.version = Zxid::of(self.epoch, 0);
        }
        core.see(config, turn);
    }

    /// `getQuorumVerifierBytes`: what a learner is to activate at UPTODATE.
    pub(super) fn config_of_new_leader(&self, core: &Core<M>) -> QuorumVerifier {
        let is_open = self.broadcasting() && !core.rules.sync.sends_open_config;
        core.views.filter(|_| !is_open).map_or(core.config(), |views| views.last_seen)
    }

    /// The votes for a proposal in the configuration in which it has the hardest time, of those
    /// that there were when it was proposed.
    pub(super) fn votes_for(&self, zxid: Zxid, core: &Core<M>) -> (usize, usize) {
        let acks = &self.outstanding[&zxid].acks;
        let Some(views) = &core.views else { return core.votes(acks) };
        let next = views
            .next()
            .filter(|next| mutation!("zab/no-joint-quorum", next.version <= zxid, false))
            .map(|next| next.voters);
        let former = self.former.filter(|(_, until)| zxid <= *until).map(|(voters, _)| voters);
        let others = next.into_iter().chain(former).map(|voters| voters.votes(acks));
        others.fold(core.votes(acks), |one, other| {
            if 2 * other.0 + one.1 < 2 * one.0 + other.1 { other } else { one }
        })
    }

    /// `startZkServer`: the quorums of NEWLEADER have committed what the leader saw last.
    pub(super) fn activate_last_seen(&mut self, core: &mut Core<M>, turn: &mut Turn<'_, M>) {
        if let Some(next) = core.views.and_then(|views| views.next()) {
            self.activate_config(next, &self.new_leader_acks.clone(), core, turn);
        }
    }

    /// These servers have committed a configuration. Says who leads it.
    pub(super) fn activate_config(
        &mut self,
        config: QuorumVerifier,
        acks: &OrdSet<Sid>,
        core: &mut Core<M>,
        turn: &mut Turn<'_, M>,
    ) -> Sid {
        let before = core.config().voters;
        self.former = Some((before, self.last_proposed));
        core.activate(config, turn);
        if mutation!("zab/removed-leader-stays", core.is_participant(), true) {
            return core.settings.me;
        }
        let designated = self.designated_leader(acks, [before, config.voters]);
        core.designate(designated, self.last_proposed);
        designated
    }

    /// `getDesignatedLeader`: of the new voters that acknowledged, one that has most of what is
    /// outstanding.
    fn designated_leader(&self, acks: &OrdSet<Sid>, [old, new]: [Voters; 2]) -> Sid {
        let mut candidates = Vec::from_iter(acks.iter().copied().filter(|sid| new.contains(*sid)));
        let mut best = *candidates.first().expect("a quorum of them has acknowledged");
        for proposal in self.outstanding.values() {
            candidates.retain(|sid| old.contains(*sid) && proposal.acks.contains(sid));
            best = candidates.first().copied().unwrap_or(best);
        }
        best
    }
}
