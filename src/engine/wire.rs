//! Wire: what bytes queue for: the interfaces of hosts, and links that many hosts share.
//!
//! Here: which wires lie between two hosts, and how long a message takes to get onto one.
//! Never here: rates of bulk transfers (`flow`), latency, loss.
//! Modelled on: SimGrid's link sharing; switches that never block within a site.

use super::core::Core;
use super::id::{HostId, ProcessId, SiteId};
use super::impair::Impairment;
use super::net::{CutId, FAR, LOOPBACK, Net, RACK, SITE};
use super::time::{SimDuration, SimTime};
use crate::collections::OrdMap;

/// Where a link has no limit: 10 Gbit/s.
pub(super) const UNLIMITED_BYTES_S: u64 = 1_250_000_000;

/// The whole of a wire, in the unit in which shares of it are counted.
pub(super) const WHOLE: u128 = 1 << 64;

/// One direction of something that bytes queue for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Wire {
    Out(HostId),
    In(HostId),
    Sites(SiteId, SiteId),
    /// A link of two hosts' own.
    Pair(HostId, HostId),
    /// What an impairment made narrow, forward or back.
    Narrow(CutId, bool),
}

/// When each shared link is free for the next message; an interface keeps its own.
pub(super) type SharedFree = OrdMap<Wire, SimTime>;

/// A wire that a transfer crosses, and the share of it that one byte a second takes.
pub(super) type Crossing = (Wire, u128);

impl Net {
    /// The link that hosts share between these two, if one lies there.
    fn shared(&self, link: u16, from: HostId, to: HostId) -> Option<Wire> {
        if link <= SITE {
            return None;
        }
        let [a, b] = [from, to].map(|host| self.hosts[host.index()].site);
        let between_sites = link == FAR || !self.is_override(from, to);
        Some(if between_sites { Wire::Sites(a, b) } else { Wire::Pair(from, to) })
    }

    fn limit(&self, link: u16) -> u64 {
        Some(self.link(link).bandwidth_bytes_s)
            .filter(|limit| *limit != 0)
            .unwrap_or(UNLIMITED_BYTES_S)
    }

    /// The narrow links from one host to another, with their limits and their ends.
    fn narrow(&self, from: HostId, to: HostId) -> impl Iterator<Item = (Wire, u64, SimTime)> {
        self.ailing(from, to).filter_map(move |one| match one.by {
            Impairment::Narrow { bytes_s } => {
                Some((Wire::Narrow(one.id, one.between.forward(from, to)), bytes_s, one.until))
            }
            Impairment::Loss { .. } | Impairment::Duplication { .. } | Impairment::Delay { .. } => {
                None
            }
        })
    }

    /// The wires from one host to another; none within a host. An interface is as fast as the
    /// links of its rack or site that it feeds.
    pub(super) fn crossings(&self, from: HostId, to: HostId) -> Vec<Crossing> {
        let link = self.link_between(from, to);
        if link == LOOPBACK {
            return Vec::new();
        }
        let shared = self.shared(link, from, to).map(|wire| (wire, self.limit(link)));
        let interface = self.limit(if link == RACK { RACK } else { SITE });
        let interfaces = [(Wire::Out(from), interface), (Wire::In(to), interface)];
        let narrow = self.narrow(from, to).map(|(wire, limit, _)| (wire, limit));
        let all = interfaces.into_iter().chain(shared).chain(narrow);
        all.map(|(wire, limit)| (wire, WHOLE / u128::from(limit))).collect()
    }
}

impl Core {
    /// When a message is on its way: behind those before it, on what flows leave of the wire.
    #[inline(always)]
    pub(super) fn serialize(&mut self, link: u16, path: [ProcessId; 2], bytes: u64) -> SimTime {
        let host = |side: usize| self.processes[path[side].index()].host;
        let busy = SimDuration::from_nanos(bytes * 1_000_000_000 / self.net.limit(link));
        if SITE < link || !self.flows.is_idle() || self.pinging.is_late(self.now) {
            return self.serialize_beside_others(link, [host(0), host(1)], busy);
        }
        let free_at = &mut self.net.hosts[host(0).index()].nic_free_at;
        *free_at = (*free_at).max(self.now) + busy;
        *free_at
    }

    #[inline(never)]
    fn serialize_beside_others(
        &mut self,
        link: u16,
        [from, to]: [HostId; 2],
        mut busy: SimDuration,
    ) -> SimTime {
        let shared = self.net.shared(link, from, to);
        if !self.flows.is_idle() {
            busy = self.flows.slow(busy, shared.unwrap_or(Wire::Out(from)));
        }
        let late = self.pinging.is_late(self.now);
        let free_at = match shared {
            _ if late => {
                let wire = shared.unwrap_or(Wire::Out(from));
                self.net.late_free.entry(wire).or_insert(SimTime::START)
            }
            Some(wire) => self.net.shared_free.entry(wire).or_insert(SimTime::START),
            None => &mut self.net.hosts[from.index()].nic_free_at,
        };
        *free_at = (*free_at).max(self.now) + busy;
        *free_at
    }

    /// The same on links that an impairment made narrow, for a message that gets there `at`.
    /// What still queues when the impairment ends leaves then.
    pub(super) fn squeeze(&mut self, path: [HostId; 2], bytes: u64, at: SimTime) -> SimTime {
        let [from, to] = path;
        if self.net.narrow(from, to).next().is_none() {
            return at;
        }
        let narrow: Vec<_> = self.net.narrow(from, to).collect();
        narrow.into_iter().fold(at, |at, (wire, bytes_s, until)| {
            let alone = SimDuration::from_nanos(bytes * 1_000_000_000 / bytes_s);
            let busy = self.flows.slow(alone, wire);
            let free_at = self.net.shared_free.entry(wire).or_insert(SimTime::START);
            *free_at = ((*free_at).max(at) + busy).min(until.max(at));
            *free_at
        })
    }
}
