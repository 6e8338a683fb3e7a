//! Checks what a site failover or failback promises, in scenarios that set `runbook.fuzz`.
//!
//! A failover may lose the writes that were not yet replicated, and a failback may lose none. After
//! either, the site that the applications have left must accept no more of their writes.

mod recovery_points;
pub(crate) mod steps;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::engine::time::SimTime;
use hadr_core::history::{HistoryEvent, OpId, Outcome, Position, ResourceName, Role, ServiceName};

pub use self::recovery_points::Replication;
use self::recovery_points::{Commit, RecoveryPoints, Write};
use self::steps::{Action, RUNBOOK_ENDED, RunbookStep, StepLog, StepSpan};
use crate::{Evidence, Gap, Names, Property};

pub const DIVERGENCE: Property = Property {
    name: "site/no-divergence",
    meaning: "a site acknowledges no write that was sent after the applications left it",
    source: "split brain between sites; docs/reference/runbooks.md",
};

/// A write that has been invoked.
#[derive(Clone, Copy, Debug)]
struct Request {
    invoked: SimTime,
    /// Set by the acknowledgement.
    write: Option<Write>,
}

/// The site that served a client's latest write.
#[derive(Clone, Copy, Debug)]
struct Served {
    event: EventId,
    resource: ResourceName,
    site: ProcessId,
}

/// What explains an acknowledged write that the audit did not find.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Loss {
    WithinRpo,
    BeyondRpo,
    /// A failback began after the write was sent, or had not yet redirected the applications.
    InFailback,
    /// As `InFailback`, but a failover followed, and either could have lost the write.
    InFailbackOrFailover,
}

#[derive(Clone, Debug)]
pub(crate) struct RunbookChecker {
    /// By `ServiceName`.
    replication: Arc<[Replication]>,
    steps: StepLog,
    recovery_points: RecoveryPoints,
    requests: OrdMap<OpId, Request>,
    served: Option<Served>,
    /// The site to which each group of applications is routed.
    routes: OrdMap<ResourceName, ProcessId>,
    /// When, and in which event, the applications left each other site.
    left: OrdMap<(ResourceName, ProcessId), (SimTime, EventId)>,
    /// Whether the next promotion belongs to a failover. A lease can delay it beyond its step.
    expects_promotion: bool,
    /// Whether a failover's `redirect` has begun and not ended. If its controller crashes, the
    /// applications may already write to the destination, where a copy then skips their paths.
    is_redirecting: bool,
}

impl RunbookChecker {
    pub(crate) fn new(replication: Arc<[Replication]>) -> RunbookChecker {
        RunbookChecker {
            replication,
            steps: StepLog::default(),
            recovery_points: RecoveryPoints::default(),
            requests: OrdMap::new(),
            served: None,
            routes: OrdMap::new(),
            left: OrdMap::new(),
            expects_promotion: false,
            is_redirecting: false,
        }
    }

    /// Returns the evidence if the event violates [`DIVERGENCE`].
    #[inline(never)]
    pub(crate) fn observe(
        &mut self,
        entry: &Stamped,
        event: &HistoryEvent,
        names: &Names,
    ) -> Option<Evidence> {
        self.steps.observe(entry.at, entry.by, event);
        if let HistoryEvent::Invoked { op, write: true, .. } = *event {
            self.requests.insert(op, Request { invoked: entry.at, write: None });
        } else if let HistoryEvent::Reached { resource, holder, write: true } = *event {
            self.served = Some(Served { event: entry.event, resource, site: holder });
        } else if let HistoryEvent::Ended { service, op, outcome: Outcome::Served } = *event {
            return self.on_acknowledged(entry, (service, op), names);
        } else if let HistoryEvent::Led { resource, to } = *event {
            self.on_routed(entry, resource, to, names);
        } else if let HistoryEvent::RoleWrote { resource, position, .. } = *event {
            let commit = Commit { primary: entry.by, position, at: entry.at };
            self.recovery_points.on_commit(resource, commit);
        } else if let HistoryEvent::CopyPromoted { resource, position } = *event {
            self.on_promoted(resource, position, entry.at);
        } else if let HistoryEvent::RoleClaimed { resource, role: Role::Active, .. } = *event
            && self.recovery_points.has_other_primary(resource, entry.by)
        {
            // The server reported no position, so it was not replicating that primary at all.
            self.on_promoted(resource, Position(0), entry.at);
        } else if let Some(step) = RunbookStep::begun_by(event) {
            self.is_redirecting = step.action == Action::Redirect && !step.is_failback;
            if step.action == Action::Promote {
                self.expects_promotion = !step.is_failback;
            }
        } else if let HistoryEvent::Noted { name: RUNBOOK_ENDED, .. } = *event {
            self.is_redirecting = false;
        } else if let HistoryEvent::Noted { name, fields: [_, age_ns, ..] } = *event
            && !self.is_redirecting
            && self.replication.contains(&Replication::Copies(name))
        {
            let snapshot = SimTime::from_nanos(entry.at.as_nanos().saturating_sub(age_ns));
            self.recovery_points.on_copied(name, entry.by, snapshot);
        }
        None
    }

