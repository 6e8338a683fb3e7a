//! Crashes: every one, and every pair, at each step of an election with a write in flight.
//!
//! Here: the search; what is lost, under which rules.
//! Never here: random schedules (`mod`).
//! Modelled on: reference/zookeeper.md 8; upstream's bugs lie within two crashes of an election.

use super::super::rules::Rules;
use super::options;
use super::world::{Blow, Options, World};
use crate::collections::OrdMap;

/// What went wrong, in how many schedules.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Verdict {
    schedules: u64,
    wrongs: OrdMap<&'static str, u64>,
    /// The first schedule that goes wrong is enough.
    first_only: bool,
}

const LOST: &str = "a committed transaction is lost";
const DIFFER: &str = "somebody does not return, or not with what was committed";
/// As upstream: its log is ahead of its epoch, which was to be written next.
const REFUSES: &str = "a server refuses to start";
/// As upstream: it is told to cut a log and has only a snapshot.
const EXITS: &str = "a server ends and is started again";

/// How a server dies.
pub(super) type Death = fn(usize) -> Blow;

/// The leader suffers the first blow the moment it has proposed; who is left elects.
fn interrupted(rules: Rules, seed: u64, first: Death) -> World {
    let mut world = World::new(Options { transactions: 5, ..options(rules, seed, vec![]) });
    loop {
        world.step().expect("it proposes long before its end");
        let (leader, proposals) = world.proposals();
        if proposals == 3 {
            world.suffer(first(leader));
            return world;
        }
    }
}

/// Up to so many further crashes, each at every step until everybody agrees again.
pub(super) fn crashes(rules: Rules, seeds: u64, count: u32, death: Death) -> Verdict {
    let mut verdict = Verdict::default();
    for seed in 0..seeds {
        verdict.search(interrupted(rules, seed, death), count, death);
    }
    verdict
}

/// What goes wrong first under a blow to the leader and up to so many others, if anything does.
pub(super) fn goes_wrong(
    rules: Rules,
    seeds: u64,
    [first, then]: [Death; 2],
    count: u32,
) -> Option<&'static str> {
    let mut verdict = Verdict { first_only: true, ..Verdict::default() };
    for seed in 0..seeds {
        verdict.search(interrupted(rules, seed, first), count, then);
    }
    verdict.wrongs.into_keys().next()
}

impl Verdict {
    /// A server's crash matters only after a step of its own: what others do meanwhile it does not
    /// know.
    fn search(&mut self, mut world: World, crashes: u32, death: Death) {
        while !world.is_settled() {
            let Some(who) = world.step() else {
                world.judge_end();
                break;
            };
            if 0 < crashes {
                let mut crashed = world.clone();
                crashed.suffer(death(who));
                self.search(crashed, crashes - 1, death);
            }
            if self.first_only && !self.wrongs.is_empty() {
                return;
            }
        }
        world.judge_disks();
        self.schedules += 1;
        let wrong = worst(&world).filter(|wrong| !self.first_only || *wrong != EXITS);
        if let Some(wrong) = wrong {
            *self.wrongs.entry(wrong).or_default() += 1;
        }
    }

    /// Nothing else may be wrong, and no schedule may have gone missing.
    fn must_be(&self, schedules: u64, wrongs: &[(&'static str, u64)]) {
        println!("{} schedules; {:?}", self.schedules, self.wrongs);
        let wrongs = wrongs.iter().copied().collect();
        assert_eq!(*self, Verdict { schedules, wrongs, first_only: false });
    }
}

fn worst(world: &World) -> Option<&'static str> {
    let says = |what: &str| world.wrongs.iter().any(|wrong| wrong.contains(what));
    let refused = world.refused.iter().filter(|refused| **refused).count();
    if says("without what was committed") {
        Some(LOST)
    } else if refused < 2 && world.wrongs.iter().any(|wrong| !wrong.contains("exits")) {
        Some(DIFFER)
    } else if 0 < refused {
        Some(REFUSES) // two of them are no quorum any more, so nobody is to agree
    } else {
        says("exits").then_some(EXITS)
    }
}

#[test]
fn any_crash_and_any_two_in_an_election_lose_nothing_where_history_comes_first() {
    let [kill, power, cut] = [Blow::Kill as Death, Blow::Power, Blow::Cut];
    crashes(Rules::V3_9, 20, 1, kill).must_be(1_608, &[]);
    crashes(Rules::V3_9, 20, 1, power).must_be(1_667, &[]);
    crashes(Rules::V3_9, 20, 1, cut).must_be(1_484, &[]);
    crashes(Rules::V3_9, 2, 2, kill).must_be(13_794, &[]);
    crashes(Rules::V3_9, 2, 2, power).must_be(13_877, &[]);
    crashes(Rules::V3_9, 2, 2, cut).must_be(7_873, &[]);
}

/// A disk that is full for two seconds: upstream's own exit, where a log cannot be cut.
#[test]
fn no_full_disk_loses_anything_where_history_comes_first() {
    crashes(Rules::V3_9, 3, 1, Blow::Full).must_be(1_789, &[(EXITS, 18)]);
}

/// The release itself is not safe: the epoch is on disk before the history that it stands for, a
/// follower may vote with a tree behind its log, and what waits for a log thread goes with it.
#[test]
#[ignore = "long: `.ci/long` runs it"]
fn some_crashes_in_an_election_lose_what_3_8_4_had_committed() {
    let [kill, power] = [Blow::Kill as Death, Blow::Power];
    crashes(Rules::V3_8_4, 20, 1, kill).must_be(1_675, &[(LOST, 3), (DIFFER, 7)]);
    crashes(Rules::V3_8_4, 20, 1, power).must_be(1_747, &[(LOST, 3), (DIFFER, 7)]);
    crashes(Rules::V3_8_4, 2, 2, kill).must_be(14_350, &[(LOST, 52), (DIFFER, 223)]);
    crashes(Rules::V3_8_4, 2, 2, power).must_be(14_529, &[(LOST, 129), (DIFFER, 103)]);
}
