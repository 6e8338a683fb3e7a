//! Tests three ZAB peers with crashes and broken connections at every step, to the depth of the
//! bugs that Remix found.

mod ablations;
mod crashes;
pub(crate) mod disk;
mod effect_labels;
mod injected_bugs;
mod reconfig;
mod transitions;
mod world;

use world::{Options, TestFault, World};

use super::bugs::BUGS;
use super::rules::{DiskRules, Rules, keep_consistent};

fn options(rules: Rules, seed: u64, faults: Vec<(u64, TestFault)>) -> Options {
    Options { rules, seed, faults, transactions: 40, run_ms: 90_000 }
}

fn run_and_check(options: Options) -> World {
    let world = World::run(options.clone());
    assert_eq!(world.refused, [false; 3], "{options:?}");
    assert!(
        world.violations.is_empty(),
        "{options:?}\n{:#?}\n{:?}",
        world.violations,
        world.step_downs
    );
    world
}

#[test]
fn fault_free_ensemble_commits_everything() {
    for seed in 0..20 {
        let world = run_and_check(options(Rules::V3_8_4, seed, vec![]));
        assert_eq!(world.committed.len(), 40);
        // A server that joins while proposals are in flight may hit ZOOKEEPER-4394.
        let is_known_npe = |leave: &(usize, &str)| leave.1.starts_with("NullPointerException");
        assert!(world.step_downs.iter().all(is_known_npe), "{:?}", world.step_downs);
    }
}

#[test]
fn kill_at_any_step_loses_no_commit() {
    let length = World::run(options(Rules::V3_8_4, 1, vec![])).steps.min(320);
    for step in 1..length {
        for victim in 0..3 {
            run_and_check(options(Rules::V3_8_4, step % 5, vec![(step, TestFault::Kill(victim))]));
        }
    }
}

#[test]
fn disconnect_at_any_step_loses_no_commit() {
    for step in 1..320 {
        let victim = usize::try_from(step % 3).expect("small");
        run_and_check(options(
            Rules::V3_8_4,
            step % 5,
            vec![(step, TestFault::Disconnect(victim))],
        ));
    }
}

/// Several faults in quick succession, after some history exists. Kills and power losses are not
/// mixed: a restart does not sync what a kill left unsynced, so a later power loss could lose it.
fn fault_burst(seed: u64, power: bool) -> Vec<(u64, TestFault)> {
    let mut state = seed.wrapping_mul(0xd134_2543_de82_ef95) | 1;
    let mut draw = |bound: u64| {
        state ^= state << 13;
        state ^= state >> 7;
        state ^= state << 17;
        state % bound
    };
    let mut step = 60 + draw(200);
    (0..5)
        .map(|_| {
            step += 1 + draw(90);
            let victim = usize::try_from(draw(3)).expect("small");
            let fault = match draw(3) {
                0 => TestFault::Disconnect(victim),
                1 | 2 if power => TestFault::PowerLoss(victim),
                _ => TestFault::Kill(victim),
            };
            (step, fault)
        })
        .collect()
}

#[test]
fn v3_9_survives_fault_bursts() {
    for seed in 0..600 {
        let faults = fault_burst(seed, seed % 2 == 0);
        run_and_check(options(Rules::V3_9, seed, faults));
    }
}

/// 3.8.4, where no server votes with a tree behind its log.
fn consistent_tree_rules() -> Rules {
    let disk = DiskRules { keep: keep_consistent, ..DiskRules::V3_8_4 };
    Rules { disk, ..Rules::V3_8_4 }
}

fn loses(rules: Rules, seed: u64, power: bool) -> bool {
    let world = World::run(options(rules, seed, fault_burst(seed, power)));
    world.violations.iter().any(|wrong| wrong.contains("begins without what was committed"))
}

/// Shows that the checks can detect loss. Kills suffice if a follower votes with a tree behind its
/// log (3.8.4) or acknowledges data that is only in memory (ZOOKEEPER-3911).
#[test]
fn kills_lose_commits_under_older_rules() {
    let losses = |rules| (0..300).filter(|seed| loses(rules, *seed, false)).count();
    let consistent = consistent_tree_rules();
    let mut logs_late = consistent;
    let bug = BUGS.iter().find(|bug| bug.name == "ZOOKEEPER-3911").expect("the bug is registered");
    (bug.inject)(&mut logs_late);
    assert!(0 < losses(Rules::V3_8_4));
    assert_eq!(losses(consistent), 0);
    assert!(0 < losses(logs_late));
}

/// ZOOKEEPER-4643 and 4646: the epoch is durable, the history it stands for is not.
#[test]
fn power_loss_between_epoch_and_log_loses_commits() {
    assert!(loses(consistent_tree_rules(), 3_078, true)); // about one seed in 2,000
    assert!(!loses(Rules::V3_9, 3_078, true));
}

/// A real election takes 200, 400 or 600 ms, depending on a millisecond race between the survivors'
/// shutdowns and messages.
#[test]
fn reelection_takes_200_400_or_600_ms() {
    let mut modes = [0; 3];
    for seed in 0..200 {
        let baseline = World::run(options(Rules::V3_8_4, seed, vec![]));
        let faults = vec![(620, TestFault::Kill(baseline.leader_at_end))];
        let world = run_and_check(options(Rules::V3_8_4, seed, faults));
        let took = world.elections.last().expect("a leader was elected").1 / 1_000_000;
        let mode = modes.get_mut(usize::try_from(took / 200).expect("small") - 1);
        *mode.unwrap_or_else(|| panic!("{took} ms")) += 1;
        assert!(took % 200 < 60, "{took} ms");
    }
    // Measured: 13, 12 and 3 of 28.
    assert!(modes.iter().all(|mode| 5 < *mode), "{modes:?}");
    assert!(modes[2] < modes[0] && modes[2] < modes[1], "{modes:?}");
}
