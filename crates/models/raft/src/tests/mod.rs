//! Bounded explicit-state model checking of Raft, in the style of TLC.

mod rules;
mod safety;
mod world;

use hadr_core::collections::OrdSet;
use hadr_core::engine::time::SimDuration;
use world::{Budget, World};

use super::{Rules, Settings};

/// Zero timeouts disable vote withholding, because safety must not depend on timing.
const SETTINGS: Settings = Settings {
    heartbeat: SimDuration::ZERO,
    silence_max: SimDuration::ZERO,
    backoff_max: SimDuration::ZERO,
    asks_before: false,
    unavailable_max: SimDuration::ZERO,
    batch_max: 1,
    rules: Rules::CORRECT,
};

const EMPTY_BUDGET: Budget = Budget { elections: 0, writes: 0, crashes: 0, delays: 0, changes: 0 };

/// Enough to see an entry of an older term overwritten (Raft, figure 8).
const FOUR_LEADERS: Budget = Budget { elections: 4, delays: 1, ..EMPTY_BUDGET };
const CRASH: Budget = Budget { elections: 3, writes: 1, crashes: 1, ..EMPTY_BUDGET };
const CRASH_AND_DELAY: Budget = Budget { elections: 2, crashes: 1, delays: 1, ..EMPTY_BUDGET };
const WRITE_AND_DELAY: Budget = Budget { elections: 2, writes: 1, delays: 1, ..EMPTY_BUDGET };
const TWO_CHANGES: Budget = Budget { elections: 2, changes: 2, ..EMPTY_BUDGET };

/// Searches all reachable states breadth-first and returns the first violation.
fn search(servers: usize, settings: Settings, budget: Budget) -> Option<&'static str> {
    let initial = World::new(servers, 3, settings, budget);
    let mut seen = OrdSet::from([initial.fingerprint()]);
    let (mut frontier, mut steps, mut broken) = (vec![initial], 0_u64, None);
    while !frontier.is_empty() && broken.is_none() {
        let mut next = Vec::new();
        for world in frontier {
            let crash_points = if 0 < world.budget.crashes { usize::MAX } else { 0 };
            for step in world.steps() {
                // The server either survives the step or crashes after some prefix of its effects.
                let mut effects = 0;
                for crash_after in [None].into_iter().chain((0..crash_points).map(Some)) {
                    if crash_after.is_some_and(|after| effects < after) {
                        break;
                    }
                    let mut after = world.clone();
                    effects = effects.max(after.take(step, crash_after));
                    steps += 1;
                    broken = broken.or(after.violation());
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
#[ignore = "run by .ci/long protocols"]
fn three_replicas_are_safe_under_reordering_and_crashes() {
    for budget in [FOUR_LEADERS, CRASH, CRASH_AND_DELAY, WRITE_AND_DELAY] {
        assert_eq!(search(3, SETTINGS, budget), None);
    }
    let pre_vote = Settings { asks_before: true, ..SETTINGS };
    assert_eq!(search(3, pre_vote, Budget { elections: 3, delays: 1, ..EMPTY_BUDGET }), None);
}

#[test]
#[ignore = "run by .ci/long protocols"]
fn membership_changes_preserve_safety() {
    let late = Budget { elections: 1, delays: 1, ..TWO_CHANGES };
    for budget in [TWO_CHANGES, late, Budget { elections: 3, changes: 1, ..EMPTY_BUDGET }] {
        assert_eq!(search(4, SETTINGS, budget), None);
    }
}

#[test]
#[ignore = "run by .ci/long protocols"]
fn search_finds_each_injected_raft_bug() {
    let with = |servers, rules, budget| search(servers, Settings { rules, ..SETTINGS }, budget);
    let rules = Rules { commits_own_term_alone: false, ..Rules::CORRECT };
    assert!(with(3, rules, FOUR_LEADERS).is_some());
    let rules = Rules { remembers_votes: false, ..Rules::CORRECT };
    assert_eq!(with(3, rules, CRASH_AND_DELAY), Some("two leaders in one term"));
    let rules = Rules { compares_logs: false, ..Rules::CORRECT };
    assert_eq!(with(3, rules, WRITE_AND_DELAY), Some("a leader lacks a committed entry"));
    let rules = Rules { changes_one_by_one: false, ..Rules::CORRECT };
    assert!(with(4, rules, Budget { delays: 1, ..TWO_CHANGES }).is_some());
}
