//! YARN's timeline events, tracepoints and gates.

use hadr_core::engine::Gate;
use hadr_core::history::HistoryEvent;
use hadr_core::model::{EventSpec, TracepointSpec};

use crate::records::AppId;

/// Opens when a ResourceManager becomes active.
pub(crate) const SERVING: Gate = Gate::named("rm/serving");

const fn headline(name: &'static str, phrase: &'static str) -> EventSpec {
    EventSpec { name, phrase, headline: true }
}

const fn detail(name: &'static str, phrase: &'static str) -> EventSpec {
    EventSpec { name, phrase, headline: false }
}

pub(crate) const WON: EventSpec = headline("rm/won", "won the ResourceManager election");
pub(crate) const NEUTRAL: EventSpec =
    headline("rm/neutral", "lost its ZooKeeper connection or the election lock");
pub(crate) const RECOVERED: EventSpec =
    headline("rm/recovered", "loaded {0} applications from the state store ({1} unfinished)");
pub(crate) const ACTIVE: EventSpec = detail("rm/active", "started its active services");
pub(crate) const STANDBY: EventSpec = detail("rm/standby", "started the transition to standby");
pub(crate) const PROMOTION_FAILED: EventSpec = headline(
    "rm/promotion-failed",
    "could not become active: {0:state store error|invalid configuration|services not reset}",
);
pub(crate) const STORE_FAILED: EventSpec = headline(
    "rm/store-failed",
    "state store operation failed{0:|: fenced by another ResourceManager}",
);
pub(crate) const REJECTED: EventSpec = headline(
    "rm/application-rejected",
    "rejected application {0}_{1}: its state exceeds the znode size limit",
);
pub(crate) const NODE_LOST: EventSpec =
    headline("rm/node-lost", "marked {0p} as lost, with {1} containers");
pub(crate) const ATTEMPT_EXPIRED: EventSpec =
    headline("rm/attempt-expired", "expired attempt {2} of application {0}_{1}");
pub(crate) const NEW_ATTEMPT: EventSpec =
    headline("rm/new-attempt", "restarted application {0}_{1} as attempt {2}");
pub(crate) const RESYNCED: EventSpec =
    headline("nm/resynced", "registered again, with {0} running containers");
pub(crate) const NODE_UNHEALTHY: EventSpec =
    headline("nm/unhealthy", "reported itself unhealthy: its disk is short of space");
pub(crate) const NODE_HEALTHY: EventSpec =
    headline("nm/healthy", "reported itself healthy: its disk has space again");
pub(crate) const TOKEN_EXPIRED: EventSpec = headline(
    "nm/token-expired",
    "began to reject containers: by its clock, their tokens have expired",
);
pub(crate) const TOKEN_ACCEPTED: EventSpec =
    headline("nm/token-accepted", "accepted a container's token again");
pub(crate) const AM_RESYNCED: EventSpec =
    headline("am/resynced", "ApplicationMaster of {0}_{1} registered again");
pub(crate) const TASK_FAILED: EventSpec =
    headline("am/task-failed", "application {0}_{1} must run task {2} again");
pub(crate) const JOB_ENDED: EventSpec =
    detail("yarn-client/job-ended", "application {0}_{1} {2:failed|finished}");
pub(crate) const LOST: EventSpec = headline(
    "yarn-client/application-lost",
    "application {0}_{1} is lost: the ResourceManager does not know it",
);
pub(crate) const RESUBMITTED: EventSpec = headline(
    "yarn-client/resubmitted",
    "resubmitted application {0}_{1} to {2p}, whose site does not know it",
);
pub(crate) const AUDIT_ENDED: EventSpec = detail(
    "yarn-client/audit-ended",
    "audit finished: {0} applications checked, {1} missing, {2} unreadable",
);
pub(crate) const RAN_TWICE: EventSpec =
    detail("yarn/ran-twice", "{0} jobs committed their output twice");
pub(crate) const WORK_REDONE: EventSpec = detail("yarn/work-redone", "{0} tasks had to run again");
pub(crate) const JOBS_ABANDONED: EventSpec =
    detail("yarn/jobs-abandoned", "{0} jobs were left at a site that never completed them");
pub(crate) const JOBS_RESUBMITTED: EventSpec =
    detail("yarn/jobs-resubmitted", "{0} jobs were resubmitted at another site");
pub(crate) const TOTALS: EventSpec =
    detail("yarn/job-totals", "jobs: {0} lost, {1} run twice; work redone: {2} tasks ({3s} s)");
pub(crate) const COMMAND_DONE: EventSpec = headline(
    "rmadmin/done",
    "command {0:failed|succeeded}{1:|: automatic failover is on; use --forcemanual|: another \
     ResourceManager is active or unreachable; use --forceactive|: no response or an error}",
);

pub(crate) const EVENTS: &[EventSpec] = &[
    WON,
    NEUTRAL,
    RECOVERED,
    ACTIVE,
    STANDBY,
    PROMOTION_FAILED,
    STORE_FAILED,
    REJECTED,
    NODE_LOST,
    ATTEMPT_EXPIRED,
    NEW_ATTEMPT,
    RESYNCED,
    NODE_UNHEALTHY,
    NODE_HEALTHY,
    TOKEN_EXPIRED,
    TOKEN_ACCEPTED,
    AM_RESYNCED,
    TASK_FAILED,
    JOB_ENDED,
    LOST,
    RESUBMITTED,
    AUDIT_ENDED,
    RAN_TWICE,
    WORK_REDONE,
    JOBS_ABANDONED,
    JOBS_RESUBMITTED,
    TOTALS,
    COMMAND_DONE,
];

pub(crate) const ELECTED: TracepointSpec = TracepointSpec {
    name: "rm/elected",
    ends_phase: Some("detection"),
    meaning: "a ResourceManager wins the election",
};
pub(crate) const STORE_CLAIMED: TracepointSpec = TracepointSpec {
    name: "rm/store-claimed",
    ends_phase: None,
    meaning: "a ResourceManager has set the ACL that fences the ZooKeeper store",
};
pub(crate) const LOADED: TracepointSpec = TracepointSpec {
    name: "rm/state-loaded",
    ends_phase: Some("state recovery"),
    meaning: "a ResourceManager has read and recovered the stored applications",
};
pub(crate) const PROMOTED: TracepointSpec = TracepointSpec {
    name: "rm/promoted",
    ends_phase: Some("promotion"),
    meaning: "a ResourceManager opens its ports",
};
pub(crate) const ATTEMPT_STORED: TracepointSpec = TracepointSpec {
    name: "rm/attempt-stored",
    ends_phase: None,
    meaning: "an attempt is stored, and its ApplicationMaster is not launched yet",
};
pub(crate) const COMMITTED: TracepointSpec = TracepointSpec {
    name: "am/committed",
    ends_phase: None,
    meaning: "a job has committed its output, and has not told the ResourceManager yet",
};

pub(crate) const TRACEPOINTS: &[TracepointSpec] =
    &[ELECTED, STORE_CLAIMED, LOADED, PROMOTED, ATTEMPT_STORED, COMMITTED];

/// An event with up to four fields.
pub(crate) fn event(spec: EventSpec, values: &[u64]) -> HistoryEvent {
    let mut fields = [0; 4];
    fields[..values.len()].copy_from_slice(values);
    HistoryEvent::Noted { name: spec.event_name(), fields }
}

/// An event whose first two fields identify an application.
pub(crate) fn app_event(spec: EventSpec, app: AppId, detail: u64) -> HistoryEvent {
    event(spec, &[app.cluster_timestamp(), app.sequence(), detail])
}
