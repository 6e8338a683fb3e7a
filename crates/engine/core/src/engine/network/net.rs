//! Network topology, link classes and partitions.
//!
//! Links are point-to-point, as in ns-3. Partitions drop packets, like Linux netfilter rules.

use super::bandwidth::SharedFree;
use super::impair::ActiveImpairment;
use crate::collections::{OrdMap, OrdSet};
use crate::engine::id::{HostId, RackId, SiteId};
use crate::engine::random::distributions::Latency;
use crate::engine::random::rng::Ratio;
use crate::engine::time::{SimDuration, SimTime};

/// Parameters of the link between two hosts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LinkOptions {
    /// One-way latency.
    pub latency: Latency,
    /// Packet loss probability. TCP retransmits lost packets.
    pub loss: Ratio,
    /// Bytes per second; 0 means unlimited. Applies per host interface within a site, and otherwise
    /// to the shared link.
    pub bandwidth_bytes_s: u64,
    /// How long until an unresponsive host is reported unreachable. `None` means never.
    pub unreachable_after: Option<SimDuration>,
}

impl LinkOptions {
    /// A link of that latency, without loss or limit.
    pub const fn of(latency: Latency) -> LinkOptions {
        LinkOptions { latency, loss: Ratio::ZERO, bandwidth_bytes_s: 0, unreachable_after: None }
    }
}

/// Links by how far apart two hosts are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LinkClasses {
    /// Within one host.
    pub loopback: LinkOptions,
    /// Within one rack.
    pub rack: LinkOptions,
    /// Within one site.
    pub site: LinkOptions,
    /// Between sites that have no options of their own.
    pub far: LinkOptions,
}

impl Default for LinkClasses {
    /// A switched data centre: 100 us within a rack, 200 us within a site, 15 ms between sites.
    fn default() -> LinkClasses {
        let excess = |min_us, mean_us| {
            LinkOptions::of(Latency::Excess {
                min: SimDuration::from_micros(min_us),
                mean: SimDuration::from_micros(mean_us),
            })
        };
        LinkClasses {
            loopback: LinkOptions::of(Latency::Fixed(SimDuration::from_micros(20))),
            rack: excess(80, 20),
            site: excess(150, 50),
            far: excess(14_000, 1_000),
        }
    }
}

/// Identifies an active partition or impairment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct PartitionId(pub u32);

/// Matches traffic from one set of endpoints to another, optionally in both directions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Between<T> {
    from: OrdSet<T>,
    to: OrdSet<T>,
    both: bool,
}

impl<T: Copy + Ord> Between<T> {
    /// If `both` is set, the reverse direction also matches.
    pub fn new(from: &[T], to: &[T], both: bool) -> Between<T> {
        let set = |all: &[T]| all.iter().copied().collect();
        Between { from: set(from), to: set(to), both }
    }

    /// Whether the pair matches in the forward direction.
    pub(crate) fn forward(&self, from: T, to: T) -> bool {
        self.from.contains(&from) && self.to.contains(&to)
    }

    /// Whether the pair matches in an enabled direction.
    pub(crate) fn covers(&self, from: T, to: T) -> bool {
        self.forward(from, to) || (self.both && self.forward(to, from))
    }
}

/// The sides of partitions and impairments that a host is on, one bit each. Bits are shared if
/// there are more than 32.
#[derive(Clone, Copy, Default)]
pub(crate) struct Sides {
    from: u32,
    to: u32,
}

impl Sides {
    /// Returns `false` only if no partition or impairment separates the two hosts.
    #[inline]
    const fn may_be_separated(self, other: Sides) -> bool {
        (self.from & other.to) | (self.to & other.from) != 0
    }
}

#[derive(Clone, Copy)]
pub(crate) struct HostNet {
    pub(crate) rack: RackId,
    pub(crate) site: SiteId,
    /// Powered on and booted.
    pub(crate) up: bool,
    /// Its kernel is frozen (a paused virtual machine): packets wait for it.
    pub(crate) frozen: bool,
    /// All its packets are dropped, both ways.
    pub(crate) isolated: bool,
    /// Its address has changed, and clients still connect to the old one.
    pub(crate) stale_address: bool,
    /// How often its address has changed.
    pub(crate) address_changes: u32,
    pub(crate) sides: Sides,
    pub(crate) nic_free_at: SimTime,
}

#[derive(Clone)]
pub(crate) struct Net {
    pub(crate) hosts: Vec<HostNet>,
    links: Vec<LinkOptions>,
    between_sites: OrdMap<(SiteId, SiteId), u16>,
    overrides: OrdMap<(HostId, HostId), u16>,
    partitions: Vec<(PartitionId, Between<HostId>)>,
    pub(crate) impaired: Vec<ActiveImpairment>,
    partition_next: u32,
    pub(crate) shared_free: SharedFree,
    /// Separate link occupancy for messages replayed after fast-forwarding, since the links have
    /// been used in the meantime.
    pub(crate) late_free: SharedFree,
    /// The total of partitions, impairments, address changes and isolated, frozen or powered-off
    /// hosts. 0 enables the fast path.
    pub(crate) disturbances: u32,
    /// The number of SYN retransmissions at one-second intervals before exponential backoff starts.
    pub(crate) syn_linear_timeouts: u8,
}

