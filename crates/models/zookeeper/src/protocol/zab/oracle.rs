//! The quorum oracle: a file that lets one of two servers continue alone.
//!
//! Follows ZooKeeper 3.8.4 `QuorumOracleMaj`.

use hadr_core::mutation;
/// One server's `oraclePath` state. It survives role changes but not a restart.
#[derive(Clone, Copy, Debug)]
pub struct Oracle {
    authorised: bool,
    voters: usize,
    /// `needOracle`.
    is_needed: bool,
}

impl Oracle {
    /// Creates the state for a starting server in an ensemble of `voters`.
    pub const fn new(authorised: bool, voters: usize) -> Oracle {
        Oracle { authorised, voters, is_needed: true }
    }

    /// `updateNeedOracle`. Only the leader calls it, when a follower joins or misses a tick.
    pub fn update_need(&mut self, has_follower: bool) {
        self.is_needed =
            mutation!("zab/no-oracle-recheck", !has_follower && self.voters == 2, false);
    }

    /// `containsQuorum`: whether any set of servers, even an empty one, counts as a quorum.
    pub const fn grants_quorum(self) -> bool {
        self.voters <= 2 && self.is_needed && self.authorised
    }

    /// `receivedLeadingNotification`: whether a server that reports LEADING is followed without a
    /// quorum.
    pub const fn yields(self) -> bool {
        self.is_needed && !self.authorised
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn oracle_grants_quorum_only_to_lone_server_of_two() {
        let mut oracle = Oracle::new(true, 2);
        assert!(oracle.grants_quorum() && !oracle.yields());
        oracle.update_need(true);
        assert!(!oracle.grants_quorum());
        oracle.update_need(false);
        assert!(oracle.grants_quorum());
        assert!(!Oracle::new(true, 3).grants_quorum() && !Oracle::new(false, 2).grants_quorum());
    }
}
