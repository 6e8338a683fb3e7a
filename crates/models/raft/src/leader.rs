//! The leader side of log replication and commitment.
//!
//! Each peer has at most one request in flight, and its response reports where its log ends.
//!
//! Follows Kudu `consensus_queue.cc`, `consensus_peers.cc` and `RaftConsensus::Replicate`. Log
//! garbage collection (`log_max_segments_to_retain`) is not modelled.

use hadr_core::engine::time::Monotonic;
use hadr_core::mutation;

use super::messages::{Effect, LeaderEpoch, Request, Update, UpdateResponse, UpdateStatus};
use super::peer::{Exchange, Peer};
use super::replica::{Effects, Replica};
use super::types::{Content, Entry, OpId, Server, Wait};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct LeaderState {
    pub(super) epoch: LeaderEpoch,
    /// The index of the first entry in this term.
    pub(super) first: u64,
    /// The last entry written to the local log.
    pub(super) logged: OpId,
    pub(super) peers: Vec<Peer>,
}

impl<C: Clone> Replica<C> {
    /// `BecomeLeader`. Peers learn of it with the first heartbeat or write.
    pub(super) fn become_leader(&mut self, now: Monotonic, out: &mut Effects<C>) {
        if std::mem::take(&mut self.detector_enabled) {
            out.push(Effect::Rest);
        }
        (self.leader, self.failed_elections) = (Some(self.me), 0);
        let epoch = LeaderEpoch { term: self.persistent.term, peers: 0 };
        let (first, logged) = (self.last().index + 1, OpId::NONE);
        self.leader_state = Some(LeaderState { epoch, first, logged, peers: Vec::new() });
        out.push(Effect::Leads);
        out.push(Effect::Changed);
        self.refresh_peers(now, out);
        // Earlier entries commit only together with one of this term (Raft §5.4.2).
        self.append_own(Content::NoOp, out);
    }

    /// `RefreshConsensusQueueAndPeers`
    pub(super) fn refresh_peers(&mut self, now: Monotonic, out: &mut Effects<C>) {
        let (next, me) = (self.last().index + 1, self.me);
        let others: Vec<Server> =
            self.config().members.iter().map(|member| member.server).collect();
        let Some(state) = &mut self.leader_state else { return };
        state.epoch.peers += 1;
        let others = others.into_iter().filter(|other| *other != me);
        state.peers = others.map(|other| Peer::new(other, next, now)).collect();
        let interval = Wait::about(self.settings.heartbeat);
        out.extend(state.peers.iter().map(|peer| Effect::Beat(peer.server, interval)));
    }

    pub(super) fn append_own(&mut self, content: Content<C>, out: &mut Effects<C>) -> OpId {
        let id = OpId { term: self.persistent.term, index: self.last().index + 1 };
        self.append(vec![Entry { id, content }], out);
        out.push(Effect::Log(id));
        id
    }

    /// `Replicate`. Returns `None` if this replica is not the leader.
    pub fn write(&mut self, write: C, now: Monotonic, out: &mut Effects<C>) -> Option<OpId> {
        self.leader_state.as_ref()?;
        let id = self.append_own(Content::Write(write), out);
        self.signal(now, out);
        Some(id)
    }

    /// Sends a heartbeat to a peer and schedules the next.
    pub fn on_heartbeat_timer(&mut self, to: Server, now: Monotonic, out: &mut Effects<C>) {
        let Some(position) = self.peer(to) else { return };
        out.push(Effect::Beat(to, Wait::about(self.settings.heartbeat)));
        self.send_next_request(position, true, now, out);
    }

    pub(super) fn peer(&self, server: Server) -> Option<usize> {
        self.leader_state.as_ref()?.peers.iter().position(|peer| peer.server == server)
    }

    /// `SignalRequest`: sends to every peer that is behind.
    pub(super) fn signal(&mut self, now: Monotonic, out: &mut Effects<C>) {
        for position in 0..self.leader_state.as_ref().map_or(0, |state| state.peers.len()) {
            if !mutation!("raft/replicate-on-heartbeat") {
                self.send_next_request(position, false, now, out);
            }
        }
    }

