//! Session expiry and ownership on the leader, and the activity that learners report to it.
//!
//! Follows ZooKeeper 3.8.4 `SessionTrackerImpl.java`, `ExpiryQueue.java` and
//! `quorum/LearnerSessionTracker.java`. Local sessions and passwords are not modelled.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::mutation;

use super::bugs::SessionRules;
use super::types::{Code, SessionId};

/// The server through which a session's requests reach the leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Owner {
    /// A connection of the leader itself.
    Leader,
    /// A learner handler, identified by a number that is never reused.
    Handler(u64),
}

/// Why a session's request is refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// Not in the table: never created, or closed.
    Unknown,
    /// Its closeSession is in flight.
    Closing,
    /// It has moved to another server.
    Moved,
}

impl From<Refusal> for Code {
    fn from(refusal: Refusal) -> Code {
        match refusal {
            Refusal::Unknown | Refusal::Closing => Code::SessionExpired,
            Refusal::Moved => Code::SessionMoved,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Session {
    timeout: SimDuration,
    owner: Option<Owner>,
    closing: bool,
    bucket_ms: Option<u64>,
}

/// The leader's session tracker. Each new leader rebuilds it from the replicated session table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SessionTracker {
    rules: SessionRules,
    tick_ms: u64,
    next_sweep_ms: u64,
    sessions: OrdMap<SessionId, Session>,
    buckets: OrdMap<u64, OrdSet<SessionId>>,
    longest: SimDuration,
}

const fn millis(now: Monotonic) -> u64 {
    now.as_nanos() / 1_000_000
}

impl SessionTracker {
    /// Creates a new leader's tracker. Every session gets its full timeout from `now`, and has no
    /// owner.
    pub fn new(
        rules: SessionRules,
        tick: SimDuration,
        now: Monotonic,
        table: impl IntoIterator<Item = (SessionId, SimDuration)>,
    ) -> SessionTracker {
        assert!(0 < tick.as_millis(), "the tick is at least a millisecond");
        let mut tracker = SessionTracker {
            rules,
            tick_ms: tick.as_millis(),
            next_sweep_ms: 0,
            sessions: OrdMap::new(),
            buckets: OrdMap::new(),
            longest: SimDuration::ZERO,
        };
        tracker.next_sweep_ms = tracker.round_to_next_tick(millis(now));
        for (session, timeout) in table {
            tracker.track(session, timeout, now);
        }
        tracker
    }

    pub const fn rules(&self) -> SessionRules {
        self.rules
    }

    /// The first tick boundary after `ms`. Sessions only expire at tick boundaries.
    const fn round_to_next_tick(&self, ms: u64) -> u64 {
        (ms / self.tick_ms + 1) * self.tick_ms
    }

    /// Starts tracking a session, or touches it if it is already tracked.
    pub fn track(&mut self, session: SessionId, timeout: SimDuration, now: Monotonic) {
        let new = Session { timeout, owner: None, closing: false, bucket_ms: None };
        self.sessions.entry(session).or_insert(new);
        self.enter_bucket(session, timeout, now);
    }

    /// Extends the session to `timeout` after `now`. Returns false if it is unknown or closing.
    pub fn touch(&mut self, session: SessionId, timeout: SimDuration, now: Monotonic) -> bool {
        match self.sessions.get(&session) {
            None | Some(Session { closing: true, .. }) => false,
            Some(_) => {
                self.enter_bucket(session, timeout, now);
                true
            }
        }
    }

    /// The longest session timeout seen so far.
    pub const fn longest(&self) -> SimDuration {
        self.longest
    }

    /// Checks that `session` may send requests through `owner`. An unowned session is assigned to
    /// `owner`.
    ///
    /// # Errors
    /// The session is unknown, closing or owned by another server.
    pub fn check(&mut self, session: SessionId, owner: Owner) -> Result<(), Refusal> {
        let tracked = self.sessions.get_mut(&session).ok_or(Refusal::Unknown)?;
        if tracked.closing {
            return Err(Refusal::Closing);
        }
        match tracked.owner {
            Some(holder) if holder != owner => Err(Refusal::Moved),
            Some(_) => Ok(()),
            None => {
                tracked.owner = Some(owner);
                Ok(())
            }
        }
    }

    /// The session reconnected through `owner`. Ignored if it is unknown or closing.
    pub fn set_owner(&mut self, session: SessionId, owner: Owner) {
        if let Some(tracked) = self.sessions.get_mut(&session).filter(|tracked| !tracked.closing) {
            tracked.owner = Some(owner);
        }
    }

    /// Marks the session as closing, so that further touches fail.
    pub fn set_closing(&mut self, session: SessionId) {
        if let Some(tracked) = self.sessions.get_mut(&session) {
            tracked.closing = self.rules.closing_is_marked;
        }
    }

    /// Removes a session whose closeSession has been applied.
    pub fn remove(&mut self, session: SessionId) {
        if let Some(tracked) = self.sessions.remove(&session) {
            self.leave_bucket(session, tracked.bucket_ms);
        }
    }

    /// The time until [`SessionTracker::sweep`] is due, or zero if it already is.
    pub fn until_sweep(&self, now: Monotonic) -> SimDuration {
        let due = SimDuration::from_millis(self.next_sweep_ms);
        due.saturating_sub(SimDuration::from_nanos(now.as_nanos()))
    }

    /// Expires one due bucket: marks its sessions as closing and returns them, so that the caller
    /// can submit closeSession for each. Call it until `until_sweep` is positive, because several
    /// buckets may be due after a pause.
    pub fn sweep(&mut self, now: Monotonic) -> Vec<SessionId> {
        if millis(now) < self.next_sweep_ms {
            return Vec::new();
        }
        let due = self.buckets.remove(&self.next_sweep_ms).unwrap_or_default();
        // Skip empty buckets, but not beyond the next tick boundary.
        let next = self.buckets.first_key_value().map_or(u64::MAX, |(due_ms, _)| *due_ms);
        self.next_sweep_ms =
            next.min(self.round_to_next_tick(millis(now))).max(self.next_sweep_ms + self.tick_ms);
        for session in &due {
            let tracked = self.sessions.get_mut(session).expect("a bucket holds known sessions");
            tracked.bucket_ms = None;
            tracked.closing = self.rules.closing_is_marked;
        }
        due.into_iter().collect()
    }

    /// When the session expires unless touched, in milliseconds on the leader's clock.
    #[cfg(test)]
    fn expires_at_ms(&self, session: SessionId) -> Option<u64> {
        self.sessions.get(&session)?.bucket_ms
    }

    fn enter_bucket(&mut self, session: SessionId, timeout: SimDuration, now: Monotonic) {
        self.longest = self.longest.max(timeout);
        let due_ms = mutation!(
            "zookeeper/no-expiry-buckets",
            self.round_to_next_tick(millis(now) + timeout.as_millis()),
            millis(now) + timeout.as_millis()
        );
        let tracked = self.sessions.get_mut(&session).expect("only known sessions have a bucket");
        let before = tracked.bucket_ms.replace(due_ms);
        if mutation!("zookeeper/no-session-expiry", before != Some(due_ms), false) {
            self.leave_bucket(session, before);
            self.buckets.entry(due_ms).or_default().insert(session);
        }
    }

    fn leave_bucket(&mut self, session: SessionId, bucket_ms: Option<u64>) {
        let Some(due_ms) = bucket_ms else { return };
        let bucket = self.buckets.get_mut(&due_ms).expect("the session's bucket exists");
        bucket.remove(&session);
        if bucket.is_empty() {
            self.buckets.remove(&due_ms);
        }
    }
}

/// The sessions that were active on a learner since the leader's last ping.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TouchTable {
    touched: OrdMap<SessionId, SimDuration>,
}

impl TouchTable {
    /// Records a local request or ping, or any applied createSession. Learners do not track expiry,
    /// so every id is accepted.
    pub fn touch(&mut self, session: SessionId, timeout: SimDuration) {
        self.touched.insert(session, timeout);
    }

