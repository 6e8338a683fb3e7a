//! Elasticsearch's gate, tracepoints and timeline events.

use hadr_core::engine::{Ctx, Gate};
use hadr_core::history::{HistoryEvent, Position, ResourceName, Role, Term};
use hadr_core::model::{EventSpec, TracepointSpec};

/// Opens when a node learns of a new master, or that the active shard copies have changed.
pub(crate) const ROUTABLE: Gate = Gate::named("elasticsearch/routable");

pub(crate) const MASTER_FAILED: TracepointSpec = TracepointSpec {
    name: "es/master:failed",
    ends_phase: Some("master failure detection"),
    meaning: "an Elasticsearch node finds that the elected master has failed",
};
pub(crate) const VOTED: TracepointSpec = TracepointSpec {
    name: "es/election:voted",
    ends_phase: None,
    meaning: "an Elasticsearch node moves to a new term and votes",
};
pub(crate) const ELECTION_WON: TracepointSpec = TracepointSpec {
    name: "es/election:won",
    ends_phase: Some("master election"),
    meaning: "an Elasticsearch node wins the master election",
};
pub(crate) const NODE_FAILED: TracepointSpec = TracepointSpec {
    name: "es/node:failed",
    ends_phase: Some("node failure detection"),
    meaning: "the elected master finds that a node has failed",
};
pub(crate) const COMMITTED: TracepointSpec = TracepointSpec {
    name: "es/state:committed",
    ends_phase: None,
    meaning: "a quorum has accepted a cluster state",
};
pub(crate) const ROUTING_APPLIED: TracepointSpec = TracepointSpec {
    name: "es/state:applied",
    ends_phase: Some("cluster state publication"),
    meaning: "a node applies a cluster state with another master, nodes or shard copies",
};
pub(crate) const PRIMARY_ACTIVATED: TracepointSpec = TracepointSpec {
    name: "es/shard:primary",
    ends_phase: None,
    meaning: "a shard copy becomes the primary",
};
pub(crate) const RECOVERY_ENDED: TracepointSpec = TracepointSpec {
    name: "es/shard:recovered",
    ends_phase: Some("shard recovery"),
    meaning: "a shard copy has recovered from its disk or from the primary",
};

pub(crate) const TRACEPOINTS: &[TracepointSpec] = &[
    MASTER_FAILED,
    VOTED,
    ELECTION_WON,
    NODE_FAILED,
    COMMITTED,
    ROUTING_APPLIED,
    PRIMARY_ACTIVATED,
    RECOVERY_ENDED,
];

pub(crate) const MASTER_LOST: EventSpec = EventSpec {
    name: "es/master-lost",
    phrase: "lost the elected master {0p} ({1:disconnected|checks failed|unhealthy})",
    headline: true,
};
pub(crate) const ELECTED: EventSpec =
    EventSpec { name: "es/elected", phrase: "was elected master in term {0}", headline: false };
pub(crate) const STEPPED_DOWN: EventSpec = EventSpec {
    name: "es/stepped-down",
    phrase: "could not commit cluster state {0} and stepped down",
    headline: true,
};
pub(crate) const PUBLISH_TIMED_OUT: EventSpec = EventSpec {
    name: "es/publication-timed-out",
    phrase: "stopped waiting for {1p} to apply cluster state {0}",
    headline: true,
};
pub(crate) const BOOTSTRAPPED: EventSpec = EventSpec {
    name: "es/bootstrapped",
    phrase: "formed a new, empty cluster (cluster.initial_master_nodes)",
    headline: true,
};
pub(crate) const FOLLOWER_LOST: EventSpec = EventSpec {
    name: "es/node-failed",
    phrase: "marked {0p} as failed ({1:disconnected|checks failed|unhealthy|lagging})",
    headline: true,
};
pub(crate) const NODE_LEFT: EventSpec =
    EventSpec { name: "es/node-left", phrase: "removed {0p} from the cluster", headline: false };
pub(crate) const NODE_JOINED: EventSpec =
    EventSpec { name: "es/node-joined", phrase: "added {0p} to the cluster", headline: true };
