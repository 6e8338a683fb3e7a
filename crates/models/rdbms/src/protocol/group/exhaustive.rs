//! Exhaustive state search for a group of three: one member crashes or is isolated at any point,
//! and any two messages are lost.
//!
//! Double crashes and message reordering are not covered. Visited states are skipped, as in
//! `qjm::exhaustive`.

use std::collections::VecDeque;
use std::hash::{DefaultHasher, Hash, Hasher};

use hadr_core::collections::OrdSet;
use hadr_core::engine::time::{Monotonic, SimDuration};

use super::member::{GroupOptions, Member};
use super::{Effect, Effects, Entry, MemberId, MemberInfo, Message};

const SERVERS: usize = 3;
const OPTIONS: GroupOptions =
    GroupOptions { expel_after: SimDuration::ZERO, majority_wait: SimDuration::ZERO };

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Health {
    Alive,
    /// Running, but all messages to and from it are dropped.
    Isolated,
    Dead,
}

#[derive(Clone, Hash)]
struct World {
    seconds: u64,
    members: Vec<Member<u8>>,
    health: [Health; SERVERS],
    in_flight: VecDeque<(MemberId, MemberId, Message<u8>)>,
    /// The entries delivered to each member, in order.
    delivered: Vec<Vec<Entry<u8>>>,
    /// Transactions acknowledged to clients.
    acknowledged: OrdSet<u8>,
    proposed: u8,
    /// Remaining budgets for message losses and member failures.
    losses: u32,
    failures: u32,
}

impl World {
    /// Creates a group of three whose first member is the primary.
    fn new() -> World {
        let info = |server| MemberInfo { name: MemberId { server, life: 1 }, weight: 50 };
        let member = |n| Member::new(info(n), Vec::new(), OPTIONS, Monotonic::default());
        let mut world = World {
            seconds: 0,
            members: (0..3).map(member).collect(),
            health: [Health::Alive; SERVERS],
            in_flight: VecDeque::new(),
            delivered: vec![Vec::new(); SERVERS],
            acknowledged: OrdSet::new(),
            proposed: 0,
            losses: 0,
            failures: 0,
        };
        let effects = world.members[0].bootstrap(1);
        world.apply_effects(0, effects);
        for joiner in [1, 2] {
            let (name, request) =
                (world.members[joiner].name(), world.members[joiner].join_request());
            world.in_flight.push_back((name, info(0).name, request));
            world.settle();
        }
        world
    }

    fn now(&self) -> Monotonic {
        Monotonic::from_nanos(self.seconds * 1_000_000_000)
    }

    fn apply_effects(&mut self, at: usize, effects: Effects<u8>) {
        let me = self.members[at].name();
        for effect in effects {
            match effect {
                Effect::Send(to, message) => self.in_flight.push_back((me, to, message)),
                Effect::Deliver(entry) => {
                    if let Entry::Transaction(proposer, value) = &entry
                        && *proposer == me
                    {
                        self.acknowledged.insert(*value);
                    }
                    self.delivered[at].push(entry);
                }
                Effect::Out => {}
            }
        }
    }

    fn propose(&mut self, at: usize) -> bool {
        let mut effects = Effects::new();
        let proposes = self.members[at].propose(self.proposed + 1, &mut effects);
        self.proposed += u8::from(proposes);
        self.apply_effects(at, effects);
        proposes
    }

    fn is_reachable(&self, name: MemberId) -> bool {
        self.health[name.server as usize] == Health::Alive
    }

    /// Delivers or drops the next message.
    fn deliver(&mut self, is_lost: bool) {
        let Some((from, to, message)) = self.in_flight.pop_front() else { return };
        if !is_lost && self.is_reachable(from) && self.is_reachable(to) {
            let at = to.server as usize;
            let now = self.now();
            let effects = self.members[at].on_message(from, message, now);
            self.apply_effects(at, effects);
        }
    }

    fn settle(&mut self) {
        while !self.in_flight.is_empty() {
            self.deliver(false);
        }
    }

