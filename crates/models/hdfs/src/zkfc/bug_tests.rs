//! Reproduces known ZKFC and `haadmin` bugs from their JIRA reports. Each test runs without and
//! with the bug.

use super::test_harness::{Harness, HarnessOptions};
use crate::haadmin::{HaAdminCommand, HaAdminConsole};

/// A settled cluster in which the first ZKFC is active.
fn steady_state(bug: &'static str) -> Harness {
    let mut harness = Harness::new(&HarnessOptions { bug, ..HarnessOptions::default() });
    harness.until(20_000).reset_origin();
    harness
}

fn run_command(harness: &mut Harness, command: HaAdminCommand) {
    let haadmin = harness.haadmin;
    assert!(harness.world.command::<HaAdminConsole>(haadmin, command));
}

/// HADOOP-8721: graceful fencing makes 45 connect attempts of 20 s instead of two.
#[test]
fn fences_dead_host_after_two_graceful_attempts() {
    let fenced = ["", "HADOOP-8721"].map(|bug| {
        let mut harness = steady_state(bug);
        let host = harness.host(harness.nn[0]);
        harness.world.power_off(host);
        harness.until(1_200_000);
        harness.once(harness.zkfc[1], "zkfc/fenced") / 1_000
    });
    assert!((46..56).contains(&fenced[0]), "{fenced:?}");
    assert!((900..960).contains(&fenced[1]), "{fenced:?}");
}

/// HADOOP-9220: after a failover and failback, the first ZKFC's old recheck timer fires.
#[test]
fn zkfc_does_not_join_election_twice() {
    let promotions = ["", "HADOOP-9220"].map(|bug| {
        let mut harness = steady_state(bug);
        for (second, to) in [(0, 1), (5, 0)] {
            harness.until(second * 1_000);
            let between = Some((1 - to, to));
            run_command(
                &mut harness,
                HaAdminCommand::Failover { between, force_fence: false, force_active: false },
            );
        }
        harness.until(60_000);
        harness.zkfc.map(|zkfc| harness.times(zkfc, "zkfc/promoted").len())
    });
    assert_eq!(promotions[0], [1, 1]);
    assert!(2 < promotions[1].iter().sum::<usize>(), "{promotions:?}");
}

/// HADOOP-10251: an operator demotes the active while its ZKFC keeps the lock.
#[test]
fn manual_demotion_triggers_new_election() {
    let promotions = ["", "HADOOP-10251"].map(|bug| {
        let mut harness = steady_state(bug);
        run_command(
            &mut harness,
            HaAdminCommand::TransitionToStandby { node: 0, force_manual: true },
        );
        harness.until(600_000);
        harness.zkfc.map(|zkfc| harness.times(zkfc, "zkfc/promoted").len()).iter().sum::<usize>()
    });
    assert_eq!(promotions, [1, 0]);
}

/// HDFS-2949, with manual failover.
#[test]
fn haadmin_rejects_second_active() {
    let succeeded = ["", "HDFS-2949"].map(|bug| {
        let mut setting = HarnessOptions { bug, ..HarnessOptions::default() };
        setting.keys.push(("dfs.ha.automatic-failover.enabled", "false"));
        let mut harness = Harness::new(&setting);
        harness.until(10_000).reset_origin();
        for node in [0, 1] {
            run_command(
                &mut harness,
                HaAdminCommand::TransitionToActive {
                    node: Some(node),
                    force_active: false,
                    force_manual: false,
                },
            );
        }
        harness.until(10_000);
        harness.fields(harness.haadmin, "haadmin/done", 0)
    });
    assert_eq!(succeeded, [[1, 0], [1, 1]]);
}
