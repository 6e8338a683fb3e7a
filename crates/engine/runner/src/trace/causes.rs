//! Explains a violation by its causal past (Lamport's happened-before, 1978), without routine
//! traffic.

use std::collections::VecDeque;
use std::ops::Range;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::id::EventId;
use hadr_core::engine::time::{SimDuration, SimTime};

use super::window::EventWindow;
use super::{Lane, Step};
use crate::record::{Record, TimelineLine, Weight};

/// A kind of event is routine if it occurs this often before the first fault.
const ROUTINE_BEFORE: u32 = 2;
/// A kind of event is also routine if it occurs this often after the last fault.
const ROUTINE_AFTER: u32 = 20;
const SETTLE_TIME: SimDuration = SimDuration::from_secs(5);
/// Messages later than this after the last fault are omitted.
const MESSAGE_CUTOFF: SimDuration = SimDuration::from_secs(60);
/// Of more than twice this many unusual events, only the first and the last are kept.
const UNUSUAL_KEPT: usize = 10_000;

/// The event kind, name and message kind.
type Kind = (&'static str, &'static str, Option<&'static str>);

fn kind_of(step: &Step) -> Kind {
    (step.kind, step.name, step.message.map(|(kind, _)| kind))
}

/// How often each lane received each kind of event.
#[derive(Clone, Default)]
pub(crate) struct KindCounts(OrdMap<(usize, Kind), u32>);

impl KindCounts {
    pub(super) fn add(&mut self, steps: impl Iterator<Item = Step>) {
        for step in steps.filter(is_received) {
            *self.0.entry((step.lane, kind_of(&step))).or_default() += 1;
        }
    }

    /// The kinds that the processes of a role received at least `min_count` times in all.
    fn repeated<'a>(&self, lanes: &'a [Lane], min_count: u32) -> OrdSet<(&'a str, Kind)> {
        let mut seen: OrdMap<_, u32> = OrdMap::new();
        for ((lane, kind), count) in &self.0 {
            *seen.entry((lanes[*lane].role.as_str(), *kind)).or_default() += count;
        }
        seen.into_iter().filter(|(_, times)| min_count <= *times).map(|(kind, _)| kind).collect()
    }
}

/// Where an explanation starts: at the first fault after the setup, or at an earlier violation.
pub(super) fn fault_time(record: &Record) -> SimTime {
    let injected = || record.faults.iter().filter_map(|fault| fault.at).min();
    let fault = record.first_fault_at().or_else(injected).unwrap_or(record.ended_at);
    record.violations.first().map_or(fault, |violation| fault.min(violation.at))
}

/// The second half of the time before the fault. The first half contains startup.
pub(super) fn routine_period(fault: SimTime) -> Range<SimTime> {
    SimTime::START + fault.since_start().scaled(1, 2)..fault
}

fn first_and_last(mut steps: impl Iterator<Item = Step>) -> impl Iterator<Item = Step> {
    let (first, mut last) = (Vec::from_iter(steps.by_ref().take(UNUSUAL_KEPT)), VecDeque::new());
    for step in steps {
        if last.len() == UNUSUAL_KEPT {
            last.pop_front();
        }
        last.push_back(step);
    }
    first.into_iter().chain(last)
}

fn is_received(step: &Step) -> bool {
    step.message.is_some() || ["closed", "reset"].contains(&step.name)
}

impl EventWindow<'_> {
    /// Returns the relevant events from the first fault to the evidence of the first violation, in
    /// time order.
    ///
    /// If the violation has no evidence because something failed to happen, all events until
    /// shortly after the last fault are candidates.
    pub(super) fn violation_causes(&self, record: &Record) -> Vec<TimelineLine> {
        let Some(violation) = record.violations.first() else { return Vec::new() };
        let injected = || record.faults.iter().filter_map(|fault| fault.at);
        let fault = fault_time(record);
        let healed = record.faults.iter().filter_map(|fault| fault.until);
        let last = injected().chain(healed).max().unwrap_or(violation.at);
        let (ends, until) = if violation.evidence.is_empty() {
            (vec![EventId(u64::MAX)], violation.at.min(last + SETTLE_TIME))
        } else {
            (violation.evidence.clone(), violation.at)
        };
        let latest = self.happened_before(&ends);
        let is_past = |step: &Step| step.event <= latest[step.lane];
        let repeated = |mut counts: KindCounts, period: Range<SimTime>, min_count| {
            counts.add(self.steps_from(period.start).take_while(|step| step.at < period.end));
            counts.repeated(self.lanes, min_count)
        };
        let mut routine = repeated(self.discarded.clone(), routine_period(fault), ROUTINE_BEFORE);
        if !violation.evidence.is_empty() {
            // Without evidence, endless repetition may itself be the problem, so it is kept.
            routine.extend(repeated(
                KindCounts::default(),
                last + SETTLE_TIME..violation.at,
                ROUTINE_AFTER,
            ));
        }
        let in_window = |at| fault <= at && at <= until;
        let steps = self.steps_from(fault).take_while(|step| step.at <= until);
        let unusual = steps.filter(|step| {
            let is_received = is_received(step) && step.at <= last + MESSAGE_CUTOFF;
            let is_unusual = is_received
                && !routine.contains(&(self.lanes[step.lane].role.as_str(), kind_of(step)));
            (violation.evidence.contains(&step.event) || is_unusual) && is_past(step)
        });
        let timeline = record.timeline.iter().filter(|line| {
            let in_range = in_window(line.at);
            in_range
                && (line.weight == Weight::Fault
                    || self.step(line.event).as_ref().is_some_and(is_past))
        });
        let mut lines: Vec<_> =
            first_and_last(unusual).map(|step| self.line(&step)).chain(timeline.cloned()).collect();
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

    /// Returns, for each lane, the last event that is one of `ends` or happened before one. An
    /// event beyond the end of the window follows all others.
    fn happened_before(&self, ends: &[EventId]) -> Vec<EventId> {
        let mut until = vec![EventId(0); self.lanes.len()];
        for end in ends {
            match self.step(*end) {
                Some(step) => until[step.lane] = until[step.lane].max(*end),
                None => until.iter_mut().for_each(|last| *last = (*last).max(*end)),
            }
        }
        for step in self.steps().rev() {
            if step.event <= until[step.lane] {
                for source in
                    [step.cause, step.gate].into_iter().filter_map(|event| self.step(event))
                {
                    until[source.lane] = until[source.lane].max(source.event);
                }
            }
        }
        until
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
        let explain = |discarded: &KindCounts, record: &Record| {
            let decode = &|event| trace.step(event).copied();
            let window = EventWindow { lanes: &trace.lanes, events: 1..7, decode, discarded };
            let lines = window.violation_causes(record);
            lines.into_iter().map(|line| (line.event.0, line.what)).collect::<Vec<_>>()
        };
        let causes = explain(&KindCounts::default(), &record);
        assert_eq!(causes.iter().map(|(event, _)| *event).collect::<Vec<_>>(), [2, 3, 4]);
        assert_eq!(causes[0].1, "ClientProtocol.mkdirs from client1");

        // If the same calls occur twice before the fault, only the evidence remains.
        let mut busy = KindCounts::default();
        busy.add(trace.steps.iter().chain(&trace.steps).copied());
        assert_eq!(explain(&busy, &record), [causes[2].clone()]);

        record.violations.clear();
        assert_eq!(explain(&KindCounts::default(), &record), []);
    }
}
