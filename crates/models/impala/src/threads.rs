//! A statestored's thread pool for calls to subscribers.
//!
//! An unresponsive subscriber blocks a thread until its call times out. If enough fail at once,
//! calls to the rest are delayed.
//!
//! Follows Impala `ThreadPool<ScheduledSubscriberUpdate>` and `ClientCache`.

use std::collections::VecDeque;

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Tag};
use hadr_core::engine::time::SimDuration;

use super::api::{SUBSCRIBER_PORT, StatestoreSubscriber, SubscriberMessage};
use super::call::{CallResult, RpcClient};

/// Subscribers are identified by registration ID.
#[derive(Clone, Debug)]
pub(super) struct Threads {
    count: usize,
    timeout: SimDuration,
    timeout_kind: u32,
    clients: OrdMap<u64, RpcClient<StatestoreSubscriber>>,
    due: VecDeque<u64>,
    pub(super) calls_started: u64,
}

impl Threads {
    pub(super) const fn new(count: usize, timeout: SimDuration, timeout_kind: u32) -> Threads {
        Threads {
            count,
            timeout,
            timeout_kind,
            clients: OrdMap::new(),
            due: VecDeque::new(),
            calls_started: 0,
        }
    }

    /// Queues a call unless one is already queued.
    pub(super) fn enqueue(&mut self, registration: u64) {
        if !self.due.contains(&registration) {
            self.due.push_back(registration);
        }
    }

    pub(super) fn is_calling(&self, registration: u64) -> bool {
        self.clients.get(&registration).is_some_and(RpcClient::is_busy)
    }

    pub(super) fn callee(&self, registration: u64) -> Option<ProcessId> {
        self.clients.get(&registration).map(RpcClient::callee)
    }

    pub(super) fn registration_of(&self, conn: Conn) -> Option<u64> {
        let mut clients = self.clients.iter();
        clients.find(|(_, client)| client.owns(conn)).map(|(registration, _)| *registration)
    }

    /// Takes the next queued subscriber if a thread is free.
    pub(super) fn next(&mut self) -> Option<u64> {
        self.due.front()?; // fast path: this runs after every step
        let busy = self.clients.values().filter(|client| client.is_busy()).count();
        if busy < self.count { self.due.pop_front() } else { None }
    }

    pub(super) fn call(
        &mut self,
        registration: u64,
        to: ProcessId,
        message: SubscriberMessage,
        ctx: &mut Ctx<'_>,
    ) {
        let tag = Tag::with(self.timeout_kind, registration);
        let client = self.clients.entry(registration);
        let client = client.or_insert_with(|| RpcClient::new(to, SUBSCRIBER_PORT, tag));
        self.calls_started += 1;
        client.call(message, self.timeout, ctx);
    }

    /// Returns `None` for an unrelated connection.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> Option<(u64, Option<CallResult<SubscriberMessage>>)> {
        let (registration, client) =
            self.clients.iter_mut().find(|(_, client)| client.owns(conn))?;
        Some((*registration, client.on_connection(conn, event, ctx)))
    }

    pub(super) fn on_timeout(
        &mut self,
        registration: u64,
        ctx: &mut Ctx<'_>,
    ) -> Option<CallResult<SubscriberMessage>> {
        Some(self.clients.get_mut(&registration)?.on_timeout(ctx))
    }

    /// Removes an unregistered subscriber. A call in flight still blocks its thread.
    pub(super) fn remove(&mut self, registration: u64, ctx: &mut Ctx<'_>) {
        self.due.retain(|due| *due != registration);
        if !self.is_calling(registration)
            && let Some(mut client) = self.clients.remove(&registration)
        {
            client.close(ctx);
        }
    }
}
