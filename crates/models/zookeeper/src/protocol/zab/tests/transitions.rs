//! State transition tests for the learner and the leader, driving one peer with scripted inputs.

use std::collections::VecDeque;

use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::protocol::Outbox;

use super::super::interface::{Input, Logged, Ticket, Timer, ToLeader, ToLearner};
use super::super::peer::Peer;
use super::super::rules::Rules;
use super::super::types::{
    Ballot, Epoch, Link, Notification, PeerState, Round, Settings, Sid, Zxid,
};
use super::super::verifier::QuorumVerifier;
use super::disk::{Disk, RecordingMachine};
use super::effect_labels::{labels, tickets};

pub(super) fn z(epoch: u32, counter: u32) -> Zxid {
    Zxid::of(Epoch(epoch), counter)
}

pub(super) fn logged(epoch: u32, counter: u32) -> Logged<u64> {
    Logged { zxid: z(epoch, counter), txn: u64::from(counter) }
}

pub(super) struct Harness {
    pub(super) peer: Peer<RecordingMachine>,
    pub(super) disk: Disk,
    pub(super) now: Monotonic,
    pub(super) writes: VecDeque<Ticket>,
}

impl Harness {
    /// Server `me` of three, whose disk holds (1, 1) and (1, 2) of epoch 1.
    fn new(me: u32) -> Harness {
        Harness::with_rules(me, Rules::V3_8_4)
    }

    fn with_rules(me: u32, rules: Rules) -> Harness {
        let disk = Disk {
            log: vec![logged(1, 1), logged(1, 2)],
            synced: 2,
            accepted_epoch: Some(Epoch(1)),
            current_epoch: Some(Epoch(1)),
            ..Disk::default()
        };
        let mut peer = Peer::recover(Settings::sample(me, 3), rules, &disk);
        peer.start(&mut Outbox::default());
        Harness { peer, disk, now: Monotonic::default(), writes: VecDeque::new() }
    }

    pub(super) fn input(&mut self, input: Input<RecordingMachine>) -> Vec<String> {
        let mut out = Outbox::default();
        self.peer.step(self.now, input, &self.disk, &mut out);
        assert_eq!(out.broken, [""; 0]);
        self.writes.extend(tickets(&out.effects));
        labels(&out.effects)
    }

    /// Completes the oldest pending write.
    pub(super) fn complete_write(&mut self) -> Vec<String> {
        let ticket = self.writes.pop_front().expect("a write is in flight");
        self.input(Input::Written(ticket, true))
    }

    pub(super) fn after(&mut self, delay: SimDuration, timer: Timer) -> Vec<String> {
        self.now = self.now + delay;
        self.input(Input::Timer { timer, delivered: true })
    }

    pub(super) fn leader_sends(&mut self, packet: ToLearner<RecordingMachine>) -> Vec<String> {
        self.input(Input::LeaderPacket(packet))
    }

    pub(super) fn learner_sends(&mut self, link: u64, packet: ToLeader) -> Vec<String> {
        self.input(Input::LearnerPacket(Link(link), packet))
    }

    fn votes(&mut self, from: u32, leader: u32) {
        let ballot = Ballot { epoch: Epoch(1), zxid: z(1, 2), leader: Sid(leader) };
        let (round, state) = (Round(1), PeerState::Looking);
        self.input(Input::Notification(Notification {
            from: Sid(from),
            ballot,
            round,
            state,
            config: QuorumVerifier::STATIC,
        }));
    }

    /// Server 1, after electing server 3.
    fn follower() -> Harness {
        Harness::follower_with(Rules::V3_8_4)
    }

    fn follower_with(rules: Rules) -> Harness {
        let mut harness = Harness::with_rules(1, rules);
        harness.votes(3, 3);
        harness.votes(1, 3);
        assert_eq!(harness.after(SimDuration::from_millis(200), Timer::Poll), ["dial 3"]);
        harness
    }

    /// A follower that has accepted epoch 2 and is waiting to synchronise.
    fn syncing() -> Harness {
        Harness::syncing_with(Rules::V3_8_4)
    }

    pub(super) fn syncing_with(rules: Rules) -> Harness {
        let mut harness = Harness::follower_with(rules);
        assert_eq!(harness.input(Input::LeaderConnected), ["FOLLOWERINFO 1"]);
        assert_eq!(
            harness.leader_sends(ToLearner::LeaderInfo { epoch: Epoch(2) }),
            ["acceptedEpoch:=2"] // durable before the promise is sent
        );
        assert_eq!(harness.complete_write(), ["ACKEPOCH 1 1.2"]);
        harness
    }

