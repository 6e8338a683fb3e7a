//! An O(n log n) linearizability check for reads and writes of distinct values (Gibbons and Korach,
//! Testing Shared Memories, 1997, theorem 4.5).
//!
//! A write and its reads are adjacent in any linearization. If one of them ends before another
//! begins, the object must hold that value in between: a forward zone. Forward zones must not
//! overlap or contain the backward zone of another value.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::EventId;
use hadr_core::history::{Action, ContentHash};

use super::{Call, Order};

/// The time bounds of the calls on one value.
#[derive(Clone, Copy, Debug)]
struct Zone {
    /// When the write was invoked, or 0 if the value was never written.
    written: u64,
    first_end: u64,
    last_begin: u64,
    event: EventId,
}

pub(super) fn order(calls: &[Call]) -> Order {
    let mut zones: OrdMap<ContentHash, Zone> = OrdMap::new();
    for call in calls.iter().filter(|call| call.action == Action::Write) {
        let (written, first_end, event) = (call.begun, call.ended, call.event);
        zones.insert(call.content, Zone { written, first_end, last_begin: written, event });
    }
    let mut initial = None;
    for read in calls.iter().filter(|call| call.action == Action::ReadNewest) {
        let zone = zones.entry(read.content).or_insert_with(|| {
            initial.get_or_insert(read.content);
            Zone { written: 0, first_end: 0, last_begin: 0, event: read.event }
        });
        let unwritten = zone.written == 0 && initial != Some(read.content);
        if unwritten || read.ended < zone.written {
            return Order::Missing(read.event);
        }
        zone.first_end = zone.first_end.min(read.ended);
        if zone.last_begin < read.begun {
            (zone.last_begin, zone.event) = (read.begun, read.event);
        }
    }
    // An indeterminate write that was never read can be ordered last.
    zones.retain(|_, zone| zone.first_end != u64::MAX);
    let (mut forward, backward): (Vec<Zone>, Vec<Zone>) =
        zones.into_values().partition(|zone| zone.first_end < zone.last_begin);
    forward.sort_by_key(|zone| zone.first_end);
    if let Some(pair) = forward.windows(2).find(|pair| pair[1].first_end < pair[0].last_begin) {
        return Order::Missing(pair[0].event.max(pair[1].event));
    }
    let contained = backward.iter().find_map(|zone| {
        let after = forward.partition_point(|other| other.first_end < zone.last_begin);
        let around = forward.get(after.checked_sub(1)?)?;
        (zone.first_end < around.last_begin).then_some(around.event.max(zone.event))
    });
    contained.map_or(Order::Exists, Order::Missing)
}
