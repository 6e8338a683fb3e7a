//! Patroni: what a controller does with its PostgreSQL server when it has looked around.
//!
//! One lock says who leads. Who holds it runs the primary, whoever does not runs a copy; without a
//! lock the best copy asks for it.
//!
//! Here: the decision of one round, the choice of the synchronous standby.
//! Never here: the lock itself, time-outs, how a server is told.
//! Modelled on: Patroni 4 `ha.py`: `process_healthy_cluster`, `process_unhealthy_cluster`,
//! `_is_healthiest_node`; `postgresql/sync.py`: `current_state`.
//! Left out: pause, quorum commit, fail-safe mode, the watchdog.

use super::standbys::Standby;
use crate::mutation;

/// What a member's own file says of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tags {
    /// It is never promoted, and nobody gives way to it.
    pub nofailover: bool,
    /// Among copies with the same log the highest leads.
    pub failover_priority: u64,
    /// It is never named the synchronous standby.
    pub nosync: bool,
}

impl Tags {
    /// Of a member whose file has none.
    pub const NONE: Tags = Tags { nofailover: false, failover_priority: 1, nosync: false };
}

/// A server as it answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Server {
    /// It accepts writes.
    pub writable: bool,
    /// Up to where it has the log.
    pub received: u64,
    /// It has something that its source has not, or has dropped it and must start anew.
    pub diverged: bool,
    /// Its controller's.
    pub tags: Tags,
}

/// The key that says whom a failover may choose.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SyncState {
    /// Who wrote it.
    pub leader: Option<Standby>,
    /// Who has everything that was acknowledged since.
    pub standby: Option<Standby>,
}

/// What a round has found out.
#[derive(Clone, Debug)]
pub struct Seen {
    /// Which server is this controller's.
    pub me: Standby,
    /// Who holds the lock.
    pub leader: Option<Standby>,
    /// Its own server; none: it does not run.
    pub own: Option<Server>,
    /// Those of others that have answered.
    pub others: Vec<(Standby, Server)>,
    /// Who was last seen with the lock.
    pub former: Option<Standby>,
    /// Where the last leader said that it was.
    pub last: u64,
    /// `synchronous_mode`: the key; none: it is off.
    pub sync: Option<SyncState>,
}

/// What follows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Act {
    /// Its server is started, as a copy.
    Start,
    /// It is stopped at once and started as a copy.
    Demote,
    /// It copies another one.
    Follow(Standby),
    /// It accepts writes from now on.
    Promote,
    /// The controller asks for the lock.
    Race,
    /// It gives the lock up: its server has lost its data.
    Release,
    /// Nothing.
    Rest,
}

/// The decision. `lag_max`: `maximum_lag_on_failover`, in transactions.
pub fn decide(seen: &Seen, lag_max: u64) -> Act {
    let Some(own) = seen.own else { return Act::Start };
    if own.diverged {
        return Act::Demote;
    }
    match seen.leader {
        Some(leader) if leader == seen.me && own.writable => Act::Rest,
        Some(leader) if leader == seen.me && own.received == 0 => Act::Release,
        Some(leader) if leader == seen.me => Act::Promote,
        Some(_) if own.writable => Act::Demote,
        Some(leader) => Act::Follow(leader),
        None if own.writable
            || mutation!("rdbms/promote-any-replica", is_healthiest(seen, own, lag_max), true) =>
        {
            Act::Race
        }
        None => Act::Rest,
    }
}

fn is_healthiest(seen: &Seen, own: Server, lag_max: u64) -> bool {
    let sync = seen.sync.filter(|sync| sync.leader.is_some());
    let is_named = |one| sync.is_none_or(|sync| [sync.leader, sync.standby].contains(&Some(one)));
    let former = sync.map_or(seen.former, |sync| sync.leader);
    let gives_way_to = |&(name, other): &(Standby, Server)| {
        let is_preferred = own.tags.failover_priority < other.tags.failover_priority
            && Some(name) != former
            && 0 < other.received;
        let is_better = (own.received, false) < (other.received, is_preferred);
        !other.tags.nofailover && (other.writable || is_named(name) && is_better)
    };
    // Who has no data does not take over: it makes the cluster.
    let may = is_named(seen.me) && (!own.tags.nofailover || own.received == 0);
    let lags = lag_max < seen.last.saturating_sub(own.received);
    may && !lags && !seen.others.iter().any(gives_way_to)
}

/// Whom commits are to wait for, of the copies that stream: one who could take over, and rather the
/// `present` one than another.
pub fn pick_standby(
    streaming: impl Iterator<Item = (Standby, Tags)>,
    present: Option<Standby>,
) -> Option<Standby> {
    let fit = streaming.filter(|(_, tags)| mutation!("rdbms/ignore-nosync", !tags.nosync, true));
    fit.min_by_key(|(copy, tags)| (tags.nofailover, Some(*copy) != present)).map(|(copy, _)| copy)
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn server(writable: bool, received: u64) -> Server {
        Server { writable, received, diverged: false, tags: Tags::NONE }
    }

    fn seen(leader: Option<Standby>, own: Server) -> Seen {
        let (others, sync) = (vec![(3, server(false, 90))], None);
        Seen { me: 2, leader, own: Some(own), others, former: Some(1), last: 95, sync }
    }

    #[test]
    fn the_lock_says_who_is_the_primary() {
        assert_eq!(decide(&seen(Some(2), server(false, 90)), 0), Act::Promote);
        assert_eq!(decide(&seen(Some(2), server(true, 90)), 0), Act::Rest);
        assert_eq!(decide(&seen(Some(2), server(false, 0)), 0), Act::Release);
        assert_eq!(decide(&seen(Some(1), server(true, 90)), 0), Act::Demote);
        assert_eq!(decide(&seen(Some(1), server(false, 90)), 0), Act::Follow(1));
        assert_eq!(decide(&Seen { own: None, ..seen(None, server(true, 0)) }, 0), Act::Start);
    }

    #[test]
    fn a_priority_counts_among_equals_and_not_for_the_former_leader() {
        let first = Tags { failover_priority: 2, ..Tags::NONE };
        let never = Tags { nofailover: true, ..Tags::NONE };
        for (name, received, tags, act) in [
            (3, 90, first, Act::Rest),
            (3, 89, first, Act::Race),
            (1, 90, first, Act::Race),
            (3, 91, never, Act::Race),
        ] {
            let others = vec![(name, Server { tags, ..server(false, received) })];
            assert_eq!(decide(&Seen { others, ..seen(None, server(false, 90)) }, 9), act);
        }
    }

    #[test]
    fn the_best_copy_asks_for_the_lock_unless_it_lags_or_was_not_synchronous() {
        assert_eq!(decide(&seen(None, server(false, 90)), 5), Act::Race);
        assert_eq!(decide(&seen(None, server(false, 90)), 4), Act::Rest);
        assert_eq!(decide(&seen(None, server(false, 89)), 9), Act::Rest);
        let with = |standby| {
            let sync = SyncState { leader: Some(1), standby };
            decide(&Seen { sync: Some(sync), ..seen(None, server(false, 90)) }, 9)
        };
        assert_eq!((with(Some(2)), with(Some(3)), with(None)), (Act::Race, Act::Rest, Act::Rest));
    }
}
