//! Catalog topic: how far the changes of the active catalogd have come.
//!
//! Here: who has which version, when somebody is asked or told.
//! Never here: what changed (`topic`).
//! Modelled on: Impala `Statestore::GetMinSubscriberTopicVersion`, topic `catalog-update`.
//! Left out: updates that would say nothing to a coordinator.

use super::super::api::{Delta, HAS_CATALOG, SubscriberMessage};
use super::super::call::Called;
use super::{Statestored, TOPIC};
use crate::engine::ctx::Ctx;
use crate::engine::dice::Purpose;
use crate::engine::distributions::uniform;
use crate::engine::process::Tag;
use crate::engine::time::SimDuration;

const PHASE: Purpose = Purpose::named("statestored/topic-phase");

impl Statestored {
    /// `catalogd`: it is asked what it has, for ever; a coordinator is told what it lacks.
    pub(super) fn await_topic(&mut self, one: u64, ctx: &mut Ctx<'_>) {
        let Some(subscriber) = self.subscribers.get_mut(&one) else { return };
        let has_all = !subscriber.is_catalogd && subscriber.catalog == self.catalog.last();
        if has_all || std::mem::replace(&mut subscriber.awaits_topic, true) {
            return;
        }
        // Each has a rhythm of its own: upstream's drift apart by the time that each call takes.
        let phase = uniform(SimDuration::ZERO, self.options.topic, ctx.dice(PHASE, one).first());
        let period = self.options.topic.as_nanos().max(1);
        let passed = ctx.now().monotonic.since(subscriber.registered) + phase;
        let passed = passed.as_nanos() % period;
        ctx.arm(SimDuration::from_nanos(period - passed), Tag::with(TOPIC, one));
    }

    pub(super) fn on_topic_due(&mut self, one: u64) {
        if let Some(subscriber) = self.subscribers.get_mut(&one) {
            subscriber.awaits_topic = false;
            self.topics.is_due(one);
        }
    }

    /// What a subscriber is told; none: a standby is told nothing.
    pub(super) fn topic_for(&self, one: u64) -> Option<(u64, u64, Delta)> {
        let subscriber = self.subscribers.get(&one)?;
        let active = self.catalogds.active().map(|(active, _)| active);
        let is_told = |process, is_catalogd: bool| !is_catalogd || active == Some(process);
        let waits_for_all = !self.options.rules.spares_standby;
        let counted = self.subscribers.values();
        let counted = counted.filter(|one| waits_for_all || is_told(one.process, one.is_catalogd));
        let everywhere = counted.map(|one| one.catalog).min().unwrap_or(0);
        let delta = match subscriber.is_catalogd {
            true => Delta::default(), // it publishes, and asks for nothing
            false => self.catalog.after(subscriber.catalog),
        };
        let is_told = is_told(subscriber.process, subscriber.is_catalogd);
        is_told.then(|| (self.catalog.last(), everywhere, delta))
    }

    pub(super) fn on_topic_told(
        &mut self,
        one: u64,
        called: &Called<SubscriberMessage>,
        ctx: &mut Ctx<'_>,
    ) {
        if let Called::Answer(SubscriberMessage::HasCatalog { version, published, delta }) = called
        {
            if let Some(subscriber) = self.subscribers.get_mut(&one) {
                let is_of_another = !subscriber.is_catalogd && self.catalog.last() < *version;
                subscriber.catalog = if is_of_another { 0 } else { *version };
            }
            // The topic is not transient: what comes from one that was taken for gone counts.
            let from = self.topics.callee(one);
            let counts = self.catalogds.active().is_none_or(|(active, _)| Some(active) == from);
            // Versions are times here: the clock of another catalogd may be behind.
            let is_newer = self.catalog.last() < *published;
            if counts && delta.reset != 0 && (is_newer || delta.reset != self.catalog.reset()) {
                if !is_newer {
                    self.subscribers.values_mut().for_each(|other| other.catalog = 0);
                }
                if delta.reset != self.catalog.reset() {
                    ctx.open_gate(HAS_CATALOG);
                }
                self.catalog.take(*published, delta);
                for other in self.subscribers.keys().copied().collect::<Vec<_>>() {
                    self.await_topic(other, ctx);
                }
            }
        }
        match self.subscribers.contains_key(&one) {
            true => self.await_topic(one, ctx),
            false => self.topics.forget(one, ctx),
        }
    }
}
