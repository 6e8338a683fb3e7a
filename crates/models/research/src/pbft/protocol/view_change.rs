//! Replaces a primary that does not get requests executed.

use std::sync::Arc;

use hadr_core::collections::OrdMap;

use super::{Effect, Entry, Replica, To};
use crate::pbft::messages::{Message, NewView, Proposal, ViewChange};

/// Limits the timeout, so that the group recovers soon after a long outage.
const DOUBLINGS_MAX: u32 = 5;

/// The latest stable checkpoint on which a view builds.
fn floor(new: &NewView) -> u64 {
    new.changes.iter().map(|change| change.stable.sequence).max().unwrap_or(0)
}

impl Replica {
    pub(super) fn view_floor(&self) -> u64 {
        self.durable.new_view.as_deref().map_or(0, floor)
    }

    /// During a view change the timer waits for a quorum, so that no replica runs ahead alone.
    pub(super) fn update_timer(&mut self) {
        let should_run = if self.durable.is_active() {
            !self.pending.is_empty()
        } else {
            let changes = self.view_changes.values().filter(|it| self.durable.view <= it.view);
            self.group.quorum() <= changes.count()
        };
        if std::mem::replace(&mut self.is_timer_running, should_run) != should_run {
            let factor = 1 << self.failed_views.saturating_sub(1).min(DOUBLINGS_MAX);
            self.effects.push(Effect::Timer(should_run.then_some(factor)));
        }
    }

    pub(super) fn restart_timer(&mut self) {
        self.is_timer_running = false;
        self.effects.push(Effect::Timer(None));
        self.update_timer();
    }

    pub(in crate::pbft) fn on_timeout(&mut self) {
        self.start_view_change(self.durable.view + 1);
    }

    pub(super) fn start_view_change(&mut self, view: u64) {
        self.failed_views += 1;
        self.log(Entry::ViewChange(view));
        self.effects.push(Effect::ViewChangeStarted(view));
        self.restart_timer();
        let prepared = self.durable.prepared.values().cloned().collect();
        let change = Arc::new(ViewChange { view, stable: self.durable.stable.clone(), prepared });
        self.send(To::Peers, Message::ViewChange(Arc::clone(&change)));
        self.on_view_change(self.me, change);
    }

    fn is_valid(&self, change: &ViewChange) -> bool {
        (change.stable.sequence == 0 || self.is_quorum(&change.stable.signers))
            && change.prepared.iter().all(|proof| self.is_quorum(&proof.signers))
    }

    pub(super) fn on_view_change(&mut self, from: usize, change: Arc<ViewChange>) {
        let is_known = self.view_changes.get(&from).is_some_and(|it| change.view <= it.view);
        if is_known || !self.is_valid(&change) {
            return;
        }
        self.view_changes.insert(from, change);
        let view = self.durable.view;
        let later = || self.view_changes.values().map(|it| it.view).filter(|it| view < *it);
        // Among f+1 replicas, at least one is correct.
        if let Some(next) = later().min().filter(|_| self.group.tolerated() < later().count()) {
            return self.start_view_change(next);
        }
        self.update_timer();
        let changes =
            Vec::from_iter(self.view_changes.values().filter(|it| it.view == view).cloned());
        let is_next_primary = !self.durable.is_active() && self.group.primary(view) == self.me;
        if is_next_primary && self.group.quorum() <= changes.len() {
            self.on_new_view(Arc::new(NewView { view, changes }));
        }
    }

    /// The message bears the primary's signature, so any replica may relay it.
    pub(super) fn on_new_view(&mut self, new: Arc<NewView>) {
        let is_new = (self.durable.view, self.durable.is_active()) < (new.view, true);
        let valid = new.changes.iter().filter(|it| it.view == new.view && self.is_valid(it));
        if !is_new || valid.count() < self.group.quorum().max(new.changes.len()) {
            return;
        }
        self.log(Entry::ViewChange(new.view));
        self.log(Entry::NewView(Arc::clone(&new)));
        self.accept_carried_over(&new);
        self.effects.push(Effect::ViewEntered(new.view));
        if self.is_primary() {
            self.send(To::Peers, Message::NewView(new));
        }
        self.restart_timer();
        self.prepare_accepted();
        self.propose();
    }

    /// Keeps each request that may have committed at its sequence number. Null requests fill gaps.
    pub(super) fn accept_carried_over(&mut self, new: &NewView) {
        let mut latest = OrdMap::new();
        for proof in new.changes.iter().flat_map(|change| (self.rules.carried_over)(change)) {
            let known = latest.entry(proof.proposal.sequence).or_insert(&proof.proposal);
            if known.view < proof.proposal.view {
                *known = &proof.proposal;
            }
        }
        let last = latest.last_key_value().map_or(0, |(sequence, _)| *sequence);
        for sequence in floor(new).max(self.durable.stable.sequence) + 1..=last {
            let request = latest.get(&sequence).and_then(|proposal| proposal.request.clone());
            self.log(Entry::Accepted(Proposal { view: new.view, sequence, request }));
        }
    }

    pub(super) fn prepare_accepted(&mut self) {
        for vote in Vec::from_iter(self.durable.accepted.values().map(Proposal::vote)) {
            self.prepare(vote);
        }
    }
}
