//! Coverage features of a run, which guide the fuzzer.
//!
//! A feature is a small observation without process names, exact numbers or times: a follower's
//! transition between two steps, an election won during dual active, or a lagging replica storing
//! an entry for an old writer. Compare AFL's edges and the abstract states of Remix and Legolas.

use std::sync::Arc;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::core::{Lifecycle, LifecycleEvent};
use hadr_core::engine::digest::{Digest, name_hash};
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::Tracepoint;
use hadr_core::engine::time::SimTime;
use hadr_core::history::{HistoryEvent, Position, ResourceName, Role, Term};
use hadr_core::model::{Registry, TracepointSpec};
use hadr_faults::Trigger;
use hadr_oracle::StepLog;

/// Size of the feature bitmap.
const FEATURES: usize = 1 << 16;

/// Only this many hits of each tracepoint are kept as injection points.
const RECORDED_HITS_MAX: u32 = 8;

/// Base codes for steps that are not tracepoints.
const NAMED_EVENT: u64 = 1 << 32;
const CLAIMED: u64 = 16;
const LOST: u64 = 32;
const BELIEVED: u64 = 64;

/// The recovery phase in which a fault was injected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct FaultPhase {
    /// The fault kind.
    pub kind: &'static str,
    /// The last completed recovery phase. `None` for the first fault, or if no phase has completed.
    pub after: Option<&'static str>,
    /// Whether this was the first fault.
    pub first: bool,
}

/// An injected fault and the protocol step that preceded it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct InjectedFault {
    pub at: SimTime,
    /// The latest step, ignoring frequently repeated ones.
    pub step: Option<Step>,
}

/// A tracepoint hit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Step {
    /// The tracepoint's name.
    pub mark: &'static str,
    pub at: SimTime,
    /// The occurrence number since scenario time zero.
    pub nth: u32,
    /// The process that hit it.
    pub by: ProcessId,
    /// Risk factors at that time.
    pub strain: RiskFactors,
}

/// Conditions that make a step riskier than usual.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RiskFactors {
    /// The process is a replica that lacks acknowledged entries.
    lags: bool,
    /// Some process is down.
    any_down: bool,
}

/// The first occurrence of a feature in a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FeatureHit {
    pub feature: u16,
    pub at: SimTime,
    /// The process that produced it.
    pub by: ProcessId,
}

