//! Tracks and persists a server's committed and last seen configurations, in any role.
//!
//! Follows ZooKeeper 3.8.4 `QuorumPeer#setLastSeenQuorumVerifier`, `#setQuorumVerifier`,
//! `#processReconfig`, `#updateVote` and `SyncedLearnerTracker`.

use hadr_core::collections::OrdSet;

use super::core::{Core, Turn};
use super::interface::{Effect, Logged, Machine, Volume, WriteKind};
use super::types::{Ballot, Epoch, Settings, Sid, Zxid};
use super::verifier::{QuorumVerifier, Views, Voters};

/// The configuration that a transaction proposes.
pub(super) fn proposed_config<M: Machine>(logged: &Logged<M::Txn>) -> Option<QuorumVerifier> {
    M::reconfig(&logged.txn).map(|voters| QuorumVerifier { version: logged.zxid, voters })
}

/// The configurations at startup. With `listed_again`, the operator has first added a removed
/// server back to its own file.
pub(super) fn load_views<M: Machine>(settings: &Settings, volume: &dyn Volume<M>) -> Option<Views> {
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
        self.is_quorum(servers)
            && next.is_none_or(|(votes, total)| (self.rules.quorum)(votes, total))
    }

    /// `setLastSeenQuorumVerifier`. Upstream logs an older version but accepts it.
    pub(super) fn set_last_seen(&mut self, config: QuorumVerifier, turn: &mut Turn<'_, M>) {
        let Some(views) = &mut self.views else { return };
        if views.last_seen.version != config.version || self.views_unsaved {
            views.last_seen = config;
            self.save_views(turn);
        }
    }

    /// `processReconfig`. Returns the previous voters if the voters changed.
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

    /// Upstream blocks on this write. The model blocks the log instead, so the log never holds a
    /// configuration that the file lacks.
    fn save_views(&mut self, turn: &mut Turn<'_, M>) {
        let Some(views) = self.views else { return };
        self.views_unsaved = false;
        self.log.configs_awaited += 1;
        turn.emit(Effect::WriteViews(views, self.ticket(WriteKind::Views)));
    }

    /// Unblocks the log once the configuration write has succeeded or failed.
    pub(super) fn on_views_written(&mut self, written: bool, turn: &mut Turn<'_, M>) {
        self.views_unsaved = !written;
        self.log.configs_awaited -= 1;
        self.flush_log(turn);
    }
}
