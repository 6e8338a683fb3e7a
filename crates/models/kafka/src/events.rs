//! Kafka's gates, tracepoints and timeline events.

use hadr_core::engine::{Ctx, Gate};
use hadr_core::history::{HistoryEvent, ResourceName, Role, Term};
use hadr_core::model::{EventSpec, TracepointSpec};

/// Opens when a broker becomes a partition's leader, or an ISR change lets writes complete.
pub(crate) const WRITABLE: Gate = Gate::named("kafka/writable");
/// Opens when a new controller starts to answer requests.
pub(crate) const CONTROLLING: Gate = Gate::named("kafka/controlling");
/// Opens when the controller changes partition states.
pub(crate) const STATES_CHANGED: Gate = Gate::named("kafka/states-changed");

pub(crate) const ELECTION_STARTED: TracepointSpec = TracepointSpec {
    name: "kafka/election:started",
    ends_phase: Some("controller failure detection"),
    meaning: "a Kafka broker or voter tries to become the controller",
};
pub(crate) const ELECTION_WON: TracepointSpec = TracepointSpec {
    name: "kafka/election:won",
    ends_phase: Some("controller election"),
    meaning: "a Kafka broker or voter wins the controller election",
};
pub(crate) const STATE_LOADED: TracepointSpec = TracepointSpec {
    name: "kafka/controller:loaded",
    ends_phase: Some("controller state load"),
    meaning: "a new Kafka controller has the state of all partitions",
};
pub(crate) const FAILURE_DETECTED: TracepointSpec = TracepointSpec {
    name: "kafka/controller:broker-failed",
    ends_phase: Some("broker failure detection"),
    meaning: "the Kafka controller finds that a broker has failed",
};
pub(crate) const STATES_WRITTEN: TracepointSpec = TracepointSpec {
    name: "kafka/controller:written",
    ends_phase: Some("partition state update"),
    meaning: "the Kafka controller has stored new leaders or ISRs in ZooKeeper",
};
pub(crate) const MADE_LEADER: TracepointSpec = TracepointSpec {
    name: "kafka/partition:leader",
    ends_phase: Some("partition leader change"),
    meaning: "a broker becomes the leader of a partition",
};
pub(crate) const MADE_FOLLOWER: TracepointSpec = TracepointSpec {
    name: "kafka/partition:follower",
    ends_phase: None,
    meaning: "a broker becomes a follower of a partition",
};
pub(crate) const ISR_APPLIED: TracepointSpec = TracepointSpec {
    name: "kafka/partition:isr",
    ends_phase: Some("ISR change"),
    meaning: "a partition leader learns of an ISR change that lets writes complete",
};
pub(crate) const LAG_DETECTED: TracepointSpec = TracepointSpec {
    name: "kafka/partition:lagging",
    ends_phase: None,
    meaning: "a partition leader asks to remove a follower from the ISR",
};

pub(crate) const TRACEPOINTS: &[TracepointSpec] = &[
    ELECTION_STARTED,
    ELECTION_WON,
    STATE_LOADED,
    FAILURE_DETECTED,
    STATES_WRITTEN,
    MADE_LEADER,
    MADE_FOLLOWER,
    LAG_DETECTED,
    ISR_APPLIED,
];

pub(crate) const CONTROLLER_ELECTED: EventSpec = EventSpec {
    name: "kafka/controller-elected",
    phrase: "was elected Kafka controller in epoch {0}",
    headline: false,
};
pub(crate) const CONTROLLER_READY: EventSpec = EventSpec {
    name: "kafka/controller-ready",
    phrase: "is ready as controller of {0} partitions",
    headline: true,
};
pub(crate) const RESIGNED: EventSpec = EventSpec {
    name: "kafka/resigned",
    phrase: "resigned as controller of epoch {0}",
    headline: true,
};
pub(crate) const IGNORES_CONTROLLER: EventSpec = EventSpec {
    name: "kafka/ignores-controller",
    phrase: "ignores controller {0p} of epoch {1}, because it has seen epoch {2}",
    headline: true,
};
pub(crate) const BROKER_FAILED: EventSpec =
    EventSpec { name: "kafka/broker-failed", phrase: "marked {0p} as offline", headline: true };
