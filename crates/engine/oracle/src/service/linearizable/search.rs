//! Bounded depth-first search for a linearization of the calls on one object.
//!
//! Each pair of a call set and the resulting value is visited once. An indeterminate call is placed
//! only where it has an effect. See Wing and Gong 1993, Lowe 2017 (just-in-time linearization) and
//! porcupine.

use hadr_core::collections::OrdSet;
use hadr_core::history::{Action, ContentHash};

use super::{Call, Order};

/// Memory limit of the visited set, in 64-bit words (16 MiB).
const WORDS_MAX: usize = 2 << 20;

/// Returns the object's value after `call`, or `None` if the call cannot take effect in this state.
fn apply(call: &Call, value: ContentHash) -> Option<ContentHash> {
    let exists = value != ContentHash::default();
    match call.action {
        Action::Write if exists => Some(call.content),
        Action::Create if !exists => Some(call.content),
        Action::Delete if exists => Some(ContentHash::default()),
        Action::Write | Action::Create | Action::Delete => None,
        Action::Read | Action::ReadNewest => (call.content == value).then_some(value),
    }
}

/// Gives all values that are never read the same content, which reduces the search space.
fn merge_unread(calls: &[Call]) -> Vec<Call> {
    const UNREAD: ContentHash = ContentHash(u64::MAX);
    let reads = calls.iter().filter(|call| call.action == Action::ReadNewest);
    let read: OrdSet<ContentHash> = reads.map(|call| call.content).collect();
    let matters = |call: &Call| {
        matches!(call.action, Action::Read | Action::ReadNewest) || read.contains(&call.content)
    };
    let merge_unread = |call: &Call| Call { content: UNREAD, ..*call };
    calls.iter().map(|call| if matters(call) { *call } else { merge_unread(call) }).collect()
}

/// A time-ordered linked list of the invocations and responses of unplaced calls. Call n has
/// entries 2n + 1 and 2n + 2, and entry 0 is the head.
struct Pending {
    next: Vec<usize>,
    before: Vec<usize>,
}

impl Pending {
    fn of(calls: &[Call]) -> Pending {
        let mut order: Vec<(u64, usize)> = Vec::new();
        for (n, call) in calls.iter().enumerate() {
            order.extend([(call.begun, 2 * n + 1), (call.ended, 2 * n + 2)]);
        }
        order.sort_unstable();
        let (mut next, mut before) = (vec![0; order.len() + 1], vec![0; order.len() + 1]);
        let mut last = 0;
        for (_, entry) in order {
            (next[last], before[entry], last) = (entry, last, entry);
        }
        Pending { next, before }
    }

    fn take(&mut self, entry: usize) {
        let (before, next) = (self.before[entry], self.next[entry]);
        self.next[before] = next;
        self.before[next] = before;
    }

    /// Whether to try call `n` next. Among equivalent calls only the first to complete is needed,
    /// since it can be swapped with any other.
    fn should_try(&self, n: usize, calls: &[Call]) -> bool {
        let call = &calls[n];
        let mut entry = self.next[0];
        while !entry.is_multiple_of(2) {
            let other = &calls[(entry - 1) / 2];
            let same = (other.action, other.content) == (call.action, call.content);
            if same && (other.ended, other.begun) < (call.ended, call.begun) {
                return false;
            }
            entry = self.next[entry];
        }
        true
    }

    /// Undoes the last `take` that was not undone.
    fn put_back(&mut self, entry: usize) {
        let (before, next) = (self.before[entry], self.next[entry]);
        self.next[before] = entry;
        self.before[next] = entry;
    }
}

/// Builds the key for the visited set, trimming leading all-one and trailing all-zero words.
fn key(placed: &[u64], value: ContentHash) -> (ContentHash, usize, Vec<u64>) {
    let full = placed.iter().take_while(|word| **word == u64::MAX).count();
    let end = placed.iter().rposition(|word| *word != 0).map_or(full, |last| last + 1);
    (value, full, placed[full..end.max(full)].to_vec())
}

