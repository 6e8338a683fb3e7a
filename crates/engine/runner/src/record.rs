//! The result of a run (`hadr.run/1`) as plain data, with names instead of IDs. `hadr run` prints
//! it and campaigns aggregate it.

use std::collections::BTreeSet;

use hadr_core::engine::id::EventId;
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::history::EventName;
use hadr_faults::Kind;
pub use hadr_measure::evidence::DestroyedData;
use hadr_measure::evidence::{Evidence, NamedEvent, TracedPhase};
pub use hadr_measure::phase::Phase;
pub use hadr_measure::{Loss, Occurrence, Outage, Rto, ServiceMeasure, SplitBrain};
use hadr_oracle::sometimes::Reached;
pub use hadr_oracle::{Gap, Verdict, Violation};
use hadr_scenario::model::{ProcessSpec, Topology};

pub use super::event_times::NTH_MAX;
use crate::service_facts::ServiceFacts;

/// A finished run.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Record {
    /// The scenario's name.
    pub scenario: String,
    /// The seed of all randomness in the run.
    pub seed: u64,
    /// The run's forks as `EVENTS:BRANCH`, oldest first.
    pub lineage: Vec<String>,
    /// Digest of all engine events. Comparable only within one hadr version.
    pub digest: u64,
    /// Digest of the system-neutral history. This is the digest to cite.
    pub history_digest: u64,
    /// Events dispatched.
    pub events: u64,
    /// Simulated end time, excluding the audit.
    pub ended_at: SimTime,
    /// The faults of the plan, in its order.
    pub faults: Vec<FaultRecord>,
    /// The services, in order of their names.
    pub services: Vec<ServiceRecord>,
    /// The resources, in order of their names.
    pub split_brain: Vec<ResourceRecord>,
    /// In order of time.
    pub failovers: Vec<FailoverRecord>,
    /// The active processes when the first fault was injected.
    pub active_at_onset: Vec<String>,
    /// The active processes at the end of the run, before the audit.
    pub active_at_end: Vec<String>,
    /// Daemons that exited on their own, in time order.
    pub exits: Vec<ExitRecord>,
    /// The first [`NTH_MAX`] occurrences of each named event after the first fault, in time order.
    pub moments: Vec<EventRecord>,
    /// Properties and objectives that do not hold.
    pub violations: Vec<Violation>,
    /// Reasons why the result is inconclusive.
    pub gaps: Vec<Gap>,
    /// The command that repeats the run.
    pub reproduce: String,
    /// The human-readable timeline.
    pub timeline: Vec<TimelineLine>,
    /// The events that led to the first violation, without routine traffic. Empty unless the run
    /// was traced.
    pub led_to: Vec<TimelineLine>,
    /// Message counts by kind and process pair, most frequent first. Empty unless requested.
    pub census: Vec<MessageCountRow>,
    /// The coverage goals reached. They are not serialised.
    #[serde(skip)]
    pub reached: Reached,
    /// The service levels, and what the run left untested.
    pub evidence: Evidence,
}

impl Record {
    /// Describes runs for which [`Self::faults_were_ineffective`] is true.
    pub const INEFFECTIVE_FAULTS: &str =
        "faults were skipped or mistimed, or operator commands failed";

    /// Whether the run did not test its planned failure, because the faults were skipped, came
    /// before the service was up, or came too late to show an effect.
    ///
    /// Commands and supervisors may be mere setup, so they count only if there are no other faults.
    pub fn faults_were_ineffective(&self) -> bool {
        if self.evidence.faults_misfired {
            return true;
        }
        let failures: Vec<_> = self.faults.iter().filter(|fault| fault.is_failure()).collect();
        let planned = if failures.is_empty() { self.faults.iter().collect() } else { failures };
        !planned.is_empty() && planned.iter().all(|fault| fault.at.is_none())
    }

    /// Whether the [faults were ineffective](Self::faults_were_ineffective) and no impact was
    /// measured.
    pub fn is_blank(&self) -> bool {
        self.faults_were_ineffective() && self.had_no_impact()
    }

    pub(super) fn had_no_impact(&self) -> bool {
        let is_unaffected = |ServiceRecord { measure, .. }: &ServiceRecord| {
            measure.unavailable.is_zero()
                && measure.rto == Rto::Lasted(SimDuration::ZERO)
                && measure.loss.is_none_or(|loss| loss.lost_ops == 0)
        };
        self.services.iter().all(is_unaffected)
            && self.destroyed_data().is_empty()
            && self.split_brain.iter().all(|resource| resource.found.grade() == 0)
    }

    /// Returns the time of the first fault, excluding setup. Requires the timeline.
    pub fn first_fault_at(&self) -> Option<SimTime> {
        let first = self.timeline.iter().find(|line| line.weight == Weight::Fault);
        first.map(|line| line.at)
    }

    /// When the disaster began, from which durations are measured. Setup commands come earlier, so
    /// commands count only if there is no failure, and then the last one does.
    ///
    /// Unlike [`Self::first_fault_at`], which tells a reader where the timeline becomes eventful,
    /// this skips a command that precedes the failure, and works on runs without a timeline.
    pub fn disaster_start(&self) -> Option<SimTime> {
        let times = |is_wanted: fn(&FaultRecord) -> bool| {
            self.faults.iter().filter(move |fault| is_wanted(fault)).filter_map(|fault| fault.at)
        };
        times(FaultRecord::is_failure).min().or_else(|| times(FaultRecord::is_command).max())
    }
}

/// The outcome of a planned fault.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct FaultRecord {
    /// Injection time, or `None` if the fault was skipped.
    pub at: Option<SimTime>,
    /// For example `power-loss`.
    pub kind: String,
    /// The affected processes or hosts, or the intended target if skipped.
    pub target: String,
    /// When the fault healed, if it did.
    pub until: Option<SimTime>,
}

