//! Rules of synchronization: what a learner is sent, and what it does before it says yes.
//!
//! Here: DIFF, TRUNC or SNAP; the leader's steps of a sync; the learner's steps at NEWLEADER.
//! Never here: the packets themselves.
//! Modelled on: 3.8.4 and 3.9.4 `LearnerHandler#syncFollower`, `#queueCommittedProposals`,
//! `Learner#syncWithLeader`; reference/zookeeper.md 9.2 has the order of every release.

use crate::protocols::zab::types::Zxid;

/// What a leader does for a learner whose last transaction is not in its log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Remedy {
    /// Sends what came after it.
    Diff,
    /// Has it cut to the last one before it.
    Trunc,
    /// Sends the whole state.
    Snap,
}

/// One step of a leader that brings a learner up to date.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SyncStep {
    /// Reads the committed log and queues what the learner lacks of it.
    Plan,
    /// `startForwarding`: queues what is outstanding, and from here on every packet.
    Forward,
    /// Sends the tree as it is now, if that is the plan, and then what is queued.
    State,
    /// NEWLEADER: the end of the sync.
    NewLeader,
    /// Holds no lock: the other threads go on.
    Yield,
}

/// Which of the proposals that came before NEWLEADER.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// All, through the log thread; they are applied at UPTODATE.
    All,
    /// Those whose COMMIT has come; appended and applied at once, and not acknowledged.
    Committed,
}

/// One step of a learner that hears NEWLEADER. What is left behind the acknowledgement is done at
/// UPTODATE.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NewLeaderStep {
    /// Write `currentEpoch`, and wait until it is durable.
    PersistEpoch,
    /// Keep the acknowledgements of transactions back until UPTODATE.
    HoldAcks,
    /// Write transactions to the log; wait for nothing.
    Log(Part),
    /// Wait until the log is durable.
    AwaitLog,
    /// Acknowledge NEWLEADER.
    Acknowledge,
}

/// What a sync goes by.
#[derive(Clone, Copy, Debug)]
pub struct SyncRules {
    /// Whether a learner, by its last transaction, has what the leader has.
    pub level: fn(Zxid, Zxid) -> bool,
    /// What helps a learner whose last transaction the leader does not know; beside it the first
    /// one that the leader has after it.
    pub remedy: fn(Zxid, Zxid) -> Remedy,
    /// What a leader does for a learner, in order.
    pub of_leader: &'static [SyncStep],
    /// What a learner does at NEWLEADER, in order.
    pub at_new_leader: &'static [NewLeaderStep],
    /// Whether what a sync applies is remembered for the syncs of others.
    pub remembered: bool,
    /// Whether a learner leaves when a proposal is missing.
    pub minds_gaps: bool,
    /// Whether a learner that syncs activates a configuration at its COMMITANDACTIVATE, by how many
    /// proposals lie before it in its queue.
    pub activates: fn(usize) -> bool,
    /// Whether the NEWLEADER of a leader that serves names a configuration that is only proposed.
    pub sends_open_config: bool,
}

impl SyncRules {
    /// The epoch first, then the log, which nobody awaits.
    pub const V3_8_4: SyncRules = SyncRules {
        level,
        remedy,
        of_leader: &[SyncStep::Plan, SyncStep::Forward, SyncStep::State, SyncStep::NewLeader],
        at_new_leader: &[
            NewLeaderStep::PersistEpoch,
            NewLeaderStep::Log(Part::All),
            NewLeaderStep::Acknowledge,
        ],
        remembered: false,
        minds_gaps: false,
        activates: |ahead| ahead == 0,
        sends_open_config: true,
    };

    /// What is committed first, then the epoch, then the acknowledgement. Unlike in 3.9.4, a
    /// configuration is activated if and only if it has committed (docs/upstream-bugs/README.md).
    pub const V3_9: SyncRules = SyncRules {
        at_new_leader: &[
            NewLeaderStep::Log(Part::Committed),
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

/// `syncFollower`: equal, or not.
fn level(learner: Zxid, leader: Zxid) -> bool {
    learner == leader
}

/// `queueCommittedProposals`: TRUNC never crosses an epoch.
const fn remedy(unknown: Zxid, next: Zxid) -> Remedy {
    if unknown.counter() == 0 {
        Remedy::Diff // a leader that has proposed nothing yet
    } else if next.epoch().0 == unknown.epoch().0 {
        Remedy::Trunc
    } else {
        Remedy::Snap
    }
}
