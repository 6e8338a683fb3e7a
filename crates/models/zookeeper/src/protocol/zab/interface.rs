//! Inputs and effects of a ZAB peer, quorum packets, and the traits for the replicated state and
//! storage.
//!
//! Follows ZooKeeper 3.8.4 `QuorumPacket`, the `Leader` type codes, `ZKDatabase` and
//! `FileTxnSnapLog`. Observer packets (INFORM) are not modelled.

use std::fmt::Debug;

use hadr_core::engine::time::SimDuration;

use super::types::{Epoch, Link, Notification, Sid, Vote, Zxid};
use super::verifier::{QuorumVerifier, Views, Voters};

/// The deterministic state machine that ZAB replicates.
pub trait Machine: Clone + Default + Debug {
    /// An idempotent transaction. Cheap to clone: logs, proposals and packets share it.
    type Txn: Clone + Debug;
    /// The result of applying a transaction, such as replies and watch events.
    type Outcome: Clone + Debug;
    /// Applies a transaction.
    fn apply(&mut self, zxid: Zxid, txn: &Self::Txn) -> Self::Outcome;
    /// The state that another thread sees after only the first part of a transaction. `None` if the
    /// transaction is applied atomically.
    fn midway(&self, _zxid: Zxid, _txn: &Self::Txn) -> Option<Self> {
        None
    }
    /// The new voters, if this is an `OpCode.reconfig` transaction.
    fn reconfig(txn: &Self::Txn) -> Option<Voters>;
}

/// A logged transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Logged<T> {
    pub zxid: Zxid,
    pub txn: T,
}

/// Read access to the server's volume, including data that is written but not yet synced.
pub trait Volume<M: Machine> {
    /// The newest readable snapshot, ignoring those after `newest` if it is given.
    fn snapshot(&self, newest: Option<Zxid>) -> Option<(Zxid, M)>;
    /// `getLastLoggedZxid`: the highest zxid in the snapshots and the log.
    fn last_logged(&self) -> Zxid;
    /// Every record of the log after `zxid`, in the order of the files.
    fn log_after(&self, zxid: Zxid) -> Vec<Logged<M::Txn>>;
    /// `getProposalsFromTxnLog`: the records starting with the file that holds `zxid`. `None` if
    /// they exceed `snapshotSizeFactor`, the log starts after `zxid`, or `one_file` is set and they
    /// span several files.
    fn log_for_sync(&self, zxid: Zxid, one_file: bool) -> Option<Vec<Logged<M::Txn>>>;
    /// Whether a log file exists for TRUNC to truncate.
    fn has_log(&self) -> bool;
    /// Whether the disk has free space.
    fn has_room(&self) -> bool;
    /// Whether the `initialize` file exists. An operator creates it for a new server.
    fn is_meant_to_be_empty(&self) -> bool;
    /// The file `acceptedEpoch`.
    fn accepted_epoch(&self) -> Option<Epoch>;
    /// The file `currentEpoch`.
    fn current_epoch(&self) -> Option<Epoch>;
    /// The file `currentEpoch.tmp`, left by an interrupted write of `currentEpoch`.
    fn current_epoch_tmp(&self) -> Option<Epoch>;
    /// The dynamic file and its `.next`, if the server has ever written them.
    fn views(&self) -> Option<Views>;
}

/// A packet from a learner to the leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ToLeader {
    /// FOLLOWERINFO: starts discovery.
    FollowerInfo {
        sid: Sid,
        /// The highest epoch it promised.
        accepted_epoch: Epoch,
        /// The version of its committed configuration.
        version: Zxid,
    },
    /// ACKEPOCH: the promise.
    AckEpoch {
        /// The learner's current epoch, or `None` (upstream: -1) if it had already accepted the
        /// proposed epoch.
        current_epoch: Option<Epoch>,
        /// Its last processed zxid, as read before FOLLOWERINFO.
        last_zxid: Zxid,
    },
    /// ACK of a transaction, or of NEWLEADER or UPTODATE if the zxid's counter is 0.
    Ack { zxid: Zxid },
    /// Any other packet. The server process handles its payload.
    Other,
}

/// A packet from the leader to a learner.
#[derive(Clone, Debug)]
pub enum ToLearner<M: Machine> {
    /// LEADERINFO: proposes an epoch.
    LeaderInfo {
        epoch: Epoch,
    },
    /// DIFF: transactions follow.
    Diff {
        /// The leader's last committed zxid, or the learner's if equal.
        zxid: Zxid,
    },
    /// TRUNC: truncate the log. Transactions may follow.
    Trunc {
        /// The last zxid to keep.
        zxid: Zxid,
    },
    /// SNAP: the whole state.
    Snap {
        /// The state's zxid.
        zxid: Zxid,
        state: M,
    },
    /// NEWLEADER: end of the sync's payload.
    NewLeader {
        epoch: Epoch,
        /// The configuration of the new epoch.
        config: QuorumVerifier,
    },
    /// UPTODATE: start serving.
    UpToDate,
    Proposal(Logged<M::Txn>),
    Commit {
        zxid: Zxid,
    },
    /// COMMITANDACTIVATE: the commit of a configuration.
    CommitAndActivate {
        zxid: Zxid,
        /// The leader of the new configuration.
        designated: Sid,
    },
    Ping {
        /// The leader's last proposal.
        zxid: Zxid,
    },
    /// Any other packet. The server process handles its payload.
    Other,
}

