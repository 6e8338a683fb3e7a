//! The leader's part in reconfiguration: joint quorums, activation and handover to a designated
//! leader.
//!
//! Follows ZooKeeper 3.8.4 `Leader#propose`, `#tryToCommit`, `#getDesignatedLeader`,
//! `#startZkServer` and `#isQuorumSynced`.

use hadr_core::collections::OrdSet;
use hadr_core::mutation;

use super::Leader;
use crate::protocol::zab::core::{Core, Turn};
use crate::protocol::zab::interface::Machine;
use crate::protocol::zab::types::{Sid, Zxid};
use crate::protocol::zab::verifier::{QuorumVerifier, Voters};

impl<M: Machine> Leader<M> {
    /// `isQuorumSynced`: the leader and the forwarding learners that are within their
    /// acknowledgement deadline.
    pub fn synced_servers(&self, me: Sid) -> OrdSet<Sid> {
        let handlers = self.handlers.values();
        let synced =
            handlers.filter(|handler| handler.state.forwarding() && handler.synced(self.tick));
        synced.filter_map(|handler| handler.sid).chain([me]).collect()
    }

    /// `lead`: gives an operator-written configuration the zxid of the first NEWLEADER as its
    /// version, so that it takes precedence over those of joining servers.
    pub(super) fn assign_config_version(&self, core: &mut Core<M>, turn: &mut Turn<'_, M>) {
        let Some(views) = core.views else { return };
        let mut config = views.last_seen;
        if config.version == Zxid::ZERO && views.committed.version == Zxid::ZERO {
            config.version = Zxid::of(self.epoch, 0);
        }
        core.set_last_seen(config, turn);
    }

    /// `getQuorumVerifierBytes`: the configuration that a learner activates at UPTODATE.
    pub(super) fn config_of_new_leader(&self, core: &Core<M>) -> QuorumVerifier {
        let is_open = self.broadcasting() && !core.rules.sync.sends_open_config;
        core.views.filter(|_| !is_open).map_or(core.config(), |views| views.last_seen)
    }

    /// The votes for a proposal and the total, in whichever applicable configuration it is furthest
    /// from a quorum. The configurations known when it was proposed apply.
    pub(super) fn votes_for(&self, zxid: Zxid, core: &Core<M>) -> (usize, usize) {
        let acks = &self.outstanding[&zxid].acks;
        let Some(views) = &core.views else { return core.votes(acks) };
        let next = views
            .next()
            .filter(|next| mutation!("zab/no-joint-quorum", next.version <= zxid, false))
            .map(|next| next.voters);
        let former =
            self.previous_voters.filter(|(_, until)| zxid <= *until).map(|(voters, _)| voters);
        let others = next.into_iter().chain(former).map(|voters| voters.votes(acks));
        others.fold(core.votes(acks), |weakest, other| {
            if 2 * other.0 + weakest.1 < 2 * weakest.0 + other.1 { other } else { weakest }
        })
    }

    /// `startZkServer`: activates the last seen configuration, which the NEWLEADER quorums have
    /// committed.
    pub(super) fn activate_last_seen(&mut self, core: &mut Core<M>, turn: &mut Turn<'_, M>) {
        if let Some(next) = core.views.and_then(|views| views.next()) {
            self.activate_config(next, &self.new_leader_acks.clone(), core, turn);
        }
    }

    /// Activates a configuration that `acks` have committed, and returns its leader.
    pub(super) fn activate_config(
        &mut self,
        config: QuorumVerifier,
        acks: &OrdSet<Sid>,
        core: &mut Core<M>,
        turn: &mut Turn<'_, M>,
    ) -> Sid {
        let before = core.config().voters;
        self.previous_voters = Some((before, self.last_proposed));
        core.activate(config, turn);
        if mutation!("zab/removed-leader-stays", core.is_participant(), true) {
            return core.settings.me;
        }
        let designated = self.designated_leader(acks, [before, config.voters]);
        core.designate(designated, self.last_proposed);
        designated
    }

    /// `getDesignatedLeader`: among the new voters that acknowledged the change, picks one that has
    /// acknowledged the most outstanding proposals.
    fn designated_leader(&self, acks: &OrdSet<Sid>, [old, new]: [Voters; 2]) -> Sid {
        let mut candidates = Vec::from_iter(acks.iter().copied().filter(|sid| new.contains(*sid)));
        let mut best = *candidates.first().expect("a quorum has acknowledged");
        for proposal in self.outstanding.values() {
            candidates.retain(|sid| old.contains(*sid) && proposal.acks.contains(sid));
            best = candidates.first().copied().unwrap_or(best);
        }
        best
    }
}
