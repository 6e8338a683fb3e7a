//! A NameNode's view of its DataNodes: registration, liveness, staleness and block report leases.
//!
//! Follows Hadoop 3.4.1 `DatanodeManager`, `HeartbeatManager`, `DatanodeStorageInfo` and
//! `BlockReportLeaseManager`.

use std::sync::Arc;

use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::mutation;

use super::placement::{Choice, Draw, Place, Site, racks_of};

/// A DataNode's index within its nameservice.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct DatanodeId(pub u16);

impl DatanodeId {
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

/// Liveness timeouts and block report limits.
#[derive(Clone, Copy, Debug)]
pub struct DatanodeOptions {
    /// `heartbeatExpireInterval`: the time without a heartbeat after which a DataNode is dead.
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
    /// Registered and not expired.
    alive: bool,
    last_heartbeat: Monotonic,
    /// `blockReportCount` is not zero.
    reported: bool,
    /// `blockContentsStale`: its reports may not yet reflect commands from another NameNode.
    stale: bool,
    /// `heartbeatedSinceFailover`
    heartbeated_since_failover: bool,
    /// The block report lease id, or 0 for none.
    lease: u64,
    leased: Monotonic,
}

fn id_of(index: usize) -> DatanodeId {
    DatanodeId(u16::try_from(index).expect("the DataNode index fits in u16"))
}

/// All DataNodes of a nameservice.
#[derive(Clone, Debug)]
pub struct Datanodes {
    /// The location of each DataNode.
    pub sites: Arc<[Site]>,
    options: DatanodeOptions,
    nodes: Vec<Datanode>,
    /// The number of racks with a live DataNode.
    pub(super) racks: usize,
    /// `numStaleNodes` at the last check, counting all the real nodes that each DataNode
    /// represents.
    stale_nodes: u64,
    lease_last: u64,
}

impl Datanodes {
    /// Creates the table with no DataNode registered.
    pub fn new(sites: Arc<[Site]>, options: DatanodeOptions) -> Datanodes {
        let start = Monotonic::from_nanos(0);
        let unknown = Datanode {
            alive: false,
            last_heartbeat: start,
            reported: false,
            stale: true,
            heartbeated_since_failover: false,
            lease: 0,
            leased: start,
        };
        let nodes = vec![unknown; sites.len()];
        Datanodes { sites, options, nodes, racks: 0, stale_nodes: 0, lease_last: 0 }
    }

    pub fn all(&self) -> impl Iterator<Item = DatanodeId> + use<> {
        let count = u16::try_from(self.nodes.len()).expect("the DataNode index fits in u16");
        (0..count).map(DatanodeId)
    }

    /// `registerDatanode`.
    pub fn register(&mut self, at: DatanodeId, now: Monotonic) {
        let node = &mut self.nodes[at.index()];
        (node.alive, node.last_heartbeat, node.reported, node.lease) = (true, now, false, 0);
        self.count_racks();
    }

    fn count_racks(&mut self) {
        let alive = self.nodes.iter().zip(self.sites.iter()).filter(|(node, _)| node.alive);
        self.racks = racks_of(alive.map(|(_, site)| site));
    }