pub(crate) const LOOPBACK: u16 = 0;
pub(crate) const RACK: u16 = 1;
pub(crate) const SITE: u16 = 2;
pub(crate) const FAR: u16 = 3;

impl Net {
    pub(crate) fn new(classes: LinkClasses) -> Net {
        Net {
            hosts: Vec::new(),
            links: vec![classes.loopback, classes.rack, classes.site, classes.far],
            between_sites: OrdMap::new(),
            overrides: OrdMap::new(),
            partitions: Vec::new(),
            impaired: Vec::new(),
            partition_next: 0,
            shared_free: SharedFree::new(),
            late_free: SharedFree::new(),
            disturbances: 0,
            syn_linear_timeouts: 0,
        }
    }

    fn add_link(&mut self, options: LinkOptions) -> u16 {
        self.links.push(options);
        u16::try_from(self.links.len() - 1).expect("the link class index fits in u16")
    }

    pub(crate) fn connect_sites(&mut self, one: SiteId, other: SiteId, options: LinkOptions) {
        let link = self.add_link(options);
        self.between_sites.insert((one, other), link);
        self.between_sites.insert((other, one), link);
    }

    pub(crate) fn override_link(&mut self, from: HostId, to: HostId, options: LinkOptions) {
        let link = self.add_link(options);
        self.overrides.insert((from, to), link);
    }

    /// Whether this host pair has its own link options.
    pub(crate) fn is_override(&self, from: HostId, to: HostId) -> bool {
        self.overrides.contains_key(&(from, to))
    }

    /// Returns the index of the link between two hosts. Connections cache it.
    pub(crate) fn link_between(&self, from: HostId, to: HostId) -> u16 {
        if let Some(link) = self.overrides.get(&(from, to)) {
            return *link;
        }
        let (a, b) = (&self.hosts[from.index()], &self.hosts[to.index()]);
        if from == to {
            LOOPBACK
        } else if a.rack == b.rack {
            RACK
        } else if a.site == b.site {
            SITE
        } else {
            self.between_sites.get(&(a.site, b.site)).copied().unwrap_or(FAR)
        }
    }

    #[inline]
    pub(crate) fn link(&self, link: u16) -> &LinkOptions {
        &self.links[link as usize]
    }

    /// Whether a packet from one host reaches the other's kernel now.
    #[inline]
    pub(crate) fn is_open(&self, from: HostId, to: HostId) -> bool {
        self.disturbances == 0 || self.is_open_slow(from, to)
    }

    /// Whether no fault affects traffic between two hosts. May return false negatives.
    #[inline]
    pub(crate) fn is_unaffected(&self, [one, other]: [HostId; 2]) -> bool {
        let (a, b) = (&self.hosts[one.index()], &self.hosts[other.index()]);
        let is_healthy = |host: &HostNet| host.up && !host.frozen && !host.isolated;
        is_healthy(a) && is_healthy(b) && !a.sides.may_be_separated(b.sides)
    }

    fn is_open_slow(&self, from: HostId, to: HostId) -> bool {
        let (a, b) = (&self.hosts[from.index()], &self.hosts[to.index()]);
        if !(a.up && b.up) || a.frozen || b.frozen {
            return false;
        }
        if from == to {
            return true;
        }
        let is_partitioned =
            || self.partitions.iter().any(|(_, partition)| partition.covers(from, to));
        !(a.isolated || b.isolated || a.sides.may_be_separated(b.sides) && is_partitioned())
    }

    /// Whether both directions are open.
    pub(crate) fn open_both_ways(&self, one: HostId, other: HostId) -> bool {
        self.is_open(one, other) && self.is_open(other, one)
    }

    /// Installs a partition.
    pub(crate) fn partition(&mut self, between: Between<HostId>) -> PartitionId {
        let id = self.next_partition_id();
        self.partitions.push((id, between));
        self.recompute_sides();
        id
    }

    /// Returns the sides of an active partition.
    pub(crate) fn partition_sides(&self, id: PartitionId) -> Option<&Between<HostId>> {
        self.partitions.iter().find(|(partition, _)| *partition == id).map(|(_, between)| between)
    }

    pub(crate) const fn next_partition_id(&mut self) -> PartitionId {
        let id = PartitionId(self.partition_next);
        self.partition_next += 1;
        id
    }

