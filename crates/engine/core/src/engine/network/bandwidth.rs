//! Serialisation delay and queueing on host interfaces and shared links.
//!
//! Follows SimGrid's link sharing. Switches within a site are non-blocking.

use super::impair::Impairment;
use super::net::{FAR, LOOPBACK, Net, PartitionId, RACK, SITE};
use crate::collections::OrdMap;
use crate::engine::core::Core;
use crate::engine::id::{HostId, ProcessId, SiteId};
use crate::engine::time::{SimDuration, SimTime};

/// The rate assumed for a link without a limit: 10 Gbit/s.
pub(crate) const UNLIMITED_BYTES_S: u64 = 1_250_000_000;

/// A link's full capacity, in the fixed-point unit used for shares.
pub(crate) const FULL_CAPACITY: u128 = 1 << 64;

/// One direction of an interface or shared link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Channel {
    Out(HostId),
    In(HostId),
    Sites(SiteId, SiteId),
    /// A dedicated link between two hosts.
    Pair(HostId, HostId),
    /// A bandwidth impairment, and whether this is its forward direction.
    Throttle(PartitionId, bool),
}

/// When each shared link is next free. Interfaces use `HostNet::nic_free_at` instead.
pub(crate) type SharedFree = OrdMap<Channel, SimTime>;

/// A link that a transfer crosses, and the share of it used per byte per second.
pub(crate) type Crossing = (Channel, u128);

impl Net {
    /// The inter-site or dedicated link between two hosts, if any.
    fn shared(&self, link: u16, from: HostId, to: HostId) -> Option<Channel> {
        if link <= SITE {
            return None;
        }
        let [a, b] = [from, to].map(|host| self.hosts[host.index()].site);
        let between_sites = link == FAR || !self.is_override(from, to);
        Some(if between_sites { Channel::Sites(a, b) } else { Channel::Pair(from, to) })
    }

    fn limit(&self, link: u16) -> u64 {
        Some(self.link(link).bandwidth_bytes_s)
            .filter(|limit| *limit != 0)
            .unwrap_or(UNLIMITED_BYTES_S)
    }

    /// The bandwidth impairments on a path, with their limits and end times.
    fn throttles(&self, from: HostId, to: HostId) -> impl Iterator<Item = (Channel, u64, SimTime)> {
        self.impairments_between(from, to).filter_map(move |impairment| match impairment.by {
            Impairment::Narrow { bytes_s } => Some((
                Channel::Throttle(impairment.id, impairment.between.forward(from, to)),
                bytes_s,
                impairment.until,
            )),
            Impairment::Loss { .. } | Impairment::Duplication { .. } | Impairment::Delay { .. } => {
                None
            }
        })
    }

    /// The links on a path, which is empty within a host. An interface runs at the speed of its
    /// rack or site link.
    pub(crate) fn crossings(&self, from: HostId, to: HostId) -> Vec<Crossing> {
        let link = self.link_between(from, to);
        if link == LOOPBACK {
            return Vec::new();
        }
        let shared = self.shared(link, from, to).map(|channel| (channel, self.limit(link)));
        let interface = self.limit(if link == RACK { RACK } else { SITE });
        let interfaces = [(Channel::Out(from), interface), (Channel::In(to), interface)];
        let throttles = self.throttles(from, to).map(|(channel, limit, _)| (channel, limit));
        let all = interfaces.into_iter().chain(shared).chain(throttles);
        all.map(|(channel, limit)| (channel, FULL_CAPACITY / u128::from(limit))).collect()
    }
}

impl Core {
    /// Queues a message behind earlier ones and returns when its transmission ends. Flows reduce
    /// the available bandwidth.
    #[inline(always)]
    pub(crate) fn serialize(&mut self, link: u16, path: [ProcessId; 2], bytes: u64) -> SimTime {
        let host = |side: usize| self.processes[path[side].index()].host;
        let busy = SimDuration::from_nanos(bytes * 1_000_000_000 / self.net.limit(link));
        if SITE < link || !self.flows.is_idle() || self.pinging.is_replaying(self.now) {
            return self.serialize_shared(link, [host(0), host(1)], busy);
        }
        let free_at = &mut self.net.hosts[host(0).index()].nic_free_at;
        *free_at = (*free_at).max(self.now) + busy;
        *free_at
    }

    #[inline(never)]
    fn serialize_shared(
        &mut self,
        link: u16,
        [from, to]: [HostId; 2],
        mut busy: SimDuration,
    ) -> SimTime {
        let shared = self.net.shared(link, from, to);
        if !self.flows.is_idle() {
            busy = self.flows.message_time(busy, shared.unwrap_or(Channel::Out(from)));
        }
        let is_replaying = self.pinging.is_replaying(self.now);
        let free_at = match shared {
            _ if is_replaying => {
                let channel = shared.unwrap_or(Channel::Out(from));
                self.net.late_free.entry(channel).or_insert(SimTime::START)
            }
            Some(channel) => self.net.shared_free.entry(channel).or_insert(SimTime::START),
            None => &mut self.net.hosts[from.index()].nic_free_at,
        };
        *free_at = (*free_at).max(self.now) + busy;
        *free_at
    }

    /// Like `serialize`, for bandwidth impairments that a message reaches at `at`. Their queues
    /// drain at once when they end.
    pub(crate) fn throttle(&mut self, path: [HostId; 2], bytes: u64, at: SimTime) -> SimTime {
        let [from, to] = path;
        if self.net.throttles(from, to).next().is_none() {
            return at;
        }
        let throttles: Vec<_> = self.net.throttles(from, to).collect();
        throttles.into_iter().fold(at, |at, (channel, bytes_s, until)| {
            let alone = SimDuration::from_nanos(bytes * 1_000_000_000 / bytes_s);
            let busy = self.flows.message_time(alone, channel);
            let free_at = self.net.shared_free.entry(channel).or_insert(SimTime::START);
            *free_at = ((*free_at).max(at) + busy).min(until.max(at));
            *free_at
        })
    }
}
