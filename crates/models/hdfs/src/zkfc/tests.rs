//! ZKFC failover timelines against stub NameNodes and ZooKeeper. Times are in milliseconds after
//! the fault.

use hadr_core::engine::time::SimDuration;

use super::test_harness::{Harness, HarnessOptions, Promotion};
use crate::haadmin::{HaAdminCommand, HaAdminConsole};

/// Time to run `/bin/true`.
const SHELL_MS: u64 = 21;
/// Allows for a few messages, processing time and timer slack.
const TOLERANCE_MS: u64 = 100;
/// JVM start-up time of `haadmin`.
const LAUNCH_MS: u64 = 700;

fn near(ms: u64, expected: u64) -> bool {
    expected <= ms + TOLERANCE_MS && ms <= expected + TOLERANCE_MS
}

/// Runs until the first controller is active and the second is standby.
fn steady_state(options: &HarnessOptions) -> Harness {
    let mut harness = Harness::new(options);
    harness.until(20_000);
    let [zkfc1, zkfc2] = harness.zkfc;
    assert_eq!(harness.times(zkfc1, "zkfc/promoted").len(), 1);
    assert!(harness.times(zkfc2, "zkfc/promoted").is_empty());
    harness.reset_origin();
    harness
}

fn with(keys: &[(&'static str, &'static str)]) -> HarnessOptions {
    HarnessOptions { keys: keys.to_vec(), ..HarnessOptions::default() }
}

/// The next health check fails and releases the lock. A refused connection + 1 s, the fencing
/// command and promotion follow.
#[test]
fn killed_namenode_fails_over_1s_after_detection() {
    let mut harness = steady_state(&HarnessOptions::default());
    let ([nn1, _], [zkfc1, zkfc2]) = (harness.nn, harness.zkfc);
    harness.world.kill(nn1);
    harness.until(10_000);
    let detected = harness.once(zkfc1, "elector/quit");
    assert!(detected <= 1_000, "{detected}");
    let won = harness.once(zkfc2, "elector/won");
    assert!(near(won, detected), "{won}");
    let fenced = harness.once(zkfc2, "zkfc/fenced");
    assert!(near(fenced, won + 1_000 + SHELL_MS), "{fenced}");
    assert!(near(harness.once(zkfc2, "elector/breadcrumb"), fenced));
    assert!(near(harness.once(zkfc2, "zkfc/promoted"), fenced + 500));
}

/// The session expires, then two connection attempts take 20 s each.
#[test]
fn host_loss_costs_session_and_two_connect_timeouts() {
    let mut harness = steady_state(&HarnessOptions::default());
    let ([nn1, _], [_, zkfc2]) = (harness.nn, harness.zkfc);
    let host = harness.host(nn1);
    harness.world.power_off(host);
    harness.until(60_000);
    let won = harness.once(zkfc2, "elector/won");
    assert!((6_666..=10_000).contains(&won), "{won}"); // the stub does not round to ticks
    assert!(near(harness.once(zkfc2, "zkfc/fenced"), won + 40_000 + SHELL_MS));
}

/// Next health check + 45 s, thread dump 20 s, graceful fencing 5 s.
#[test]
fn paused_namenode_costs_rpc_and_dump_timeouts() {
    let mut harness = steady_state(&HarnessOptions::default());
    let ([nn1, _], [zkfc1, zkfc2]) = (harness.nn, harness.zkfc);
    harness.world.stop(nn1);
    harness.until(80_000);
    let detected = harness.once(zkfc1, "zkfc/health");
    assert!((45_000..=46_000 + TOLERANCE_MS).contains(&detected), "{detected}");
    assert!(near(harness.once(zkfc1, "elector/quit"), detected + 20_000));
    let won = harness.once(zkfc2, "elector/won");
    assert!(near(won, detected + 20_000), "{won}");
    assert!(near(harness.once(zkfc2, "zkfc/fenced"), won + 5_000 + SHELL_MS));
}

