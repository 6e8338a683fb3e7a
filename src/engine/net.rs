//! Net: hosts in racks in sites, the links between them, and what is cut.
//!
//! Here: which link class two hosts share, and whether a packet gets through (`impair`: how well).
//! Never here: connections (that is `tcp`), processes.
//! Modelled on: ns-3's point-to-point links; Linux netfilter drops.

use super::dice::Ratio;
use super::distributions::Latency;
use super::id::{HostId, RackId, SiteId};
use super::impair::Impaired;
use super::time::{SimDuration, SimTime};
use super::wire::SharedFree;
use crate::collections::{OrdMap, OrdSet};

/// How packets travel between two hosts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LinkOptions {
    /// One way.
    pub latency: Latency,
    /// Of a packet; TCP turns it into a retransmission.
    pub loss: Ratio,
    /// Bytes per second: within a rack or site of each host's interface, else of the link that all
    /// its hosts share; 0: no limit.
    pub bandwidth_bytes_s: u64,
    /// How long a silent host's address is asked for in vain; `None`: there is no answer ever.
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

/// An installed cut or impairment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct CutId(pub u32);

/// What goes from some to others, and perhaps back.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Between<T> {
    from: OrdSet<T>,
    to: OrdSet<T>,
    both: bool,
}

impl<T: Copy + Ord> Between<T> {
    /// From these to those; `both`: and back.
    pub fn new(from: &[T], to: &[T], both: bool) -> Between<T> {
        let set = |all: &[T]| all.iter().copied().collect();
        Between { from: set(from), to: set(to), both }
    }

    /// Whether it goes forward.
    pub(super) fn forward(&self, from: T, to: T) -> bool {
        self.from.contains(&from) && self.to.contains(&to)
    }

    /// Whether it is meant, whichever way it goes.
    pub(super) fn covers(&self, from: T, to: T) -> bool {
        self.forward(from, to) || (self.both && self.forward(to, from))
    }
}

/// On which side of cuts and impairments a host stands: a bit for each, shared if they are many.
#[derive(Clone, Copy, Default)]
pub(super) struct Sides {
    from: u32,
    to: u32,
}

impl Sides {
    /// `false`: certainly none of them lies between the two.
    #[inline]
    const fn face(self, other: Sides) -> bool {
        (self.from & other.to) | (self.to & other.from) != 0
    }
}

#[derive(Clone, Copy)]
pub(super) struct HostNet {
    pub(super) rack: RackId,
    pub(super) site: SiteId,
    /// Powered and its kernel runs.
    pub(super) up: bool,
    /// Its kernel is frozen (a paused virtual machine): packets wait for it.
    pub(super) frozen: bool,
    /// All its packets are dropped, both ways.
    pub(super) silent: bool,
    /// It has another address than others believe: whoever wants to connect asks in vain.
    pub(super) misnamed: bool,
    /// How often its address has changed.
    pub(super) moves: u32,
    pub(super) sides: Sides,
    pub(super) nic_free_at: SimTime,
}

/// Hosts, links and cuts.
#[derive(Clone)]
pub(super) struct Net {
    pub(super) hosts: Vec<HostNet>,
    links: Vec<LinkOptions>,
    between_sites: OrdMap<(SiteId, SiteId), u16>,
    overrides: OrdMap<(HostId, HostId), u16>,
    cuts: Vec<(CutId, Between<HostId>)>,
    pub(super) impaired: Vec<Impaired>,
    cut_next: u32,
    pub(super) shared_free: SharedFree,
    /// For messages that are made up for: the wires have been used since.
    pub(super) late_free: SharedFree,
    /// How many cuts and impairments, silent, frozen and powered-off hosts there are, and how often
    /// one got another address: 0 is the fast path.
    pub(super) disturbances: u32,
    /// So many requests for a connection are repeated each second before the pause doubles.
    pub(super) syn_linear_timeouts: u8,
}

pub(super) const LOOPBACK: u16 = 0;
pub(super) const RACK: u16 = 1;
pub(super) const SITE: u16 = 2;
pub(super) const FAR: u16 = 3;