    /// Elects 3 once more, and connects.
    pub(super) fn dial_again(&mut self) {
        let round = Round(self.peer.current_vote().round.0 + 9);
        for from in [3, 1] {
            let ballot = Ballot { epoch: Epoch(9), zxid: z(9, 9), leader: Sid(3) };
            let state = PeerState::Looking;
            self.input(Input::Notification(Notification {
                from: Sid(from),
                ballot,
                round,
                state,
                config: QuorumVerifier::STATIC,
            }));
        }
        self.after(SimDuration::from_millis(200), Timer::Poll);
        self.input(Input::LeaderConnected);
    }

    /// Reconnects to the same leader, whose epoch is already accepted.
    pub(super) fn follow_again(&mut self) {
        self.dial_again();
        self.leader_sends(ToLearner::LeaderInfo { epoch: Epoch(2) });
    }

    /// A follower that serves in epoch 2.
    fn following() -> Harness {
        let mut harness = Harness::syncing();
        harness.leader_sends(ToLearner::Diff { zxid: z(1, 2) });
        harness
            .leader_sends(ToLearner::NewLeader { epoch: Epoch(2), config: QuorumVerifier::STATIC });
        harness.complete_write();
        harness.leader_sends(ToLearner::UpToDate);
        harness
    }

    /// Server 3, which has won; 2 and 1 have connected on links 1 and 2.
    fn leader() -> Harness {
        Harness::leader_with(Rules::V3_8_4)
    }

    fn leader_with(rules: Rules) -> Harness {
        let mut harness = Harness::with_rules(3, rules);
        harness.votes(2, 3);
        harness.votes(3, 3);
        assert_eq!(harness.after(SimDuration::from_millis(200), Timer::Poll), ["open"]);
        for link in [1, 2] {
            assert!(harness.input(Input::LearnerConnected(Link(link))).is_empty());
        }
        let info =
            ToLeader::FollowerInfo { sid: Sid(2), accepted_epoch: Epoch(1), version: Zxid::ZERO };
        // In the backlog until the database is loaded.
        assert!(harness.learner_sends(1, info).is_empty());
        assert_eq!(harness.input(Input::LeaderLoaded), ["acceptedEpoch:=2"]);
        assert_eq!(harness.complete_write(), ["1<LEADERINFO 2"]);
        harness
    }

    /// A serving leader of epoch 2, followed by server 2 (link 1). Server 1 (link 2) has sent
    /// nothing.
    fn broadcasting() -> Harness {
        Harness::broadcasting_with(Rules::V3_8_4)
    }

    pub(super) fn broadcasting_with(rules: Rules) -> Harness {
        let mut harness = Harness::leader_with(rules);
        let ack = ToLeader::AckEpoch { current_epoch: Some(Epoch(1)), last_zxid: z(1, 2) };
        let mut effects = harness.learner_sends(1, ack);
        // Some rules yield up to twice during the sync.
        for _gap in 0..2 {
            effects.extend(harness.after(SimDuration::from_millis(2), Timer::Handler(Link(1))));
        }
        assert_eq!(effects, ["currentEpoch:=2", "1<DIFF 1.2", "1<NEWLEADER 2"]);
        assert!(harness.complete_write().is_empty()); // its own acknowledgement
        assert_eq!(harness.learner_sends(1, ToLeader::Ack { zxid: z(2, 0) }), ["start 2"]);
        assert_eq!(harness.input(Input::ServerStarted), ["leads 2", "1<UPTODATE"]);
        harness
    }
}

#[test]
fn tries_leader_five_times_100_ms_apart() {
    let mut harness = Harness::follower();
    for _ in 0..4 {
        assert!(harness.input(Input::LeaderRefused).is_empty());
        assert_eq!(harness.after(SimDuration::from_millis(100), Timer::Learner), ["dial 3"]);
    }
    assert_eq!(harness.input(Input::LeaderRefused), ["hang up", "leave: Failed connect to leader"]);
}

#[test]
fn unreachable_leader_exhausts_connect_timeout() {
    let mut harness = Harness::follower();
    let budget = SimDuration::from_secs(20);
    let effects = harness.after(budget, Timer::Learner);
    assert_eq!(effects, ["hang up", "hang up", "leave: Failed connect to leader"]);
}