pub(crate) const RECONFIGURED: EventSpec = EventSpec {
    name: "es/reconfigured",
    phrase: "changed the voting configuration (size {0})",
    headline: true,
};
pub(crate) const RED: EventSpec = EventSpec {
    name: "es/red",
    phrase: "reported red health (a shard has no primary)",
    headline: true,
};
pub(crate) const YELLOW: EventSpec = EventSpec {
    name: "es/yellow",
    phrase: "reported yellow health (a replica is missing)",
    headline: true,
};
pub(crate) const GREEN: EventSpec =
    EventSpec { name: "es/green", phrase: "reported green health", headline: true };
pub(crate) const DISK_LEVEL: EventSpec = EventSpec {
    name: "es/disk-watermark",
    phrase: "found the disk of {0p} {1:below the low|above the low|above the high|above the \
             flood-stage} watermark",
    headline: true,
};
pub(crate) const READ_ONLY: EventSpec = EventSpec {
    name: "es/read-only",
    phrase: "made the index read-only (flood-stage watermark)",
    headline: true,
};
pub(crate) const WRITABLE: EventSpec =
    EventSpec { name: "es/writable", phrase: "made the index writable again", headline: true };
pub(crate) const PROMOTED: EventSpec = EventSpec {
    name: "es/primary",
    phrase: "became the primary of shard {0} in primary term {1}",
    headline: false,
};
pub(crate) const MARKED_STALE: EventSpec = EventSpec {
    name: "es/marked-stale",
    phrase: "removed the copy of shard {0} on {1p} from the in-sync set",
    headline: false,
};
pub(crate) const COPYING: EventSpec = EventSpec {
    name: "es/copying-files",
    phrase: "started to copy the files of shard {0} to {1p}",
    headline: true,
};
pub(crate) const ROLLED_BACK: EventSpec = EventSpec {
    name: "es/rolled-back",
    phrase: "discarded operations of shard {0} that the primary lacks: {1}",
    headline: false,
};
pub(crate) const AUDIT_ENDED: EventSpec = EventSpec {
    name: "es/audit-ended",
    phrase: "audit finished: {0} writes checked, {1} missing, {2} unreadable",
    headline: false,
};

pub(crate) const EVENTS: &[EventSpec] = &[
    MASTER_LOST,
    ELECTED,
    STEPPED_DOWN,
    PUBLISH_TIMED_OUT,
    BOOTSTRAPPED,
    FOLLOWER_LOST,
    NODE_LEFT,
    NODE_JOINED,
    RECONFIGURED,
    RED,
    YELLOW,
    GREEN,
    DISK_LEVEL,
    READ_ONLY,
    WRITABLE,
    PROMOTED,
    MARKED_STALE,
    COPYING,
    ROLLED_BACK,
    AUDIT_ENDED,
];

/// Records an event with up to four fields.
pub(crate) fn record(event: EventSpec, values: &[u64], ctx: &mut Ctx<'_>) {
    let mut fields = [0; 4];
    fields[..values.len()].copy_from_slice(values);
    ctx.record(HistoryEvent::Noted { name: event.event_name(), fields });
}

/// The role that a node has recorded for the cluster state or a shard.
#[derive(Clone)]
pub(crate) struct Claim {
    pub(crate) resource: ResourceName,
    held: Option<(Role, Term)>,
}

impl Claim {
    pub(crate) const fn new(resource: ResourceName) -> Claim {
        Claim { resource, held: None }
    }

    /// Begins a term as the writer of a log that ends at `position`.
    pub(crate) fn lead(&mut self, role: Role, term: u64, position: u64, ctx: &mut Ctx<'_>) {
        let resource = self.resource;
        ctx.record(HistoryEvent::Restored { resource, position: Position(position) });
        ctx.record(HistoryEvent::TermBegun { resource, term: Term(term) });
        self.set(Some((role, Term(term))), ctx);
    }

    pub(crate) fn follow(&mut self, term: u64, ctx: &mut Ctx<'_>) {
        if !matches!(self.held, Some((Role::Follower, _))) {
            self.set(Some((Role::Follower, Term(term))), ctx);
        }
    }

    pub(crate) fn release(&mut self, ctx: &mut Ctx<'_>) {
        self.set(None, ctx);
    }

    fn set(&mut self, new: Option<(Role, Term)>, ctx: &mut Ctx<'_>) {
        let resource = self.resource;
        if let Some((role, term)) = std::mem::replace(&mut self.held, new) {
            ctx.record(HistoryEvent::RoleLost { resource, role, term });
        }
        if let Some((role, term)) = new {
            ctx.record(HistoryEvent::RoleClaimed { resource, role, term });
        }
    }
}