    fn on_acknowledged(
        &mut self,
        entry: &Stamped,
        (service, op): (ServiceName, OpId),
        names: &Names,
    ) -> Option<Evidence> {
        let request = self.requests.get_mut(&op)?;
        let served = self.served.filter(|served| served.event == entry.event);
        let (invoked, site) = (request.invoked, served.map(|served| served.site));
        request.write = Some(Write { invoked, acknowledged: entry.at, site });

        // A write that was sent before the switch may have been accepted before it too.
        let Served { resource, site, .. } = served?;
        let (_, switch) = self.left.get(&(resource, site)).filter(|(at, _)| *at < invoked)?;
        let claim = format!(
            "the site of {} accepted a write of {} after the applications had left it",
            names.process(site),
            names.service(service)
        );
        Some(Evidence { claim, events: vec![*switch, entry.event] })
    }

    fn on_promoted(&mut self, database: ResourceName, last: Position, at: SimTime) {
        self.recovery_points.on_promoted((database, last), self.expects_promotion, at);
        // The promotion of an aborted failback can complete before the failover has sent its own.
        let mut steps = self.steps.in_progress();
        self.expects_promotion &= steps.any(|span| span.step.action == Action::Promote);
    }

    fn on_routed(&mut self, entry: &Stamped, group: ResourceName, to: ProcessId, names: &Names) {
        if let Some(from) = self.routes.insert(group, to) {
            self.left.insert((group, from), (entry.at, entry.event));
        }
        self.left.remove(&(group, to));

        if self.steps.in_progress().any(|it| it.controller == entry.by && !it.step.is_failback) {
            let group_of = |process: ProcessId| names.groups.get(process.index());
            let is_at_destination = |job| group_of(job) == group_of(to);
            self.recovery_points.on_redirected(to, &self.replication, is_at_destination, entry.at);
        }
    }

    pub(crate) fn classify_loss(&self, service: ServiceName, op: OpId) -> Loss {
        let write = self.requests.get(&op).and_then(|request| request.write);
        let Some((write, replication)) = write.zip(self.replication.get(service.0 as usize)) else {
            return Loss::BeyondRpo;
        };
        if self.recovery_points.is_within_rpo(write, *replication) {
            return Loss::WithinRpo;
        }
        let can_lose = |span: &&StepSpan| {
            span.step.action != Action::RestartClients
                && span.ended.is_none_or(|ended| write.invoked <= ended)
        };
        let steps = self.steps.spans().iter().filter(can_lose).map(|span| span.step);
        let mut from_failback = steps.skip_while(|step| !step.is_failback).peekable();
        if from_failback.peek().is_none() {
            Loss::BeyondRpo
        } else if from_failback.any(|step| {
            !step.is_failback && matches!(step.action, Action::Promote | Action::Redirect)
        }) {
            Loss::InFailbackOrFailover
        } else {
            Loss::InFailback
        }
    }

    /// Whether an ID may be issued at both times, because a failover lost its first commit.
    pub(crate) fn may_reissue(&self, first: SimTime, second: SimTime) -> bool {
        self.recovery_points.loses_commits_between(first, second)
    }

    /// Services are healthy during most of a failback, so they do not show that it is complete.
    pub(crate) fn is_in_progress(&self) -> bool {
        self.steps.in_progress().next().is_some()
    }

    pub(crate) fn unfinished(&self) -> Option<Gap> {
        let RunbookStep { number, action, .. } = self.steps.in_progress().next()?.step;
        let step = format!("runbook step {number} ({})", action.name());
        Some(Gap::Unseen { what: format!("the run ended during {step}; increase run.horizon") })
    }
}
