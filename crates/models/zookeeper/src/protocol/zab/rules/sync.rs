//! Synchronisation rules: DIFF, TRUNC or SNAP, and the order of the leader's and learner's steps.
//!
//! Follows ZooKeeper 3.8.4 and 3.9.4 `LearnerHandler#syncFollower`, `#queueCommittedProposals` and
//! `Learner#syncWithLeader`.

use crate::protocol::zab::types::Zxid;

/// What a leader does for a learner whose last transaction is not in its log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SyncStrategy {
    /// Sends the later transactions.
    Diff,
    /// Truncates the learner's log to the leader's preceding transaction.
    Trunc,
    /// Sends the whole state.
    Snap,
}

/// One step of a leader that brings a learner up to date.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SyncStep {
    /// Queues the committed transactions that the learner lacks.
    Plan,
    /// `startForwarding`: queues the outstanding proposals and all later packets.
    Forward,
    /// Sends a snapshot of the current tree if needed, then the queued packets.
    State,
    /// NEWLEADER: the end of the sync.
    NewLeader,
    /// Releases the lock so that other threads can run.
    Yield,
}

/// Selects which of the proposals received before NEWLEADER to log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LogScope {
    /// All, through the log thread; they are applied at UPTODATE.
    All,
    /// Those whose COMMIT has come; appended and applied at once, and not acknowledged.
    Committed,
}

/// One step of a learner's NEWLEADER handling. Steps after the acknowledgement run at UPTODATE.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NewLeaderStep {
    /// Write `currentEpoch`, and wait until it is durable.
    PersistEpoch,
    /// Keep the acknowledgements of transactions back until UPTODATE.
    HoldAcks,
    /// Write transactions to the log without waiting.
    Log(LogScope),
    /// Wait until the log is durable.
    AwaitLog,
    /// Acknowledge NEWLEADER.
    Acknowledge,
}

/// The switchable decisions of synchronisation.
#[derive(Clone, Copy, Debug)]
pub struct SyncRules {
    /// Whether the learner is up to date, given its last zxid and the leader's.
    pub level: fn(Zxid, Zxid) -> bool,
    /// How to synchronise a learner whose last zxid is unknown to the leader, given that zxid and
    /// the leader's next one.
    pub remedy: fn(Zxid, Zxid) -> SyncStrategy,
    /// What a leader does for a learner, in order.
    pub of_leader: &'static [SyncStep],
    /// What a learner does at NEWLEADER, in order.
    pub at_new_leader: &'static [NewLeaderStep],
    /// Whether transactions applied during a sync enter the committed log, which serves later
    /// DIFFs.
    pub remembered: bool,
    /// Whether a learner leaves when a proposal is missing.
    pub minds_gaps: bool,
    /// Whether a synchronising learner activates a configuration at COMMITANDACTIVATE, given the
    /// number of proposals queued before it.
    pub activates: fn(usize) -> bool,
    /// Whether a serving leader puts an uncommitted configuration in NEWLEADER.
    pub sends_open_config: bool,
}

impl SyncRules {
    /// Persists the epoch, then writes the log without waiting for it.
    pub const V3_8_4: SyncRules = SyncRules {
        level: is_up_to_date,
        remedy: choose_strategy,
        of_leader: &[SyncStep::Plan, SyncStep::Forward, SyncStep::State, SyncStep::NewLeader],
        at_new_leader: &[
            NewLeaderStep::PersistEpoch,
            NewLeaderStep::Log(LogScope::All),
            NewLeaderStep::Acknowledge,
        ],
        remembered: false,
        minds_gaps: false,
        activates: |ahead| ahead == 0,
        sends_open_config: true,
    };

    /// Persists committed transactions, then the epoch, then acknowledges. Unlike in 3.9.4, a
    /// configuration is activated if and only if it has committed (docs/upstream-bugs/README.md).
    pub const V3_9: SyncRules = SyncRules {
        at_new_leader: &[
            NewLeaderStep::Log(LogScope::Committed),
            NewLeaderStep::AwaitLog,
            NewLeaderStep::PersistEpoch,
            NewLeaderStep::Acknowledge,
        ],
        remembered: true,
        minds_gaps: true,
        activates: |_| true,
        sends_open_config: false,
        ..SyncRules::V3_8_4
    };
}

/// `syncFollower`: the zxids must be equal.
fn is_up_to_date(learner: Zxid, leader: Zxid) -> bool {
    learner == leader
}

/// `queueCommittedProposals`: TRUNC never crosses an epoch.
const fn choose_strategy(unknown: Zxid, next: Zxid) -> SyncStrategy {
    if unknown.counter() == 0 {
        SyncStrategy::Diff // a leader that has proposed nothing yet
    } else if next.epoch().0 == unknown.epoch().0 {
        SyncStrategy::Trunc
    } else {
        SyncStrategy::Snap
    }
}
