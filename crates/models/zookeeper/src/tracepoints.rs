//! Tracepoints and timeline events of a ZooKeeper server, corresponding to ZooKeeper 3.8.4 log
//! lines.

use hadr_core::engine::process::Gate;
use hadr_core::history::EventName;
use hadr_core::model::registry::{EventSpec, TracepointSpec};

/// Opens when a server begins to serve clients.
pub const SERVING: Gate = Gate::named("zk/serving");

const fn step(name: &'static str, meaning: &'static str) -> TracepointSpec {
    TracepointSpec { name, ends_phase: None, meaning }
}

pub const ELECTION_STARTED: TracepointSpec =
    step("zk/election-started", "a server enters LOOKING and sends its first votes");
/// `lookForLeader` returned.
pub const ELECTED: TracepointSpec = step("zk/elected", "a server finishes leader election");
pub const LEADING: TracepointSpec =
    step("zk/leading", "the elected leader starts the discovery phase");
pub const BROADCAST: TracepointSpec =
    step("zk/broadcast", "the leader has a quorum and starts serving");
pub const PROMISING: TracepointSpec = step("zk/promising", "a server writes acceptedEpoch");
pub const SYNCHRONIZING: TracepointSpec = step(
    "zk/synchronizing",
    "a learner receives the sync mode (DIFF, TRUNC or SNAP) from its leader",
);
pub const TRUNCATING: TracepointSpec =
    step("zk/truncating", "a learner receives a request to truncate its log");
pub const ADOPTING: TracepointSpec = step("zk/adopting", "a server writes currentEpoch");
pub const SYNCHRONIZED: TracepointSpec =
    step("zk/synchronized", "a learner has received the leader's history and starts persisting it");
pub const SNAPSHOT: TracepointSpec = step("zk/snapshot", "a server starts writing a snapshot");
pub const FOLLOWING: TracepointSpec =
    step("zk/following", "a follower is up to date and starts serving");
pub const RECONFIGURING: TracepointSpec =
    step("zk/reconfiguring", "a server writes a proposed or committed voter configuration");
/// The session tracker expires a session.
pub const SESSION_EXPIRED: TracepointSpec = TracepointSpec {
    name: "zk/session-expired",
    ends_phase: Some("detection"),
    meaning: "the leader detects a session timeout and proposes closing the session",
};
/// closeSession applied at the leader.
pub const CLOSE_SESSION_APPLIED: TracepointSpec =
    step("zk/close-session-applied", "the leader has deleted a closed session's ephemeral znodes");

/// All server tracepoints.
pub const TRACEPOINTS: &[TracepointSpec] = &[
    ELECTION_STARTED,
    ELECTED,
    LEADING,
    BROADCAST,
    PROMISING,
    SYNCHRONIZING,
    TRUNCATING,
    SYNCHRONIZED,
    ADOPTING,
    SNAPSHOT,
    FOLLOWING,
    RECONFIGURING,
    SESSION_EXPIRED,
    CLOSE_SESSION_APPLIED,
];

/// A server started an election.
pub const LOOKING: EventSpec =
    EventSpec { name: "zk/looking", phrase: "started leader election (LOOKING)", headline: false };
/// A server finished an election.
pub const CHOSEN: EventSpec = EventSpec {
    name: "zk/chosen",
    phrase: "finished leader election: server {0} won",
    headline: false,
};
/// BROADCAST: the leader has its quorum.
pub const SERVES: EventSpec = EventSpec {
    name: "zk/serves",
    phrase: "established a quorum as leader in epoch {0}",
    headline: false,
};
/// A session expired. The fields are the parts of its id: server, start time and counter.
pub const EXPIRED: EventSpec =
    EventSpec { name: "zk/expired", phrase: "expired session {0}.{1}.{2}", headline: true };

pub(crate) const PACKET_TOO_LARGE: EventSpec = EventSpec {
    name: "zk/packet-too-large",
    phrase: "closed a connection: a packet of {0} bytes exceeds the limit of {1} (jute.maxbuffer)",
    headline: true,
};
pub(crate) const TOO_MANY_CONNECTIONS: EventSpec = EventSpec {
    name: "zk/too-many-connections",
    phrase: "refused a connection: {0} are open (maxCnxns)",
    headline: true,
};
pub(crate) const WRITING_SNAPSHOT: EventSpec = EventSpec {
    name: "zk/writing-snapshot",
    phrase: "started writing a snapshot of {0b}, which takes {1s} s",
    headline: true,
};
pub(crate) const SENDING_SNAPSHOT: EventSpec = EventSpec {
    name: "zk/sending-snapshot",
    phrase: "started sending a snapshot of {0b} to {1p}",
    headline: true,
};
pub(crate) const NOT_SYNCHRONIZED: EventSpec = EventSpec {
    name: "zk/not-synchronized",
    phrase: "returned to leader election without having synchronized (initLimit is {0s} s)",
    headline: true,
};

/// All server events.
pub const EVENTS: &[EventSpec] = &[
    LOOKING,
    CHOSEN,
    SERVES,
    EXPIRED,
    PACKET_TOO_LARGE,
    TOO_MANY_CONNECTIONS,
    WRITING_SNAPSHOT,
    SENDING_SNAPSHOT,
    NOT_SYNCHRONIZED,
];

/// The events that end each phase of a leader change.
pub const MILESTONES: &[(EventName, &str)] = &[
    (LOOKING.event_name(), "detection"),
    (CHOSEN.event_name(), "leader election"),
    (SERVES.event_name(), "synchronization"),
];