impl FaultRecord {
    /// `None` if the fault was skipped or has not healed.
    pub fn length(&self) -> Option<SimDuration> {
        let (start, end) = (self.at?, self.until?);
        Some(end.since_start().saturating_sub(start.since_start()))
    }

    /// The processes that it hit, directly or through their host. A fault whose target is a whole
    /// rack or site names none.
    pub fn processes_hit<'a>(
        &'a self,
        topology: &'a Topology,
    ) -> impl Iterator<Item = &'a ProcessSpec> {
        let names = BTreeSet::from_iter(self.target.split([' ', ',']));
        topology.processes.iter().filter(move |process| {
            let host = &topology.hosts[process.host];
            names.contains(process.name.as_str()) || names.contains(host.name.as_str())
        })
    }

    /// Whether it breaks or overloads something. Operator commands and supervisors may be mere
    /// setup.
    pub(crate) fn is_failure(&self) -> bool {
        !self.is_command() && self.kind != Kind::Supervise.id()
    }

    pub(crate) fn is_command(&self) -> bool {
        self.kind == "admin"
    }
}

/// The results of one service.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct ServiceRecord {
    /// For example `hdfs-meta-write`.
    pub name: String,
    /// The measurements as seen by clients.
    pub measure: ServiceMeasure,
    /// The breakdown of the RTO along the critical path. Empty if there was no outage, it did not
    /// end, or it was [too long to trace](Self::lacks_phases).
    pub phases: Vec<Phase>,
    /// Whether this run did not read back the service's writes, although other runs do.
    pub lacks_audit: bool,
    /// What its system states about it. See [`Record::restore_facts`].
    #[serde(skip)]
    pub facts: ServiceFacts,
}

impl ServiceRecord {
    /// Whether the worst outage ended, but its critical path was not recorded.
    pub fn lacks_phases(&self) -> bool {
        let ServiceMeasure { worst, outages, rto, .. } = &self.measure;
        let worst = worst.and_then(|worst| outages.get(worst));
        let has_ended = worst.is_some_and(|worst| worst.ended_by.is_some()) && !rto.censored();
        has_ended && !rto.span().is_zero() && self.phases.is_empty()
    }
}

/// The split-brain results of an exclusive resource.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct ResourceRecord {
    /// For example `hdfs:ns1`.
    pub resource: String,
    /// The services that a split brain can affect.
    pub services: Vec<String>,
    /// The split-brain measurements.
    pub found: SplitBrain,
}

/// A change of active node or leader.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct FailoverRecord {
    pub resource: String,
    /// The previous holder of the role.
    pub from: String,
    /// The new holder.
    pub to: String,
    pub at: SimTime,
}

/// A daemon that exited on its own.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct ExitRecord {
    pub process: String,
    pub at: SimTime,
    /// The reason, as upstream would report it.
    pub reason: String,
}

/// An occurrence of a named event, for comparing runs.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct EventRecord {
    /// For example `zkfc/fenced`.
    pub name: String,
    pub at: SimTime,
}

/// A line of the human-readable timeline.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct TimelineLine {
    pub at: SimTime,
    /// The event ID, for `--trace` and evidence.
    pub event: EventId,
    /// The acting or affected process, host or service.
    pub who: String,
    /// The message.
    pub what: String,
    /// Importance, which determines how the line is displayed.
    pub weight: Weight,
}

/// The importance of a timeline line.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize, serde::Deserialize,
)]
pub enum Weight {
    /// A minor detail.
    Detail,
    /// A major protocol step.
    Step,
    /// A fault was injected or healed.
    Fault,
    /// An outage, a recovery or a violation.
    Alarm,
}

/// The message count for one kind and process pair.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct MessageCountRow {
    /// For example `QJournal.journal`.
    pub kind: String,
    pub from: String,
    pub to: String,
    pub count: u64,
    /// Total size of the messages.
    pub bytes: u64,
}

impl Record {
    pub fn verdict(&self) -> Verdict {
        Verdict::of(self.violations.clone(), self.gaps.clone())
    }

    /// The faults that break or overload something, as opposed to commands and supervisors.
    pub fn failures(&self) -> impl Iterator<Item = &FaultRecord> + Clone {
        self.faults.iter().filter(|fault| fault.is_failure())
    }

    /// The operator commands among the faults.
    pub fn commands(&self) -> impl Iterator<Item = &FaultRecord> + Clone {
        self.faults.iter().filter(|fault| fault.is_command())
    }

    /// What the service waited for in one of the record's phases.
    pub fn phase_kind(&self, phase: &Phase) -> TracedPhase {
        self.evidence.phase_kinds.get(&phase.name).copied().unwrap_or(TracedPhase::Protocol)
    }

    /// The occurrences of a model's event, in time order. Empty unless the run has a full timeline.
    pub fn events_named(&self, name: EventName) -> impl Iterator<Item = &NamedEvent> {
        let events = self.evidence.named_events.0.iter();
        events.filter(move |event| EventName::named(&event.name) == name)
    }

    /// Drops the coverage goals, which are not stored.
    pub(crate) fn without_coverage(self) -> Record {
        Record { reached: Reached::default(), ..self }
    }

    /// Drops the timelines and message counts, which campaigns do not keep.
    pub fn without_timeline(mut self) -> Record {
        self.evidence.named_events.0 = Vec::new();
        self.evidence.request_errors.0 = Vec::new();
        let (timeline, led_to, census) = (Vec::new(), Vec::new(), Vec::new());
        Record { timeline, led_to, census, ..self }
    }
}