/// Without the thread dump the lock is released at once. A resumed NameNode completes the dump.
#[test]
fn thread_dump_is_optional_and_ends_on_resume() {
    let mut harness = steady_state(&with(&[
        ("dfs.ha.fencing.methods", "shell(/bin/true)"),
        ("dfs.ha.zkfc.nn.http.timeout.ms", "0"),
    ]));
    let (nn1, zkfc1) = (harness.nn[0], harness.zkfc[0]);
    harness.world.stop(nn1);
    harness.until(50_000);
    let detected = harness.once(zkfc1, "zkfc/health");
    assert!(near(harness.once(zkfc1, "elector/quit"), detected));

    let mut harness = steady_state(&HarnessOptions::default());
    let (nn1, [zkfc1, zkfc2]) = (harness.nn[0], harness.zkfc);
    harness.world.stop(nn1);
    harness.until(46_500).world.resume(nn1);
    harness.until(60_000);
    assert!(near(harness.once(zkfc1, "elector/quit"), 46_500)); // still quits
    assert_eq!(harness.fields(zkfc2, "zkfc/fenced", 1), [0]); // gracefully
}

/// A pause shorter than the health check timeout has no effect.
#[test]
fn pause_of_44s_causes_no_failover() {
    let mut harness = steady_state(&HarnessOptions::default());
    let (nn1, [zkfc1, zkfc2]) = (harness.nn[0], harness.zkfc);
    harness.world.stop(nn1);
    harness.until(44_000).world.resume(nn1);
    harness.until(100_000);
    assert!(harness.times(zkfc1, "elector/quit").is_empty());
    assert!(harness.times(zkfc2, "elector/won").is_empty());
}

/// The healthy active is demoted gracefully, so no fencing method runs.
#[test]
fn killed_zkfc_fails_over_after_session_expiry() {
    let mut harness = steady_state(&HarnessOptions::default());
    let [zkfc1, zkfc2] = harness.zkfc;
    harness.world.kill(zkfc1);
    harness.until(20_000);
    let won = harness.once(zkfc2, "elector/won");
    assert!((6_666..=10_000).contains(&won), "{won}");
    assert!(near(harness.once(zkfc2, "zkfc/fenced"), won));
    assert_eq!(harness.fields(zkfc2, "zkfc/fenced", 1), [0]);
}

const SSH: [(&str, &str); 2] = [
    ("dfs.ha.fencing.methods", "sshfence"),
    ("dfs.ha.fencing.ssh.private-key-files", "/home/hdfs/.ssh/id_rsa"),
];

/// `fuser` finds no process (exit code 1) and `nc` confirms that the port is closed, so fencing
/// succeeds.
#[test]
fn sshfence_fences_dead_and_paused_namenodes() {
    let mut harness = steady_state(&with(&SSH));
    let (nn1, zkfc2) = (harness.nn[0], harness.zkfc[1]);
    harness.world.kill(nn1);
    harness.until(10_000);
    let won = harness.once(zkfc2, "elector/won");
    // Login, `fuser` and `nc` each take as long as one shell command.
    assert!(near(harness.once(zkfc2, "zkfc/fenced"), won + 1_000 + 3 * SHELL_MS));

    let mut harness = steady_state(&with(&SSH));
    let (nn1, zkfc2) = (harness.nn[0], harness.zkfc[1]);
    harness.world.stop(nn1);
    harness.until(80_000);
    let won = harness.once(zkfc2, "elector/won");
    assert!(near(harness.once(zkfc2, "zkfc/fenced"), won + 5_000 + 2 * SHELL_MS));
    assert!(!harness.world.is_alive(nn1));
}

/// SSH cannot reach a host that is down. Fencing is retried indefinitely, every 40 s + 30 s + about
/// 1.1 s.
#[test]
fn sshfence_cannot_fence_unreachable_host() {
    let mut harness = steady_state(&with(&SSH));
    let (nn1, zkfc2) = (harness.nn[0], harness.zkfc[1]);
    let host = harness.host(nn1);
    harness.world.power_off(host);
    harness.until(600_000);
    let failed = harness.times(zkfc2, "zkfc/fence-failed");
    assert_eq!(failed.len(), 8, "{failed:?}"); // (600 - 8.x) / 71.1
    for pair in failed.windows(2) {
        let period = pair[1] - pair[0];
        assert!((71_000..=71_200).contains(&period), "{period}");
    }
    assert!(harness.times(zkfc2, "zkfc/promoted").is_empty());
}

