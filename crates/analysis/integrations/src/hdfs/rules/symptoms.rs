//! Detects the symptoms that need the events of the HDFS model.

use hadr_check::reproduction::{Gauge, seconds};
use hadr_hdfs::namenode::tracepoints::{CAUGHT_UP_EVENT, IMAGE_EVENT, TRANSITION_EVENT};
use hadr_hdfs::{ZKFC_NEUTRAL, ZKFC_SHOULD_FENCE};
use hadr_runner::Record;

pub(crate) const FENCING: Gauge = Gauge { name: "fencing", read: fencing };
pub(crate) const IMAGE_DELAY: Gauge = Gauge { name: "fsimage delay", read: image_late };
pub(crate) const DISCONNECTION: Gauge =
    Gauge { name: "ZKFC disconnection", read: zkfc_disconnected };
pub(crate) const REPLAYED_EDITS: Gauge = Gauge { name: "replayed edits", read: edits_replayed };

/// From the beginning of the first fencing to the next promotion.
fn fencing(record: &Record) -> (Option<u64>, String) {
    let begun = record.events_named(ZKFC_SHOULD_FENCE).next();
    let Some(begun) = begun else { return (None, "no fencing occurs".to_string()) };
    let mut transitions = record.events_named(TRANSITION_EVENT.event_name());
    let ended = transitions.find(|event| begun.at <= event.at);
    let (end, suffix) =
        ended.map_or((record.ended_at, ", until the run ends"), |event| (event.at, ""));
    let duration = end.since(begun.at);
    (Some(duration.as_nanos()), format!("fencing takes {} s{suffix}", seconds(duration)))
}

/// Measures from the first saved fsimage until the active NameNode has one.
fn image_late(record: &Record) -> (Option<u64>, String) {
    let mut saved = record.events_named(IMAGE_EVENT.event_name());
    let Some(first) = saved.next() else { return (None, "no checkpoint is created".to_string()) };
    let taken = saved.find(|event| record.active_at_end.contains(&event.process));
    let (end, suffix) =
        taken.map_or((record.ended_at, ", until the run ends"), |event| (event.at, ""));
    let duration = end.since(first.at.min(end));
    (
        Some(duration.as_nanos()),
        format!("the active NameNode waits {} s for the fsimage{suffix}", seconds(duration)),
    )
}

/// Measures the longest time from a ZKFC's disconnection to its next event.
fn zkfc_disconnected(record: &Record) -> (Option<u64>, String) {
    let spans = record.events_named(ZKFC_NEUTRAL).filter_map(|lost| {
        let later = &record.timeline[record.timeline.partition_point(|line| line.at <= lost.at)..];
        let mut own = later.iter().filter(|line| line.who == lost.process);
        // A repeat of the same event does not end the disconnection.
        Some(own.find(|line| line.what != lost.message)?.at.since(lost.at))
    });
    let longest = spans.max().unwrap_or_default();
    (
        Some(longest.as_nanos()),
        format!("the failover controller is disconnected for up to {} s", seconds(longest)),
    )
}

/// The largest catch-up in the timeline, which covers the promotions of all nameservices.
fn edits_replayed(record: &Record) -> (Option<u64>, String) {
    let catch_ups = record.events_named(CAUGHT_UP_EVENT.event_name());
    let edits = catch_ups.map(|event| event.fields[0]).max().unwrap_or(0);
    (Some(edits), format!("the standby must replay {edits} edits before it becomes active"))
}
