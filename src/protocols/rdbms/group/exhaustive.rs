//! Exhaustive tests: three members, one that dies or falls silent at any moment, any two lost
//! messages.
//!
//! Here: the group without a network, all that can happen to it, and what must hold.
//! Never here: two failures of members, messages that overtake each other.
//! Modelled on: `qjm::exhaustive`; states that were met before are not gone through again.

use std::collections::VecDeque;
use std::hash::{DefaultHasher, Hash, Hasher};

use super::member::{GroupOptions, Member};
use super::{Effect, Effects, Entry, Message, Name, Seat};
use crate::collections::OrdSet;
use crate::engine::time::{Monotonic, SimDuration};

const SERVERS: usize = 3;
const OPTIONS: GroupOptions =
    GroupOptions { expel_after: SimDuration::ZERO, majority_wait: SimDuration::ZERO };

/// How a member fares.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Health {
    Lives,
    /// It lives, and nobody hears it, nor it them.
    Silent,
    Dead,
}

#[derive(Clone, Hash)]
struct World {
    seconds: u64,
    members: Vec<Member<u8>>,
    health: [Health; SERVERS],
    wire: VecDeque<(Name, Name, Message<u8>)>,
    /// What each has been told, in order.
    told: Vec<Vec<Entry<u8>>>,
    /// What the client of each has heard to be committed.
    acknowledged: OrdSet<u8>,
    proposed: u8,
    /// Messages that may still get lost, and members that may still fail.
    losses: u32,
    failures: u32,
}

impl World {
    /// Three members, the first of them the primary.
    fn new() -> World {
        let seat = |server| Seat { name: Name { server, life: 1 }, weight: 50 };
        let member = |n| Member::new(seat(n), Vec::new(), OPTIONS, Monotonic::default());
        let mut world = World {
            seconds: 0,
            members: (0..3).map(member).collect(),
            health: [Health::Lives; SERVERS],
            wire: VecDeque::new(),
            told: vec![Vec::new(); SERVERS],
            acknowledged: OrdSet::new(),
            proposed: 0,
            losses: 0,
            failures: 0,
        };
        let effects = world.members[0].found(1);
        world.carry(0, effects);
        for joins in [1, 2] {
            let (name, asks) = (world.members[joins].name(), world.members[joins].asks());
            world.wire.push_back((name, seat(0).name, asks));
            world.settle();
        }
        world
    }

    fn now(&self) -> Monotonic {
        Monotonic::from_nanos(self.seconds * 1_000_000_000)
    }

    fn carry(&mut self, at: usize, effects: Effects<u8>) {
        let me = self.members[at].name();
        for effect in effects {
            match effect {
                Effect::Send(to, message) => self.wire.push_back((me, to, message)),
                Effect::Deliver(entry) => {
                    if let Entry::Transaction(of, value) = &entry
                        && *of == me
                    {
                        self.acknowledged.insert(*value);
                    }
                    self.told[at].push(entry);
                }
                Effect::Out => {}
            }
        }
    }

    fn propose(&mut self, at: usize) -> bool {
        let mut effects = Effects::new();
        let proposes = self.members[at].propose(self.proposed + 1, &mut effects);
        self.proposed += u8::from(proposes);
        self.carry(at, effects);
        proposes
    }

    fn hears(&self, name: Name) -> bool {
        self.health[name.server as usize] == Health::Lives
    }

    /// The next message arrives, or is lost.
    fn deliver(&mut self, is_lost: bool) {
        let Some((from, to, message)) = self.wire.pop_front() else { return };
        if !is_lost && self.hears(from) && self.hears(to) {
            let at = to.server as usize;
            let now = self.now();
            let effects = self.members[at].hear(from, message, now);
            self.carry(at, effects);
        }
    }

    fn settle(&mut self) {
        while !self.wire.is_empty() {
            self.deliver(false);
        }
    }