    /// Removes a session whose closeSession has been applied.
    pub fn remove(&mut self, session: SessionId) {
        self.touched.remove(&session);
    }

    /// Drains the table for the reply to a leader's ping.
    pub fn take(&mut self) -> Vec<(SessionId, SimDuration)> {
        std::mem::take(&mut self.touched).into_iter().collect()
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const TICK: SimDuration = SimDuration::from_secs(2);
    const TEN: SimDuration = SimDuration::from_secs(10);
    const S: SessionId = SessionId(1);

    fn ms(ms: u64) -> Monotonic {
        Monotonic::from_nanos(ms * 1_000_000)
    }

    fn tracker(now_ms: u64) -> SessionTracker {
        SessionTracker::new(SessionRules::UPSTREAM, TICK, ms(now_ms), [(S, TEN)])
    }

    #[test]
    fn expiry_rounds_up_to_tick() {
        // (last touch, expiry): ((now + T) / tick + 1) * tick
        let rows = [(0, 12_000), (1, 12_000), (1_999, 12_000), (2_000, 14_000), (2_001, 14_000)];
        for (touch_ms, expires_ms) in rows {
            let mut tracker = tracker(0);
            assert!(tracker.touch(S, TEN, ms(touch_ms)));
            assert_eq!(tracker.expires_at_ms(S), Some(expires_ms), "touched at {touch_ms}");
        }
    }

    /// The measured case: T = 4 s, a leader that came up at 10.56 s with tick 2 s.
    #[test]
    fn new_leader_resets_session_timeouts() {
        let four = SimDuration::from_secs(4);
        let tracker = SessionTracker::new(SessionRules::UPSTREAM, TICK, ms(10_560), [(S, four)]);
        // a tick boundary of that host's clock
        assert_eq!(tracker.expires_at_ms(S), Some(16_000));
        assert_eq!(tracker.until_sweep(ms(10_560)), SimDuration::from_millis(1_440));
    }

    #[test]
    fn a_paused_leader_catches_up_bucket_by_bucket() {
        let late = SessionId(2);
        let mut tracker = tracker(0);
        tracker.track(late, TEN, ms(2_500)); // due at 14 s
        let mut swept = Vec::new();
        while tracker.until_sweep(ms(15_000)).is_zero() {
            swept.push(tracker.sweep(ms(15_000)));
        }
        let expired: Vec<_> = swept.into_iter().filter(|bucket| !bucket.is_empty()).collect();
        assert_eq!(expired, [vec![S], vec![late]]);
        assert!(!tracker.touch(S, TEN, ms(15_000)));
        assert_eq!(tracker.until_sweep(ms(15_000)), SimDuration::from_millis(1_000));
    }

    #[test]
    fn refuses_unknown_moved_and_closing_sessions() {
        let (first, other) = (Owner::Handler(1), Owner::Handler(2));
        let mut tracker = tracker(0);
        assert_eq!(tracker.check(SessionId(9), first), Err(Refusal::Unknown));
        assert_eq!(tracker.check(S, first), Ok(())); // becomes the owner
        assert_eq!(tracker.check(S, other), Err(Refusal::Moved));
        tracker.set_owner(S, other);
        assert_eq!(tracker.check(S, first), Err(Refusal::Moved));
        assert_eq!(tracker.check(S, other), Ok(()));
        tracker.set_closing(S);
        tracker.set_owner(S, first);
        assert_eq!(tracker.check(S, first), Err(Refusal::Closing));
        assert!(!tracker.touch(S, SimDuration::from_secs(10), ms(1)));
        tracker.remove(S);
        assert_eq!(tracker.check(S, first), Err(Refusal::Unknown));
        assert_eq!(tracker.expires_at_ms(S), None);
    }

    #[test]
    fn a_learner_reports_each_touch_once() {
        let mut table = TouchTable::default();
        table.touch(S, TEN);
        table.touch(S, TEN);
        table.touch(SessionId(2), TEN);
        table.remove(SessionId(2));
        assert_eq!(table.take(), [(S, TEN)]);
        assert_eq!(table.take(), []);
    }

    proptest! {
        /// A session expires in (T, T + tick] after its last successful touch, for any sequence of
        /// touches.
        #[test]
        fn expires_within_one_tick_of_timeout(
            start_ms in 0_u64..10_000,
            tick_ms in 1_u64..4_000,
            timeout_ms in 1_u64..20_000,
            gaps in prop::collection::vec(0_u64..30_000, 0..20),
        ) {
            let (tick, timeout) =
                (SimDuration::from_millis(tick_ms), SimDuration::from_millis(timeout_ms));
            let rules = SessionRules::UPSTREAM;
            let mut tracker = SessionTracker::new(rules, tick, ms(start_ms), [(S, timeout)]);
            let (mut last_ms, mut now_ms) = (start_ms, start_ms);
            let mut expired_ms = None;
            for gap in gaps.into_iter().chain([timeout_ms + 2 * tick_ms]) {
                let until_ms = now_ms + gap;
                loop {
                    let due = tracker.until_sweep(ms(now_ms)).as_millis();
                    if until_ms < now_ms + due {
                        break;
                    }
                    now_ms += due;
                    if tracker.sweep(ms(now_ms)) == [S] {
                        prop_assert_eq!(expired_ms, None);
                        expired_ms = Some(now_ms);
                    }
                }
                now_ms = until_ms;
                let alive = tracker.touch(S, timeout, ms(now_ms));
                prop_assert_eq!(alive, expired_ms.is_none());
                if alive {
                    last_ms = now_ms;
                }
            }
            let expired_ms = expired_ms.expect("the last gap exceeds every session timeout");
            prop_assert!(last_ms + timeout_ms < expired_ms);
            prop_assert!(expired_ms <= last_ms + timeout_ms + tick_ms);
        }
    }
}
