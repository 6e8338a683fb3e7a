//! Restarts the election when a reconfiguration changes the voters.
//!
//! Follows ZooKeeper 3.8.4 `FastLeaderElection.Messenger.WorkerReceiver`,
//! `QuorumPeer#restartLeaderElection` and `#updateServerState`.

use hadr_core::mutation;
use hadr_core::protocol::Outbox;

use super::Peer;
use crate::protocol::zab::core::Turn;
use crate::protocol::zab::interface::{Effect, Machine};
use crate::protocol::zab::types::PeerState;
use crate::protocol::zab::verifier::{QuorumVerifier, Views};

impl<M: Machine> Peer<M> {
    /// The committed and last seen configurations. `None` without `reconfigEnabled`.
    pub const fn views(&self) -> Option<Views> {
        self.core.views
    }

    /// Whether the server is in its own configuration. Upstream refuses to start otherwise.
    pub fn is_listed(&self) -> bool {
        self.core.is_participant()
    }

    /// A LOOKING server adopts a newer configuration from any notification. If the voters differ,
    /// the election shuts down, which its thread notices at the end of the current poll.
    pub(super) fn on_notified_config(&mut self, config: QuorumVerifier, turn: &mut Turn<'_, M>) {
        if mutation!("zab/ignore-config-in-vote", self.state() != PeerState::Looking, true)
            || self.shutting_down_election
        {
            return;
        }
        if self.core.activate(config, turn).is_some() {
            self.shutting_down_election = true;
            turn.emit(Effect::CloseElectionPort);
        }
        self.election.views = self.core.views;
    }

    /// Starts a new election after a configuration change shut the previous one down.
    pub(super) fn restart_election(&mut self, out: &mut Outbox<Effect<M>>) {
        self.shutting_down_election = false;
        out.emit(Effect::OpenElectionPort);
        self.election.restart(Some(self.core.ballot()));
        self.look_for_leader(out);
    }

    /// Recreates the election and its connections if the last step changed the voters.
    pub(super) fn update_election_views(&mut self, out: &mut Outbox<Effect<M>>) {
        let Some(views) = self.core.views else { return };
        let before = self.election.views.replace(views);
        if before.is_some_and(|before| before.committed.voters != views.committed.voters) {
            out.emit(Effect::CloseElectionPort);
            out.emit(Effect::OpenElectionPort);
            self.election.restart(self.core.designated);
        }
    }
}
