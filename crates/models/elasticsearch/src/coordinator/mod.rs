//! A node's transitions between candidate, follower and leader: `Coordinator`.
//!
//! Upstream writes to disk under the coordinator's mutex, so events queue during a write. Only
//! routine checks are answered meanwhile.

mod candidate;
mod checks;
mod handlers;
mod leader;
pub(crate) mod storage;

use std::collections::VecDeque;
use std::sync::Arc;

use candidate::{Candidate, ElectionScheduler};
use checks::{Checks, Failure};
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{DiskOutcome, Tag};
use hadr_core::history::Role;
use leader::Leader;
use storage::{Outbox, Writer};

use crate::action_checks::Elections;
use crate::events::{self, Claim};
use crate::master::MasterService;
use crate::node::Io;
use crate::protocol::consensus::Consensus;
use crate::protocol::state::{ClusterState, Stamp};
use crate::tags;
use crate::transport::Caller;
use crate::wire::{Coordination, Error, Join, Reply, Task};

/// The request that a response belongs to.
#[derive(Clone, Copy)]
pub(crate) enum Call {
    Peers(u64),
    PreVote(u64),
    StartJoin,
    Join { term: u64 },
    Publish(Stamp),
    Commit(Stamp),
    Check(u64),
}

#[derive(Clone)]
pub(crate) enum Event {
    Request(Caller, Coordination),
    Response(ProcessId, Call, Reply),
    Disconnected(ProcessId),
    Timer(Tag),
}

#[derive(Clone)]
#[expect(clippy::large_enum_variant, reason = "there is one per node")]
enum Mode {
    Candidate(Candidate),
    Follower(ProcessId),
    Leader(Box<Leader>),
}

#[derive(Clone)]
pub(crate) struct Coordinator {
    consensus: Consensus,
    mode: Mode,
    candidacies: u64,
    max_term_seen: u64,
    scheduler: ElectionScheduler,
    checks: Checks,
    /// The recipients and terms of unanswered join requests.
    pending_joins: Vec<(ProcessId, u64)>,
    writer: Writer,
    queue: VecDeque<Event>,
    out: Outbox,
    /// The last state given to the applier, while it names a master.
    applied: Option<Arc<ClusterState>>,
    to_apply: VecDeque<Arc<ClusterState>>,
    claim: Claim,
    elections: Elections,
}

impl Coordinator {
    pub(crate) fn load(io: &mut Io<'_, '_>) -> Coordinator {
        let consensus = storage::load(io);
        Coordinator {
            mode: Mode::Candidate(Candidate::new(0, consensus.me, io)),
            candidacies: 0,
            max_term_seen: 0,
            scheduler: ElectionScheduler::default(),
            checks: Checks::default(),
            pending_joins: Vec::new(),
            writer: Writer::new(consensus.term),
            queue: VecDeque::new(),
            out: Outbox::default(),
            applied: None,
            to_apply: VecDeque::new(),
            claim: Claim::new(io.settings.state_resource),
            elections: Elections::default(),
            consensus,
        }
    }

    pub(crate) fn voters(&self) -> impl Iterator<Item = ProcessId> {
        self.consensus.accepted.committed_config.iter().map(|node| node.process)
    }

    pub(crate) fn master_service(&mut self) -> Option<&mut MasterService> {
        if let Mode::Leader(leader) = &mut self.mode { Some(&mut leader.service) } else { None }
    }

    pub(crate) fn next_state_to_apply(&mut self) -> Option<Arc<ClusterState>> {
        self.to_apply.pop_front()
    }

    pub(crate) fn enqueue(&mut self, event: Event, io: &mut Io<'_, '_>) {
        if let Event::Request(caller, request) = &event
            && let Some(reply) = self.answer_check(request)
        {
            io.respond(*caller, reply);
        } else if let Event::Timer(Tag { kind: tags::STATE_RETRY, .. }) = event {
            self.writer.write(&self.consensus, io);
        } else {
            self.queue.push_back(event);
        }
    }

    pub(crate) fn on_stored(&mut self, outcome: DiskOutcome, io: &mut Io<'_, '_>) {
        self.writer.on_stored(outcome, io);
    }

    /// Handles queued events until one has to wait for the disk.
    pub(crate) fn poll(&mut self, io: &mut Io<'_, '_>) {
        while !self.writer.poll(&mut self.consensus, io) {
            self.out.flush(io);
            if let Mode::Leader(leader) = &mut self.mode
                && !leader.is_publishing()
            {
                leader.service.schedule(io);
            }
            match self.queue.pop_front() {
                Some(Event::Request(caller, request)) => self.on_request(caller, request, io),
                Some(Event::Response(from, call, reply)) => {
                    self.on_response(from, call, &reply, io)
                }
                Some(Event::Disconnected(node)) => self.on_failure(node, Failure::Disconnected, io),
                Some(Event::Timer(tag)) => self.on_timer(tag, io),
                None => return,
            }
            self.advance(io);
        }
    }

