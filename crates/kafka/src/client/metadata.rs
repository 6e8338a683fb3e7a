//! A client's cached metadata and its refresh: `Metadata` and `DefaultMetadataUpdater`.

use hadr_core::engine::config::Config;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, SimDuration, Tag, Timer};

use crate::client_keys::{self as keys, Recovery};
use crate::network::{Backoff, CONNECT_TIMEOUT_MAX, Channel, Network, Status};
use crate::tags;
use crate::wire::{ClusterView, Request, Response};

#[derive(Clone)]
pub(super) struct Metadata {
    /// The brokers to return to if no known one is available.
    rebootstrap: Option<Vec<ProcessId>>,
    backoff: Backoff,
    max_age: SimDuration,
    pub(super) view: ClusterView,
    pub(super) is_stale: bool,
    /// The broker that has the request in flight.
    pub(super) asked: Option<ProcessId>,
    is_backing_off: bool,
    /// Consecutive refreshes without a new leader epoch.
    unchanged: u32,
    expiry: Timer,
}

impl Metadata {
    pub(super) fn new(brokers: Vec<ProcessId>, backoff: Backoff, config: &Config) -> Metadata {
        let recovery = config.get(keys::METADATA_RECOVERY_STRATEGY);
        Metadata {
            rebootstrap: (recovery == Recovery::Rebootstrap).then(|| brokers.clone()),
            backoff,
            max_age: config.get(keys::METADATA_MAX_AGE),
            view: ClusterView { brokers, ..ClusterView::default() },
            is_stale: false,
            asked: None,
            is_backing_off: false,
            unchanged: 0,
            expiry: Timer::NONE,
        }
    }

    pub(super) const fn on_timer(&mut self, tag: Tag) {
        match tag.kind {
            tags::METADATA_BACKOFF => self.is_backing_off = false,
            tags::METADATA_AGE => (self.is_stale, self.unchanged) = (true, 0),
            _ => {}
        }
    }

    pub(super) fn on_response(&mut self, response: Response, net: &mut Network, ctx: &mut Ctx<'_>) {
        self.asked = None;
        self.unchanged += 1;
        if let Response::Metadata(mut view) = response
            && !view.brokers.is_empty()
        {
            for (new, old) in view.leaders.iter_mut().zip(&self.view.leaders) {
                if new.0 < old.0 {
                    *new = *old;
                } else if old.0 < new.0 {
                    self.unchanged = 1;
                }
            }
            (self.view, self.is_stale) = (view, false);
            ctx.rearm(&mut self.expiry, self.max_age, Tag::new(tags::METADATA_AGE));
        }
        self.is_backing_off = true;
        let delay = net.jittered(self.backoff, self.unchanged - 1, ctx);
        ctx.arm(delay, Tag::new(tags::METADATA_BACKOFF));
    }

    /// `leastLoadedNode`: an idle connection, one being opened, or the broker tried longest ago.
    fn least_loaded(&self, net: &mut Network, ctx: &Ctx<'_>) -> Option<ProcessId> {
        let rank = |broker: &ProcessId| {
            let link = Channel::Client.to(*broker);
            match net.status(link) {
                Status::Idle => Some((0, None)),
                Status::Connecting => Some((1, None)),
                Status::Disconnected => Some((2, net.attempted_at(link))),
                Status::InFlight => Some((3, None)),
                Status::BackingOff => None,
            }
        };
        let best = self.view.brokers.iter().filter_map(rank).min()?;
        let brokers = self.view.brokers.iter().copied();
        let equal = Vec::from_iter(brokers.filter(|broker| rank(broker) == Some(best)));
        net.pick(&equal, ctx)
    }

    pub(super) fn poll(&mut self, timeout: SimDuration, net: &mut Network, ctx: &mut Ctx<'_>) {
        if !self.is_stale || self.is_backing_off || self.asked.is_some() {
            return;
        }
        let broker = self.least_loaded(net, ctx).or_else(|| {
            self.view.brokers = self.rebootstrap.clone()?;
            self.least_loaded(net, ctx)
        });
        if let Some(link) = broker.map(|broker| Channel::Client.to(broker))
            && net.ready(link, CONNECT_TIMEOUT_MAX, ctx)
        {
            net.call(link, Request::Metadata, timeout, ctx);
            self.asked = broker;
        }
    }
}
