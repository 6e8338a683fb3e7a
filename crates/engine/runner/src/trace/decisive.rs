//! Selects the few events of a violation's causal past that explain it.
//!
//! The decisive events can be minutes before the violation, so they are chosen by their relation
//! to it and not by time. All other lines get [`Weight::Detail`].

use std::ops::Range;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::engine::trigger::DISK_WRITE;
use hadr_core::history::{HistoryEvent, Position, ResourceName};
use hadr_faults::Trigger;
use hadr_oracle::Violation;

use super::KindCounts;
use super::request_errors::ErrorLine;
use super::window::EventWindow;
use crate::record::{Record, TimelineLine, Weight};
use crate::session::Session;

/// A step this shortly before a fault on its process counts as interrupted.
const INTERRUPTED_WITHIN: SimDuration = SimDuration::from_millis(100);
/// A line that occurs this often before a missed deadline belongs to a loop.
const LOOP_REPEATS_MIN: u32 = 20;
/// The most history entries shown for one engine event, which may apply a whole batch.
const ENTRIES_PER_EVENT_MAX: usize = 2;

/// Why a line is decisive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Relevance {
    /// The checker cites it.
    Evidence,
    Fault,
    /// What a process was doing when a fault hit it.
    Interrupted,
    /// It concerns a log entry that the violation names.
    Entry,
    /// A process in the evidence reloaded or truncated its state.
    Recovery,
    /// An exit or a change of leader, for example.
    Milestone,
    Error,
    /// It recurs while the cluster makes no progress.
    Loop,
}

impl Relevance {
    /// Keeps any one kind from displacing the others.
    const fn lines_max(self) -> usize {
        match self {
            Relevance::Fault => 24,
            Relevance::Milestone | Relevance::Loop => 8,
            Relevance::Evidence | Relevance::Entry | Relevance::Interrupted => 6,
            Relevance::Recovery | Relevance::Error => 4,
        }
    }
}

type Candidate = (TimelineLine, Option<Relevance>);

impl Session {
    /// Adds what only a trace can show to `record`: errors, and the causes of its first violation.
    pub(crate) fn explain(&self, events: Range<u64>, discarded: &KindCounts, record: &mut Record) {
        let decode = &|event| self.step(event);
        let window = &EventWindow { lanes: &self.lanes(), events, decode, discarded };
        let mut errors = self.error_lines(window);
        errors.retain(|error| error.line.at <= record.ended_at);
        if let Some(violation) = record.violations.first() {
            let since = record.first_fault_at();
            let mut lines = self.causal_past(window, record, violation);
            let is_relevant =
                |line: &&TimelineLine| since <= Some(line.at) && line.at <= violation.at;
            let relevant = errors.iter().map(|error| &error.line).filter(is_relevant);
            lines.extend(relevant.map(|line| (line.clone(), Some(Relevance::Error))));
            for (line, relevance) in self.history_lines(violation, record.ended_at) {
                if relevance == Some(Relevance::Recovery) && Some(line.at) < since {
                    continue;
                }
                lines.retain(|(other, _)| (other.event, &other.what) != (line.event, &line.what));
                lines.push((line, relevance));
            }
            lines.sort_by_key(|(line, _)| (line.at, line.event));
            record.led_to = select(lines, &errors);
        }
        if self.watch.story {
            let failed = errors.iter().filter_map(ErrorLine::request_error);
            record.evidence.request_errors.0 = failed.collect();
            record.timeline.extend(errors.into_iter().map(|error| error.line));
            record.timeline.sort_by_key(|line| line.at);
        }
    }

