//! Tests of blocks: reports, failovers and copies, between a NameNode's record and the disks.
//!
//! Here: DataNodes that do as they are told, sooner or later.
//! Never here: calls and connections.
//! Modelled on: the catalogue of historic bugs, HDFS-1972 to HDFS-6289.

use proptest::prelude::*;

use super::super::file_blocks::Allocated;
use super::super::namespace::{Name, Namespace};
use super::datanodes::{DatanodeId, DatanodeOptions, Datanodes};
use super::manager::{BlockManager, Event, ReplicaState, Reported};
use super::placement::{Place, Site};
use super::redundancy::{Order, RedundancyOptions};
use super::rules::Rules;
use super::stored::BlockId;
use crate::collections::{OrdMap, OrdSet};
use crate::engine::time::{Monotonic, SimDuration};

pub(super) const PATH: [Name; 2] = [Name(1), Name(2)];
const NODES: u16 = 5;

pub(super) fn at(secs: u64) -> Monotonic {
    Monotonic::from_nanos(secs * 1_000_000_000)
}

pub(super) fn manager(rules: Rules) -> BlockManager {
    let place = |host: u16| Place { host: host.into(), rack: u32::from(host % 2) };
    let sites: Vec<Site> = (0..NODES).map(|host| Site { place: place(host), nodes: 1 }).collect();
    let datanodes = DatanodeOptions {
        expiry: SimDuration::from_secs(630),
        stale: SimDuration::from_secs(30),
        avoids_stale: false,
        leases_max: 6,
        lease_length: SimDuration::from_secs(300),
    };
    let redundancy = RedundancyOptions {
        work_multiplier: 2,
        streams: 2,
        streams_hard_limit: 4,
        pending_timeout: SimDuration::from_secs(300),
        deletions_max: 1_000,
    };
    let mut manager = BlockManager::new(Datanodes::new(sites.into(), datanodes), redundancy, rules);
    for node in manager.datanodes.all() {
        manager.datanodes.register(node, at(0));
        manager.datanodes.beat(node, at(0));
    }
    manager
}

/// The disks of all DataNodes, which do as they are told.
#[derive(Default)]
pub(super) struct Disks(OrdMap<DatanodeId, OrdMap<BlockId, u64>>);

impl Disks {
    pub(super) fn write(&mut self, at: DatanodeId, copy: Allocated) -> Event {
        self.0.entry(at).or_default().insert(copy.block, copy.generation);
        finished(copy)
    }

    pub(super) fn report(&self, at: DatanodeId) -> Vec<Reported> {
        let copies = self.0.get(&at).into_iter().flatten();
        let copies = copies.map(|(block, generation)| Reported {
            copy: Allocated { block: *block, generation: *generation },
            state: ReplicaState::Finalized,
        });
        copies.collect()
    }

    /// Does as it is told, if it has just these copies.
    pub(super) fn delete(&mut self, at: DatanodeId, copies: &[Allocated]) {
        let disk = self.0.entry(at).or_default();
        disk.retain(|block, of| !copies.contains(&Allocated { block: *block, generation: *of }));
    }

    fn has(&self, at: DatanodeId, block: BlockId) -> bool {
        self.0.get(&at).is_some_and(|copies| copies.contains_key(&block))
    }

    pub(super) fn holders(&self, block: BlockId) -> usize {
        self.0.values().filter(|copies| copies.contains_key(&block)).count()
    }
}

pub(super) const fn finished(copy: Allocated) -> Event {
    Event::Has(Reported { copy, state: ReplicaState::Finalized })
}

/// A closed file of one block.
pub(super) fn file(tree: &mut Namespace) -> Allocated {
    tree.create(&PATH, 7, false, |_| ()).unwrap();
    let block = tree.add_block(&PATH, None, 3, |_| ()).unwrap();
    tree.complete(&PATH, |_| ()).unwrap();
    block
}

