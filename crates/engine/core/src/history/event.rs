//! The system-independent events of a history.
//!
//! Client events follow Jepsen's operations. Log entries are identified by term and position, like
//! openraft's (term, index) and Hadoop's (epoch, txid).

use crate::engine::digest::name_hash;
use crate::engine::id::ProcessId;
use crate::engine::time::{Monotonic, SimDuration};

/// Identifies something with at most one holder, such as a nameservice's active role or a ZooKeeper
/// ensemble's log. Ids are dense and assigned when the world is built.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct ResourceName(pub u32);

/// Identifies a service that clients call. Ids are dense and assigned when the world is built.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct ServiceName(pub u32);

/// An operation: unique in a run, chosen by the client (client number and count).
#[derive(
    Clone,
    Copy,
    Debug,
    Default,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    serde::Serialize,
    serde::Deserialize,
)]
pub struct OpId(pub u64);

/// A writer's generation, such as an epoch or ballot.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Term(pub u64);

/// An entry's position in a log: a transaction id, zxid or offset.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Position(pub u64);

/// The hash of an entry's or object's contents. Zero means absent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct ContentHash(pub u64);

/// The path hash of a shared object, such as a znode or file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct ObjectName(pub u64);

/// Identifies a client session, which outlives its connections.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct SessionName(pub u64);

/// The hashed name of a registered system-specific event.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct EventName(pub u32);

/// Keeps the released type name, because `history.jsonl` contains this text.
impl std::fmt::Debug for EventName {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.debug_tuple("NoteName").field(&self.0).finish()
    }
}

impl EventName {
    pub const fn named(name: &str) -> EventName {
        #[expect(clippy::cast_possible_truncation, reason = "truncating a hash is intended")]
        EventName(name_hash(name) as u32)
    }
}

/// The result of an operation, as seen by its client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Outcome {
    /// The operation succeeded.
    Served,
    /// A precondition did not hold. The service is healthy and nothing changed.
    Refused,
    /// The service returned an error, or the client gave up before sending.
    Failed,
    /// The client gave up and cannot know whether it took effect.
    Unknown,
}

/// The role that a process believes it has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    /// Serves and writes.
    Active,
    /// Follows and may take over.
    Standby,
    /// Leads a quorum.
    Leader,
    /// Follows a leader of a quorum.
    Follower,
    /// Monitors another process and holds the right to make it active.
    Controller,
}

/// What an operation does to an object that clients share.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Action {
    /// A read that may be stale.
    Read,
    /// A read that reflects all previously acknowledged writes.
    ReadNewest,
    /// Updates an existing object.
    Write,
    /// Creates the object; fails if it exists.
    Create,
    /// Deletes the object; fails if it does not exist.
    Delete,
}

