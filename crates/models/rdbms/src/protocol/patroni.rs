//! The decisions of Patroni's HA loop and its choice of synchronous standby.
//!
//! The holder of the leader lock runs the primary, and other members run replicas. When the lock is
//! free, the healthiest replica tries to acquire it.
//!
//! Follows Patroni 4 `ha.py` (`process_healthy_cluster`, `process_unhealthy_cluster`,
//! `_is_healthiest_node`) and `postgresql/sync.py` (`current_state`). Pause and quorum commit
//! are not modelled.

use hadr_core::mutation;

use super::standbys::Standby;

/// The `tags` section of a member's configuration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tags {
    /// The member is never promoted, and other members do not defer to it.
    pub nofailover: bool,
    /// Among replicas at the same log position, the highest priority wins.
    pub failover_priority: u64,
    /// The member is never chosen as the synchronous standby.
    pub nosync: bool,
}

impl Tags {
    /// The defaults for a member without tags.
    pub const NONE: Tags = Tags { nofailover: false, failover_priority: 1, nosync: false };
}

/// The status that a server reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Server {
    pub writable: bool,
    /// The last log position received.
    pub received: u64,
    /// The server has transactions that its source lacks, or has discarded them and must restart.
    pub diverged: bool,
    pub tags: Tags,
}

/// The sync key, which restricts the failover candidates.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SyncState {
    /// The leader that wrote the key.
    pub leader: Option<Standby>,
    /// The standby that holds every commit acknowledged since the key was written.
    pub standby: Option<Standby>,
}

/// The cluster state observed in one cycle of the HA loop.
#[derive(Clone, Debug)]
pub struct ClusterState {
    /// The local server's ID.
    pub me: Standby,
    /// The holder of the leader lock.
    pub leader: Option<Standby>,
    /// The local server's status, or `None` if it is not running.
    pub own: Option<Server>,
    /// The other members that responded.
    pub others: Vec<(Standby, Server)>,
    /// The last known holder of the lock.
    pub former: Option<Standby>,
    /// The log position last published by the leader.
    pub last: u64,
    /// The sync key, or `None` if `synchronous_mode` is off.
    pub sync: Option<SyncState>,
}

/// The action that a cycle takes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// Start the server as a replica.
    Start,
    /// Stop the server immediately and restart it as a replica.
    Demote,
    /// Replicate from this server.
    Follow(Standby),
    /// Make the server writable.
    Promote,
    /// Try to acquire the leader lock.
    Race,
    /// Release the lock, because the server has lost its data.
    Release,
    /// Do nothing.
    Rest,
}

/// Chooses the action of one cycle. `lag_max` is `maximum_lag_on_failover` in transactions.
pub fn decide(cluster: &ClusterState, lag_max: u64) -> Action {
    let Some(own) = cluster.own else { return Action::Start };
    if own.diverged {
        return Action::Demote;
    }
    match cluster.leader {
        Some(leader) if leader == cluster.me && own.writable => Action::Rest,
        Some(leader) if leader == cluster.me && own.received == 0 => Action::Release,
        Some(leader) if leader == cluster.me => Action::Promote,
        Some(_) if own.writable => Action::Demote,
        Some(leader) => Action::Follow(leader),
        None if own.writable
            || mutation!(
                "rdbms/promote-any-replica",
                is_healthiest(cluster, own, lag_max),
                true
            ) =>
        {
            Action::Race
        }
        None => Action::Rest,
    }
}

fn is_healthiest(cluster: &ClusterState, own: Server, lag_max: u64) -> bool {
    let sync = cluster.sync.filter(|sync| sync.leader.is_some());
    let is_sync_member =
        |member| sync.is_none_or(|sync| [sync.leader, sync.standby].contains(&Some(member)));
    let former = sync.map_or(cluster.former, |sync| sync.leader);
    let defers_to = |&(name, other): &(Standby, Server)| {
        let is_preferred = own.tags.failover_priority < other.tags.failover_priority
            && Some(name) != former
            && 0 < other.received;
        let is_better = (own.received, false) < (other.received, is_preferred);
        !other.tags.nofailover && (other.writable || is_sync_member(name) && is_better)
    };
    // A member without data is bootstrapping the cluster, so `nofailover` does not apply.
    let is_eligible = is_sync_member(cluster.me) && (!own.tags.nofailover || own.received == 0);
    let lags = lag_max < cluster.last.saturating_sub(own.received);
    is_eligible && !lags && !cluster.others.iter().any(defers_to)
}

