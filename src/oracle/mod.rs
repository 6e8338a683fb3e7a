//! Oracle: one property per file, on history only.
//!
//! Here: checkers, the findings they share, and verdicts.
//! Never here: protocol or system types.
//! Modelled on: porcupine, openraft's invariants.

mod checkers;
pub mod copies;
mod formats;
mod invariants;
#[cfg(test)]
mod legal;
pub mod log;
mod members;
mod notation;
mod overdue;
pub mod process;
#[cfg(test)]
mod reports;
pub mod role;
pub mod service;
pub mod session;
pub mod sometimes;
pub mod state;
pub mod verdict;

use std::sync::Arc;

use crate::collections::OrdMap;
use crate::engine::id::{EventId, ProcessId};
use crate::engine::note::Stamped;
use crate::engine::time::SimTime;
use crate::history::{Fact, Position, ResourceName, ServiceName, Term};

use checkers::Checkers;
use formats::Formats;
pub(crate) use notation::Notation;
use overdue::{GRACE, Overdue};
pub use verdict::{Gap, Verdict, Violation};

/// A property that every run is judged by.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Property {
    /// Its registered name.
    pub name: &'static str,
    /// What must hold, in a sentence.
    pub meaning: &'static str,
    /// Where that is written.
    pub source: &'static str,
}

/// All of them, in order of name. Broken invariants of models are `model/<name>`.
pub const PROPERTIES: [Property; 28] = [
    log::applied_survives::PROPERTY,
    log::committed_survives::PROPERTY,
    log::complete::PROPERTY,
    log::confirmed_is_durable::PROPERTY,
    log::fenced_copy::PROPERTY,
    log::ids_unique::PROPERTY,
    log::matching::PROPERTY,
    log::monotone_terms::PROPERTY,
    log::one_writer::PROPERTY,
    log::promises::PROPERTY,
    process::patient::PROPERTY,
    process::rejoins::PROPERTY,
    process::restarts::PROPERTY,
    role::belief::PROPERTY,
    role::calm::PROPERTY,
    role::led_again::PROPERTY,
    role::one_effect::PROPERTY,
    role::outlives::PROPERTY,
    service::acked_writes::PROPERTY,
    service::linearizable::PROPERTY,
    service::once::PROPERTY,
    service::returns::PROPERTY,
    service::whole::PROPERTY,
    session::consistent_reads::PROPERTY,
    session::ephemerals::PROPERTY,
    session::monotone::PROPERTY,
    state::PROPERTY,
    copies::PROPERTY,
];

/// Those that can break only when all faults have healed.
pub const AFTER_HEALING: [Property; 5] = [
    process::rejoins::PROPERTY,
    process::restarts::PROPERTY,
    role::belief::PROPERTY,
    role::calm::PROPERTY,
    service::returns::PROPERTY,
];

/// What the dense names of a history mean, for people.
#[derive(Clone, Debug, Default)]
pub struct Names {
    /// By `ProcessId`.
    pub processes: Arc<[String]>,
    /// By `ProcessId`: a number that the processes of one group share.
    pub groups: Arc<[usize]>,
    /// By `ResourceName`.
    pub resources: Arc<[String]>,
    /// By `ServiceName`.
    pub services: Arc<[String]>,
}

impl Names {
    fn process(&self, id: ProcessId) -> &str {
        self.processes.get(id.index()).map_or("an unnamed process", String::as_str)
    }

    fn resource(&self, name: ResourceName) -> &str {
        self.resources.get(name.0 as usize).map_or("an unnamed resource", String::as_str)
    }

    fn service(&self, name: ServiceName) -> &str {
        self.services.get(name.0 as usize).map_or("an unnamed service", String::as_str)
    }
}

/// So many violations of one property are told; more say nothing new.
const TOLD_MAX: usize = 8;

/// What was found so far.
#[derive(Clone, Debug, Default)]
pub struct Findings {
    names: Names,
    /// By `ResourceName`.
    notations: Arc<[Notation]>,
    told: OrdMap<&'static str, usize>,
    violations: Vec<Violation>,
    gaps: Vec<Gap>,
}

impl Findings {
    /// One more violation, unless its property has had enough.
    fn violated(&mut self, at: SimTime, property: &'static str, evidence: Evidence) {
        let told = self.told.entry(property).or_insert(0);
        *told += 1;
        if *told <= TOLD_MAX {
            let Evidence { claim, events } = evidence;
            self.violations.push(Violation { property, at, claim, evidence: events });
        }
    }

