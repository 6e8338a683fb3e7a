//! Requests to partition leaders, which are retried until their deadline.

use hadr_core::engine::{Ctx, SimDuration, Tag, Timer};

use super::Transport;
use crate::network::{Channel, Link};
use crate::tags;
use crate::wire::{Error, Request, Response};

#[derive(Clone)]
pub(super) struct Call<P> {
    purpose: P,
    /// The channel, and the partition whose leader gets the request.
    to: (Channel, usize),
    request: Request,
    /// Replaces `request.timeout.ms`, for a request that the broker holds.
    pub(super) request_timeout: Option<SimDuration>,
    /// Whether it waits for the earlier calls to the same partition.
    pub(super) is_ordered: bool,
    sent_on: Option<Link>,
    failures: u32,
    number: u64,
    deadline: Timer,
}

impl<P> Call<P> {
    pub(super) const fn new(purpose: P, to: (Channel, usize), request: Request) -> Call<P> {
        Call {
            purpose,
            to,
            request,
            request_timeout: None,
            is_ordered: true,
            sent_on: None,
            failures: 0,
            number: 0,
            deadline: Timer::NONE,
        }
    }

    /// Closes the connection, so that a late response is not taken for that of the next call.
    fn abandon(&self, transport: &mut Transport, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.deadline);
        if let Some(link) = self.sent_on {
            transport.net.close(link, ctx);
        }
    }
}

#[derive(Clone)]
pub(super) struct Calls<P> {
    /// Oldest first.
    pending: Vec<Call<P>>,
    last_number: u64,
}

impl<P> Calls<P> {
    pub(super) fn new(owner: u8) -> Calls<P> {
        Calls { pending: Vec::new(), last_number: u64::from(owner) << 56 }
    }

    pub(super) fn purposes(&self) -> impl Iterator<Item = &P> {
        self.pending.iter().map(|call| &call.purpose)
    }

    /// Whether a call on the channel is being retried, or has found no leader.
    pub(super) fn is_failing(&self, channel: Channel) -> bool {
        self.pending.iter().any(|call| call.to.0 == channel && 0 < call.failures)
    }

    pub(super) fn begin(&mut self, call: Call<P>, timeout: SimDuration, ctx: &mut Ctx<'_>) {
        self.last_number += 1;
        let deadline = ctx.arm(timeout, Tag::with(tags::CALL_DEADLINE, self.last_number));
        self.pending.push(Call { number: self.last_number, deadline, ..call });
    }

    pub(super) fn cancel(
        &mut self,
        matches: impl Fn(&P) -> bool,
        transport: &mut Transport,
        ctx: &mut Ctx<'_>,
    ) {
        for call in self.pending.extract_if(.., |call| matches(&call.purpose)) {
            call.abandon(transport, ctx);
        }
    }

    pub(super) fn on_timer(
        &mut self,
        tag: Tag,
        transport: &mut Transport,
        ctx: &mut Ctx<'_>,
    ) -> Option<(P, Response)> {
        let is_due = |call: &Call<P>| tag == Tag::with(tags::CALL_DEADLINE, call.number);
        let call = self.pending.remove(self.pending.iter().position(is_due)?);
        call.abandon(transport, ctx);
        transport.metadata.is_stale = true;
        Some((call.purpose, Response::Failed(Error::TimedOut)))
    }

    /// Returns the purpose of the call that the response completes.
    pub(super) fn on_response(
        &mut self,
        link: Link,
        response: &Response,
        transport: &mut Transport,
        ctx: &mut Ctx<'_>,
    ) -> Option<P> {
        let index = self.pending.iter().position(|call| call.sent_on == Some(link))?;
        if response.error().is_some_and(Error::is_retriable) {
            let call = &mut self.pending[index];
            transport.on_retriable_error(link, call.failures, ctx);
            (call.sent_on, call.failures) = (None, call.failures + 1);
            return None;
        }
        let call = self.pending.remove(index);
        ctx.cancel(call.deadline);
        Some(call.purpose)
    }

    pub(super) fn poll(&mut self, transport: &mut Transport, ctx: &mut Ctx<'_>) {
        let is_due = |index: &usize| {
            let (call, earlier) = (&self.pending[*index], &self.pending[..*index]);
            let is_blocked = call.is_ordered && earlier.iter().any(|other| other.to == call.to);
            call.sent_on.is_none() && !is_blocked
        };
        let mut due = Vec::from_iter((0..self.pending.len()).filter(is_due));
        // A call that is refused again and again must not keep its connection from the others.
        due.sort_by_key(|index| self.pending[*index].failures);

        for index in due {
            let call = &mut self.pending[index];
            let Some((_, leader)) = transport.leader(call.to.1) else {
                call.failures = call.failures.max(1);
                continue;
            };
            let link = call.to.0.to(leader);
            if transport.ready(link, ctx) {
                let timeout = call.request_timeout.unwrap_or(transport.request_timeout);
                transport.net.call(link, call.request.clone(), timeout, ctx);
                call.sent_on = Some(link);
            }
        }
    }
}
