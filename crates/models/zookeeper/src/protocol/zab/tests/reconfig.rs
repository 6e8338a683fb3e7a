//! Reconfiguration tests that drive one of five servers, three of which are voters initially.
//!
//! Based on ZooKeeper 3.8.4 `ReconfigRecoveryTest` and `ReconfigDuringLeaderSyncTest`.

use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::protocol::Outbox;

use super::super::interface::{Input, Logged, Timer, ToLeader, ToLearner};
use super::super::peer::Peer;
use super::super::rules::Rules;
use super::super::types::{Ballot, Epoch, Link, Notification, PeerState, Round, Settings, Sid};
use super::super::verifier::{QuorumVerifier, Views, Voters};
use super::disk::{Disk, RECONFIG};
use super::transitions::{Harness, logged, z};

fn config(counter: u32, voters: u64) -> QuorumVerifier {
    QuorumVerifier { version: z(1, counter), voters: Voters(voters) }
}

fn first() -> QuorumVerifier {
    config(0, 0b111)
}

fn looking(me: u32, rules: Rules, last_seen: QuorumVerifier) -> Harness {
    let disk = Disk {
        accepted_epoch: Some(Epoch(1)),
        current_epoch: Some(Epoch(1)),
        views: Some(Views { committed: first(), last_seen }),
        ..Disk::default()
    };
    let settings = Settings { first_voters: Some(first().voters), ..Settings::sample(me, 5) };
    let mut peer = Peer::recover(settings, rules, &disk);
    peer.start(&mut Outbox::default());
    Harness { peer, disk, now: Monotonic::default(), writes: [].into() }
}

fn votes_for_3(harness: &mut Harness, from: u32, config: QuorumVerifier) -> Vec<String> {
    let ballot = Ballot { epoch: Epoch(1), zxid: z(0, 0), leader: Sid(3) };
    let (from, round, state) = (Sid(from), Round(1), PeerState::Looking);
    harness.input(Input::Notification(Notification { from, ballot, round, state, config }))
}

fn elects_3(harness: &mut Harness, voters: &[u32]) -> bool {
    for from in voters {
        votes_for_3(harness, *from, first());
    }
    harness.after(SimDuration::from_millis(200), Timer::Poll);
    harness.peer.state() != PeerState::Looking
}

fn complete_all_writes(harness: &mut Harness) -> Vec<String> {
    let mut effects = Vec::new();
    while !harness.writes.is_empty() {
        effects.extend(harness.complete_write());
    }
    effects
}

/// Server 3 leads epoch 2. Each follower's link number equals its sid.
fn leader(rules: Rules) -> Harness {
    let mut harness = looking(3, rules, first());
    assert!(elects_3(&mut harness, &[3, 1]));
    harness.input(Input::LeaderLoaded);
    for sid in [1, 2, 4, 5] {
        joins(&mut harness, sid, sid.into());
        harness.learner_sends(sid.into(), ToLeader::Ack { zxid: z(2, 0) });
    }
    assert!(harness.input(Input::ServerStarted).contains(&"leads 2".to_string()));
    harness
}

fn joins(harness: &mut Harness, sid: u32, link: u64) {
    harness.input(Input::LearnerConnected(Link(link)));
    let (sid, accepted_epoch, version) = (Sid(sid), Epoch(1), first().version);
    harness.learner_sends(link, ToLeader::FollowerInfo { sid, accepted_epoch, version });
    complete_all_writes(harness);
    let (current_epoch, last_zxid) = (Some(Epoch(1)), z(0, 0));
    harness.learner_sends(link, ToLeader::AckEpoch { current_epoch, last_zxid });
    complete_all_writes(harness);
}

/// Delivers an ACK from `sid` and returns the packets sent to server 1.
fn acks(harness: &mut Harness, sid: u64, counter: u32) -> Vec<String> {
    let effects = harness.learner_sends(sid, ToLeader::Ack { zxid: z(2, counter) });
    effects.into_iter().filter(|effect| effect.starts_with("1<")).collect()
}

/// Server 1 has acknowledged the NEWLEADER of server 3.
fn synced(rules: Rules) -> Harness {
    let mut harness = looking(1, rules, first());
    assert!(elects_3(&mut harness, &[3, 1]));
    harness.input(Input::LeaderConnected);
    harness.leader_sends(ToLearner::LeaderInfo { epoch: Epoch(2) });
    harness.complete_write();
    harness.leader_sends(ToLearner::Diff { zxid: z(0, 0) });
    harness.leader_sends(ToLearner::NewLeader { epoch: Epoch(2), config: first() });
    assert_eq!(complete_all_writes(&mut harness), ["ACK 2.0"]);
    harness
}

fn proposes(harness: &mut Harness, counter: u32, voters: u64) -> Vec<String> {
    harness
        .leader_sends(ToLearner::Proposal(Logged { zxid: z(2, counter), txn: RECONFIG | voters }))
}

fn voters(harness: &Harness) -> u64 {
    harness.peer.views().expect("reconfig is enabled").committed.voters.0
}

