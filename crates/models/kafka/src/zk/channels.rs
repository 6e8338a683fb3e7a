//! The controller's queue for each broker: `ControllerChannelManager`.
//!
//! A request is retried until it is answered or the broker's registration disappears.

use std::collections::VecDeque;

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, SimDuration};

use crate::keys::ms;
use crate::network::{Channel, Link, Network};
use crate::wire::{Error, LeaderAndIsr, Request, Response};

const RETRY_BACKOFF: SimDuration = ms(100);

#[derive(Clone, Default)]
pub(crate) struct BrokerChannels(OrdMap<ProcessId, VecDeque<LeaderAndIsr>>);

impl BrokerChannels {
    pub(super) fn has(&self, broker: ProcessId) -> bool {
        self.0.contains_key(&broker)
    }

    pub(super) fn push(&mut self, broker: ProcessId, request: LeaderAndIsr) {
        self.0.entry(broker).or_default().push_back(request);
    }

    pub(super) fn remove(&mut self, broker: ProcessId, net: &mut Network, ctx: &mut Ctx<'_>) {
        self.0.remove(&broker);
        net.close(Channel::LeaderAndIsr.to(broker), ctx);
    }

    pub(crate) fn on_response(
        &mut self,
        link: Link,
        response: &Response,
        net: &mut Network,
        ctx: &mut Ctx<'_>,
    ) {
        if matches!(response, Response::Failed(Error::Network)) {
            net.back_off(link, RETRY_BACKOFF, ctx);
        } else if let Some(queue) = self.0.get_mut(&link.peer) {
            queue.pop_front();
        }
    }

    pub(super) fn poll(&self, timeout: SimDuration, net: &mut Network, ctx: &mut Ctx<'_>) {
        for (broker, queue) in &self.0 {
            let link = Channel::LeaderAndIsr.to(*broker);
            if let Some(request) = queue.front()
                && net.ready(link, timeout, ctx)
            {
                net.call(link, Request::LeaderAndIsr(request.clone()), timeout, ctx);
            }
        }
    }
}
