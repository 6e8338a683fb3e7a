//! A queue of requests from a broker to the controller: `NodeToControllerChannelManager`.
//!
//! The channel keeps its controller until a request fails. A controller that hangs therefore blocks
//! it for a whole timeout, even if the broker already knows the successor.

use std::collections::VecDeque;

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, SimDuration};

use crate::keys::ms;
use crate::network::{Caller, Channel, Link, Network};
use crate::wire::{ControllerRequest, Error, Request, Response};

pub(super) const RETRY_BACKOFF: SimDuration = ms(50);

#[derive(Clone)]
pub(crate) struct Queued {
    pub(crate) request: ControllerRequest,
    /// The client of a forwarded request.
    pub(crate) caller: Option<Caller>,
}

#[derive(Clone)]
pub(crate) struct ControllerChannel {
    channel: Channel,
    timeout: SimDuration,
    controller: Option<ProcessId>,
    queue: VecDeque<Queued>,
}

impl ControllerChannel {
    pub(crate) const fn new(channel: Channel, timeout: SimDuration) -> ControllerChannel {
        ControllerChannel { channel, timeout, controller: None, queue: VecDeque::new() }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.queue.is_empty()
    }

    pub(crate) fn push(&mut self, request: ControllerRequest, caller: Option<Caller>) {
        self.queue.push_back(Queued { request, caller });
    }

    /// Returns the request that a response completes, or `None` if it will be retried.
    pub(crate) fn on_response(
        &mut self,
        link: Link,
        response: &Response,
        net: &mut Network,
        ctx: &mut Ctx<'_>,
    ) -> Option<Queued> {
        if !matches!(response, Response::Failed(Error::Network | Error::NotController)) {
            return self.queue.pop_front();
        }
        self.controller = None;
        self.queue.retain(|queued| queued.caller.is_none_or(|caller| net.is_waiting(caller)));
        net.close(link, ctx);
        net.back_off(link, RETRY_BACKOFF, ctx);
        None
    }

    /// `known` is the controller according to the broker's metadata.
    pub(crate) fn poll(&mut self, known: Option<ProcessId>, net: &mut Network, ctx: &mut Ctx<'_>) {
        self.controller = self.controller.or(known);
        if let Some((controller, queued)) = self.controller.zip(self.queue.front()) {
            let link = self.channel.to(controller);
            if net.ready(link, self.timeout, ctx) {
                net.call(link, Request::Controller(queued.request.clone()), self.timeout, ctx);
            }
        }
    }
}
