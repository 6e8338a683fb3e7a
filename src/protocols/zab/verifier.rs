//! Verifier: who votes, where that can change while the ensemble runs.
//!
//! Here: a set of voters, its version, the committed one beside the one last seen.
//! Never here: when either changes (`reconfig`); addresses, groups, the oracle.
//! Modelled on: ZooKeeper 3.8.4 `QuorumMaj`, `QuorumPeer#getCurrentAndNextConfigVoters`.

use super::types::{Sid, Zxid};
use crate::collections::OrdSet;

/// `getVotingMembers`: a bit for each server, the lowest for server 1.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Voters(pub u64);

impl Voters {
    /// The highest id that there is a bit for.
    pub const SID_MAX: Sid = Sid(u64::BITS);

    fn bit(sid: Sid) -> u64 {
        1_u64.checked_shl(sid.0.wrapping_sub(1)).unwrap_or(0)
    }

    /// Whether it is one of them.
    pub fn contains(self, sid: Sid) -> bool {
        self.0 & Voters::bit(sid) != 0
    }

    /// These and one more.
    #[must_use]
    pub fn with(self, sid: Sid) -> Voters {
        Voters(self.0 | Voters::bit(sid))
    }

    /// How many they are.
    pub const fn count(self) -> usize {
        self.0.count_ones() as usize
    }

    /// How many of them are among these servers, and how many they are.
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
    /// The transaction or the NEWLEADER that proposed it; zero: as an operator wrote it.
    pub version: Zxid,
    /// Who votes.
    pub voters: Voters,
}

impl QuorumVerifier {
    /// What a server without `reconfigEnabled` tells others: nothing that they would take over.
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
    /// As an operator wrote them.
    pub const fn first(voters: Voters) -> Views {
        let written = QuorumVerifier { version: Zxid::ZERO, voters };
        Views { committed: written, last_seen: written }
    }

    /// One that is proposed and not committed: its quorum is needed too.
    pub fn next(&self) -> Option<QuorumVerifier> {
        (self.committed.version < self.last_seen.version).then_some(self.last_seen)
    }

    /// `validVoter`.
    pub fn has_voter(&self, sid: Sid) -> bool {
        self.committed.voters.contains(sid) || self.last_seen.voters.contains(sid)
    }
}