/// The measured period is 2.1 s for a dead process and a misconfigured sshfence.
#[test]
fn misconfigured_sshfence_retries_every_2s() {
    let mut harness = steady_state(&with(&[("dfs.ha.fencing.methods", "sshfence")])); // no key
    let (nn1, zkfc2) = (harness.nn[0], harness.zkfc[1]);
    harness.world.kill(nn1);
    harness.until(60_000);
    let failed = harness.times(zkfc2, "zkfc/fence-failed");
    for pair in failed.windows(2) {
        let period = pair[1] - pair[0];
        assert!((2_000..=2_200).contains(&period), "{period}");
    }
    assert!(20 < failed.len(), "{failed:?}");
}

#[test]
fn next_fence_method_runs_after_failure_but_not_hang() {
    let methods = "shell(/bin/false)\nshell(/bin/true)";
    let mut harness = steady_state(&with(&[("dfs.ha.fencing.methods", methods)]));
    let (nn1, zkfc2) = (harness.nn[0], harness.zkfc[1]);
    harness.world.kill(nn1);
    harness.until(10_000);
    assert_eq!(harness.fields(zkfc2, "zkfc/fenced", 1), [2]);

    let mut harness = steady_state(&with(&[
        ("dfs.ha.fencing.methods", "shell(/sbin/stonith)\nshell(/bin/true)"),
        ("hadr.fencing.shell.outcomes", "/sbin/stonith => hang"),
    ]));
    let (nn1, zkfc2) = (harness.nn[0], harness.zkfc[1]);
    harness.world.kill(nn1);
    harness.until(600_000);
    assert_eq!(harness.times(zkfc2, "elector/won").len(), 1);
    assert!(harness.times(zkfc2, "zkfc/fenced").is_empty());
}

#[test]
fn startup_failures_have_upstream_exit_codes() {
    let automatic_off = [("dfs.ha.automatic-failover.enabled", "false")];
    let rows: [(HarnessOptions, &str); 5] = [
        (with(&[]), "exit(4)"),
        (with(&[("dfs.ha.fencing.methods", "stonith")]), "exit(4)"),
        (HarnessOptions { formatted: false, ..HarnessOptions::default() }, "exit(3)"),
        (HarnessOptions { ensemble: false, ..HarnessOptions::default() }, "exit(6)"),
        (with(&automatic_off), "exit(5)"),
    ];
    for (options, code) in rows {
        let mut harness = Harness::new(&options);
        let zkfc1 = harness.zkfc[0];
        let (_, reason) = harness.until(30_000).exit(zkfc1).expect("the process exits");
        assert!(reason.starts_with(code), "{reason}, not {code}");
    }
}

/// `hdfs zkfc -formatZK` is retried before the first start until ZooKeeper is up.
#[test]
fn formats_zookeeper_only_on_first_start() {
    let late = HarnessOptions {
        formatted: false,
        format: true,
        ensemble: false,
        ..HarnessOptions::default()
    };
    let mut harness = Harness::new(&late);
    let (zk, zkfc1) = (harness.zk, harness.zkfc[0]);
    harness.until(25_000).world.start(zk);
    harness.until(60_000);
    let promoted = harness.zkfc.map(|zkfc| harness.times(zkfc, "zkfc/promoted").len());
    assert_eq!(promoted.iter().sum::<usize>(), 1);
    assert_eq!(harness.exit(zkfc1), None);
    harness.world.kill(zk);
    harness.world.kill(zkfc1);
    harness.until(61_000).world.start(zkfc1);
    harness.until(90_000);
    assert!(harness.exit(zkfc1).is_some_and(|(_, reason)| reason.starts_with("exit(6)")));
}

/// An unhealthy NameNode returns the thread dump and is demoted gracefully.
#[test]
fn unhealthy_namenode_loses_lock_at_next_check() {
    let mut harness =
        Harness::new(&HarnessOptions { unhealthy_from_s: Some(30), ..HarnessOptions::default() });
    let [zkfc1, zkfc2] = harness.zkfc;
    harness.until(29_000).reset_origin();
    harness.until(20_000);
    assert_eq!(harness.fields(zkfc1, "zkfc/health", 1), [3]);
    let quit = harness.once(zkfc1, "elector/quit");
    assert!((1_000..=2_000 + TOLERANCE_MS).contains(&quit), "{quit}");
    assert_eq!(harness.fields(zkfc2, "zkfc/fenced", 1), [0]);
}

