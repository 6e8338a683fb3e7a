//! Reconfig: what other voters mean for a server's election, and for its next role.
//!
//! Here: configurations that come with votes, the election that is made anew, a role without one.
//! Never here: quorums, files.
//! Modelled on: 3.8.4 `FastLeaderElection.Messenger.WorkerReceiver`,
//! `QuorumPeer#restartLeaderElection`, `#updateServerState`.

use super::Peer;
use crate::mutation;
use crate::protocols::Outbox;
use crate::protocols::zab::core::Turn;
use crate::protocols::zab::interface::{Effect, Machine};
use crate::protocols::zab::types::PeerState;
use crate::protocols::zab::verifier::{QuorumVerifier, Views};

impl<M: Machine> Peer<M> {
    /// Its configurations; none without `reconfigEnabled`.
    pub const fn views(&self) -> Option<Views> {
        self.core.views
    }

    /// Whether its own configuration names it: else upstream refuses to start.
    pub fn is_listed(&self) -> bool {
        self.core.is_participant()
    }

    /// Who looks takes a later configuration over from any vote. If others vote in it, the election
    /// is shut down, which its thread notices when its poll is over.
    pub(super) fn hear_of(&mut self, config: QuorumVerifier, turn: &mut Turn<'_, M>) {
        if mutation!("zab/ignore-config-in-vote", self.state() != PeerState::Looking, true)
            || self.shutting_down_election
        {
            return;
        }
        if self.core.activate(config, turn).is_some() {
            self.shutting_down_election = true;
            turn.ask(Effect::CloseElectionPort);
        }
        self.election.views = self.core.views;
    }

    /// That poll is over.
    pub(super) fn look_anew(&mut self, out: &mut Outbox<Effect<M>>) {
        self.shutting_down_election = false;
        out.ask(Effect::OpenElectionPort);
        self.election.restart(Some(self.core.ballot()));
        self.look(out);
    }

    /// After a step of a role: other voters get another election, with new connections.
    pub(super) fn mind_views(&mut self, out: &mut Outbox<Effect<M>>) {
        let Some(views) = self.core.views else { return };
        let before = self.election.views.replace(views);
        if before.is_some_and(|before| before.committed.voters != views.committed.voters) {
            out.ask(Effect::CloseElectionPort);
            out.ask(Effect::OpenElectionPort);
            self.election.restart(self.core.designated);
        }
    }
}
