//! Tests of injected block management bugs, based on the issue reports. Each runs with and without
//! the bug.

use hadr_core::protocol::with_injected_bugs;

use super::super::file_blocks::Allocated;
use super::super::namespace::{Content, Namespace};
use super::bugs::BUGS;
use super::datanodes::DatanodeId;
use super::manager::{Event, Recount, ReplicaState, Reported, Unregistered};
use super::redundancy::Order;
use super::rules::Rules;
use super::tests::{Disks, PATH, activate, at, file, finalized, manager};

const ONE: DatanodeId = DatanodeId(0);

/// Runs a scenario without the bug, then with it.
fn without_and_with<T>(bug: &str, scenario: impl Fn(Rules) -> T) -> [T; 2] {
    assert!(BUGS.iter().any(|known| known.name == bug), "unknown bug {bug}");
    let correct = Rules::CORRECT.patched();
    [scenario(correct), scenario(with_injected_bugs(correct, &BUGS, |name| name == bug))]
}

/// HDFS-1972: replication drops from three to one. The old active orders two deletions, and the new
/// active, unaware of them, picks a different two.
#[test]
fn failover_does_not_delete_last_replica() {
    let left = without_and_with("HDFS-1972", |rules| {
        let mut tree = Namespace::formatted(0);
        let (copy, mut disks) = (file(&mut tree), Disks::default());
        let mut orders: Vec<(DatanodeId, Order)> = Vec::new();
        let [mut old, mut new] = [manager(rules), manager(rules)];
        for node in (0..3).map(DatanodeId) {
            let event = disks.write(node, copy);
            for manager in [&mut old, &mut new] {
                manager.events(node, &[event], tree.blocks());
            }
        }
        activate(&mut old, &tree, &disks);
        for node in new.datanodes.all() {
            new.report(node, &disks.report(node), tree.blocks());
        }
        // The replica on the node with the oldest heartbeat is deleted first.
        for (secs, node) in (10..).zip(0..3) {
            old.datanodes.on_heartbeat(DatanodeId(node), at(secs));
            new.datanodes.on_heartbeat(DatanodeId(2 - node), at(secs));
        }
        tree.set_replication(&PATH, 1, |_| ());
        old.applied(copy.block, at(13), tree.blocks());
        new.become_active(tree.blocks()).unwrap();
        new.initialize_queues(tree.blocks());
        for manager in [&mut old, &mut new] {
            manager.work(at(14), tree.blocks(), &mut |_| 0);
            for node in manager.datanodes.all() {
                orders.extend(manager.orders(node, 0).into_iter().map(|order| (node, order)));
            }
        }
        for (node, order) in orders {
            let Order::Delete(copies) = order else { panic!("{order:?}") };
            disks.delete(node, &copies);
        }
        disks.holders(copy.block)
    });
    assert_eq!(left, [1, 0]);
}

/// A block's generation stamps before and after one pipeline recovery.
fn recovered(tree: &mut Namespace) -> [Allocated; 2] {
    tree.create(&PATH, Content::Hash(7), false, |_| ()).unwrap();
    let old = tree.add_block(&PATH, None, 3, |_| ()).unwrap();
    let generation = tree.next_generation(&PATH, |_| ()).unwrap();
    let new = Allocated { generation, ..old };
    tree.update_block(&PATH, new, |_| ()).unwrap();
    tree.complete(&PATH, |_| ()).unwrap();
    [old, new]
}

const fn being_written(copy: Allocated) -> Event {
    Event::Has(Reported { copy, state: ReplicaState::BeingWritten })
}

/// HDFS-2742: a replica is reported as RBW before the standby knows its block, and as finalised
/// afterwards.
#[test]
fn queued_rbw_report_does_not_corrupt_replica() {
    let counted = without_and_with("HDFS-2742", |rules| {
        let (mut active, mut standby) = (Namespace::formatted(0), Namespace::formatted(0));
        let mut edits = Vec::new();
        active.create(&PATH, Content::Hash(7), false, |edit| edits.push(edit)).unwrap();
        let copy = active.add_block(&PATH, None, 3, |edit| edits.push(edit)).unwrap();
        let mut manager = manager(rules);
        manager.events(ONE, &[being_written(copy)], standby.blocks());
        edits.drain(..).for_each(|edit| assert!(standby.apply(edit)));
        manager.applied(copy.block, at(1), standby.blocks());
        manager.events(ONE, &[finalized(copy)], standby.blocks());
        active.complete(&PATH, |edit| edits.push(edit)).unwrap();
        edits.drain(..).for_each(|edit| assert!(standby.apply(edit)));
        manager.applied(copy.block, at(2), standby.blocks());
        manager.become_active(standby.blocks()).unwrap();
        let all = [Reported { copy, state: ReplicaState::Finalized }];
        manager.report(ONE, &all, standby.blocks())
    });
    assert_eq!(counted, [1, 0].map(|counted| Recount { copies: 1, counted }));
}

/// HDFS-17453: a report with a block's old generation stamp arrives after the standby has applied
/// the new one.
#[test]
fn superseded_report_is_dropped() {
    let counted = without_and_with("HDFS-17453", |rules| {
        let mut tree = Namespace::formatted(0);
        let ([old, copy], mut manager) = (recovered(&mut tree), manager(rules));
        for event in [being_written(old), finalized(copy)] {
            manager.events(ONE, &[event], tree.blocks());
        }
        manager.become_active(tree.blocks()).unwrap();
        let all = [Reported { copy, state: ReplicaState::Finalized }];
        manager.report(ONE, &all, tree.blocks())
    });
    assert_eq!(counted, [1, 0].map(|counted| Recount { copies: 1, counted }));
}

/// Promotion marks the replica corrupt in both cases. Only the first is a bug, so fuzzing must not
/// flag the second.
#[test]
fn torn_replica_is_not_false_corruption() {
    let mut tree = Namespace::formatted(0);
    let [old, copy] = recovered(&mut tree);
    let torn = Event::Has(Reported { copy, state: ReplicaState::LeftOpen });
    let is_flagged = |events: [Event; 2]| {
        let mut manager = manager(Rules::CORRECT);
        manager.events(ONE, &events, tree.blocks());
        (manager.postponed(), manager.has_queued_false_corruption(tree.blocks()))
    };
    assert_eq!(is_flagged([being_written(old), finalized(copy)]), (1, true));
    assert_eq!(is_flagged([finalized(copy), torn]), (1, false));
}

/// HDFS-6289: a DataNode with an outdated replica dies.
#[test]
fn dead_datanode_reports_do_not_block_promotion() {
    let promoted = without_and_with("HDFS-6289", |rules| {
        let mut tree = Namespace::formatted(0);
        let ([old, _], mut manager) = (recovered(&mut tree), manager(rules));
        manager.events(ONE, &[finalized(old)], tree.blocks());
        manager.expire(at(1_000), tree.blocks());
        manager.become_active(tree.blocks())
    });
    assert_eq!(promoted, [Ok(()), Err(Unregistered)]);
}