pub(super) fn order(calls: &[Call]) -> Order {
    let calls = merge_unread(calls);
    let mut pending = Pending::of(&calls);
    let mut placed = vec![0_u64; calls.len() / 64 + 1];
    let mut visited = OrdSet::new();
    let mut words = 0;
    let mut path: Vec<(usize, ContentHash)> = Vec::new();
    let mut value = ContentHash::default();
    let mut stuck = (0, None);
    let mut entry = pending.next[0];
    while entry != 0 {
        let (n, ends) = ((entry - 1) / 2, entry.is_multiple_of(2));
        let bit = 1 << (n % 64);
        if ends && calls[n].ended == u64::MAX {
            break; // All completed calls are placed.
        }
        if ends {
            // Reached the response of an unplaced call, so backtrack.
            if stuck.1.is_none() || stuck.0 < path.len() {
                stuck = (path.len(), Some(calls[n].event));
            }
            let Some((last, before)) = path.pop() else {
                return Order::Missing(stuck.1.unwrap_or_default());
            };
            value = before;
            placed[last / 64] &= !(1 << (last % 64));
            pending.put_back(2 * last + 2);
            pending.put_back(2 * last + 1);
            entry = pending.next[2 * last + 1];
            continue;
        }
        let next_value = apply(&calls[n], value).filter(|_| pending.should_try(n, &calls)).filter(
            |next_value| {
                placed[n / 64] |= bit;
                let key = key(&placed, *next_value);
                words += key.2.len() + 8; // Includes the set's overhead.
                let new = visited.insert(key);
                if !new {
                    placed[n / 64] &= !bit;
                }
                new
            },
        );
        if WORDS_MAX < words {
            return Order::Unknown;
        }
        match next_value {
            Some(next_value) => {
                path.push((n, value));
                value = next_value;
                pending.take(2 * n + 1);
                pending.take(2 * n + 2);
                entry = pending.next[0];
            }
            None => entry = pending.next[entry],
        }
    }
    Order::Exists
}

#[cfg(test)]
mod tests {
    use hadr_core::engine::id::{EventId, ProcessId};
    use hadr_core::engine::time::SimTime;
    use proptest::prelude::*;

    use super::super::zones;
    use super::*;

    /// Tries every permutation.
    fn brute_force(calls: &[Call], value: ContentHash) -> bool {
        let completed = |call: &&Call| call.ended != u64::MAX;
        calls.iter().filter(completed).count() == 0
            || (0..calls.len()).any(|first| {
                let mut rest = calls.to_vec();
                let call = rest.remove(first);
                let too_soon = rest.iter().any(|other| other.ended < call.begun);
                let next_value = apply(&call, value).filter(|_| !too_soon);
                next_value.is_some_and(|next_value| brute_force(&rest, next_value))
            })
    }

    /// Generates calls with random times and read values, so that many histories are not
    /// linearizable.
    fn calls(actions: &'static [Action], least: u64) -> impl Strategy<Value = Vec<Call>> {
        let call = (0..actions.len(), least..6, 1_u64..20, 1_u64..9, 0_u8..8);
        prop::collection::vec(call, 1..7).prop_map(|drawn| {
            let mut calls = Vec::new();
            for (n, (action, read, begun, length, indeterminate)) in (1..).zip(drawn) {
                let action = actions[action];
                let reads = action == Action::ReadNewest;
                let content = if reads { ContentHash(read) } else { ContentHash(n) };
                let ended = (begun + length) * 100 + n + 50;
                let ended = if indeterminate == 0 && !reads { u64::MAX } else { ended };
                let (begun, event) = (begun * 100 + n, EventId(n));
                let (by, at) = (ProcessId::NONE, SimTime::START);
                calls.push(Call { begun, ended, action, content, event, by, at });
            }
            calls
        })
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(2_000))]

        #[test]
        fn search_matches_brute_force(
            calls in calls(&[Action::Write, Action::ReadNewest, Action::Create, Action::Delete], 0),
        ) {
            let exists = brute_force(&calls, ContentHash::default());
            prop_assert_eq!(order(&calls) == Order::Exists, exists);
            prop_assert_eq!(super::super::search_pruned(&calls) == Order::Exists, exists);
        }

        #[test]
        fn zones_match_brute_force(calls in calls(&[Action::Write, Action::ReadNewest], 1)) {
            // The initial value may be any value that is never written.
            let first = [100].into_iter().chain(1..9).map(ContentHash);
            let written = |content: &ContentHash| {
                let mut writes = calls.iter().filter(|call| call.action == Action::Write);
                writes.any(|write| write.content == *content)
            };
            let mut first = first.filter(|content| !written(content));
            let exists = zones::order(&calls) == Order::Exists;
            prop_assert_eq!(exists, first.any(|value| brute_force(&calls, value)));
        }
    }
}
