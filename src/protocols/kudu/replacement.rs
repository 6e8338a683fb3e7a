//! Replacement: when a tablet gets one more replica, and when it loses one.
//!
//! Of three replicas one fails: a fourth is added, counts once it has caught up, and only then the
//! failed one goes.
//!
//! Here: the decision, out of what a tablet's leader reports.
//! Never here: where the new one stands (`placement`).
//! Modelled on: Kudu `consensus/quorum_util.cc`: `ShouldAddReplica`, `ShouldEvictReplica`.
//! Left out: replicas marked to be replaced, failures that no waiting mends.

use crate::mutation;
use crate::protocols::raft::{Health, Member, Server};

/// What the leading master does about a tablet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Remedy {
    /// Adds a replica.
    Add,
    /// Removes this one.
    Evict(Server),
}

/// A group's members as their leader, one of them, sees them.
pub fn remedy(members: &[(Member, Health)], leader: Server, count: usize) -> Option<Remedy> {
    let voters = members.iter().filter(|(member, _)| member.is_voter);
    let others = members.iter().filter(|(member, _)| !member.is_voter);
    let with = |health| voters.clone().filter(|(_, it)| *it == health).count();
    let (total, healthy, failed) =
        (voters.clone().count(), with(Health::Healthy), with(Health::Failed));
    let worst = |among: Vec<&(Member, Health)>| {
        let rank = |health| match health {
            Health::Failed => 2,
            Health::Unknown => 1,
            Health::Healthy => 0,
        };
        let evictable = among.into_iter().filter(|(member, _)| member.server != leader);
        evictable.max_by_key(|(_, health)| rank(*health)).map(|(member, _)| member.server)
    };
    let a_newcomer_failed = others.clone().any(|(_, health)| *health == Health::Failed);
    let has_excess = a_newcomer_failed || (count <= healthy && 0 < others.clone().count());
    if has_excess && total / 2 < healthy {
        return worst(others.collect()).map(Remedy::Evict);
    }
    let may_go = count < healthy || 0 < failed || (count <= healthy && healthy < total);
    if may_go
        && mutation!("kudu/evict-before-replace", count < total, true)
        && (total - 1) / 2 < healthy
    {
        return worst(voters.collect()).map(Remedy::Evict);
    }
    let coming = others.filter(|(_, health)| *health != Health::Failed).count();
    let is_short = total - failed + coming < count;
    (is_short && total / 2 < healthy).then_some(Remedy::Add)
}

#[cfg(test)]
mod tests {
    use super::*;
    use Health::{Failed, Healthy, Unknown};

    fn decide(voters: &[Health], others: &[Health]) -> Option<Remedy> {
        let member = |is_voter| {
            move |(at, health): (u32, &Health)| (Member { server: Server(at), is_voter }, *health)
        };
        let first = (0..).zip(voters).map(member(true));
        let members: Vec<_> = first.chain((10..).zip(others).map(member(false))).collect();
        remedy(&members, Server(0), 3)
    }

    #[test]
    fn three_become_four_and_three_again() {
        assert_eq!(decide(&[Healthy, Healthy, Unknown], &[]), None);
        assert_eq!(decide(&[Healthy, Healthy, Failed], &[]), Some(Remedy::Add));
        assert_eq!(decide(&[Healthy, Healthy, Failed], &[Unknown]), None);
        let four = [Healthy, Healthy, Failed, Healthy];
        assert_eq!(decide(&four, &[]), Some(Remedy::Evict(Server(2))));
    }

    #[test]
    fn nothing_is_tried_that_no_majority_could_confirm() {
        assert_eq!(decide(&[Healthy, Failed, Failed], &[]), None);
        let late = decide(&[Healthy, Healthy, Healthy], &[Unknown]);
        assert_eq!(late, Some(Remedy::Evict(Server(10)))); // the lost one is back
    }
}