impl Net {
    pub(super) fn new(classes: LinkClasses) -> Net {
        Net {
            hosts: Vec::new(),
            links: vec![classes.loopback, classes.rack, classes.site, classes.far],
            between_sites: OrdMap::new(),
            overrides: OrdMap::new(),
            cuts: Vec::new(),
            impaired: Vec::new(),
            cut_next: 0,
            shared_free: SharedFree::new(),
            late_free: SharedFree::new(),
            disturbances: 0,
            syn_linear_timeouts: 0,
        }
    }

    fn add_link(&mut self, options: LinkOptions) -> u16 {
        self.links.push(options);
        u16::try_from(self.links.len() - 1).expect("link classes are few")
    }

    pub(super) fn connect_sites(&mut self, one: SiteId, other: SiteId, options: LinkOptions) {
        let link = self.add_link(options);
        self.between_sites.insert((one, other), link);
        self.between_sites.insert((other, one), link);
    }

    pub(super) fn override_link(&mut self, from: HostId, to: HostId, options: LinkOptions) {
        let link = self.add_link(options);
        self.overrides.insert((from, to), link);
    }

    /// Whether the link from one host to the other is their own.
    pub(super) fn is_override(&self, from: HostId, to: HostId) -> bool {
        self.overrides.contains_key(&(from, to))
    }