    /// `SendNextRequest`
    fn send_next_request(
        &mut self,
        position: usize,
        is_due: bool,
        now: Monotonic,
        out: &mut Effects<C>,
    ) {
        let (last, committed, batch_max) = (self.last(), self.committed, self.settings.batch_max);
        let Some(state) = &mut self.leader_state else { return };
        let (epoch, peer) = (state.epoch, &mut state.peers[position]);
        if peer.in_flight || (peer.has_failed && !is_due) {
            return;
        }
        if peer.update_health(now, self.settings.unavailable_max) {
            out.push(Effect::Changed);
        }
        let (server, next, exchange) = (peer.server, peer.next, peer.exchange);
        if exchange == Exchange::NoReplica {
            peer.exchange = Exchange::Failed; // until the peer reports a replica
            return out.push(Effect::Copy(server));
        }
        let is_new = exchange == Exchange::New;
        let before = if is_new { last } else { self.id_at(next - 1).unwrap_or(last) };
        let entries: Vec<_> = match is_new {
            true => Vec::new(),
            false => self.entries_from(next).iter().take(batch_max).cloned().collect(),
        };
        let Some(position) = self.peer(server) else { return };
        let Some(peer) = self.leader_state.as_mut().map(|state| &mut state.peers[position]) else {
            return;
        };
        let has_updates = !entries.is_empty() || peer.sent_commit < committed;
        if !has_updates && !is_due && !is_new {
            return;
        }
        (peer.in_flight, peer.sent_commit) = (true, committed);
        if has_updates {
            out.push(Effect::Beat(server, Wait::about(self.settings.heartbeat)));
        }
        let update = Update { reign: epoch, before, entries, committed };
        out.push(Effect::Ask(server, Request::Update(update)));
    }

    /// Handles a peer's response to `UpdateConsensus`.
    pub fn on_update_response(
        &mut self,
        from: Server,
        response: UpdateResponse,
        now: Monotonic,
        out: &mut Effects<C>,
    ) {
        let has = |id: OpId| self.id_at(id.index) == Some(id);
        let (has_all, has_some) = (has(response.last), response.last_from_leader != OpId::NONE);
        let Some(position) = self.peer(from) else { return };
        // A response from an earlier term describes a log that may have been truncated since.
        let Some(state) = self.leader_state.as_mut().filter(|state| state.epoch == response.reign)
        else {
            return;
        };
        let peer = &mut state.peers[position];
        (peer.in_flight, peer.has_failed) = (false, false);
        (peer.last_contact, peer.acked_commit) = (now, response.committed);
        let before = peer.received;
        peer.exchange = match response.verdict {
            UpdateStatus::Accepted => Exchange::Succeeded,
            UpdateStatus::DoesNotFit | UpdateStatus::OldTerm => Exchange::Failed,
        };
        // A peer's last entry counts towards a majority only if it is also in this log.
        if has_all {
            peer.received = response.last;
        } else if has_some {
            peer.received = response.last_from_leader;
        }
        let resume_after =
            if has_all || has_some { peer.received.index } else { peer.acked_commit };
        peer.next = resume_after + 1;
        match response.verdict {
            UpdateStatus::OldTerm if self.persistent.term < response.term => {
                self.advance_term(response.term, true, out);
            }
            UpdateStatus::OldTerm => {}
            UpdateStatus::DoesNotFit => self.send_next_request(position, true, now, out),
            UpdateStatus::Accepted => {
                self.promote_if_needed(from, (before, response), now, out);
                self.advance_commit_index(now, out);
                let Some(position) = self.peer(from) else { return };
                let last = self.last().index;
                let peer = self.leader_state.as_ref().map(|state| &state.peers[position]);
                if peer.is_some_and(|peer| peer.acked_commit < self.committed || peer.next <= last)
                {
                    self.send_next_request(position, true, now, out);
                }
            }
        }
    }

    /// Records that the local log is written up to `id`.
    pub fn logged(&mut self, id: OpId, now: Monotonic, out: &mut Effects<C>) {
        if let Some(state) = self.leader_state.as_mut().filter(|state| state.epoch.term == id.term)
        {
            state.logged = state.logged.max(id);
            self.advance_commit_index(now, out);
        }
    }

    /// `AdvanceQueueWatermark`: commits up to the index that a majority holds. That entry must be
    /// from the current term, because an older one could still be overwritten (Raft, figure 8).
    fn advance_commit_index(&mut self, now: Monotonic, out: &mut Effects<C>) {
        let Some(state) = &self.leader_state else { return };
        let received = state.peers.iter().map(|peer| peer.received.index);
        if received.fold(state.logged.index, u64::max) <= self.committed {
            return; // the usual case after a heartbeat
        }
        let config = self.config();
        let healthy = state
            .peers
            .iter()
            .filter(|peer| peer.exchange == Exchange::Succeeded && config.is_voter(peer.server));
        let mut match_indices: Vec<u64> = healthy.map(|peer| peer.received.index).collect();
        match_indices.push(state.logged.index);
        match_indices.sort_unstable_by_key(|index| std::cmp::Reverse(*index));
        let copies = mutation!("raft/commit-without-majority", config.majority(), 1);
        let Some(reached) = match_indices.get(copies - 1).copied() else { return };
        let is_current_term = mutation!("raft/commit-old-term", state.first <= reached, true)
            || !self.settings.rules.commits_own_term_alone;
        if is_current_term && self.committed < reached {
            self.commit(reached, out);
            self.signal(now, out);
        }
    }
}
