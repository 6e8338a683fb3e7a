//! For a hosting process that detects failures with its own timers and connections, instead of
//! calling [`Node::tick`].

use super::{NOW, Node, Output};
use crate::Server;
use crate::peer::Peer;

impl<C: Clone> Node<C> {
    /// Ends the leader's lease on a follower, which then answers vote requests.
    pub fn forget_leader(&mut self) {
        if !self.replica.is_leader() {
            self.outputs.extend(self.replica.leader.take().map(Output::LostLeader));
        }
    }

    /// Starts an election or a pre-vote.
    pub fn campaign(&mut self) {
        self.election_elapsed = 0;
        self.forget_leader();
        self.drive(self.replica.me, |replica, out| replica.on_election_timeout(NOW, out));
    }

    /// Sends a leader's heartbeats. Check-quorum uses a sliding window, so the leader steps down
    /// after one election timeout of silence, where `tick` takes up to two.
    pub fn tick_leader(&mut self) {
        self.progress.values_mut().for_each(|peer| peer.silent_ticks += 1);
        if self.replica.is_leader()
            && !self.has_quorum(|peer| peer.silent_ticks < self.election_ticks)
        {
            self.resign();
        }
        self.broadcast_heartbeat();
    }

    /// Treats a peer as if it had been silent for an election timeout.
    pub fn on_peer_lost(&mut self, peer: Server) {
        self.progress.entry(peer).and_modify(|peer| peer.silent_ticks = self.election_ticks);
        if self.replica.leader == Some(peer) {
            self.forget_leader();
        }
    }

    /// Makes a leader probe the peer's log again, since the peer may have lost its disk.
    pub fn on_peer_connected(&mut self, peer: Server) {
        let next = self.replica.last().index + 1;
        if let Some((at, state)) = self.replica.peer(peer).zip(self.replica.leader_state.as_mut()) {
            state.peers[at] = Peer::new(peer, next, NOW);
            self.drive(peer, |replica, out| replica.on_heartbeat_timer(peer, NOW, out));
        }
    }
}
