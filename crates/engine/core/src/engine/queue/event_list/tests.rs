//! Checks event order against sorting and an ordered map.

use super::*;
use crate::collections::OrdMap;
use crate::engine::random::rng::{CounterRng, below};
use crate::engine::time::SimDuration;

#[test]
fn earlier_events_pop_before_peeked_event() {
    let mut list = EventList::new();
    let at = |us: u64| SimTime::from_nanos(us * 1_000);
    for us in [70_000, 70_010, 90_000] {
        list.schedule(at(us), EventId(0), us);
    }
    assert_eq!(list.peek(), Some(at(70_000))); // advances the cursor
    let earlier: Vec<u64> = (0..200).map(|n| 10 + 7 * n % 300).collect();
    for us in &earlier {
        list.schedule(at(*us), EventId(0), *us);
    }
    let mut sorted = [earlier, vec![70_000, 70_010, 90_000]].concat();
    sorted.sort_unstable();
    let order: Vec<_> = std::iter::from_fn(|| list.pop()).map(|due| due.event).collect();
    assert_eq!(order, sorted);
}

#[test]
fn ties_pop_fifo_without_cancelled_events() {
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
fn buckets_of_any_size_pop_in_order() {
    for (count, width) in (1..700).flat_map(|count| [1, 50, 1 << 24].map(|width| (count, width))) {
        let at = |n| (1 << 30) + below(CounterRng::keyed(count, width).at(n).first(), width);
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

/// Applies the same pushes, pops and cancellations to an ordered map.
#[test]
fn event_list_matches_ordered_map() {
    let rng = CounterRng::keyed(11, 13);
    let mut list = EventList::new();
    let mut reference: OrdMap<(u64, u64), (u64, Handle)> = OrdMap::new();
    let mut now = 0;
    for n in 0..200_000_u64 {
        let [a, b] = rng.at(n).0;
        if below(a, 100) < 30 {
            let popped = list.pop().map(|due| (due.at.as_nanos(), due.event));
            let expected = reference.pop_first().map(|((time, _), (event, _))| (time, event));
            assert_eq!(popped, expected);
            now = popped.map_or(now, |due| due.0);
        } else if below(a, 100) < 50 && !reference.is_empty() {
            let nth = below(b, reference.len() as u64);
            let key = *reference.keys().nth(usize::try_from(nth).unwrap().min(50)).unwrap();
            let (_, handle) = reference.remove(&key).unwrap();
            assert!(list.cancel(handle) && !list.cancel(handle));
        } else {
            // Delays range from zero to hours, with many ties.
            let delay_ns = below(b, 1 << (4 * below(a >> 32, 11))) / 5 * 5;
            let handle = list.schedule(SimTime::from_nanos(now + delay_ns), EventId(0), n);
            reference.insert((now + delay_ns, n), (n, handle));
        }
        if n % 7 == 0 {
            let first = reference.keys().next().map(|key| SimTime::from_nanos(key.0));
            assert_eq!(list.peek(), first);
        }
    }
    let left: Vec<_> = std::iter::from_fn(|| list.pop()).map(|due| due.event).collect();
    assert!(left.into_iter().eq(reference.into_values().map(|(event, _)| event)));
}

/// Small counts exercise sparse buckets, and large counts exercise cascading.
#[test]
fn postpone_equals_cancel_and_schedule() {
    for count in [3, 40, 2_000] {
        let (mut list, mut reference) = (EventList::new(), EventList::new());
        let mut handles = vec![Handle::NONE; count];
        let (mut now, mut postponed) = (0, 0);
        for n in 0..50_000_u64 {
            let [a, b] = CounterRng::keyed(3, count as u64).at(n).0;
            // Up to 100 s, with ties.
            let at = SimTime::from_nanos(now + below(b, 400) * 250_000_000);
            let old = &mut handles[below(a, count as u64) as usize];
            let new = list.postpone(*old, at, EventId(n), || n);
            postponed += u32::from(new.is_some());
            let reschedule = |list: &mut EventList<u64>| {
                list.cancel(*old);
                list.schedule(at, EventId(n), n)
            };
            let new = new.unwrap_or_else(|| reschedule(&mut list));
            assert_eq!(new, reschedule(&mut reference));
            assert!(!list.cancel(std::mem::replace(old, new)));
            if n % 101 == 0 {
                list.retain(|_| true, drop);
            }
            if a % 4 == 0 {
                let due = reference.pop().expect("one was just scheduled");
                assert_eq!(list.pop(), Some(due));
                now = due.at.as_nanos();
            }
        }
        assert!(10_000 < postponed, "{postponed}");
    }
}