/// The coverage of a run so far.
#[derive(Clone, Debug)]
pub struct Coverage {
    /// Hash of each process's role name.
    roles: Arc<[u64]>,
    tracepoints: Arc<OrdMap<Tracepoint, TracepointSpec>>,
    /// The last step of each process.
    last: Vec<u64>,
    /// Each process's last step before it last died, which determines the disk state it recovers
    /// from.
    last_before_crash: Vec<u64>,
    /// How many hold each role.
    holders: [u8; Role::ALL.len()],
    logs: OrdMap<ResourceName, Log>,
    /// By process: the last entry that it stored.
    stored: Vec<Option<(ResourceName, Position)>>,
    dead: OrdSet<ProcessId>,
    seen: Box<[u64]>,
    first: Vec<FeatureHit>,
    after: Option<&'static str>,
    /// The resource that lost its leader and has not begun a new term.
    leaderless: Option<ResourceName>,
    hits: Vec<FaultPhase>,
    /// By violated property.
    pub(crate) mechanisms: Vec<(&'static str, crate::server_state::mechanisms::Mechanism)>,
    /// The hit count of each tracepoint, and the phase that it ends.
    hit_counts: OrdMap<Tracepoint, (u32, Option<&'static str>)>,
    /// Steps taken, other than tracepoints.
    taken: OrdSet<u64>,
    /// The first hits of each tracepoint.
    steps: Vec<Step>,
    injected_faults: Vec<InjectedFault>,
    /// The first hit of each tracepoint since a process was last killed.
    after_crash: OrdMap<Tracepoint, Step>,
    /// Why each process last exited.
    exits: OrdMap<ProcessId, &'static str>,
    pub(crate) runbook_steps: StepLog,
}

#[derive(Clone, Copy, Debug, Default)]
struct Log {
    newest: Term,
    acknowledged: Position,
}

impl Coverage {
    /// The steps of site failovers and failbacks, in the order in which they began.
    pub fn runbook_steps(&self) -> &[hadr_oracle::StepSpan] {
        self.runbook_steps.spans()
    }

    /// `roles` holds the role name of each process.
    pub(super) fn new(roles: &[String], registry: &Registry) -> Coverage {
        let roles: Vec<u64> = roles.iter().map(|role| name_hash(role)).collect();
        Coverage {
            last: vec![0; roles.len()],
            last_before_crash: vec![0; roles.len()],
            stored: vec![None; roles.len()],
            dead: OrdSet::new(),
            roles: roles.into(),
            tracepoints: Arc::new(
                registry.tracepoints().map(|spec| (spec.tracepoint(), *spec)).collect(),
            ),
            holders: [0; Role::ALL.len()],
            logs: OrdMap::new(),
            seen: vec![0; FEATURES / 64].into(),
            first: Vec::new(),
            after: None,
            leaderless: None,
            hits: Vec::new(),
            mechanisms: Vec::new(),
            hit_counts: OrdMap::new(),
            taken: OrdSet::new(),
            steps: Vec::new(),
            injected_faults: Vec::new(),
            after_crash: OrdMap::new(),
            exits: OrdMap::new(),
            runbook_steps: StepLog::default(),
        }
    }

    /// Returns the first occurrence of each feature, in time order.
    pub fn features(&self) -> &[FeatureHit] {
        &self.first
    }

    /// Returns the recovery phase in which each fault was injected.
    pub fn hits(&self) -> &[FaultPhase] {
        &self.hits
    }

    /// Returns the first hits of each tracepoint, in time order.
    pub fn steps(&self) -> &[Step] {
        &self.steps
    }

    /// Returns the first hit of each tracepoint since a process was last killed.
    pub fn steps_after_last_crash(&self) -> impl Iterator<Item = &Step> {
        self.after_crash.values()
    }

    /// Returns why a process last exited on its own.
    pub fn exit_reason(&self, process: ProcessId) -> Option<&'static str> {
        self.exits.get(&process).copied()
    }

    pub(super) fn record_exits(&mut self, transitions: &[LifecycleEvent]) {
        for transition in transitions {
            if let Lifecycle::Exited(reason) = transition.life {
                self.exits.insert(transition.process, reason);
            }
        }
    }

    /// Returns the injected faults, in time order.
    pub fn injected_faults(&self) -> &[InjectedFault] {
        &self.injected_faults
    }

    #[expect(clippy::cast_possible_truncation, reason = "truncating a hash is intended")]
    fn feature(&mut self, (at, by): (SimTime, ProcessId), words: [u64; 4]) {
        let feature = Digest::default().with_words(words).0 as u16;
        let (word, bit) = (usize::from(feature) / 64, feature % 64);
        if self.seen[word] >> bit & 1 == 0 {
            self.seen[word] |= 1 << bit;
            self.first.push(FeatureHit { feature, at, by });
        }
    }

    /// Whether any process took the step that `trigger` waits for.
    pub fn has_step(&self, trigger: &Trigger) -> bool {
        let step = match trigger {
            Trigger::Tracepoint { mark, .. } | Trigger::Step { mark, .. } => {
                return self.hit_counts.contains_key(&Tracepoint::named(mark));
            }
            Trigger::RoleClaimed { role, .. } => CLAIMED + *role as u64,
            Trigger::RoleLost { role, .. } => LOST + *role as u64,
            Trigger::Noted { note, .. } => NAMED_EVENT | u64::from(note.0),
            Trigger::Clock | Trigger::OthersOver => return true,
        };
        self.taken.contains(&step)
    }

    fn step(&mut self, at: SimTime, by: ProcessId, step: u64) {
        self.taken.insert(step);
        self.record_transition(at, by, step);
    }

    fn record_transition(&mut self, at: SimTime, by: ProcessId, step: u64) {
        let role = self.roles[by.index()];
        let before = std::mem::replace(&mut self.last[by.index()], step);
        self.feature((at, by), [role, before, step, 0]);
        let holders = self.holders.iter().fold(0, |all, one| all << 2 | u64::from(*one).min(3));
        self.feature((at, by), [role, step, holders, 1]);
        self.feature((at, by), [role, self.last_before_crash[by.index()], step, 4]);
    }

    pub(super) fn on_tracepoint(&mut self, at: SimTime, by: ProcessId, tracepoint: Tracepoint) {
        let first = || (0, self.tracepoints.get(&tracepoint).and_then(|spec| spec.ends_phase));
        let (hit_counts, ends_phase) = self.hit_counts.entry(tracepoint).or_insert_with(first);
        *hit_counts += 1;
        let nth = *hit_counts;
        self.after = ends_phase.or(self.after);
        if (nth <= RECORDED_HITS_MAX || !self.after_crash.contains_key(&tracepoint))
            && let Some(spec) = self.tracepoints.get(&tracepoint)
        {
            let step = Step { mark: spec.name, at, nth, by, strain: self.risk_factors(by) };
            self.steps.extend((nth <= RECORDED_HITS_MAX).then_some(step));
            self.after_crash.entry(tracepoint).or_insert(step);
        }
        self.record_transition(at, by, tracepoint.0);
    }

    fn risk_factors(&self, by: ProcessId) -> RiskFactors {
        let is_behind = |(resource, position): (ResourceName, Position)| {
            self.logs.get(&resource).is_some_and(|log| position < log.acknowledged)
        };
        let lags = self.stored[by.index()].is_some_and(is_behind);
        RiskFactors { lags, any_down: !self.dead.is_empty() }
    }

    /// Records a fault injection. Background faults are not assigned a phase.
    pub(super) fn on_fault(
        &mut self,
        at: SimTime,
        (kind, is_background): (&'static str, bool),
        victims: &[ProcessId],
    ) {
        self.injected_faults.push(InjectedFault { at, step: self.steps.last().copied() });
        if !is_background {
            let first = self.hits.is_empty();
            self.after = self.after.filter(|_| !first);
            self.hits.push(FaultPhase { kind, after: self.after, first });
        }
        for process in victims {
            let (role, last) = (self.roles[process.index()], self.last[process.index()]);
            self.feature((at, *process), [role, last, name_hash(kind), 0]);
        }
    }

    /// Tracks the phases of a leader election, which have no tracepoints.
    fn follow_election(&mut self, event: &HistoryEvent) {
        if let HistoryEvent::RoleLost { resource, role: Role::Leader, .. } = *event {
            (self.leaderless, self.after) = (Some(resource), Some("leadership"));
        } else if let Some(leaderless) = self.leaderless {
            if matches!(*event, HistoryEvent::Promised { resource, .. } if resource == leaderless) {
                self.after = Some("election");
            } else if matches!(*event,
                HistoryEvent::TermBegun { resource, .. } if resource == leaderless)
            {
                (self.leaderless, self.after) = (None, Some("sync"));
            }
        }
    }

    pub(super) fn observe(&mut self, at: SimTime, by: ProcessId, event: &HistoryEvent) {
        self.follow_election(event);
        self.runbook_steps.observe(at, by, event);
        match *event {
            HistoryEvent::RoleClaimed { role, .. } => {
                let held = &mut self.holders[role as usize];
                *held = held.saturating_add(1);
                self.step(at, by, CLAIMED + role as u64);
            }
            HistoryEvent::RoleLost { role, .. } => {
                let held = &mut self.holders[role as usize];
                *held = held.saturating_sub(1);
                self.step(at, by, LOST + role as u64);
            }
            HistoryEvent::TermBegun { resource, term } => {
                let log = self.logs.entry(resource).or_default();
                let is_newer = log.newest < term;
                log.newest = log.newest.max(term);
                self.step(at, by, 48 + u64::from(is_newer));
            }
            // These events are measurements, not steps of a protocol.
            HistoryEvent::Noted { name: crate::service_level::BYPASSED_REPLICA, .. } => {}
            HistoryEvent::Noted { name, .. } if crate::overwrites::is_overwrite_event(name) => {}
            HistoryEvent::Noted { name, .. } if hadr_status::delivery::is_of_copy(name) => {}
            HistoryEvent::Noted { name, .. } => self.step(at, by, NAMED_EVENT | u64::from(name.0)),
            HistoryEvent::Truncated { .. } => self.step(at, by, 50),
            HistoryEvent::CopyPromoted { .. } => self.step(at, by, 51),
            HistoryEvent::Promised { .. } => self.step(at, by, 52),
            HistoryEvent::Restored { .. } => self.step(at, by, 53),
            HistoryEvent::Started { .. } => {
                self.dead.remove(&by);
                self.step(at, by, 54);
            }
            HistoryEvent::Died { by_itself } => {
                self.dead.insert(by);
                if !by_itself {
                    self.after_crash.clear();
                }
                self.last_before_crash[by.index()] = self.last[by.index()];
                self.step(at, by, 55 + u64::from(by_itself));
            }
            HistoryEvent::Believed { role, .. } => {
                self.step(at, by, BELIEVED + role.map_or(0, |role| role as u64 + 1));
            }
            HistoryEvent::Acknowledged { resource, term, position, .. } => {
                self.entry(at, (by, 1), resource, (term, position));
                let log = self.logs.entry(resource).or_default();
                log.acknowledged = log.acknowledged.max(position);
            }
            HistoryEvent::Durable { resource, term, position, .. } => {
                self.stored[by.index()] = Some((resource, position));
                self.entry(at, (by, 2), resource, (term, position));
            }
            HistoryEvent::Applied { resource, term, position, .. } => {
                self.entry(at, (by, 3), resource, (term, position));
            }
            HistoryEvent::Ended { outcome, .. } => {
                self.feature((at, by), [self.roles[by.index()], outcome as u64, 0, 2]);
            }
            HistoryEvent::RoleServed { .. }
            | HistoryEvent::RoleWrote { .. }
            | HistoryEvent::Led { .. }
            | HistoryEvent::Reached { .. }
            | HistoryEvent::Collided { .. }
            | HistoryEvent::Threaded { .. }
            | HistoryEvent::Touched { .. }
            | HistoryEvent::Answered { .. }
            | HistoryEvent::Confirmed { .. }
            | HistoryEvent::Executed { .. }
            | HistoryEvent::Recounted { .. }
            | HistoryEvent::Issued { .. }
            | HistoryEvent::State { .. }
            | HistoryEvent::Found { .. }
            | HistoryEvent::Repaired { .. }
            | HistoryEvent::Owned { .. }
            | HistoryEvent::Listening { .. }
            | HistoryEvent::GaveUp { .. }
            | HistoryEvent::Healed
            | HistoryEvent::Invoked { .. }
            | HistoryEvent::Audited { .. }
            | HistoryEvent::Formatted { .. }
            | HistoryEvent::CopyShipped { .. } => {}
        }
    }

    /// Records a feature for a log entry that was acknowledged, stored or applied: whether its term
    /// is stale, and its distance from the last acknowledged entry.
    fn entry(
        &mut self,
        at: SimTime,
        (by, action): (ProcessId, u64),
        resource: ResourceName,
        (term, position): (Term, Position),
    ) {
        let log = self.logs.entry(resource).or_default();
        let older = u64::from(term < log.newest);
        let (ahead, behind) = (position > log.acknowledged, position < log.acknowledged);
        let magnitude = position.0.abs_diff(log.acknowledged.0).checked_ilog2().unwrap_or(0) / 2;
        let distance = u64::from(ahead) | u64::from(behind) << 1 | u64::from(magnitude) << 2;
        self.feature((at, by), [self.roles[by.index()], action << 8 | older, distance, 3]);
    }
}
