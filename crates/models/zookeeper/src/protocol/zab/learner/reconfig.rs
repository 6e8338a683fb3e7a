//! The learner's part in reconfiguration. PROPOSAL and NEWLEADER announce a configuration;
//! COMMITANDACTIVATE and UPTODATE activate it.
//!
//! Follows ZooKeeper 3.8.4 `Learner#syncWithLeader`, `Follower#processPacket` and
//! `QuorumPeer#processReconfig`.

use super::{Learner, Phase};
use crate::protocol::zab::core::{Core, Turn};
use crate::protocol::zab::interface::{Machine, StepDownReason, ToLearner};
use crate::protocol::zab::reconfig::proposed_config;
use crate::protocol::zab::types::Zxid;
use crate::protocol::zab::verifier::QuorumVerifier;

/// A reconfiguration has replaced the leader.
pub(super) const MAJOR_CHANGE: StepDownReason = StepDownReason("changes proposed in reconfig");

impl<M: Machine> Learner<M> {
    /// Applies any configuration change in a packet, before the packet's normal processing.
    pub(super) fn process_config(
        &mut self,
        packet: &ToLearner<M>,
        core: &mut Core<M>,
        turn: &mut Turn<'_, M>,
    ) -> Result<(), StepDownReason> {
        let Some(views) = core.views else { return Ok(()) };
        if let ToLearner::Proposal(logged) = packet
            && let Some(config) = proposed_config::<M>(logged)
        {
            core.set_last_seen(config, turn);
        } else if let ToLearner::NewLeader { config, .. } = *packet {
            self.config = config;
            // Upstream's NEWLEADER is never older than a proposal of the same epoch.
            let seen = views.last_seen;
            let is_older = seen.version.epoch() == self.epoch && config.version < seen.version;
            let is_new = !is_older && config != QuorumVerifier::STATIC;
            core.set_last_seen(if is_new { config } else { seen }, turn);
            if 0 < core.log.configs_awaited {
                self.phase = Phase::PersistViews;
            }
        } else if let ToLearner::CommitAndActivate { zxid, designated } = *packet
            && let Some(config) = self.to_activate(zxid, core)
            && core.activate(config, turn).is_some()
            && designated != self.leader
        {
            core.designate(designated, zxid);
            if !self.following() {
                return Err(MAJOR_CHANGE); // a serving follower commits before it leaves
            }
        } else if let ToLearner::UpToDate = packet
            && let Some(before) = core.activate(self.config, turn)
            && !(before.contains(self.leader) && self.config.voters.contains(self.leader))
        {
            return Err(MAJOR_CHANGE); // starts an election
        }
        Ok(())
    }

    /// The configuration that a COMMITANDACTIVATE refers to, if the learner can find its proposal.
    fn to_activate(&self, zxid: Zxid, core: &Core<M>) -> Option<QuorumVerifier> {
        if self.following() {
            return proposed_config::<M>(self.pending.front()?);
        }
        let ahead = self.not_committed.iter().position(|logged| logged.zxid == zxid)?;
        proposed_config::<M>(&self.not_committed[ahead])
            .filter(|_| (core.rules.sync.activates)(ahead))
    }

    /// Resumes processing NEWLEADER once the dynamic configuration is durable.
    pub(in crate::protocol::zab) fn on_views_written(
        &mut self,
        core: &mut Core<M>,
        turn: &mut Turn<'_, M>,
    ) -> Result<(), StepDownReason> {
        if self.phase != Phase::PersistViews || 0 < core.log.configs_awaited {
            return Ok(());
        }
        self.phase = Phase::Sync;
        self.resume(core, turn)
    }
}
