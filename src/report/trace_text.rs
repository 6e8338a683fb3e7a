//! Trace, as text: a line an event, and under it what the run's story tells of it.
//!
//! Here: columns.
//! Never here: which events (that is `runner::trace::Wanted`).
//! Modelled on: tcpdump.

use std::collections::BTreeMap;
use std::fmt::Write;

use super::decimal::exact;
use crate::engine::id::EventId;
use crate::runner::record::{Record, TimelineLine};
use crate::runner::trace::{Step, Trace};

/// Every event that the trace holds.
pub fn trace(record: &Record, trace: &Trace) -> String {
    let mut told: BTreeMap<EventId, Vec<&TimelineLine>> = BTreeMap::new();
    for line in &record.timeline {
        // An outage's beginning is no event of its own: it stands at the last one before it.
        let before = || {
            let (earlier, later) =
                trace.steps.split_at(trace.steps.partition_point(|step| step.at <= line.at));
            later.first().and(earlier.last()).map(|step| step.event)
        };
        let mut outages = record
            .services
            .iter()
            .filter(|one| one.name == line.who)
            .flat_map(|one| &one.measure.outages);
        let is_beginning = outages.any(|outage| outage.from == line.at);
        if let Some(event) = if is_beginning { before() } else { Some(line.event) } {
            told.entry(event).or_default().push(line);
        }
    }
    let name = |lane: usize| trace.lanes[lane].name.as_str();
    let widest = trace.lanes.iter().map(|lane| lane.name.chars().count()).max().unwrap_or(0);
    let mut page = String::new();
    for step in &trace.steps {
        let Step { event, at, lane, message, cause, gate, .. } = step;
        let from = message.map_or(String::new(), |(_, from)| format!(" from {}", name(from)));
        let gate = if gate.0 == 0 { String::new() } else { format!(", gate #{}", gate.0) };
        let (what, number) = (step.readable_label() + &from, format!("#{}", event.0));
        let (when, who, cause) = (exact(*at), name(*lane), cause.0);
        let _infallible =
            writeln!(page, "{when:>14} {number:>9}  {who:widest$}  {what:<56} ← #{cause}{gate}");
        for line in told.get(event).into_iter().flatten() {
            let _infallible = writeln!(page, "{:>26}{} {}", "» ", line.who, line.what);
        }
    }
    page
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runner::sample;
    use expect_test::expect_file;

    #[test]
    fn the_lines_are_golden() {
        let page = trace(&sample::record(), &sample::trace());
        expect_file!["golden/trace.txt"].assert_eq(&page);
    }
}