/// A NameNode that leads and cares, and knows what all disks have.
pub(super) fn leads(manager: &mut BlockManager, tree: &Namespace, disks: &Disks) {
    manager.lead(tree.blocks()).unwrap();
    manager.care(tree.blocks());
    for node in manager.datanodes.all() {
        manager.datanodes.beat(node, at(3));
        manager.report(node, &disks.report(node), tree.blocks());
    }
}

#[test]
fn a_standby_keeps_reports_that_its_edits_do_not_know_yet() {
    let (mut active, mut standby) = (Namespace::formatted(0), Namespace::formatted(0));
    let mut edits = Vec::new();
    active.create(&PATH, 7, false, |edit| edits.push(edit)).unwrap();
    let block = active.add_block(&PATH, None, 3, |edit| edits.push(edit)).unwrap();
    active.complete(&PATH, |edit| edits.push(edit)).unwrap();
    let mut manager = manager(Rules::HONEST);
    manager.events(DatanodeId(1), &[finished(block)], standby.blocks());
    assert_eq!((manager.postponed(), manager.live(block.block).count()), (1, 0));
    assert!(edits.into_iter().all(|edit| standby.apply(edit)));
    manager.applied(block.block, at(1), standby.blocks());
    assert_eq!((manager.postponed(), manager.live(block.block).count()), (0, 1));
}

/// HDFS-1972: the old active's deletions may be on their way; nothing is removed before whoever has
/// a copy has reported again.
#[test]
fn a_new_active_removes_nothing_until_it_has_heard_everybody() {
    let mut tree = Namespace::formatted(0);
    let (copy, mut disks, mut manager) =
        (file(&mut tree), Disks::default(), manager(Rules::HONEST));
    for node in 0..4 {
        let event = disks.write(DatanodeId(node), copy);
        manager.events(DatanodeId(node), &[event], tree.blocks());
    }
    manager.lead(tree.blocks()).unwrap();
    manager.care(tree.blocks());
    let orders = |manager: &mut BlockManager| -> Vec<Order> {
        assert!(
            manager.datanodes.all().all(|node| manager.orders(node, 0).is_empty()),
            "by rounds"
        );
        manager.work(at(3), tree.blocks(), &mut |_| 0);
        manager.datanodes.all().flat_map(|node| manager.orders(node, 0)).collect()
    };
    assert_eq!(orders(&mut manager), [], "four copies, but who knows");
    for node in manager.datanodes.all() {
        manager.datanodes.beat(node, at(3));
        manager.report(node, &disks.report(node), tree.blocks());
    }
    assert_eq!(orders(&mut manager), [Order::Delete(vec![copy])], "one of four");
}

#[test]
fn a_copy_that_missed_a_recovery_does_not_count_and_goes_at_once() {
    let mut tree = Namespace::formatted(0);
    tree.create(&PATH, 7, false, |_| ()).unwrap();
    let old = tree.add_block(&PATH, None, 3, |_| ()).unwrap();
    let generation = tree.next_generation(&PATH, |_| ()).unwrap();
    let new = Allocated { generation, ..old };
    tree.update_block(&PATH, new, |_| ()).unwrap();
    tree.complete(&PATH, |_| ()).unwrap();
    let (mut disks, mut manager) = (Disks::default(), manager(Rules::HONEST));
    for node in 0..2 {
        disks.write(DatanodeId(node), new);
    }
    disks.write(DatanodeId(2), old);
    leads(&mut manager, &tree, &disks);
    assert_eq!(manager.live(new.block).count(), 2);
    assert_eq!(manager.lacking(tree.blocks()), (1, 0));
    manager.work(at(6), tree.blocks(), &mut |_| 0);
    let ordered: Vec<Order> =
        manager.datanodes.all().flat_map(|node| manager.orders(node, 0)).collect();
    let [Order::Copy { block, to }, Order::Delete(gone)] = &ordered[..] else {
        panic!("{ordered:?}")
    };
    assert!(*block == new.block && !(0..2).contains(&to.0), "{to:?} has one already");
    assert_eq!(*gone, [old], "what a failure has left");
}

