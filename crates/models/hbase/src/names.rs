//! Servers, regions and region states, and their encoding in rows and znodes.

use hadr_core::engine::Ctx;
use hadr_core::engine::id::ProcessId;

/// User regions are numbered from 1.
pub(crate) type RegionId = u16;
/// `hbase:meta`. Row N holds the state of region N.
pub(crate) const META: RegionId = 0;
/// The Master's local region, which holds its procedures.
pub(crate) const MASTER_STORE: RegionId = RegionId::MAX;

/// One incarnation of a daemon: its process and start code.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ServerName(pub(crate) u64);

impl ServerName {
    pub(crate) const BITS: u32 = 38;
    const START_BITS: u32 = 18;

    pub(crate) fn own(ctx: &Ctx<'_>) -> ServerName {
        let start_code = u64::from(ctx.starts()) % (1 << Self::START_BITS);
        ServerName(u64::from(ctx.me().0) << Self::START_BITS | start_code)
    }

    /// Reads the low bits of a word.
    pub(crate) const fn decode(word: u64) -> ServerName {
        ServerName(word % (1 << Self::BITS))
    }

    pub(crate) fn process(self) -> ProcessId {
        ProcessId(u32::try_from(self.0 >> Self::START_BITS).expect("the name has 38 bits"))
    }

    pub(crate) fn is_restart_of(self, other: ServerName) -> bool {
        self.process() == other.process() && other < self
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Phase {
    #[default]
    Closed,
    Opening,
    Open,
    Closing,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct RegionState {
    /// Counts the changes. Represents upstream's procedure IDs and cell timestamps.
    pub(crate) version: u64,
    pub(crate) phase: Phase,
    /// For a closed region, its last server.
    pub(crate) server: ServerName,
}

impl RegionState {
    /// A newer state has a higher encoding.
    pub(crate) const fn encode(self) -> u64 {
        (self.version << 2 | self.phase as u64) << ServerName::BITS | self.server.0
    }

    pub(crate) const fn decode(word: u64) -> RegionState {
        let phase = match (word >> ServerName::BITS) % 4 {
            0 => Phase::Closed,
            1 => Phase::Opening,
            2 => Phase::Open,
            _ => Phase::Closing,
        };
        let version = word >> (ServerName::BITS + 2);
        RegionState { version, phase, server: ServerName::decode(word) }
    }

    /// The server that may have the region open.
    pub(crate) fn holder(self) -> Option<ServerName> {
        (self.phase != Phase::Closed).then_some(self.server)
    }
}
