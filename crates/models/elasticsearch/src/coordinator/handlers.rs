//! The coordinator's handlers of requests, responses and timers.

use std::sync::Arc;

use hadr_core::engine::Tag;
use hadr_core::engine::id::ProcessId;

use super::checks::Failure;
use super::{Call, Coordinator, Mode};
use crate::node::Io;
use crate::protocol::state::{ClusterState, Stamp};
use crate::tags;
use crate::transport::Caller;
use crate::wire::{Coordination, Error, Join, Peers, Reply, Response, Task};

const fn accept_if(is_valid: bool) -> Reply {
    if is_valid { Ok(Response::Empty) } else { Err(Error::Rejected) }
}

impl Coordinator {
    /// Answers a request that needs no change of state.
    pub(super) fn answer_check(&self, request: &Coordination) -> Option<Reply> {
        match (request, &self.mode) {
            _ if self.writer.has_failed => Some(Err(Error::Unhealthy)),
            (Coordination::LeaderCheck(sender), Mode::Leader(leader)) => {
                Some(accept_if(leader.state.contains(*sender)))
            }
            // Upstream's handshake refuses a connection to a restarted node.
            (Coordination::FollowerCheck { target, .. }, _) if *target != self.consensus.me => {
                Some(Err(Error::Disconnected))
            }
            (Coordination::FollowerCheck { term, .. }, Mode::Follower(_))
                if *term == self.consensus.term =>
            {
                Some(Ok(Response::Empty))
            }
            (_, _) => None,
        }
    }

    pub(super) fn on_request(
        &mut self,
        caller: Caller,
        request: Coordination,
        io: &mut Io<'_, '_>,
    ) {
        let from = caller.process;
        let reply = match request {
            Coordination::Peers(theirs) => {
                let mut known = Vec::new();
                if let Mode::Candidate(candidate) = &mut self.mode {
                    candidate.probe(&theirs, &mut self.out, io);
                    known = candidate.known();
                }
                let (sender, term) = (self.consensus.me, self.consensus.term);
                Ok(Response::Peers(Peers { sender, term, master: self.master(), known }))
            }
            Coordination::PreVote { term } => {
                self.max_term_seen = self.max_term_seen.max(term);
                accept_if(self.consensus.grants_pre_vote(from, self.master()))
                    .map(|_| Response::Vote(self.consensus.ballot(self.master())))
            }
            Coordination::StartJoin { term } => {
                accept_if(self.ensure_term(from, term, io)).inspect(|_| self.send_join(from))
            }
            Coordination::Join(join) => return self.on_join(caller, join, io),
            Coordination::Publish(state) => self.on_publish(from, state, io),
            Coordination::Commit(stamp) => {
                let is_valid = self.consensus.commit(stamp);
                if is_valid && from != io.ctx.me() {
                    self.apply_accepted();
                }
                accept_if(is_valid)
            }
            Coordination::LeaderCheck(_) => Err(Error::Rejected),
            Coordination::FollowerCheck { term, .. } => {
                self.ensure_term(from, term, io);
                let is_current = term == self.consensus.term;
                // A node that has given up on this master must join again to get a state.
                if is_current && self.consensus.accepted.stamp.term != term {
                    self.become_follower(from, io);
                }
                accept_if(is_current && (self.master().is_some() || !self.pending_joins.is_empty()))
            }
        };
        self.out.respond(caller, reply);
    }

    fn on_join(&mut self, caller: Caller, join: Join, io: &mut Io<'_, '_>) {
        if join.cluster.is_some_and(|cluster| cluster != self.consensus.accepted.is_original) {
            return self.out.respond(caller, Err(Error::Rejected));
        }
        self.max_term_seen = self.max_term_seen.max(join.term);
        if join.vote.is_some() && self.ensure_term(io.ctx.me(), join.term, io) {
            self.send_join(io.ctx.me());
        }
        join.vote.iter().for_each(|vote| self.elections.on_vote(vote));
        let had_won = self.consensus.is_election_quorum(&self.consensus.votes);
        let is_valid = join.vote.is_none_or(|vote| self.consensus.on_vote(vote));
        match &mut self.mode {
            Mode::Leader(leader) => {
                leader.service.submit(Task::NodeJoin(join.member), Some(caller))
            }
            Mode::Candidate(candidate) if is_valid => {
                if let Some((_, earlier)) =
                    candidate.joins.insert(caller.process, (join.member, caller))
                {
                    self.out.respond(earlier, Err(Error::Rejected));
                }
                if !had_won && self.consensus.is_election_quorum(&self.consensus.votes) {
                    self.become_leader(io);
                }
            }
            Mode::Candidate(_) | Mode::Follower(_) => {
                self.out.respond(caller, Err(Error::Rejected))
            }
        }
    }