#[test]
fn learner_promises_only_newer_epochs() {
    let mut harness = Harness::follower();
    harness.input(Input::LeaderConnected);
    let effects = harness.leader_sends(ToLearner::LeaderInfo { epoch: Epoch(1) });
    assert_eq!(effects, ["ACKEPOCH - 1.2"]);
    let mut harness = Harness::follower();
    harness.input(Input::LeaderConnected);
    let effects = harness.leader_sends(ToLearner::LeaderInfo { epoch: Epoch(0) });
    assert_eq!(effects[1], "leave: Leaders epoch is less than accepted epoch");
}

/// 3.8.4 persists the epoch, then writes the log and acknowledges without waiting for the fsync.
#[test]
fn diff_newleader_ack_waits_only_for_epoch() {
    let mut harness = Harness::syncing();
    harness.leader_sends(ToLearner::Diff { zxid: z(1, 3) });
    harness.leader_sends(ToLearner::Proposal(logged(1, 3)));
    harness.leader_sends(ToLearner::Commit { zxid: z(1, 3) });
    let effects = harness
        .leader_sends(ToLearner::NewLeader { epoch: Epoch(2), config: QuorumVerifier::STATIC });
    assert_eq!(effects, ["currentEpoch:=2"]);
    assert_eq!(harness.complete_write(), ["append 1.3", "fsync", "ACK 2.0"]);
    assert_eq!(harness.peer.database().last_processed(), z(1, 2)); // not applied
    let effects = harness.leader_sends(ToLearner::UpToDate);
    assert_eq!(effects, ["ACK 2.0", "follows 2", "commit 1.3"]);
    assert_eq!(harness.complete_write(), ["ACK 1.3"]); // served before its own fsync
}

#[test]
fn trunc_snapshots_without_fsync() {
    let mut harness = Harness::syncing();
    assert_eq!(harness.leader_sends(ToLearner::Trunc { zxid: z(1, 1) }), ["cut 1.1"]);
    assert_eq!(harness.peer.database().last_processed(), z(1, 1));
    harness.leader_sends(ToLearner::Proposal(logged(2, 1)));
    harness.leader_sends(ToLearner::Commit { zxid: z(2, 1) });
    // applied in memory immediately
    assert_eq!(harness.peer.database().last_processed(), z(2, 1));
    let effects = harness
        .leader_sends(ToLearner::NewLeader { epoch: Epoch(2), config: QuorumVerifier::STATIC });
    assert_eq!(effects, ["snapshot 2.1", "currentEpoch:=2"]);
    assert_eq!(harness.complete_write(), ["ACK 2.0"]);
}

#[test]
fn snap_is_durable_before_the_epoch() {
    let mut harness = Harness::syncing();
    let state = RecordingMachine { applied: vec![(z(1, 9), 9)] };
    harness.leader_sends(ToLearner::Snap { zxid: z(1, 9), state });
    let effects = harness
        .leader_sends(ToLearner::NewLeader { epoch: Epoch(2), config: QuorumVerifier::STATIC });
    assert_eq!(effects, ["snapshot+fsync 1.9"]);
    assert_eq!(harness.complete_write(), ["currentEpoch:=2"]);
    assert_eq!(harness.complete_write(), ["ACK 2.0"]);
}

#[test]
fn late_commit_of_earlier_proposal_aborts_sync() {
    let mut harness = Harness::syncing();
    harness.leader_sends(ToLearner::Diff { zxid: z(1, 2) });
    harness.leader_sends(ToLearner::Proposal(logged(1, 3)));
    harness.leader_sends(ToLearner::NewLeader { epoch: Epoch(2), config: QuorumVerifier::STATIC });
    harness.complete_write();
    let effects = harness.leader_sends(ToLearner::Commit { zxid: z(1, 3) });
    assert_eq!(effects[1], "leave: NullPointerException: no proposal for the commit");
    // 3.8.4: no fast-forward; it votes with the tree behind its log, and the new epoch.
    harness.disk.log.push(logged(1, 3));
    assert_eq!(harness.input(Input::ShutDown), ["looking"]);
    assert_eq!(harness.peer.database().last_processed(), z(1, 2));
    assert_eq!(harness.peer.epochs(), (Epoch(2), Epoch(2)));
}

#[test]
fn a_proposal_after_newleader_is_logged_at_uptodate() {
    let mut harness = Harness::syncing();
    harness.leader_sends(ToLearner::Diff { zxid: z(1, 2) });
    harness.leader_sends(ToLearner::NewLeader { epoch: Epoch(2), config: QuorumVerifier::STATIC });
    harness.complete_write();
    harness.leader_sends(ToLearner::Proposal(logged(2, 1)));
    harness.leader_sends(ToLearner::Commit { zxid: z(2, 1) });
    let effects = harness.leader_sends(ToLearner::UpToDate);
    assert_eq!(effects, ["ACK 2.0", "follows 2", "append 2.1", "fsync", "commit 2.1"]);
}

