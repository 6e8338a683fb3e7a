//! Oracle: the file that lets one of two servers go on alone.
//!
//! Here: when a server asks it, and what its yes counts for.
//! Never here: who writes the file; elections and ticks.
//! Modelled on: ZooKeeper 3.8.4 `QuorumOracleMaj`.

use crate::mutation;
/// One server's `oraclePath`. It outlives the server's roles, not its process.
#[derive(Clone, Copy, Debug)]
pub struct Oracle {
    says_yes: bool,
    voters: usize,
    /// `needOracle`.
    is_needed: bool,
}

impl Oracle {
    /// Of a server that starts, as one of so many voters.
    pub const fn new(says_yes: bool, voters: usize) -> Oracle {
        Oracle { says_yes, voters, is_needed: true }
    }

    /// `updateNeedOracle`: only a leader does, when a follower comes and when a tick misses it.
    pub fn update_need(&mut self, has_follower: bool) {
        self.is_needed =
            mutation!("zab/no-oracle-recheck", !has_follower && self.voters == 2, false);
    }

    /// `containsQuorum`: whether any servers are a quorum, even none.
    pub const fn grants_quorum(self) -> bool {
        self.voters <= 2 && self.is_needed && self.says_yes
    }

    /// `receivedLeadingNotification`: whether whoever says that it leads is followed at its word.
    pub const fn yields(self) -> bool {
        self.is_needed && !self.says_yes
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_yes_counts_for_one_of_two_while_nobody_follows_it() {
        let mut oracle = Oracle::new(true, 2);
        assert!(oracle.grants_quorum() && !oracle.yields());
        oracle.update_need(true);
        assert!(!oracle.grants_quorum());
        oracle.update_need(false);
        assert!(oracle.grants_quorum());
        assert!(!Oracle::new(true, 3).grants_quorum() && !Oracle::new(false, 2).grants_quorum());
    }
}
