//! Tests of block reports, failover and re-replication against in-memory DataNode disks.
//!
//! Based on historic bugs from HDFS-1972 to HDFS-6289.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::time::{Monotonic, SimDuration};
use proptest::prelude::*;

use super::super::file_blocks::Allocated;
use super::super::namespace::{Content, Name, Namespace};
use super::datanodes::{DatanodeId, DatanodeOptions, Datanodes};
use super::manager::{BlockManager, Event, ReplicaState, Reported};
use super::placement::{Place, Site};
use super::redundancy::{Order, RedundancyOptions};
use super::rules::Rules;
use super::stored::BlockId;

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
        manager.datanodes.on_heartbeat(node, at(0));
    }
    manager
}

/// The replicas on each DataNode, with their generation stamps.
#[derive(Default)]
pub(super) struct Disks(OrdMap<DatanodeId, OrdMap<BlockId, u64>>);

impl Disks {
    pub(super) fn write(&mut self, at: DatanodeId, copy: Allocated) -> Event {
        self.0.entry(at).or_default().insert(copy.block, copy.generation);
        finalized(copy)
    }

    pub(super) fn report(&self, at: DatanodeId) -> Vec<Reported> {
        let replicas = self.0.get(&at).into_iter().flatten();
        let replicas = replicas.map(|(block, generation)| Reported {
            copy: Allocated { block: *block, generation: *generation },
            state: ReplicaState::Finalized,
        });
        replicas.collect()
    }

    /// Deletes the replicas whose generation stamps match.
    pub(super) fn delete(&mut self, at: DatanodeId, replicas: &[Allocated]) {
        let disk = self.0.entry(at).or_default();
        disk.retain(|block, stamp| {
            !replicas.contains(&Allocated { block: *block, generation: *stamp })
        });
    }

    fn has(&self, at: DatanodeId, block: BlockId) -> bool {
        self.0.get(&at).is_some_and(|replicas| replicas.contains_key(&block))
    }

    pub(super) fn holders(&self, block: BlockId) -> usize {
        self.0.values().filter(|replicas| replicas.contains_key(&block)).count()
    }
}

pub(super) const fn finalized(copy: Allocated) -> Event {
    Event::Has(Reported { copy, state: ReplicaState::Finalized })
}

/// A closed file of one block.
pub(super) fn file(tree: &mut Namespace) -> Allocated {
    tree.create(&PATH, Content::Hash(7), false, |_| ()).unwrap();
    let block = tree.add_block(&PATH, None, 3, |_| ()).unwrap();
    tree.complete(&PATH, |_| ()).unwrap();
    block
}

/// Makes the manager active, initialises its queues and delivers a full report from every disk.
pub(super) fn activate(manager: &mut BlockManager, tree: &Namespace, disks: &Disks) {
    manager.become_active(tree.blocks()).unwrap();
    manager.initialize_queues(tree.blocks());
    for node in manager.datanodes.all() {
        manager.datanodes.on_heartbeat(node, at(3));
        manager.report(node, &disks.report(node), tree.blocks());
    }
}

#[test]
fn standby_queues_reports_ahead_of_edits() {
    let (mut active, mut standby) = (Namespace::formatted(0), Namespace::formatted(0));
    let mut edits = Vec::new();
    active.create(&PATH, Content::Hash(7), false, |edit| edits.push(edit)).unwrap();
    let block = active.add_block(&PATH, None, 3, |edit| edits.push(edit)).unwrap();
    active.complete(&PATH, |edit| edits.push(edit)).unwrap();
    let mut manager = manager(Rules::CORRECT);
    manager.events(DatanodeId(1), &[finalized(block)], standby.blocks());
    assert_eq!((manager.postponed(), manager.live(block.block).count()), (1, 0));
    assert!(edits.into_iter().all(|edit| standby.apply(edit)));
    manager.applied(block.block, at(1), standby.blocks());
    assert_eq!((manager.postponed(), manager.live(block.block).count()), (0, 1));
}

/// HDFS-1972: the old active's deletions may be in flight, so nothing is removed until every holder
/// has reported again.
#[test]
fn new_active_postpones_deletion_until_reports() {
    let mut tree = Namespace::formatted(0);
    let (copy, mut disks, mut manager) =
        (file(&mut tree), Disks::default(), manager(Rules::CORRECT));
    for node in 0..4 {
        let event = disks.write(DatanodeId(node), copy);
        manager.events(DatanodeId(node), &[event], tree.blocks());
    }
    manager.become_active(tree.blocks()).unwrap();
    manager.initialize_queues(tree.blocks());
    let orders = |manager: &mut BlockManager| -> Vec<Order> {
        assert!(
            manager.datanodes.all().all(|node| manager.orders(node, 0).is_empty()),
            "by rounds"
        );
        manager.work(at(3), tree.blocks(), &mut |_| 0);
        manager.datanodes.all().flat_map(|node| manager.orders(node, 0)).collect()
    };
    assert_eq!(orders(&mut manager), [], "four replicas, but some may be stale");
    for node in manager.datanodes.all() {
        manager.datanodes.on_heartbeat(node, at(3));
        manager.report(node, &disks.report(node), tree.blocks());
    }
    assert_eq!(orders(&mut manager), [Order::Delete(vec![copy])], "one of four");
}

