//! Packet loss, duplication, delay and bandwidth limits, as with tc-netem(8) and tc-tbf(8).
//! Impairments may overlap.

use super::net::{Between, Net, PartitionId};
use crate::engine::id::HostId;
use crate::engine::random::rng::below;
use crate::engine::time::{SimDuration, SimTime};

/// A degradation of network traffic.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Impairment {
    Loss {
        /// Loss rate in parts per million.
        ppm: u32,
    },
    Duplication {
        /// Duplication rate in parts per million.
        ppm: u32,
    },
    Delay {
        /// The fixed added latency.
        by: SimDuration,
        /// The maximum of a further, uniformly random delay.
        jitter: SimDuration,
    },
    /// A bandwidth limit shared by all affected traffic in each direction.
    Narrow {
        /// Bytes per second. Must be positive.
        bytes_s: u64,
    },
}

/// An installed impairment.
#[derive(Clone)]
pub(crate) struct ActiveImpairment {
    pub(crate) id: PartitionId,
    pub(crate) between: Between<HostId>,
    pub(crate) by: Impairment,
    /// The scheduled end. Later retransmissions are not lost.
    pub(crate) until: SimTime,
}

const WHOLE_PPM: u64 = 1_000_000;

impl Net {
    pub(crate) fn impair(
        &mut self,
        between: Between<HostId>,
        by: Impairment,
        until: SimTime,
    ) -> PartitionId {
        let id = self.next_partition_id();
        self.impaired.push(ActiveImpairment { id, between, by, until });
        self.recompute_sides();
        id
    }

    pub(crate) fn impairments_between(
        &self,
        from: HostId,
        to: HostId,
    ) -> impl Iterator<Item = &ActiveImpairment> {
        let applies =
            move |impaired: &&ActiveImpairment| from != to && impaired.between.covers(from, to);
        self.impaired.iter().filter(applies)
    }

    /// Whether a packet sent at `at` is lost.
    pub(crate) fn loses(&self, [from, to]: [HostId; 2], at: SimTime, word: u64) -> bool {
        let active = self.impairments_between(from, to).filter(|impaired| at < impaired.until);
        let arrives = active.fold(WHOLE_PPM, |arrives, impaired| match impaired.by {
            Impairment::Loss { ppm } => arrives * WHOLE_PPM.saturating_sub(ppm.into()) / WHOLE_PPM,
            Impairment::Duplication { .. }
            | Impairment::Delay { .. }
            | Impairment::Narrow { .. } => arrives,
        });
        arrives <= below(word, WHOLE_PPM)
    }

    /// Samples a packet's added latency.
    pub(crate) fn delay(&self, [from, to]: [HostId; 2], word: u64) -> SimDuration {
        let (mut fixed, mut spread) = (SimDuration::ZERO, SimDuration::ZERO);
        for impaired in self.impairments_between(from, to) {
            if let Impairment::Delay { by, jitter } = impaired.by {
                (fixed, spread) = (fixed + by, spread + jitter);
            }
        }
        fixed + SimDuration::from_nanos(below(word, spread.as_nanos() + 1))
    }

    /// Returns 2 if a packet is duplicated, otherwise 1.
    pub(crate) fn copies(&self, [from, to]: [HostId; 2], word: u64) -> u64 {
        let hit = |impaired: &ActiveImpairment| match impaired.by {
            Impairment::Duplication { ppm } => below(word, WHOLE_PPM) < ppm.into(),
            Impairment::Loss { .. } | Impairment::Delay { .. } | Impairment::Narrow { .. } => false,
        };
        1 + u64::from(self.impairments_between(from, to).any(hit))
    }
}
