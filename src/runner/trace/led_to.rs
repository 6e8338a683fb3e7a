//! Led to: how a property came to break, without everyday business.
//!
//! Here: all that can have had a part in it, less what also happens while nothing is wrong.
//! Never here: columns, colours.
//! Modelled on: Lamport's happened-before (1978).

use super::{Step, Trace};
use crate::collections::{OrdMap, OrdSet};
use crate::engine::id::EventId;
use crate::engine::time::{SimDuration, SimTime};
use crate::runner::record::{Record, TimelineLine, Weight};

/// What a kind of process went through so often before the first fault is everyday business,
const EVERYDAY: u32 = 2;
/// and so often after the last one.
const EVERYDAY_AFTER: u32 = 20;
const A_WHILE: SimDuration = SimDuration::from_secs(5);
/// What single messages say so long after the last fault is everyday business, too.
const LONG_AFTER: SimDuration = SimDuration::from_secs(60);

/// What kind of process went through what.
type Kind<'a> = (&'a str, &'static str, &'static str, Option<&'static str>);

fn is_heard(step: &Step) -> bool {
    step.message.is_some() || ["closed", "reset"].contains(&step.name)
}

impl Trace {
    /// From the first fault to the events that show the first violation, in order of time. Where no
    /// event shows it, something that should have happened did not: then all counts that did until
    /// a while after the last fault.
    pub(in crate::runner) fn led_to(&self, record: &Record) -> Vec<TimelineLine> {
        let Some(violation) = record.violations.first() else { return Vec::new() };
        let struck = || record.faults.iter().filter_map(|fault| fault.at);
        let fault = struck().min().unwrap_or(record.ended_at).min(violation.at);
        let healed = record.faults.iter().filter_map(|fault| fault.until);
        let last = struck().chain(healed).max().unwrap_or(violation.at);
        let (ends, until) = if violation.evidence.is_empty() {
            (vec![EventId(u64::MAX)], violation.at.min(last + A_WHILE))
        } else {
            (violation.evidence.clone(), violation.at)
        };
        let past = self.happened_before(&ends);
        let is_past = |event: &EventId| past.binary_search(event).is_ok();
        // In the first half of the time before a fault, all had to start.
        let half = SimTime::START + fault.since_start().scaled(1, 2);
        let mut everyday = self.repeated((half, fault), EVERYDAY);
        if !violation.evidence.is_empty() {
            // Else what goes on for ever may be what is wrong.
            everyday.extend(self.repeated((last + A_WHILE, violation.at), EVERYDAY_AFTER));
        }
        let told_at = |at| fault <= at && at <= until;
        let steps = self.steps.iter().filter(|step| told_at(step.at));
        let unusual = steps.filter(|step| {
            let is_heard = is_heard(step) && step.at <= last + LONG_AFTER;
            let is_news = is_heard && !everyday.contains(&self.kind_of(step));
            (violation.evidence.contains(&step.event) || is_news) && is_past(&step.event)
        });
        let told = record.timeline.iter().filter(|line| {
            let here = told_at(line.at);
            here && (line.weight == Weight::Fault || is_past(&line.event))
        });
        let mut lines: Vec<_> = unusual.map(|step| self.line(step)).chain(told.cloned()).collect();
        lines.sort_by_key(|line| line.at); // stable: an event, then what is told of it
        lines
    }

    fn line(&self, step: &Step) -> TimelineLine {
        let who = self.lanes[step.lane].name.clone();
        let what = match step.message {
            Some((kind, from)) => format!("{}.{kind} from {}", step.name, self.lanes[from].name),
            None => step.readable_label(),
        };
        TimelineLine { at: step.at, event: step.event, who, what, weight: Weight::Detail }
    }

    fn kind_of(&self, step: &Step) -> Kind<'_> {
        (&self.lanes[step.lane].role, step.kind, step.name, step.message.map(|(kind, _)| kind))
    }

    /// What was heard so often in a time.
    fn repeated(&self, (from, to): (SimTime, SimTime), often: u32) -> OrdSet<Kind<'_>> {
        let mut seen: OrdMap<_, u32> = OrdMap::new();
        for step in
            self.steps.iter().filter(|step| from <= step.at && step.at < to && is_heard(step))
        {
            *seen.entry(self.kind_of(step)).or_default() += 1;
        }
        seen.into_iter().filter(|(_, times)| often <= *times).map(|(kind, _)| kind).collect()
    }

    /// These events and all that can have had a part in them: what happened earlier at the same
    /// process, and at whoever sent it something, up to then. What lies behind the trace's end has
    /// everything before it. In order.
    fn happened_before(&self, ends: &[EventId]) -> Vec<EventId> {
        let mut until = vec![EventId(0); self.lanes.len()];
        for end in ends {
            match self.step(*end) {
                Some(step) => until[step.lane] = until[step.lane].max(*end),
                None => until.fill(*end),
            }
        }
        let mut past = Vec::new();
        for step in self.steps.iter().rev() {
            if step.event <= until[step.lane] {
                past.push(step.event);
                for source in [step.cause, step.gate].into_iter().filter_map(|one| self.step(one)) {
                    until[source.lane] = until[source.lane].max(source.event);
                }
            }
        }
        past.reverse();
        past
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oracle::Violation;
    use crate::runner::sample;

    /// 1 a client asks nn1 (2), which writes to jn1 (3) and hears back (4), then answers (5);
    /// 6 is a timer of jn1 that nobody heard of.
    #[test]
    fn what_happened_elsewhere_and_what_happens_every_day_are_left_out() {
        let trace = sample::trace();
        let (fault, evidence) = (trace.steps[0].at, vec![trace.steps[3].event]);
        let mut record = sample::record();
        record.timeline.clear();
        record.faults[0].at = Some(fault);
        record.violations[0] = Violation {
            at: fault + SimDuration::from_secs(1),
            evidence,
            ..record.violations[0].clone()
        };
        let told = |trace: &Trace, record: &Record| {
            let lines = trace.led_to(record);
            lines.into_iter().map(|line| (line.event.0, line.what)).collect::<Vec<_>>()
        };
        let led = told(&trace, &record);
        assert_eq!(led.iter().map(|(event, _)| *event).collect::<Vec<_>>(), [2, 3, 4]);
        assert_eq!(led[0].1, "ClientProtocol.mkdirs from client1");

        // The same calls, twice, before the fault: only the evidence is left of them.
        let mut busy = trace.clone();
        let earlier = trace.steps.iter().map(|step| Step {
            at: SimTime::START + step.at.since_start().scaled(3, 4),
            event: EventId(0),
            ..*step
        });
        busy.steps = earlier.clone().chain(earlier).chain(trace.steps.clone()).collect();
        assert_eq!(told(&busy, &record), [led[2].clone()]);

        record.violations.clear();
        assert_eq!(told(&trace, &record), []);
    }
}