#[test]
fn deletes_replica_that_missed_recovery() {
    let mut tree = Namespace::formatted(0);
    tree.create(&PATH, Content::Hash(7), false, |_| ()).unwrap();
    let old = tree.add_block(&PATH, None, 3, |_| ()).unwrap();
    let generation = tree.next_generation(&PATH, |_| ()).unwrap();
    let new = Allocated { generation, ..old };
    tree.update_block(&PATH, new, |_| ()).unwrap();
    tree.complete(&PATH, |_| ()).unwrap();
    let (mut disks, mut manager) = (Disks::default(), manager(Rules::CORRECT));
    for node in 0..2 {
        disks.write(DatanodeId(node), new);
    }
    disks.write(DatanodeId(2), old);
    activate(&mut manager, &tree, &disks);
    assert_eq!(manager.live(new.block).count(), 2);
    assert_eq!(manager.low_redundancy_counts(tree.blocks()), (1, 0));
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
fn new_generation_stamp_drops_stale_replica() {
    let mut tree = Namespace::formatted(0);
    tree.create(&PATH, Content::Hash(7), false, |_| ()).unwrap();
    let old = tree.add_block(&PATH, None, 3, |_| ()).unwrap();
    let new = Allocated { generation: tree.next_generation(&PATH, |_| ()).unwrap(), ..old };
    let mut manager = manager(Rules::CORRECT);
    for (node, copy) in [(0, old), (1, old), (1, new)] {
        manager.events(DatanodeId(node), &[finalized(copy)], tree.blocks());
    }
    assert_eq!(manager.live(old.block).count(), 2);
    tree.update_block(&PATH, new, |_| ()).unwrap();
    manager.applied(old.block, at(1), tree.blocks());
    assert_eq!(manager.live(old.block).collect::<Vec<_>>(), [DatanodeId(1)]);
}

proptest! {
    /// Under disk wipes, re-registrations, failovers and delayed commands, no command removes the
    /// last replica and the block ends with three.
    #[test]
    fn replication_converges_without_losing_last_replica(
        steps in prop::collection::vec((0..5_u8, 0..NODES, any::<u64>()), 0..40),
    ) {
        let mut tree = Namespace::formatted(0);
        let (copy, mut disks) = (file(&mut tree), Disks::default());
        let mut manager = manager(Rules::CORRECT);
        (0..3).map(DatanodeId).for_each(|node| _ = disks.write(node, copy));
        activate(&mut manager, &tree, &disks);
        let mut late: Vec<(DatanodeId, Order)> = Vec::new();
        let mut secs = 10;
        let execute = |disks: &mut Disks,
                    manager: &mut BlockManager,
                    tree: &Namespace,
                    (node, order): (DatanodeId, Order)| {
            let (reporter, event) = match order {
                Order::Copy { to, .. } if disks.has(node, copy.block) => {
                    (to, disks.write(to, copy))
                }
                Order::Copy { .. } | Order::Recover { .. } => return,
                Order::Delete(replicas) => {
                    disks.delete(node, &replicas);
                    (node, Event::Deleted(copy))
                }
            };
            manager.events(reporter, &[event], tree.blocks());
        };
        for (step, node, word) in steps {
            secs += 3;
            let node = DatanodeId(node);
            match step {
                0 if 1 < disks.holders(copy.block) => {
                    // A wiped disk: the DataNode re-registers with no replicas.
                    disks.0.remove(&node);
                    manager.datanodes.register(node, at(secs));
                    manager.datanodes.on_heartbeat(node, at(secs));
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
                    execute(&mut disks, &mut manager, &tree, next);
                }
                4 => {
                    manager.become_standby();
                    manager.become_active(tree.blocks()).unwrap();
                    manager.initialize_queues(tree.blocks());
                }
                _ => {}
            }
            prop_assert!(0 < disks.holders(copy.block), "a command removed the last replica");
        }
        late.into_iter().for_each(|order| execute(&mut disks, &mut manager, &tree, order));
        for _round in 0..8 {
            secs += 400; // lets pending work time out and be rescheduled
            for node in manager.datanodes.all() {
                manager.datanodes.on_heartbeat(node, at(secs));
                manager.report(node, &disks.report(node), tree.blocks());
            }
            manager.work(at(secs), tree.blocks(), &mut |_| 0);
            for node in manager.datanodes.all().collect::<OrdSet<_>>() {
                for order in manager.orders(node, 0) {
                    execute(&mut disks, &mut manager, &tree, (node, order));
                }
            }
        }
        prop_assert_eq!(disks.holders(copy.block), 3);
    }
}
