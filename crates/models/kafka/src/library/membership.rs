//! Joins a group and keeps its session alive: `AbstractCoordinator`.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::sparse::Exchange;
use hadr_core::engine::{Ctx, SimDuration, Tag, Timer};

use super::calls::{Call, Calls};
use super::{Event, Purpose};
use crate::keys::s;
use crate::long_poll::exchange;
use crate::network::Channel;
use crate::protocol::record::{GroupId, Member, Offsets};
use crate::tags;
use crate::wire::{Error, GroupRequest, Request, Response};

/// `JOIN_GROUP_TIMEOUT_LAPSE`
const JOIN_MARGIN: SimDuration = s(5);

#[derive(Clone, Copy)]
pub(crate) struct GroupOptions {
    pub(crate) id: GroupId,
    pub(crate) session_timeout: SimDuration,
    pub(crate) heartbeat_interval: SimDuration,
    pub(crate) rebalance_timeout: SimDuration,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    JoinDue,
    HeartbeatDue,
    /// For a response, or for the time of the next heartbeat.
    Waiting,
}

#[derive(Clone)]
pub(crate) struct Membership {
    pub(crate) options: GroupOptions,
    state: State,
    generation: u32,
    next_heartbeat: Timer,
    heartbeats: Option<Exchange>,
}

impl Membership {
    pub(crate) const fn new(options: GroupOptions) -> Membership {
        Membership {
            options,
            state: State::JoinDue,
            generation: 0,
            next_heartbeat: Timer::NONE,
            heartbeats: None,
        }
    }

    fn member(&self, ctx: &Ctx<'_>) -> Member {
        let session_timeout = self.options.session_timeout;
        Member { process: ctx.me(), incarnation: ctx.starts(), session_timeout }
    }

    pub(crate) fn commit(&self, offsets: Offsets, ctx: &Ctx<'_>) -> Request {
        let by = Some((self.member(ctx), self.generation));
        Request::Group(self.options.id, GroupRequest::Commit { by, offsets })
    }

    /// No join or heartbeat may be in progress.
    pub(super) fn rejoin(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(heartbeats) = self.heartbeats.take() {
            ctx.resume_heartbeats(heartbeats);
        }
        ctx.cancel(self.next_heartbeat);
        self.state = State::JoinDue;
    }

    pub(super) const fn on_timer(&mut self, tag: Tag) {
        if tag.kind == tags::GROUP_HEARTBEAT {
            self.state = State::HeartbeatDue;
        }
    }

    fn await_heartbeat(&mut self, ctx: &mut Ctx<'_>) {
        let tag = Tag::new(tags::GROUP_HEARTBEAT);
        self.next_heartbeat = ctx.arm(self.options.heartbeat_interval, tag);
    }

    pub(super) fn on_joined<P>(
        &mut self,
        response: &Response,
        ctx: &mut Ctx<'_>,
    ) -> Option<Event<P>> {
        let Response::Joined { generation, rank, size } = *response else {
            self.rejoin(ctx);
            return None;
        };
        self.generation = generation;
        self.await_heartbeat(ctx);
        Some(Event::Assigned { rank, size })
    }

    /// `coordinator` is `None` after a timeout.
    pub(super) fn on_heartbeat<P>(
        &mut self,
        response: &Response,
        coordinator: Option<ProcessId>,
        ctx: &mut Ctx<'_>,
    ) -> Option<Event<P>> {
        let Some(coordinator) = coordinator else {
            self.state = State::HeartbeatDue;
            return Some(Event::CoordinatorUnreachable);
        };
        if let Some(error) = response.error() {
            self.rejoin(ctx);
            return Some(Event::Revoked { is_lost: error != Error::Rebalancing });
        }

        self.await_heartbeat(ctx);
        let heartbeats = exchange(ctx.me(), coordinator, Channel::Group);
        ctx.omit_heartbeats(heartbeats, self.next_heartbeat, self.options.heartbeat_interval);
        self.heartbeats = Some(heartbeats);
        None
    }

    pub(super) fn poll<P>(
        &mut self,
        partition: usize,
        calls: &mut Calls<Purpose<P>>,
        ctx: &mut Ctx<'_>,
    ) {
        let (purpose, request, timeout) = match std::mem::replace(&mut self.state, State::Waiting) {
            State::JoinDue => {
                let timeout = self.options.rebalance_timeout + JOIN_MARGIN;
                (Purpose::Join, GroupRequest::Join(self.member(ctx)), timeout)
            }
            State::HeartbeatDue => {
                let request = GroupRequest::Heartbeat(self.member(ctx), self.generation);
                (Purpose::Heartbeat, request, self.options.session_timeout)
            }
            State::Waiting => return,
        };
        let request_timeout = matches!(purpose, Purpose::Join).then_some(timeout);
        // A join follows the commit before it. Heartbeats continue while a commit is retried.
        let is_ordered = matches!(purpose, Purpose::Join);
        let request = Request::Group(self.options.id, request);
        let mut call = Call::new(purpose, (Channel::Group, partition), request);
        (call.request_timeout, call.is_ordered) = (request_timeout, is_ordered);
        calls.begin(call, timeout, ctx);
    }
}
