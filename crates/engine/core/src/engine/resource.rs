//! Locks, pools and lanes with FIFO queues.
//!
//! These model Java monitors, fair `ReentrantReadWriteLock`s, thread pools and single-threaded
//! executors.

use std::collections::VecDeque;

use super::limits::GRANTS_AT_ONCE_MAX;
use super::process::{Input, Tag};
use super::time::SimTime;
use super::world::World;
use crate::mutation;

#[derive(Clone, Copy)]
struct Waiter {
    tag: Tag,
    shared: bool,
    since: SimTime,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Grant {
    pub(super) tag: Tag,
    pub(super) since: SimTime,
}

/// A lock (capacity 1, exclusive or shared), a pool (capacity n) or a lane (capacity 1).
#[derive(Clone)]
pub(super) struct ResourceState {
    pub(super) name: &'static str,
    capacity: u32,
    exclusive: u32,
    shared: u32,
    queue: VecDeque<Waiter>,
}

impl ResourceState {
    pub(super) const fn new(name: &'static str, capacity: u32) -> ResourceState {
        ResourceState { name, capacity, exclusive: 0, shared: 0, queue: VecDeque::new() }
    }

    #[inline]
    pub(super) fn waiting(&self) -> usize {
        self.queue.len()
    }

    /// When the first waiter joined the queue.
    pub(super) fn queued_since(&self) -> Option<SimTime> {
        self.queue.front().map(|waiter| waiter.since)
    }

    const fn admits(&self, shared: bool) -> bool {
        if shared {
            self.exclusive == 0
        } else {
            self.shared == 0 && self.exclusive < self.capacity
        }
    }

    #[inline]
    fn admit(&mut self, shared: bool) {
        if shared {
            self.shared += 1;
        } else {
            self.exclusive += 1;
        }
    }

    /// Acquires the resource if it is available and has no waiters.
    #[inline(always)]
    pub(super) fn try_acquire(&mut self, shared: bool) -> bool {
        let is_free =
            mutation!("ipc/unlimited-handlers", self.queue.is_empty() && self.admits(shared), true);
        if is_free {
            self.admit(shared);
        }
        is_free
    }

    /// Returns an immediate grant, or queues the request.
    #[inline]
    pub(super) fn acquire(&mut self, tag: Tag, shared: bool, now: SimTime) -> Option<Grant> {
        if self.try_acquire(shared) {
            return Some(Grant { tag, since: now });
        }
        self.enqueue(Waiter { tag, shared, since: now });
        None
    }

    #[cold]
    fn enqueue(&mut self, waiter: Waiter) {
        self.queue.push_back(waiter);
    }

    /// Removes a waiter. Returns `false` if it was not queued.
    pub(super) fn cancel(&mut self, tag: Tag) -> bool {
        let at = self.queue.iter().position(|waiter| waiter.tag == tag);
        at.is_some_and(|at| self.queue.remove(at).is_some())
    }

    #[inline]
    pub(super) fn release(&mut self, shared: bool) {
        let held = if shared { &mut self.shared } else { &mut self.exclusive };
        *held = held.checked_sub(1).expect("only a held resource is released");
    }

    /// Grants the resource to the first waiter if possible. Call until it returns `None`.
    pub(super) fn grant_next(&mut self) -> Option<Grant> {
        let shared = self.queue.front()?.shared;
        if !self.admits(shared) {
            return None;
        }
        let waiter = self.queue.pop_front()?;
        self.admit(shared);
        Some(Grant { tag: waiter.tag, since: waiter.since })
    }
}

impl World {
    /// Delivers uncontended grants within the current event, unless something else must run first.
    #[inline(always)]
    pub(super) fn deliver_grants(&mut self) {
        if !self.core.granted.is_empty() {
            self.grant_all();
        }
    }

