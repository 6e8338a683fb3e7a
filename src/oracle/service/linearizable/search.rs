//! Search: an order of any calls on one object, or the call that no order holds.
//!
//! Here: depth first, each set of calls with its outcome tried once; ends when too many were. Who
//! was never heard of stands where something changes by it, or nowhere.
//! Never here: more than one object.
//! Modelled on: Wing and Gong 1993; Lowe 2017, just-in-time linearization; porcupine.

use super::{Call, Order};
use crate::collections::OrdSet;
use crate::history::{Action, ContentHash};

/// So many words of memory may the tried sets take: 16 MiB.
const WORDS_MAX: usize = 2 << 20;

/// What the object holds after a call. `None`: it cannot have been answered so, or nobody heard of
/// it and it changes nothing here.
fn after(call: &Call, held: ContentHash) -> Option<ContentHash> {
    let there = held != ContentHash::default();
    match call.action {
        Action::Write if there => Some(call.content),
        Action::Create if !there => Some(call.content),
        Action::Delete if there => Some(ContentHash::default()),
        Action::Write | Action::Create | Action::Delete => None,
        Action::Read | Action::ReadNewest => (call.content == held).then_some(held),
    }
}

/// The calls with the same content where it makes no difference, since nobody reads it.
fn alike(calls: &[Call]) -> Vec<Call> {
    const UNREAD: ContentHash = ContentHash(u64::MAX);
    let reads = calls.iter().filter(|call| call.action == Action::ReadNewest);
    let read: OrdSet<ContentHash> = reads.map(|call| call.content).collect();
    let matters = |call: &Call| {
        matches!(call.action, Action::Read | Action::ReadNewest) || read.contains(&call.content)
    };
    let alike = |call: &Call| Call { content: UNREAD, ..*call };
    calls.iter().map(|call| if matters(call) { *call } else { alike(call) }).collect()
}

/// Begins and ends of the calls that have no place yet, linked in order of time. The begin of the
/// n-th call is entry 2n + 1, its end the next; entry 0 comes before all.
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

    /// Whether a call is to be tried here. Of those that do the same, the first by its end is
    /// enough: any order that has another one here can have the two change places.
    fn tries(&self, n: usize, calls: &[Call]) -> bool {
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

/// Which calls have a place; without the full words before and the empty ones after.
fn key(placed: &[u64], held: ContentHash) -> (ContentHash, usize, Vec<u64>) {
    let full = placed.iter().take_while(|word| **word == u64::MAX).count();
    let end = placed.iter().rposition(|word| *word != 0).map_or(full, |last| last + 1);
    (held, full, placed[full..end.max(full)].to_vec())
}

pub(super) fn order(calls: &[Call]) -> Order {
    let calls = alike(calls);
    let mut pending = Pending::of(&calls);
    let mut placed = vec![0_u64; calls.len() / 64 + 1];
    let mut tried = OrdSet::new();
    let mut words = 0;
    let mut path: Vec<(usize, ContentHash)> = Vec::new();
    let mut held = ContentHash::default();
    let mut stuck = (0, None);
    let mut entry = pending.next[0];
    while entry != 0 {
        let (n, ends) = ((entry - 1) / 2, entry.is_multiple_of(2));
        let bit = 1 << (n % 64);
        if ends && calls[n].ended == u64::MAX {
            break; // whoever was heard of has a place
        }
        if ends {
            // Its call has no place among those so far: one of them stands wrong.
            if stuck.1.is_none() || stuck.0 < path.len() {
                stuck = (path.len(), Some(calls[n].event));
            }
            let Some((last, before)) = path.pop() else {
                return Order::Missing(stuck.1.unwrap_or_default());
            };
            held = before;
            placed[last / 64] &= !(1 << (last % 64));
            pending.put_back(2 * last + 2);
            pending.put_back(2 * last + 1);
            entry = pending.next[2 * last + 1];
            continue;
        }
        let then = after(&calls[n], held).filter(|_| pending.tries(n, &calls)).filter(|then| {
            placed[n / 64] |= bit;
            let key = key(&placed, *then);
            words += key.2.len() + 8; // with the set's own
            let new = tried.insert(key);
            if !new {
                placed[n / 64] &= !bit;
            }
            new
        });
        if WORDS_MAX < words {
            return Order::Unknown;
        }
        match then {
            Some(then) => {
                path.push((n, held));
                held = then;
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
    use proptest::prelude::*;

    use super::super::zones;
    use super::*;
    use crate::engine::id::{EventId, ProcessId};
    use crate::engine::time::SimTime;

    /// All orders, one after the other.
    fn by_force(calls: &[Call], held: ContentHash) -> bool {
        let heard = |call: &&Call| call.ended != u64::MAX;
        calls.iter().filter(heard).count() == 0
            || (0..calls.len()).any(|first| {
                let mut rest = calls.to_vec();
                let call = rest.remove(first);
                let too_soon = rest.iter().any(|other| other.ended < call.begun);
                let then = after(&call, held).filter(|_| !too_soon);
                then.is_some_and(|then| by_force(&rest, then))
            })
    }

    /// Calls at shuffled moments; the contents read are drawn, so that many have no order.
    fn calls(actions: &'static [Action], least: u64) -> impl Strategy<Value = Vec<Call>> {
        let call = (0..actions.len(), least..6, 1_u64..20, 1_u64..9, 0_u8..8);
        prop::collection::vec(call, 1..7).prop_map(|drawn| {
            let mut calls = Vec::new();
            for (n, (action, read, begun, length, unheard)) in (1..).zip(drawn) {
                let action = actions[action];
                let reads = action == Action::ReadNewest;
                let content = if reads { ContentHash(read) } else { ContentHash(n) };
                let ended = (begun + length) * 100 + n + 50;
                let ended = if unheard == 0 && !reads { u64::MAX } else { ended };
                let (begun, event) = (begun * 100 + n, EventId(n));
                let (by, at) = (ProcessId::NOBODY, SimTime::START);
                calls.push(Call { begun, ended, action, content, event, by, at });
            }
            calls
        })
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(2_000))]

        #[test]
        fn a_search_finds_an_order_where_there_is_one(
            calls in calls(&[Action::Write, Action::ReadNewest, Action::Create, Action::Delete], 0),
        ) {
            let exists = by_force(&calls, ContentHash::default());
            prop_assert_eq!(order(&calls) == Order::Exists, exists);
            prop_assert_eq!(super::super::with_few_unheard(&calls) == Order::Exists, exists);
        }

        #[test]
        fn zones_decide_as_all_orders_do(calls in calls(&[Action::Write, Action::ReadNewest], 1)) {
            // Some content was there before: any one that is read and never written.
            let first = [100].into_iter().chain(1..9).map(ContentHash);
            let written = |content: &ContentHash| {
                let mut writes = calls.iter().filter(|call| call.action == Action::Write);
                writes.any(|write| write.content == *content)
            };
            let mut first = first.filter(|content| !written(content));
            let exists = zones::order(&calls) == Order::Exists;
            prop_assert_eq!(exists, first.any(|held| by_force(&calls, held)));
        }
    }
}