#[test]
fn proposal_during_reconfig_needs_both_quorums() {
    let mut harness = leader(Rules::V3_8_4);
    harness.input(Input::Propose(RECONFIG | 0b11100));
    harness.input(Input::Propose(2));
    complete_all_writes(&mut harness);
    assert_eq!(acks(&mut harness, 1, 1), [""; 0]);
    assert_eq!(acks(&mut harness, 4, 1), ["1<COMMITANDACTIVATE 2.1 3"]);
    assert_eq!(acks(&mut harness, 4, 2), [""; 0]);
    assert_eq!(acks(&mut harness, 1, 2), ["1<COMMIT 2.2"]);
    harness.input(Input::Propose(3));
    complete_all_writes(&mut harness);
    assert_eq!(acks(&mut harness, 1, 3), [""; 0]); // now a non-voting follower
    assert_eq!(acks(&mut harness, 5, 3), ["1<COMMIT 2.3"]);
}

#[test]
fn removed_leader_designates_successor() {
    let mut harness = leader(Rules::V3_8_4);
    harness.input(Input::Propose(RECONFIG | 0b1011));
    harness.input(Input::Propose(2));
    complete_all_writes(&mut harness);
    acks(&mut harness, 2, 1);
    acks(&mut harness, 2, 2);
    assert_eq!(acks(&mut harness, 1, 1), ["1<COMMITANDACTIVATE 2.1 2"]);
    assert_eq!(acks(&mut harness, 1, 2), [""; 0]);

    let mut harness = synced(Rules::V3_8_4);
    harness.leader_sends(ToLearner::UpToDate);
    let effects = proposes(&mut harness, 1, 0b1011);
    assert_eq!(effects, ["dynamic:=111 next:=1011"]); // the log waits for it
    assert_eq!(complete_all_writes(&mut harness), ["append 2.1", "fsync", "ACK 2.1"]);
    harness.leader_sends(ToLearner::CommitAndActivate { zxid: z(2, 1), designated: Sid(2) });
    complete_all_writes(&mut harness);
    assert_eq!(harness.input(Input::ShutDown), ["dial 2"]);
}

#[test]
fn election_honours_pending_and_newer_configs() {
    let next = config(7, 0b11100);
    assert!(!elects_3(&mut looking(1, Rules::V3_8_4, next), &[3, 1]));
    assert!(elects_3(&mut looking(1, Rules::V3_8_4, next), &[3, 1, 4]));

    let mut harness = looking(1, Rules::V3_8_4, first());
    assert_eq!(votes_for_3(&mut harness, 4, next), ["dynamic:=11100 next:=11100", "halt election"]);
    let effects = harness.after(SimDuration::from_millis(200), Timer::Poll);
    assert_eq!(effects, ["new election", "looking"]);
    assert!(!harness.peer.is_listed() && !elects_3(&mut harness, &[3, 2]));
    assert!(elects_3(&mut harness, &[4]));
}

/// Servers 1 and 3 form a quorum and never received the change (docs/upstream-bugs/README.md).
#[test]
fn v3_8_4_cannot_rejoin_after_lost_reconfig() {
    let follows = |rules| {
        let mut harness = looking(2, rules, config(7, 0b1011));
        for (from, state) in [(Sid(3), PeerState::Leading), (Sid(1), PeerState::Following)] {
            let ballot = Ballot { epoch: Epoch(2), zxid: z(1, 6), leader: Sid(3) };
            let (round, config) = (Round(4), first());
            harness.input(Input::Notification(Notification { from, ballot, round, state, config }));
        }
        harness.peer.state() == PeerState::Following
    };
    assert!(!follows(Rules::V3_8_4) && follows(Rules::V3_9));
}

/// The unfixed remainder of ZOOKEEPER-2172 (docs/upstream-bugs/README.md).
#[test]
fn v3_8_4_sync_activates_only_first_proposal() {
    let after = |rules, others| {
        let mut harness = synced(rules);
        for counter in 1..=others {
            harness.leader_sends(ToLearner::Proposal(logged(2, counter)));
            harness.leader_sends(ToLearner::Commit { zxid: z(2, counter) });
        }
        proposes(&mut harness, others + 1, 0b1111);
        let (zxid, designated) = (z(2, others + 1), Sid(3));
        harness.leader_sends(ToLearner::CommitAndActivate { zxid, designated });
        harness.leader_sends(ToLearner::UpToDate);
        voters(&harness)
    };
    let (old, patched) = (Rules::V3_8_4, Rules::V3_9);
    assert_eq!([after(old, 0), after(old, 1), after(patched, 1)], [0b1111, 0b111, 0b1111]);
}

/// docs/upstream-bugs/README.md: UPTODATE activates whatever NEWLEADER has named.
#[test]
fn v3_8_4_newleader_carries_uncommitted_config() {
    let named = |rules| {
        let mut harness = leader(rules);
        harness.input(Input::Propose(RECONFIG | 0b11100));
        harness.input(Input::LearnerConnected(Link(9)));
        let (sid, accepted_epoch, version) = (Sid(2), Epoch(2), first().version);
        harness.learner_sends(9, ToLeader::FollowerInfo { sid, accepted_epoch, version });
        let promise = ToLeader::AckEpoch { current_epoch: None, last_zxid: z(2, 0) };
        harness.learner_sends(9, promise).pop().expect("the learner is synced")
    };
    assert_eq!(named(Rules::V3_8_4), "9<NEWLEADER 2 11100");
    assert_eq!(named(Rules::V3_9), "9<NEWLEADER 2 111");
}
