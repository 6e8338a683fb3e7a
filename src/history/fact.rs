//! Facts: what the neutral history can say.
//!
//! Here: the vocabulary.
//! Never here: a verdict; a name of a protocol or system; how the engine carries it (`encoding`).
//! Modelled on: Jepsen operations; openraft's (term, index); Hadoop's (epoch, txid).

use crate::engine::digest::name_hash;
use crate::engine::id::ProcessId;
use crate::engine::time::{Monotonic, SimDuration};

/// A thing that can have one holder: a nameservice's active role, a ZooKeeper ensemble's log.
/// Dense, given by the builder of the world.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct ResourceName(pub u32);

/// A service that users call. Dense, given by the builder of the world.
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

/// A writer's generation: epoch, ballot, reign.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Term(pub u64);

/// An entry's place in a log: transaction id, zxid, offset.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Position(pub u64);

/// What an entry says or an object holds, hashed. Zero: nothing is there.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct ContentHash(pub u64);

/// What clients share: a znode, a file. The hash of its path.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct ObjectName(pub u64);

/// A client's standing with a service, which outlives its connections.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct SessionName(pub u64);

/// A registered name of a note; the hash of its text.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct NoteName(pub u32);

impl NoteName {
    /// The name's identity.
    pub const fn named(name: &str) -> NoteName {
        #[expect(clippy::cast_possible_truncation, reason = "a hash may be cut")]
        NoteName(name_hash(name) as u32)
    }
}

/// How an operation ended, as its client heard it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Outcome {
    /// It was answered with success.
    Served,
    /// It was answered: as things stand it cannot be done. The service is well; nothing changed.
    Refused,
    /// It was answered with failure, or the client gave up before anything was sent.
    Failed,
    /// The client gave up and cannot know whether it took effect.
    Unknown,
}

/// What a process holds itself for.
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
    /// Watches over another process and holds the right to make it active.
    Controller,
}

/// What an operation does to an object that clients share.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Action {
    /// Reads what it holds, or held a while ago.
    Read,
    /// Reads what it holds after all that was acknowledged before.
    ReadNewest,
    /// Gives an object that is there other content.
    Write,
    /// Makes it; fails if it is there.
    Create,
    /// Removes it; fails if it is not there.
    Delete,
}

