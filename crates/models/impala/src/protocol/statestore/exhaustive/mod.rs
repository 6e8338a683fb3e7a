//! Exhaustive tests of two statestoreds and three subscribers under any two failures.
//!
//! Upstream tests only single failures, and behaviour under partitions is an open issue
//! (IMPALA-12507).

mod cluster;

use cluster::{Cluster, Failure, SUBSCRIBERS};
use hadr_core::collections::OrdMap;

/// Time for the cluster to converge before the first failure.
const WARM_UP_S: u64 = 30;
/// Maximum offset of the second failure. All timeouts have expired by then.
const OFFSET_MAX_S: u64 = 45;
/// Settling time: 30 s to detect a failure, eleven heartbeats to resolve dual actives, and another
/// timeout for subscribers that were unregistered meanwhile.
const SETTLE_S: u64 = 120;
/// Shorter than any timeout, longer than ten heartbeats, just over the peer timeout, and twice
/// that.
const DURATIONS_S: [u64; 4] = [1, 12, 31, 60];

/// A failure and its duration in seconds.
type TimedFailure = (Failure, u64);

const TWO_ACTIVE: &str = "two statestoreds are active";
const TWO_CATALOGDS: &str = "two catalogds are active";
const NO_ACTIVE: &str = "no statestored ever becomes active";
const NOT_CONVERGED: &str = "subscribers permanently follow a standby or two catalogds";

/// Runs a schedule and returns which anomalies occurred.
fn run(settled: &Cluster, first: TimedFailure, second: TimedFailure, offset: u64) -> [bool; 4] {
    let mut cluster = settled.clone();
    let failures = [(first.0, 0, first.1), (second.0, offset, offset + second.1)];
    let end = first.1.max(offset + second.1);
    let (mut actives, mut catalogds) = (0, 0);
    for now in 0..end + SETTLE_S {
        failures.iter().filter(|(.., to)| *to == now).for_each(|failure| cluster.end(failure.0));
        let ongoing = failures.iter().filter(|(_, from, to)| (*from..*to).contains(&now));
        ongoing.for_each(|failure| cluster.begin(failure.0));
        cluster.tick();
        actives = actives.max(cluster.actives());
        catalogds = catalogds.max(cluster.active_catalogds());
    }
    let is_served = 0 < cluster.actives();
    [1 < actives, 1 < catalogds, !is_served, is_served && !cluster.has_converged()]
}

/// Runs every pair of failures at every offset, with both tie-break orders. Returns the number of
/// schedules and the count of each anomaly.
fn run_all_pairs(
    first: &[TimedFailure],
    second: &[TimedFailure],
    delay: u64,
) -> (u64, OrdMap<&'static str, u64>) {
    let (mut schedules, mut seen) = (0, OrdMap::new());
    for later_wins in [false, true] {
        let mut settled = Cluster::new(later_wins);
        (0..WARM_UP_S).for_each(|_| settled.tick());
        assert!(settled.has_converged());
        settled.delay = delay;
        for (one, other) in first.iter().flat_map(|one| second.iter().map(move |two| (one, two))) {
            for offset in 0..=OFFSET_MAX_S {
                schedules += 1;
                let names = [TWO_ACTIVE, TWO_CATALOGDS, NO_ACTIVE, NOT_CONVERGED];
                let shown = names.into_iter().zip(run(&settled, *one, *other, offset));
                for (name, _) in shown.filter(|(_, is_seen)| *is_seen) {
                    *seen.entry(name).or_default() += 1;
                }
            }
        }
    }
    println!("{schedules} schedules: {seen:?}");
    (schedules, seen)
}

fn crashes() -> Vec<TimedFailure> {
    DURATIONS_S
        .iter()
        .flat_map(|duration| [0, 1].map(|one| (Failure::Dead(one), *duration)))
        .collect()
}

/// Every way to divide the subscribers between the two statestoreds.
fn partitions() -> Vec<TimedFailure> {
    let sides = (0..1 << SUBSCRIBERS).map(|mask| std::array::from_fn(|at| mask >> at & 1 == 1));
    sides
        .flat_map(|sides| DURATIONS_S.map(|duration| (Failure::Partition(sides), duration)))
        .collect()
}

/// Each statestored elects its own catalogd, so two may be active for a second.
#[test]
fn pair_converges_after_any_two_crashes() {
    let seen = OrdMap::from([(TWO_CATALOGDS, 4)]);
    assert_eq!(run_all_pairs(&crashes(), &crashes(), 0), (5_888, seen));
}

/// There is no quorum. A subscriber that re-registers with the statestored that then steps down
/// keeps following it, because the other never changed role and sends no notification.
#[test]
#[ignore = "run by .ci/long protocols"]
fn partition_causes_dual_active_and_stranded_subscribers() {
    let seen = OrdMap::from([(TWO_ACTIVE, 9_176), (TWO_CATALOGDS, 8_673), (NOT_CONVERGED, 8_151)]);
    assert_eq!(run_all_pairs(&crashes(), &partitions(), 0), (23_552, seen));
}

/// Stale handshake responses are still trusted, so each may conclude that its peer is active.
/// Subscribers still reach both, so neither takes over.
#[test]
fn slow_handshakes_can_leave_two_standbys() {
    let seen = OrdMap::from([(TWO_ACTIVE, 8), (TWO_CATALOGDS, 4), (NO_ACTIVE, 14)]);
    assert_eq!(run_all_pairs(&crashes(), &crashes(), 5), (5_888, seen));
}