#[test]
fn a_copy_that_was_finished_before_a_recovery_counts_no_longer() {
    let mut tree = Namespace::formatted(0);
    tree.create(&PATH, 7, false, |_| ()).unwrap();
    let old = tree.add_block(&PATH, None, 3, |_| ()).unwrap();
    let new = Allocated { generation: tree.next_generation(&PATH, |_| ()).unwrap(), ..old };
    let mut manager = manager(Rules::HONEST);
    for (node, copy) in [(0, old), (1, old), (1, new)] {
        manager.events(DatanodeId(node), &[finished(copy)], tree.blocks());
    }
    assert_eq!(manager.live(old.block).count(), 2);
    tree.update_block(&PATH, new, |_| ()).unwrap();
    manager.applied(old.block, at(1), tree.blocks());
    assert_eq!(manager.live(old.block).collect::<Vec<_>>(), [DatanodeId(1)]);
}

proptest! {
    /// Disks are wiped, DataNodes die and return, another NameNode takes over, and orders are
    /// carried out late. As long as a copy is left somewhere alive, there are three in the end, and
    /// never does an order remove the last one.
    #[test]
    fn copies_come_back_and_orders_never_lose_the_last(
        steps in prop::collection::vec((0..5_u8, 0..NODES, any::<u64>()), 0..40),
    ) {
        let mut tree = Namespace::formatted(0);
        let (copy, mut disks) = (file(&mut tree), Disks::default());
        let mut manager = manager(Rules::HONEST);
        (0..3).map(DatanodeId).for_each(|node| _ = disks.write(node, copy));
        leads(&mut manager, &tree, &disks);
        let mut late: Vec<(DatanodeId, Order)> = Vec::new();
        let mut secs = 10;
        let obey = |disks: &mut Disks,
                    manager: &mut BlockManager,
                    tree: &Namespace,
                    (node, order): (DatanodeId, Order)| {
            let (who, event) = match order {
                Order::Copy { to, .. } if disks.has(node, copy.block) => {
                    (to, disks.write(to, copy))
                }
                Order::Copy { .. } | Order::Recover { .. } => return,
                Order::Delete(copies) => {
                    disks.delete(node, &copies);
                    (node, Event::Deleted(copy))
                }
            };
            manager.events(who, &[event], tree.blocks());
        };
        for (step, node, word) in steps {
            secs += 3;
            let node = DatanodeId(node);
            match step {
                0 if 1 < disks.holders(copy.block) => {
                    // A wiped disk: the DataNode registers anew and has nothing.
                    disks.0.remove(&node);
                    manager.datanodes.register(node, at(secs));
                    manager.datanodes.beat(node, at(secs));
                    manager.report(node, &[], tree.blocks());
                }
                1 => {
                    let mut words = word;
                    manager.work(at(secs), tree.blocks(), &mut |bound| {
                        words = words.rotate_left(13) ^ 5;
                        words % bound
                    });
                }
                2 => late.extend(manager.orders(node, 0).into_iter().map(|order| (node, order))),
                3 if !late.is_empty() => {
                    let nth = usize::try_from(word % late.len() as u64).unwrap();
                    let next = late.remove(nth);
                    obey(&mut disks, &mut manager, &tree, next);
                }
                4 => {
                    manager.follow();
                    manager.lead(tree.blocks()).unwrap();
                    manager.care(tree.blocks());
                }
                _ => {}
            }
            prop_assert!(0 < disks.holders(copy.block), "an order has removed the last copy");
        }
        late.into_iter().for_each(|order| obey(&mut disks, &mut manager, &tree, order));
        for _round in 0..8 {
            secs += 400; // whatever was ordered and did not happen is ordered anew
            for node in manager.datanodes.all() {
                manager.datanodes.beat(node, at(secs));
                manager.report(node, &disks.report(node), tree.blocks());
            }
            manager.work(at(secs), tree.blocks(), &mut |_| 0);
            for node in manager.datanodes.all().collect::<OrdSet<_>>() {
                for order in manager.orders(node, 0) {
                    obey(&mut disks, &mut manager, &tree, (node, order));
                }
            }
        }
        prop_assert_eq!(disks.holders(copy.block), 3);
    }
}
