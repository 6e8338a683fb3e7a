//! Works out which writes had not been replicated when a failover abandoned their site.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::SimTime;
use hadr_core::history::{EventName, Position, ResourceName};

/// How the writes of a service reach another site.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Replication {
    /// A job at the destination records this event after each complete pass. Its second field is
    /// the age of the copied snapshot in nanoseconds.
    Copies(EventName),
    /// A database replica reports its log position when it is promoted.
    Log,
    /// No event shows the progress, so any write before a failover may be unreplicated.
    Untracked,
}

/// A redirection or promotion by a failover runbook.
#[derive(Clone, Debug)]
struct Failover {
    at: SimTime,
    /// The site that received the applications. `None` for a promotion.
    destination: Option<ProcessId>,
    /// The destination had all writes that were acknowledged before these times.
    recovery_points: Vec<(Replication, SimTime)>,
}

/// An acknowledged write.
#[derive(Clone, Copy, Debug)]
pub(super) struct Write {
    pub(super) invoked: SimTime,
    pub(super) acknowledged: SimTime,
    /// The site that served it, if its client reports that.
    pub(super) site: Option<ProcessId>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Commit {
    pub(super) primary: ProcessId,
    pub(super) position: Position,
    pub(super) at: SimTime,
}

#[derive(Clone, Debug, Default)]
pub(super) struct RecoveryPoints {
    /// The time of the last snapshot that each job has copied in full.
    copied: OrdMap<(EventName, ProcessId), SimTime>,
    /// Each database's commits since its last promotion.
    commits: OrdMap<ResourceName, Vec<Commit>>,
    failovers: Vec<Failover>,
}

impl RecoveryPoints {
    pub(super) fn on_copied(&mut self, event: EventName, job: ProcessId, snapshot: SimTime) {
        self.copied.insert((event, job), snapshot);
    }

    pub(super) fn on_commit(&mut self, database: ResourceName, commit: Commit) {
        self.commits.entry(database).or_default().push(commit);
    }

    /// Whether a server other than `server` has committed since the database's last promotion.
    pub(super) fn has_other_primary(&self, database: ResourceName, server: ProcessId) -> bool {
        self.commits.get(&database).into_iter().flatten().any(|commit| commit.primary != server)
    }

    /// `last` is the replica's last position. Only a failover may leave commits behind.
    pub(super) fn on_promoted(
        &mut self,
        (database, last): (ResourceName, Position),
        is_failover: bool,
        at: SimTime,
    ) {
        let commits = self.commits.remove(&database).unwrap_or_default();
        let first_lost = commits.iter().find(|commit| last < commit.position);
        if is_failover && let Some(commit) = first_lost {
            let recovery_points = vec![(Replication::Log, commit.at)];
            self.failovers.push(Failover { at, destination: None, recovery_points });
        }
    }

    /// `is_at_destination` selects the jobs that copy into the destination.
    pub(super) fn on_redirected(
        &mut self,
        destination: ProcessId,
        services: &[Replication],
        is_at_destination: impl Fn(ProcessId) -> bool,
        at: SimTime,
    ) {
        let recovery_point = |replication: &Replication| match *replication {
            // Jobs with different sources cannot be distinguished, so the oldest copy counts.
            Replication::Copies(event) => {
                let jobs = self.copied.iter();
                let jobs =
                    jobs.filter(|((name, job), _)| *name == event && is_at_destination(*job));
                Some(jobs.map(|(_, snapshot)| *snapshot).min().unwrap_or(SimTime::START))
            }
            Replication::Untracked => Some(SimTime::START),
            Replication::Log => None,
        };
        let recovery_points = services.iter().filter_map(|it| Some((*it, recovery_point(it)?)));
        let recovery_points = recovery_points.collect();
        self.failovers.push(Failover { at, destination: Some(destination), recovery_points });
    }

    /// Whether a failover between these times lost the database commits of the earlier one.
    pub(super) fn loses_commits_between(&self, earlier: SimTime, later: SimTime) -> bool {
        self.failovers.iter().any(|failover| {
            let mut points = failover.recovery_points.iter();
            (earlier..=later).contains(&failover.at)
                && points.any(|(of, point)| *of == Replication::Log && *point <= earlier)
        })
    }

    /// Whether the write was sent before a failover, and acknowledged after its recovery point.
    pub(super) fn is_within_rpo(&self, write: Write, replication: Replication) -> bool {
        self.failovers.iter().any(|failover| {
            let mut points = failover.recovery_points.iter();
            write.invoked <= failover.at
                && (write.site.is_none() || write.site != failover.destination)
                && points.any(|(of, point)| *of == replication && *point <= write.acknowledged)
        })
    }
}
