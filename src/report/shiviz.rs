//! ShiViz: a trace as a log with vector clocks, for <https://bestchai.bitbucket.io/shiviz/>.
//!
//! Here: what the viewer expects above a log that it opens as a file, then two lines an event: when
//! and what; who, and the clock.
//! Never here: which events.
//! Modelled on: Fidge 1988, Mattern 1989; the log format of ShiViz.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use super::decimal::exact;
use crate::engine::id::EventId;
use crate::runner::trace::Trace;

type Clock<'a> = BTreeMap<&'a str, u64>;

/// The pattern by which the viewer reads an event, and an empty one for what parts several runs.
/// Its default pattern reads the same lines, should somebody paste them.
const HEAD: &str = concat!(r"(?<at>\S*) (?<event>.*)\n(?<host>\S*) (?<clock>{.*})", "\n\n");

/// The events of a part. Clocks count these alone, and are carried by all messages of the trace.
pub fn log(trace: &Trace, part: &Trace) -> String {
    // By the event that read it: the event that sent it.
    let sent: BTreeMap<EventId, EventId> = trace
        .messages
        .iter()
        .filter_map(|message| Some((message.read?.0, message.sent_in)))
        .collect();
    let sends: BTreeSet<EventId> = sent.values().copied().collect();
    let mut clocks: Vec<Clock<'_>> = vec![Clock::new(); trace.lanes.len()];
    let mut senders: BTreeMap<EventId, Clock<'_>> = BTreeMap::new();
    let mut log = HEAD.to_string();
    let last = part.steps.last().map(|step| step.event);
    for step in trace.steps.iter().take_while(|step| Some(step.event) <= last) {
        let name = trace.lanes[step.lane].name.as_str();
        let clock = &mut clocks[step.lane];
        let is_shown = part.step(step.event).is_some();
        if is_shown {
            *clock.entry(name).or_default() += 1;
        }
        let heard = sent.get(&step.event).and_then(|event| senders.get(event));
        for (other, count) in heard.into_iter().flatten() {
            let known = clock.entry(other).or_default();
            *known = (*known).max(*count);
        }
        if sends.contains(&step.event) {
            senders.insert(step.event, clock.clone());
        }
        if is_shown {
            let (what, at) = (step.label(), exact(step.at));
            let clock = serde_json::json!(clock);
            let _infallible = writeln!(log, "{at} {what}\n{name} {clock}");
        }
    }
    log
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runner::sample;

    /// The client's call reaches jn1 by way of nn1.
    #[test]
    fn who_is_left_out_still_passes_the_order_on() {
        let mut part = sample::trace();
        part.steps.retain(|step| [1, 3].contains(&step.event.0));
        let log = log(&sample::trace(), &part);
        assert!(log.ends_with("jn1 {\"client1\":1,\"jn1\":1}\n"), "{log}");
    }

    /// What the viewer checks when it reads a log: clocks of a process count from 1 without a gap,
    /// and know of no event that is not there.
    #[test]
    fn clocks_are_what_the_viewer_demands() {
        let log = log(&sample::trace(), &sample::trace());
        let lines: Vec<&str> = log.lines().skip(2).collect();
        let mut counts: BTreeMap<String, u64> = BTreeMap::new();
        let mut heard = 0;
        for event in lines.chunks(2) {
            let (host, clock) = event[1].split_once(' ').expect("who, and the clock");
            let clock: BTreeMap<String, u64> = serde_json::from_str(clock).expect("JSON");
            *counts.entry(host.to_string()).or_default() += 1;
            assert_eq!(clock[host], counts[host], "{}", event[0]);
            assert!(clock.iter().all(|(other, count)| *count <= counts[other]), "{}", event[0]);
            heard += clock.len() - 1;
        }
        // The client's answer knows of both servers, theirs of all before it.
        assert_eq!((lines.len(), heard), (12, 1 + 2 + 2 + 2 + 2));
    }
}
