//! Paths: the critical path of each outage, and the phases that it is cut into.
//!
//! Here: which path counts, what a stretch of it was spent on, where a phase ends.
//! Never here: the walk itself (that is `engine::cause`), a measure's definition.
//! Modelled on: DESIGN 3.6.

use std::cmp::Reverse;
use std::ops::Range;

use super::record::Phase;
use crate::collections::OrdMap;
use crate::engine::cause::{CriticalPath, Stretch, Unkept, What};
use crate::engine::id::EventId;
use crate::engine::time::{SimDuration, SimTime};
use crate::engine::world::World;
use crate::measure::{Outage, ServiceMeasure};
use crate::oracle::Gap;
use crate::scenario::vocabulary::{LATENT, REPAIR, START_UP, STILL_FAILING};
use crate::systems::{Operations, Registry};

/// No packet is under way for so long: one was sent again.
const TCP_WAITS: SimDuration = SimDuration::from_secs(1);
/// Less of [`STILL_FAILING`] is the load's resolution, and part of whichever phase it lies in.
const STILL_FAILING_MIN: SimDuration = SimDuration::from_secs(10);

/// Cuts critical paths into phases.
pub(super) struct Paths<'a> {
    pub(super) world: &'a World,
    pub(super) registry: &'a Registry,
}

