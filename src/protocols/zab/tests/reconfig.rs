//! Reconfig: one server of five, of which three vote at first.
//!
//! Here: quorums of two configurations, the order of their writes, who leads afterwards.
//! Never here: whole ensembles (`scenarios/cases/zookeeper`).
//! Modelled on: ZooKeeper 3.8.4 `ReconfigRecoveryTest`, `ReconfigDuringLeaderSyncTest`.

use super::super::interface::{Input, Logged, Timer, ToLeader, ToLearner};
use super::super::peer::Peer;
use super::super::rules::Rules;
use super::super::types::{Ballot, Epoch, Link, Notification, PeerState, Round, Settings, Sid};
use super::super::verifier::{QuorumVerifier, Views, Voters};
use super::disk::{Disk, RECONFIG};
use super::rows::{Stage, logged, z};
use crate::engine::time::{Monotonic, SimDuration};
use crate::protocols::Outbox;

fn config(counter: u32, voters: u64) -> QuorumVerifier {
    QuorumVerifier { version: z(1, counter), voters: Voters(voters) }
}

fn first() -> QuorumVerifier {
    config(0, 0b111)
}

fn looking(me: u32, rules: Rules, last_seen: QuorumVerifier) -> Stage {
    let disk = Disk {
        accepted_epoch: Some(Epoch(1)),
        current_epoch: Some(Epoch(1)),
        views: Some(Views { committed: first(), last_seen }),
        ..Disk::default()
    };
    let settings = Settings { first_voters: Some(first().voters), ..Settings::sample(me, 5) };
    let mut peer = Peer::recover(settings, rules, &disk);
    peer.start(&mut Outbox::default());
    Stage { peer, disk, now: Monotonic::default(), writes: [].into() }
}

fn votes_for_3(stage: &mut Stage, from: u32, config: QuorumVerifier) -> Vec<String> {
    let ballot = Ballot { epoch: Epoch(1), zxid: z(0, 0), leader: Sid(3) };
    let (from, round, state) = (Sid(from), Round(1), PeerState::Looking);
    stage.hears(Input::Notification(Notification { from, ballot, round, state, config }))
}

fn elects_3(stage: &mut Stage, voters: &[u32]) -> bool {
    for from in voters {
        votes_for_3(stage, *from, first());
    }
    stage.after(SimDuration::from_millis(200), Timer::Poll);
    stage.peer.state() != PeerState::Looking
}

fn all_durable(stage: &mut Stage) -> Vec<String> {
    let mut said = Vec::new();
    while !stage.writes.is_empty() {
        said.extend(stage.durable());
    }
    said
}

/// Server 3 leads epoch 2; all others follow, each on the link of its number.
fn leader(rules: Rules) -> Stage {
    let mut stage = looking(3, rules, first());
    assert!(elects_3(&mut stage, &[3, 1]));
    stage.hears(Input::LeaderLoaded);
    for sid in [1, 2, 4, 5] {
        joins(&mut stage, sid, sid.into());
        stage.learner_says(sid.into(), ToLeader::Ack { zxid: z(2, 0) });
    }
    assert!(stage.hears(Input::ServerStarted).contains(&"leads 2".to_string()));
    stage
}

fn joins(stage: &mut Stage, sid: u32, link: u64) {
    stage.hears(Input::LearnerConnected(Link(link)));
    let (sid, accepted_epoch, version) = (Sid(sid), Epoch(1), first().version);
    stage.learner_says(link, ToLeader::FollowerInfo { sid, accepted_epoch, version });
    all_durable(stage);
    let (current_epoch, last_zxid) = (Some(Epoch(1)), z(0, 0));
    stage.learner_says(link, ToLeader::AckEpoch { current_epoch, last_zxid });
    all_durable(stage);
}

/// What server 1 hears when a server acknowledges.
fn acks(stage: &mut Stage, sid: u64, counter: u32) -> Vec<String> {
    let said = stage.learner_says(sid, ToLeader::Ack { zxid: z(2, counter) });
    said.into_iter().filter(|word| word.starts_with("1<")).collect()
}

/// Server 1 has acknowledged the NEWLEADER of server 3.
fn synced(rules: Rules) -> Stage {
    let mut stage = looking(1, rules, first());
    assert!(elects_3(&mut stage, &[3, 1]));
    stage.hears(Input::LeaderConnected);
    stage.leader_says(ToLearner::LeaderInfo { epoch: Epoch(2) });
    stage.durable();
    stage.leader_says(ToLearner::Diff { zxid: z(0, 0) });
    stage.leader_says(ToLearner::NewLeader { epoch: Epoch(2), config: first() });
    assert_eq!(all_durable(&mut stage), ["ACK 2.0"]);
    stage
}

fn proposes(stage: &mut Stage, counter: u32, voters: u64) -> Vec<String> {
    stage.leader_says(ToLearner::Proposal(Logged { zxid: z(2, counter), txn: RECONFIG | voters }))
}

fn voters(stage: &Stage) -> u64 {
    stage.peer.views().expect("it is enabled").committed.voters.0
}

