//! Checkpoints, and how a replica catches up: from its disk, by retransmission or state transfer.

use std::sync::Arc;

use super::{Effect, Entry, Replica, To};
use crate::journal::edit_log::EditLog;
use crate::pbft::messages::{Message, StableCheckpoint, Status, Vote};

impl Replica {
    pub(in crate::pbft) fn recover(&mut self, entries: Vec<Entry>) {
        entries.into_iter().for_each(|entry| self.durable.apply(entry));
        // After a process crash, the entries may be only in the page cache.
        self.effects.push(Effect::RewriteLog(self.durable.entries()));
        self.state = EditLog::clone(&self.durable.stable_state);
        self.executed = self.durable.stable.sequence;
        self.effects.push(Effect::Restored(self.executed));
        // The log may end between a NEW-VIEW and its proposals.
        if let Some(new) = self.durable.new_view.clone() {
            self.accept_carried_over(&new);
        }
        self.execute_committed();
        self.prepare_accepted();
        if !self.durable.is_active() {
            self.start_view_change(self.durable.view);
        }
    }

    pub(super) fn take_checkpoint(&mut self) {
        let (sequence, digest) = (self.executed, self.state.digest());
        self.checkpoints.insert(sequence, Arc::new(self.state.clone()));
        self.send(To::Peers, Message::Checkpoint { sequence, digest });
        self.on_checkpoint(self.me, sequence, digest);
    }

    pub(super) fn on_checkpoint(&mut self, from: usize, sequence: u64, digest: u64) {
        if !self.is_in_window(sequence) {
            return;
        }
        let vote = Vote { view: 0, sequence, digest };
        self.checkpoint_votes.add(from, vote);
        if let Some(state) = self.checkpoints.get(&sequence).filter(|it| it.digest() == digest)
            && let Some(signers) = self.checkpoint_votes.quorum_for(vote, self.group)
        {
            self.stabilize(StableCheckpoint { sequence, digest, signers }, Arc::clone(state));
        }
    }

    fn stabilize(&mut self, proof: StableCheckpoint, state: Arc<EditLog>) {
        for votes in [&mut self.prepares, &mut self.commits, &mut self.checkpoint_votes] {
            votes.0.retain(|sequence, _| proof.sequence < *sequence);
        }
        self.checkpoints.retain(|sequence, _| proof.sequence < *sequence);
        self.durable.apply(Entry::Stable(proof, state));
        self.effects.push(Effect::RewriteLog(self.durable.entries()));
    }

    pub(super) fn on_state(&mut self, from: usize, proof: StableCheckpoint, state: Arc<EditLog>) {
        let is_valid = self.is_quorum(&proof.signers) && state.digest() == proof.digest;
        if !is_valid || proof.sequence <= self.durable.stable.sequence {
            return;
        }
        if self.executed < proof.sequence {
            (self.executed, self.state) = (proof.sequence, EditLog::clone(&state));
            self.effects.push(Effect::Restored(self.executed));
            self.effects.push(Effect::Transferred { sequence: proof.sequence, from });
        }
        self.stabilize(proof, state);
        self.execute_committed();
    }

    pub(in crate::pbft) fn status(&self) -> Status {
        Status {
            view: self.durable.view,
            is_active: self.durable.is_active(),
            stable: self.durable.stable.sequence,
            executed: self.executed,
            last_txid: self.state.last_txid(),
        }
    }

    pub(in crate::pbft) fn on_tick(&mut self) {
        let is_stalled =
            std::mem::replace(&mut self.executed_at_tick, self.executed) == self.executed;
        let last_voted = self.commits.0.last_key_value().map_or(0, |(sequence, _)| *sequence);
        if is_stalled || self.executed + 1 < last_voted {
            self.send(To::Peers, Message::Status(self.status()));
        }
        // The client may be unable to reach the primary.
        if self.durable.is_active() && !self.is_primary() {
            let primary = To::Replica(self.group.primary(self.durable.view));
            let requests = self.pending.iter().cloned().map(Message::Request);
            self.effects.extend(requests.map(|request| Effect::Send(primary, request)));
        }
    }

    pub(super) fn on_status(&mut self, from: usize, peer: Status) {
        let durable = &self.durable;
        let mut missing = Vec::new();
        if peer.stable < durable.stable.sequence {
            let (proof, state) = (durable.stable.clone(), Arc::clone(&durable.stable_state));
            missing.push(Message::State { bytes: state.bytes_after(peer.last_txid), proof, state });
        }
        let committed = durable.committed.range(peer.executed + 1..);
        missing.extend(committed.map(|(_, proof)| Message::Committed(proof.clone())));
        for (&sequence, state) in self.checkpoints.range(peer.stable + 1..) {
            missing.push(Message::Checkpoint { sequence, digest: state.digest() });
        }
        if (peer.view, peer.is_active) < (durable.view, true) {
            let change = || self.view_changes.get(&self.me).cloned().map(Message::ViewChange);
            missing.extend(durable.new_view.clone().map(Message::NewView).or_else(change));
        }
        if peer.view == durable.view {
            for (_, proposal) in durable.accepted.range(peer.executed.max(self.executed) + 1..) {
                let vote = proposal.vote();
                missing.push(match self.is_primary() {
                    true => Message::PrePrepare(proposal.clone()),
                    false => Message::Prepare(vote),
                });
                missing.extend(self.is_prepared(vote).then_some(Message::Commit(vote)));
            }
        }
        missing.into_iter().for_each(|message| self.send(To::Replica(from), message));
    }
}
