//! The retry cache, which gives retried RPCs at-most-once semantics.
//!
//! Upstream: Hadoop `RetryCache`, `LightWeightCache`, `FSNamesystem.addCacheEntry` (3.4.1).

use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::mutation;

use super::shared_map::SharedMap;

/// Identifies a call across retries.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct CallKey {
    /// `clientId`: one per client object, 16 bytes upstream.
    pub client: u64,
    /// `callId`: the client's sequence number.
    pub call: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    InProgress,
    Success { payload: u64 },
    Failed,
}

/// How a handler should treat a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Admission {
    /// Execute it and report the outcome with [`RetryCache::finish`].
    Execute,
    /// The call already succeeded: return the cached result.
    Answer { payload: u64 },
    /// An earlier attempt is in progress: wait for it.
    Wait,
}

#[derive(Clone, Copy, Debug)]
struct Entry {
    state: State,
    expires: Monotonic,
}

/// Outcomes of non-idempotent calls.
#[derive(Clone, Debug)]
pub struct RetryCache {
    expiry: SimDuration,
    entries: SharedMap<CallKey, Entry>,
    /// The same keys in the order in which they expire.
    by_expiry: SharedMap<(Monotonic, CallKey), ()>,
}

impl RetryCache {
    /// An empty cache; its entries live for `dfs.namenode.retrycache.expirytime.millis`.
    pub fn new(expiry: SimDuration) -> RetryCache {
        RetryCache { expiry, entries: SharedMap::default(), by_expiry: SharedMap::default() }
    }

    pub const fn len(&self) -> usize {
        self.entries.len()
    }

    pub const fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// `waitForCompletion`: call before taking any lock.
    pub fn admit(&mut self, key: CallKey, now: Monotonic) -> Admission {
        self.evict(now);
        match mutation!(
            "namenode/no-retry-cache",
            self.entries.get(key).map(|entry| entry.state),
            None
        ) {
            Some(State::Success { payload }) => Admission::Answer { payload },
            Some(State::InProgress) => Admission::Wait,
            Some(State::Failed) | None => {
                self.put(key, State::InProgress, now);
                Admission::Execute
            }
        }
    }

    /// The result of a successful call, including one known only from a replayed edit.
    pub fn cached_result(&self, key: CallKey) -> Option<u64> {
        match self.entries.get(key)?.state {
            State::Success { payload } => Some(payload),
            State::InProgress | State::Failed => None,
        }
    }

    /// `setState`: records the outcome. The edit need not be durable yet.
    pub fn finish(&mut self, key: CallKey, success: Option<u64>) {
        if let Some(entry) = self.entries.get_mut(key) {
            entry.state = match success {
                Some(payload) => State::Success { payload },
                None => State::Failed,
            };
        }
    }

    /// `addCacheEntryWithPayload`: records the call that produced a replayed edit.
    pub fn replayed(&mut self, key: CallKey, payload: u64, now: Monotonic) {
        self.evict(now);
        self.put(key, State::Success { payload }, now);
    }

    /// Restores successful calls from an image. Expiry restarts at `now`, since the image may have
    /// been saved with another clock.
    pub fn restore(&mut self, saved: &RetryCache, now: Monotonic) {
        let Some((first, _)) = saved.entries.first() else { return };
        for (key, entry) in saved.entries.range_from(first) {
            if let State::Success { payload } = entry.state {
                self.replayed(key, payload, now);
            }
        }
    }

    fn put(&mut self, key: CallKey, state: State, now: Monotonic) {
        let expires = Monotonic::from_nanos(now.as_nanos().saturating_add(self.expiry.as_nanos()));
        if let Some(old) = self.entries.insert(key, Entry { state, expires }) {
            self.by_expiry.remove((old.expires, key));
        }
        self.by_expiry.insert((expires, key), ());
    }

    fn evict(&mut self, now: Monotonic) {
        while let Some(((expires, key), ())) = self.by_expiry.first() {
            if now < expires {
                break;
            }
            self.by_expiry.remove((expires, key));
            self.entries.remove(key);
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const EXPIRY: SimDuration = SimDuration::from_secs(600);

    fn at(secs: u64) -> Monotonic {
        Monotonic::from_nanos(secs * 1_000_000_000)
    }

    #[test]
    fn caches_success_and_reexecutes_failure() {
        let mut cache = RetryCache::new(EXPIRY);
        let key = CallKey { client: 1, call: 7 };
        assert_eq!(cache.admit(key, at(0)), Admission::Execute);
        assert_eq!(cache.admit(key, at(0)), Admission::Wait);
        cache.finish(key, None);
        assert_eq!(cache.admit(key, at(1)), Admission::Execute);
        cache.finish(key, Some(42));
        assert_eq!(cache.admit(key, at(2)), Admission::Answer { payload: 42 });
        assert_eq!(cache.admit(CallKey { client: 2, call: 7 }, at(2)), Admission::Execute);
    }

    #[test]
    fn restores_successful_calls_from_image() {
        let key = |call| CallKey { client: 1, call };
        let mut saved = RetryCache::new(EXPIRY);
        saved.replayed(key(1), 5, at(9_000)); // another host, up for longer
        saved.admit(key(2), at(9_000));
        let mut cache = RetryCache::new(EXPIRY);
        cache.restore(&saved, at(1));
        assert_eq!(cache.admit(key(1), at(600)), Admission::Answer { payload: 5 });
        assert_eq!(cache.admit(key(2), at(600)), Admission::Execute);
        assert_eq!(cache.admit(key(1), at(601)), Admission::Execute);
    }

    #[test]
    fn retry_cache_entry_expires_on_time() {
        let mut cache = RetryCache::new(EXPIRY);
        let key = CallKey { client: 1, call: 1 };
        cache.replayed(key, 5, at(0));
        assert_eq!(cache.admit(key, at(599)), Admission::Answer { payload: 5 });
        assert_eq!(cache.admit(key, at(600)), Admission::Execute);
        assert_eq!(cache.len(), 1);
    }

    proptest! {
        /// Within the expiry no call is executed successfully twice, whatever the repetitions.
        #[test]
        fn at_most_once(calls in prop::collection::vec((0..20_u64, any::<bool>()), 1..300)) {
            let mut cache = RetryCache::new(EXPIRY);
            let mut done = hadr_core::collections::OrdSet::new();
            for (second, (call, works)) in calls.into_iter().enumerate() {
                let key = CallKey { client: 1, call };
                match cache.admit(key, at(second as u64)) {
                    Admission::Execute => {
                        prop_assert!(!done.contains(&call));
                        cache.finish(key, works.then_some(call));
                        if works {
                            done.insert(call);
                        }
                    }
                    Admission::Answer { payload } => prop_assert_eq!(payload, call),
                    Admission::Wait => prop_assert!(false, "nothing runs"),
                }
            }
        }
    }
}