#[test]
fn what_is_proposed_during_a_change_needs_a_quorum_of_the_old_and_of_the_new() {
    let mut stage = leader(Rules::V3_8_4);
    stage.hears(Input::Propose(RECONFIG | 0b11100));
    stage.hears(Input::Propose(2));
    all_durable(&mut stage);
    assert_eq!(acks(&mut stage, 1, 1), [""; 0]);
    assert_eq!(acks(&mut stage, 4, 1), ["1<COMMITANDACTIVATE 2.1 3"]);
    assert_eq!(acks(&mut stage, 4, 2), [""; 0]);
    assert_eq!(acks(&mut stage, 1, 2), ["1<COMMIT 2.2"]);
    stage.hears(Input::Propose(3));
    all_durable(&mut stage);
    assert_eq!(acks(&mut stage, 1, 3), [""; 0]); // it follows, and has no vote
    assert_eq!(acks(&mut stage, 5, 3), ["1<COMMIT 2.3"]);
}

#[test]
fn a_leader_that_is_removed_names_who_has_most_and_commits_no_more() {
    let mut stage = leader(Rules::V3_8_4);
    stage.hears(Input::Propose(RECONFIG | 0b1011));
    stage.hears(Input::Propose(2));
    all_durable(&mut stage);
    acks(&mut stage, 2, 1);
    acks(&mut stage, 2, 2);
    assert_eq!(acks(&mut stage, 1, 1), ["1<COMMITANDACTIVATE 2.1 2"]);
    assert_eq!(acks(&mut stage, 1, 2), [""; 0]);

    let mut stage = synced(Rules::V3_8_4);
    stage.leader_says(ToLearner::UpToDate);
    let said = proposes(&mut stage, 1, 0b1011);
    assert_eq!(said, ["dynamic:=111 next:=1011"]); // the log waits for it
    assert_eq!(all_durable(&mut stage), ["append 2.1", "fsync", "ACK 2.1"]);
    stage.leader_says(ToLearner::CommitAndActivate { zxid: z(2, 1), designated: Sid(2) });
    all_durable(&mut stage);
    assert_eq!(stage.hears(Input::ShutDown), ["dial 2"]);
}

#[test]
fn who_looks_minds_the_next_configuration_and_takes_over_a_later_one() {
    let next = config(7, 0b11100);
    assert!(!elects_3(&mut looking(1, Rules::V3_8_4, next), &[3, 1]));
    assert!(elects_3(&mut looking(1, Rules::V3_8_4, next), &[3, 1, 4]));

    let mut stage = looking(1, Rules::V3_8_4, first());
    assert_eq!(votes_for_3(&mut stage, 4, next), ["dynamic:=11100 next:=11100", "halt election"]);
    let said = stage.after(SimDuration::from_millis(200), Timer::Poll);
    assert_eq!(said, ["new election", "looking"]);
    assert!(!stage.peer.is_listed() && !elects_3(&mut stage, &[3, 2]));
    assert!(elects_3(&mut stage, &[4]));
}

/// docs/upstream-bugs/README.md: 1 and 3 are a quorum, and have never heard of the change.
#[test]
fn a_lost_change_keeps_a_server_of_3_8_4_outside() {
    let follows = |rules| {
        let mut stage = looking(2, rules, config(7, 0b1011));
        for (from, state) in [(Sid(3), PeerState::Leading), (Sid(1), PeerState::Following)] {
            let ballot = Ballot { epoch: Epoch(2), zxid: z(1, 6), leader: Sid(3) };
            let (round, config) = (Round(4), first());
            stage.hears(Input::Notification(Notification { from, ballot, round, state, config }));
        }
        stage.peer.state() == PeerState::Following
    };
    assert!(!follows(Rules::V3_8_4) && follows(Rules::V3_9));
}

/// docs/upstream-bugs/README.md: what is left of ZOOKEEPER-2172.
#[test]
fn a_sync_of_3_8_4_activates_only_the_first_of_its_proposals() {
    let after = |rules, others| {
        let mut stage = synced(rules);
        for counter in 1..=others {
            stage.leader_says(ToLearner::Proposal(logged(2, counter)));
            stage.leader_says(ToLearner::Commit { zxid: z(2, counter) });
        }
        proposes(&mut stage, others + 1, 0b1111);
        let (zxid, designated) = (z(2, others + 1), Sid(3));
        stage.leader_says(ToLearner::CommitAndActivate { zxid, designated });
        stage.leader_says(ToLearner::UpToDate);
        voters(&stage)
    };
    let (old, mended) = (Rules::V3_8_4, Rules::V3_9);
    assert_eq!([after(old, 0), after(old, 1), after(mended, 1)], [0b1111, 0b111, 0b1111]);
}

/// docs/upstream-bugs/README.md: UPTODATE activates whatever NEWLEADER has named.
#[test]
fn newleader_of_3_8_4_names_a_configuration_that_has_not_committed() {
    let named = |rules| {
        let mut stage = leader(rules);
        stage.hears(Input::Propose(RECONFIG | 0b11100));
        stage.hears(Input::LearnerConnected(Link(9)));
        let (sid, accepted_epoch, version) = (Sid(2), Epoch(2), first().version);
        stage.learner_says(9, ToLeader::FollowerInfo { sid, accepted_epoch, version });
        let promise = ToLeader::AckEpoch { current_epoch: None, last_zxid: z(2, 0) };
        stage.learner_says(9, promise).pop().expect("it is synced")
    };
    assert_eq!(named(Rules::V3_8_4), "9<NEWLEADER 2 11100");
    assert_eq!(named(Rules::V3_9), "9<NEWLEADER 2 111");
}