    /// Takes the steps that the last event has enabled.
    fn advance(&mut self, io: &mut Io<'_, '_>) {
        match &mut self.mode {
            Mode::Candidate(candidate) => {
                candidate.bootstrap(&io.settings.initial_masters, &mut self.consensus);
                if candidate.can_stand(&self.consensus) {
                    self.scheduler.start(io);
                }
            }
            Mode::Follower(_) => {}
            Mode::Leader(leader) => {
                let stamp = leader.state.stamp;
                match leader.complete(io) {
                    Some(true) if self.consensus.commit(stamp) => {
                        leader.service.on_published(io);
                        // The master is the last node to apply a state.
                        self.apply_accepted();
                    }
                    Some(_) => {
                        events::record(events::STEPPED_DOWN, &[stamp.version], io.ctx);
                        return self.become_candidate(io);
                    }
                    None if leader.is_publishing() => return,
                    None => {}
                }
                // A node in a higher term can join only after another election.
                self.ensure_term(io.ctx.me(), self.max_term_seen, io);
            }
        }
    }

    const fn master(&self) -> Option<ProcessId> {
        match self.mode {
            Mode::Candidate(_) => None,
            Mode::Follower(master) => Some(master),
            Mode::Leader(_) => Some(self.consensus.me.id.process),
        }
    }

    fn apply_accepted(&mut self) {
        self.applied = Some(Arc::clone(&self.consensus.accepted));
        if self.master().is_some() {
            self.scheduler.stop();
            self.to_apply.extend(self.applied.clone());
        } else {
            self.apply_no_master_block();
        }
    }

    fn apply_no_master_block(&mut self) {
        if let Some(state) = self.applied.take() {
            self.to_apply.push_back(Arc::new(ClusterState { master: None, ..(*state).clone() }));
        }
    }

    /// Votes for `candidate` if `term` is new. Returns whether it is.
    fn ensure_term(&mut self, candidate: ProcessId, term: u64, io: &mut Io<'_, '_>) -> bool {
        let is_new = self.consensus.start_join(candidate, term, self.master());
        if is_new {
            io.ctx.check(self.elections.may_vote(term));
            io.ctx.tracepoint(events::VOTED.tracepoint());
            self.become_candidate(io);
        }
        is_new
    }

    fn send_join(&mut self, node: ProcessId) {
        let (term, vote) = (self.consensus.term, self.consensus.vote_for(node));
        if !self.writer.has_failed && !self.pending_joins.contains(&(node, term)) {
            self.pending_joins.push((node, term));
            let join = Join {
                member: self.consensus.me,
                term,
                cluster: self.consensus.accepted.cluster(),
                vote,
            };
            self.out.call(node, Coordination::Join(join), Call::Join { term }, None);
        }
    }

    fn set_mode(&mut self, mode: Mode, io: &mut Io<'_, '_>) {
        self.checks.retain(|_| false);
        match std::mem::replace(&mut self.mode, mode) {
            Mode::Candidate(candidate) => {
                for (member, caller) in candidate.joins.into_values() {
                    match self.master_service() {
                        Some(service) => service.submit(Task::NodeJoin(member), Some(caller)),
                        None => self.out.respond(caller, Err(Error::Rejected)),
                    }
                }
            }
            Mode::Follower(_) => {}
            Mode::Leader(leader) => leader.close(io),
        }
    }

    fn become_candidate(&mut self, io: &mut Io<'_, '_>) {
        if self.master().is_some() {
            self.candidacies += 1;
            self.set_mode(
                Mode::Candidate(Candidate::new(self.candidacies, self.consensus.me, io)),
                io,
            );
            self.claim.release(io.ctx);
            self.apply_no_master_block();
        }
    }

    fn become_follower(&mut self, master: ProcessId, io: &mut Io<'_, '_>) {
        if self.master() != Some(master) {
            self.set_mode(Mode::Follower(master), io);
            let check = Coordination::LeaderCheck(self.consensus.me);
            self.checks.start(master, check, io.settings.leader_check, &mut self.out);
            self.claim.follow(self.consensus.term, io.ctx);
        }
    }

    fn become_leader(&mut self, io: &mut Io<'_, '_>) {
        let Consensus { me, term, ref accepted, .. } = self.consensus;
        io.ctx.check(self.elections.may_lead(term, accepted));
        let mut leader = Leader::new(Arc::clone(accepted));
        leader.service.submit(Task::NodeJoin(me), None);
        if !me.roles.voting_only {
            self.claim.lead(Role::Active, term, accepted.stamp.version, io.ctx);
            events::record(events::ELECTED, &[term], io.ctx);
            io.ctx.tracepoint(events::ELECTION_WON.tracepoint());
        }
        self.set_mode(Mode::Leader(Box::new(leader)), io);
    }

    fn on_failure(&mut self, node: ProcessId, failure: Failure, io: &mut Io<'_, '_>) {
        if !self.checks.covers(node) {
            return;
        }
        self.checks.retain(|other| other != node);
        let fields = [node.0.into(), failure as u64];
        if let Mode::Leader(leader) = &mut self.mode {
            events::record(events::FOLLOWER_LOST, &fields, io.ctx);
            io.ctx.tracepoint(events::NODE_FAILED.tracepoint());
            leader.service.submit(Task::NodeLeft(leader.state.nodes[&node]), None);
        } else {
            events::record(events::MASTER_LOST, &fields, io.ctx);
            io.ctx.tracepoint(events::MASTER_FAILED.tracepoint());
            self.become_candidate(io);
        }
    }
}