pub(crate) const LEADS: EventSpec = EventSpec {
    name: "kafka/leads",
    phrase: "became leader of partition {0} in epoch {1}",
    headline: false,
};
pub(crate) const ISR_CHANGED: EventSpec = EventSpec {
    name: "kafka/isr-changed",
    phrase: "has {1} of {2} replicas of partition {0} in sync",
    headline: false,
};
pub(crate) const OFFLINE: EventSpec = EventSpec {
    name: "kafka/partition-offline",
    phrase: "found no leader for partition {0}",
    headline: true,
};
pub(crate) const UNCLEAN: EventSpec = EventSpec {
    name: "kafka/unclean-election",
    phrase: "elected {1p}, which was not in sync, to lead partition {0}",
    headline: true,
};
pub(crate) const TRUNCATED: EventSpec = EventSpec {
    name: "kafka/truncated",
    phrase: "truncated partition {0} from offset {1} to {2}",
    headline: true,
};
pub(crate) const DUPLICATE: EventSpec = EventSpec {
    name: "kafka/duplicate",
    phrase: "appended a duplicate record to partition {0}",
    headline: true,
};
pub(crate) const AUDIT_ENDED: EventSpec = EventSpec {
    name: "kafka-client/audit-ended",
    phrase: "audit finished: {0} writes checked, {1} missing, {2} unreadable",
    headline: false,
};
pub(crate) const ASSIGNED: EventSpec = EventSpec {
    name: "kafka-client/assigned",
    phrase: "joined its consumer group and reads {0} partitions",
    headline: false,
};
pub(crate) const OFFSET_RESET: EventSpec = EventSpec {
    name: "kafka-client/offset-reset",
    phrase: "has no valid offset for partition {0}, and applies auto.offset.reset",
    headline: true,
};
pub(crate) const MIRROR_STARTED: EventSpec = EventSpec {
    name: "mirrormaker/started",
    phrase: "started to copy {0} partitions",
    headline: true,
};
pub(crate) const MIRROR_STOPPED: EventSpec = EventSpec {
    name: "mirrormaker/stopped",
    phrase: "stopped its tasks, because it lost its place in the group of workers",
    headline: true,
};
pub(crate) const MIRROR_FAILED: EventSpec = EventSpec {
    name: "mirrormaker/task-failed",
    phrase: "stopped copying until it is restarted: its source task failed",
    headline: true,
};
pub(crate) const MIRROR_GAP: EventSpec = EventSpec {
    name: "mirrormaker/records-expired",
    phrase: "skipped {1} records of partition {0}, which the source had deleted",
    headline: true,
};
pub(crate) const MIRROR_WITHOUT_OFFSET: EventSpec = EventSpec {
    name: "mirrormaker/no-offset",
    phrase: "has no valid offset for partition {0}, and consumer.auto.offset.reset is none",
    headline: true,
};
pub(crate) const COPY_REFUSED: EventSpec = EventSpec {
    name: "kafka/copy-refused",
    phrase: "refuses the copy of partition {0}: its ISR of {1} is below min.insync.replicas",
    headline: true,
};
pub(crate) const GROUP_SYNCED: EventSpec = EventSpec {
    name: "mirrormaker/group-synced",
    phrase: "wrote translated offsets for the group of {0p}",
    headline: false,
};

pub(crate) const EVENTS: &[EventSpec] = &[
    CONTROLLER_ELECTED,
    CONTROLLER_READY,
    RESIGNED,
    IGNORES_CONTROLLER,
    BROKER_FAILED,
    LEADS,
    ISR_CHANGED,
    OFFLINE,
    UNCLEAN,
    TRUNCATED,
    DUPLICATE,
    AUDIT_ENDED,
    ASSIGNED,
    OFFSET_RESET,
    MIRROR_STARTED,
    MIRROR_STOPPED,
    MIRROR_FAILED,
    MIRROR_GAP,
    MIRROR_WITHOUT_OFFSET,
    COPY_REFUSED,
    GROUP_SYNCED,
];

/// Records an event with up to four fields.
pub(crate) fn record(event: EventSpec, values: &[u64], ctx: &mut Ctx<'_>) {
    let fields = std::array::from_fn(|index| values.get(index).copied().unwrap_or(0));
    ctx.record(HistoryEvent::Noted { name: event.event_name(), fields });
}

/// The role that a process has recorded for one resource.
#[derive(Clone, Default)]
pub(crate) struct Claim(Option<(Role, Term)>);

impl Claim {
    /// Records a change of role. A new epoch in the same role is not a change.
    pub(crate) fn set(
        &mut self,
        resource: ResourceName,
        role: Role,
        epoch: u32,
        ctx: &mut Ctx<'_>,
    ) {
        if self.0.is_none_or(|(held, _)| held != role) {
            self.release(resource, ctx);
            let term = Term(epoch.into());
            ctx.record(HistoryEvent::RoleClaimed { resource, role, term });
            self.0 = Some((role, term));
        }
    }

    pub(crate) fn release(&mut self, resource: ResourceName, ctx: &mut Ctx<'_>) {
        if let Some((role, term)) = self.0.take() {
            ctx.record(HistoryEvent::RoleLost { resource, role, term });
        }
    }
}