    fn grant_all(&mut self) {
        let mut left = GRANTS_AT_ONCE_MAX;
        while let Some((process, _, tag)) = self.core.granted.first().copied() {
            if left == 0 || self.core.should_park(process) || self.core.is_interrupted() {
                return self.core.postpone_grants();
            }
            left -= 1;
            match self.core.granted.len() {
                1 => self.core.granted.clear(), // `remove` always calls `memmove`
                _ => _ = self.core.granted.remove(0),
            }
            self.run(process, Input::Granted(tag));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::Ctx;
    use crate::engine::encoded_event::EncodedEvent;
    use crate::engine::id::ProcessId;
    use crate::engine::network::net::LinkClasses;
    use crate::engine::process::{Process, Resource};
    use crate::engine::time::SimDuration;
    use crate::engine::world::{HostOptions, ProcessOptions};

    fn tags(state: &mut ResourceState) -> Vec<u32> {
        std::iter::from_fn(|| state.grant_next()).map(|grant| grant.tag.kind).collect()
    }

    #[test]
    fn read_write_lock_is_fair() {
        let mut lock = ResourceState::new("namesystem", 1);
        let now = SimTime::START;
        assert!(lock.acquire(Tag::new(1), true, now).is_some());
        assert!(lock.acquire(Tag::new(2), true, now).is_some());
        assert!(lock.acquire(Tag::new(3), false, now).is_none());
        assert!(lock.acquire(Tag::new(4), true, now).is_none()); // behind the writer
        lock.release(true);
        assert_eq!(tags(&mut lock), [0_u32; 0]);
        lock.release(true);
        assert_eq!(tags(&mut lock), [3]);
        lock.release(false);
        assert_eq!(tags(&mut lock), [4]);
    }

    #[test]
    fn pool_respects_capacity() {
        let mut pool = ResourceState::new("handlers", 2);
        let now = SimTime::START;
        let granted = (1..=3).filter(|n| pool.acquire(Tag::new(*n), false, now).is_some());
        assert_eq!(granted.count(), 2);
        assert!(pool.cancel(Tag::new(3)) && !pool.cancel(Tag::new(3)));
    }

    /// Requests a lock as reader, writer and reader, then withdraws the writer.
    #[derive(Clone)]
    struct CancellingWriter;

    impl Process for CancellingWriter {
        fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
            if let Input::Granted(tag) = input {
                return ctx.record(EncodedEvent {
                    kind: u16::try_from(tag.kind).unwrap(),
                    ..EncodedEvent::default()
                });
            }
            let lock = ctx.lock("lock");
            ctx.acquire_shared(lock, Tag::new(1));
            ctx.acquire(lock, Tag::new(2));
            ctx.acquire_shared(lock, Tag::new(3));
            assert!(ctx.cancel_acquire(lock, Tag::new(2)));
        }
    }

    fn world_with(process: impl Process + 'static) -> (World, ProcessId) {
        let mut world = World::new(7, LinkClasses::default());
        let site = world.add_site("lab");
        let rack = world.add_rack("r1", site);
        let host = world.add_host("h1", rack, HostOptions::default());
        let id = world.add_process("owner", host, ProcessOptions::default(), Box::new(process));
        (world, id)
    }

    fn recorded(world: &mut World) -> Vec<u16> {
        world.drain_history().map(|entry| entry.note.kind).collect()
    }

    #[test]
    fn cancelling_writer_unblocks_readers() {
        let (mut world, _) = world_with(CancellingWriter);
        world.advance(SimTime::START);
        assert_eq!(recorded(&mut world), [1, 3]);
    }

    /// Acquires a lock after one second and records the grant. Optionally records an event before
    /// the request too.
    #[derive(Clone)]
    struct Owner {
        records_first: bool,
    }

    impl Process for Owner {
        fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
            let mut record = |kind| ctx.record(EncodedEvent { kind, ..EncodedEvent::default() });
            if input == Input::Started {
                ctx.arm(SimDuration::from_secs(1), Tag::new(0));
            } else if let Input::Timer(_) = input {
                if self.records_first {
                    record(1);
                }
                let lock = ctx.lock("lock");
                ctx.acquire(lock, Tag::new(1));
            } else {
                record(2);
            }
        }
    }

    #[test]
    fn grants_inline_unless_trigger_may_fire() {
        for records_first in [false, true] {
            let (mut world, owner) = world_with(Owner { records_first });
            assert!(world.step() && world.step());
            assert_eq!(
                (recorded(&mut world), world.events()),
                (vec![if records_first { 1 } else { 2 }], 2)
            );
            world.stop(owner);
            world.advance(SimTime::START + SimDuration::from_secs(2));
            assert!(recorded(&mut world).is_empty());
            world.resume(owner);
            world.advance(SimTime::START + SimDuration::from_secs(3));
            assert_eq!(recorded(&mut world), vec![2; usize::from(records_first)]);
        }
    }

    /// Runs a callback, then records whether `acquire_at_once` succeeds.
    #[derive(Clone)]
    struct InlineAcquirer(fn(Resource, &mut Ctx<'_>));

    impl Process for InlineAcquirer {
        fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
            if input == Input::Started {
                ctx.arm(SimDuration::from_secs(1), Tag::new(0));
            } else if input == Input::Timer(Tag::new(0)) {
                let lock = ctx.lock("lock");
                self.0(lock, ctx);
                let kind = ctx.acquire_at_once(lock).into();
                ctx.record(EncodedEvent { kind, ..EncodedEvent::default() });
            }
        }
    }

    #[test]
    fn acquire_at_once_requires_no_pending_activity() {
        let takes = |before| {
            let (mut world, _) = world_with(InlineAcquirer(before));
            world.advance(SimTime::START + SimDuration::from_secs(2));
            recorded(&mut world).pop() == Some(1)
        };
        assert!(takes(|_, _| {}));
        assert!(!takes(|lock, ctx| assert!(ctx.acquire_at_once(lock))), "the resource is held");
        assert!(!takes(|_, ctx| ctx.work(SimDuration::from_millis(1))));
        assert!(
            !takes(|_, ctx| ctx.record(EncodedEvent::default())),
            "a trigger may wait for that"
        );
        assert!(!takes(|_, ctx| _ = ctx.arm(SimDuration::ZERO, Tag::new(1))));
        assert!(!takes(|_, ctx| {
            let other = ctx.lock("other");
            ctx.acquire(other, Tag::new(1));
        }));
    }
}