    fn causal_past(
        &self,
        window: &EventWindow<'_>,
        record: &Record,
        violation: &Violation,
    ) -> Vec<Candidate> {
        let mut lines = window.violation_causes(record);
        let is_overdue = self.is_overdue(violation);
        if is_overdue {
            // What failed to happen has no causal past, so later events count too.
            let last = lines.iter().filter(|line| line.weight != Weight::Fault).map(|line| line.at);
            let last = last.max().or(record.first_fault_at());
            let later = record.timeline.iter().filter(|line| {
                last < Some(line.at) && line.at <= violation.at && line.weight != Weight::Fault
            });
            lines.extend(later.cloned());
        }
        let mut lines = Vec::from_iter(lines.into_iter().map(|line| {
            let is_service = self.names.services.contains(&line.who);
            let relevance = match line.weight {
                Weight::Fault => Some(Relevance::Fault),
                Weight::Alarm | Weight::Step if !is_service => Some(Relevance::Milestone),
                Weight::Alarm | Weight::Step | Weight::Detail => None,
            };
            (line, relevance)
        }));
        if is_overdue {
            mark_loops(&mut lines);
        }
        self.name_crash_points(record, &mut lines);
        let faults = record.faults.iter().zip(self.affected_lanes());
        for (fault, lanes) in faults.filter(|(fault, _)| fault.is_failure()) {
            let Some(at) = fault.at else { continue };
            let interrupted = lines.iter_mut().rfind(|(line, relevance)| {
                relevance.is_none()
                    && (line.at..=line.at + INTERRUPTED_WITHIN).contains(&at)
                    && lanes.iter().any(|lane| window.lanes[*lane].name == line.who)
                    // Losing a role is the fault's effect, not a step that it interrupts.
                    && !matches!(self.timeline.source_of(line), Some(HistoryEvent::RoleLost { .. }))
            });
            if let Some((_, relevance)) = interrupted {
                *relevance = Some(Relevance::Interrupted);
            }
        }
        lines
    }

    /// Says where in a step each crash occurred, which the timeline omits.
    fn name_crash_points(&self, record: &Record, lines: &mut [Candidate]) {
        for (fault, injected) in self.injector.faults().zip(&record.faults) {
            let Trigger::Step { mark, .. } = &fault.when.trigger else { continue };
            let point = if mark == DISK_WRITE { "a disk write" } else { mark };
            let phrase = fault.kind.phrase(&fault.until);
            for (line, _) in lines.iter_mut() {
                if Some(line.at) == injected.at && line.what == phrase {
                    line.what = format!("{phrase} (at {point})");
                }
            }
        }
    }

    /// Whether the violation is a missed deadline, for which no event is evidence.
    fn is_overdue(&self, violation: &Violation) -> bool {
        hadr_oracle::AFTER_HEALING.iter().any(|property| property.name == violation.property)
            || violation.evidence.is_empty()
            || self.evidence(violation).any(|(_, event)| event == HistoryEvent::Healed)
    }

    fn decoded_history(&self) -> impl Iterator<Item = (Stamped, HistoryEvent)> {
        self.history.iter().filter_map(|entry| Some((entry, HistoryEvent::read(&entry.note)?)))
    }

    fn evidence(&self, violation: &Violation) -> impl Iterator<Item = (Stamped, HistoryEvent)> {
        self.decoded_history().filter(|(entry, _)| violation.evidence.contains(&entry.event))
    }

    /// The evidence, the history of the log entries that it names, and its processes' recoveries.
    fn history_lines(&self, violation: &Violation, end: SimTime) -> Vec<Candidate> {
        let positions = self.oracle.clone().cited_positions(end, violation);
        let mut evidence = Vec::from_iter(self.evidence(violation));
        if evidence.iter().any(|(_, event)| *event == HistoryEvent::Healed) {
            // The runner records this between events, so the entries beside it are unrelated.
            evidence.retain(|(_, event)| *event == HistoryEvent::Healed);
        }
        let processes = OrdSet::from_iter(evidence.iter().map(|(entry, _)| entry.by));
        let logs =
            OrdSet::from_iter(evidence.iter().filter_map(|(_, event)| Some(entry_of(event)?.0)));
        let is_named = |event: &HistoryEvent| {
            entry_of(event).is_some_and(|(log, at)| logs.contains(&log) && positions.contains(&at))
        };
        let mut chosen = Vec::new();
        for entries in evidence.chunk_by(|one, other| one.0.event == other.0.event) {
            let is_missing =
                |event: &_| matches!(event, HistoryEvent::Audited { present: false, .. });
            let is_cited = |event: &HistoryEvent| is_named(event) || is_missing(event);
            let any_cited = entries.iter().any(|(_, event)| is_cited(event));
            let shown = entries.iter().filter(|(_, event)| {
                // The timeline has these, with the reason for an exit.
                let is_lifecycle = matches!(event, HistoryEvent::Died { .. });
                !is_lifecycle && (!any_cited || is_cited(event))
            });
            let shown = shown.take(ENTRIES_PER_EVENT_MAX);
            chosen.extend(shown.map(|(entry, _)| (*entry, Relevance::Evidence)));
        }
        let cited = chosen.clone();
        for (entry, event) in
            self.decoded_history().take_while(|(entry, _)| entry.at <= violation.at)
        {
            if cited.iter().any(|(other, _)| *other == entry) {
                continue;
            }
            if let HistoryEvent::Restored { position, .. }
            | HistoryEvent::Truncated { position, .. } = event
            {
                let is_relevant = processes.contains(&entry.by) && position != Position(0);
                chosen.extend(is_relevant.then_some((entry, Relevance::Recovery)));
            } else if let HistoryEvent::Durable { .. } | HistoryEvent::Acknowledged { .. } = event {
                chosen.extend(is_named(&event).then_some((entry, Relevance::Entry)));
            }
        }
        let line = |(entry, relevance): (Stamped, Relevance)| {
            let ((who, what), weight) = (self.describe(&entry)?, Weight::Step);
            Some((
                TimelineLine { at: entry.at, event: entry.event, who, what, weight },
                Some(relevance),
            ))
        };
        chosen.into_iter().filter_map(line).collect()
    }
}

