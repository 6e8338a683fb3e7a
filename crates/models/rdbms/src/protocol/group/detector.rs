//! Failure detection for Group Replication.
//!
//! A member is suspected after 5 s without a message. Suspicions are processed when one is added
//! and then every 15 s, so with the default expel timeout of 5 s a member is expelled after 21 to
//! 22 s rather than 10 s.
//!
//! Follows MySQL 8.4 `xcom_detector.cc` (`detector_task`, once a second) and
//! `Gcs_suspicions_manager::process_suspicions`.

use hadr_core::collections::OrdMap;
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::mutation;

use super::{MemberId, View};

/// `DETECTOR_LIVE_TIMEOUT`
const LIVE_TIMEOUT: SimDuration = SimDuration::from_secs(5);
/// `SUSPICION_PROCESSING_THREAD_PERIOD`
const PROCESSING_PERIOD: SimDuration = SimDuration::from_secs(15);

/// One member's failure detector.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Detector {
    /// `group_replication_member_expel_timeout`
    expel_after: SimDuration,
    last_seen: OrdMap<MemberId, Monotonic>,
    suspected: OrdMap<MemberId, Monotonic>,
    last_processed: Monotonic,
}

impl Detector {
    pub fn new(expel_after: SimDuration, now: Monotonic) -> Detector {
        let (last_seen, suspected) = (OrdMap::new(), OrdMap::new());
        Detector { expel_after, last_seen, suspected, last_processed: now }
    }

    /// Records that a message arrived from a member.
    pub fn record_alive(&mut self, name: MemberId, now: Monotonic) {
        self.last_seen.insert(name, now);
    }

    /// Whether the member is currently suspected.
    pub fn suspects(&self, name: MemberId) -> bool {
        self.suspected.contains_key(&name)
    }

    /// Whether the unsuspected members form a majority.
    pub fn sees_majority(&self, view: &View) -> bool {
        view.is_majority(view.members.len() - self.suspected.len())
    }

    /// Updates suspicions and returns the members to expel. Call once a second.
    pub fn tick(&mut self, me: MemberId, view: &View, now: Monotonic) -> Vec<MemberId> {
        self.last_seen.retain(|name, _| view.has(*name));
        self.suspected.retain(|name, _| view.has(*name));
        let mut is_new = false;
        for member in view.members.iter().filter(|member| member.name != me) {
            let last_seen = *self.last_seen.entry(member.name).or_insert(now);
            if now.since(last_seen) < LIVE_TIMEOUT {
                self.suspected.remove(&member.name);
            } else if !self.suspected.contains_key(&member.name) {
                self.suspected.insert(member.name, now);
                is_new = true;
            }
        }
        if !is_new
            && mutation!(
                "rdbms/frequent-suspicion-check",
                now.since(self.last_processed) < PROCESSING_PERIOD,
                false
            )
        {
            return Vec::new();
        }
        self.last_processed = now;
        let is_expired = |since: Monotonic| self.expel_after <= now.since(since);
        let expired = self.suspected.iter().filter(|(_, since)| is_expired(**since));
        expired.map(|(name, _)| *name).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::super::MemberInfo;
    use super::*;

    const ME: MemberId = MemberId { server: 0, life: 1 };
    const OTHER: MemberId = MemberId { server: 1, life: 1 };

    /// The second at which a member last seen at 0 s is expelled.
    fn expelled_at(expel_after: u64) -> Option<u64> {
        let at = |s: u64| Monotonic::from_nanos(s * 1_000_000_000);
        let member = |name| MemberInfo { name, weight: 50 };
        let view = View::first(member(ME)).after(&[], Some(member(OTHER)));
        let mut detector = Detector::new(SimDuration::from_secs(expel_after), at(0));
        detector.record_alive(OTHER, at(0));
        let expels = |s: &u64| !detector.tick(ME, &view, at(*s)).is_empty();
        (1..100).find(expels)
    }

    /// The manual says 10 s. A published 8.4.9 log shows 16 s from suspicion to new view, the last
    /// second being the detector's next tick.
    #[test]
    fn processes_suspicions_when_new_and_every_15s() {
        assert_eq!(expelled_at(0), Some(5));
        assert_eq!(expelled_at(5), Some(20));
        assert_eq!(expelled_at(20), Some(35));
    }
}