/// One fact. `term` is that of the writer who had the entry stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fact {
    /// A client called a service.
    Invoked {
        /// Which service.
        service: ServiceName,
        /// Which operation.
        op: OpId,
        /// Whether it leaves something that an audit can look for.
        write: bool,
        /// Payload in bytes.
        bytes: u64,
        /// What it writes or reads, hashed: the key of the later audit.
        content: ContentHash,
    },
    /// Which thread of a closed loop invokes an operation in the same step, unless it is the first.
    Threaded {
        /// Which operation.
        op: OpId,
        /// From 0, within its process.
        thread: u32,
    },
    /// The client heard how it ended.
    Ended {
        /// Which service.
        service: ServiceName,
        /// Which operation.
        op: OpId,
        /// How.
        outcome: Outcome,
    },
    /// What an operation, invoked in the same step, does to an object that clients share.
    Touched {
        /// Which operation.
        op: OpId,
        /// To which object.
        object: ObjectName,
        /// What it does.
        action: Action,
        /// What the object is to hold then.
        content: ContentHash,
    },
    /// What the answer said by which an operation, ended in the same step, was served.
    Answered {
        /// Which operation.
        op: OpId,
        /// In which session.
        session: SessionName,
        /// How far the state had been applied that answered; zero: the service does not tell.
        position: Position,
        /// What was read.
        content: ContentHash,
    },
    /// The auditor read an acknowledged write back.
    Audited {
        /// Which service.
        service: ServiceName,
        /// The operation that wrote it.
        op: OpId,
        /// Whether it was there.
        present: bool,
    },
    /// The auditor found so many of the parts that an operation makes together.
    Found {
        /// Which service.
        service: ServiceName,
        /// The operation that made them.
        op: OpId,
        /// How many there are.
        parts: u64,
        /// How many there should be.
        of: u64,
    },
    /// Somebody has brought back what could be of a service's data that were damaged.
    Repaired {
        /// Which service.
        service: ServiceName,
        /// How long ago they were damaged.
        after: SimDuration,
    },
    /// A process took a role.
    RoleClaimed {
        /// Of what.
        resource: ResourceName,
        /// Which role.
        role: Role,
        /// Under which term.
        term: Term,
    },
    /// A process gave a role up, or ended. (The runner writes it for a process that dies.)
    RoleLost {
        /// Of what.
        resource: ResourceName,
        /// Which role.
        role: Role,
        /// Under which term it was held.
        term: Term,
    },
    /// A controller has a new idea of what a process holds itself for.
    Believed {
        /// Whom it watches over.
        process: ProcessId,
        /// Which role; none: it does not know.
        role: Option<Role>,
    },
    /// The holder of a role answered a read out of its own state.
    RoleServed {
        /// Of what.
        resource: ResourceName,
        /// Under which term.
        term: Term,
        /// How far the state had been applied.
        position: Position,
    },
    /// The holder of a role confirmed a write, of which it does not say that copies have it.
    RoleWrote {
        /// To what.
        resource: ResourceName,
        /// Under which term.
        term: Term,
        /// Where.
        position: Position,
    },
    /// Whoever uses a resource is led to another holder from now on: a name leads there.
    Led {
        /// Of what.
        resource: ResourceName,
        /// The first server of a cluster.
        to: ProcessId,
    },
    /// A client that is led was served.
    Reached {
        /// Of what.
        resource: ResourceName,
        /// Where: the first server of that cluster.
        holder: ProcessId,
        /// Whether it wrote.
        write: bool,
    },
    /// Two writes were acknowledged for one place by writers that did not know of each other.
    Collided {
        /// In what.
        resource: ResourceName,
        /// Where.
        position: Position,
    },
    /// A writer's term was accepted by whoever has to accept it.
    TermBegun {
        /// Of what.
        resource: ResourceName,
        /// Which term.
        term: Term,
    },
    /// A copy promised to take nothing more from writers of older terms.
    Promised {
        /// Of what.
        resource: ResourceName,
        /// Which term.
        term: Term,
    },
    /// The writer told the caller that an entry is safe.
    Acknowledged {
        /// In which log.
        resource: ResourceName,
        /// The writer's term.
        term: Term,
        /// Where.
        position: Position,
        /// What.
        content: ContentHash,
    },
    /// A copy has an entry on its disk.
    Durable {
        /// In which log.
        resource: ResourceName,
        /// The term of the writer who had it stored.
        term: Term,
        /// Where.
        position: Position,
        /// What.
        content: ContentHash,
    },
    /// A copy told the writer that it has all entries of the term up to a position.
    Confirmed {
        /// In which log.
        resource: ResourceName,
        /// The writer's term.
        term: Term,
        /// The last of them.
        position: Position,
    },
    /// A replica took its state whole: from its volume, an image, a snapshot.
    Restored {
        /// Of which log.
        resource: ResourceName,
        /// Up to where the state has been applied.
        position: Position,
    },
    /// A replica applied an entry to its state.
    Applied {
        /// In which log.
        resource: ResourceName,
        /// The term under which it was learnt.
        term: Term,
        /// Where.
        position: Position,
        /// What.
        content: ContentHash,
    },
    /// An entry that is safe, or was applied, carries out a request that may be executed once.
    Executed {
        /// In which log.
        resource: ResourceName,
        /// Where.
        position: Position,
        /// Whose request.
        client: u64,
        /// Which of them; a repeated request has the same number.
        request: u64,
    },
    /// Whoever keeps count of copies was told once more all that a process has.
    Recounted {
        /// Copies of what.
        resource: ResourceName,
        /// Who has them.
        holder: ProcessId,
        /// How many it has that are good.
        copies: u64,
        /// How many of these had been counted before.
        counted: u64,
    },
    /// Something got a number that nothing else may get.
    Issued {
        /// By what.
        resource: ResourceName,
        /// Among which numbers: a hash of what they number.
        among: u64,
        /// Which.
        number: u64,
    },
    /// What a replica's state amounts to at a position, hashed: equal for replicas that agree.
    State {
        /// Of which log.
        resource: ResourceName,
        /// Up to where it has been applied.
        position: Position,
        /// All of it.
        content: ContentHash,
        /// Whether this is what the replica's volume would rebuild, not what it holds in memory.
        stored: bool,
    },
    /// A replica holds an object that is to end with its owner's session.
    Owned {
        /// Of which log.
        resource: ResourceName,
        /// Which object.
        object: ObjectName,
        /// Whose it is.
        session: SessionName,
        /// Whether the replica knows that session.
        known: bool,
    },
    /// A process hears the signs of life of others anew: what they said before may have gone
    /// elsewhere.
    Listening {
        /// What its clock shows.
        clock: Monotonic,
    },
    /// A process takes something from another one for its silence: a file, a part in a query.
    GaveUp {
        /// What its clock shows.
        clock: Monotonic,
        /// For how long the other one may be silent.
        patience: SimDuration,
    },
    /// A copy dropped all entries after a position.
    Truncated {
        /// In which log.
        resource: ResourceName,
        /// The last position that is kept.
        position: Position,
    },
    /// An operator has erased every copy of a log: its terms are counted from one again.
    Formatted {
        /// Which log.
        resource: ResourceName,
    },
    /// A copy of state was shipped elsewhere.
    CopyShipped {
        /// Of what.
        resource: ResourceName,
        /// Up to where.
        position: Position,
    },
    /// A shipped copy became the one that serves.
    CopyPromoted {
        /// Of what.
        resource: ResourceName,
        /// Up to where.
        position: Position,
    },
    /// A process was started. (The runner writes it, and the two that follow.)
    Started {
        /// Whether its volume holds all that it ever stored durably.
        intact: bool,
    },
    /// A process ended.
    Died {
        /// Whether it ended itself; else it was killed.
        by_itself: bool,
    },
    /// The last fault of the run is over, and all have healed.
    Healed,
    /// A registered name with integer fields: for timelines and role selectors of one system.
    Noted {
        /// Which name.
        name: NoteName,
        /// Its fields.
        fields: [u64; 4],
    },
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
    /// All of them, in order.
    pub const ALL: [Role; 5] =
        [Role::Active, Role::Standby, Role::Leader, Role::Follower, Role::Controller];

    /// As printed.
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
