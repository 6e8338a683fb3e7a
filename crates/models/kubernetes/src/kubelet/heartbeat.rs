//! Renews a node's lease, after `component-helpers/apimachinery/lease/controller.go`.

use hadr_core::engine::random::distributions::uniform;
use hadr_core::engine::{Ctx, Purpose, SimDuration, Tag};
use hadr_etcd::api::Request;

use super::RENEW;
use crate::informer::Informer;
use crate::objects::{NODE_LEASES, key};

const JITTER: Purpose = Purpose::named("kube/node-lease-jitter");
const TIMEOUT: SimDuration = SimDuration::from_secs(10);
const BACKOFF_MIN: SimDuration = SimDuration::from_millis(200);
const BACKOFF_MAX: SimDuration = SimDuration::from_secs(7);

#[derive(Clone, Debug)]
pub(super) struct Heartbeat {
    interval: SimDuration,
    backoff: SimDuration,
    renewals: u64,
}

impl Heartbeat {
    pub(super) fn new(lease_duration: SimDuration) -> Heartbeat {
        Heartbeat { interval: lease_duration.scaled(1, 4), backoff: SimDuration::ZERO, renewals: 0 }
    }

    pub(super) fn renew(&mut self, api: &mut Informer, ctx: &mut Ctx<'_>) {
        self.renewals += 1;
        api.call(0, Request::put(key(NODE_LEASES, ctx.me()), [self.renewals].into()), TIMEOUT, ctx);
    }

    pub(super) fn on_reply(&mut self, is_renewed: bool, ctx: &mut Ctx<'_>) {
        let delay = if is_renewed {
            self.backoff = SimDuration::ZERO;
            let word = ctx.random(JITTER, self.renewals).first();
            uniform(self.interval, self.interval.scaled(104, 100), word)
        } else {
            self.backoff = self.backoff.times(2).clamp(BACKOFF_MIN, BACKOFF_MAX);
            self.backoff
        };
        ctx.arm(delay, Tag::new(RENEW));
    }
}