    /// Advances time by one second.
    fn tick(&mut self) {
        self.seconds += 1;
        let now = self.now();
        for at in 0..SERVERS {
            if self.health[at] != Health::Dead {
                let effects = self.members[at].tick(now);
                self.apply_effects(at, effects);
            }
        }
    }

    fn successors(&self) -> Vec<World> {
        let mut successors = Vec::new();
        let mut push = |change: &dyn Fn(&mut World)| {
            let mut world = self.clone();
            change(&mut world);
            successors.push(world);
        };
        push(&|world| world.deliver(false));
        if 0 < self.losses {
            push(&|world| {
                world.losses -= 1;
                world.deliver(true);
            });
        }
        for at in (0..SERVERS).filter(|_| 0 < self.failures) {
            // A crash combined with another failure could leave the view without a majority.
            let may_die = self.health == [Health::Alive; SERVERS];
            let failure_modes = [Health::Isolated, Health::Dead];
            for health in failure_modes.into_iter().take(1 + usize::from(may_die)) {
                push(&|world| {
                    world.failures -= 1;
                    world.health[at] = health;
                });
            }
        }
        successors
    }

    /// Asserts that all delivered logs are prefixes of one log that holds every acknowledged
    /// transaction.
    fn check(&self) {
        let longest = self.delivered.iter().max_by_key(|delivered| delivered.len()).expect("three");
        for delivered in &self.delivered {
            assert_eq!(*delivered, longest[..delivered.len()], "histories diverged");
        }
        let is_delivered = |value: &u8| {
            let mut values = longest.iter();
            values.any(
                |entry| matches!(entry, Entry::Transaction(_, delivered) if delivered == value),
            )
        };
        assert!(self.acknowledged.iter().all(is_delivered), "an acknowledged transaction is lost");
    }

    /// Ends the isolation and asserts that the group commits within 30 s.
    fn assert_recovers(mut self) {
        for health in &mut self.health {
            if *health == Health::Isolated {
                *health = Health::Alive;
            }
        }
        for _ in 0..30 {
            self.tick();
            self.settle();
        }
        let alive = |at: &usize| self.health[*at] == Health::Alive;
        let alive: Vec<usize> = (0..SERVERS).filter(alive).collect();
        let primaries = alive.into_iter().filter(|at| self.propose(*at)).count();
        assert_eq!(primaries, 1);
        let last = self.proposed;
        self.settle();
        self.check();
        assert!(self.acknowledged.contains(&last), "the group commits again");
    }
}

/// Explores all executions of `seconds` seconds and checks recovery after each. Returns the numbers
/// of states and of final states.
fn explore(start: World, seconds: u64) -> (usize, usize) {
    let until = start.seconds + seconds;
    let mut seen = OrdSet::new();
    let (mut open, mut ends) = (vec![start], 0);
    while let Some(mut world) = open.pop() {
        if world.in_flight.is_empty() {
            world.check();
            if until <= world.seconds {
                ends += 1;
                world.assert_recovers();
                continue;
            }
            world.tick();
        }
        let mut hasher = DefaultHasher::new();
        world.hash(&mut hasher);
        if seen.insert(hasher.finish()) {
            open.extend(world.successors());
        }
    }
    (seen.len(), ends)
}

#[test]
#[ignore = "run by .ci/long protocols"]
fn commit_survives_member_failure_and_two_lost_messages() {
    let mut world = World::new();
    assert!(world.propose(0) && world.propose(0) && !world.propose(1));
    (world.losses, world.failures) = (2, 1);
    let (states, ends) = explore(world, 9);
    println!("{states} states, {ends} ends");
}

#[test]
fn view_change_survives_two_lost_messages() {
    for health in [Health::Isolated, Health::Dead] {
        let mut world = World::new();
        assert!(world.propose(0) && world.propose(0));
        world.deliver(false); // the second member receives the first proposal
        world.health[0] = health;
        for _ in 0..4 {
            world.settle();
            world.tick();
        }
        (world.losses, world.failures) = (2, 1);
        let (states, ends) = explore(world, 4);
        println!("{states} states, {ends} ends");
    }
}