    /// The link of two hosts; kept by a connection.
    pub(super) fn link_between(&self, from: HostId, to: HostId) -> u16 {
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
    pub(super) fn link(&self, link: u16) -> &LinkOptions {
        &self.links[link as usize]
    }

    /// Whether a packet from one host reaches the other's kernel now.
    #[inline]
    pub(super) fn open(&self, from: HostId, to: HostId) -> bool {
        self.disturbances == 0 || self.lets_through(from, to)
    }

    /// Whether all that is wrong concerns others than these two. `false`: perhaps not.
    #[inline]
    pub(super) fn spares(&self, [one, other]: [HostId; 2]) -> bool {
        let (a, b) = (&self.hosts[one.index()], &self.hosts[other.index()]);
        let is_well = |host: &HostNet| host.up && !host.frozen && !host.silent;
        is_well(a) && is_well(b) && !a.sides.face(b.sides)
    }

    fn lets_through(&self, from: HostId, to: HostId) -> bool {
        let (a, b) = (&self.hosts[from.index()], &self.hosts[to.index()]);
        if !(a.up && b.up) || a.frozen || b.frozen {
            return false;
        }
        if from == to {
            return true;
        }
        let is_cut = || self.cuts.iter().any(|(_, cut)| cut.covers(from, to));
        !(a.silent || b.silent || a.sides.face(b.sides) && is_cut())
    }

    /// Whether both directions are open.
    pub(super) fn open_both_ways(&self, one: HostId, other: HostId) -> bool {
        self.open(one, other) && self.open(other, one)
    }

    /// Packets between these are dropped.
    pub(super) fn cut(&mut self, between: Between<HostId>) -> CutId {
        let id = self.next_cut();
        self.cuts.push((id, between));
        self.take_sides();
        id
    }

    /// Whom a cut parts, while it lasts.
    pub(super) fn parted_by(&self, id: CutId) -> Option<&Between<HostId>> {
        self.cuts.iter().find(|(cut, _)| *cut == id).map(|(_, between)| between)
    }

    pub(super) const fn next_cut(&mut self) -> CutId {
        let id = CutId(self.cut_next);
        self.cut_next += 1;
        id
    }

    /// Ends a cut or an impairment. `false`: it had been healed before.
    pub(super) fn heal(&mut self, id: CutId) -> bool {
        let before = self.cuts.len() + self.impaired.len();
        self.cuts.retain(|(cut, _)| *cut != id);
        self.impaired.retain(|impaired| impaired.id != id);
        self.take_sides();
        self.cuts.len() + self.impaired.len() < before
    }

    /// Sets one of a host's flags and keeps count.
    pub(super) fn disturb(&mut self, host: HostId, flag: fn(&mut HostNet) -> &mut bool, to: bool) {
        let place = flag(&mut self.hosts[host.index()]);
        let was = std::mem::replace(place, to);
        if was != to {
            self.count_disturbances();
        }
    }

    pub(super) fn count_disturbances(&mut self) {
        let hosts = self.hosts.iter().map(HostNet::disturbances).sum::<u32>();
        let wires = u32::try_from(self.cuts.len() + self.impaired.len()).expect("few cuts");
        self.disturbances = hosts + wires;
    }

    /// After a cut or an impairment came or went.
    pub(super) fn take_sides(&mut self) {
        self.count_disturbances();
        self.hosts.iter_mut().for_each(|host| host.sides = Sides::default());
        let impaired = self.impaired.iter().map(|one| &one.between);
        for (nth, between) in (0..).zip(self.cuts.iter().map(|(_, cut)| cut).chain(impaired)) {
            let bit = 1_u32.rotate_left(nth);
            between.from.iter().for_each(|host| self.hosts[host.index()].sides.from |= bit);
            between.to.iter().for_each(|host| self.hosts[host.index()].sides.to |= bit);
        }
    }
}

impl HostNet {
    fn disturbances(&self) -> u32 {
        u32::from(!self.up) + u32::from(self.frozen) + u32::from(self.silent) + self.moves
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::impair::Impairment;

    fn four_hosts() -> Net {
        let mut net = Net::new(LinkClasses::default());
        for (rack, site) in [(0, 0), (0, 0), (1, 0), (2, 1)] {
            net.hosts.push(HostNet {
                rack: RackId(rack),
                site: SiteId(site),
                up: true,
                frozen: false,
                silent: false,
                misnamed: false,
                moves: 0,
                sides: Sides::default(),
                nic_free_at: SimTime::START,
            });
        }
        net
    }

    #[test]
    fn a_link_is_as_far_as_its_hosts_are_apart() {
        let net = four_hosts();
        let links = [0, 1, 2, 3].map(|to| net.link_between(HostId(0), HostId(to)));
        assert_eq!(links, [LOOPBACK, RACK, SITE, FAR]);
    }

    #[test]
    fn cuts_stop_one_way_or_both_and_heal() {
        let (a, b, mut net) = (HostId(0), HostId(2), four_hosts());
        let one_way = net.cut(Between::new(&[a], &[b], false));
        assert_eq!((net.open(a, b), net.open(b, a)), (false, true));
        let both = net.cut(Between::new(&[a], &[b], true));
        assert!(net.heal(one_way) && !net.heal(one_way));
        assert_eq!((net.open(a, b), net.open(b, a)), (false, false));
        net.heal(both);
        net.disturb(b, |host| &mut host.silent, true);
        assert!(!net.open(a, b) && net.open(b, b));
        net.disturb(b, |host| &mut host.silent, false);
        assert_eq!(net.disturbances, 0);
    }

    /// Beside a look at every cut, with more of them than there are bits.
    #[test]
    fn nobody_is_spared_whom_a_cut_or_an_impairment_concerns() {
        let (mut net, mut standing) = (four_hosts(), Vec::new());
        let pairs = || (0..16).map(|n| [HostId(n / 4), HostId(n % 4)]).filter(|[a, b]| a != b);
        let check = |net: &Net| {
            for [a, b] in pairs() {
                let is_cut = |a, b| net.cuts.iter().any(|(_, cut)| cut.covers(a, b));
                let is_hit = |a, b| is_cut(a, b) || net.ailing(a, b).next().is_some();
                let is_well = !is_hit(a, b) && !is_hit(b, a);
                assert_eq!(net.open(a, b), !is_cut(a, b));
                assert!(net.spares([a, b]) == is_well || is_well && 32 < net.disturbances);
            }
        };
        for (nth, [a, b]) in pairs().flat_map(|pair| [pair; 5]).enumerate() {
            let between = Between::new(&[a], &[b], nth % 7 == 3);
            standing.push(match nth % 3 {
                0 => net.impair(between, Impairment::Loss { ppm: 1 }, SimTime::NEVER),
                _ => net.cut(between),
            });
            check(&net);
        }
        for id in standing {
            net.heal(id);
            check(&net);
        }
    }
}