/// An event in the history. For log entries, `term` is that of the writer that stored them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HistoryEvent {
    /// A client called a service.
    Invoked {
        service: ServiceName,
        op: OpId,
        /// Whether the operation writes data that an audit can check.
        write: bool,
        /// Payload in bytes.
        bytes: u64,
        /// The hash of the data written or read, used as the audit key.
        content: ContentHash,
    },
    /// Names the closed-loop thread that invokes an operation in the same step. Omitted for thread
    /// 0.
    Threaded {
        op: OpId,
        /// The thread's index within its process.
        thread: u32,
    },
    /// The client learnt an operation's outcome.
    Ended { service: ServiceName, op: OpId, outcome: Outcome },
    /// Describes how an operation invoked in the same step accesses a shared object.
    Touched {
        op: OpId,
        object: ObjectName,
        action: Action,
        /// The object's intended new contents.
        content: ContentHash,
    },
    /// Describes the response to an operation that succeeded in the same step.
    Answered {
        op: OpId,
        session: SessionName,
        /// The responder's applied position, or zero if the service does not report it.
        position: Position,
        /// The hash of the data read.
        content: ContentHash,
    },
    /// The auditor read an acknowledged write back.
    Audited {
        service: ServiceName,
        /// The operation that wrote it.
        op: OpId,
        present: bool,
    },
    /// The auditor counted the parts of a multi-part write.
    Found {
        service: ServiceName,
        op: OpId,
        /// The number of parts found.
        parts: u64,
        /// The number of parts expected.
        of: u64,
    },
    /// A service's damaged data was restored as far as possible.
    Repaired {
        service: ServiceName,
        /// The time since the damage.
        after: SimDuration,
    },
    /// A process took a role.
    RoleClaimed { resource: ResourceName, role: Role, term: Term },
    /// A process lost a role. The runner records this for a process that dies.
    RoleLost { resource: ResourceName, role: Role, term: Term },
    /// A controller's view of a process's role changed.
    Believed {
        /// The monitored process.
        process: ProcessId,
        /// `None` if the role is unknown.
        role: Option<Role>,
    },
    /// A role holder served a read from its local state.
    RoleServed {
        resource: ResourceName,
        term: Term,
        /// The holder's applied position.
        position: Position,
    },
    /// A role holder acknowledged a write without claiming that it is replicated.
    RoleWrote { resource: ResourceName, term: Term, position: Position },
    /// A name now routes a resource's clients to another holder.
    Led {
        resource: ResourceName,
        /// The first server of a cluster.
        to: ProcessId,
    },
    /// A client routed by name was served.
    Reached {
        resource: ResourceName,
        /// The first server of the cluster that served it.
        holder: ProcessId,
        write: bool,
    },
    /// Two independent writers acknowledged writes at the same position.
    Collided { resource: ResourceName, position: Position },
    /// A writer's term was accepted, for example by a quorum.
    TermBegun { resource: ResourceName, term: Term },
    /// A replica promised to reject writes from older terms.
    Promised { resource: ResourceName, term: Term },
    /// The writer acknowledged an entry to its caller as committed.
    Acknowledged {
        resource: ResourceName,
        /// The writer's term.
        term: Term,
        position: Position,
        content: ContentHash,
    },
    /// A replica persisted an entry.
    Durable {
        resource: ResourceName,
        /// The term of the writer that stored it.
        term: Term,
        position: Position,
        content: ContentHash,
    },
    /// A replica confirmed to the writer that it has all of the term's entries up to `position`.
    Confirmed {
        resource: ResourceName,
        /// The writer's term.
        term: Term,
        position: Position,
    },
    /// A replica loaded its whole state from its volume, an image or a snapshot.
    Restored {
        resource: ResourceName,
        /// The applied position of the loaded state.
        position: Position,
    },
    /// A replica applied an entry to its state.
    Applied {
        resource: ResourceName,
        /// The term under which it was learnt.
        term: Term,
        position: Position,
        content: ContentHash,
    },
    /// A committed or applied entry executes an at-most-once request.
    Executed {
        resource: ResourceName,
        position: Position,
        client: u64,
        /// The request number, which is the same for retries.
        request: u64,
    },
    /// The process that tracks replicas received another full report from `holder`.
    Recounted {
        resource: ResourceName,
        holder: ProcessId,
        /// The number of valid replicas reported.
        copies: u64,
        /// How many of these had been counted before.
        counted: u64,
    },
    /// An id that must be unique was issued.
    Issued {
        resource: ResourceName,
        /// A hash that identifies the id's namespace.
        among: u64,
        number: u64,
    },
    /// The hash of a replica's state at a position. Consistent replicas have equal hashes.
    State {
        resource: ResourceName,
        position: Position,
        content: ContentHash,
        /// Whether this is what the replica's volume would rebuild, not what it holds in memory.
        stored: bool,
    },
    /// A replica holds an ephemeral object.
    Owned {
        resource: ResourceName,
        object: ObjectName,
        /// The owning session.
        session: SessionName,
        /// Whether the replica knows that session.
        known: bool,
    },
    /// A process started receiving heartbeats. Earlier ones may have gone to another process.
    Listening {
        /// The process's local time.
        clock: Monotonic,
    },
    /// A process revoked something, such as a file lease or part of a query, from an unresponsive
    /// peer.
    GaveUp {
        /// The process's local time.
        clock: Monotonic,
        /// The timeout that the peer was entitled to.
        patience: SimDuration,
    },
    /// A replica dropped all entries after a position.
    Truncated {
        resource: ResourceName,
        /// The last position that is kept.
        position: Position,
    },
    /// An operator erased every replica of a log, so its terms restart from 1.
    Formatted { resource: ResourceName },
    /// A copy of state was shipped elsewhere.
    CopyShipped {
        resource: ResourceName,
        /// The last position included.
        position: Position,
    },
    /// A shipped copy became the one that serves.
    CopyPromoted {
        resource: ResourceName,
        /// The last position included.
        position: Position,
    },
    /// A process started. Recorded by the runner, as are `Died` and `Healed`.
    Started {
        /// Whether its volume holds all that it ever stored durably.
        intact: bool,
    },
    /// A process ended.
    Died {
        /// `true` if the process exited, `false` if it was killed.
        by_itself: bool,
    },
    /// All temporary faults have ended, and the design should tolerate any permanent ones.
    Healed,
    /// A registered system-specific event, used by timelines and role selectors.
    Noted { name: EventName, fields: [u64; 4] },
}

impl Outcome {
    pub(super) const ALL: [Outcome; 4] =
        [Outcome::Served, Outcome::Refused, Outcome::Failed, Outcome::Unknown];
}

impl Action {
    pub(super) const ALL: [Action; 5] =
        [Action::Read, Action::ReadNewest, Action::Write, Action::Create, Action::Delete];
}

impl Role {
    pub const ALL: [Role; 5] =
        [Role::Active, Role::Standby, Role::Leader, Role::Follower, Role::Controller];

    /// The display name.
    pub const fn name(self) -> &'static str {
        match self {
            Role::Active => "active",
            Role::Standby => "standby",
            Role::Leader => "leader",
            Role::Follower => "follower",
            Role::Controller => "controller",
        }
    }
}
