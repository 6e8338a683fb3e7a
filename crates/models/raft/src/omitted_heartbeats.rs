//! Lets a host omit heartbeats that carry no information, and account for them afterwards.

use hadr_core::engine::time::Monotonic;

use super::peer::{Exchange, Health};
use super::replica::Replica;
use super::types::Server;

impl<C: Clone> Replica<C> {
    /// Whether this replica is the leader and a heartbeat to `server` would only reset timeouts.
    pub fn is_peer_idle(&self, server: Server) -> bool {
        self.peer(server).zip(self.leader_state.as_ref()).is_some_and(|(position, state)| {
            let peer = &state.peers[position];
            let last = self.last();
            (peer.exchange, peer.health) == (Exchange::Succeeded, Health::Healthy)
                && !peer.in_flight
                && (peer.received, peer.acked_commit) == (last, self.committed)
                && self.config().is_voter(server)
        })
    }

    /// Applies the omitted heartbeats. `last` gives the latest from a leader to a follower.
    pub fn apply_omitted_heartbeats(&mut self, last: impl Fn(Server, Server) -> Option<Monotonic>) {
        if let Some(state) = &mut self.leader_state {
            for peer in &mut state.peers {
                let omitted = last(self.me, peer.server).unwrap_or_default();
                peer.last_contact = peer.last_contact.max(omitted);
            }
        } else if let Some(at) = self.leader.and_then(|leader| last(leader, self.me)) {
            let until = at.after(self.settings.silence_max);
            self.withhold_votes_until = self.withhold_votes_until.max(until);
        }
    }
}
