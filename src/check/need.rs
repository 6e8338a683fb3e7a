//! Need: how many votes must live, and on which hosts.
//!
//! Here: thresholds, majorities, majorities of groups.
//! Never here: what is needed for what (`cuts`); whether it is wise (`voters`).
//! Modelled on: ZooKeeper `QuorumMaj`, `QuorumHierarchical`; Hadoop `AsyncLoggerSet`.

use std::collections::BTreeSet;

/// So many votes, in so many groups; mostly there is one group, and a vote for each process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Need {
    groups: Vec<Group>,
    /// How many groups must have enough.
    enough: usize,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Group {
    /// Voters and their votes; a voter is known by its host's number, and may come twice.
    votes: Vec<(usize, u64)>,
    /// How many votes must live.
    enough: u64,
}

fn sum<'a>(votes: impl Iterator<Item = &'a (usize, u64)>) -> u64 {
    votes.fold(0, |sum, (_, votes)| sum.saturating_add(*votes))
}

impl Need {
    /// One of these, whichever.
    pub(super) fn one(of: impl IntoIterator<Item = usize>) -> Need {
        let votes = of.into_iter().map(|voter| (voter, 1)).collect();
        Need { groups: vec![Group { votes, enough: 1 }], enough: 1 }
    }

    /// More than half of these.
    pub(super) fn majority(of: impl IntoIterator<Item = usize>) -> Need {
        Need::hierarchy([of.into_iter().map(|voter| (voter, 1)).collect()])
    }

    /// More than half of the groups, in each more than half of the votes; who has none is no group.
    pub(super) fn hierarchy(groups: impl IntoIterator<Item = Vec<(usize, u64)>>) -> Need {
        let groups = groups.into_iter().filter(|votes| 0 < sum(votes.iter()));
        let groups = groups.map(|votes| Group { enough: sum(votes.iter()) / 2 + 1, votes });
        let groups: Vec<Group> = groups.collect();
        Need { enough: groups.len() / 2 + 1, groups }
    }

    /// Whether it is met without some voters.
    pub(super) fn met(&self, lost: &BTreeSet<usize>) -> bool {
        let lives = |one: &&(usize, u64)| !lost.contains(&one.0);
        let has = |group: &&Group| group.enough <= sum(group.votes.iter().filter(lives));
        self.enough <= self.groups.iter().filter(has).count()
    }

    /// Whether it is sure to be met without any so many voters: each group loses its heaviest.
    pub(super) fn bears(&self, lost: usize) -> bool {
        let has = |group: &&Group| {
            let of = |voter| (voter, sum(group.votes.iter().filter(|one| one.0 == voter)));
            let voters = BTreeSet::from_iter(group.votes.iter().map(|one| one.0));
            let mut votes = Vec::from_iter(voters.into_iter().map(of));
            votes.sort_by_key(|(_, votes)| *votes);
            group.enough <= sum(votes.iter().rev().skip(lost))
        };
        self.enough <= self.groups.iter().filter(has).count()
    }

    /// Who has a vote.
    pub(super) fn voters(&self) -> impl Iterator<Item = usize> {
        self.groups.iter().flat_map(|group| group.votes.iter().map(|one| one.0))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_majority_of_weights_in_a_majority_of_groups() {
        let without = |need: &Need, lost: &[usize]| need.met(&lost.iter().copied().collect());
        let heavy = Need::hierarchy([vec![(1, 10), (2, 1), (3, 1)]]);
        assert!(without(&heavy, &[2, 3]) && !without(&heavy, &[1]));
        let equal = Need::majority([1, 2, 3]);
        assert!(without(&equal, &[1]) && !without(&equal, &[1, 3]));
        let group = |voters: [usize; 3]| voters.map(|voter| (voter, 1)).to_vec();
        let idle = vec![(10, 0)];
        let three = Need::hierarchy([group([1, 2, 3]), group([4, 5, 6]), group([7, 8, 9]), idle]);
        assert!(without(&three, &[3, 6, 7, 8, 9]) && !without(&three, &[5, 6, 8, 9]));
    }
}
