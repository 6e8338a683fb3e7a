//! Explains a violation by its causal past (Lamport's happened-before, 1978), without routine
//! traffic.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::id::EventId;
use hadr_core::engine::time::{SimDuration, SimTime};

use super::{Step, Trace};
use crate::record::{Record, TimelineLine, Weight};

/// A kind of event is routine if it occurs this often before the first fault.
const ROUTINE_BEFORE: u32 = 2;
/// A kind of event is also routine if it occurs this often after the last fault.
const ROUTINE_AFTER: u32 = 20;
const SETTLE_TIME: SimDuration = SimDuration::from_secs(5);
/// Messages later than this after the last fault are omitted.
const MESSAGE_CUTOFF: SimDuration = SimDuration::from_secs(60);

/// The receiving role, event kind, name and message kind.
type Kind<'a> = (&'a str, &'static str, &'static str, Option<&'static str>);

fn is_received(step: &Step) -> bool {
    step.message.is_some() || ["closed", "reset"].contains(&step.name)
}

impl Trace {
    /// Returns the relevant events from the first fault to the evidence of the first violation, in
    /// time order.
    ///
    /// If the violation has no evidence because something failed to happen, all events until
    /// shortly after the last fault are candidates.
    pub(crate) fn violation_causes(&self, record: &Record) -> Vec<TimelineLine> {
        let Some(violation) = record.violations.first() else { return Vec::new() };
        let injected = || record.faults.iter().filter_map(|fault| fault.at);
        let fault = injected().min().unwrap_or(record.ended_at).min(violation.at);
        let healed = record.faults.iter().filter_map(|fault| fault.until);
        let last = injected().chain(healed).max().unwrap_or(violation.at);
        let (ends, until) = if violation.evidence.is_empty() {
            (vec![EventId(u64::MAX)], violation.at.min(last + SETTLE_TIME))
        } else {
            (violation.evidence.clone(), violation.at)
        };
        let past = self.happened_before(&ends);
        let is_past = |event: &EventId| past.binary_search(event).is_ok();
        // Skip the first half of the pre-fault period, which contains startup.
        let half = SimTime::START + fault.since_start().scaled(1, 2);
        let mut routine = self.repeated((half, fault), ROUTINE_BEFORE);
        if !violation.evidence.is_empty() {
            // Without evidence, endless repetition may itself be the problem, so it is kept.
            routine.extend(self.repeated((last + SETTLE_TIME, violation.at), ROUTINE_AFTER));
        }
        let in_window = |at| fault <= at && at <= until;
        let steps = self.steps.iter().filter(|step| in_window(step.at));
        let unusual = steps.filter(|step| {
            let is_received = is_received(step) && step.at <= last + MESSAGE_CUTOFF;
            let is_unusual = is_received && !routine.contains(&self.kind_of(step));
            (violation.evidence.contains(&step.event) || is_unusual) && is_past(&step.event)
        });
        let timeline = record.timeline.iter().filter(|line| {
            let in_range = in_window(line.at);
            in_range && (line.weight == Weight::Fault || is_past(&line.event))
        });
        let mut lines: Vec<_> =
            unusual.map(|step| self.line(step)).chain(timeline.cloned()).collect();
        // The sort is stable, so an event precedes its timeline line.
        lines.sort_by_key(|line| line.at);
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

    /// Returns the kinds of event received at least `min_count` times in the interval.
    fn repeated(&self, (from, to): (SimTime, SimTime), min_count: u32) -> OrdSet<Kind<'_>> {
        let mut seen: OrdMap<_, u32> = OrdMap::new();
        for step in
            self.steps.iter().filter(|step| from <= step.at && step.at < to && is_received(step))
        {
            *seen.entry(self.kind_of(step)).or_default() += 1;
        }
        seen.into_iter().filter(|(_, times)| min_count <= *times).map(|(kind, _)| kind).collect()
    }

    /// Returns `ends` and all events that happened before them, in order. An event beyond the end
    /// of the trace follows all others.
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
                for source in
                    [step.cause, step.gate].into_iter().filter_map(|event| self.step(event))
                {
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
    use hadr_oracle::Violation;

    use super::*;
    use crate::sample;

    /// The client calls nn1 (1, 2), which writes to jn1 (3), gets its response (4) and responds
    /// (5). Event 6 is an unrelated timer on jn1.
    #[test]
    fn omits_unrelated_and_routine_events() {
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
        let explain = |trace: &Trace, record: &Record| {
            let lines = trace.violation_causes(record);
            lines.into_iter().map(|line| (line.event.0, line.what)).collect::<Vec<_>>()
        };
        let causes = explain(&trace, &record);
        assert_eq!(causes.iter().map(|(event, _)| *event).collect::<Vec<_>>(), [2, 3, 4]);
        assert_eq!(causes[0].1, "ClientProtocol.mkdirs from client1");

        // If the same calls occur twice before the fault, only the evidence remains.
        let mut busy = trace.clone();
        let earlier = trace.steps.iter().map(|step| Step {
            at: SimTime::START + step.at.since_start().scaled(3, 4),
            event: EventId(0),
            ..*step
        });
        busy.steps = earlier.clone().chain(earlier).chain(trace.steps.clone()).collect();
        assert_eq!(explain(&busy, &record), [causes[2].clone()]);

        record.violations.clear();
        assert_eq!(explain(&trace, &record), []);
    }
}
