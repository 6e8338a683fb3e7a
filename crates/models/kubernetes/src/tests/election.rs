//! Leader election between schedulers, with the default lease of 15 s.

use hadr_core::engine::SimDuration;
use hadr_core::history::Role;
use hadr_testkit::TestCluster;

use super::topology;
use crate::system::SCHEDULER;

const LEASE: SimDuration = SimDuration::from_secs(15);

fn schedulers(count: usize) -> TestCluster {
    let mut cluster = topology().role(SCHEDULER, count).build();
    cluster.run_secs(30);
    cluster
}

#[test]
fn renewed_lease_is_kept_despite_clock_jumps() {
    let mut cluster = schedulers(2);
    let leader = cluster.holder(Role::Leader);

    for name in ["scheduler1", "scheduler2"] {
        let process = cluster.id(name);
        let hour_ns = 3_600_000_000_000;
        let jump_ns = if process == leader { -hour_ns } else { hour_ns };
        cluster.world.jump_clock(cluster.world.host_of(process), jump_ns);
    }
    cluster.run_secs(60);

    assert_eq!(cluster.claims(Role::Leader).len(), 1);
    assert_eq!(cluster.holders(Role::Leader), [leader]);
}

#[test]
fn simultaneous_candidates_for_a_lease_have_one_winner() {
    // Paused until the API server is up, so that all read the missing lease at once.
    let mut cluster = topology().role(SCHEDULER, 3).build();
    let candidates = ["scheduler1", "scheduler2", "scheduler3"].map(|name| cluster.id(name));
    cluster.run_for(SimDuration::ZERO);
    assert!(candidates.iter().all(|candidate| cluster.world.stop(*candidate)));
    cluster.run_secs(30);

    candidates.iter().for_each(|candidate| cluster.world.resume(*candidate));
    cluster.run_secs(5);
    assert_eq!(cluster.claims(Role::Leader).len(), 1);
}

#[test]
fn isolated_lease_holder_exits_before_its_successor_leads() {
    let mut cluster = schedulers(2);
    let old = cluster.holder(Role::Leader);

    cluster.partition(old, &[cluster.id("apiserver1")]);
    cluster.run_secs(30);

    let (exited_at, _) = cluster.exit_of(old).expect("it exits");
    let (taken_at, new) = cluster.claims(Role::Leader)[1];
    assert_ne!(new, old);
    assert!(exited_at < taken_at);
}

#[test]
fn paused_lease_holder_does_not_take_the_lease_back() {
    let mut cluster = schedulers(2);
    let old = cluster.holder(Role::Leader);
    cluster.world.stop(old);
    cluster.run_secs(30);

    // The lease does not fence: both lead until the renew deadline.
    cluster.world.resume(old);
    cluster.run_secs(5);
    assert_eq!(cluster.holders(Role::Leader).len(), 2);

    cluster.run_secs(30);
    assert_ne!(cluster.holder(Role::Leader), old);
    assert_eq!(cluster.claims(Role::Leader).len(), 2);
}

#[test]
fn restarted_lease_holder_waits_for_its_old_lease() {
    let mut cluster = schedulers(1);
    let killed_at = cluster.world.now();

    cluster.restart(cluster.holder(Role::Leader));
    cluster.run_secs(40);

    let (taken_at, _) = cluster.claims(Role::Leader)[1];
    assert!(killed_at + LEASE <= taken_at);
}
