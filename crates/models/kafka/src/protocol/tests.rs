use hadr_core::engine::Monotonic;
use hadr_core::engine::id::ProcessId;

use super::assignment::{Origin, Placer};
use super::leadership::Leadership;
use super::log::{Entry, EpochLog};
use super::partition::{Election, PartitionState, ReplicaSet};
use crate::keys::s;

const ALL: ReplicaSet = ReplicaSet(0b111);

fn log(epochs: &[u32]) -> EpochLog<()> {
    let mut log = EpochLog::new();
    epochs.iter().for_each(|epoch| log.entries.push(Entry { epoch: *epoch, value: () }));
    log
}

#[test]
fn truncation_finds_the_common_prefix() {
    let cases: [(&[u32], &[u32], usize); 5] = [
        (&[1, 1, 2], &[1, 1], 2),
        (&[1, 2], &[1, 1, 1], 1),
        (&[1, 1, 3], &[1, 2], 1),
        (&[1, 3, 5], &[2, 4, 6], 0),
        (&[], &[0, 1], 0),
    ];
    for (leader, follower, common) in cases {
        let (leader, mut follower) = (log(leader), log(follower));
        while let Some(diverging) = leader.diverging(follower.end()) {
            follower.entries.truncate(follower.truncation_offset(diverging));
        }
        assert_eq!(follower.end_offset(), common);
    }
}

#[test]
fn only_unclean_election_leaves_the_isr() {
    for (isr, live) in (1..8).flat_map(|isr| (0..8).map(move |live| (isr, live))) {
        let state = PartitionState::created(ReplicaSet(isr));
        let state = state.without_offline(ReplicaSet(live)).unwrap_or(state);
        assert!(state.isr.0 != 0 && state.isr.0 & !isr == 0);
        let leader = |election| state.elect(election, ReplicaSet(live)).unwrap_or(state).leader;
        assert_eq!(leader(Election::Clean), ReplicaSet(isr & live).slots().next());
        assert_eq!(leader(Election::Unclean).is_some(), live != 0);
    }
}

#[test]
fn rejects_stale_or_ineligible_isr() {
    let state = PartitionState::created(ReplicaSet(0b011));
    let proposed = PartitionState { isr: ALL, ..state };
    assert_eq!(state.alter(proposed, state.isr), None);
    let expanded = state.alter(proposed, ALL).unwrap();
    assert_eq!((expanded.isr, expanded.leader_epoch, expanded.partition_epoch), (ALL, 1, 2));
    assert_eq!(expanded.alter(state, ALL), None);
}

#[test]
fn high_watermark_waits_until_the_shrink_is_committed() {
    let at = |seconds| Monotonic::default() + s(seconds);
    let mut leader = Leadership::new(ReplicaSet(0b110), ALL, s(30), at(0));
    leader.on_fetch(2, 4, 4, at(0));
    leader.on_fetch(1, 9, 9, at(1));
    assert!(!leader.maybe_shrink(9, at(30)));
    assert!(leader.maybe_shrink(9, at(31)));
    assert_eq!(leader.replicated(9, ALL, at(31)), 4);
    leader.on_isr_committed(leader.proposed.unwrap());
    assert_eq!(leader.replicated(9, ALL, at(31)), 9);
}

#[test]
fn high_watermark_waits_for_a_proposed_member() {
    let now = Monotonic::default();
    let mut leader = Leadership::new(ReplicaSet(0b110), ReplicaSet(0b011), s(30), now);
    leader.on_fetch(1, 9, 9, now);
    leader.on_fetch(2, 4, 9, now);
    assert_eq!(leader.replicated(9, ALL, now), 9);

    leader.maybe_expand(2, 4, 4);
    assert_eq!(leader.replicated(9, ALL, now), 4);
}

#[test]
fn follower_without_the_previous_leaders_records_stays_out_of_the_isr() {
    // The previous leader committed 9 records, but this one had only heard of 4.
    let now = Monotonic::default();
    let mut leader = Leadership::new(ReplicaSet(0b110), ReplicaSet(0b011), s(30), now);
    leader.epoch_start = 9;

    leader.maybe_expand(2, 8, 4);
    assert_eq!(leader.proposed, None);

    leader.maybe_expand(2, 9, 4);
    assert_eq!(leader.proposed, Some(ALL));
}

#[test]
fn deposed_leader_cannot_shrink_the_isr() {
    let before = PartitionState::created(ALL);
    let alone = PartitionState { isr: ReplicaSet(0b001), ..before };
    assert!(before.alter(alone, ALL).is_some());

    let after = before.elect(Election::Clean, ReplicaSet(0b110)).unwrap();
    assert_eq!(after.alter(alone, ALL), None);
}

#[test]
fn replicas_span_uneven_racks() {
    let racks = [vec![0, 1, 2, 3], vec![10], vec![20, 21]];
    let racks = racks.map(|rack| Vec::from_iter(rack.into_iter().map(ProcessId)));
    let placer = Placer::new(&racks);
    for partition in 0..100 {
        let origin = Origin { start_index: partition % 5, replica_shift: partition % 3 };
        let replicas = placer.replicas(origin, partition, 3);
        assert!(racks.iter().all(|rack| rack.iter().any(|broker| replicas.contains(broker))));
    }
}

/// The example in the documentation of `AdminUtils.assignReplicasToBrokers`.
#[test]
fn rack_aware_assignment_matches_upstream() {
    let racks = [[0, 5], [3, 4], [1, 2]].map(|rack| Vec::from(rack.map(ProcessId)));
    let placer = Placer::new(&racks);
    for (partition, expected) in [(0, [0, 3, 1]), (5, [2, 0, 3]), (6, [0, 4, 2]), (11, [2, 5, 4])] {
        assert_eq!(placer.replicas(Origin::default(), partition, 3), expected.map(ProcessId));
    }
}
