//! Decides when a tablet gains or loses a replica (the 3-4-3 scheme).
//!
//! When one of three replicas fails, a fourth is added as a non-voter. The failed one is evicted
//! only after the new one has caught up and become a voter.
//!
//! Follows Kudu `consensus/quorum_util.cc` (`ShouldAddReplica`, `ShouldEvictReplica`). Replicas
//! marked for replacement and unrecoverable failures are not modelled.

use hadr_core::mutation;
use hadr_raft::{Health, Member, Server};

/// A membership change that the leader master makes to a tablet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplicaAction {
    /// Adds a replica.
    Add,
    /// Removes this one.
    Evict(Server),
}

/// Chooses a change from the health that the tablet's leader reports. `count` is the replication
/// factor.
pub fn next_action(
    members: &[(Member, Health)],
    leader: Server,
    count: usize,
) -> Option<ReplicaAction> {
    let voters = members.iter().filter(|(member, _)| member.is_voter);
    let non_voters = members.iter().filter(|(member, _)| !member.is_voter);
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
    let non_voter_failed = non_voters.clone().any(|(_, health)| *health == Health::Failed);
    let has_excess = non_voter_failed || (count <= healthy && 0 < non_voters.clone().count());
    if has_excess && total / 2 < healthy {
        return worst(non_voters.collect()).map(ReplicaAction::Evict);
    }
    let may_evict = count < healthy || 0 < failed || (count <= healthy && healthy < total);
    if may_evict
        && mutation!("kudu/evict-before-replace", count < total, true)
        && (total - 1) / 2 < healthy
    {
        return worst(voters.collect()).map(ReplicaAction::Evict);
    }
    let catching_up = non_voters.filter(|(_, health)| *health != Health::Failed).count();
    let is_under_replicated = total - failed + catching_up < count;
    (is_under_replicated && total / 2 < healthy).then_some(ReplicaAction::Add)
}

#[cfg(test)]
mod tests {
    use Health::{Failed, Healthy, Unknown};

    use super::*;

    fn decide(voters: &[Health], non_voters: &[Health]) -> Option<ReplicaAction> {
        let member = |is_voter| {
            move |(at, health): (u32, &Health)| (Member { server: Server(at), is_voter }, *health)
        };
        let first = (0..).zip(voters).map(member(true));
        let members: Vec<_> = first.chain((10..).zip(non_voters).map(member(false))).collect();
        next_action(&members, Server(0), 3)
    }

    #[test]
    fn adds_replica_before_evicting() {
        assert_eq!(decide(&[Healthy, Healthy, Unknown], &[]), None);
        assert_eq!(decide(&[Healthy, Healthy, Failed], &[]), Some(ReplicaAction::Add));
        assert_eq!(decide(&[Healthy, Healthy, Failed], &[Unknown]), None);
        let four = [Healthy, Healthy, Failed, Healthy];
        assert_eq!(decide(&four, &[]), Some(ReplicaAction::Evict(Server(2))));
    }

    #[test]
    fn makes_no_change_without_majority() {
        assert_eq!(decide(&[Healthy, Failed, Failed], &[]), None);
        let late = decide(&[Healthy, Healthy, Healthy], &[Unknown]);
        // the failed replica has recovered
        assert_eq!(late, Some(ReplicaAction::Evict(Server(10))));
    }
}
