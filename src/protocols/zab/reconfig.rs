//! Reconfig: how one server comes by another configuration, whatever its role.
//!
//! Here: the configuration that is seen, the one that is activated, their file, quorums of both.
//! Never here: at which packet (`leader`, `learner`); what becomes of the election (`peer`).
//! Modelled on: ZooKeeper 3.8.4 `QuorumPeer#setLastSeenQuorumVerifier`, `#setQuorumVerifier`,
//! `#processReconfig`, `#updateVote`, `SyncedLearnerTracker`.

use super::core::{Core, Turn};
use super::interface::{Effect, Logged, Machine, Volume, WriteKind};
use super::types::{Ballot, Epoch, Settings, Sid, Zxid};
use super::verifier::{QuorumVerifier, Views, Voters};
use crate::collections::OrdSet;

/// The configuration that a transaction proposes.
pub(super) fn proposed<M: Machine>(logged: &Logged<M::Txn>) -> Option<QuorumVerifier> {
    M::reconfig(&logged.txn).map(|voters| QuorumVerifier { version: logged.zxid, voters })
}

/// What a start finds, after whoever starts the server has had a look.
pub(super) fn found<M: Machine>(settings: &Settings, volume: &dyn Volume<M>) -> Option<Views> {
    let first = Views::first(settings.first_voters?);
    let mut views = volume.views().unwrap_or(first);
    let voters = views.committed.voters;
    if settings.listed_again && !voters.contains(settings.me) {
        views.committed = QuorumVerifier { version: Zxid::ZERO, voters: voters.with(settings.me) };
    }
    Some(views)
}

impl<M: Machine> Core<M> {
    /// `getQuorumVerifier`.
    pub fn config(&self) -> QuorumVerifier {
        self.views.map_or(QuorumVerifier::STATIC, |views| views.committed)
    }

    /// `isParticipant`, of this server.
    pub fn is_participant(&self) -> bool {
        self.views.is_none_or(|views| views.committed.voters.contains(self.settings.me))
    }

    /// `hasAllQuorums`: of the committed configuration, and of the next if there is one.
    pub fn has_all_quorums(&self, servers: &OrdSet<Sid>) -> bool {
        let next = self.views.and_then(|views| views.next()).map(|next| next.voters.votes(servers));
        self.is_quorum(servers) && next.is_none_or(|(votes, of)| (self.rules.quorum)(votes, of))
    }

    /// `setLastSeenQuorumVerifier`. An older one is complained of, and taken all the same.
    pub(super) fn see(&mut self, config: QuorumVerifier, turn: &mut Turn<'_, M>) {
        let Some(views) = &mut self.views else { return };
        if views.last_seen.version != config.version || self.views_unsaved {
            views.last_seen = config;
            self.save_views(turn);
        }
    }

    /// `processReconfig`. Says who had voted until now, if others do from now on.
    pub(super) fn activate(
        &mut self,
        config: QuorumVerifier,
        turn: &mut Turn<'_, M>,
    ) -> Option<Voters> {
        let views = self.views.as_mut().filter(|views| views.committed.version < config.version)?;
        let before = std::mem::replace(&mut views.committed, config).voters;
        if views.last_seen.version < config.version {
            views.last_seen = config;
        }
        self.save_views(turn);
        (before != config.voters).then_some(before)
    }

    /// `updateVote`: the next role is taken without an election. Upstream's epoch is -1.
    pub(super) const fn designate(&mut self, leader: Sid, zxid: Zxid) {
        self.designated = Some(Ballot { epoch: Epoch(0), zxid, leader });
    }

    /// Upstream's thread waits for the file. Here the log does: no log has a configuration that the
    /// file lacks.
    fn save_views(&mut self, turn: &mut Turn<'_, M>) {
        let Some(views) = self.views else { return };
        self.views_unsaved = false;
        self.log.configs_awaited += 1;
        turn.ask(Effect::WriteViews(views, self.ticket(WriteKind::Views)));
    }

    /// The file is written, or could not be.
    pub(super) fn views_written(&mut self, written: bool, turn: &mut Turn<'_, M>) {
        self.views_unsaved = !written;
        self.log.configs_awaited -= 1;
        self.flush_log(turn);
    }
}
