//! The leader's record of each peer's progress and health. Follows Kudu
//! `PeerMessageQueue::TrackedPeer` and `PeerHealthStatus`.

use hadr_core::engine::time::{Monotonic, SimDuration};

use super::messages::{LeaderEpoch, RpcFailure};
use super::replica::Replica;
use super::types::{OpId, Server};

/// How the last exchange with a peer went.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Exchange {
    /// No exchange yet.
    New,
    Succeeded,
    NoReplica,
    Failed,
}

/// `HealthReportPB`
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Health {
    /// Neither known to be healthy nor timed out.
    Unknown,
    /// The last exchange succeeded.
    Healthy,
    /// Unresponsive for long enough to be replaced.
    Failed,
}

/// Another replica, as its leader sees it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Peer {
    pub(super) server: Server,
    pub(super) exchange: Exchange,
    pub(super) next: u64,
    pub(super) received: OpId,
    /// The commit index last sent to the peer.
    pub(super) sent_commit: u64,
    pub(super) acked_commit: u64,
    pub(super) in_flight: bool,
    /// The last request failed, so nothing is sent until the next heartbeat.
    pub(super) has_failed: bool,
    pub(super) last_contact: Monotonic,
    pub(super) health: Health,
}

impl Peer {
    /// A new peer's log is assumed to be as long as the leader's.
    pub(super) const fn new(server: Server, next: u64, now: Monotonic) -> Peer {
        Peer {
            server,
            exchange: Exchange::New,
            next,
            received: OpId::NONE,
            sent_commit: 0,
            acked_commit: 0,
            in_flight: false,
            has_failed: false,
            last_contact: now,
            health: Health::Unknown,
        }
    }

    /// `UpdatePeerHealth`. Returns `true` if the health changed.
    pub(super) fn update_health(&mut self, now: Monotonic, timeout: SimDuration) -> bool {
        let health = if timeout < now.since(self.last_contact) {
            Health::Failed
        } else if self.exchange == Exchange::Succeeded {
            Health::Healthy
        } else {
            Health::Unknown
        };
        std::mem::replace(&mut self.health, health) != health
    }
}

impl<C: Clone> Replica<C> {
    /// Handles a failed `UpdateConsensus` request.
    pub fn on_update_failed(
        &mut self,
        (to, epoch): (Server, LeaderEpoch),
        failure: RpcFailure,
        now: Monotonic,
    ) {
        let Some(position) = self.peer(to) else { return };
        let Some(state) = self.leader_state.as_mut().filter(|state| state.epoch == epoch) else {
            return;
        };
        let peer = &mut state.peers[position];
        (peer.in_flight, peer.has_failed) = (false, true);
        peer.exchange = match failure {
            RpcFailure::NoReplica => Exchange::NoReplica,
            RpcFailure::Unreachable | RpcFailure::NotReady => Exchange::Failed,
        };
        if failure != RpcFailure::Unreachable {
            peer.last_contact = now;
        }
    }

    /// Whether a heartbeat would carry new information to the peer.
    #[cfg(test)]
    pub(super) fn needs_update(&self, server: Server) -> bool {
        let peer = self.peer(server).zip(self.leader_state.as_ref());
        peer.is_some_and(|(position, state)| {
            let peer = &state.peers[position];
            let has_all = peer.acked_commit == self.committed && self.last().index < peer.next;
            !peer.in_flight && (peer.exchange != Exchange::Succeeded || !has_all)
        })
    }

    /// Whether the response belongs to the current election or leader epoch.
    #[cfg(test)]
    pub(super) fn awaits(&self, response: super::Response) -> bool {
        match response {
            super::Response::Updated(updated) => {
                self.leader_state.as_ref().is_some_and(|state| state.epoch == updated.reign)
            }
            super::Response::Vote(vote) => self.is_election_pending(vote.ballot),
        }
    }

    /// `ReportHealthOfPeers`: a member's health as the leader sees it.
    pub fn health(&self, server: Server) -> Health {
        if server == self.me {
            return Health::Healthy;
        }
        let peer = self.peer(server).zip(self.leader_state.as_ref());
        peer.map_or(Health::Unknown, |(position, state)| state.peers[position].health)
    }
}