    /// Ends a partition or impairment. Returns `false` if it was already healed.
    pub(crate) fn heal(&mut self, id: PartitionId) -> bool {
        let before = self.partitions.len() + self.impaired.len();
        self.partitions.retain(|(partition, _)| *partition != id);
        self.impaired.retain(|impaired| impaired.id != id);
        self.recompute_sides();
        self.partitions.len() + self.impaired.len() < before
    }

    /// Sets a host flag and updates `disturbances`.
    pub(crate) fn set_host_flag(
        &mut self,
        host: HostId,
        flag: fn(&mut HostNet) -> &mut bool,
        to: bool,
    ) {
        let field = flag(&mut self.hosts[host.index()]);
        let was = std::mem::replace(field, to);
        if was != to {
            self.count_disturbances();
        }
    }

    pub(crate) fn count_disturbances(&mut self) {
        let hosts = self.hosts.iter().map(HostNet::disturbances).sum::<u32>();
        let links =
            u32::try_from(self.partitions.len() + self.impaired.len()).expect("the id is in range");
        self.disturbances = hosts + links;
    }

    /// Recomputes `Sides` after a partition or impairment changes.
    pub(crate) fn recompute_sides(&mut self) {
        self.count_disturbances();
        self.hosts.iter_mut().for_each(|host| host.sides = Sides::default());
        let impaired = self.impaired.iter().map(|impairment| &impairment.between);
        for (nth, between) in
            (0..).zip(self.partitions.iter().map(|(_, partition)| partition).chain(impaired))
        {
            let bit = 1_u32.rotate_left(nth);
            between.from.iter().for_each(|host| self.hosts[host.index()].sides.from |= bit);
            between.to.iter().for_each(|host| self.hosts[host.index()].sides.to |= bit);
        }
    }
}

impl HostNet {
    fn disturbances(&self) -> u32 {
        u32::from(!self.up)
            + u32::from(self.frozen)
            + u32::from(self.isolated)
            + self.address_changes
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::network::impair::Impairment;

    fn four_hosts() -> Net {
        let mut net = Net::new(LinkClasses::default());
        for (rack, site) in [(0, 0), (0, 0), (1, 0), (2, 1)] {
            net.hosts.push(HostNet {
                rack: RackId(rack),
                site: SiteId(site),
                up: true,
                frozen: false,
                isolated: false,
                stale_address: false,
                address_changes: 0,
                sides: Sides::default(),
                nic_free_at: SimTime::START,
            });
        }
        net
    }

    #[test]
    fn link_class_follows_topology() {
        let net = four_hosts();
        let links = [0, 1, 2, 3].map(|to| net.link_between(HostId(0), HostId(to)));
        assert_eq!(links, [LOOPBACK, RACK, SITE, FAR]);
    }

    #[test]
    fn partitions_block_by_direction_and_heal() {
        let (a, b, mut net) = (HostId(0), HostId(2), four_hosts());
        let one_way = net.partition(Between::new(&[a], &[b], false));
        assert_eq!((net.is_open(a, b), net.is_open(b, a)), (false, true));
        let both = net.partition(Between::new(&[a], &[b], true));
        assert!(net.heal(one_way) && !net.heal(one_way));
        assert_eq!((net.is_open(a, b), net.is_open(b, a)), (false, false));
        net.heal(both);
        net.set_host_flag(b, |host| &mut host.isolated, true);
        assert!(!net.is_open(a, b) && net.is_open(b, b));
        net.set_host_flag(b, |host| &mut host.isolated, false);
        assert_eq!(net.disturbances, 0);
    }

    /// Compares the bitmasks with a full scan, using more faults than there are bits.
    #[test]
    fn side_masks_never_miss_a_fault() {
        let (mut net, mut active) = (four_hosts(), Vec::new());
        let pairs = || (0..16).map(|n| [HostId(n / 4), HostId(n % 4)]).filter(|[a, b]| a != b);
        let check = |net: &Net| {
            for [a, b] in pairs() {
                let is_partitioned =
                    |a, b| net.partitions.iter().any(|(_, partition)| partition.covers(a, b));
                let is_hit =
                    |a, b| is_partitioned(a, b) || net.impairments_between(a, b).next().is_some();
                let is_healthy = !is_hit(a, b) && !is_hit(b, a);
                assert_eq!(net.is_open(a, b), !is_partitioned(a, b));
                assert!(
                    net.is_unaffected([a, b]) == is_healthy || is_healthy && 32 < net.disturbances
                );
            }
        };
        for (nth, [a, b]) in pairs().flat_map(|pair| [pair; 5]).enumerate() {
            let between = Between::new(&[a], &[b], nth % 7 == 3);
            active.push(match nth % 3 {
                0 => net.impair(between, Impairment::Loss { ppm: 1 }, SimTime::NEVER),
                _ => net.partition(between),
            });
            check(&net);
        }
        for id in active {
            net.heal(id);
            check(&net);
        }
    }
}
