//! Impair: what ails the packets between some hosts, short of a cut.
//!
//! Here: loss, duplication, delay and narrow links, and what several of them are together.
//! Never here: what a kernel does about it (`tcp`), who queues for a narrow link (`wire`).
//! Modelled on: tc-netem(8) and tc-tbf(8) on an interface.

use super::dice::below;
use super::id::HostId;
use super::net::{Between, CutId, Net};
use super::time::{SimDuration, SimTime};

/// What ails packets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Impairment {
    /// So many in a million are lost.
    Loss {
        /// A million would be a cut.
        ppm: u32,
    },
    /// So many in a million travel twice.
    Duplication {
        /// A million: all.
        ppm: u32,
    },
    /// Each takes longer.
    Delay {
        /// By this,
        by: SimDuration,
        /// and by a draw up to this.
        jitter: SimDuration,
    },
    /// All together get no more than so many bytes a second, each way.
    Narrow {
        /// Not 0.
        bytes_s: u64,
    },
}

/// An installed impairment.
#[derive(Clone)]
pub(super) struct Impaired {
    pub(super) id: CutId,
    pub(super) between: Between<HostId>,
    pub(super) by: Impairment,
    /// When it is known to end: what is sent again after that arrives.
    pub(super) until: SimTime,
}

const WHOLE_PPM: u64 = 1_000_000;

impl Net {
    pub(super) fn impair(
        &mut self,
        between: Between<HostId>,
        by: Impairment,
        until: SimTime,
    ) -> CutId {
        let id = self.next_cut();
        self.impaired.push(Impaired { id, between, by, until });
        self.take_sides();
        id
    }

    /// What ails packets from one host to another.
    pub(super) fn ailing(&self, from: HostId, to: HostId) -> impl Iterator<Item = &Impaired> {
        let ails = move |one: &&Impaired| from != to && one.between.covers(from, to);
        self.impaired.iter().filter(ails)
    }

    /// Whether a packet is lost that is sent then.
    pub(super) fn loses(&self, [from, to]: [HostId; 2], at: SimTime, word: u64) -> bool {
        let ailing = self.ailing(from, to).filter(|one| at < one.until);
        let arrives = ailing.fold(WHOLE_PPM, |arrives, one| match one.by {
            Impairment::Loss { ppm } => arrives * WHOLE_PPM.saturating_sub(ppm.into()) / WHOLE_PPM,
            Impairment::Duplication { .. }
            | Impairment::Delay { .. }
            | Impairment::Narrow { .. } => arrives,
        });
        arrives <= below(word, WHOLE_PPM)
    }

    /// How much longer a packet takes.
    pub(super) fn delay(&self, [from, to]: [HostId; 2], word: u64) -> SimDuration {
        let (mut late, mut spread) = (SimDuration::ZERO, SimDuration::ZERO);
        for one in self.ailing(from, to) {
            if let Impairment::Delay { by, jitter } = one.by {
                (late, spread) = (late + by, spread + jitter);
            }
        }
        late + SimDuration::from_nanos(below(word, spread.as_nanos() + 1))
    }

    /// How often a packet travels.
    pub(super) fn copies(&self, [from, to]: [HostId; 2], word: u64) -> u64 {
        let hit = |one: &Impaired| match one.by {
            Impairment::Duplication { ppm } => below(word, WHOLE_PPM) < ppm.into(),
            Impairment::Loss { .. } | Impairment::Delay { .. } | Impairment::Narrow { .. } => false,
        };
        1 + u64::from(self.ailing(from, to).any(hit))
    }
}