    fn on_publish(
        &mut self,
        from: ProcessId,
        state: Arc<ClusterState>,
        io: &mut Io<'_, '_>,
    ) -> Reply {
        // Only a node that has joined is listed, so the cluster UUID has been checked.
        accept_if(state.contains(self.consensus.me))?;
        accept_if(from != io.ctx.me() || self.master() == Some(from))?;
        self.ensure_term(from, state.stamp.term, io);
        accept_if(self.consensus.accept(state))?;
        io.ctx.check(self.elections.may_accept(self.consensus.accepted.stamp));
        self.become_follower(from, io);
        Ok(self.consensus.vote_for(from).map_or(Response::Empty, Response::Vote))
    }

    pub(super) fn on_response(
        &mut self,
        from: ProcessId,
        call: Call,
        reply: &Reply,
        io: &mut Io<'_, '_>,
    ) {
        match (call, &mut self.mode) {
            (Call::Peers(id), Mode::Candidate(candidate)) if id == candidate.id => {
                let peers = if let Ok(Response::Peers(peers)) = reply { Some(peers) } else { None };
                candidate.on_peers(from, peers, &mut self.out, io);
                if let Some(peers) = peers.filter(|peers| peers.master == Some(from)) {
                    self.ensure_term(from, peers.term, io);
                    self.send_join(from);
                }
            }
            (Call::PreVote(round), Mode::Candidate(candidate)) => {
                if let Ok(Response::Vote(vote)) = reply {
                    self.max_term_seen = self.max_term_seen.max(vote.term);
                    let term = self.max_term_seen.max(self.consensus.term) + 1;
                    candidate.on_pre_vote(round, *vote, term, &self.consensus, &mut self.out);
                }
            }
            (Call::Join { term }, _) => self.pending_joins.retain(|join| *join != (from, term)),
            (Call::Publish(stamp) | Call::Commit(stamp), Mode::Leader(leader))
                if reply.is_err() =>
            {
                leader.stop_waiting(from, stamp)
            }
            (Call::Publish(stamp), _) if stamp.term == self.consensus.term => {
                self.on_accepted(from, stamp, reply, io)
            }
            (Call::Commit(stamp), Mode::Leader(leader)) => leader.on_applied(from, stamp),
            (Call::Check(id), _) => {
                if let Some(failure) = self.checks.on_response(id, reply, io.ctx) {
                    self.on_failure(from, failure, io);
                }
            }
            (_, _) => {}
        }
    }

    fn on_accepted(&mut self, from: ProcessId, stamp: Stamp, reply: &Reply, io: &mut Io<'_, '_>) {
        let Mode::Leader(leader) = &mut self.mode else { return };
        leader.acceptances.on_response(from, stamp);
        leader.on_accepted(from, stamp, &mut self.out, io);
        let member = leader.state.nodes.get(&from).filter(|member| member.roles.master);
        if member.is_some_and(|member| !self.consensus.votes.contains_key(&member.id)) {
            // A node can enter the voting configuration only if it has voted for this master.
            if let Ok(Response::Vote(vote)) = reply {
                self.elections.on_vote(vote);
                leader.service.needs_update |= self.consensus.on_vote(*vote);
            } else {
                self.max_term_seen = self.max_term_seen.max(stamp.term + 1);
            }
        }
    }

    pub(super) fn on_timer(&mut self, tag: Tag, io: &mut Io<'_, '_>) {
        match (tag.kind, &mut self.mode) {
            (tags::CHECK, _) => self.checks.send(tag.arg, &mut self.out),
            (tags::FIND_PEERS, Mode::Candidate(candidate)) if tag.arg == candidate.id => {
                candidate.find_peers(&self.consensus, &mut self.out, io);
            }
            (tags::ELECTION, mode) => {
                if self.scheduler.on_timer(tag.arg, io)
                    && let Mode::Candidate(candidate) = mode
                {
                    if candidate.can_stand(&self.consensus) {
                        candidate.start_pre_vote(tag.arg, self.consensus.term, &mut self.out);
                    } else {
                        self.scheduler.stop();
                    }
                }
            }
            (tags::PUBLISH_TIMEOUT, Mode::Leader(leader)) => leader.on_timeout(tag.arg, io),
            (tags::LAG, Mode::Leader(leader)) => {
                for node in leader.lagging(tag.arg) {
                    self.on_failure(node, Failure::Lagging, io);
                }
            }
            (_, Mode::Leader(leader)) => {
                let Some(state) = leader.service.on_timer(tag, &self.consensus, io) else { return };
                self.checks.retain(|node| state.nodes.get(&node) == leader.state.nodes.get(&node));
                for (&node, &target) in state.nodes.iter().filter(|(node, _)| **node != io.ctx.me())
                {
                    let check = Coordination::FollowerCheck { term: state.stamp.term, target };
                    self.checks.start(node, check, io.settings.follower_check, &mut self.out);
                }
                leader.publish(state, &mut self.out, io);
            }
            (_, _) => {}
        }
    }
}
