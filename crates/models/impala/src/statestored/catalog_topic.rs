//! Distributes the `catalog-update` topic and tracks each subscriber's version.
//!
//! Follows Impala `Statestore::GetMinSubscriberTopicVersion`. Empty updates to coordinators are
//! skipped.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Tag;
use hadr_core::engine::random::distributions::uniform;
use hadr_core::engine::random::rng::Purpose;
use hadr_core::engine::time::SimDuration;

use super::super::api::{Delta, HAS_CATALOG, SubscriberMessage};
use super::super::call::CallResult;
use super::{Statestored, TOPIC};

const PHASE: Purpose = Purpose::named("statestored/topic-phase");

impl Statestored {
    /// Schedules the next update. A catalogd is always polled; a coordinator is updated only when
    /// it is behind.
    pub(super) fn schedule_topic_update(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let Some(subscriber) = self.subscribers.get_mut(&id) else { return };
        let is_current = !subscriber.is_catalogd && subscriber.catalog == self.catalog.last();
        if is_current || std::mem::replace(&mut subscriber.topic_scheduled, true) {
            return;
        }
        // Each subscriber has a random phase, because upstream schedules drift apart with call
        // latency.
        let phase = uniform(SimDuration::ZERO, self.options.topic, ctx.random(PHASE, id).first());
        let period = self.options.topic.as_nanos().max(1);
        let elapsed = ctx.now().monotonic.since(subscriber.registered) + phase;
        let elapsed = elapsed.as_nanos() % period;
        ctx.arm(SimDuration::from_nanos(period - elapsed), Tag::with(TOPIC, id));
    }

    pub(super) fn on_topic_due(&mut self, id: u64) {
        if let Some(subscriber) = self.subscribers.get_mut(&id) {
            subscriber.topic_scheduled = false;
            self.topics.enqueue(id);
        }
    }

    /// The topic version, minimum subscriber version and delta to send. `None` for a standby
    /// catalogd.
    pub(super) fn topic_for(&self, entry: u64) -> Option<(u64, u64, Delta)> {
        let subscriber = self.subscribers.get(&entry)?;
        let active = self.catalogds.active().map(|(active, _)| active);
        let receives_topic = |process, is_catalogd: bool| !is_catalogd || active == Some(process);
        let waits_for_all = !self.options.rules.spares_standby;
        let counted = self.subscribers.values();
        let counted = counted
            .filter(|entry| waits_for_all || receives_topic(entry.process, entry.is_catalogd));
        let min_version = counted.map(|entry| entry.catalog).min().unwrap_or(0);
        let delta = match subscriber.is_catalogd {
            true => Delta::default(), // a catalogd only publishes
            false => self.catalog.after(subscriber.catalog),
        };
        let receives_topic = receives_topic(subscriber.process, subscriber.is_catalogd);
        receives_topic.then(|| (self.catalog.last(), min_version, delta))
    }

    pub(super) fn on_topic_response(
        &mut self,
        id: u64,
        result: &CallResult<SubscriberMessage>,
        ctx: &mut Ctx<'_>,
    ) {
        if let CallResult::Response(SubscriberMessage::HasCatalog { version, published, delta }) =
            result
        {
            if let Some(subscriber) = self.subscribers.get_mut(&id) {
                let is_ahead = !subscriber.is_catalogd && self.catalog.last() < *version;
                subscriber.catalog = if is_ahead { 0 } else { *version };
            }
            // The topic is not transient, so updates from an unregistered catalogd still apply.
            let from = self.topics.callee(id);
            let is_accepted =
                self.catalogds.active().is_none_or(|(active, _)| Some(active) == from);
            // Versions are timestamps here, and another catalogd's clock may be behind.
            let is_newer = self.catalog.last() < *published;
            if is_accepted && delta.reset != 0 && (is_newer || delta.reset != self.catalog.reset())
            {
                if !is_newer {
                    self.subscribers.values_mut().for_each(|other| other.catalog = 0);
                }
                if delta.reset != self.catalog.reset() {
                    ctx.open_gate(HAS_CATALOG);
                }
                self.catalog.apply(*published, delta);
                for other in self.subscribers.keys().copied().collect::<Vec<_>>() {
                    self.schedule_topic_update(other, ctx);
                }
            }
        }
        match self.subscribers.contains_key(&id) {
            true => self.schedule_topic_update(id, ctx),
            false => self.topics.remove(id, ctx),
        }
    }
}