fn mark_loops(lines: &mut [Candidate]) {
    let key = |line: &TimelineLine| (line.who.clone(), line.what.clone());
    let mut counts: OrdMap<_, u32> = OrdMap::new();
    for (line, _) in lines.iter() {
        *counts.entry(key(line)).or_default() += 1;
    }
    // Slower repetition, such as clients that retry, is a consequence of the loop.
    let threshold = LOOP_REPEATS_MIN.max(counts.values().max().map_or(0, |most| most / 4));
    for (line, relevance) in lines {
        if counts.get(&key(line)).is_some_and(|count| threshold <= *count) {
            relevance.get_or_insert(Relevance::Loop);
        }
    }
}

/// The log entry that an event concerns.
const fn entry_of(event: &HistoryEvent) -> Option<(ResourceName, Position)> {
    if let HistoryEvent::Acknowledged { resource, position, .. }
    | HistoryEvent::Durable { resource, position, .. }
    | HistoryEvent::Confirmed { resource, position, .. }
    | HistoryEvent::Applied { resource, position, .. }
    | HistoryEvent::Truncated { resource, position }
    | HistoryEvent::Executed { resource, position, .. }
    | HistoryEvent::State { resource, position, .. } = *event
    {
        Some((resource, position))
    } else {
        None
    }
}

/// Merges repeated lines, and keeps the first and last few of each kind as decisive.
fn select(candidates: Vec<Candidate>, errors: &[ErrorLine]) -> Vec<TimelineLine> {
    let errors = OrdMap::from_iter(
        errors
            .iter()
            .map(|ErrorLine { line, error, .. }| ((line.event, line.what.as_str()), error)),
    );
    let mut lines: Vec<TimelineLine> = Vec::new();
    let mut kinds: OrdMap<Relevance, Vec<usize>> = OrdMap::new();
    let mut repeats: OrdMap<String, (usize, u32)> = OrdMap::new();
    for (line, relevance) in candidates {
        if let Some(
            Relevance::Milestone | Relevance::Error | Relevance::Recovery | Relevance::Loop,
        ) = relevance
        {
            let error = errors.get(&(line.event, line.what.as_str())).copied().cloned();
            let key = error.unwrap_or_else(|| format!("{} {}", line.who, line.what));
            let (_, count) = repeats.entry(key).or_insert((lines.len(), 0));
            *count += 1;
            if 1 < *count {
                continue;
            }
        }
        if let Some(relevance) = relevance {
            kinds.entry(relevance).or_default().push(lines.len());
        }
        lines.push(TimelineLine { weight: Weight::Detail, ..line });
    }
    for (index, count) in repeats.values().filter(|(_, count)| 1 < *count) {
        lines[*index].what.push_str(&format!(" (+{} similar)", count - 1));
    }
    for (relevance, indices) in kinds {
        let half = relevance.lines_max() / 2;
        for index in indices.iter().take(half).chain(indices.iter().rev().take(half)) {
            lines[*index].weight = match relevance {
                Relevance::Evidence => Weight::Alarm,
                Relevance::Fault => Weight::Fault,
                Relevance::Interrupted
                | Relevance::Entry
                | Relevance::Recovery
                | Relevance::Milestone
                | Relevance::Error
                | Relevance::Loop => Weight::Step,
            };
        }
    }
    lines
}