/// Whether a member that responded could be promoted if the leader released the lock.
pub(crate) fn is_failover_possible(cluster: &ClusterState, lag_max: u64) -> bool {
    let sync = cluster.sync.filter(|sync| sync.leader.is_some());
    cluster.others.iter().any(|(name, other)| {
        sync.is_none_or(|sync| sync.standby == Some(*name))
            && !other.tags.nofailover
            && cluster.last.saturating_sub(other.received) <= lag_max
    })
}

/// Picks the synchronous standby among streaming replicas. Prefers promotable replicas, then the
/// `current` standby.
pub fn pick_standby(
    streaming: impl Iterator<Item = (Standby, Tags)>,
    current: Option<Standby>,
) -> Option<Standby> {
    let eligible =
        streaming.filter(|(_, tags)| mutation!("rdbms/ignore-nosync", !tags.nosync, true));
    eligible
        .min_by_key(|(replica, tags)| (tags.nofailover, Some(*replica) != current))
        .map(|(replica, _)| replica)
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn server(writable: bool, received: u64) -> Server {
        Server { writable, received, diverged: false, tags: Tags::NONE }
    }

    fn cluster(leader: Option<Standby>, own: Server) -> ClusterState {
        let (others, sync) = (vec![(3, server(false, 90))], None);
        ClusterState { me: 2, leader, own: Some(own), others, former: Some(1), last: 95, sync }
    }

    #[test]
    fn leader_lock_determines_role() {
        assert_eq!(decide(&cluster(Some(2), server(false, 90)), 0), Action::Promote);
        assert_eq!(decide(&cluster(Some(2), server(true, 90)), 0), Action::Rest);
        assert_eq!(decide(&cluster(Some(2), server(false, 0)), 0), Action::Release);
        assert_eq!(decide(&cluster(Some(1), server(true, 90)), 0), Action::Demote);
        assert_eq!(decide(&cluster(Some(1), server(false, 90)), 0), Action::Follow(1));
        assert_eq!(
            decide(&ClusterState { own: None, ..cluster(None, server(true, 0)) }, 0),
            Action::Start
        );
    }

    #[test]
    fn priority_breaks_ties_except_for_former_leader() {
        let first = Tags { failover_priority: 2, ..Tags::NONE };
        let never = Tags { nofailover: true, ..Tags::NONE };
        for (name, received, tags, action) in [
            (3, 90, first, Action::Rest),
            (3, 89, first, Action::Race),
            (1, 90, first, Action::Race),
            (3, 91, never, Action::Race),
        ] {
            let others = vec![(name, Server { tags, ..server(false, received) })];
            assert_eq!(
                decide(&ClusterState { others, ..cluster(None, server(false, 90)) }, 9),
                action
            );
        }
    }

    #[test]
    fn healthiest_replica_races_unless_lagging_or_async() {
        assert_eq!(decide(&cluster(None, server(false, 90)), 5), Action::Race);
        assert_eq!(decide(&cluster(None, server(false, 90)), 4), Action::Rest);
        assert_eq!(decide(&cluster(None, server(false, 89)), 9), Action::Rest);
        let with = |standby| {
            let sync = SyncState { leader: Some(1), standby };
            decide(&ClusterState { sync: Some(sync), ..cluster(None, server(false, 90)) }, 9)
        };
        assert_eq!(
            (with(Some(2)), with(Some(3)), with(None)),
            (Action::Race, Action::Rest, Action::Rest)
        );
    }
}
