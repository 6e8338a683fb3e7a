//! DataNodes: who was heard when, and who may send a full report.
//!
//! Here: registration, expiry, staleness after a failover, leases of block reports.
//! Never here: blocks; timers.
//! Modelled on: Hadoop `DatanodeManager`, `HeartbeatManager`, `DatanodeStorageInfo`,
//! `BlockReportLeaseManager` (3.4.1).

use std::sync::Arc;

use super::placement::{Choice, Draw, Place, Site, racks_of};
use crate::engine::time::{Monotonic, SimDuration};
use crate::mutation;

/// A DataNode by its place among those that a nameservice has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct DatanodeId(pub u16);

impl DatanodeId {
    /// Its place in a list.
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

/// When a NameNode gives DataNodes up, and how many it hears out at a time.
#[derive(Clone, Copy, Debug)]
pub struct DatanodeOptions {
    /// `heartbeatExpireInterval`: silence after which one is dead.
    pub expiry: SimDuration,
    /// `dfs.namenode.stale.datanode.interval`.
    pub stale: SimDuration,
    /// `dfs.namenode.avoid.write.stale.datanode`.
    pub avoids_stale: bool,
    /// `dfs.namenode.max.full.block.report.leases`.
    pub leases_max: usize,
    /// `dfs.namenode.full.block.report.lease.length.ms`.
    pub lease_length: SimDuration,
}

#[derive(Clone, Copy, Debug)]
struct Datanode {
    /// It has registered, and has not been silent for too long since.
    alive: bool,
    heard: Monotonic,
    /// `blockReportCount` is not zero.
    reported: bool,
    /// `blockContentsStale`: what it was told by another NameNode may not show in its reports yet.
    stale: bool,
    /// `heartbeatedSinceFailover`
    heard_since_failover: bool,
    /// 0: none.
    lease: u64,
    leased: Monotonic,
}

fn id_of(index: usize) -> DatanodeId {
    DatanodeId(u16::try_from(index).expect("a scenario is smaller"))
}

/// All DataNodes of a nameservice.
#[derive(Clone, Debug)]
pub struct Datanodes {
    /// Where they stand.
    pub sites: Arc<[Site]>,
    options: DatanodeOptions,
    nodes: Vec<Datanode>,
    /// In how many racks one lives.
    pub(super) racks: usize,
    /// `numStaleNodes`: as the last check found them, with all that each stands for.
    late: u64,
    lease_last: u64,
}

impl Datanodes {
    /// None of them has registered yet.
    pub fn new(sites: Arc<[Site]>, options: DatanodeOptions) -> Datanodes {
        let start = Monotonic::from_nanos(0);
        let unknown = Datanode {
            alive: false,
            heard: start,
            reported: false,
            stale: true,
            heard_since_failover: false,
            lease: 0,
            leased: start,
        };
        let nodes = vec![unknown; sites.len()];
        Datanodes { sites, options, nodes, racks: 0, late: 0, lease_last: 0 }
    }

    /// Every DataNode.
    pub fn all(&self) -> impl Iterator<Item = DatanodeId> + use<> {
        let count = u16::try_from(self.nodes.len()).expect("a scenario is smaller");
        (0..count).map(DatanodeId)
    }

    /// `registerDatanode`.
    pub fn register(&mut self, at: DatanodeId, now: Monotonic) {
        let node = &mut self.nodes[at.index()];
        (node.alive, node.heard, node.reported, node.lease) = (true, now, false, 0);
        self.count_racks();
    }

    fn count_racks(&mut self) {
        let alive = self.nodes.iter().zip(self.sites.iter()).filter(|(node, _)| node.alive);
        self.racks = racks_of(alive.map(|(_, site)| site));
    }

    /// `chooseTarget`: up to `count` beside those that `have` a copy and are not `shunned`. If
    /// too few are found, stale ones will do.
    pub fn choose(
        &self,
        (have, count, writer): (Vec<usize>, usize, Place),
        shunned: &[DatanodeId],
        now: Monotonic,
        draw: Draw<'_>,
    ) -> Vec<DatanodeId> {
        let mut found: Vec<usize> = Vec::new();
        for avoids_stale in [self.avoids_stale(), false] {
            let fits = |at: usize| {
                let at = id_of(at);
                self.is_alive(at)
                    && !(shunned.contains(&at) || avoids_stale && self.is_late(at, now))
            };
            let choice = Choice { sites: &self.sites, racks: self.racks, fits: &fits };
            found.extend(choice.more(
                [&have[..], &found].concat(),
                count - found.len(),
                writer,
                draw,
            ));
            if found.len() == count || !avoids_stale {
                break;
            }
        }
        found.into_iter().map(id_of).collect()
    }

    /// `shouldAvoidStaleDataNodesForWrite`: only once a check has counted some, and no more than
    /// half of all (`dfs.namenode.write.stale.datanode.ratio`).
    fn avoids_stale(&self) -> bool {
        self.options.avoids_stale && self.late != 0 && 2 * self.late <= self.live()
    }

    /// Whether it has registered and is not given up.
    pub fn is_alive(&self, at: DatanodeId) -> bool {
        self.nodes[at.index()].alive
    }

    /// `getNumLiveDataNodes`, with all that each stands for.
    pub fn live(&self) -> u64 {
        let alive = self.nodes.iter().zip(self.sites.iter()).filter(|(node, _)| node.alive);
        alive.map(|(_, site)| u64::from(site.nodes)).sum()
    }

    /// `isStale`: it has not been heard for a while.
    pub fn is_late(&self, at: DatanodeId, now: Monotonic) -> bool {
        self.options.stale <= now.since(self.nodes[at.index()].heard)
    }

    /// When it was heard last.
    pub fn heard(&self, at: DatanodeId) -> Monotonic {
        self.nodes[at.index()].heard
    }