/// The old active's controller notices on its second check, quits the election, and exits after
/// three attempts to reach ZooKeeper.
#[test]
fn zkfc_partitioned_from_zookeeper_quits_then_exits() {
    let mut harness = steady_state(&HarnessOptions::default());
    let [zkfc1, zkfc2] = harness.zkfc;
    let hosts = [zkfc1, harness.zk].map(|process| harness.host(process));
    harness.world.partition(&hosts[..1], &hosts[1..], true);
    harness.until(90_000);
    let demoted = harness.once(zkfc2, "zkfc/fenced");
    let changed = harness.once(zkfc1, "zkfc/state-changed");
    assert!((1_000..=2_000 + TOLERANCE_MS).contains(&(changed - demoted)), "{demoted} {changed}");
    // One health check after the join delay, then 3 x (10 s + close + 5 s).
    let fatal = harness.once(zkfc1, "zkfc/fatal");
    assert!((46_500..=52_000).contains(&(fatal - changed)), "{changed} {fatal}");
    assert_eq!(harness.exit(zkfc1).map(|exit| exit.1), Some("no connection to ZooKeeper"));
}

/// If the partition heals before the third attempt ends, the controller rejoins as a standby.
#[test]
fn zkfc_rejoins_if_partition_heals_in_time() {
    let mut harness = steady_state(&HarnessOptions::default());
    let zkfc1 = harness.zkfc[0];
    let hosts = [zkfc1, harness.zk].map(|process| harness.host(process));
    let cut = harness.world.partition(&hosts[..1], &hosts[1..], true);
    harness.until(50_000).world.heal(cut);
    harness.until(90_000);
    assert!(harness.times(zkfc1, "zkfc/fatal").is_empty());
    let demoted = harness.times(zkfc1, "zkfc/demoted");
    assert!(demoted.len() == 1 && 50_000 < demoted[0], "{demoted:?}");
}

/// The resumed controller learns that its session has expired.
#[test]
fn paused_zkfc_resumes_as_standby() {
    let mut harness = steady_state(&HarnessOptions::default());
    let [zkfc1, zkfc2] = harness.zkfc;
    harness.world.stop(zkfc1);
    harness.until(30_000).world.resume(zkfc1);
    harness.until(60_000);
    assert!(harness.once(zkfc2, "zkfc/promoted") < 12_000);
    // Depending on the U(0, 1) s sleep before reconnecting, either the elector makes it standby or
    // the monitor's second mismatch makes it quit first.
    let demoted = harness.times(zkfc1, "zkfc/demoted");
    let quit = harness.times(zkfc1, "elector/quit");
    let rejoined = demoted.iter().chain(&quit).any(|at| (30_000..32_500).contains(at));
    assert!(rejoined, "{demoted:?} {quit:?}");
}

/// The NameNode dies during promotion while the monitor is blocked on the elector's lock.
#[test]
fn blocked_monitor_detects_crash_3s_late() {
    let dies = Promotion::Dies(SimDuration::from_secs(10));
    let mut harness =
        steady_state(&HarnessOptions { promotion: dies, ..HarnessOptions::default() });
    let (nn1, zkfc2) = (harness.nn[0], harness.zkfc[1]);
    harness.world.kill(nn1);
    harness.until(30_000);
    let fenced = harness.once(zkfc2, "zkfc/fenced");
    let failed = harness.times(zkfc2, "zkfc/not-promoted");
    assert!(near(failed[0], fenced + 10_000), "{failed:?}");
    // Close 0.1 s, sleep 1 s, win again without fencing; refused + 1 s.
    assert!((2_000..=2_200).contains(&(failed[1] - failed[0])), "{failed:?}");
    let detected = harness.once(zkfc2, "zkfc/health");
    assert!((3_000..=3_300).contains(&(detected - failed[0])), "{detected} {failed:?}");
    assert!(detected <= harness.once(zkfc2, "elector/quit"));
}

/// The controller times out at 60 s. The NameNode continues, and the retry finds it active.
#[test]
fn slow_promotion_is_retried() {
    let slow = Promotion::Takes(SimDuration::from_secs(70));
    let mut harness =
        steady_state(&HarnessOptions { promotion: slow, ..HarnessOptions::default() });
    let (nn1, zkfc2) = (harness.nn[0], harness.zkfc[1]);
    harness.world.kill(nn1);
    harness.until(120_000);
    let fenced = harness.once(zkfc2, "zkfc/fenced"); // the retry finds its own breadcrumb
    assert!(near(harness.once(zkfc2, "zkfc/not-promoted"), fenced + 60_000));
    assert!(near(harness.once(zkfc2, "zkfc/promoted"), fenced + 70_000));
    assert!(harness.times(zkfc2, "elector/quit").is_empty());
}