#[test]
fn follower_stops_on_timeout_or_unmatched_commit() {
    let mut harness = Harness::following();
    assert_eq!(harness.leader_sends(ToLearner::Ping { zxid: z(2, 0) }), ["PONG"]);
    harness.leader_sends(ToLearner::Proposal(logged(2, 1)));
    let effects = harness.leader_sends(ToLearner::Commit { zxid: z(2, 7) });
    assert_eq!(effects, ["exit: UNMATCHED_TXN_COMMIT"]);
    let mut harness = Harness::following();
    assert!(harness.after(SimDuration::from_secs(9), Timer::Learner).is_empty());
    let effects = harness.after(SimDuration::from_secs(1), Timer::Learner);
    assert_eq!(effects[1], "leave: SocketTimeoutException: Read timed out");
    // The local log is replayed, including uncommitted transactions.
    harness.disk.log.push(logged(2, 1));
    harness.input(Input::ShutDown);
    assert_eq!(harness.peer.database().last_processed(), z(2, 1));
}

#[test]
fn leader_drops_more_recent_follower() {
    let mut harness = Harness::leader();
    let ack = ToLeader::AckEpoch { current_epoch: Some(Epoch(1)), last_zxid: z(1, 3) };
    assert_eq!(harness.learner_sends(1, ack), ["1<close"]);
}

#[test]
fn repeated_ackepoch_is_not_counted() {
    let mut harness = Harness::leader();
    let ack = ToLeader::AckEpoch { current_epoch: None, last_zxid: z(1, 2) };
    assert!(harness.learner_sends(1, ack).is_empty()); // no quorum yet
}

#[test]
fn a_quorum_of_newleader_acknowledgements_starts_the_server() {
    let mut harness = Harness::broadcasting();
    assert_eq!(harness.peer.database().last_processed(), z(2, 0));
    // A third server joins. The epoch is already chosen, so its sync starts immediately.
    let info =
        ToLeader::FollowerInfo { sid: Sid(1), accepted_epoch: Epoch(1), version: Zxid::ZERO };
    assert_eq!(harness.learner_sends(2, info), ["2<LEADERINFO 2"]);
    let effects = harness.input(Input::Propose(1));
    assert_eq!(effects, ["1<PROPOSAL 2.1", "append 2.1", "fsync"]);
    let ack = ToLeader::AckEpoch { current_epoch: Some(Epoch(1)), last_zxid: z(1, 1) };
    assert_eq!(
        harness.learner_sends(2, ack),
        ["2<DIFF 1.2", "2<PROPOSAL 1.2", "2<COMMIT 1.2", "2<PROPOSAL 2.1", "2<NEWLEADER 2"]
    );
    // An ACK with the wrong zxid is not counted, but the handler proceeds (ZOOKEEPER-4685).
    assert_eq!(harness.learner_sends(2, ToLeader::Ack { zxid: z(2, 1) }), ["2<UPTODATE"]);
}

#[test]
fn leader_commits_in_order_on_quorum() {
    let mut harness = Harness::broadcasting();
    harness.input(Input::Propose(1));
    harness.input(Input::Propose(2));
    assert!(harness.learner_sends(1, ToLeader::Ack { zxid: z(2, 1) }).is_empty()); // one of three
    assert_eq!(harness.complete_write(), ["append 2.2", "fsync", "1<COMMIT 2.1", "commit 2.1"]);
    assert!(harness.learner_sends(1, ToLeader::Ack { zxid: z(2, 2) }).is_empty());
    assert_eq!(harness.complete_write(), ["1<COMMIT 2.2", "commit 2.2"]);
}

#[test]
fn pings_each_half_tick_and_checks_quorum_each_tick() {
    let mut harness = Harness::broadcasting();
    let half = SimDuration::from_secs(1);
    assert_eq!(harness.after(half, Timer::HalfTick), ["1<PING"]);
    harness.input(Input::LearnerLost(Link(1)));
    let effects = harness.after(half, Timer::HalfTick); // completes a tick
    assert_eq!(effects.last().map(String::as_str), Some("leave: Not sufficient followers synced"));
}