    /// A heartbeat. False: it has to register first.
    pub fn beat(&mut self, at: DatanodeId, now: Monotonic) -> bool {
        let node = &mut self.nodes[at.index()];
        if node.alive {
            (node.heard, node.heard_since_failover) = (now, true);
        }
        node.alive
    }

    /// `heartbeatCheck`: gives up who was silent for too long, and counts the stale ones.
    pub fn expire(&mut self, now: Monotonic) -> Vec<DatanodeId> {
        let expiry = self.options.expiry;
        let is_dead = |node: &Datanode| {
            node.alive && mutation!("datanodes/no-expiry", expiry < now.since(node.heard), false)
        };
        let dead: Vec<_> = self.all().filter(|at| is_dead(&self.nodes[at.index()])).collect();
        for at in &dead {
            let node = &mut self.nodes[at.index()];
            (node.alive, node.lease) = (false, 0);
        }
        self.count_racks();
        let late = self.all().filter(|at| self.is_alive(*at) && self.is_late(*at, now));
        self.late = late.map(|at| u64::from(self.sites[at.index()].nodes)).sum();
        dead
    }

    /// `requestLease`: the right to send a full report; 0: others are at it.
    pub fn lease(&mut self, at: DatanodeId, now: Monotonic) -> u64 {
        let length = self.options.lease_length;
        self.nodes[at.index()].lease = 0;
        let expired = |node: &&mut Datanode| node.lease != 0 && length <= now.since(node.leased);
        self.nodes.iter_mut().filter(expired).for_each(|node| node.lease = 0);
        if self.options.leases_max <= self.nodes.iter().filter(|node| node.lease != 0).count() {
            return 0;
        }
        self.lease_last += 1;
        let node = &mut self.nodes[at.index()];
        (node.lease, node.leased) = (self.lease_last, now);
        self.lease_last
    }

    /// `checkLease`, and the lease is used up.
    pub fn use_lease(&mut self, at: DatanodeId, lease: u64, now: Monotonic) -> bool {
        let length = self.options.lease_length;
        let node = &mut self.nodes[at.index()];
        let held = std::mem::take(&mut node.lease);
        held == lease && held != 0 && now.since(node.leased) < length
    }

    /// `receivedBlockReport`: all that it holds is known.
    pub fn reported(&mut self, at: DatanodeId) {
        let node = &mut self.nodes[at.index()];
        node.reported = true;
        node.stale &= mutation!("datanodes/no-stale-storage", !node.heard_since_failover, false);
    }

    /// Whether a full report has come since it registered.
    pub fn has_reported(&self, at: DatanodeId) -> bool {
        self.nodes[at.index()].reported
    }

    /// `markStaleAfterFailover`, for all of them.
    pub fn mark_stale(&mut self) {
        for node in &mut self.nodes {
            (node.stale, node.heard_since_failover) = (true, false);
        }
    }

    /// `areBlockContentsStale`.
    pub fn is_stale(&self, at: DatanodeId) -> bool {
        self.nodes[at.index()].stale
    }
}

#[cfg(test)]
mod tests {
    use super::super::placement::Place;
    use super::*;

    const ONE: DatanodeId = DatanodeId(0);

    fn at(secs: u64) -> Monotonic {
        Monotonic::from_nanos(secs * 1_000_000_000)
    }

    fn three() -> Datanodes {
        let sites = vec![Site { place: Place::default(), nodes: 1 }; 3];
        let options = DatanodeOptions {
            expiry: SimDuration::from_secs(630),
            stale: SimDuration::from_secs(30),
            avoids_stale: false,
            leases_max: 2,
            lease_length: SimDuration::from_secs(300),
        };
        Datanodes::new(sites.into(), options)
    }

    #[test]
    fn a_datanode_is_dead_after_ten_and_a_half_minutes_and_registers_again() {
        let mut all = three();
        assert!(!all.beat(ONE, at(1)));
        all.register(ONE, at(1));
        assert!(all.beat(ONE, at(4)) && all.expire(at(634)).is_empty());
        assert_eq!(all.expire(at(635)), [ONE]);
        assert!(!all.beat(ONE, at(636)) && all.live() == 0);
    }

    #[test]
    fn stale_ones_are_avoided_from_the_next_check_on_and_not_if_most_are() {
        let mut all = three();
        all.options.avoids_stale = true;
        all.all().for_each(|node| all.register(node, at(0)));
        all.all().skip(1).for_each(|node| assert!(all.beat(node, at(30))));
        assert!(all.is_late(ONE, at(31)) && !all.avoids_stale());
        all.expire(at(35));
        assert!(all.avoids_stale());
        all.beat(DatanodeId(1), at(69));
        all.expire(at(70));
        assert!(!all.avoids_stale());
    }

    #[test]
    fn few_report_at_a_time_and_none_for_ever() {
        let mut all = three();
        let [first, second, third] = [0, 1, 2].map(DatanodeId);
        all.all().for_each(|node| all.register(node, at(0)));
        let lease = all.lease(first, at(0));
        assert!(lease != 0 && all.lease(second, at(10)) != 0 && all.lease(third, at(20)) == 0);
        assert!(!all.use_lease(third, 7, at(20)));
        assert!(all.lease(third, at(300)) != 0, "the first has had its five minutes");
        assert!(!all.use_lease(first, lease, at(301)));
    }

    #[test]
    fn after_a_failover_a_report_counts_that_follows_a_heartbeat() {
        let mut all = three();
        all.register(ONE, at(0));
        all.mark_stale();
        all.reported(ONE);
        assert!(all.is_stale(ONE), "it may have been on its way before");
        all.beat(ONE, at(3));
        all.reported(ONE);
        assert!(!all.is_stale(ONE));
    }
}
