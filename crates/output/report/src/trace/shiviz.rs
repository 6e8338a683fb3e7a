//! Exports a trace with vector clocks (Fidge 1988, Mattern 1989) for
//! <https://bestchai.bitbucket.io/shiviz/>.
//!
//! Each event takes two lines: its time and label, then its process and clock.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use hadr_core::engine::id::EventId;
use hadr_runner::trace::Trace;

use crate::format::decimal::exact;

type Clock<'a> = BTreeMap<&'a str, u64>;

/// The viewer's event pattern, followed by an empty delimiter for multiple runs. The viewer's
/// default pattern also parses the events if they are pasted in.
pub const HEADER: &str = concat!(r"(?<at>\S*) (?<event>.*)\n(?<host>\S*) (?<clock>{.*})", "\n\n");

/// Exports the events of `part`. Clocks count only those events but propagate along every message
/// in `trace`.
pub fn log(trace: &Trace, part: &Trace) -> String {
    // Maps each receiving event to its sending event.
    let sent: BTreeMap<EventId, EventId> = trace
        .messages
        .iter()
        .filter_map(|message| Some((message.read?.0, message.sent_in)))
        .collect();
    let sends: BTreeSet<EventId> = sent.values().copied().collect();
    let mut clocks: Vec<Clock<'_>> = vec![Clock::new(); trace.lanes.len()];
    let mut senders: BTreeMap<EventId, Clock<'_>> = BTreeMap::new();
    let mut log = HEADER.to_string();
    let last = part.steps.last().map(|step| step.event);
    for step in trace.steps.iter().take_while(|step| Some(step.event) <= last) {
        let name = trace.lanes[step.lane].name.as_str();
        let clock = &mut clocks[step.lane];
        let is_shown = part.step(step.event).is_some();
        if is_shown {
            *clock.entry(name).or_default() += 1;
        }
        let sender_clock = sent.get(&step.event).and_then(|event| senders.get(event));
        for (other, count) in sender_clock.into_iter().flatten() {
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
    use hadr_runner::sample;

    use super::*;

    /// The client's call reaches jn1 by way of nn1.
    #[test]
    fn hidden_processes_propagate_clocks() {
        let mut part = sample::trace();
        part.steps.retain(|step| [1, 3].contains(&step.event.0));
        let log = log(&sample::trace(), &part);
        assert!(log.ends_with("jn1 {\"client1\":1,\"jn1\":1}\n"), "{log}");
    }

    /// The viewer requires each process's clock to count from 1 without gaps and to refer only to
    /// events in the log.
    #[test]
    fn vector_clocks_are_valid_for_shiviz() {
        let log = log(&sample::trace(), &sample::trace());
        let lines: Vec<&str> = log.lines().skip(2).collect();
        let mut counts: BTreeMap<String, u64> = BTreeMap::new();
        let mut remote_entries = 0;
        for event in lines.chunks(2) {
            let (host, clock) = event[1].split_once(' ').expect("a process name and a clock");
            let clock: BTreeMap<String, u64> = serde_json::from_str(clock).expect("JSON");
            *counts.entry(host.to_string()).or_default() += 1;
            assert_eq!(clock[host], counts[host], "{}", event[0]);
            assert!(clock.iter().all(|(other, count)| *count <= counts[other]), "{}", event[0]);
            remote_entries += clock.len() - 1;
        }
        // The response at the client depends on both servers, and each server event on all earlier
        // processes.
        assert_eq!((lines.len(), remote_entries), (12, 1 + 2 + 2 + 2 + 2));
    }
}
