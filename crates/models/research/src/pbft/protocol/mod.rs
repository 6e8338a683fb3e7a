//! A PBFT replica as a pure state machine (Castro and Liskov, OSDI 1999).
//!
//! This file has the normal case: PRE-PREPARE, PREPARE, COMMIT and execution.

mod catch_up;
mod durable;
#[cfg(test)]
mod tests;
mod view_change;

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;

use self::durable::Durable;
pub(super) use self::durable::Entry;
use super::bugs::Rules;
use super::messages::{Certificate, Group, Message, Proposal, Signers, ViewChange, Vote};
use crate::journal::edit_log::{EditLog, Request};

#[derive(Clone, Copy, Debug)]
pub(super) enum To {
    Peers,
    Replica(usize),
    Client(ProcessId),
}

#[derive(Clone, Debug)]
pub(super) enum Effect {
    Send(To, Message),
    /// Must be durable before later messages are sent, unless it is `Entry::Committed`.
    Log(Entry),
    RewriteLog(Vec<Entry>),
    /// Restarts the view change timer with this multiple of the timeout, or stops it.
    Timer(Option<u64>),
    Executed(Vote),
    /// The state was replaced by the checkpoint with this sequence number.
    Restored(u64),
    Transferred {
        sequence: u64,
        from: usize,
    },
    ViewChangeStarted(u64),
    ViewEntered(u64),
}

/// Each replica's latest vote, by sequence number. A vote may arrive before its proposal.
#[derive(Clone, Default)]
struct Votes(OrdMap<u64, OrdMap<usize, Vote>>);

impl Votes {
    fn add(&mut self, from: usize, vote: Vote) {
        let latest = self.0.entry(vote.sequence).or_default().entry(from).or_insert(vote);
        if latest.view <= vote.view {
            *latest = vote;
        }
    }

    fn quorum_for(&self, vote: Vote, group: Group) -> Option<Signers> {
        let votes = self.0.get(&vote.sequence)?;
        let signers = || votes.iter().filter(|(_, cast)| **cast == vote).map(|(from, _)| *from);
        (group.quorum() <= signers().count()).then(|| signers().collect())
    }
}

#[derive(Clone)]
pub(super) struct Replica {
    me: usize,
    group: Group,
    checkpoint_interval: u64,
    rules: Rules,
    durable: Durable,
    state: EditLog,
    executed: u64,
    executed_at_tick: u64,
    /// Requests that have not been executed, oldest first. The timer runs for the oldest.
    pending: Vec<Request>,
    prepares: Votes,
    commits: Votes,
    checkpoint_votes: Votes,
    /// Checkpoints that are not yet stable.
    checkpoints: OrdMap<u64, Arc<EditLog>>,
    view_changes: OrdMap<usize, Arc<ViewChange>>,
    /// View changes since a request was last executed.
    failed_views: u32,
    is_timer_running: bool,
    pub(super) effects: Vec<Effect>,
}

impl Replica {
    pub(super) fn new(me: usize, group: Group, checkpoint_interval: u64, rules: Rules) -> Replica {
        Replica {
            me,
            group,
            checkpoint_interval,
            rules,
            durable: Durable::default(),
            state: EditLog::default(),
            executed: 0,
            executed_at_tick: 0,
            pending: Vec::new(),
            prepares: Votes::default(),
            commits: Votes::default(),
            checkpoint_votes: Votes::default(),
            checkpoints: OrdMap::new(),
            view_changes: OrdMap::new(),
            failed_views: 0,
            is_timer_running: false,
            effects: Vec::new(),
        }
    }

    pub(super) fn is_primary(&self) -> bool {
        self.durable.is_active() && self.group.primary(self.durable.view) == self.me
    }

    /// Handles an authenticated message from another replica.
    pub(super) fn on_message(&mut self, from: usize, message: Message) {
        match message {
            Message::Request(request) => self.on_request(request),
            Message::PrePrepare(proposal) => self.on_pre_prepare(from, proposal),
            Message::Prepare(vote) if self.is_in_window(vote.sequence) => {
                self.prepares.add(from, vote);
                self.advance(vote.sequence);
            }
            Message::Commit(vote) if self.is_in_window(vote.sequence) => {
                self.commits.add(from, vote);
                self.advance(vote.sequence);
            }
            Message::Prepare(_) | Message::Commit(_) | Message::Reply(..) => {}
            Message::Checkpoint { sequence, digest } => {
                self.on_checkpoint(from, sequence, digest);
                self.propose();
            }
            Message::ViewChange(change) => self.on_view_change(from, change),
            Message::NewView(new) => self.on_new_view(new),
            Message::Status(status) => self.on_status(from, status),
            Message::Committed(proof) => self.on_committed(proof),
            Message::State { proof, state, .. } => self.on_state(from, proof, state),
        }
    }

