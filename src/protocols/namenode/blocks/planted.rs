//! Planted: what historic bugs do to a NameNode's record of copies, and that without them nothing
//! happens.
//!
//! Here: one story a bug, honest and planted.
//! Never here: bugs that need a whole NameNode (`tests/it/planted`).
//! Modelled on: the reports of the issues that the tests name.

use super::super::file_blocks::Allocated;
use super::super::namespace::Namespace;
use super::bugs::BUGS;
use super::datanodes::DatanodeId;
use super::manager::{Event, Recount, ReplicaState, Reported, Unregistered};
use super::redundancy::Order;
use super::rules::Rules;
use super::tests::{Disks, PATH, at, file, finished, leads, manager};
use crate::protocols::with_planted;

const ONE: DatanodeId = DatanodeId(0);

/// The same story without and with the bug.
fn both<T>(bug: &str, story: impl Fn(Rules) -> T) -> [T; 2] {
    assert!(BUGS.iter().any(|known| known.name == bug), "{bug} is no bug of this room");
    let honest = Rules::HONEST.mended();
    [story(honest), story(with_planted(honest, &BUGS, |name| name == bug))]
}

/// HDFS-1972: one copy is to be left of three. The old active has ordered two removed when the role
/// goes to another, which has not heard of it and would rather remove the first and the last.
#[test]
fn two_actives_do_not_remove_the_last_copy_between_them() {
    let left = both("HDFS-1972", |rules| {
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
        leads(&mut old, &tree, &disks);
        for node in new.datanodes.all() {
            new.report(node, &disks.report(node), tree.blocks());
        }
        // Who was silent for longest loses its copy first.
        for (secs, node) in (10..).zip(0..3) {
            old.datanodes.beat(DatanodeId(node), at(secs));
            new.datanodes.beat(DatanodeId(2 - node), at(secs));
        }
        tree.set_replication(&PATH, 1, |_| ());
        old.applied(copy.block, at(13), tree.blocks());
        new.lead(tree.blocks()).unwrap();
        new.care(tree.blocks());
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

/// A block that lost its pipeline once, and its two generation stamps.
fn recovered(tree: &mut Namespace) -> [Allocated; 2] {
    tree.create(&PATH, 7, false, |_| ()).unwrap();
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

/// HDFS-2742: a copy is begun before the standby knows its block, and finished after.
#[test]
fn what_was_said_before_a_copy_was_finished_does_not_condemn_it() {
    let counted = both("HDFS-2742", |rules| {
        let (mut active, mut standby) = (Namespace::formatted(0), Namespace::formatted(0));
        let mut edits = Vec::new();
        active.create(&PATH, 7, false, |edit| edits.push(edit)).unwrap();
        let copy = active.add_block(&PATH, None, 3, |edit| edits.push(edit)).unwrap();
        let mut manager = manager(rules);
        manager.events(ONE, &[being_written(copy)], standby.blocks());
        edits.drain(..).for_each(|edit| assert!(standby.apply(edit)));
        manager.applied(copy.block, at(1), standby.blocks());
        manager.events(ONE, &[finished(copy)], standby.blocks());
        active.complete(&PATH, |edit| edits.push(edit)).unwrap();
        edits.drain(..).for_each(|edit| assert!(standby.apply(edit)));
        manager.applied(copy.block, at(2), standby.blocks());
        manager.lead(standby.blocks()).unwrap();
        let all = [Reported { copy, state: ReplicaState::Finalized }];
        manager.report(ONE, &all, standby.blocks())
    });
    assert_eq!(counted, [1, 0].map(|counted| Recount { copies: 1, counted }));
}

/// HDFS-17453: the standby's edits are ahead of what a DataNode says of a block's first stamp.
#[test]
fn what_a_datanode_said_first_does_not_count_again() {
    let counted = both("HDFS-17453", |rules| {
        let mut tree = Namespace::formatted(0);
        let ([old, copy], mut manager) = (recovered(&mut tree), manager(rules));
        for event in [being_written(old), finished(copy)] {
            manager.events(ONE, &[event], tree.blocks());
        }
        manager.lead(tree.blocks()).unwrap();
        let all = [Reported { copy, state: ReplicaState::Finalized }];
        manager.report(ONE, &all, tree.blocks())
    });
    assert_eq!(counted, [1, 0].map(|counted| Recount { copies: 1, counted }));
}

/// The promotion condemns both. Only the first is a bug, and a search must not accuse the second.
#[test]
fn a_copy_that_a_power_cut_has_torn_is_no_good_copy() {
    let mut tree = Namespace::formatted(0);
    let [old, copy] = recovered(&mut tree);
    let torn = Event::Has(Reported { copy, state: ReplicaState::LeftOpen });
    let is_accused = |events: [Event; 2]| {
        let mut manager = manager(Rules::HONEST);
        manager.events(ONE, &events, tree.blocks());
        (manager.postponed(), manager.waits_to_condemn(tree.blocks()))
    };
    assert_eq!(is_accused([being_written(old), finished(copy)]), (1, true));
    assert_eq!(is_accused([finished(copy), torn]), (1, false));
}

/// HDFS-6289: a DataNode dies that has an old copy.
#[test]
fn what_the_dead_have_said_stops_no_promotion() {
    let promoted = both("HDFS-6289", |rules| {
        let mut tree = Namespace::formatted(0);
        let ([old, _], mut manager) = (recovered(&mut tree), manager(rules));
        manager.events(ONE, &[finished(old)], tree.blocks());
        manager.expire(at(1_000), tree.blocks());
        manager.lead(tree.blocks())
    });
    assert_eq!(promoted, [Ok(()), Err(Unregistered)]);
}