const fn failover(between: Option<(usize, usize)>) -> HaAdminCommand {
    HaAdminCommand::Failover { between, force_fence: false, force_active: false }
}

/// The active cedes, the other wins without fencing, and the old active rejoins.
#[test]
fn old_active_rejoins_after_graceful_failover() {
    let mut harness = steady_state(&HarnessOptions::default());
    let [zkfc1, zkfc2] = harness.zkfc;
    let command = failover(None);
    let haadmin = harness.haadmin;
    assert!(harness.world.command::<HaAdminConsole>(haadmin, command));
    harness.until(30_000);
    assert!(near(harness.once(zkfc1, "zkfc/ceded"), LAUNCH_MS));
    assert_eq!(harness.fields(zkfc1, "elector/quit", 1), [0]); // no fencing is needed
    assert!(harness.times(zkfc2, "zkfc/should-fence").is_empty());
    let promoted = harness.once(zkfc2, "zkfc/promoted");
    assert!(near(promoted, LAUNCH_MS + 500), "{promoted}");
    assert_eq!(harness.fields(haadmin, "haadmin/done", 0), [1]);
    assert!(near(harness.once(haadmin, "haadmin/done"), promoted));
    let rejoined = harness.once(zkfc1, "zkfc/demoted"); // rejoined, before the 10 s are over
    assert!(rejoined < promoted + 200, "{rejoined}");
}

#[test]
fn graceful_failover_accepts_active_and_rejects_unhealthy_target() {
    let to = |to| failover(Some((1 - to, to)));
    let mut harness = steady_state(&HarnessOptions::default());
    let haadmin = harness.haadmin;
    harness.world.command::<HaAdminConsole>(haadmin, to(0));
    harness.until(5_000);
    assert_eq!(harness.fields(haadmin, "haadmin/done", 0), [1]);

    harness.world.kill(harness.nn[1]);
    harness.until(8_000).world.command::<HaAdminConsole>(haadmin, to(1));
    harness.until(10_000);
    assert_eq!(harness.fields(haadmin, "haadmin/done", 0), [1, 0]);
}

/// The operator sees the failure, and the old active is re-elected.
#[test]
fn graceful_failover_reports_refused_promotion() {
    let options = HarnessOptions { promotion: Promotion::Refuses, ..HarnessOptions::default() };
    let mut harness = steady_state(&options);
    let (haadmin, zkfc1) = (harness.haadmin, harness.zkfc[0]);
    let command = failover(Some((0, 1)));
    harness.world.command::<HaAdminConsole>(haadmin, command);
    harness.until(60_000);
    assert_eq!(harness.fields(haadmin, "haadmin/done", 0), [0]);
    assert_eq!(harness.times(zkfc1, "zkfc/promoted").len(), 1);
}

/// Without automatic failover, `haadmin` does the status and health checks, the demotion and the
/// promotion.
#[test]
fn manual_failover_works_without_zkfc() {
    let mut harness = Harness::new(&with(&[
        ("dfs.ha.automatic-failover.enabled", "false"),
        ("dfs.ha.fencing.methods", "sshfence"),
    ]));
    let haadmin = harness.haadmin;
    harness.until(10_000).reset_origin();
    let activate = HaAdminCommand::TransitionToActive {
        node: Some(0),
        force_active: false,
        force_manual: false,
    };
    harness.world.command::<HaAdminConsole>(haadmin, activate);
    harness.world.command::<HaAdminConsole>(haadmin, failover(Some((0, 1))));
    let second_active = HaAdminCommand::TransitionToActive {
        node: Some(0),
        force_active: false,
        force_manual: false,
    };
    harness.world.command::<HaAdminConsole>(haadmin, second_active);
    harness.until(10_000);
    assert_eq!(harness.fields(haadmin, "haadmin/done", 0), [1, 1, 0]);
}

#[test]
fn zkfc_history_is_deterministic() {
    let digest = || {
        let mut harness = steady_state(&HarnessOptions::default());
        let nn1 = harness.nn[0];
        harness.world.kill(nn1);
        harness.until(10_000);
        (harness.world.digest(), harness.world.history_digest())
    };
    assert_eq!(digest(), digest());
}
