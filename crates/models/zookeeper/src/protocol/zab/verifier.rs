//! Versioned voter sets for dynamic reconfiguration.
//!
//! Follows ZooKeeper 3.8.4 `QuorumMaj` and `QuorumPeer#getCurrentAndNextConfigVoters`.

use hadr_core::collections::OrdSet;

use super::types::{Sid, Zxid};

/// `getVotingMembers`: a bit for each server, the lowest for server 1.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Voters(pub u64);

impl Voters {
    /// The highest server id that the set can hold.
    pub const SID_MAX: Sid = Sid(u64::BITS);

    fn bit(sid: Sid) -> u64 {
        1_u64.checked_shl(sid.0.wrapping_sub(1)).unwrap_or(0)
    }

    pub fn contains(self, sid: Sid) -> bool {
        self.0 & Voters::bit(sid) != 0
    }

    /// Returns the set with `sid` added.
    #[must_use]
    pub fn with(self, sid: Sid) -> Voters {
        Voters(self.0 | Voters::bit(sid))
    }

    pub const fn count(self) -> usize {
        self.0.count_ones() as usize
    }

    /// Returns the number of voters in `servers` and the total number of voters.
    pub fn votes(self, servers: &OrdSet<Sid>) -> (usize, usize) {
        (servers.iter().filter(|sid| self.contains(**sid)).count(), self.count())
    }
}

impl FromIterator<Sid> for Voters {
    fn from_iter<I: IntoIterator<Item = Sid>>(sids: I) -> Voters {
        sids.into_iter().fold(Voters::default(), Voters::with)
    }
}

/// `QuorumVerifier`: a configuration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct QuorumVerifier {
    /// The zxid of the transaction or NEWLEADER that proposed it. Zero if written by an operator.
    pub version: Zxid,
    pub voters: Voters,
}

impl QuorumVerifier {
    /// The placeholder sent without `reconfigEnabled`. Other servers never adopt it.
    pub const STATIC: QuorumVerifier = QuorumVerifier { version: Zxid::ZERO, voters: Voters(0) };
}

/// The two configurations of a server: `zoo.cfg.dynamic.VERSION` and `zoo.cfg.dynamic.next`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Views {
    /// `quorumVerifier`.
    pub committed: QuorumVerifier,
    /// `lastSeenQuorumVerifier`.
    pub last_seen: QuorumVerifier,
}

impl Views {
    /// The initial, operator-written configuration.
    pub const fn first(voters: Voters) -> Views {
        let written = QuorumVerifier { version: Zxid::ZERO, voters };
        Views { committed: written, last_seen: written }
    }

    /// The proposed but uncommitted configuration, if any. Its quorum is required too.
    pub fn next(&self) -> Option<QuorumVerifier> {
        (self.committed.version < self.last_seen.version).then_some(self.last_seen)
    }

    /// `validVoter`.
    pub fn has_voter(&self, sid: Sid) -> bool {
        self.committed.voters.contains(sid) || self.last_seen.voters.contains(sid)
    }
}
