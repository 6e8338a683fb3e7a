//! Groups: whose votes count for how much.
//!
//! Here: servers in groups with weights, and what a majority is then counted in.
//! Never here: what is a majority (`rules`); how zoo.cfg is read.
//! Modelled on: ZooKeeper 3.8.4 `QuorumHierarchical#containsQuorum`.

use super::types::Sid;
use crate::collections::OrdSet;
use crate::mutation;

/// The servers of each group, and their weights. Mostly there is none: each server has one vote.
#[derive(Clone, Debug, Default)]
pub struct Groups(pub Vec<Vec<(Sid, u64)>>);

impl Groups {
    /// How many votes some servers have, and of how many. A group has one vote, unless it weighs
    /// nothing, and gives it to more than half of its weight.
    pub fn votes(&self, servers: &OrdSet<Sid>, voters: usize) -> (usize, usize) {
        if mutation!("zab/ignore-weights", self.0.is_empty(), true) {
            return (servers.len(), voters);
        }
        let (mut won, mut all) = (0, 0);
        for group in &self.0 {
            let (mut theirs, mut whole) = (0, 0);
            for (sid, weight) in group {
                whole += u128::from(*weight);
                theirs += if servers.contains(sid) { u128::from(*weight) } else { 0 };
            }
            won += usize::from(whole / 2 < theirs);
            all += usize::from(0 < whole);
        }
        (won, all)
    }

    /// `totalOrderPredicate`: nobody takes up a vote for a server that weighs nothing.
    pub fn may_lead(&self, server: Sid) -> bool {
        let mut all = self.0.iter().flatten();
        self.0.is_empty() || all.any(|(sid, weight)| *sid == server && 0 < *weight)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_group_votes_with_most_of_its_weight() {
        let group = |of: &[(u32, u64)]| of.iter().map(|one| (Sid(one.0), one.1)).collect();
        let groups = Groups(vec![
            group(&[(1, 10), (2, 1), (3, 1)]),
            group(&[(4, 1), (5, 1)]),
            group(&[(6, 0)]),
        ]);
        let votes = |of: &[u32]| groups.votes(&of.iter().copied().map(Sid).collect(), 6);
        assert_eq!(
            [votes(&[2, 3, 4, 6]), votes(&[1]), votes(&[1, 4, 5])],
            [(0, 2), (1, 2), (2, 2)]
        );
        assert!(groups.may_lead(Sid(2)) && !groups.may_lead(Sid(6)));
        assert_eq!(Groups::default().votes(&OrdSet::from([Sid(2)]), 3), (1, 3));
    }
}
