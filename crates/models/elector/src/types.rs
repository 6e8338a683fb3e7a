//! Inputs, effects and error codes of the active/standby elector.
//!
//! Follows `ActiveStandbyElector.java`, `KeeperException.Code` and `Watcher.Event`.

use hadr_core::engine::time::SimDuration;

/// The data in the lock and breadcrumb znodes: a node's address, encoded by the calling process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Contents(pub u64);

impl Contents {
    /// Upstream's `null`, which identifies no node.
    pub const NULL: Contents = Contents(0);
}

/// The `KeeperException.Code` values that the elector distinguishes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Code {
    NodeExists,
    NoNode,
    /// BADVERSION: another client wrote in between.
    BadVersion,
    /// CONNECTIONLOSS: the outcome is unknown.
    ConnectionLoss,
    /// OPERATIONTIMEOUT: the outcome is unknown.
    OperationTimeout,
    SessionExpired,
    /// Any other.
    Other,
}

/// `ActiveStandbyElector.State`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum State {
    /// Not in the election, or waiting for its result.
    Init,
    /// Holds the lock, and the local node was made active.
    Active,
    /// Another node holds the lock.
    Standby,
    /// Undetermined, because the connection or the lock was lost.
    Neutral,
}

/// The data and version read from the breadcrumb or lock znode.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Breadcrumb {
    /// The node that wrote it.
    pub data: Contents,
    /// `Stat.version`, for the conditional write that follows.
    pub version: u32,
}

/// The answer to an `exists` on the lock node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LockNode {
    /// `ephemeralOwner` is this client's session.
    Mine,
    /// Another session owns it.
    Others,
    /// NONODE.
    Absent,
}

/// A session event of the ZooKeeper client (`Watcher.Event.KeeperState`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SessionEvent {
    /// Connected to a server with a live session.
    SyncConnected,
    /// The connection broke; the client looks for another server by itself.
    Disconnected,
    /// A server reported that the session has expired.
    Expired,
    /// Any other; the elector does not expect one.
    Unexpected,
}

/// A watch event on the lock node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeEvent {
    /// NodeDeleted.
    Deleted,
    /// NodeCreated, NodeDataChanged and the rest.
    Changed,
}

/// An input to the elector.
///
/// `Start` to `Node` begin an operation, and the caller holds the elector's lock until
/// [`Effect::Returned`]. The caller must drop results and events from an older client
/// (`isStaleClient`). The other variants complete a blocking effect of the running operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Input {
    /// Constructor: one attempt to connect.
    Start,
    /// `joinElection`.
    Join(Contents),
    /// `quitElection`.
    Quit {
        /// Whether the next active has to fence this node: the breadcrumb stays.
        need_fence: bool,
    },
    /// `getActiveData`.
    GetActive,
    /// The asynchronous create of the lock node was answered.
    LockCreated(Result<(), Code>),
    /// The asynchronous `exists` on the lock node was answered.
    LockChecked(Result<LockNode, Code>),
    /// A session event.
    Session(SessionEvent),
    /// The watch fired.
    Node(NodeEvent),

    /// Completes [`Effect::Connect`]. True if a first event arrived within the session timeout.
    Connected(bool),
    /// Completes [`Effect::Close`].
    Closed,
    /// Completes [`Effect::Sleep`].
    Slept,
    /// Completes [`Effect::ReadBreadcrumb`] or [`Effect::ReadLock`].
    Read(Result<Breadcrumb, Code>),
    /// Completes [`Effect::CreateBreadcrumb`], [`Effect::SetBreadcrumb`] or
    /// [`Effect::DeleteBreadcrumb`].
    Written(Result<(), Code>),
    /// Completes [`Effect::FenceOldActive`]. True on success.
    Fenced(bool),
    /// Completes [`Effect::BecomeActive`]. True on success.
    BecameActive(bool),
    /// Completes [`Effect::BecomeStandby`].
    BecameStandby,
}

/// An action for the calling process. Except for `CreateLock`, `WatchLock`, `EnterNeutral` and the
/// result reports, effects block: their completion must be the next input.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Create a client and wait up to the configured session timeout for its first event.
    Connect,
    /// Close the client: sends closeSession and waits for the answer.
    Close,
    /// `Thread.sleep` with the elector's lock held.
    Sleep(SimDuration),
    /// Asynchronous create of the ephemeral lock node.
    CreateLock(Contents),
    /// Asynchronous `exists` on the lock node, leaving a watch.
    WatchLock,
    /// getData of the breadcrumb.
    ReadBreadcrumb,
    /// create of the persistent breadcrumb.
    CreateBreadcrumb(Contents),
    /// setData of the breadcrumb.
    SetBreadcrumb {
        data: Contents,
        /// The expected version.
        version: u32,
    },
    /// delete of the breadcrumb.
    DeleteBreadcrumb {
        /// The expected version.
        version: u32,
    },
    /// getData of the lock node.
    ReadLock,
    /// Callback `fenceOldActive`.
    FenceOldActive(Contents),
    /// Callback `becomeActive`: promote the local node.
    BecomeActive,
    /// Callback `becomeStandby`: demote the local node; errors are only logged.
    BecomeStandby,
    /// Callback `enterNeutralMode`, which does nothing to the local node.
    EnterNeutral,
    /// Result of [`Input::Start`].
    Started(bool),
    /// The result of [`Input::GetActive`]. `Ok(None)` means that the lock is free.
    ActiveIs(Result<Option<Contents>, Code>),
    /// Callback `notifyFatalError`: the controller exits.
    Fatal(&'static str),
    /// The operation is over.
    Returned,
}

impl Code {
    /// `shouldRetry`: whether the outcome is unknown, so the operation should be retried.
    pub(super) const fn should_retry(self) -> bool {
        match self {
            Code::ConnectionLoss | Code::OperationTimeout => true,
            Code::NodeExists
            | Code::NoNode
            | Code::BadVersion
            | Code::SessionExpired
            | Code::Other => false,
        }
    }
}
