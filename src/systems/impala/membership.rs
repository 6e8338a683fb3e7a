//! Membership: which daemons a coordinator gives work to.
//!
//! Here: the list as it was last told, the list that is not believed yet, the blacklist.
//! Never here: how the list comes (`subscriber`).
//! Modelled on: Impala `cluster-membership-mgr.cc`, `executor-blacklist.cc`.

use std::sync::Arc;

use crate::collections::{OrdMap, OrdSet};
use crate::engine::id::ProcessId;
use crate::engine::time::{Monotonic, SimDuration};
use crate::mutation;

/// `PROBATION_TIMEOUT_MULTIPLIER`
const PROBATION: u64 = 5;

/// An entry of the blacklist.
#[derive(Clone, Copy, Debug)]
struct Listed {
    since: Monotonic,
    /// `num_consecutive_blacklistings`
    times: u64,
}

/// `ClusterMembershipMgr::Snapshot`
#[derive(Clone, Debug, Default)]
struct Snapshot {
    members: Arc<OrdSet<ProcessId>>,
    blacklist: OrdMap<ProcessId, Listed>,
}

/// What a daemon knows of the others.
#[derive(Clone, Debug)]
pub(super) struct Membership {
    me: ProcessId,
    /// How long an executor is listed for the first time; none: there is no blacklist.
    listed: Option<SimDuration>,
    /// `ExecutorBlacklist::Maintenance` is part of an update: nothing runs out later than this.
    /// None: no updates are needed.
    pub(super) maintained: Option<Monotonic>,
    current: Snapshot,
    /// `recovering_membership_`: told soon after the statestore came back, and not believed yet.
    recovering: Option<Snapshot>,
}

impl Membership {
    pub(super) fn new(me: ProcessId, listed: Option<SimDuration>) -> Membership {
        Membership { me, listed, maintained: None, current: Snapshot::default(), recovering: None }
    }

    /// The statestore tells the list. Gives whether this daemon has to publish itself.
    pub(super) fn update(
        &mut self,
        members: Arc<OrdSet<ProcessId>>,
        is_delta: bool,
        in_grace: bool,
    ) -> bool {
        let publishes = !members.contains(&self.me);
        let base = self.recovering.take().unwrap_or_else(|| self.current.clone());
        let mut blacklist = if is_delta { base.blacklist } else { OrdMap::new() };
        blacklist.retain(|listed, _| members.contains(listed));
        let new = Snapshot { members, blacklist };
        if mutation!("impala/no-grace-period", in_grace, false) {
            self.recovering = Some(new);
        } else {
            self.current = new;
        }
        publishes
    }

    /// The grace period is over: what was told during it is believed.
    pub(super) fn believe(&mut self) {
        self.current = self.recovering.take().unwrap_or_else(|| std::mem::take(&mut self.current));
    }

    /// Whether a daemon is still a member.
    pub(super) fn has(&self, daemon: ProcessId) -> bool {
        daemon == self.me || self.current.members.contains(&daemon)
    }

    /// Who can be given work.
    pub(super) fn executors(&self, now: Monotonic) -> Vec<ProcessId> {
        let listed = |daemon: &ProcessId| {
            let entry = self.current.blacklist.get(daemon);
            entry.is_some_and(|entry| self.age(entry, now) <= self.span(entry.times))
        };
        self.current.members.iter().copied().filter(|daemon| !listed(daemon)).collect()
    }

    fn age(&self, entry: &Listed, now: Monotonic) -> SimDuration {
        self.maintained.map_or(now, |until| until.min(now)).since(entry.since)
    }

    fn span(&self, times: u64) -> SimDuration {
        self.listed.unwrap_or(SimDuration::ZERO).times(times)
    }

    /// `BlacklistExecutor`. During a grace period it changes the list that is not believed yet, and
    /// the daemon is given work all the same. `false`: nothing is listed.
    pub(super) fn blacklist(&mut self, daemon: ProcessId, now: Monotonic) -> bool {
        if self.listed.is_none() || daemon == self.me || !self.current.members.contains(&daemon) {
            return false;
        }
        let known =
            self.recovering.as_ref().unwrap_or(&self.current).blacklist.get(&daemon).copied();
        let times = match known {
            Some(entry) if self.age(&entry, now) <= self.span(entry.times) => return false,
            Some(entry) if self.age(&entry, now) <= self.span(entry.times).times(PROBATION) => {
                mutation!("impala/constant-blacklist-timeout", entry.times + 1, 1)
            }
            _ => 1,
        };
        let snapshot = self.recovering.as_mut().unwrap_or(&mut self.current);
        snapshot.blacklist.insert(daemon, Listed { since: now, times });
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ME: ProcessId = ProcessId(1);
    const OTHER: ProcessId = ProcessId(2);

    fn at(secs: u64) -> Monotonic {
        Monotonic::from_nanos(secs * 1_000_000_000)
    }

    fn both() -> Arc<OrdSet<ProcessId>> {
        Arc::new(OrdSet::from([ME, OTHER]))
    }

    fn new() -> Membership {
        let mut membership = Membership::new(ME, Some(SimDuration::from_secs(12)));
        assert!(membership.update(Arc::default(), false, false));
        assert!(!membership.update(both(), true, false));
        membership
    }

    #[test]
    fn who_fails_on_probation_is_listed_for_longer() {
        let mut membership = new();
        assert!(membership.blacklist(OTHER, at(0)));
        assert!(!membership.blacklist(OTHER, at(1)));
        assert_eq!(membership.executors(at(12)), [ME]);
        assert_eq!(membership.executors(at(13)), [ME, OTHER]);
        assert!(membership.blacklist(OTHER, at(13)));
        assert_eq!(membership.executors(at(37)), [ME]);
        assert_eq!(membership.executors(at(38)), [ME, OTHER]);
        assert!(membership.blacklist(OTHER, at(200))); // it has proved itself meanwhile
        assert_eq!(membership.executors(at(213)), [ME, OTHER]);
    }

    #[test]
    fn without_updates_nobody_leaves_the_blacklist() {
        let mut membership = new();
        membership.maintained = Some(at(5));
        assert!(membership.blacklist(OTHER, at(10)));
        assert_eq!(membership.executors(at(500)), [ME]);
        membership.maintained = Some(at(501));
        assert_eq!(membership.executors(at(500)), [ME, OTHER]);
    }

    #[test]
    fn soon_after_a_return_of_the_statestore_nobody_is_missed_and_nobody_blacklisted() {
        let mut membership = new();
        membership.update(Arc::new(OrdSet::from([ME])), false, true);
        assert!(membership.has(OTHER));
        membership.blacklist(OTHER, at(5));
        assert_eq!(membership.executors(at(5)), [ME, OTHER]);
        membership.believe();
        assert!(!membership.has(OTHER));
    }
}