/// Timers of a peer; at most one of each is armed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer {
    /// The election's poll.
    Poll,
    /// The leader's main thread waits for a quorum of epochs or acknowledgements.
    Leader,
    /// The leader's half tick.
    HalfTick,
    /// A learner handler's timeout for a read or a quorum wait.
    Handler(Link),
    /// The learner's connect timeout, retry delay or read timeout.
    Learner,
    /// The log thread waits to fill a batch (`flushDelay`).
    Log,
}

/// A write whose completion is reported to the peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum WriteKind {
    /// The file `acceptedEpoch`.
    AcceptedEpoch,
    /// The file `currentEpoch`.
    CurrentEpoch,
    /// A snapshot with fsync and rename.
    Snapshot,
    /// The log's fsync.
    Log,
    /// The dynamic file, or its `.next`.
    Views,
}

/// Identifies a write, so that completions from an earlier role can be recognised.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Ticket {
    /// What was written.
    pub kind: WriteKind,
    /// How many roles the process had taken when it issued the write.
    pub reign: u32,
}

/// An event delivered to a peer.
#[derive(Clone, Debug)]
pub enum Input<M: Machine> {
    /// A notification came in over the election port, or looped back.
    Notification(Notification),
    /// A timer fired.
    Timer {
        timer: Timer,
        /// `haveDelivered`: some send queue is empty. Only used for `Timer::Poll`.
        delivered: bool,
    },
    /// A write completed. The flag is false after a disk error.
    Written(Ticket, bool),
    /// The previous role has finished shutting down.
    ShutDown,
    /// The quorum port is bound and the database loaded (with its snapshot).
    LeaderLoaded,
    /// The leader's server has started.
    ServerStarted,
    /// A learner connected to the quorum port.
    LearnerConnected(Link),
    /// A learner sent a packet.
    LearnerPacket(Link, ToLeader),
    /// A learner's connection ended.
    LearnerLost(Link),
    /// The connection to the leader is up.
    LeaderConnected,
    /// The connect to the leader failed.
    LeaderRefused,
    /// The leader sent a packet.
    LeaderPacket(ToLearner<M>),
    /// The connection to the leader ended.
    LeaderLost,
    /// A prepared transaction of the leader's own pipeline; takes the next zxid.
    Propose(M::Txn),
}

/// Why a role ended, in the words of upstream's shutdown message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StepDownReason(pub &'static str);

/// An action that the process performs for the peer. Effects are performed in order.
#[derive(Clone, Debug)]
pub enum Effect<M: Machine> {
    /// Pass a notification to the connection manager, or loop it back if it is addressed to this
    /// server.
    Notify { to: Sid, notification: Notification },
    /// `connectAll`.
    ConnectAll,
    /// `QuorumCnxManager#halt`: close the election port and its connections, and drop queued
    /// notifications.
    CloseElectionPort,
    /// Listen on the election port again.
    OpenElectionPort,
    /// Arm a timer; replaces its armed predecessor.
    Arm(Timer, SimDuration),
    /// Cancel a timer.
    Cancel(Timer),
    /// `lookForLeader` began.
    Looking,
    /// `lookForLeader` returned.
    Elected(Vote),
    /// Bind the quorum port, load the database, write a snapshot without fsync, then deliver
    /// [`Input::LeaderLoaded`].
    OpenQuorumPort,
    /// A quorum has acknowledged NEWLEADER: start the server, then deliver
    /// [`Input::ServerStarted`].
    StartServer { epoch: Epoch },
    /// Write to a learner.
    ToLearner(Link, ToLearner<M>),
    /// Close a learner's connection.
    CloseLearner(Link),
    /// Connect to the leader's quorum port.
    DialLeader(Sid),
    /// Abort or close the connection to the leader.
    HangUp,
    /// Write to the leader.
    ToLeader(ToLeader),
    /// Answer a PING, with the touched sessions.
    ReplyPing(Zxid),
    /// Write `acceptedEpoch` (tmp, fsync, rename).
    WriteAcceptedEpoch(Epoch, Ticket),
    /// Write `currentEpoch` (tmp, fsync, rename).
    WriteCurrentEpoch(Epoch, Ticket),
    /// Write the dynamic file and its `.next` (tmp, fsync, rename).
    WriteViews(Views, Ticket),
    /// Write a snapshot: atomically (tmp, fsync, rename) with a ticket, otherwise in place without
    /// fsync.
    WriteSnapshot(Zxid, M, Option<Ticket>),
    /// Append to the log.
    Append(Logged<M::Txn>),
    /// Make the log durable.
    SyncLog(Ticket),
    /// The next append begins a new log file.
    RollLog,
    /// Truncate the log after this zxid, without fsync. The next append starts a new file.
    TruncateLog(Zxid),
    /// Remove the snapshots that are newer than this.
    RemoveSnapshots(Zxid),
    /// A transaction was committed and applied to the machine.
    Committed { logged: Logged<M::Txn>, outcome: M::Outcome },
    /// The peer is now serving as leader.
    Leads(Epoch),
    /// The peer is now serving as follower.
    Follows(Epoch),
    /// End the role: close client connections and the quorum port, shut down, then deliver
    /// [`Input::ShutDown`].
    StepDown {
        /// The reason for stepping down.
        leave: StepDownReason,
        /// Whether a server had been running.
        served: bool,
    },
    /// Exit the process, as upstream does at this point.
    Exit(&'static str),
}