    /// `chooseTarget`: picks up to `count` DataNodes that are neither `existing` holders nor
    /// `excluded`. Falls back to stale nodes if too few are found.
    pub fn choose(
        &self,
        (existing, count, writer): (Vec<usize>, usize, Place),
        excluded: &[DatanodeId],
        now: Monotonic,
        draw: Draw<'_>,
    ) -> Vec<DatanodeId> {
        let mut found: Vec<usize> = Vec::new();
        for avoids_stale in [self.avoids_stale(), false] {
            let fits = |at: usize| {
                let at = id_of(at);
                self.is_alive(at)
                    && !(excluded.contains(&at) || avoids_stale && self.is_late(at, now))
            };
            let choice = Choice { sites: &self.sites, racks: self.racks, fits: &fits };
            found.extend(choice.choose_targets(
                [&existing[..], &found].concat(),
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

    /// `shouldAvoidStaleDataNodesForWrite`: applies once a check has found stale nodes, unless they
    /// exceed half of the live ones (`dfs.namenode.write.stale.datanode.ratio`).
    fn avoids_stale(&self) -> bool {
        self.options.avoids_stale && self.stale_nodes != 0 && 2 * self.stale_nodes <= self.live()
    }

    /// Whether the DataNode is registered and has not expired.
    pub fn is_alive(&self, at: DatanodeId) -> bool {
        self.nodes[at.index()].alive
    }

    /// `getNumLiveDataNodes`, counting all the real nodes that each DataNode represents.
    pub fn live(&self) -> u64 {
        let alive = self.nodes.iter().zip(self.sites.iter()).filter(|(node, _)| node.alive);
        alive.map(|(_, site)| u64::from(site.nodes)).sum()
    }

    /// `isStale`: whether the stale interval has passed without a heartbeat.
    pub fn is_late(&self, at: DatanodeId, now: Monotonic) -> bool {
        self.options.stale <= now.since(self.nodes[at.index()].last_heartbeat)
    }

    /// The time of the last heartbeat or registration.
    pub fn last_heartbeat(&self, at: DatanodeId) -> Monotonic {
        self.nodes[at.index()].last_heartbeat
    }

    /// Records a heartbeat. Returns false if the DataNode must register first.
    pub fn on_heartbeat(&mut self, at: DatanodeId, now: Monotonic) -> bool {
        let node = &mut self.nodes[at.index()];
        if node.alive {
            (node.last_heartbeat, node.heartbeated_since_failover) = (now, true);
        }
        node.alive
    }

    /// Records a heartbeat that sparse mode omitted at time `sent`.
    pub(crate) fn on_omitted_heartbeat(&mut self, at: DatanodeId, sent: Monotonic) {
        let node = &mut self.nodes[at.index()];
        node.last_heartbeat = node.last_heartbeat.max(sent);
    }

    /// `heartbeatCheck`: marks expired DataNodes as dead and returns them. Also recounts the stale
    /// ones.
    pub fn expire(&mut self, now: Monotonic) -> Vec<DatanodeId> {
        let expiry = self.options.expiry;
        let is_dead = |node: &Datanode| {
            node.alive
                && mutation!("datanodes/no-expiry", expiry < now.since(node.last_heartbeat), false)
        };
        let dead: Vec<_> = self.all().filter(|at| is_dead(&self.nodes[at.index()])).collect();
        for at in &dead {
            let node = &mut self.nodes[at.index()];
            (node.alive, node.lease) = (false, 0);
        }
        self.count_racks();
        let stale_nodes = self.all().filter(|at| self.is_alive(*at) && self.is_late(*at, now));
        self.stale_nodes = stale_nodes.map(|at| u64::from(self.sites[at.index()].nodes)).sum();
        dead
    }

    /// `requestLease`: returns a lease for a full block report, or 0 if all are taken.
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

    /// `checkLease`. Also consumes the lease.
    pub fn use_lease(&mut self, at: DatanodeId, lease: u64, now: Monotonic) -> bool {
        let length = self.options.lease_length;
        let node = &mut self.nodes[at.index()];
        let held = std::mem::take(&mut node.lease);
        held == lease && held != 0 && now.since(node.leased) < length
    }

    /// `receivedBlockReport`. Clears content staleness only after a heartbeat since the failover,
    /// as an earlier report may have been in flight.
    pub fn reported(&mut self, at: DatanodeId) {
        let node = &mut self.nodes[at.index()];
        node.reported = true;
        node.stale &=
            mutation!("datanodes/no-stale-storage", !node.heartbeated_since_failover, false);
    }

    /// Whether a full report has come since it registered.
    pub fn has_reported(&self, at: DatanodeId) -> bool {
        self.nodes[at.index()].reported
    }

    /// `markStaleAfterFailover`, for all of them.
    pub fn mark_stale(&mut self) {
        for node in &mut self.nodes {
            (node.stale, node.heartbeated_since_failover) = (true, false);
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
    fn datanode_expires_after_630_seconds() {
        let mut all = three();
        assert!(!all.on_heartbeat(ONE, at(1)));
        all.register(ONE, at(1));
        assert!(all.on_heartbeat(ONE, at(4)) && all.expire(at(634)).is_empty());
        assert_eq!(all.expire(at(635)), [ONE]);
        assert!(!all.on_heartbeat(ONE, at(636)) && all.live() == 0);
    }

    #[test]
    fn avoids_stale_datanodes_unless_most_are_stale() {
        let mut all = three();
        all.options.avoids_stale = true;
        all.all().for_each(|node| all.register(node, at(0)));
        all.all().skip(1).for_each(|node| assert!(all.on_heartbeat(node, at(30))));
        assert!(all.is_late(ONE, at(31)) && !all.avoids_stale());
        all.expire(at(35));
        assert!(all.avoids_stale());
        all.on_heartbeat(DatanodeId(1), at(69));
        all.expire(at(70));
        assert!(!all.avoids_stale());
    }

    #[test]
    fn block_report_leases_are_limited_and_expire() {
        let mut all = three();
        let [first, second, third] = [0, 1, 2].map(DatanodeId);
        all.all().for_each(|node| all.register(node, at(0)));
        let lease = all.lease(first, at(0));
        assert!(lease != 0 && all.lease(second, at(10)) != 0 && all.lease(third, at(20)) == 0);
        assert!(!all.use_lease(third, 7, at(20)));
        assert!(all.lease(third, at(300)) != 0, "five minutes have passed for the first");
        assert!(!all.use_lease(first, lease, at(301)));
    }

    #[test]
    fn report_clears_staleness_only_after_heartbeat() {
        let mut all = three();
        all.register(ONE, at(0));
        all.mark_stale();
        all.reported(ONE);
        assert!(all.is_stale(ONE), "the message may predate the change");
        all.on_heartbeat(ONE, at(3));
        all.reported(ONE);
        assert!(!all.is_stale(ONE));
    }
}
