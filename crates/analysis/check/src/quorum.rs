//! Quorum requirements over hosts: any one, a majority, or a weighted hierarchy.
//!
//! Follows ZooKeeper's `QuorumMaj` and `QuorumHierarchical`, and Hadoop's `AsyncLoggerSet`.

use std::collections::BTreeSet;

use hadr_scenario::model::ProcessSpec;

/// A vote threshold in each of a number of groups. Usually there is one group and one vote per
/// process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Quorum {
    groups: Vec<Group>,
    /// The number of groups that must reach their threshold.
    threshold: usize,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Group {
    /// (host index, weight) pairs. A host may appear more than once.
    votes: Vec<(usize, u64)>,
    /// The total weight that must survive.
    threshold: u64,
}

fn sum<'a>(votes: impl Iterator<Item = &'a (usize, u64)>) -> u64 {
    votes.fold(0, |sum, (_, votes)| sum.saturating_add(*votes))
}

impl Quorum {
    /// Requires any one of the voters.
    pub fn any_one(voters: impl IntoIterator<Item = usize>) -> Quorum {
        Quorum::at_least(1, voters)
    }

    pub fn at_least(count: u64, voters: impl IntoIterator<Item = usize>) -> Quorum {
        let votes = voters.into_iter().map(|voter| (voter, 1)).collect();
        Quorum { groups: vec![Group { votes, threshold: count }], threshold: 1 }
    }

    /// Requires more than half of the voters.
    pub fn majority(voters: impl IntoIterator<Item = usize>) -> Quorum {
        Quorum::hierarchy([voters.into_iter().map(|voter| (voter, 1)).collect()])
    }

    /// Requires a weighted majority in a majority of groups. Groups with zero weight are ignored.
    pub fn hierarchy(groups: impl IntoIterator<Item = Vec<(usize, u64)>>) -> Quorum {
        let groups = groups.into_iter().filter(|votes| 0 < sum(votes.iter()));
        let groups = groups.map(|votes| Group { threshold: sum(votes.iter()) / 2 + 1, votes });
        let groups: Vec<Group> = groups.collect();
        Quorum { threshold: groups.len() / 2 + 1, groups }
    }

    /// Whether the quorum survives the loss of `lost`.
    pub fn is_met(&self, lost: &BTreeSet<usize>) -> bool {
        let is_alive = |vote: &&(usize, u64)| !lost.contains(&vote.0);
        let has_quorum =
            |group: &&Group| group.threshold <= sum(group.votes.iter().filter(is_alive));
        self.threshold <= self.groups.iter().filter(has_quorum).count()
    }

    /// Whether it survives the loss of any `lost` voters. Conservatively assumes that each group
    /// loses its heaviest.
    pub fn tolerates(&self, lost: usize) -> bool {
        let has_quorum = |group: &&Group| {
            let weight_of = |voter| (voter, sum(group.votes.iter().filter(|vote| vote.0 == voter)));
            let voters = BTreeSet::from_iter(group.votes.iter().map(|vote| vote.0));
            let mut votes = Vec::from_iter(voters.into_iter().map(weight_of));
            votes.sort_by_key(|(_, votes)| *votes);
            group.threshold <= sum(votes.iter().rev().skip(lost))
        };
        self.threshold <= self.groups.iter().filter(has_quorum).count()
    }

    pub fn voters(&self) -> impl Iterator<Item = usize> {
        self.groups.iter().flat_map(|group| group.votes.iter().map(|vote| vote.0))
    }
}

pub fn majority(of: &[&ProcessSpec]) -> Quorum {
    Quorum::majority(of.iter().map(|process| process.host))
}

pub fn any_one(of: &[&ProcessSpec]) -> Quorum {
    Quorum::any_one(of.iter().map(|process| process.host))
}

/// Whether all quorums survive the loss of `lost`.
pub fn all_met(quorums: &[Quorum], lost: &BTreeSet<usize>) -> bool {
    quorums.iter().all(|quorum| quorum.is_met(lost))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hierarchical_quorum_uses_weights_and_groups() {
        let without =
            |quorum: &Quorum, lost: &[usize]| quorum.is_met(&lost.iter().copied().collect());
        let heavy = Quorum::hierarchy([vec![(1, 10), (2, 1), (3, 1)]]);
        assert!(without(&heavy, &[2, 3]) && !without(&heavy, &[1]));
        let equal = Quorum::majority([1, 2, 3]);
        assert!(without(&equal, &[1]) && !without(&equal, &[1, 3]));
        let group = |voters: [usize; 3]| voters.map(|voter| (voter, 1)).to_vec();
        let idle = vec![(10, 0)];
        let three = Quorum::hierarchy([group([1, 2, 3]), group([4, 5, 6]), group([7, 8, 9]), idle]);
        assert!(without(&three, &[3, 6, 7, 8, 9]) && !without(&three, &[5, 6, 8, 9]));
    }
}
