//! Resource: locks, pools and lanes, with their queues.
//!
//! Here: who holds, who waits, and whom a release lets through; fair, first come first served.
//! Never here: what the holder does.
//! Modelled on: Java monitors and fair ReentrantReadWriteLock; thread pools; single-thread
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

/// A grant, to be delivered.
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

    /// Takes it, if it is free and nobody is before.
    #[inline(always)]
    pub(super) fn take(&mut self, shared: bool) -> bool {
        let is_free =
            mutation!("ipc/unlimited-handlers", self.queue.is_empty() && self.admits(shared), true);
        if is_free {
            self.admit(shared);
        }
        is_free
    }

    /// The grant, at once if nobody is before.
    #[inline]
    pub(super) fn acquire(&mut self, tag: Tag, shared: bool, now: SimTime) -> Option<Grant> {
        if self.take(shared) {
            return Some(Grant { tag, since: now });
        }
        self.enqueue(Waiter { tag, shared, since: now });
        None
    }

    #[cold]
    fn enqueue(&mut self, waiter: Waiter) {
        self.queue.push_back(waiter);
    }

    /// Takes a waiter out of the queue. `false`: it was not waiting.
    pub(super) fn give_up(&mut self, tag: Tag) -> bool {
        let at = self.queue.iter().position(|waiter| waiter.tag == tag);
        at.is_some_and(|at| self.queue.remove(at).is_some())
    }

    #[inline]
    pub(super) fn release(&mut self, shared: bool) {
        let held = if shared { &mut self.shared } else { &mut self.exclusive };
        *held = held.checked_sub(1).expect("released what is held");
    }

    /// The next waiter that may pass; call until `None`.
    pub(super) fn pass(&mut self) -> Option<Grant> {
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
    /// What the step asked for and nobody held is granted within the same event, unless something
    /// else comes before.
    #[inline(always)]
    pub(super) fn grant(&mut self) {
        if !self.core.granted.is_empty() {
            self.grant_all();
        }
    }

    fn grant_all(&mut self) {
        let mut left = GRANTS_AT_ONCE_MAX;
        while let Some((process, _, tag)) = self.core.granted.first().copied() {
            if left == 0 || self.core.parks(process) || self.core.is_interrupted() {
                return self.core.postpone_grants();
            }
            left -= 1;
            match self.core.granted.len() {
                1 => self.core.granted.clear(), // `remove` calls `memmove` even for nothing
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
    use crate::engine::id::ProcessId;
    use crate::engine::net::LinkClasses;
    use crate::engine::note::Note;
    use crate::engine::process::Process;
    use crate::engine::process::Resource;
    use crate::engine::time::SimDuration;
    use crate::engine::world::{HostOptions, ProcessOptions};

    fn tags(state: &mut ResourceState) -> Vec<u32> {
        std::iter::from_fn(|| state.pass()).map(|grant| grant.tag.kind).collect()
    }

    #[test]
    fn readers_share_a_writer_waits_and_nobody_overtakes() {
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
    fn a_pool_has_so_many_places() {
        let mut pool = ResourceState::new("handlers", 2);
        let now = SimTime::START;
        let granted = (1..=3).filter(|n| pool.acquire(Tag::new(*n), false, now).is_some());
        assert_eq!(granted.count(), 2);
        assert!(pool.give_up(Tag::new(3)) && !pool.give_up(Tag::new(3)));
    }

    /// One reader has a lock, a writer waits, a second reader behind it; then the writer leaves.
    #[derive(Clone)]
    struct Impatient;

    impl Process for Impatient {
        fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
            if let Input::Granted(tag) = input {
                return ctx
                    .note(Note { kind: u16::try_from(tag.kind).unwrap(), ..Note::default() });
            }
            let lock = ctx.lock("lock");
            ctx.acquire_shared(lock, Tag::new(1));
            ctx.acquire(lock, Tag::new(2));
            ctx.acquire_shared(lock, Tag::new(3));
            assert!(ctx.give_up(lock, Tag::new(2)));
        }
    }

    fn alone(process: impl Process + 'static) -> (World, ProcessId) {
        let mut world = World::new(7, LinkClasses::default());
        let site = world.add_site("lab");
        let rack = world.add_rack("r1", site);
        let host = world.add_host("h1", rack, HostOptions::default());
        let id = world.add_process("owner", host, ProcessOptions::default(), Box::new(process));
        (world, id)
    }

    fn told(world: &mut World) -> Vec<u16> {
        world.drain_notes().map(|entry| entry.note.kind).collect()
    }

    #[test]
    fn readers_pass_when_the_writer_before_them_gives_up() {
        let (mut world, _) = alone(Impatient);
        world.advance(SimTime::START);
        assert_eq!(told(&mut world), [1, 3]);
    }

    /// Takes a lock after a second, and tells when it has it; perhaps also before it asks.
    #[derive(Clone)]
    struct Owner {
        tells: bool,
    }

    impl Process for Owner {
        fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
            let mut tell = |kind| ctx.note(Note { kind, ..Note::default() });
            if input == Input::Started {
                ctx.arm(SimDuration::from_secs(1), Tag::new(0));
            } else if let Input::Timer(_) = input {
                if self.tells {
                    tell(1);
                }
                let lock = ctx.lock("lock");
                ctx.acquire(lock, Tag::new(1));
            } else {
                tell(2);
            }
        }
    }

    #[test]
    fn what_is_free_is_granted_at_once_unless_somebody_may_strike_before() {
        for tells in [false, true] {
            let (mut world, owner) = alone(Owner { tells });
            assert!(world.step() && world.step());
            assert_eq!((told(&mut world), world.events()), (vec![if tells { 1 } else { 2 }], 2));
            world.stop(owner);
            world.advance(SimTime::START + SimDuration::from_secs(2));
            assert!(told(&mut world).is_empty());
            world.resume(owner);
            world.advance(SimTime::START + SimDuration::from_secs(3));
            assert_eq!(told(&mut world), vec![2; usize::from(tells)]);
        }
    }

    /// Does something, then takes a lock without a grant; tells whether it could.
    #[derive(Clone)]
    struct Hasty(fn(Resource, &mut Ctx<'_>));

    impl Process for Hasty {
        fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
            if input == Input::Started {
                ctx.arm(SimDuration::from_secs(1), Tag::new(0));
            } else if input == Input::Timer(Tag::new(0)) {
                let lock = ctx.lock("lock");
                self.0(lock, ctx);
                let kind = ctx.acquire_at_once(lock).into();
                ctx.note(Note { kind, ..Note::default() });
            }
        }
    }

    #[test]
    fn no_grant_is_needed_only_where_nothing_would_come_before_it() {
        let takes = |before| {
            let (mut world, _) = alone(Hasty(before));
            world.advance(SimTime::START + SimDuration::from_secs(2));
            told(&mut world).pop() == Some(1)
        };
        assert!(takes(|_, _| {}));
        assert!(!takes(|lock, ctx| assert!(ctx.acquire_at_once(lock))), "it is held");
        assert!(!takes(|_, ctx| ctx.work(SimDuration::from_millis(1))));
        assert!(!takes(|_, ctx| ctx.note(Note::default())), "a trigger may wait for that");
        assert!(!takes(|_, ctx| _ = ctx.arm(SimDuration::ZERO, Tag::new(1))));
        assert!(!takes(|_, ctx| {
            let other = ctx.lock("other");
            ctx.acquire(other, Tag::new(1));
        }));
    }
}
