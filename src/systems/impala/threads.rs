//! Threads: a pool of them that calls subscribers, one after another.
//!
//! A subscriber that does not answer holds a thread until the call's time-out: when many are silent
//! at once, the others wait.
//!
//! Here: who is due, who is being called, a connection for each.
//! Never here: what is said.
//! Modelled on: Impala `ThreadPool<ScheduledSubscriberUpdate>`, `ClientCache`.

use std::collections::VecDeque;

use super::api::{SUBSCRIBER_PORT, StatestoreSubscriber, SubscriberMessage};
use super::call::{Called, Caller};
use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Tag};
use crate::engine::time::SimDuration;

/// The pool. Subscribers are named by their registration.
#[derive(Clone, Debug)]
pub(super) struct Threads {
    count: usize,
    timeout: SimDuration,
    /// The kind of its time-outs.
    over: u32,
    callers: OrdMap<u64, Caller<StatestoreSubscriber>>,
    due: VecDeque<u64>,
}

impl Threads {
    pub(super) const fn new(count: usize, timeout: SimDuration, over: u32) -> Threads {
        Threads { count, timeout, over, callers: OrdMap::new(), due: VecDeque::new() }
    }

    /// Somebody has to be called.
    pub(super) fn is_due(&mut self, registration: u64) {
        if !self.due.contains(&registration) {
            self.due.push_back(registration);
        }
    }

    /// Whether somebody is being called.
    pub(super) fn is_calling(&self, registration: u64) -> bool {
        self.callers.get(&registration).is_some_and(Caller::is_busy)
    }

    /// Whom a registration's calls go to.
    pub(super) fn callee(&self, registration: u64) -> Option<ProcessId> {
        self.callers.get(&registration).map(Caller::callee)
    }

    /// Whom a connection is for.
    pub(super) fn whose(&self, conn: Conn) -> Option<u64> {
        let mut callers = self.callers.iter();
        callers.find(|(_, caller)| caller.has(conn)).map(|(registration, _)| *registration)
    }

    /// Who is next, if a thread is free.
    pub(super) fn next(&mut self) -> Option<u64> {
        self.due.front()?; // asked after every step
        let busy = self.callers.values().filter(|caller| caller.is_busy()).count();
        if busy < self.count { self.due.pop_front() } else { None }
    }

    pub(super) fn call(
        &mut self,
        registration: u64,
        to: ProcessId,
        message: SubscriberMessage,
        ctx: &mut Ctx<'_>,
    ) {
        let tag = Tag::with(self.over, registration);
        let caller = self.callers.entry(registration);
        let caller = caller.or_insert_with(|| Caller::new(to, SUBSCRIBER_PORT, tag));
        caller.call(message, self.timeout, ctx);
    }

    /// `None`: the connection is not one of these.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> Option<(u64, Option<Called<SubscriberMessage>>)> {
        let (registration, caller) = self.callers.iter_mut().find(|(_, one)| one.has(conn))?;
        Some((*registration, caller.on_connection(conn, event, ctx)))
    }

    pub(super) fn on_timeout(
        &mut self,
        registration: u64,
        ctx: &mut Ctx<'_>,
    ) -> Option<Called<SubscriberMessage>> {
        Some(self.callers.get_mut(&registration)?.on_timeout(ctx))
    }

    /// Somebody is unregistered. A thread that is calling it goes on waiting.
    pub(super) fn forget(&mut self, registration: u64, ctx: &mut Ctx<'_>) {
        self.due.retain(|due| *due != registration);
        if !self.is_calling(registration)
            && let Some(mut caller) = self.callers.remove(&registration)
        {
            caller.close(ctx);
        }
    }
}