impl Paths<'_> {
    /// From the onset of the worst outage to its end; `None`: there was none, or it did not end.
    pub(super) fn of(&self, measure: &ServiceMeasure) -> Option<CriticalPath> {
        let outage = measure.worst.and_then(|worst| measure.outages.get(worst))?;
        let end = outage.ended_by.filter(|_| !outage.rto.censored())?;
        // After failures the path goes on to the answer that proves the end; the outage does not.
        let mut path = self.world.critical_path(end, outage.onset);
        end_at(outage.to, &mut path.stretches);
        for hung in [outage.failed_by, outage.slowest_by].into_iter().flatten() {
            self.fill_lull(hung, measure.noticeable, &mut path);
        }
        Some(path)
    }

    /// Where a path is the mere pace of a load while an earlier request hung, to end in that event,
    /// what that one waited for is the reason.
    fn fill_lull(&self, ended: EventId, noticeable: SimDuration, path: &mut CriticalPath) {
        let Some(mut lull) = self.last_lull(&path.stretches, noticeable) else { return };
        let (from, to) = (path.stretches[lull.start].from, path.stretches[lull.end - 1].to);
        let mut hung = self.world.critical_path(ended, from);
        if hung.gap.is_some() || hung.stretches.last().is_none_or(|last| last.to < to) {
            return;
        }
        // If it waits for the same as the path does later, that is one wait.
        let awaited = hung.stretches.iter().find(|stretch| to < stretch.to).map(|it| it.event);
        let meets = path.stretches[lull.end..].iter().position(|it| Some(it.event) == awaited);
        lull.end += meets.map_or(0, |before| before + 1);
        let to = path.stretches[lull.end - 1].to;
        end_at(to, &mut hung.stretches);
        let waits = hung.stretches.iter().filter(|stretch| !self.thinks(stretch));
        let waited = waits.fold(SimDuration::ZERO, |sum, stretch| sum + stretch.span());
        if STILL_FAILING_MIN.min(to.since(from).scaled(1, 2)) <= waited {
            let goes_on = lull.end < path.stretches.len();
            path.stretches.splice(lull, hung.stretches);
            path.marks.retain(|passed| passed.at <= from || goes_on && to < passed.at);
            path.marks.extend(hung.marks.into_iter().filter(|passed| passed.at <= to));
            path.marks.sort_by_key(|passed| passed.at);
        }
    }

    /// The last stretches in a row that are times between requests, if they are noticeably long.
    fn last_lull(&self, stretches: &[Stretch], noticeable: SimDuration) -> Option<Range<usize>> {
        let mut end = stretches.len();
        for row in stretches.chunk_by(|one, next| self.thinks(one) == self.thinks(next)).rev() {
            let span = stretches[end - 1].to.since(row[0].from);
            if self.thinks(&row[0]) && noticeable.min(STILL_FAILING_MIN) <= span {
                return Some(end - row.len()..end);
            }
            end -= row.len();
        }
        None
    }

    pub(super) fn phases(
        &self,
        service: &str,
        measure: &ServiceMeasure,
        gaps: &mut Vec<Gap>,
    ) -> Vec<Phase> {
        let Some(path) = self.of(measure) else { return Vec::new() };
        if let Some(unkept) = path.gap {
            let worst = measure.worst.map(|worst| measure.outages[worst]);
            let why = match unkept {
                Unkept::Onset if worst.is_some_and(|worst| worst.onset < worst.from) => {
                    "run.measure_from is before the first fault (jitter does not shift it)"
                }
                Unkept::Onset => "the outage started before the first fault",
                Unkept::End => "the buffer of causal events overflowed",
            };
            gaps.push(Gap::Unseen {
                what: format!("the critical path of {service} is incomplete: {why}"),
            });
        }
        let last = self.registry.services().find(|spec| spec.name == service);
        self.cut(&path, measure, last.map_or("rest", |spec| spec.last_phase))
    }

    fn cut(&self, path: &CriticalPath, measure: &ServiceMeasure, last: &'static str) -> Vec<Phase> {
        let ends = self.registry.phase_ends();
        let phases = path.phases(|mark| ends.get(&mark).copied(), last);
        let mut named: Vec<(&str, String, SimDuration)> = Vec::new();
        for phase in &phases {
            let mut rest = &phase.stretches[..];
            while let Some(first) = rest.first() {
                let run;
                (run, rest) = rest.split_at(self.keeps_pace(rest, measure.noticeable).max(1));
                let (from, to) = (first.from, run[run.len() - 1].to);
                // Not each lull between time-outs: they would cut a phase into dozens.
                let matters = *first == phase.stretches[0] || phase.span <= to.since(from).times(2);
                if 1 < run.len() && STILL_FAILING_MIN <= to.since(from) && matters {
                    let (name, label) = match is_mostly_down(measure, from, to) {
                        true => (STILL_FAILING, "earlier requests fail or are late"),
                        false => (LATENT, "earlier requests are served"),
                    };
                    named.push((name, label.to_string(), to.since(from)));
                    continue;
                }
                named.extend(run.iter().map(|stretch| {
                    (
                        self.own_phase(stretch).unwrap_or(phase.name),
                        self.label(stretch),
                        stretch.span(),
                    )
                }));
            }
        }
        let phases = named.chunk_by(|one, next| one.0 == next.0).map(|phase| {
            let mut parts: OrdMap<String, SimDuration> = OrdMap::new();
            for (_, label, span) in phase {
                *parts.entry(label.clone()).or_default() += *span;
            }
            let span = parts.values().fold(SimDuration::ZERO, |sum, part| sum + *part);
            let mut parts: Vec<_> = parts.into_iter().collect();
            parts.sort_by_key(|(_, part)| Reverse(*part)); // stable: then by name
            Phase { name: phase[0].0.to_string(), span, parts }
        });
        phases.collect()
    }

    /// The phase of a stretch that is no part of whatever step comes next.
    fn own_phase(&self, stretch: &Stretch) -> Option<&'static str> {
        if let What::Timer(tag) | What::Disk(tag) = stretch.what {
            let name = self.world.tag_name(stretch.process, tag);
            let start_up = name.ends_with(" start").then_some(START_UP);
            return start_up.or_else(|| self.registry.phase_of_wait(name));
        }
        matches!(stretch.what, What::Fault | What::Started | What::Admin).then_some(REPAIR)
    }

    /// How many of the first stretches are a load at its own pace: the times between its requests,
    /// and between those no request that took noticeably long.
    fn keeps_pace(&self, stretches: &[Stretch], noticeable: SimDuration) -> usize {
        let mut count = 0;
        for (at, stretch) in stretches.iter().enumerate() {
            if self.thinks(stretch) {
                count = at + 1;
            } else if count == 0 || noticeable < stretch.to.since(stretches[count].from) {
                break;
            }
        }
        count
    }

    /// Whether it is the time from one request of a load to the next.
    fn thinks(&self, stretch: &Stretch) -> bool {
        let What::Timer(tag) = stretch.what else { return false };
        self.world.tag_name(stretch.process, tag) == Operations::THINK_TIME
    }

    /// What a stretch was spent on.
    pub(super) fn label(&self, stretch: &Stretch) -> String {
        let name = self.world.process_name(stretch.process);
        let after = if stretch.after_gate { " after the gate opened" } else { "" };
        match stretch.what {
            What::Timer(tag) => {
                format!("{}: {}{after}", name, self.world.tag_name(stretch.process, tag))
            }
            What::Disk(tag) => {
                format!("{}: {}", name, self.world.tag_name(stretch.process, tag))
            }
            What::Granted { resource, .. } => {
                format!("{name}: {}", self.world.resource_name(stretch.process, resource))
            }
            What::Message { interface, kind, .. } => {
                let how = if TCP_WAITS <= stretch.span() { " held up or sent again" } else { "" };
                format!("{name}: network, {}.{kind}{how}", self.world.interface_name(interface))
            }
            What::Connection("timed out") => format!("{name}: TCP gives up"),
            What::Connected(_) | What::Connection(_) if TCP_WAITS <= stretch.span() => {
                format!("{name}: TCP back-off{after}")
            }
            What::Connected(_) => format!("{name}: network, connected"),
            What::Connection(event) => format!("{name}: network, {event}"),
            What::Freed => format!("{name}: its memory is freed"),
            What::Worked => format!("{name}: work"),
            What::Started => format!("{name}: down"),
            What::Flow => format!("{name}: bulk transfer"),
            What::Admin => format!("{name}: operator"),
            What::Fault => "until the fault's end".to_string(), // of many, perhaps
        }
    }
}

/// Drops what lies behind a moment.
fn end_at(end: SimTime, stretches: &mut Vec<Stretch>) {
    stretches.retain(|stretch| stretch.from < end);
    if let Some(last) = stretches.last_mut() {
        last.to = last.to.min(end);
    }
}

/// Whether outages fill half of that time.
fn is_mostly_down(measure: &ServiceMeasure, from: SimTime, to: SimTime) -> bool {
    let within = |one: &Outage| one.to.clamp(from, to).since(one.from.clamp(from, to));
    let down = measure.outages.iter().fold(SimDuration::ZERO, |sum, one| sum + within(one));
    to.since(from) <= down.times(2)
}
