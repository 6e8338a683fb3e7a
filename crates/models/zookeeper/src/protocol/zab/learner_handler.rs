//! The leader's per-learner state: phase, deadlines and queued packets.
//!
//! Follows ZooKeeper 3.8.4 `LearnerHandler` and `LearnerHandler.SyncLimitCheck`.

use std::collections::VecDeque;

use hadr_core::engine::time::{Monotonic, SimDuration};

use super::interface::ToLeader;
use super::types::{Sid, Zxid};

/// The state of the handler's thread.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum State {
    /// Reads FOLLOWERINFO.
    Hello,
    /// Blocked in `getEpochToPropose`.
    AwaitEpoch,
    /// Reads ACKEPOCH.
    AckEpoch,
    /// Blocked in `waitForEpochAck`.
    AwaitEpochAck,
    /// Brings the learner up to date.
    Syncing,
    /// Still synchronising, but new proposals and commits are already forwarded.
    Forwarding,
    /// Reads the first packet after NEWLEADER.
    NewLeaderAck,
    /// Blocked in `waitForNewLeaderAck`.
    AwaitNewLeaderQuorum,
    /// Blocked in `waitForStartup`.
    AwaitStartup,
    /// Reads packets in the broadcast phase.
    Active,
}

impl State {
    /// Whether the thread is blocked and cannot read.
    pub const fn blocked(self) -> bool {
        match self {
            State::AwaitEpoch
            | State::AwaitEpochAck
            | State::Syncing
            | State::Forwarding
            | State::AwaitNewLeaderQuorum
            | State::AwaitStartup => true,
            State::Hello | State::AckEpoch | State::NewLeaderAck | State::Active => false,
        }
    }

    /// Whether live proposals go to this learner, and the sender thread runs.
    pub const fn forwarding(self) -> bool {
        match self {
            State::Forwarding
            | State::NewLeaderAck
            | State::AwaitNewLeaderQuorum
            | State::AwaitStartup
            | State::Active => true,
            State::Hello
            | State::AwaitEpoch
            | State::AckEpoch
            | State::AwaitEpochAck
            | State::Syncing => false,
        }
    }
}

/// One connection of the quorum port.
#[derive(Clone, Debug)]
pub struct LearnerHandler {
    pub state: State,
    /// The learner's id, known after FOLLOWERINFO.
    pub sid: Option<Sid>,
    /// `tickOfNextAckDeadline`.
    pub deadline_tick: u64,
    /// When the current read or wait began: at the last packet or state change.
    pub since: Monotonic,
    /// Packets that came while it was blocked.
    pub inbox: VecDeque<ToLeader>,
    /// The connection ended while it was blocked.
    pub broken: bool,
    /// Proposals written and not acknowledged.
    pub sync_limit: SyncLimitCheck,
    /// The learner's last zxid, from ACKEPOCH.
    pub last_zxid: Zxid,
}

impl LearnerHandler {
    /// Creates the handler for a newly accepted connection.
    pub fn new(now: Monotonic, deadline_tick: u64) -> LearnerHandler {
        LearnerHandler {
            state: State::Hello,
            sid: None,
            deadline_tick,
            since: now,
            inbox: VecDeque::new(),
            broken: false,
            sync_limit: SyncLimitCheck::default(),
            last_zxid: Zxid::ZERO,
        }
    }

    /// Changes state and restarts the read or wait timeout.
    pub fn enter(&mut self, state: State, now: Monotonic) {
        self.state = state;
        self.since = now;
    }

    /// `synced`: whether the learner is connected and within its acknowledgement deadline.
    pub const fn synced(&self, tick: u64) -> bool {
        !self.broken && tick <= self.deadline_tick
    }
}

/// Watches the oldest unacknowledged PROPOSAL, and the newest after it.
#[derive(Clone, Debug, Default)]
pub struct SyncLimitCheck {
    started: bool,
    current: Option<(Zxid, Monotonic)>,
    next: Option<(Zxid, Monotonic)>,
}

impl SyncLimitCheck {
    /// Starts checking, once NEWLEADER has been acknowledged.
    pub const fn start(&mut self) {
        self.started = true;
    }

    /// A PROPOSAL was written.
    pub const fn written(&mut self, zxid: Zxid, now: Monotonic) {
        if !self.started {
            return;
        }
        if self.current.is_none() {
            self.current = Some((zxid, now));
        } else {
            self.next = Some((zxid, now));
        }
    }

    /// An ACK was read.
    pub fn acknowledged(&mut self, zxid: Zxid) {
        if self.current.is_some_and(|(oldest, _)| oldest == zxid) {
            self.current = self.next.take();
        } else if self.next.is_some_and(|(newest, _)| newest == zxid) {
            self.next = None;
        }
    }

    /// Whether the oldest tracked proposal, if any, was sent less than `limit` ago.
    pub fn holds(&self, now: Monotonic, limit: SimDuration) -> bool {
        self.current.is_none_or(|(_, written)| now.since(written) < limit)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sync_limit_tracks_oldest_and_newest_proposal() {
        let at = |s: u64| Monotonic::from_nanos(s * 1_000_000_000);
        let limit = SimDuration::from_secs(10);
        let mut check = SyncLimitCheck::default();
        check.written(Zxid(1), at(0)); // before the NEWLEADER acknowledgement: not watched
        check.start();
        check.written(Zxid(2), at(1));
        check.written(Zxid(3), at(2));
        check.written(Zxid(4), at(8));
        assert!(check.holds(at(10), limit));
        assert!(!check.holds(at(11), limit));
        check.acknowledged(Zxid(2)); // now 4 is watched; 3 was forgotten
        assert!(check.holds(at(17), limit));
        assert!(!check.holds(at(18), limit));
    }
}