    pub(super) fn on_request(&mut self, request: Request) {
        if self.state.has_executed(request.id) {
            return self.execute(&request);
        }
        match self.pending.iter_mut().find(|it| it.id.client == request.id.client) {
            Some(older) if older.id < request.id => *older = request,
            Some(_) => {}
            None => self.pending.push(request),
        }
        self.update_timer();
        self.propose();
    }

    /// Whether a sequence number is between the low and high water marks.
    const fn is_in_window(&self, sequence: u64) -> bool {
        let low = self.durable.stable.sequence;
        low < sequence && sequence - low <= self.checkpoint_interval.saturating_mul(2)
    }

    fn propose(&mut self) {
        while self.is_primary() {
            let Durable { view, accepted, stable, .. } = &self.durable;
            let last = accepted.last_key_value().map_or(0, |(sequence, _)| *sequence);
            let sequence = last.max(stable.sequence).max(self.view_floor()) + 1;
            let is_new = |request: &&Request| {
                let open = accepted.range(self.executed + 1..);
                open.filter_map(|(_, it)| it.request.as_ref()).all(|it| it.id != request.id)
            };
            let request = self.pending.iter().find(is_new).cloned();
            if request.is_none() || !self.is_in_window(sequence) {
                return;
            }
            let proposal = Proposal { view: *view, sequence, request };
            self.log(Entry::Accepted(proposal.clone()));
            self.send(To::Peers, Message::PrePrepare(proposal.clone()));
            self.prepare(proposal.vote());
        }
    }

    fn on_pre_prepare(&mut self, from: usize, proposal: Proposal) {
        let vote = proposal.vote();
        if self.durable.is_active()
            && vote.view == self.durable.view
            && from == self.group.primary(vote.view)
            && self.is_in_window(vote.sequence)
            && self.view_floor() < vote.sequence
            && !self.durable.accepted.contains_key(&vote.sequence)
        {
            self.log(Entry::Accepted(proposal));
            self.prepare(vote);
        }
    }

    /// Votes for an accepted proposal. The PRE-PREPARE counts as the primary's vote.
    fn prepare(&mut self, vote: Vote) {
        self.prepares.add(self.group.primary(vote.view), vote);
        if !self.is_primary() {
            self.prepares.add(self.me, vote);
            self.send(To::Peers, Message::Prepare(vote));
        }
        self.advance(vote.sequence);
    }

    fn is_prepared(&self, vote: Vote) -> bool {
        self.durable.prepared.get(&vote.sequence).is_some_and(|it| it.proposal.view == vote.view)
    }

    fn advance(&mut self, sequence: u64) {
        let Some(proposal) = self.durable.accepted.get(&sequence).cloned() else { return };
        let vote = proposal.vote();
        if !self.is_prepared(vote) {
            let Some(signers) = self.prepares.quorum_for(vote, self.group) else { return };
            self.log(Entry::Prepared(Certificate { proposal: proposal.clone(), signers }));
            self.send(To::Peers, Message::Commit(vote));
        }
        self.commits.add(self.me, vote);
        if let Some(signers) = self.commits.quorum_for(vote, self.group) {
            self.on_committed(Certificate { proposal, signers });
        }
    }

    fn on_committed(&mut self, proof: Certificate) {
        let sequence = proof.proposal.sequence;
        let is_new = self.executed < sequence && !self.durable.committed.contains_key(&sequence);
        if is_new && self.is_quorum(&proof.signers) {
            self.log(Entry::Committed(proof));
            self.execute_committed();
        }
    }

    fn execute_committed(&mut self) {
        while let Some(proof) = self.durable.committed.get(&(self.executed + 1)) {
            let proposal = proof.proposal.clone();
            self.executed += 1;
            self.effects.push(Effect::Executed(proposal.vote()));
            if let Some(request) = &proposal.request {
                self.execute(request);
            }
            if self.executed.is_multiple_of(self.checkpoint_interval) {
                self.take_checkpoint();
            }
        }
        let oldest_is_done = self.pending.first().is_some_and(|it| self.state.has_executed(it.id));
        self.pending.retain(|request| !self.state.has_executed(request.id));
        if oldest_is_done && self.durable.is_active() {
            self.failed_views = 0;
            self.restart_timer();
        }
        self.update_timer();
        self.propose();
    }

    fn execute(&mut self, request: &Request) {
        if let Some(reply) = self.state.execute(request) {
            self.send(To::Client(request.id.client.0), Message::Reply(request.id, reply));
        }
    }

    const fn is_quorum(&self, signers: &[usize]) -> bool {
        self.group.quorum() <= signers.len()
    }

    fn log(&mut self, entry: Entry) {
        self.durable.apply(entry.clone());
        self.effects.push(Effect::Log(entry));
    }

    fn send(&mut self, to: To, message: Message) {
        self.effects.push(Effect::Send(to, message));
    }
}
