//! Tests: events leave the list in one order, whatever was done to it.
//!
//! Here: its order, against sorting and against a tree.
//! Never here: what an event means.
//! Modelled on: -

use super::*;
use crate::collections::OrdMap;
use crate::engine::dice::{Noise, below};
use crate::engine::time::SimDuration;

#[test]
fn a_crowd_scheduled_before_an_event_that_was_already_looked_at_leaves_before_it() {
    let mut list = EventList::new();
    let at = |us: u64| SimTime::from_nanos(us * 1_000);
    for us in [70_000, 70_010, 90_000] {
        list.schedule(at(us), EventId(0), us);
    }
    assert_eq!(list.peek(), Some(at(70_000))); // the hand goes there
    let crowd: Vec<u64> = (0..200).map(|n| 10 + 7 * n % 300).collect();
    for us in &crowd {
        list.schedule(at(*us), EventId(0), *us);
    }
    let mut sorted = [crowd, vec![70_000, 70_010, 90_000]].concat();
    sorted.sort_unstable();
    let order: Vec<_> = std::iter::from_fn(|| list.pop()).map(|due| due.event).collect();
    assert_eq!(order, sorted);
}

#[test]
fn ties_leave_in_the_order_they_came_and_the_cancelled_not_at_all() {
    let mut list = EventList::new();
    let due = SimTime::START + SimDuration::from_millis(5);
    let [_, jn2, _] = ["jn1", "jn2", "jn3"].map(|event| list.schedule(due, EventId(0), event));
    assert!(list.cancel(jn2));
    list.schedule(due, EventId(0), "jn4"); // in the slot of jn2
    assert!(!list.cancel(jn2));
    let order: Vec<_> = std::iter::from_fn(|| list.pop()).map(|due| due.event).collect();
    assert_eq!(order, ["jn1", "jn3", "jn4"]);
}

/// Buckets of each size, with times far apart, close together and all the same.
#[test]
fn a_bucket_of_any_size_leaves_in_order() {
    for (count, width) in (1..700).flat_map(|count| [1, 50, 1 << 24].map(|width| (count, width))) {
        let at = |n| (1 << 30) + below(Noise::keyed(count, width).at(n).first(), width);
        let mut list = EventList::new();
        for n in 0..count {
            list.schedule(SimTime::from_nanos(at(n)), EventId(0), n);
        }
        let mut sorted: Vec<u64> = (0..count).collect();
        sorted.sort_by_key(|n| at(*n));
        assert!(
            std::iter::from_fn(|| list.pop()).map(|due| due.event).eq(sorted),
            "{count} in {width}"
        );
    }
}

/// A tree is the brute-force twin: same pushes, pops and cancels, same order.
#[test]
fn a_million_operations_as_a_sorted_tree_does_them() {
    let noise = Noise::keyed(11, 13);
    let mut list = EventList::new();
    let mut twin: OrdMap<(u64, u64), (u64, Handle)> = OrdMap::new();
    let mut now = 0;
    for n in 0..200_000_u64 {
        let [a, b] = noise.at(n).0;
        if below(a, 100) < 30 {
            let popped = list.pop().map(|due| (due.at.as_nanos(), due.event));
            let expected = twin.pop_first().map(|((time, _), (event, _))| (time, event));
            assert_eq!(popped, expected);
            now = popped.map_or(now, |due| due.0);
        } else if below(a, 100) < 50 && !twin.is_empty() {
            let nth = below(b, twin.len() as u64);
            let key = *twin.keys().nth(usize::try_from(nth).unwrap().min(50)).unwrap();
            let (_, handle) = twin.remove(&key).unwrap();
            assert!(list.cancel(handle) && !list.cancel(handle));
        } else {
            // Spans from nothing to hours, many of them equal.
            let span = below(b, 1 << (4 * below(a >> 32, 11))) / 5 * 5;
            let handle = list.schedule(SimTime::from_nanos(now + span), EventId(0), n);
            twin.insert((now + span, n), (n, handle));
        }
        if n % 7 == 0 {
            let first = twin.keys().next().map(|key| SimTime::from_nanos(key.0));
            assert_eq!(list.peek(), first);
        }
    }
    let left: Vec<_> = std::iter::from_fn(|| list.pop()).map(|due| due.event).collect();
    assert!(left.into_iter().eq(twin.into_values().map(|(event, _)| event)));
}

/// Few time-outs lie in sparse buckets, many in those that are dealt out.
#[test]
fn what_is_put_off_leaves_as_if_it_had_been_cancelled_and_scheduled() {
    for count in [3, 40, 2_000] {
        let (mut list, mut twin) = (EventList::new(), EventList::new());
        let mut handles = vec![Handle::NONE; count];
        let (mut now, mut put_off) = (0, 0);
        for n in 0..50_000_u64 {
            let [a, b] = Noise::keyed(3, count as u64).at(n).0;
            // Up to 100 s, with ties.
            let at = SimTime::from_nanos(now + below(b, 400) * 250_000_000);
            let old = &mut handles[below(a, count as u64) as usize];
            let new = list.put_off(*old, at, EventId(n), || n);
            put_off += u32::from(new.is_some());
            let anew = |list: &mut EventList<u64>| {
                list.cancel(*old);
                list.schedule(at, EventId(n), n)
            };
            let new = new.unwrap_or_else(|| anew(&mut list));
            assert_eq!(new, anew(&mut twin));
            assert!(!list.cancel(std::mem::replace(old, new)));
            if n % 101 == 0 {
                list.retain(|_| true, drop);
            }
            if a % 4 == 0 {
                let due = twin.pop().expect("one was just scheduled");
                assert_eq!(list.pop(), Some(due));
                now = due.at.as_nanos();
            }
        }
        assert!(10_000 < put_off, "{put_off}");
    }
}