    /// The entry contradicts what an earlier event said.
    fn against(&mut self, property: &Property, entry: &Stamped, earlier: EventId, claim: String) {
        let mut events = vec![earlier, entry.event];
        events.dedup();
        self.violated(entry.at, property.name, Evidence { claim, events });
    }

    /// Something did not come by when it was due.
    fn late(&mut self, property: &Property, due: SimTime, since: EventId, claim: String) {
        self.violated(due, property.name, Evidence { claim, events: vec![since] });
    }

    fn process(&self, id: ProcessId) -> &str {
        self.names.process(id)
    }

    fn resource(&self, name: ResourceName) -> &str {
        self.names.resource(name)
    }

    fn notation(&self, resource: ResourceName) -> Notation {
        self.notations.get(resource.0 as usize).copied().unwrap_or_default()
    }

    fn position(&self, resource: ResourceName, position: Position) -> String {
        self.notation(resource).position(position)
    }

    fn term(&self, resource: ResourceName, term: Term) -> String {
        self.notation(resource).term(term)
    }

    fn gave_up(&mut self, property: &'static str) {
        let gap = Gap::CheckerGaveUp { property };
        if !self.gaps.contains(&gap) {
            self.gaps.push(gap);
        }
    }
}

/// Why a property is held to be violated.
struct Evidence {
    claim: String,
    events: Vec<EventId>,
}

/// One property, fed online; a plain value, so that a run can be forked.
trait Checker {
    /// The kinds of facts that it looks at.
    const HEARS: &[u16];

    /// One more of them, in order of time.
    fn observe(&mut self, entry: &Stamped, fact: &Fact, findings: &mut Findings);

    /// Its property, while that awaits what may still come by itself: a run goes on for that.
    fn awaits(&self, now: SimTime) -> Option<&'static Property> {
        let _ = now;
        None
    }

    /// The run ended at `end`.
    fn finish(&mut self, end: SimTime, findings: &mut Findings) {
        let _ = (end, findings);
    }
}

/// Every property at once.
#[derive(Clone, Debug)]
pub struct Oracle {
    checkers: Box<Checkers>,
    formats: Formats,
    findings: Findings,
}

impl Oracle {
    /// A judge of one run.
    pub fn new(names: Names) -> Oracle {
        let findings = Findings { names, ..Findings::default() };
        Oracle { checkers: Box::default(), formats: Formats::default(), findings }
    }

    /// Sets how messages print the positions and terms of each resource, by `ResourceName`.
    pub(crate) fn with_notations(mut self, notations: Arc<[Notation]>) -> Oracle {
        self.findings.notations = notations;
        self
    }

    /// One more entry of the history, in order of time, and what it says.
    #[inline(always)]
    pub fn observe(&mut self, entry: &Stamped, fact: &Fact) {
        let counted = self.formats.counted_on(fact);
        let fact = counted.as_ref().unwrap_or(fact);
        self.checkers.observe(entry, fact, &mut self.findings);
    }

    /// Whether something is still to come right that may do so by itself.
    pub fn waits(&self, now: SimTime) -> bool {
        self.checkers.await_any(now)
    }

    /// A model says that one of its invariants does not hold; `name` is `model/<name>`.
    pub fn broken(&mut self, name: &'static str, entry: (SimTime, EventId, ProcessId)) {
        let (at, event, by) = entry;
        let claim = invariants::violation_message(name, self.findings.names.process(by));
        self.findings.violated(at, name, Evidence { claim, events: vec![event] });
    }

    /// Whether anything was found so far.
    pub fn violated(&self) -> bool {
        !self.findings.violations.is_empty()
    }

    /// Violations in order of time, and what was not looked at.
    pub fn finish(mut self, end: SimTime) -> (Vec<Violation>, Vec<Gap>) {
        self.checkers.finish(end, &mut self.findings);
        let Findings { mut violations, gaps, .. } = self.findings;
        violations.sort_by_key(|violation| (violation.at, violation.property));
        (violations, gaps)
    }
}

/// Runs one checker over hand-written facts, a second apart; the n-th is event n, from 1.
#[cfg(test)]
fn judge<C: Checker>(mut checker: C, facts: &[(ProcessId, Fact)]) -> (Vec<Violation>, Vec<Gap>) {
    let mut findings = Findings::default();
    let mut at = SimTime::START;
    for (event, (by, fact)) in (1..).zip(facts) {
        at = at + crate::engine::time::SimDuration::from_secs(1);
        let entry = Stamped { at, by: *by, event: EventId(event), note: (*fact).into() };
        if C::HEARS.contains(&entry.note.kind) {
            checker.observe(&entry, fact, &mut findings);
        }
    }
    checker.finish(at, &mut findings);
    (findings.violations, findings.gaps)
}