/// Upstream keeps leading, and the voter cannot join until the leader changes.
#[test]
fn patched_leader_steps_down_for_later_epoch() {
    for (rules, steps_down) in [(Rules::V3_8_4, false), (Rules::V3_9, true)] {
        let mut harness = Harness::broadcasting_with(rules);
        let info =
            ToLeader::FollowerInfo { sid: Sid(1), accepted_epoch: Epoch(3), version: Zxid::ZERO };
        assert_eq!(harness.learner_sends(2, info), ["2<LEADERINFO 2"]);
        let effects = harness.after(SimDuration::from_secs(1), Timer::HalfTick);
        let leaves =
            effects.iter().any(|effect| effect == "leave: A voter has promised a later epoch");
        assert_eq!(leaves, steps_down, "{effects:?}");
    }
}

/// `ZooKeeperCriticalThread`: the role continues until the main thread notices the dead log thread.
#[test]
fn failed_log_write_ends_role_at_next_check() {
    let mut harness = Harness::broadcasting();
    harness.input(Input::Propose(1));
    let failed = harness.writes.pop_front().expect("the fsync");
    assert!(harness.input(Input::Written(failed, false)).is_empty());
    assert!(harness.peer.failed());
    assert_eq!(harness.input(Input::Propose(2)), ["1<PROPOSAL 2.2"]); // not logged locally
    let effects = harness.after(SimDuration::from_secs(1), Timer::HalfTick);
    assert_eq!(effects, ["fsync", "1<close", "2<close", "leave: Unexpected internal error"]);

    let mut harness = Harness::following();
    harness.leader_sends(ToLearner::Proposal(logged(2, 1)));
    let failed = harness.writes.pop_front().expect("the fsync");
    assert!(harness.input(Input::Written(failed, false)).is_empty());
    let effects = harness.leader_sends(ToLearner::Ping { zxid: z(2, 1) });
    assert_eq!(effects, ["PONG", "hang up", "leave: Unexpected internal error"]);
}

/// `SyncRequestProcessor#shutdown` joins the thread, so the next election waits for the current
/// fsync and the queued transactions.
#[test]
fn step_down_waits_for_log_flush() {
    let mut harness = Harness::broadcasting();
    harness.input(Input::Propose(1));
    harness.input(Input::Propose(2));
    harness.input(Input::LearnerLost(Link(1)));
    harness.after(SimDuration::from_secs(1), Timer::HalfTick);
    let effects = harness.after(SimDuration::from_secs(1), Timer::HalfTick);
    assert_eq!(effects, ["2<close", "leave: Not sufficient followers synced"]);
    assert!(harness.input(Input::ShutDown).is_empty());
    assert_eq!(harness.complete_write(), ["append 2.2", "fsync"]);
    assert_eq!(harness.complete_write(), ["looking"]);
}

/// `FileTxnLog` is synchronised, so a new follower role waits for the old thread's fsync.
#[test]
fn unjoined_fsync_blocks_next_role() {
    let mut harness = Harness::following();
    harness.leader_sends(ToLearner::Proposal(logged(2, 1)));
    let old = harness.writes.pop_front().expect("an fsync");
    harness.input(Input::LeaderLost);
    assert_eq!(harness.input(Input::ShutDown), ["looking"]);
    harness.follow_again();
    harness.leader_sends(ToLearner::Diff { zxid: z(2, 1) });
    harness.leader_sends(ToLearner::Proposal(logged(2, 1)));
    harness.leader_sends(ToLearner::NewLeader { epoch: Epoch(2), config: QuorumVerifier::STATIC });
    assert_eq!(harness.complete_write(), ["ACK 2.0"]);
    assert_eq!(harness.input(Input::Written(old, true)), ["append 2.1", "fsync"]);
}

#[test]
fn drops_learner_without_ack_after_sync_limit() {
    let mut harness = Harness::broadcasting();
    harness.input(Input::Propose(1));
    let half = SimDuration::from_secs(1);
    for _ in 0..9 {
        assert_eq!(harness.after(half, Timer::HalfTick), ["1<PING"]);
        harness.learner_sends(1, ToLeader::Other); // avoids the read timeout
    }
    assert_eq!(harness.after(half, Timer::HalfTick), ["1<close"]);
}

#[test]
fn leader_waits_time_out_after_init_limit() {
    let limit = SimDuration::from_secs(20);
    let mut harness = Harness::new(3);
    harness.votes(2, 3);
    harness.votes(3, 3);
    harness.after(SimDuration::from_millis(200), Timer::Poll);
    harness.input(Input::LeaderLoaded);
    let effects = harness.after(limit, Timer::Leader);
    assert_eq!(effects[1], "leave: Timeout while waiting for epoch from quorum");
    let mut harness = Harness::leader();
    let effects = harness.after(limit, Timer::Leader);
    assert!(effects.contains(&"leave: Timeout while waiting for epoch to be acked".to_string()));
}
