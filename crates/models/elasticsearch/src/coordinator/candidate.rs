//! A node without a master: `PeerFinder`, `ClusterBootstrapService` and `PreVoteCollector`.

use std::sync::Arc;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::random::distributions::uniform;
use hadr_core::engine::{Purpose, SimDuration, Tag};

use super::Call;
use super::storage::Outbox;
use crate::node::Io;
use crate::protocol::consensus::{Consensus, Vote, Votes};
use crate::protocol::state::{Member, NodeId};
use crate::tags;
use crate::transport::Caller;
use crate::wire::{Coordination, Peers};

const ELECTION_DELAY: Purpose = Purpose::named("elasticsearch/election-delay");
/// All processes have started by then, so the first master keeps the initial allocation.
const FIRST_DISCOVERY: SimDuration = SimDuration::from_secs(1);

#[derive(Clone, Default)]
pub(super) struct Candidate {
    /// Distinguishes this candidacy's timers and responses from those of earlier ones.
    pub(super) id: u64,
    /// The master-eligible nodes that have responded, including this one.
    pub(super) found: OrdMap<ProcessId, NodeId>,
    asked: OrdSet<ProcessId>,
    /// The open pre-voting round.
    pre_votes: Option<(u64, Votes)>,
    /// Join requests, which are answered when the election is decided.
    pub(super) joins: OrdMap<ProcessId, (Member, Caller)>,
}

impl Candidate {
    pub(super) fn new(id: u64, me: Member, io: &mut Io<'_, '_>) -> Candidate {
        let is_first = id == 0 && io.ctx.starts() == 1;
        io.ctx.arm(
            if is_first { FIRST_DISCOVERY } else { SimDuration::ZERO },
            Tag::with(tags::FIND_PEERS, id),
        );
        let found = me.roles.master.then_some((me.id.process, me.id)).into_iter().collect();
        Candidate { id, found, ..Candidate::default() }
    }

    pub(super) fn known(&self) -> Vec<ProcessId> {
        self.found.keys().copied().collect()
    }

    pub(super) fn find_peers(
        &mut self,
        consensus: &Consensus,
        out: &mut Outbox,
        io: &mut Io<'_, '_>,
    ) {
        let masters = consensus.accepted.nodes.values().filter(|node| node.roles.master);
        let nodes = masters.map(|node| node.id.process).chain(self.known());
        for node in nodes.chain(io.settings.seed_hosts.iter().copied()) {
            self.request_peers(node, out, io);
        }
        io.ctx.arm(io.settings.find_peers_interval, Tag::with(tags::FIND_PEERS, self.id));
    }

    fn request_peers(&mut self, node: ProcessId, out: &mut Outbox, io: &Io<'_, '_>) {
        if node != io.ctx.me() && self.asked.insert(node) {
            let timeout = Some(io.settings.request_peers_timeout);
            out.call(node, Coordination::Peers(self.known()), Call::Peers(self.id), timeout);
        }
    }

    pub(super) fn probe(&mut self, nodes: &[ProcessId], out: &mut Outbox, io: &Io<'_, '_>) {
        for node in nodes {
            if !self.found.contains_key(node) {
                self.request_peers(*node, out, io);
            }
        }
    }

    pub(super) fn on_peers(
        &mut self,
        from: ProcessId,
        peers: Option<&Peers>,
        out: &mut Outbox,
        io: &Io<'_, '_>,
    ) {
        self.asked.remove(&from);
        self.found.remove(&from);
        if let Some(peers) = peers.filter(|peers| peers.sender.roles.master) {
            self.found.insert(from, peers.sender.id);
            self.probe(&peers.known, out, io);
            self.probe(peers.master.as_slice(), out, io);
        }
    }

    /// Sets the first voting configuration. Nodes that have not been found get placeholders.
    pub(super) fn bootstrap(&self, required: &[ProcessId], consensus: &mut Consensus) {
        let found = required.iter().filter(|node| self.found.contains_key(node)).count();
        if consensus.accepted.accepted_config.is_empty()
            && required.contains(&consensus.me.id.process)
            && required.len() < 2 * found
        {
            let id = |&process: &ProcessId| {
                self.found.get(&process).copied().unwrap_or(NodeId { uuid: 0, process })
            };
            let state = Arc::make_mut(&mut consensus.accepted);
            state.accepted_config = required.iter().map(id).collect();
            state.committed_config = state.accepted_config.clone();
            consensus.is_dirty = true;
        }
    }

    pub(super) fn can_stand(&self, consensus: &Consensus) -> bool {
        consensus.me.roles.master
            && consensus.accepted.is_quorum(|id| self.found.get(&id.process) == Some(id))
    }

    pub(super) fn start_pre_vote(&mut self, round: u64, term: u64, out: &mut Outbox) {
        self.pre_votes = Some((round, Votes::new()));
        for node in self.found.keys() {
            out.call(*node, Coordination::PreVote { term }, Call::PreVote(round), None);
        }
    }

    /// Starts an election for `term` once a quorum has no master and no fresher state.
    pub(super) fn on_pre_vote(
        &mut self,
        round: u64,
        vote: Vote,
        term: u64,
        consensus: &Consensus,
        out: &mut Outbox,
    ) {
        let Some((_, votes)) = self.pre_votes.as_mut().filter(|(open, _)| *open == round) else {
            return;
        };
        if vote.accepted <= consensus.accepted.stamp {
            votes.insert(vote.voter.id, vote);
        }
        if consensus.is_election_quorum(votes) {
            self.pre_votes = None;
            for node in self.found.keys() {
                out.call(*node, Coordination::StartJoin { term }, Call::StartJoin, None);
            }
        }
    }
}

/// Spaces election attempts by a growing random delay, until a cluster state is committed.
#[derive(Clone, Default)]
pub(super) struct ElectionScheduler {
    /// The number of attempts scheduled since the last stop.
    attempts: u64,
    round: u64,
}

impl ElectionScheduler {
    pub(super) fn start(&mut self, io: &mut Io<'_, '_>) {
        if self.attempts == 0 {
            self.schedule(SimDuration::ZERO, io);
        }
    }

    pub(super) const fn stop(&mut self) {
        self.attempts = 0;
    }

    /// Returns whether an attempt is due.
    pub(super) fn on_timer(&mut self, round: u64, io: &mut Io<'_, '_>) -> bool {
        let is_due = 0 < self.attempts && round == self.round;
        if is_due {
            self.schedule(io.settings.election_duration, io);
        }
        is_due
    }

    fn schedule(&mut self, grace: SimDuration, io: &mut Io<'_, '_>) {
        let back_off = io.settings.election_back_off.times(self.attempts);
        let max =
            io.settings.election_initial.saturating_add(back_off).min(io.settings.election_max);
        self.attempts += 1;
        self.round += 1;
        let random = io.ctx.random(ELECTION_DELAY, u64::from(io.ctx.starts()) << 32 | self.round);
        let delay = grace.saturating_add(uniform(SimDuration::ZERO, max, random.first()));
        io.ctx.arm(delay, Tag::with(tags::ELECTION, self.round));
    }
}