    /// A second passes.
    fn look(&mut self) {
        self.seconds += 1;
        let now = self.now();
        for at in 0..SERVERS {
            if self.health[at] != Health::Dead {
                let effects = self.members[at].look(now);
                self.carry(at, effects);
            }
        }
    }

    /// All that may happen next.
    fn next(&self) -> Vec<World> {
        let mut next = Vec::new();
        let mut push = |change: &dyn Fn(&mut World)| {
            let mut world = self.clone();
            change(&mut world);
            next.push(world);
        };
        push(&|world| world.deliver(false));
        if 0 < self.losses {
            push(&|world| {
                world.losses -= 1;
                world.deliver(true);
            });
        }
        for at in (0..SERVERS).filter(|_| 0 < self.failures) {
            // A death beside another failure may leave a view without a majority.
            let may_die = self.health == [Health::Lives; SERVERS];
            let fates = [Health::Silent, Health::Dead];
            for health in fates.into_iter().take(1 + usize::from(may_die)) {
                push(&|world| {
                    world.failures -= 1;
                    world.health[at] = health;
                });
            }
        }
        next
    }

    /// All were told the same, as far as they were told.
    fn check(&self) {
        let longest = self.told.iter().max_by_key(|told| told.len()).expect("three");
        for told in &self.told {
            assert_eq!(*told, longest[..told.len()], "two histories");
        }
        let is_told = |value: &u8| {
            let mut values = longest.iter();
            values.any(|entry| matches!(entry, Entry::Transaction(_, told) if told == value))
        };
        assert!(self.acknowledged.iter().all(is_told), "an acknowledged transaction is lost");
    }

    /// The silent one is heard again; the group must commit within half a minute.
    fn recovers(mut self) {
        for health in &mut self.health {
            if *health == Health::Silent {
                *health = Health::Lives;
            }
        }
        for _ in 0..30 {
            self.look();
            self.settle();
        }
        let alive = |at: &usize| self.health[*at] == Health::Lives;
        let alive: Vec<usize> = (0..SERVERS).filter(alive).collect();
        let primaries = alive.into_iter().filter(|at| self.propose(*at)).count();
        assert_eq!(primaries, 1);
        let last = self.proposed;
        self.settle();
        self.check();
        assert!(self.acknowledged.contains(&last), "the group commits again");
    }
}

/// Goes through all that can happen from here on: some seconds, and then peace.
fn explore(start: World, seconds: u64) -> (usize, usize) {
    let until = start.seconds + seconds;
    let mut seen = OrdSet::new();
    let (mut open, mut ends) = (vec![start], 0);
    while let Some(mut world) = open.pop() {
        if world.wire.is_empty() {
            world.check();
            if until <= world.seconds {
                ends += 1;
                world.recovers();
                continue;
            }
            world.look();
        }
        let mut hasher = DefaultHasher::new();
        world.hash(&mut hasher);
        if seen.insert(hasher.finish()) {
            open.extend(world.next());
        }
    }
    (seen.len(), ends)
}

#[test]
#[ignore = "long: `.ci/long` runs it"]
fn a_member_fails_at_any_moment_of_a_commit_and_any_two_messages_are_lost() {
    let mut world = World::new();
    assert!(world.propose(0) && world.propose(0) && !world.propose(1));
    (world.losses, world.failures) = (2, 1);
    let (states, ends) = explore(world, 9);
    println!("{states} states, {ends} ends");
}

#[test]
fn a_primary_fails_and_any_two_messages_of_the_view_change_are_lost() {
    for health in [Health::Silent, Health::Dead] {
        let mut world = World::new();
        assert!(world.propose(0) && world.propose(0));
        world.deliver(false); // the second member has the first of them
        world.health[0] = health;
        for _ in 0..4 {
            world.settle();
            world.look();
        }
        (world.losses, world.failures) = (2, 1);
        let (states, ends) = explore(world, 4);
        println!("{states} states, {ends} ends");
    }
}
