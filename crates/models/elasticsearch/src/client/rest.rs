//! The low-level Java `RestClient`. A request tries each live node once, in rotating order.

use hadr_core::collections::OrdMap;
use hadr_core::engine::config::Config;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, Monotonic, SimDuration};

use crate::keys::{self, s};
use crate::transport::{Link, Received, Transport};
use crate::wire::{Error, Reply, Request};

/// `DeadHostState`: the time for which a failed node is avoided grows by √2 with each failure.
const DEAD_MIN: SimDuration = s(60);
const DEAD_MAX: SimDuration = s(1_800);

#[derive(Clone)]
pub(super) struct Attempt<T> {
    token: T,
    lane: usize,
    request: Request,
    /// The next node is last.
    untried: Vec<ProcessId>,
}

#[derive(Clone)]
pub(super) struct RestClient<T> {
    pub(super) transport: Transport<Attempt<T>>,
    nodes: Vec<ProcessId>,
    socket_timeout: SimDuration,
    /// Until when each failed node is avoided, and for how long.
    dead: OrdMap<ProcessId, (Monotonic, SimDuration)>,
    requests: usize,
}

impl<T> RestClient<T> {
    pub(super) fn new(nodes: Vec<ProcessId>, config: &Config) -> RestClient<T> {
        RestClient {
            transport: Transport::of_client(config.get(keys::CLIENT_CONNECT_TIMEOUT)),
            nodes,
            socket_timeout: config.get(keys::CLIENT_SOCKET_TIMEOUT),
            dead: OrdMap::new(),
            requests: 0,
        }
    }

    /// Concurrent requests need different lanes.
    pub(super) fn call(&mut self, token: T, lane: usize, request: Request, ctx: &mut Ctx<'_>) {
        let dead_until = |node: &ProcessId| self.dead.get(node).map(|(until, _)| *until);
        let (nodes, now) = (self.nodes.iter().copied(), Some(ctx.now().monotonic));
        let mut untried = Vec::from_iter(nodes.clone().filter(|node| dead_until(node) <= now));
        if untried.is_empty() {
            untried.extend(nodes.min_by_key(dead_until));
        }
        let distance = self.requests % untried.len();
        untried.rotate_right(distance);
        untried.reverse();
        self.requests += 1;
        self.send(Attempt { token, lane, request, untried }, ctx);
    }

    fn send(&mut self, mut attempt: Attempt<T>, ctx: &mut Ctx<'_>) {
        let link =
            Link { peer: attempt.untried.pop().expect("a node is left"), lane: attempt.lane };
        self.transport.call(link, attempt.request.clone(), attempt, Some(self.socket_timeout), ctx);
    }

    /// Returns the next request that has ended.
    pub(super) fn poll(&mut self, ctx: &mut Ctx<'_>) -> Option<(T, Reply)> {
        loop {
            let Received::Response(peer, attempt, reply) = self.transport.received.pop_front()?
            else {
                continue;
            };
            let earlier = self.dead.remove(&peer);
            // Status 429 goes to the caller. Every other error is an I/O error or status 503.
            let has_failed = reply.as_ref().is_err_and(|error| *error != Error::ReadOnly);
            if has_failed {
                let period =
                    earlier.map_or(DEAD_MIN, |(_, last)| last.scaled(1_414, 1_000).min(DEAD_MAX));
                self.dead.insert(peer, (ctx.now().monotonic + period, period));
            }
            if !has_failed || attempt.untried.is_empty() {
                return Some((attempt.token, reply));
            }
            self.send(attempt, ctx);
        }
    }
}
