//! Exhaustive tests: every order in which a few things can happen to a few servers.
//!
//! Here: the search, its scopes, the mistakes that it finds.
//! Never here: what can happen (`world`), what must hold (`safety`).
//! Modelled on: explicit-state model checking (TLC): no state is looked at twice.

mod safety;
mod world;

use super::{Rules, Settings};
use crate::collections::OrdSet;
use crate::engine::time::SimDuration;
use world::{Budget, World};

/// Whoever has heard a leader votes all the same: nothing may rest on time.
const SETTINGS: Settings = Settings {
    heartbeat: SimDuration::ZERO,
    silence_max: SimDuration::ZERO,
    backoff_max: SimDuration::ZERO,
    asks_before: false,
    unavailable_max: SimDuration::ZERO,
    batch_max: 1,
    rules: Rules::HONEST,
};

const NOTHING: Budget = Budget { elections: 0, writes: 0, crashes: 0, delays: 0, changes: 0 };

/// As many as it takes to see an operation of an older term replaced (Raft, figure 8).
const FOUR_LEADERS: Budget = Budget { elections: 4, delays: 1, ..NOTHING };
const A_CRASH: Budget = Budget { elections: 3, writes: 1, crashes: 1, ..NOTHING };
const A_CRASH_AND_A_DELAY: Budget = Budget { elections: 2, crashes: 1, delays: 1, ..NOTHING };
const A_WRITE_AND_A_DELAY: Budget = Budget { elections: 2, writes: 1, delays: 1, ..NOTHING };
const TWO_CHANGES: Budget = Budget { elections: 2, changes: 2, ..NOTHING };

/// Every state that can be reached, the nearest first. Gives what goes wrong first.
fn search(servers: usize, settings: Settings, budget: Budget) -> Option<&'static str> {
    let begin = World::new(servers, 3, settings, budget);
    let mut seen = OrdSet::from([begin.fingerprint()]);
    let (mut frontier, mut steps, mut broken) = (vec![begin], 0_u64, None);
    while !frontier.is_empty() && broken.is_none() {
        let mut next = Vec::new();
        for world in frontier {
            let dies = if 0 < world.left.crashes { usize::MAX } else { 0 };
            for step in world.steps() {
                // It survives, or dies behind so many effects.
                let mut effects = 0;
                for dies_after in [None].into_iter().chain((0..dies).map(Some)) {
                    if dies_after.is_some_and(|after| effects < after) {
                        break;
                    }
                    let mut after = world.clone();
                    effects = effects.max(after.take(step, dies_after));
                    steps += 1;
                    broken = broken.or(after.broken());
                    if seen.insert(after.fingerprint()) {
                        next.push(after);
                    }
                }
            }
        }
        frontier = next;
    }
    println!("{budget:?}: {steps} steps, {} states, broken: {broken:?}", seen.len());
    broken
}

#[test]
#[ignore = "long: `.ci/long` runs it"]
fn no_order_of_messages_and_crashes_breaks_what_three_servers_agree_on() {
    for budget in [FOUR_LEADERS, A_CRASH, A_CRASH_AND_A_DELAY, A_WRITE_AND_A_DELAY] {
        assert_eq!(search(3, SETTINGS, budget), None);
    }
    let asks_before = Settings { asks_before: true, ..SETTINGS };
    assert_eq!(search(3, asks_before, Budget { elections: 3, delays: 1, ..NOTHING }), None);
}

#[test]
#[ignore = "long: `.ci/long` runs it"]
fn a_server_that_comes_as_a_copy_and_one_that_goes_break_nothing() {
    let late = Budget { elections: 1, delays: 1, ..TWO_CHANGES };
    for budget in [TWO_CHANGES, late, Budget { elections: 3, changes: 1, ..NOTHING }] {
        assert_eq!(search(4, SETTINGS, budget), None);
    }
}

#[test]
#[ignore = "long: `.ci/long` runs it"]
fn the_search_finds_each_planted_mistake() {
    let with = |servers, rules, budget| search(servers, Settings { rules, ..SETTINGS }, budget);
    let rules = Rules { commits_own_term_alone: false, ..Rules::HONEST };
    assert!(with(3, rules, FOUR_LEADERS).is_some());
    let rules = Rules { remembers_votes: false, ..Rules::HONEST };
    assert_eq!(with(3, rules, A_CRASH_AND_A_DELAY), Some("two lead one term"));
    let rules = Rules { compares_logs: false, ..Rules::HONEST };
    assert_eq!(with(3, rules, A_WRITE_AND_A_DELAY), Some("a leader lacks what was safe"));
    let rules = Rules { changes_one_by_one: false, ..Rules::HONEST };
    assert!(with(4, rules, Budget { delays: 1, ..TWO_CHANGES }).is_some());
}
